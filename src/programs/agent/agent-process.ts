/**
 * Runs the agent's core on a real machine: it provides the timer and the disk, encodes requests, and writes the log.
 * main.ts connects it to the transport.
 *
 *   started --due, replies, runs, pushes--> ... --stop--> ends the run under way --> stopped
 */
import type { ErrorCode } from "../../core/kernel/errors/catalog.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { toMs, type Micros } from "../../core/kernel/time.ts";
import {
  ownSoftware,
  replyTexts,
  type AgentReply,
  type AgentRequest,
  type CheckIn,
  travelsOnStream,
} from "../../core/fleet-model/agent.ts";
import { requestMs } from "../../core/agent/delays.ts";
import { isFailing, statusOfRun, type AppliedRun, type AwaitedFile } from "../../core/fleet-model/run.ts";
import type { BoltEndpoint } from "../../core/fleet-model/statement.ts";
import type { AgentBoot, AgentOutcome, RefusedPolicy, SavedEnrollment, SavedWork } from "../../core/agent/machine.ts";
import { AgentDriver, type AgentPorts, type ApplyRequest } from "../../core/driver/agent-driver.ts";
import type { Hindrance } from "../../core/fleet-model/upgrade.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { noAnswerText } from "../../core/rooms/context.ts";
import { decodeAgentReply, sealAgentRequest } from "../../core/wire/agent-frames.ts";
import type { Signer, Verifier } from "../../core/wire/signatures.ts";
import type { AuthorsGate } from "./authors/gate.ts";
import type { Pause } from "../../core/roster/pause-rows.ts";
import { GaveWay, hasGivenWay } from "./resources/commands/program-result.ts";

/** A request to one bolt, encoded. */
export interface BoltRequest {
  readonly endpoint: BoltEndpoint;
  readonly method: "Enrol" | "CheckIn" | "ReportRun" | "DryRun" | "GetFilePart" | "Upgrade";
  readonly bytes: Uint8Array;
  /** The bytes that arrive on its connection prolong this. */
  readonly timeoutMs: number;
  /** The time for a new connection whose host has accepted it, if that is to be longer than usual. */
  readonly handshakeMs?: number;
  /** Whether it goes to the agent's owner, over the connection that stays open. */
  readonly isToOwner: boolean;
  /** It is for one of many parts of a file, which take a connection of their own. */
  readonly isBulk?: boolean;
}

export type BoltResponse =
  | { readonly ok: true; readonly reply: Uint8Array }
  | { readonly ok: false; readonly why: "unreachable" | "wrong-identity" | "late"; readonly detail: string }
  | { readonly ok: false; readonly why: "busy"; readonly retryMs: number; readonly detail: string };

export interface ApplyOutcome {
  readonly applied: AppliedRun;
  /** Whether the policy restarts or stops this agent itself, as soon as the run is reported. */
  readonly endsAgent: boolean;
}

/** The machine that the agent runs on. */
export interface AgentHost {
  now(): Micros;
  send(request: BoltRequest): Promise<BoltResponse>;
  /** Closes the connection to the owner; the next request opens a new one. */
  disconnect?(): void;
  /** Saves the enrollment; it is on disk when this returns. Throws `Refused` when the disk fails. */
  savePlace(place: SavedEnrollment): void;
  /** Saves the work now, or as soon as the disk accepts it: a full disk does not stop the agent. */
  saveWork(work: SavedWork): void;
  /** Saves how many runs in a row were cut off by the end of the agent's process. */
  saveUnfinished(count: number): void;
  /** The machine's own hold, with its end counted from now; undefined if unchanged. It is read before each step. */
  changedOwnHold?(): Pause | null | undefined;
  savePauses?: AgentPorts["savePauses"];
  readonly facts?: AgentPorts["facts"];
  /** Records the policy that the agent has refused, for `vigo status`. */
  saveRefusedPolicy(refused: RefusedPolicy | null): void;
  /** `withdrawn` aborts when a rollback has withdrawn the version, or with `GaveWay`. */
  apply(options: ApplyRequest & { readonly withdrawn: AbortSignal }): Promise<ApplyOutcome>;
  readonly log: Log;
}

export interface AgentProcessOptions {
  readonly boot: AgentBoot;
  readonly host: AgentHost;
  readonly signer: Signer;
  readonly verifier: Verifier;
  /** Checks that a policy is signed by its authors. Null for the agents of a benchmark, which apply nothing. */
  readonly gate: AuthorsGate | null;
  /** The version to report to its bolt instead of its own. */
  readonly version?: string | undefined;
  /** Why it cannot upgrade itself, to report to its bolt. */
  readonly hindrance?: Hindrance | undefined;
  /** Called after each input, with the reply if it was one. */
  readonly onStep: (reply: AgentReply | null) => void;
  /** Called before `onStep`, once the result of the run is on disk; not for a run that gave way and is not reported. */
  readonly onApplied: (applied: AppliedRun) => void;
  /** The disk refuses state that must be saved: the agent cannot go on. */
  readonly onFailed: (caught: Error) => void;
}

/** The longest wait a Node timer takes. */
const timerMaxMs = 2_147_483_647;
const methods = {
  enroll: "Enrol",
  "check-in": "CheckIn",
  report: "ReportRun",
  "dry-run": "DryRun",
  upgrade: "Upgrade",
  "file-part": "GetFilePart",
} as const;

export class AgentProcess {
  readonly #options: AgentProcessOptions;
  readonly #driver: AgentDriver;
  #timer: NodeJS.Timeout | null = null;
  #applying: Promise<void> | null = null;
  /** Ends the newest run early. */
  #withdrawal: AbortController | null = null;
  /** The last run that gave way without a failure. */
  #unreported: AppliedRun | null = null;
  #isStopped = false;
  #hasSent = false;
  #policy: SavedWork["policy"];

  constructor(options: AgentProcessOptions) {
    this.#options = options;
    this.#policy = options.boot.work?.policy ?? null;
    this.#driver = new AgentDriver(options.boot, options.signer, this.#ports());
  }

  start(): void {
    this.#driver.start();
    // `vigo hold` waits for this agent to take its hold, and the first check-in may be an interval away.
    setImmediate(() => this.onHoldChanged());
  }

  /** The machine's own hold may have changed. */
  onHoldChanged(): void {
    if (!this.#isStopped) this.#run(() => undefined);
  }

  /** Its bolt asks it to check in. */
  onPush(): void {
    this.#options.host.log.info("asked to apply policy: checking in now");
    this.checkIn();
  }

  /** The connection to its bolt is lost, and no request was open on it. */
  onLost(): void {
    this.#run(() => this.#driver.onDisconnected());
  }

  onDownloading(): void {
    if (!this.#isStopped) this.#run(() => this.#driver.onDownloading());
  }

  onAwaiting(file: AwaitedFile | null): void {
    this.#run(() => this.#driver.onAwaiting(file));
  }

  /** Comes before `stop`, and before downloads are cut off, in an agent that will be started again. */
  onStopping(): void {
    this.#run(() => this.#driver.onStopping());
  }

  checkIn(): void {
    this.#run(() => this.#driver.onPush());
  }

  isInContact(): boolean {
    return !this.#isStopped && this.#driver.isInContact();
  }

  isSettled(): boolean {
    return this.#driver.isSettled();
  }

  hasEnded(): boolean {
    return this.#driver.hasEnded();
  }

  /** Whether its bolt has said that no line of the policy matches this machine. */
  hasLostPolicy(): boolean {
    return this.#policy?.catalog === null;
  }

  saved(): SavedEnrollment | null {
    return this.#driver.saved();
  }

  /** Sends and starts nothing any more; resolves when the run under way has ended and is saved. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#wake(undefined);
    await this.#applying;
  }

  /** Calls into the driver. Any exception stops the agent, and goes to `onFailed`. */
  #run(action: () => void): void {
    try {
      this.#followOwnHold();
      action();
    } catch (caught) {
      this.#isStopped = true;
      this.#wake(undefined);
      this.#options.onFailed(caught instanceof Error ? caught : new Error(String(caught)));
    }
  }

  #followOwnHold(): void {
    const hold = this.#options.host.changedOwnHold?.();
    if (hold !== undefined) this.#driver.onHold(hold);
  }

  #ports(): AgentPorts {
    const { host, onStep, onApplied } = this.#options;
    return {
      now: () => host.now(),
      ...(host.facts && { facts: host.facts }),
      send: (endpoint, request, handshakeMs) => this.#send(endpoint, request, handshakeMs),
      saveEnrollment: (place) => this.#savePlace(place),
      saveWork: (work) => {
        this.#policy = work.policy;
        host.saveWork(work);
      },
      saveUnfinished: (count) => this.#saveUnfinished(count),
      savePauses: (pauses, isRunning) => host.savePauses?.(pauses, isRunning),
      apply: (options) => this.#apply(options),
      endRun: () => this.#endRun(),
      giveWay: () => this.#giveWay(),
      disconnect: () => host.disconnect?.(),
      onPolicyRefused: (refused) => this.#onPolicyRefused(refused),
      note: (what, detail) => host.log.warn(what, { detail }),
      onStep: (input) => {
        if (input.type === "applied" && input.applied !== this.#unreported) onApplied(input.applied);
        onStep(input.type === "reply" && input.outcome.ok ? input.outcome.reply : null);
      },
      wake: (at) => this.#wake(at),
    };
  }

  /**
   * A new placement counts only once it is on disk. If saving fails, an agent that has an older one keeps using that.
   */
  #savePlace(place: SavedEnrollment): void {
    const { host } = this.#options;
    const before = this.#driver.saved();
    try {
      host.savePlace(place);
    } catch (caught) {
      if (!(caught instanceof Refused) || before === null) throw caught;
      const { code, message } = caught.refusal;
      host.log.error("a new place or fallback list could not be saved; using the old one", { code, message });
      return this.#driver.onSaveFailed();
    }
    const { assignment, receipt, fallback, isRemoved } = place;
    const { owner, generation } = receipt.message.placement;
    if (before?.assignment !== assignment) host.log.info("placed", { owner, generation });
    else if (isRemoved) host.log.warn("an operator took this envoy out; no other bolt is asked to take it", { owner });
    else if (before.isRemoved) host.log.info("this envoy is in the fleet again", { owner });
    else host.log.info("another fallback list is kept", { doors: fallback?.message.endpoints.length ?? 0 });
    this.#driver.onSaved(place);
  }

  /**
   * The count of cut-off runs shows whether applying the policy kills the agent. A shutdown begins no run, and one
   * that it lets end is not cut off.
   */
  #saveUnfinished(count: number): void {
    if (count === 0 || !this.#isStopped) this.#options.host.saveUnfinished(count);
  }

  #onPolicyRefused(refused: RefusedPolicy | null): void {
    const { log } = this.#options.host;
    if (refused === null) log.info("the policy of the bolt is taken again");
    else if (!refused.why.startsWith("POLICY_TOO_NEW" satisfies ErrorCode))
      log.error("the policy is refused", { why: refused.why });
    else log.error("the policy cannot be read; the one before goes on", { why: refused.why });
    this.#options.host.saveRefusedPolicy(refused);
  }

  #endRun(): void {
    this.#options.host.log.info("the version that is being applied was rolled back; its run ends early");
    this.#withdrawal?.abort();
  }

  #giveWay(): void {
    this.#options.host.log.info("the run that waits for a file ends early; the next one takes its place");
    this.#withdrawal?.abort(new GaveWay());
  }

  #apply({ catalog, version, trigger, guard }: ApplyRequest): void {
    if (this.#isStopped) return;
    this.#withdrawal = new AbortController();
    const request = { catalog, version, trigger, ...(guard && { guard }), withdrawn: this.#withdrawal.signal };
    this.#applying = this.#options.host.apply(request).then(({ applied, endsAgent }) => {
      this.#applying = null;
      if (hasGivenWay(request.withdrawn) && !isFailing(statusOfRun(applied))) this.#unreported = applied;
      this.#run(() => this.#driver.onApplied(applied, endsAgent));
      // The run is about to restart or stop the agent, and has to be reported first. Just after a start no check-in may
      // be due yet, so one is triggered as if the bolt had pushed.
      if (endsAgent && !this.#hasSent) this.checkIn();
    });
  }

  #send(endpoint: BoltEndpoint, request: AgentRequest, handshakeMs: number): void {
    if (this.#isStopped) return;
    this.#hasSent = true;
    const method = methods[request.type];
    const told = request.type === "check-in" ? this.#withSoftware(request) : request;
    void this.#options.host
      .send({
        endpoint,
        method,
        bytes: sealAgentRequest(told),
        timeoutMs: requestMs,
        handshakeMs,
        isToOwner: travelsOnStream(request),
      })
      .then((response) => this.#onResponse(response, endpoint, request));
  }

  #withSoftware(request: CheckIn): CheckIn {
    const { gate, version = softwareVersion, hindrance } = this.#options;
    return {
      ...request,
      software: { ...(gate?.tell(request).software ?? ownSoftware), version, ...(hindrance && { hindrance }) },
    };
  }

  #onResponse(response: BoltResponse, endpoint: BoltEndpoint, request: AgentRequest): void {
    if (this.#isStopped) return;
    const outcome = this.#outcomeOf(response, request);
    const { log } = this.#options.host;
    if (!outcome.ok) {
      log.warn("no answer", { at: endpoint.addresses.join(), why: noAnswerText(outcome), ...detailOf(response) });
    } else if (outcome.reply.type === "refused" || outcome.reply.type === "wait") {
      const { code, message } = outcome.reply.refusal;
      log.warn(outcome.reply.type === "wait" ? "wait" : "refused", { code, message });
    } else log.debug("answered", { says: replyTexts[outcome.reply.type] });
    this.#run(() => this.#driver.onReply(outcome));
  }

  #outcomeOf(response: BoltResponse, request: AgentRequest): AgentOutcome {
    if (response.ok) {
      const reply = decodeAgentReply(response.reply, this.#options.verifier);
      if (!(reply instanceof Malformed))
        return { ok: true, reply: this.#options.gate?.screen(reply, request, this.#policy) ?? reply };
      this.#options.host.log.warn("an answer cannot be read", { why: reply.message });
      return { ok: false, why: "late" };
    }
    if (response.why !== "busy") return { ok: false, why: response.why };
    const refusal = { code: "BUSY", message: `The bolt says: ${response.detail}.` } as const;
    return { ok: true, reply: { type: "wait", retryMs: response.retryMs, refusal } };
  }

  #wake(at: Micros | undefined): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    if (at === undefined || this.#isStopped) return;
    const waitMs = Math.min(timerMaxMs, Math.max(0, Math.ceil(toMs(at) - toMs(this.#options.host.now()))));
    this.#timer = setTimeout(() => this.#run(() => this.#driver.onDue()), waitMs);
  }
}

function detailOf(response: BoltResponse): { readonly detail?: string } {
  return response.ok ? {} : { detail: response.detail };
}
