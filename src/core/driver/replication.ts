/**
 * Database replication, which a driver has only if server.yaml has `peers`. It sits between the machine and its ports.
 * On a primary it logs commits, sends them to the standby, holds back their outcomes, and delays the start until the
 * standby has answered. On a standby it keeps the primaries' copies. On both it reports its status to the machine.
 */
import type { Boot, Input, Keyring, CopyPlan } from "../bolt/machine.ts";
import { refusedAnswer } from "../bolt/room-context.ts";
import { noStandby, notReady, startAwaits } from "../copy/refusals.ts";
import type { SenderView } from "../copy/sender-state.ts";
import type { AgentReply } from "../fleet-model/agent.ts";
import type { BoltId } from "../kernel/id.ts";
import { refused, type Outcome, type Refusal } from "../kernel/refusal.ts";
import { after, between, earliest, micros, ofMs, toMs, type Micros } from "../kernel/time.ts";
import type { AdminAnswer } from "../protocol/admin.ts";
import { whyStandbyAwaited } from "../rooms/storage.ts";
import type { CopyPart } from "../wire/frame.ts";
import type { CopyAnswer, CopyRequest, CopyStatus, SendingStatus } from "../protocol/copy.ts";
import type { PeerSettings } from "../protocol/pair.ts";
import type { PeerReply } from "../protocol/peer.ts";
import { limitOf } from "../protocol/tiny-limits.ts";
import type { CallId } from "../rooms/context.ts";
import { CopyingStore } from "./copying-store.ts";
import { HeldStart } from "./held-start.ts";
import type { CopyContext } from "./keeper-driver.ts";
import { KeptCopies } from "./kept-copies.ts";
import { SenderDriver } from "./sender-driver.ts";
import { invariant } from "../kernel/assert.ts";

export interface ReplicationParts extends CopyContext {
  /** Queues an input for the machine. */
  readonly feed: (input: Input) => void;
  readonly respond: (call: CallId, answer: PeerReply | AgentReply | AdminAnswer) => void;
}

const stallsAfter = ofMs(5_000);
const statusEvery = ofMs(1_000);
const pageRecords = 2_048;
const pageKibibytes = 512;

export class Replication {
  readonly store: CopyingStore;
  readonly kept: KeptCopies;
  /** The agents' check-ins and reports that are not answered yet. */
  readonly agentCalls: Set<CallId> = new Set();
  readonly #parts: ReplicationParts;
  /** The bolts to which a stream is open. */
  readonly #links: Set<BoltId>;
  #plan: CopyPlan;
  #sender: SenderDriver | null = null;
  /** Set while the start is delayed. */
  #start: HeldStart | null = null;
  #isStopped = false;
  /**
   * Whether the standby's address (the "contact") is stored outside the database. A primary that has lost its database
   * needs it to find the standby and restore from it.
   */
  #hasContact: boolean;
  /** Whether the contact was stored since the plan last changed. */
  #isContactCurrent = false;
  #stalledSinceMs: number | null = null;
  #asynchronousSinceMs: number | null = null;
  /** Whether something has happened since `goOn` last ran. */
  #hasNews = true;
  /** Whether the status that the machine last got may be out of date. */
  #isStale = false;
  /** The `#summary` of the status that the machine last got, and when it got it. */
  #reported = { summary: "", at: micros(0) };

  /** `boot` is null when the machine is already running; its database then never had a replication log. */
  constructor(parts: ReplicationParts, plan: CopyPlan, boot: Boot | null) {
    const onChange = (): void => {
      this.#hasNews = true;
      parts.onChange();
    };
    this.#parts = { ...parts, onChange };
    this.#plan = plan;
    this.#links = new Set(plan.links);
    this.store = new CopyingStore(parts.ports, boot?.saved, plan.peers, onChange);
    this.kept = new KeptCopies(this.#parts);
    const contact = parts.copies.contact();
    this.#hasContact = contact !== null;
    if (boot !== null) this.#start = new HeldStart(boot, plan, contact, parts.ports.clock.now());
    this.follow(plan);
  }

  /** Follows the machine's settings and roster. */
  follow(plan: CopyPlan): void {
    if (plan.peers !== this.#plan.peers) this.#configure(plan.peers);
    this.#plan = plan;
    this.#hasNews = true;
    this.#isContactCurrent = false;
    this.kept.follow([...plan.primaries, ...plan.former]);
    const standby = this.store.peers.standby === null ? null : (this.#start ?? plan).standby;
    if (standby === (this.#sender?.standby ?? null)) return;
    this.#sender?.onLink(false);
    this.#sender = standby === null ? null : new SenderDriver(standby, this.#parts, this.store, () => this.#view());
    if (standby !== null) this.#sender?.onLink(this.#links.has(standby));
  }

  isWaiting(): boolean {
    return this.#start !== null || this.store.waitingCount() > 0;
  }

  /**
   * An operator frees a primary whose standby is gone by changing `peers` in server.yaml and reloading. Such settings
   * are applied here at once, because the reload itself may have to write, and would wait for the standby too (SB-6).
   */
  stopWaiting(peers: PeerSettings): void {
    // Before the start, a reload that turns the waiting on again also applies at once.
    const canWait = peers.sync === "one" && peers.standby !== null && this.#start === null;
    if (canWait) return this.#resumeWaiting();
    if (!this.isWaiting() || this.#isRestoring()) return;
    this.#configure(peers.standby === null ? peers : { ...this.store.peers, sync: peers.sync });
    this.follow(this.#plan);
    this.#parts.onChange();
  }

  /** Ends what `stopWaiting` has applied of a refused reload. The reload that takes it back may be refused too. */
  #resumeWaiting(): void {
    const { peers } = this.#plan;
    if (peers.sync !== "one" || peers.standby === null || peers === this.store.peers) return;
    this.#configure(peers);
    this.follow(this.#plan);
    this.#parts.onChange();
  }

  /** The keyring until the bolt has started. */
  startKeyring(): Keyring | undefined {
    return this.#start?.keyring;
  }

  /** Why the bolt has not started; null once it has. */
  whyNotStarted(): Refusal | null {
    if (this.#start === null) return null;
    return startAwaits(this.store.peers.standby ?? "", this.#sender?.state.problem ?? null, !this.#lacksDatabase());
  }

  /** Whether a commit has waited for the standby for five seconds or more. */
  isStalled(): boolean {
    return this.#stalledSinceMs !== null;
  }

  /**
   * Looks at each input before the machine does, and returns whether the machine should get it now. While the start is
   * delayed (`#start` is set) the machine gets nothing, and every request is answered here, since it may never start:
   *
   *   input                   answer                  afterwards
   *   `stop`                  `ports.stopped()`       the machine never starts
   *   a reload with `peers`   `reconfigured`          `#start` holds it
   *   a journal entry         `journal-recorded`      `#start` holds it, if it has room
   *   any other request       `whyNotStarted()`       it is dropped
   *   anything else           none                    `HeldStart.hold` keeps or drops it
   */
  screen(input: Input): boolean {
    // Links and `newPeers` take effect even before the start, because they are what can end the wait for the standby.
    if (input.type === "link") this.#onLink(input.peer, input.up);
    const admin = input.type === "request" && "admin" in input.request ? input.request.admin : null;
    const newPeers = admin?.type === "reconfigure" && !admin.dryRun ? admin.settings.peers : undefined;
    if (newPeers !== undefined) this.stopWaiting(newPeers);
    const refusal = this.whyNotStarted();
    if (refusal === null) {
      // `goOn` reports mere progress only once in `statusEvery`. An operator should not have to wait for that.
      if (admin !== null && this.#isStale) this.#report(this.#reported.summary);
      // These calls may come to wait for a commit. `#deferAgents` answers them if the standby stalls it.
      const agentAsks = input.type === "request" && "agent" in input.request ? input.request.agent.type : null;
      if (input.type === "request" && (agentAsks === "report" || agentAsks === "check-in"))
        this.agentCalls.add(input.call);
      return true;
    }
    const { ports, respond } = this.#parts;
    if (input.type === "stop") {
      this.stop();
      ports.stopped();
    } else if (input.type !== "request" || newPeers !== undefined || admin?.type === "journal-record") {
      // The answer below promises that the request is carried out, which only `#begin` can do.
      invariant(this.#start !== null, "an input is held back although the start is not delayed");
      this.#start.hold(input, ports.clock.now());
      // The start may never come, and only so many entries wait for it.
      if (admin?.type === "journal-record") ports.note({ what: "not-journaled", detail: JSON.stringify(admin.draft) });
      const reloaded = { type: "reconfigured", claimed: false, dryRun: false } as const;
      if (input.type === "request")
        respond(input.call, newPeers === undefined ? { type: "journal-recorded" } : reloaded);
    } else respond(input.call, refusedAnswer("agent" in input.request, refusal));
    return false;
  }

  /** Carries out `vigocli peer check` or `peer reseed` on the primary. */
  onRequest(request: CopyRequest, answer: (outcome: Outcome<CopyAnswer>) => void): void {
    if (this.store.peers.standby === null) return answer(refused(noStandby));
    if (this.#sender === null) return answer(refused(notReady("the standby has not joined")));
    // SB-36: while this server lacks its database, the standby's copy is the only one and must not be replaced.
    const waiting = request.type === "peer-reseed" && this.#lacksDatabase() ? this.whyNotStarted() : null;
    if (waiting !== null) return answer(refused(waiting));
    this.#sender.onRequest(request, answer);
    this.#parts.onChange();
  }

  /** On a standby: passes a piece of a primary's message to the keeper of its copy. False if none is kept for it. */
  onPart(from: BoltId, part: CopyPart, answer: (part: CopyPart) => void): boolean {
    // SB-13: only a primary that server.yaml names may store a copy here.
    const keeper = this.#plan.primaries.includes(from) ? this.kept.keepers.get(from) : undefined;
    keeper?.onPart(part, answer);
    this.#parts.onChange();
    return keeper !== undefined;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Does whatever has become possible or due. The driver calls it between steps of the machine. */
  goOn(): void {
    const now = this.#parts.ports.clock.now();
    this.#deferAgents();
    if (this.#isStopped || now < (this.deadline() ?? Infinity)) return;
    this.#isStale ||= this.#hasNews;
    this.#hasNews = false;
    this.#rememberContact();
    this.#sender?.goOn();
    this.store.release(this.#sender?.state.acknowledged?.number ?? 0, this.#isSynchronous());
    this.kept.answerLookups();
    this.#watchStall(now);
    this.#deferAgents();
    if (this.#start !== null) return this.#mayStart(this.#start, now) ? this.#begin(this.#start) : undefined;
    const summary = this.#summary();
    if (summary !== this.#reported.summary || (this.#isStale && now >= this.#reported.at + statusEvery))
      this.#report(summary);
  }

  /** When `goOn` next has something to do; 0 means at once. */
  deadline(): Micros | undefined {
    if (this.#isStopped) return undefined;
    if (this.#hasNews) return micros(0);
    const dueAt = this.#sender?.dueAt;
    if (this.#start !== null) return this.#waitsWithoutLimit(this.#start) ? dueAt : earliest(dueAt, this.#start.until);
    const since = this.isStalled() ? undefined : this.store.waitingSince();
    const stallAt = since === undefined ? undefined : after(since, stallsAfter);
    return earliest(earliest(dueAt, stallAt), this.#isStale ? after(this.#reported.at, statusEvery) : undefined);
  }

  status(): CopyStatus {
    const copies = { kept: this.kept.status(), isOpening: this.kept.isOpening() };
    if (this.store.peers.standby === null) return { sending: null, ...copies };
    const sending: SendingStatus = {
      standby: null,
      isLinked: false,
      state: "unknown",
      problem: null,
      acknowledged: null,
      behindSince: null,
      ...this.#sender?.status(),
      isSynchronous: this.#isSynchronous(),
      asynchronousSinceMs: this.#asynchronousSinceMs,
      waitingWrites: this.store.waitingCount(),
      stalledSinceMs: this.#stalledSinceMs,
      position: this.store.head?.number ?? 0,
    };
    return { sending, ...copies };
  }

  #configure(peers: PeerSettings): void {
    const wasSynchronous = this.#isSynchronous();
    this.store.peers = peers;
    if (peers.sync === "one") this.#asynchronousSinceMs = null;
    else if (wasSynchronous) this.#asynchronousSinceMs = this.#parts.ports.clock.wallMs();
  }

  /**
   * Whether commits wait for the standby. They do only after a standby has answered once, because otherwise the invite
   * for the standby could never be stored (SB-25).
   */
  #isSynchronous(): boolean {
    const { peers, history } = this.store;
    return peers.sync === "one" && peers.standby !== null && (history.isPaired || this.#hasContact);
  }

  #isRestoring(): boolean {
    return this.#sender?.stateName() === "restoring";
  }

  /** Whether this server has to restore its database from the standby; stays true between two attempts (SB-36). */
  #isCopyAhead(): boolean {
    return this.#sender?.state.isCopyAhead === true;
  }

  #lacksDatabase(): boolean {
    return this.#start?.hasDatabase === false || this.#isCopyAhead();
  }

  #onLink(peer: BoltId, isUp: boolean): void {
    if (isUp) this.#links.add(peer);
    else this.#links.delete(peer);
    if (peer === this.#sender?.standby) this.#sender.onLink(isUp);
    this.#hasNews = true;
  }

  /** Whether the start waits for the standby without a time limit. */
  #waitsWithoutLimit({ hasDatabase }: HeldStart): boolean {
    return this.#isSynchronous() || this.#isCopyAhead() || !hasDatabase;
  }

  /** Whether the delayed start can go ahead. `isLevel` means that the standby has acknowledged our newest commit. */
  #mayStart(start: HeldStart, now: Micros): boolean {
    const sender = this.#sender?.state;
    if (sender === undefined) return !this.#isSynchronous();
    if (this.#isCopyAhead()) return false;
    const isLevel = sender.acknowledged !== null && sender.acknowledged.number === this.store.head?.number;
    // SB-7: the bolt must not show anybody a write that its standby lacks.
    if (this.#isSynchronous()) return isLevel;
    if (!start.hasDatabase) return isLevel;
    return (sender.isHeard && (isLevel || sender.phase.type !== "following")) || now >= start.until;
  }

  /** Ends the delay: gives the machine its `start` input, the status, and then the inputs that were held back. */
  #begin(start: HeldStart): void {
    this.#start = null;
    const { feed, ports } = this.#parts;
    const [first, ...held] = start.inputs(ports.clock.now());
    if (first !== undefined) feed(first);
    this.#report(this.#summary());
    for (const input of held) feed(input.type === "wall" ? { ...input, wallMs: ports.clock.wallMs() } : input);
  }

  /** Stores the standby's address once the standby has answered, and deletes it when no standby is configured. */
  #rememberContact(): void {
    const { copies } = this.#parts;
    if (this.store.peers.standby === null && this.#hasContact) {
      this.#hasContact = false;
      copies.remember(null);
    }
    if (this.#isContactCurrent || this.#sender?.state.isHeard !== true) return;
    this.#isContactCurrent = true;
    const { genesis, peers } = this.#plan.keyring();
    const standby = peers.find(({ bolt }) => bolt === this.#sender?.standby);
    if (genesis === null || standby === undefined) return;
    this.#hasContact = true;
    copies.remember({ genesis, standby });
  }

  #watchStall(now: Micros): void {
    const waited = between(this.store.waitingSince() ?? now, now);
    if (waited < stallsAfter) this.#stalledSinceMs = null;
    else this.#stalledSinceMs ??= this.#parts.ports.clock.wallMs() - Math.round(toMs(waited));
  }

  /**
   * Tells waiting agents to retry while commits are stalled, because without an answer they would take this bolt for
   * dead (SB-6). Their writes go on waiting.
   */
  #deferAgents(): void {
    const refusal = this.isStalled() && this.agentCalls.size > 0 ? whyStandbyAwaited({ copy: this.status() }) : null;
    if (refusal !== null) for (const call of this.agentCalls) this.#parts.respond(call, refusedAnswer(true, refusal));
  }

  /** A text that changes whenever a part of the status changes that the machine has to learn at once. */
  #summary(): string {
    const sender = this.#sender;
    const sending = `${sender?.standby} ${sender?.isLinked} ${sender?.stateName()} ${sender?.state.problem?.code}`;
    return `${this.store.peers.standby} ${sending} ${this.#isSynchronous()} ${this.isStalled()} ${this.kept.summary()}`;
  }

  #report(summary: string): void {
    this.#reported = { summary, at: this.#parts.ports.clock.now() };
    this.#isStale = false;
    this.#parts.feed({ type: "copy", status: this.status() });
  }

  #view(): SenderView {
    const { ports, copies, verifier } = this.#parts;
    const { head, history } = this.store;
    return {
      now: ports.clock.now(),
      head,
      history,
      verifier,
      starting: this.#start,
      isAwaited: this.#start !== null || (this.#isSynchronous() && this.store.waitingCount() > 0),
      retainedSinceMs: Math.max(0, Math.ceil(ports.clock.wallMs() - toMs(this.#plan.retentionUs))),
      pageRecords: limitOf(this.#plan, "copy-page", copies.pageRecords ?? pageRecords),
      pageBytes: 1_024 * limitOf(this.#plan, "copy-page", pageKibibytes),
    };
  }
}

export function needsReplication({ peers, former }: CopyPlan, boot: Boot | null): boolean {
  return peers.standby !== null || peers.standbyOf.length + former.length > 0 || boot?.saved.log !== undefined;
}

export function askReplication(
  replication: Replication | null,
  request: CopyRequest,
  answer: (answer: AdminAnswer) => void,
): void {
  const refuse = (refusal: Refusal): void => answer({ type: "refused", refusal, row: null });
  if (replication === null) return refuse(noStandby);
  replication.onRequest(request, (outcome) => (outcome.ok ? answer(outcome.value) : refuse(outcome.refusal)));
}
