/**
 * Drives an agent's core: feeds it inputs one at a time and performs its effects in order, in the simulator as in
 * `vigo`. The host supplies the ports and reports each outcome by the `on…` method that the port names.
 *
 *   host -> onX -> #feed -> agent.step -> effects -> ports        (inputs that come meanwhile wait)
 */
import { Agent } from "../agent/agent.ts";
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
import type { AppliedRun } from "../fleet-model/run.ts";
import type { BoltEndpoint, AdoptionRequest } from "../fleet-model/statement.ts";
import { assertNever } from "../kernel/assert.ts";
import type { Micros } from "../kernel/time.ts";
import type { Signer } from "../wire/signatures.ts";
import { signAdoptionRequest, signReceipt } from "../wire/statements.ts";

/** The catalog that a run applies. */
export type ApplyRequest = Pick<Extract<AgentEffect, { type: "apply" }>, "catalog" | "version" | "trigger">;

/**
 * The ports for the agent's effects. Outcomes come through methods of the driver and not through functions handed over
 * here, because a simulation with tens of thousands of agents would make several of those per check-in.
 */
export interface AgentPorts {
  now(): Micros;
  /** One question at a time; then `onReply`, once. */
  send(door: BoltEndpoint, request: AgentRequest): void;
  /** Then `onKept` once it is on disk, or `onNotKept`. */
  saveEnrollment(place: SavedEnrollment): void;
  /** On disk when it returns. */
  saveWork(work: SavedWork): void;
  /** `count`: the runs in a row that would stay unfinished if the agent ended now; 0: none is under way. */
  saveUnfinished(count: number): void;
  /** One run at a time; then `onApplied`. */
  apply(request: ApplyRequest): void;
  /** The run under way is to end before its next resource. A simulated one has applied them all when it begins. */
  endRun?(): void;
  /** Its bolt serves a policy that this agent cannot read; null: no longer. */
  onPolicyRefused(refused: RefusedPolicy | null): void;
  note(what: string, detail: string): void;
  /** All effects of this input are performed. */
  onStep(input: AgentInput): void;
  /** Calls `onDue` at that moment, replacing what was asked before; undefined: not until asked again. */
  wake(at: Micros | undefined): void;
}

const due: AgentInput = { type: "due" };
const pushed: AgentInput = { type: "pushed" };
const lost: AgentInput = { type: "disconnected" };
const notKept: AgentInput = { type: "save-failed" };

/** It extends the agent's core, because with tens of thousands of agents each further object costs time. */
export class AgentDriver extends Agent {
  readonly #ports: AgentPorts;
  readonly #signer: Signer;
  /** The input to take next; more than one waits so rarely that most agents never have a list. */
  #next: AgentInput | null = null;
  #others: AgentInput[] | null = null;
  #isFeeding = false;
  #isDead = false;

  constructor(boot: AgentBoot, signer: Signer, ports: AgentPorts) {
    super(boot, ports.now());
    this.#signer = signer;
    this.#ports = ports;
  }

  start(): void {
    this.#ports.wake(this.deadline());
  }

  /** The process has died, perhaps in the midst of an effect: no later one is performed, and no input is taken. */
  die(): void {
    this.#isDead = true;
    this.#next = this.#others = null;
  }

  /** The moment asked for by `wake` has come. */
  onDue(): void {
    this.#feed(due);
  }

  /** Its bolt asks it to check in. */
  onPush(): void {
    this.#feed(pushed);
  }

  /** The line to its bolt is gone, and no question was open on it. */
  onDisconnected(): void {
    this.#feed(lost);
  }

  onReply(outcome: AgentOutcome): void {
    this.#feed({ type: "reply", outcome });
  }

  onSaved(saved: SavedEnrollment): void {
    this.#feed({ type: "saved", saved });
  }

  /** The disk does not take the place: the agent goes on with the one it has. */
  onSaveFailed(): void {
    this.#feed(notKept);
  }

  /** `endsAgent`: the run has this very agent restarted or stopped, so that it counts as unfinished (EV-15). */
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
          effect.adoptionRequest === null ? effect.request : this.#plead(effect.request, effect.adoptionRequest),
        );
      case "save": {
        const { assignment, receipt, fallback, isRemoved } = effect;
        return ports.saveEnrollment({ assignment, receipt: signReceipt(receipt, this.#signer), fallback, isRemoved });
      }
      case "save-work":
        return ports.saveWork(effect.work);
      case "apply":
        ports.saveUnfinished(effect.unfinished);
        return ports.apply(effect);
      case "end-run":
        return ports.endRun?.();
      case "policy-refused":
        return ports.onPolicyRefused(effect.refused);
      case "note":
        return ports.note(effect.what, effect.detail);
      default:
        return assertNever(effect);
    }
  }

  /** A check-in with a bolt that is not the owner asks to be adopted. */
  #plead(request: AgentRequest, plea: AdoptionRequest): AgentRequest {
    return request.type === "check-in"
      ? { ...request, adoptionRequest: signAdoptionRequest(plea, this.#signer) }
      : request;
  }
}
