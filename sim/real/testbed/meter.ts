/**
 * Measures the figures that the status of real servers shows: the spread of writes, heals, and the marks of silent
 * bolts. It polls fast only while it waits for something, because answering takes the servers' time. All times are
 * true ones, also while the scenario's time stands still.
 */
import type { StatusJson } from "../../../src/adapters/status/status-json.ts";
import { append } from "../../../src/core/kernel/collections.ts";
import type { AdminRequest } from "../../../src/core/protocol/admin.ts";
import { delaysOf, type Figures, type Sample } from "../../figures/figures.ts";
import { Silences } from "../../figures/silences.ts";
import { Spreads } from "../../figures/spreads.ts";
import { wordOf } from "../../world/order-words.ts";
import { sidesOf } from "../../world/sides.ts";
import type { RealRun } from "./real-run.ts";
import type { RealServer } from "./server.ts";

/** The pause between two polls while something is awaited, which is the precision of the figures; and otherwise. */
const fastMs = 50;
const slowMs = 1_000;

/** The orders that write on the bolt that takes them. An admission is written elsewhere, at a moment that none shows. */
const writingOrders: ReadonlyMap<string, string> = new Map(
  (
    [
      ["invite", "invite"],
      ["invite-revoke", "revocation"],
      ["takeover", "takeover"],
      ["hold", "freeze or hold"],
      ["release", "freeze or hold"],
      ["rollout-halt", "rollout step"],
      ["rollout-resume", "rollout step"],
      ["reconfigure", "claim"],
      ["remove", "removal"],
      ["config-publish", "publish"],
      ["config-rollback", "publish"],
      ["freeze", "freeze or hold"],
      ["unfreeze", "freeze or hold"],
      ["pin", "pin"],
      ["drain", "drain"],
    ] satisfies [AdminRequest["type"], string][]
  ).map(([type, what]) => [wordOf(type), what]),
);

type Side = readonly RealServer[];

export class Meter {
  readonly #run: RealRun;
  readonly #startMs = performance.now();
  readonly #spreads = new Spreads<RealServer>();
  readonly #silences = new Silences<RealServer>();
  readonly #heals: Sample[] = [];
  /** The last status of each server, and the process that gave it. */
  readonly #seen = new Map<RealServer, { readonly status: StatusJson; readonly process: unknown }>();
  readonly #asking = new Set<RealServer>();
  /** The last order on each server whose write has not been seen yet. */
  readonly #orders = new Map<RealServer, { readonly what: string; readonly order: object; isAnswered: boolean }>();
  readonly #noted = new WeakSet<object>();
  readonly #wasMember = new Set<RealServer>();
  #sideOf = new Map<RealServer, Side>();
  /** When bolts with different rosters last came into each other's reach, unless they have agreed since. */
  #healedUs: number | null = null;
  #hasHadFault = false;
  #polledUs = -Infinity;
  readonly #timer = setInterval(() => this.#tick(), fastMs);

  constructor(run: RealRun) {
    this.#run = run;
  }

  /** Call this before each step or fault, so that what it changes can be told from what was there. */
  async beforeEvent(isFault: boolean): Promise<void> {
    this.#hasHadFault ||= isFault;
    await this.#poll();
  }

  /** Whether something is under way that usually takes seconds. The mark `stale` may take minutes. */
  isAwaiting(): boolean {
    return this.#spreads.isAwaiting() || this.#healedUs !== null || this.#silences.watchers("link down").length > 0;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** In a run that has ended early, what was still awaited might have come, and is left out. */
  figures(isWhole: boolean): Figures {
    const delays = (samples: readonly Sample[]): Figures["heal"] =>
      delaysOf(samples.filter(({ afterUs }) => isWhole || afterUs < Infinity));
    const open = this.#healedUs === null ? [] : [{ what: "equal rosters", atUs: this.#healedUs, afterUs: Infinity }];
    return {
      write_spread: delays(this.#spreads.samples()),
      heal: delays([...this.#heals, ...open]),
      link_down: delays(this.#silences.samples("link down")),
      stale: delays(this.#silences.samples("stale")),
    };
  }

  #nowUs(): number {
    return 1_000 * (performance.now() - this.#startMs);
  }

  #tick(): void {
    this.#noteOrders();
    this.#followSides();
    if (this.isAwaiting() || this.#nowUs() - this.#polledUs > 1_000 * slowMs) return void this.#poll();
    // A server that has just started is asked until it answers, since its heal counts from then.
    for (const server of this.#run.servers.values())
      if (this.#orders.has(server) || (this.#hasHadFault && this.#statusOf(server) === undefined))
        void this.#ask(server);
  }

  #noteOrders(): void {
    const { pending } = this.#run;
    for (const order of pending) {
      const what = writingOrders.get(order.name);
      // Invites before the first fault are the set-up.
      if (what === undefined || this.#noted.has(order) || (what === "invite" && !this.#hasHadFault)) continue;
      this.#noted.add(order);
      this.#orders.set(order.server, { what, order, isAnswered: false });
    }
    const open: ReadonlySet<object> = pending;
    for (const one of this.#orders.values()) one.isAnswered = !open.has(one.order);
  }

  #poll(): Promise<unknown> {
    this.#polledUs = this.#nowUs();
    return Promise.all([...this.#run.servers.values()].map((server) => this.#ask(server)));
  }

  async #ask(server: RealServer): Promise<void> {
    const { process } = server;
    if (process === null || server.isPaused || this.#asking.has(server)) return;
    const ordered = this.#orders.get(server);
    const isLastLook = ordered?.isAnswered === true;
    this.#asking.add(server);
    const status = (await server.ask("status", {}))?.status;
    this.#asking.delete(server);
    const before = this.#statusOf(server);
    const hasWritten = before !== undefined && status !== undefined && status.digest !== before.digest;
    if (hasWritten || isLastLook) this.#orders.delete(server);
    if (status === undefined) return;
    this.#seen.set(server, { status, process });
    if (ordered !== undefined && hasWritten) this.#onWrite(ordered.what, server, status);
    this.#followSides();
    const nowUs = this.#nowUs();
    this.#spreads.look(server, nowUs);
    this.#silences.look(server, status.bolts, nowUs);
    if (this.#healedUs === null || this.#differ()) return;
    this.#heals.push({ what: "equal rosters", atUs: this.#healedUs, afterUs: nowUs - this.#healedUs });
    this.#healedUs = null;
  }

  /** No status lists rows, so a write has arrived where the roster is one that its author has had since. */
  #onWrite(what: string, by: RealServer, written: StatusJson): void {
    this.#spreads.onWrite(what, by, this.#sideOf.get(by) ?? [], this.#nowUs(), (server) => {
      const { digest, policy } = this.#statusOf(server) ?? {};
      return [written, this.#seen.get(by)?.status].some(
        (own) => own?.digest === digest && (what !== "publish" || own?.policy?.row === policy?.row),
      );
    });
  }

  /** Undefined unless its present process has answered. */
  #statusOf(server: RealServer): StatusJson | undefined {
    const seen = this.#seen.get(server);
    return seen?.process === server.process ? seen.status : undefined;
  }

  #followSides(): void {
    const spanners = new Map<string | null, RealServer[]>();
    for (const server of this.#run.servers.values()) {
      const status = server.isPaused ? undefined : this.#statusOf(server);
      if (status?.phase === "member") append(spanners, status.genesis, server);
    }
    const sides = [...spanners.values()].flatMap((servers) => sidesOf(servers, this.#run.site.conditions));
    const before = this.#sideOf;
    const now = new Map(sides.flatMap((side) => side.map((server) => [server, side] as const)));
    const nowUs = this.#nowUs();
    this.#sideOf = now;
    this.#spreads.onReach((holders, server) => now.get(server)?.some((one) => holders.has(one)) === true, nowUs);
    const isApart = (watcher: RealServer, other: RealServer): boolean =>
      now.has(watcher) && now.get(watcher) !== now.get(other);
    this.#silences.keep(isApart);
    let hasParted = false;
    for (const [watcher, side] of before) {
      const silent = side.filter((other) => isApart(watcher, other));
      hasParted ||= silent.length > 0;
      this.#silences.onSilent(watcher, silent, this.#statusOf(watcher)?.bolts ?? [], nowUs);
    }
    // A newcomer makes a side larger too, and is no heal.
    const hasMet = sides.some(
      (side) => new Set(side.flatMap((one) => (this.#wasMember.has(one) ? [before.get(one)] : []))).size > 1,
    );
    for (const server of now.keys()) this.#wasMember.add(server);
    if (hasMet && this.#differ()) this.#healedUs = nowUs;
    else if (hasParted && !this.#differ()) this.#healedUs = null;
  }

  #differ(): boolean {
    const digestOf = (server: RealServer | undefined): unknown => server && this.#statusOf(server)?.digest;
    return [...this.#sideOf].some(([server, [first]]) => digestOf(server) !== digestOf(first));
  }
}
