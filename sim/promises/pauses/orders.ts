/**
 * What operators know of their freezes and holds from the answers that they got, and so what a bolt must and may do.
 */
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { PauseReport } from "../../../src/core/protocol/pauses.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf, type History } from "../history.ts";
import type { Scene } from "../judge.ts";
import { isMatch } from "../policy/catalog-twin.ts";

/** Clocks are read in whole milliseconds, and an answer takes some time. */
const slackMs = 1_000;

/** A confirmed order. */
export interface Confirmed {
  readonly sent: SentRequest;
  readonly answeredUs: number;
  /** The servers that are not declared dead or named as missing, each with its spanner at that time. */
  readonly heard: ReadonlyMap<SimProcess, string | null>;
}

export interface Begun extends Confirmed {
  readonly pause: PauseReport;
  readonly ends: Confirmed[];
  /** Set if it has taken the place of a pause from the future: when the clock of its maker was trusted. */
  readonly trustedUs?: number;
}

function mayHaveActed(sent: SentRequest): boolean {
  return !isDryRun(sent.request) && outcomeOf(sent) !== "refused";
}

/** The orders that may have frozen or held the machine of this name. */
export function ordersFor({ requests }: History, hostname: string, type: "freeze" | "hold"): SentRequest[] {
  const isFor = ({ request }: SentRequest): boolean =>
    request.type === "freeze"
      ? isMatch(request.pattern, hostname) || hostname.startsWith(`${request.pattern}.`)
      : "envoy" in request && request.envoy === hostname;
  return requests.filter((sent) => sent.request.type === type && mayHaveActed(sent) && isFor(sent));
}

export class Orders {
  readonly begun = new Map<string, Begun>();
  /** The ids of the pauses that a server has named when its clock was trusted. */
  readonly #replaced = new Set<string>();
  readonly #scene: Scene;
  /** The orders that end pauses, and those that remove bolts. */
  readonly #ends: SentRequest[] = [];
  readonly #removals: SentRequest[] = [];
  /** The bolts that each open order's server had as members. */
  readonly #members = new Map<SentRequest, ReadonlySet<string>>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onRequest(sent: SentRequest): void {
    const { type } = sent.request;
    if (isDryRun(sent.request)) return;
    if (type.startsWith("remove")) this.#removals.push(sent);
    if (type === "unfreeze" || type === "release") this.#ends.push(sent);
    if (["freeze", "unfreeze", "hold", "release"].includes(type)) this.#members.set(sent, this.#membersOf(sent.to));
  }

  #membersOf(server: SimProcess): ReadonlySet<string> {
    const bolts = server.status()?.bolts ?? [];
    return new Set(
      bolts.flatMap(({ id, marks }) => (marks.includes("orphaned") || marks.includes("fenced") ? [] : id)),
    );
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "made-in-future") for (const { id } of answer.made) this.#renew(id, sent);
    const before = this.#members.get(sent);
    this.#members.delete(sent);
    if (before === undefined || answer.type !== "pause-ordered") return;
    const { loop, processes } = this.#scene.world;
    const after = this.#membersOf(sent.to);
    const hasHeard = (one: SimProcess): boolean =>
      one === sent.to ||
      (before.has(one.id) &&
        after.has(one.id) &&
        one.genesis() === sent.to.genesis() &&
        !answer.missing.some(({ bolt }) => bolt === one.id));
    const heard = new Map(processes.filter(hasHeard).map((one) => [one, one.genesis()]));
    const confirmed = { sent, answeredUs: loop.nowUs, heard };
    for (const pause of answer.pauses) {
      if ("reason" in sent.request) this.begun.set(pause.id, { ...confirmed, pause, ends: [] });
      else this.begun.get(pause.id)?.ends.push(confirmed);
    }
  }

  /** Unless the pause has run out by the wrong time, another takes its place, of which only its maker has to know. */
  #renew(id: string, asked: SentRequest): void {
    const old = this.begun.get(id);
    if (old === undefined || !("forMs" in old.sent.request) || !("clockMs" in asked.request)) return;
    this.#replaced.add(id);
    const forMs = old.sent.request.forMs ?? 0;
    const sinceUs = old.trustedUs ?? old.sent.sentUs;
    const mayHaveRunOut =
      (asked.sentUs - sinceUs) / 1_000 > forMs - slackMs ||
      this.#clockFaultsAfter(sinceUs).some((one) => !("fault" in one && one.fault === "clock-jump" && one.by < 0));
    const pause = { ...old.pause, id: sha256Hex(`${id} anew`, id.length), untilMs: asked.request.clockMs + forMs };
    const heard = new Map([...old.heard].filter(([server]) => server === asked.to && !mayHaveRunOut));
    this.begun.set(pause.id, { ...old, pause, heard, ends: [], trustedUs: asked.sentUs });
  }

  /** The pauses of a machine that this server has to follow now. */
  binding(server: SimProcess, machine: { readonly id: string; readonly hostname: string }): Begun[] {
    const isFor = ({ kind, machines, envoy }: PauseReport): boolean =>
      kind === "freeze" ? isMatch(machines, machine.hostname) : envoy === machine.id;
    return [...this.begun.values()].filter((one) => isFor(one.pause) && this.binds(server, one));
  }

  binds(server: SimProcess, begun: Begun): boolean {
    const { untilMs } = begun.pause;
    const isDue = untilMs !== null && (this.hasWrongClock(server, begun) || server.wallMs() > untilMs - slackMs);
    return !isDue && !this.mayBeEnded(begun) && this.#stillKnows(server, begun);
  }

  /** Whether an order that may have ended it was given anywhere. */
  mayBeEnded({ pause, sent }: Begun): boolean {
    if (this.#replaced.has(pause.id)) return true;
    const type = pause.kind === "freeze" ? "unfreeze" : "release";
    return this.#ends.some((end) =>
      end.answer?.type === "pause-ordered"
        ? end.answer.pauses.some(({ id }) => id === pause.id)
        : end.request.type === type && end.sentUs >= sent.sentUs && mayHaveActed(end),
    );
  }

  /** Why this server must not follow the pause any more; null if it may. */
  whyOver(server: SimProcess, begun: Begun): string | null {
    const { pause, ends } = begun;
    const isPast =
      pause.untilMs !== null && !this.hasWrongClock(server, begun) && server.wallMs() > pause.untilMs + slackMs;
    if (isPast) return "after its time";
    return ends.some((end) => this.#stillKnows(server, end)) ? "after it was ended" : null;
  }

  /** Whether nobody knows when a time is up there. A trusted clock is right until the next fault of a clock. */
  hasWrongClock(server: SimProcess, begun?: Begun): boolean {
    const trustedUs = begun?.sent.to === server ? begun.trustedUs : undefined;
    if (trustedUs === undefined) return this.#scene.struck.excuses("clock", [server]);
    return this.#clockFaultsAfter(trustedUs).length > 0;
  }

  #clockFaultsAfter(atUs: number): History["events"] {
    return this.#scene.history.events.filter(
      (one) => "fault" in one && one.fault.startsWith("clock-") && one.at > atUs,
    );
  }

  /** A restore, a second server with its key, another spanner, or a cut may have taken an order from a server. */
  #stillKnows(server: SimProcess, { sent, heard }: Confirmed): boolean {
    const { history, world } = this.#scene;
    if (!heard.has(server)) return false;
    const hasTwin = world.processes.some((one) => one !== server && one.id === server.id);
    const remembers = !hasTwin && !history.hasRewoundSince(sent.sentUs, [server]);
    if (!this.#scene.judges("P2 a bolt remembers an order about a pause", remembers)) return false;
    const wasAlone = server === sent.to && heard.get(server) === null;
    return wasAlone || (heard.get(server) === server.genesis() && !this.#removals.some(mayHaveActed));
  }
}
