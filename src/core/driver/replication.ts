/**
 * The part of a driver that only a bolt with `peers` has. It stands between the machine and its ports: logs and holds
 * back commits, runs both ends of the copies, delays the start, and tells the machine the status.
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
import type { CallId } from "../rooms/context.ts";
import { CopyingStore } from "./copying-store.ts";
import { HeldStart } from "./held-start.ts";
import type { CopyContext } from "./keeper-driver.ts";
import { KeptCopies } from "./kept-copies.ts";
import { SenderDriver } from "./sender-driver.ts";

export interface ReplicationParts extends CopyContext {
  /** Gives the machine an input, after those that wait. */
  readonly feed: (input: Input) => void;
  readonly respond: (call: CallId, answer: PeerReply | AgentReply | AdminAnswer) => void;
}

const stallsAfter = ofMs(5_000);
const statusEvery = ofMs(1_000);
const pageRecords = 128;

export class Replication {
  readonly store: CopyingStore;
  readonly kept: KeptCopies;
  /** Check-ins and reports without an answer yet. */
  readonly agentCalls: Set<CallId> = new Set();
  readonly #parts: ReplicationParts;
  readonly #links: Set<BoltId>;
  #plan: CopyPlan;
  #sender: SenderDriver | null = null;
  #start: HeldStart | null = null;
  #isStopped = false;
  #hasContact: boolean;
  #isContactCurrent = false;
  #stalledSinceMs: number | null = null;
  #asynchronousSinceMs: number | null = null;
  /** Whether something happened that `goOn` has not seen, and that the machine's status does not show. */
  #hasNews = true;
  #isStale = false;
  #told = { summary: "", at: micros(0) };

  /** `boot`: null when the machine runs already, and never had a replication log. */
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
    [this.#plan, this.#hasNews, this.#isContactCurrent] = [plan, true, false];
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

  /** A reload that ends the waiting counts at once: the rest of it may have to write (SB-6). */
  stopWaiting(peers: PeerSettings): void {
    // Before the start, so does one that takes it back.
    const canWait = peers.sync === "one" && peers.standby !== null && this.#start === null;
    if (!this.isWaiting() || canWait || this.#isRestoring()) return;
    this.#configure(peers.standby === null ? peers : { ...this.store.peers, sync: peers.sync });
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

  isStalled(): boolean {
    return this.#stalledSinceMs !== null;
  }

  /** Sees each input before the machine; false when the machine is not to get it now. */
  admits(input: Input): boolean {
    if (input.type === "link") this.#onLink(input.peer, input.up);
    const admin = input.type === "request" && "admin" in input.request ? input.request.admin : null;
    const peers = admin?.type === "reconfigure" && !admin.dryRun ? admin.settings.peers : undefined;
    if (peers !== undefined) this.stopWaiting(peers);
    const refusal = this.whyNotStarted();
    if (refusal === null) {
      if (admin !== null && this.#isStale) this.#tell(this.#told.summary);
      const asked = input.type === "request" && "agent" in input.request ? input.request.agent.type : null;
      if (input.type === "request" && (asked === "report" || asked === "check-in")) this.agentCalls.add(input.call);
      return true;
    }
    const { ports, respond } = this.#parts;
    if (input.type === "stop") {
      this.stop();
      ports.stopped();
    } else if (input.type !== "request" || peers !== undefined || admin?.type === "journal-record") {
      // A reload and an entry of the journal are answered now, and carried out after the start.
      this.#start?.hold(input);
      const reloaded = { type: "reconfigured", claimed: false, dryRun: false } as const;
      if (input.type === "request") respond(input.call, peers === undefined ? { type: "journal-recorded" } : reloaded);
    } else respond(input.call, refusedAnswer("agent" in input.request, refusal));
    return false;
  }

  onRequest(request: CopyRequest, answer: (outcome: Outcome<CopyAnswer>) => void): void {
    if (this.store.peers.standby === null) return answer(refused(noStandby));
    if (this.#sender === null) return answer(refused(notReady("the standby has not joined")));
    // SB-36: the copy is all there is.
    const waiting = request.type === "peer-reseed" && this.#lacksDatabase() ? this.whyNotStarted() : null;
    if (waiting !== null) return answer(refused(waiting));
    this.#sender.onRequest(request, answer);
    this.#parts.onChange();
  }

  /** False when no copy of that bolt is kept here. */
  onPart(from: BoltId, part: CopyPart, answer: (part: CopyPart) => void): boolean {
    // SB-13: only a bolt that server.yaml names gets room here.
    const keeper = this.#plan.primaries.includes(from) ? this.kept.keepers.get(from) : undefined;
    keeper?.onPart(part, answer);
    this.#parts.onChange();
    return keeper !== undefined;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Does what has become possible or due; between two steps of the machine. */
  goOn(): void {
    const now = this.#parts.ports.clock.now();
    this.#putOffAgents();
    if (this.#isStopped || now < (this.deadline() ?? Infinity)) return;
    [this.#isStale, this.#hasNews] = [this.#isStale || this.#hasNews, false];
    this.#rememberContact();
    this.#sender?.goOn();
    this.store.release(this.#sender?.state.acknowledged?.number ?? 0, this.#isSynchronous());
    this.kept.answerLookups();
    this.#watchStall(now);
    this.#putOffAgents();
    if (this.#start !== null) return this.#mayStart(this.#start, now) ? this.#begin(this.#start) : undefined;
    const summary = this.#summary();
    if (summary !== this.#told.summary || (this.#isStale && now >= this.#told.at + statusEvery)) this.#tell(summary);
  }

  deadline(): Micros | undefined {
    if (this.#isStopped) return undefined;
    if (this.#hasNews) return micros(0);
    const dueAt = this.#sender?.dueAt;
    if (this.#start !== null) return this.#isPatient(this.#start) ? dueAt : earliest(dueAt, this.#start.until);
    const since = this.isStalled() ? undefined : this.store.waitingSince();
    const stallAt = since === undefined ? undefined : after(since, stallsAfter);
    return earliest(earliest(dueAt, stallAt), this.#isStale ? after(this.#told.at, statusEvery) : undefined);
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
      behindSinceMs: null,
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

  /** Not before a standby has answered once, or none could be invited (SB-25). */
  #isSynchronous(): boolean {
    const { peers, history } = this.store;
    return peers.sync === "one" && peers.standby !== null && (history.isPaired || this.#hasContact);
  }

  #isRestoring(): boolean {
    return this.#sender?.state.phase.type === "restoring";
  }

  /** Also between two attempts to take it back (SB-36). */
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

  /** Whether the start waits however long it takes. */
  #isPatient({ hasDatabase }: HeldStart): boolean {
    return this.#isSynchronous() || this.#isCopyAhead() || !hasDatabase;
  }

  #mayStart(start: HeldStart, now: Micros): boolean {
    const sender = this.#sender?.state;
    if (sender === undefined) return !this.#isSynchronous();
    if (this.#isCopyAhead()) return false;
    const isLevel = sender.acknowledged !== null && sender.acknowledged.number === this.store.head?.number;
    // SB-7: it shows nobody a write that its standby lacks.
    if (this.#isSynchronous()) return isLevel;
    if (!start.hasDatabase) return isLevel;
    return (sender.isHeard && (isLevel || sender.phase.type !== "following")) || now >= start.until;
  }

  #begin(start: HeldStart): void {
    this.#start = null;
    const { feed, ports } = this.#parts;
    const [first, ...held] = start.inputs();
    if (first !== undefined) feed(first);
    this.#tell(this.#summary());
    for (const input of held) feed(input.type === "wall" ? { ...input, wallMs: ports.clock.wallMs() } : input);
  }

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

  /** Without an answer they would take this bolt for dead (SB-6). Their writes go on waiting. */
  #putOffAgents(): void {
    const refusal = this.isStalled() && this.agentCalls.size > 0 ? whyStandbyAwaited({ copy: this.status() }) : null;
    if (refusal !== null) for (const call of this.agentCalls) this.#parts.respond(call, refusedAnswer(true, refusal));
  }

  /** Changes with all of the status that the machine has to learn at once. */
  #summary(): string {
    const sender = this.#sender;
    const sending = `${sender?.standby} ${sender?.isLinked} ${sender?.stateName()} ${sender?.state.problem?.code}`;
    return `${this.store.peers.standby} ${sending} ${this.#isSynchronous()} ${this.isStalled()} ${this.kept.summary()}`;
  }

  #tell(summary: string): void {
    [this.#told, this.#isStale] = [{ summary, at: this.#parts.ports.clock.now() }, false];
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
      pageRecords: copies.pageRecords ?? pageRecords,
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
