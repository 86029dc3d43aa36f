/**
 * Drives an agent's core: feeds it inputs one at a time and performs its effects in order, in the simulator as in
 * `vigo`. The host supplies the ports and reports each outcome by the `on…` method that the port names.
 *
 *   host -> onX -> #feed -> agent.step -> effects -> ports        (inputs that come meanwhile wait)
 */
import type {
  AgentBoot,
  AgentEffect,
  AgentInput,
  AgentOutcome,
  RefusedPolicy,
  SavedEnrollment,
  SavedWork,
} from "../agent/machine.ts";
import type { AgentRequest } from "../fleet-model/agent.ts";
import type { AppliedRun, AwaitedFile } from "../fleet-model/run.ts";
import type { BoltEndpoint, AdoptionRequest } from "../fleet-model/statement.ts";
import { assertNever } from "../kernel/assert.ts";
import type { Micros } from "../kernel/time.ts";
import type { Signer } from "../wire/signatures.ts";
import { signAdoptionRequest, signReceipt } from "../wire/statements.ts";
import { PausingAgent } from "../agent/pauses.ts";
import { toldAfter, withFacts, type ToldFacts } from "../agent/facts.ts";
import type { Facts } from "../policy/facts.ts";
import type { Pause } from "../roster/pause-rows.ts";

/** The catalog that a run applies. */
export type ApplyRequest = Pick<Extract<AgentEffect, { type: "apply" }>, "catalog" | "version" | "trigger" | "guard">;

/**
 * The ports for the agent's effects. Outcomes come through methods of the driver and not through functions handed over
 * here, because a simulation with tens of thousands of agents would make several of those per check-in.
 */
export interface AgentPorts {
  now(): Micros;
  /** The facts of the machine as they are now; asked before each check-in. A host without this tells none. */
  facts?(): Facts;
  /** Sends one request at a time. The host calls `onReply` once with the outcome. */
  send(endpoint: BoltEndpoint, request: AgentRequest, handshakeMs: number): void;
  /** The host calls `onSaved` once the enrollment is on disk, or `onSaveFailed`. */
  saveEnrollment(enrollment: SavedEnrollment): void;
  /** The work is on disk when this returns. */
  saveWork(work: SavedWork): void;
  /**
   * `count` is the number of runs in a row that would be unfinished if the agent ended now; 0 when none is under way.
   */
  saveUnfinished(count: number): void;
  /** They are on disk when this returns; their ends are counted from now. */
  savePauses?(pauses: readonly Pause[], isRunning: boolean): void;
  /** Starts a run, one at a time. The host calls `onApplied` when it is over. */
  apply(request: ApplyRequest): void;
  /** Ends the current run before its next resource. */
  endRun?(): void;
  /** Ends the current run, which waits for a file. The next run reports its changes, unless it has a failure. */
  giveWay?(): void;
  /** Closes the connection to the owner, without a call of `onDisconnected`. */
  disconnect?(): void;
  /** Reports that the bolt serves a policy that this agent cannot read, or with null that this has ended. */
  onPolicyRefused(refused: RefusedPolicy | null): void;
  note(what: string, detail: string): void;
  /** Called after all effects of this input were performed. */
  onStep(input: AgentInput): void;
  /** Asks for a call of `onDue` at that moment, replacing any earlier request; undefined cancels it. */
  wake(at: Micros | undefined): void;
}

const due: AgentInput = { type: "due" };
const pushed: AgentInput = { type: "pushed" };
const downloading: AgentInput = { type: "downloading" };
const disconnected: AgentInput = { type: "disconnected" };
const saveFailed: AgentInput = { type: "save-failed" };

/**
 * The driver extends the agent instead of wrapping it: with tens of thousands of agents, each extra object costs time.
 */
export class AgentDriver extends PausingAgent {
  readonly #ports: AgentPorts;
  readonly #signer: Signer;
  /** The next input. Further ones wait in `#others`, which is so rarely needed that it is created on demand. */
  #next: AgentInput | null = null;
  #others: AgentInput[] | null = null;
  #isFeeding = false;
  #isDead = false;
  #toldFacts: ToldFacts = null;

  constructor(boot: AgentBoot, signer: Signer, ports: AgentPorts) {
    super(boot, ports.now());
    this.#signer = signer;
    this.#ports = ports;
  }

  start(): void {
    this.#ports.wake(this.deadline());
  }

  /**
   * Stops the driver as if its process had died, even in the middle of an effect: no later effect or input is handled.
   */
  die(): void {
    this.#isDead = true;
    this.#next = this.#others = null;
  }

  /** The moment asked for by `wake` has come. */
  onDue(): void {
    this.#feed(due);
  }

  /** The hold that was given on the machine, with its end counted from now. It is passed before the first run, too. */
  onHold(hold: Pause | null): void {
    this.#feed({ type: "hold", hold });
  }

  /** Its bolt asks it to check in. */
  onPush(): void {
    this.#feed(pushed);
  }

  /** A bolt has answered a request of the run for a part of a file. */
  onDownloading(): void {
    this.#feed(downloading);
  }

  /** The run begins to wait for a file, has more of it, or with null waits no longer. */
  onAwaiting(file: AwaitedFile | null): void {
    this.#feed({ type: "awaiting", file });
  }

  onStopping(): void {
    this.#feed({ type: "stopping" });
  }

  /** The connection to the bolt was lost while no request was open on it. */
  onDisconnected(): void {
    this.#feed(disconnected);
  }

  onReply(outcome: AgentOutcome): void {
    this.#toldFacts = toldAfter(this.#toldFacts, outcome);
    this.#feed({ type: "reply", outcome });
  }

  onSaved(saved: SavedEnrollment): void {
    this.#feed({ type: "saved", saved });
  }

  /** The enrollment could not be written, so the agent goes on with the one that it has. */
  onSaveFailed(): void {
    this.#feed(saveFailed);
  }

  /** `endsAgent` means that the run restarts or stops this agent itself; it then stays marked as unfinished (EV-15). */
  onApplied(applied: AppliedRun, endsAgent: boolean): void {
    if (!endsAgent) this.#ports.saveUnfinished(0);
    this.#feed({ type: "applied", applied });
  }

  #feed(input: AgentInput): void {
    if (this.#isDead) return;
    if (this.#next === null) this.#next = input;
    else (this.#others ??= []).push(input);
    if (this.#isFeeding) return;
    this.#isFeeding = true;
    try {
      for (let next = this.#take(); next !== null; next = this.#take()) this.#takeStep(next);
    } finally {
      this.#isFeeding = false;
    }
    if (!this.#isDead) this.#ports.wake(this.deadline());
  }

  #take(): AgentInput | null {
    const next = this.#next;
    this.#next = this.#others?.shift() ?? null;
    return next;
  }

  #takeStep(input: AgentInput): void {
    for (const effect of this.step(input, this.#ports.now())) {
      this.#perform(effect);
      if (this.#isDead) return;
    }
    this.#ports.onStep(input);
  }

  #perform(effect: AgentEffect): void {
    const ports = this.#ports;
    switch (effect.type) {
      case "send":
        return ports.send(
          effect.endpoint,
          effect.adoptionRequest === null
            ? this.#withFacts(effect.request)
            : this.#withAdoption(effect.request, effect.adoptionRequest),
          this.handshakeMs(),
        );
      case "save": {
        const { assignment, receipt, fallback, isRemoved } = effect;
        return ports.saveEnrollment({ assignment, receipt: signReceipt(receipt, this.#signer), fallback, isRemoved });
      }
      case "save-work":
        return ports.saveWork(effect.work);
      case "save-pauses":
        return ports.savePauses?.(effect.pauses, effect.isRunning);
      case "apply":
        ports.saveUnfinished(effect.unfinished);
        return ports.apply(effect);
      case "end-run":
        return ports.endRun?.();
      case "give-way":
        return ports.giveWay?.();
      case "disconnect":
        return ports.disconnect?.();
      case "policy-refused":
        return ports.onPolicyRefused(effect.refused);
      case "note":
        return ports.note(effect.what, effect.detail);
      default:
        return assertNever(effect);
    }
  }

  #withFacts(request: AgentRequest): AgentRequest {
    const facts = request.type === "check-in" ? this.#ports.facts?.() : undefined;
    if (facts === undefined) return request;
    const sent = withFacts(request, facts, this.#toldFacts);
    this.#toldFacts = facts;
    return sent;
  }

  /** Adds the signed request for adoption to a check-in at a bolt that is not the agent's owner. */
  #withAdoption(request: AgentRequest, adoption: AdoptionRequest): AgentRequest {
    return request.type === "check-in"
      ? { ...request, adoptionRequest: signAdoptionRequest(adoption, this.#signer) }
      : request;
  }
}
