/**
 * What an oracle is. It is shown the events of a run, and reports to its stage. The invariants in this folder look into
 * bolts; the judges in sim/promises see only what a user sees. checker.ts runs both.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../src/core/fleet-model/run.ts";
import type { Micros } from "../../src/core/kernel/time.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import type { AgentAct } from "../world/context.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { Side } from "../world/sides.ts";
import type { SimWorld } from "../world/world.ts";
import type { Concerned } from "./excuses.ts";
import type { LimitationId } from "./limitations/all.ts";
import type { Concern } from "./violation.ts";

type UpTo6 = 1 | 2 | 3 | 4 | 5 | 6;
type UpTo10 = UpTo6 | 7 | 8 | 9 | 10;
export type PromiseId = `P${UpTo10 | 11}` | `R${UpTo6}` | `O${UpTo10}`;
export type InvariantId = `I${UpTo10 | 11 | 12 | 13 | 14 | 15 | 16 | 17 | 18 | 19 | 20 | 21 | 22 | 23 | 24 | 25}`;

/** The name under which a precondition is counted. It begins with the id of its oracle. */
export type Assertion = `${InvariantId | PromiseId | "any:"} ${string}`;

/**
 * The one way to let a check off. It counts the check as judged or skipped, and returns `isDue`. Where the reason to
 * skip is a known limitation, name that and those whom it has struck, and the verdict lists them. A caller whose check
 * itself asks less in that case does not need the result.
 */
export type Judges = (
  assertion: Assertion,
  isDue: boolean,
  limitation?: LimitationId,
  concerned?: readonly Concerned[],
) => boolean;

/** What an oracle is given at the beginning of a run. */
export interface Stage {
  readonly scenario: Scenario;
  readonly world: SimWorld;
  /** Reports a violation. `server` is null when no single one is to blame. */
  fail(oracle: InvariantId | PromiseId, server: SimProcess | null, text: string, concern?: Concern): void;
  readonly judges: Judges;
}

/** Each member is optional, and none but `audit` may change the run. */
export interface Oracle {
  /** Called just before a step or fault begins. */
  onEvent?(event: ScenarioEvent): void;
  /** Called just before the server gets the request. */
  onRequest?(sent: SentRequest): void;
  onAnswer?(sent: SentRequest, answer: AdminAnswer): void;
  /** Called with each note and each answer that a server shows to people. */
  onText?(server: SimProcess, text: string): void;
  /**
   * Called after each step of a bolt, so very often; `now` is the bolt's own time. No user sees this: a judge of a promise
   * uses it only to know what followed from a request, or what a bolt was told by its disk and its streams.
   */
  onInput?(server: SimProcess, input: Input, effects: readonly Effect[], now: Micros): void;
  /** Called after an event of the loop for each server that it has touched, so very often. */
  onTouched?(server: SimProcess): void;
  /** Called when a bolt answers an agent. The answer may still get lost. This is called very often. */
  onBoltReply?(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void;
  /** Called when a bolt serves a check-in, unless bolt, placement and the agent's disk are those of the last one. */
  onServing?(envoy: SimEnvoy, by: SimProcess): void;
  /** Called just before an agent starts, asks, takes an answer or a push, and begins or ends a run, so very often. */
  onAgent?(envoy: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void;
  /** Called when a machine has applied a catalog. */
  onRun?(envoy: SimEnvoy, run: AppliedRun): void;
  onPlaceSaved?(envoy: SimEnvoy): void;
  /** Called when an agent's disk goes back to an image, or is damaged. */
  onAgentRestored?(envoy: SimEnvoy): void;
  /** Called whenever the load of the bolts is sampled, in a scenario in which work takes time. */
  onLoadSample?(): void;
  /** Called about once a simulated second. */
  check?(round: Round): void;
  /** Called when the scenario has settled, before the audit. */
  atEnd?(end: End): void;
  audit?(audit: Audit): void;
  reaches?(): readonly Reach[];
}

/** An order or a question that an operator sent to a running server. */
export interface SentRequest {
  /** The server that got it, and the life of its process. */
  readonly to: SimProcess;
  readonly epoch: number;
  readonly request: AdminRequest;
  readonly sentUs: number;
  /** Null while no answer has come, and for good if the process died first. */
  answer: AdminAnswer | null;
  answeredUs: number | null;
}

/** One periodic check. */
export interface Round {
  /** Now and then a round is thorough, and has time for what is expensive. */
  readonly isThorough: boolean;
  /** The server whose whole status may be built in a thorough round. The servers take turns. */
  readonly inTurn: SimProcess | undefined;
  /** The servers whose bolt has done anything since the last round; in a thorough round, all that have a bolt. */
  readonly active: readonly SimProcess[];
}

/** The state in which a scenario has ended. */
export interface End {
  readonly sides: readonly Side[];
  /** The requests that never got an answer, in words. */
  readonly pending: readonly string[];
  /** How long nothing has happened, µs. */
  readonly quietUs: number;
  /** Whether two servers run with one key. */
  readonly hasClones: boolean;
}

/** The questions after the end of a run. */
export interface Audit {
  /** The servers that run. It is empty when a fault keeps some apart for good, so that no answer has to be complete. */
  readonly running: readonly SimProcess[];
  /** Those of them that say that they are members. */
  readonly members: readonly SimProcess[];
  /** How long nothing has happened, µs. */
  readonly quietUs: number;
  /** Asks a question, and lets simulated time pass until it is answered. Null when no answer comes. */
  ask(server: SimProcess, request: AdminRequest): AdminAnswer | null;
}

/** How far a bad version with waves got, before an operator told it to go on. */
export interface Reach {
  /** Whether it harms each machine that it changes, or only some, so that its canaries may be well. */
  readonly harms: "all" | "some";
  readonly harmed: number;
  /** The machines that it changes. */
  readonly of: number;
}

/** The result of a pure check of one value, such as a roster or a recording, which also serves outside a run. */
export type Finding = readonly [oracle: InvariantId, text: string];

export function report(stage: Stage, server: SimProcess | null, findings: readonly Finding[], concern?: Concern): void {
  for (const [oracle, text] of findings) stage.fail(oracle, server, text, concern);
}
