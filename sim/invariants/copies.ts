/**
 * Checks a primary and its standby, which keeps a copy of the primary's database. A whole copy equals what the primary's
 * disk held at that position, and only an operator may replace it by a copy that lacks writes (I14). With `sync: one` the
 * copy has every acknowledged write, and so has a primary that starts (I15). Both checks look at the disks and at the
 * inputs of bolts, never at the state of the code that sends or keeps the copy.
 *
 * Every commit on the primary's disk is recorded with its parent and its position in the log. The commits form a tree,
 * because a restored disk goes on from an older commit. `includes(a, b)` is true if b is a or an ancestor of a. A new
 * copy is called a seed while it is being filled, and whole afterwards. To reseed is to order a new copy.
 */
import type { StoredState } from "../../src/adapters/store/stored-state.ts";
import type { Effect, Input, Ticket } from "../../src/core/bolt/machine.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import type { Position } from "../../src/core/protocol/copy.ts";
import type { CopyOperation, Signed, Write } from "../../src/core/protocol/durable.ts";
import type { DiskImage } from "../world/disk.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import { differingTables, includes, positionIn, type Commit } from "./commits.ts";
import { CopiedRecords } from "./copied-records.ts";
import type { PeerSettings } from "../../src/core/protocol/pair.ts";
import type { Facts } from "./facts.ts";
import type { End, Oracle, Stage } from "./oracle.ts";
import type { CopyState } from "../scenario/observed.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { canLink } from "../world/sides.ts";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";

/** The time in which a healthy pair connects and catches up, and the lag of a copy that counts as current. */
const catchUpUs = 45_000_000;
const lagUs = 1_000_000;

/** The oracles of one primary and its standby. */
export class PairCheck implements Oracle {
  readonly primary: SimProcess;
  readonly standby: SimProcess;
  readonly #stage: Stage;
  readonly #facts: Facts;
  readonly #records: CopiedRecords;
  /** All recorded commits, by the digest of their position. */
  readonly #commits = new Map<string, Commit>();
  /** The commit that stored each object of `contentOf`. This is how the outcome of a write is traced to its commit. */
  readonly #commitOf = new WeakMap<object, Commit>();
  /**
   * For each write of the primary that is under way, the first object that `contentOf` finds in it, and its commit.
   * Two writes may have the same object, as when an agent reports a run again.
   */
  readonly #storing = new Map<Ticket, { readonly content: object; commit?: Commit }>();
  /** The newest commit of each machine with the primary's key. */
  readonly #heads = new Map<SimProcess, Commit | null>();
  /** The standby's whole copy and the commit that it has reached; null while there is none. */
  #copy: { readonly state: StoredState; readonly at: Commit } | null = null;
  /**
   * The commit that the copy had reached before each restore from a backup. The standby's acknowledgements of those
   * commits may still be on their way to the primary.
   */
  readonly #lost: Commit[] = [];
  /** The newest commit that the primary has relied on under `sync: one`. It must have this commit at its next start. */
  #promised: Commit | null = null;
  /** Whether the primary's disk was restored since its last start. */
  #wasRestored = false;
  /** The primary's `peers.sync` after its last step. */
  #lastSync: PeerSettings["sync"] | undefined;
  /** The number of orders to reseed that were not refused. */
  #reseeds = 0;

  constructor(primary: SimProcess, standby: SimProcess, stage: Stage, facts: Facts) {
    this.primary = primary;
    this.standby = standby;
    this.#stage = stage;
    this.#facts = facts;
    this.#records = new CopiedRecords(primary, standby, stage);
    this.follow(primary);
    standby.copies.watchers.push({
      onPerformed: (bolt, operation, isSynced) => this.#onPerformed(bolt, operation, isSynced),
      onRestored: () => this.#onCopyRestored(),
    });
  }

  onBoltReply(_envoy: SimEnvoy, by: SimProcess, _request: AgentRequest, reply: AgentReply): void {
    if (by === this.primary && reply.type === "wait") this.#onAgentDeferred(reply.refusal);
  }

  onServing(envoy: SimEnvoy, by: SimProcess): void {
    this.#records.onServed(envoy, by);
  }

  /** Records the commits on the disk of the primary, or of a clone of it. */
  follow(writer: SimProcess): void {
    let needsImage = true;
    const onDurable = (writes: readonly Write[], disk: DiskImage): void => {
      const position = positionIn(writes);
      if (position === undefined) {
        // An unlogged write changes the disk outside the history, so the next commit keeps a snapshot of the disk.
        needsImage ||= writes.some(({ type }) => type !== "fleet-copy");
        return;
      }
      const parent = this.#heads.get(writer) ?? null;
      const image = needsImage ? disk.copy() : null;
      const commit = { position, atUs: this.#stage.world.loop.nowUs, parent, writes, image };
      needsImage = false;
      this.#commits.set(position.digest, commit);
      this.#heads.set(writer, commit);
      if (writer !== this.primary) return;
      // The disk sees no tickets, so a commit is matched with the bolt's `store` effect by an object that both hold.
      // `#onStored` then knows which commit the primary is about to acknowledge.
      const contents = writes.flatMap(contentOf);
      for (const one of contents) this.#commitOf.set(one, commit);
      const own = [...this.#storing.values()].find((one) => one.commit === undefined && one.content === contents[0]);
      if (own !== undefined) own.commit = commit;
    };
    const onRestored = (disk: DiskImage): void => {
      needsImage = true;
      this.#wasRestored = true;
      this.#heads.set(writer, this.#commitAt(disk.saved().log?.position));
    };
    writer.disk.watchers.push({ onDurable, onRestored });
    // A primary that lost writes takes its database back from the standby, as a seed. That is compared too.
    const onPerformed = (bolt: BoltId, operation: CopyOperation): void => {
      const state = writer.copies.stored.whole.get(writer.id);
      if (bolt !== writer.id || operation.type !== "finish-seed" || state === undefined) return;
      const at = this.#commitAt(positionIn(operation.writes));
      if (at !== null) this.#compare({ state, at }, writer);
    };
    writer.copies.watchers.push({ onPerformed, onRestored: () => undefined });
  }

  onInput(process: SimProcess, input: Input, effects: readonly Effect[]): void {
    if (process === this.primary) {
      if (input.type === "start") this.#onStart();
      if (input.type === "stored") this.#onStored(input);
      this.#lastSync = process.bolt()?.copyPlan().peers.sync;
    }
    for (const effect of effects) {
      if (effect.type !== "store") continue;
      this.#records.onStore(process, effect);
      const [content] = process === this.primary ? effect.writes.flatMap(contentOf) : [];
      if (content !== undefined) this.#storing.set(effect.ticket, { content });
    }
  }

  /** Permits the copy to lose writes, because an operator ordered a reseed. Call the result if the order is refused. */
  allowReseed(): () => void {
    this.#reseeds++;
    return () => void this.#reseeds--;
  }

  /** How the copy compares with the primary's disk. It is current if it has all commits older than the allowed lag. */
  state(allowedLagUs = lagUs): CopyState {
    if (this.#copy === null) return "none";
    let due = this.#head();
    if (!includes(due, this.#copy.at)) return "diverged";
    while (due !== null && due.atUs > this.#stage.world.loop.nowUs - allowedLagUs) due = due.parent;
    return includes(this.#copy.at, due) ? "current" : "behind";
  }

  /** A diverged copy waits for an operator. */
  atEnd({ sides, quietUs }: Pick<End, "sides" | "quietUs">): void {
    const { primary, standby } = this;
    const { judges, world } = this.#stage;
    if (this.#copy !== null) this.#compare(this.#copy, standby);
    const areTogether = sides.find(({ servers }) => servers.includes(primary))?.servers.includes(standby) === true;
    const hadTime = quietUs >= catchUpUs && areTogether && canCopy(primary, standby, world);
    if (!judges("I14 a standby had time to catch up", hadTime)) return;
    if (primary.bolt() === null) {
      const isRemoved = standby.bolt()?.roster.view().byId.get(primary.id)?.standing.status === "removed";
      if (judges("I12 a waiting primary is a member", !isRemoved, "removed-primary-waits", [primary]))
        this.#stage.fail("I12", primary, "still waits for its standby");
      return;
    }
    const isAgreed = [primary, standby].every((one) => {
      return one.status()?.phase === "member" && one.bolt()?.roster.view().standbys.get(primary.id) === standby.id;
    });
    if (isAgreed && ["none", "behind"].includes(this.state(catchUpUs)))
      this.#stage.fail("I14", standby, `its copy of ${primary.name} has not caught up`);
  }

  /**
   * Called after the standby has performed an operation on its copy of `bolt`. Notes the commit that the copy has
   * reached, and checks that the copy has neither lost writes nor invented any (I14).
   */
  #onPerformed(bolt: BoltId, operation: CopyOperation, isSynced: boolean): void {
    if (bolt !== this.primary.id) return;
    const { whole, previous } = this.standby.copies.stored;
    const state = whole.get(bolt);
    const before = this.#copy;
    const fail = (what: string): void =>
      this.#stage.fail("I14", this.standby, `its copy of ${this.primary.name} ${what}`);
    if (state === undefined) return before === null ? undefined : fail("is gone");
    const isReplaced = state !== before?.state;
    // The standby learns of a write whose sync failed only when it opens the copy again.
    if (operation.type === "open") this.#records.replace(state.saved().envoys);
    // Nothing else is to be checked if the operation wrote nothing, or wrote only to an unfinished seed.
    if (!("writes" in operation) || (!isReplaced && "to" in operation && operation.to === "seed")) return;
    const at = this.#commitAt(positionIn(operation.writes));
    if (at === null) return fail("has writes that were never on that disk");
    this.#copy = { state, at };
    if (before !== null && !includes(at, before.at)) {
      if (this.#reseeds === 0 || previous.get(bolt) !== before.state) fail("lost writes without an operator's order");
      this.#promised = null;
    }
    if (!isReplaced && isSynced) this.#records.add(operation.writes.filter((write) => write.type === "envoy"));
    if (!isReplaced) return;
    // Comparing is expensive, so a copy is compared only when it is new and when it is replaced.
    if (before !== null) this.#compare(before, this.standby);
    this.#compare(this.#copy, this.standby);
    if (isSynced) this.#records.replace(state.saved().envoys);
  }

  #onCopyRestored(): void {
    if (this.#copy !== null) this.#lost.push(this.#copy.at);
    const state = this.standby.copies.stored.whole.get(this.primary.id);
    const saved = state?.saved();
    const at = this.#commitAt(saved?.log?.position);
    this.#copy = state === undefined || at === null ? null : { state, at };
    this.#promised = null;
    this.#records.replace(saved?.envoys ?? []);
  }

  #compare({ state, at }: { readonly state: StoredState; readonly at: Commit }, holder: SimProcess): void {
    // What has rotted cannot be read.
    if (!this.#stage.judges("I14 a copy can be read", !state.isDamaged)) return;
    const [table] = differingTables(state, at);
    const text = `its copy of ${this.primary.name} differs at position ${at.position.number}, in ${table}`;
    if (table !== undefined) this.#stage.fail("I14", holder, text);
  }

  /** I15: a primary that starts must have the commit that it promised before. */
  #onStart(): void {
    this.#storing.clear();
    if (!this.#isSynchronous()) this.#promised = null;
    // A restored primary may have forgotten what it acknowledged, unless a synchronous copy has given that back.
    if (this.#wasRestored && this.#promised === null) this.#facts.noteRestore(this.primary);
    this.#wasRestored = false;
    if (!includes(this.#head(), this.#promised))
      this.#stage.fail("I15", this.primary, "started without writes that it had acknowledged");
    this.#promise(this.#head(), "started with");
  }

  /** I15: a starting primary takes back what only the copy has. It must not ask for a reseed, which would lose that. */
  #onAgentDeferred({ message }: Refusal): void {
    if (this.primary.bolt() !== null || this.#lost.length > 0 || !message.includes("COPY_DIVERGED")) return;
    const head = this.#head();
    const copied = this.#copy?.at ?? null;
    if (head !== null && head !== copied && includes(copied, head))
      this.#stage.fail("I15", this.primary, "calls a copy diverged that only continues its database");
  }

  /** Called when the primary is told that a write is stored, after which it may acknowledge that write. */
  #onStored({ ticket, signed }: Extract<Input, { type: "stored" }>): void {
    const { content = signed.flatMap(contentOf)[0], commit } = this.#storing.get(ticket) ?? {};
    this.#storing.delete(ticket);
    if (content === undefined) return;
    // A reload with new patterns takes effect only in this step, so its CLAIM was stored under the old settings.
    if (this.#lastSync !== "one") this.#promised = null;
    else this.#promise(commit ?? this.#commitOf.get(content) ?? null, "acknowledged");
  }

  /**
   * I15: with `sync: one`, the copy must have a commit that the primary relies on. `did` is the verb in the text of the
   * violation.
   */
  #promise(commit: Commit | null, did: string): void {
    this.#promised = null;
    if (!this.#isSynchronous()) return;
    if (includes(this.#copy?.at ?? null, commit)) {
      this.#promised = commit;
      return;
    }
    const wasPutBack = this.#lost.some((at) => includes(at, commit));
    if (this.#stage.judges("I15 no restore took a write from the copy", !wasPutBack, "copy-put-back", [this.standby]))
      this.#stage.fail("I15", this.primary, `${did} a write that the copy on ${this.standby.name} lacks`);
  }

  /** Whether `sync: one` applies: there has been a whole copy, and server.yaml and the running bolt both say so. */
  #isSynchronous(): boolean {
    // After a pause, the reload of the current server.yaml may still wait behind timers and earlier reloads.
    if (this.primary.isResuming) return false;
    if (this.primary.config.peers?.sync !== "one" || (this.#copy === null && this.#lost.length === 0)) return false;
    return required(this.primary.bolt(), "a bolt that steps is down").copyPlan().peers.sync === "one";
  }

  #head(): Commit | null {
    return this.#heads.get(this.primary) ?? null;
  }

  #commitAt(position: Position | undefined): Commit | null {
    return this.#commits.get(position?.digest ?? "") ?? null;
  }
}

/** Whether no fault keeps the standby from copying what its primary writes. */
export function canCopy(primary: SimProcess, standby: SimProcess, { conditions }: SimWorld): boolean {
  const isHindered = standby.isPaused() || standby.copies.isFull || standby.disk.fault !== "none";
  return !isHindered && (standby.isUp() || !standby.isLeftDown) && canLink(primary, standby, conditions);
}

/** The part of a write that is acknowledged once it is stored: a row, a run, or the record of an envoy or an order. */
function contentOf(write: Write | Signed): object[] {
  if ("row" in write) return [write.row];
  if ("run" in write) return [write.run];
  return "record" in write ? [write.record] : [];
}
