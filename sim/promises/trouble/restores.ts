/**
 * The judge of servers that were told of their restore, as docs/reference/data-directory.md has it. Until one has
 * caught up, or its operator deals with the loss, the check `restore` warns (P10), also after a restart. Until the wait
 * after its start is over it holds ordinary orders, signs no row of its own accord, and holds no order that stops harm
 * (P2). A standalone one enters no spanner while a machine has a later version (P2).
 */
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import type { BoltId, EnvoyId, RowId } from "../../../src/core/kernel/id.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { DiskImage } from "../../world/disk.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf, type Rewind } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { fingerprintFor } from "../policy/catalog-twin.ts";
import { staleIntervals } from "../../world/calm.ts";

const heldOrders = /^(?:invite|pin|return|leave|rollout-resume|rollout-skip|unfreeze|release|recovery-replace)$/u;
const urgentOrders =
  /^(?:rollout-halt|rollout-abort|config-rollback|freeze|hold|takeover|promote|remove|remove-signed|take-out|envoy-ban|.*-revoke|reconfigure)$/u;
const publishingOrders = /^(?:config-publish|config-rollback|rollout-abort)$/u;
const waitMaxUs = 300_000_000;
/** A clock may run fast or slow by a tenth. */
const clockShare = 0.88;
const lookEvery = 7;

/** Whether the server's disk has this machine only from the fleet that its peers remembered, and so without a signature. */
export function hasGotBack({ disk }: SimProcess, envoy: EnvoyId): boolean {
  const entry = disk.saved().envoys.find(({ record }) => record.envoy === envoy);
  return (
    entry?.record.state.type === "granted" &&
    entry.record.state.how === "enrolled" &&
    entry.record.token === null &&
    entry.assignment === null
  );
}

/** A restore that cannot be over yet. */
interface Restore {
  readonly rewind: Rewind;
  /** Its disk's count of restores. */
  readonly count: number;
  /** For each peer that it has had a stream to, the server's own rows that the peer had then, and that it still lacks. */
  readonly lacking: Map<BoltId, Set<RowId>>;
  /** Whether this process has had a request for which it may sign a row at once. */
  hasUrgentOrder: boolean;
}

export class Restores implements Judge {
  readonly #scene: Scene;
  readonly #open = new Map<SimProcess, Restore>();
  /** The wait after the last start of each server. */
  readonly #waits = new Map<SimProcess, { readonly fromUs: number; readonly spanUs: number }>();
  /** The orders that have to be refused, each with a machine that it would take back. */
  readonly #undoing = new WeakMap<SentRequest, string>();
  #checks = 0;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    if (input.type === "start") this.#onStart(server, input);
    const restore = this.#open.get(server);
    if (restore === undefined) return;
    if (input.type === "link" && input.up) restore.lacking.set(input.peer, this.#rowsOnlyAt(input.peer, server));
    if (input.type === "request" && "admin" in input.request) restore.hasUrgentOrder ||= isUrgent(input.request.admin);
    const stores = effects.filter((effect) => effect.type === "store");
    for (const write of stores.flatMap(({ writes }) => writes))
      if (write.type === "row") for (const rows of restore.lacking.values()) rows.delete(write.row.message.id);
    if ([...restore.lacking.values()].some(({ size }) => size === 0)) {
      restore.rewind.hasCaughtUp = restore.rewind.isBehind === true;
      return this.#close(server);
    }
    if (input.type === "start" || input.type === "stored" || stores.length > 0) this.#followMembers(server, restore);
    const row = stores.flatMap(({ drafts }) => drafts).find((draft) => draft.type === "row");
    if (row !== undefined && this.#hasToHold(server) && !restore.hasUrgentOrder)
      this.#scene.fail("P2", server, `was restored, and signs a row (${row.draft.body.kind}) before it has caught up`);
    if (input.type === "start") this.#judgeWarning(server);
  }

  onRequest(sent: SentRequest): void {
    const { to, request } = sent;
    const ahead = request.type === "init" || request.type === "join" ? this.#machineAhead(sent) : undefined;
    if (ahead !== undefined) this.#undoing.set(sent, ahead);
    if (request.type === "restore-accept" && !request.dryRun) this.#close(to);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const { to, request } = sent;
    const isRefused = answer.type === "refused";
    if (isRefused && answer.refusal.code === "BUSY" && answer.refusal.message.includes("restored"))
      this.#judgeHeld(sent);
    const ahead = this.#undoing.get(sent);
    if (ahead !== undefined && !isRefused)
      this.#scene.fail("P2", to, `was restored, and accepts ${request.type} although ${ahead} has a later version`);
    if (!this.#open.has(to) || isDryRun(request)) return;
    if (isHeld(request) && this.#scene.judges("P2 a restored bolt holds an order", this.#hasToHold(to)) && !isRefused)
      this.#scene.fail("P2", to, `was restored, and accepts ${request.type} before it has caught up`);
  }

  check(): void {
    if (++this.#checks % lookEvery === 0) for (const server of this.#open.keys()) this.#judgeWarning(server);
  }

  #onStart(server: SimProcess, { boot }: Extract<Input, { type: "start" }>): void {
    const rewind = this.#scene.history.rewinds.findLast((one) => one.server === server);
    const { catchUpUs, staleAfterUs, tier1Us } = boot.config;
    const spanUs = catchUpUs ?? Math.min(staleAfterUs ?? staleIntervals * tier1Us, waitMaxUs);
    this.#waits.set(server, { fromUs: this.#scene.world.loop.nowUs, spanUs });
    if (rewind === undefined) return;
    if (boot.restored !== undefined && rewind.isTold === undefined) {
      rewind.isTold = rewind.isBehind = true;
      this.#open.set(server, { rewind, count: server.disk.restores, lacking: new Map(), hasUrgentOrder: false });
    }
    const restore = this.#open.get(server);
    if (rewind.isTold !== true || restore?.count !== server.disk.restores) this.#close(server);
    else restore.hasUrgentOrder = false;
  }

  #close(server: SimProcess): void {
    const restore = this.#open.get(server);
    if (restore !== undefined) restore.rewind.isBehind = false;
    this.#open.delete(server);
  }

  #rowsOnlyAt(peer: BoltId, server: SimProcess): Set<RowId> {
    const { world } = this.#scene;
    const ownOn = (disk: Pick<DiskImage, "saved"> | undefined): RowId[] =>
      disk?.saved().rows.flatMap(({ message }) => (message.origin === server.id ? message.id : [])) ?? [];
    const had = new Set(ownOn(server.disk));
    // A row whose sync has failed may be on the disk, although its bolt has never taken it.
    const isUnsure = world.hasTwin(peer) || world.byId(peer)?.hasFailedWrite() === true;
    // A bolt takes a row only once it is synced, and an image has no others.
    return new Set(isUnsure ? [] : ownOn(world.byId(peer)?.disk.image()).filter((id) => !had.has(id)));
  }

  /** The judges of membership hold these marks and phases to the rows on its disk. */
  #followMembers(server: SimProcess, { rewind }: Restore): void {
    const status = server.status();
    if (status === null) return;
    if (/^(?:removed|left|orphaned)$/u.test(status.phase)) return this.#close(server);
    const living = status.bolts.filter(({ marks }) => !marks.includes("fenced") && !marks.includes("orphaned"));
    if (living.every(({ id }) => id === server.id)) rewind.isBehind = false;
  }

  #machineAhead(sent: SentRequest): string | undefined {
    const { to: server } = sent;
    const rewind = this.#open.get(server)?.rewind;
    const served = rewind && server.status()?.policy;
    if (rewind === undefined || served?.row !== null || this.#mayHavePublished(rewind, sent)) return undefined;
    const held = server.disk.saved().envoys.flatMap(({ record }) => (record.state.type === "held" ? record.envoy : []));
    return this.#scene.world.envoys.find(({ id, hostname, work }) => {
      const isOther = (work?.policy?.catalog?.fingerprint ?? null) !== fingerprintFor(server.servedPolicy(), hostname);
      return held.includes(id) && isOther && (work?.policy?.version ?? 0) > served.version;
    })?.hostname;
  }

  #hasToHold(server: SimProcess): boolean {
    const { fromUs = 0, spanUs = 0 } = this.#waits.get(server) ?? {};
    return (
      this.#open.get(server)?.rewind.isBehind === true && this.#scene.world.loop.nowUs < fromUs + clockShare * spanUs
    );
  }

  /** Any other order may have been passed on to another bolt, which has refused it. */
  #judgeHeld({ to, request, sentUs }: SentRequest): void {
    const isWaiting = this.#scene.history.rewinds.some(({ server }) => {
      const { fromUs = 0, spanUs = 0 } = this.#waits.get(server) ?? {};
      return (
        sentUs < fromUs + spanUs / clockShare ||
        !this.#scene.world.calm.wasLeftAlone(server.name, { fromUs: sentUs, toUs: sentUs })
      );
    });
    if (isUrgent(request)) this.#scene.fail("P2", to, `holds ${request.type} for a restore, although that never waits`);
    else if (this.#scene.judges("P2 the wait after a restore is surely over", !isWaiting))
      this.#scene.fail("P2", to, `holds ${request.type} for a restore, although the wait is over`);
  }

  #judgeWarning(server: SimProcess): void {
    const rewind = this.#open.get(server)?.rewind;
    if (rewind === undefined || server.status() === null) return;
    if (rewind.isBehind !== true && this.#mayHavePublished(rewind)) this.#close(server);
    else if (!problemsOf(checksOf(server)).some(({ check }) => check === "restore"))
      this.#scene.fail("P10", server, "was restored, and the check restore is ok");
  }

  /** A version in waves counts once it has finished. To found a spanner or form a pair publishes the policy anew. */
  #mayHavePublished({ server, atUs }: Rewind, except?: SentRequest): boolean {
    return this.#scene.history.requests.some((sent) => {
      const { to, request, answer, sentUs } = sent;
      if (sent === except || to !== server || sentUs < atUs || isDryRun(request) || outcomeOf(sent) === "refused")
        return false;
      if (answer?.type === "published" && answer.version === server.status()?.rollout?.version) return false;
      return (
        publishingOrders.test(request.type) ||
        request.type === "init" ||
        (request.type === "reconfigure" && server.config.peers !== undefined)
      );
    });
  }
}

/** With authors, a rollback comes as a publish. */
function isUrgent(request: AdminRequest): boolean {
  return request.type === "config-publish" ? request.rollback !== undefined : urgentOrders.test(request.type);
}

function isHeld(request: AdminRequest): boolean {
  if (request.type === "drain") return request.request.type === "start";
  return request.type === "config-publish" ? !isUrgent(request) : heldOrders.test(request.type);
}
