/**
 * A judge holds the product to one or more of the promises P1 to P11, R1 to R6 and O1 to O10 (docs/reference/promises.md).
 * It is written from the manual, and looks at bolts only as a user can: by answers, status, checks and check-ins. While the
 * scenario runs it only watches, so that it changes no event. It may ask questions of its own in the audit that follows.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../src/core/fleet-model/run.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Concern } from "../invariants/violation.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import type { AgentAct } from "../world/context.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { Excuse } from "../invariants/excuses.ts";
import type { History, SentRequest } from "./history.ts";
import type { FaultLog } from "./fault-log.ts";

export type PromiseId =
  | `P${1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10 | 11}`
  | `R${1 | 2 | 3 | 4 | 5 | 6}`
  | `O${1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10}`;

/** The name of something that is judged only under a condition. */
export type Assertion = `${PromiseId | "any:"} ${string}`;

/** What a judge is given at the beginning of a run. */
export interface Scene {
  readonly scenario: Scenario;
  readonly world: SimWorld;
  readonly history: History;
  readonly struck: FaultLog;
  /** Reports a broken promise. `server` is null when no single one is to blame. */
  fail(promise: PromiseId, server: SimProcess | null, text: string, concern?: Concern): void;
  readonly excuse: Excuse;
  /** Counts an assertion as judged or skipped, and returns `isDue`. */
  judges(assertion: Assertion, isDue: boolean): boolean;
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

export interface Judge {
  /** Called just before a step or fault begins. */
  onEvent?(event: ScenarioEvent): void;
  /** Called just before the server gets the request. */
  onRequest?(sent: SentRequest): void;
  onAnswer?(sent: SentRequest, answer: AdminAnswer): void;
  /** Called when a bolt answers an agent. The answer may still get lost. This is called very often. */
  onBoltReply?(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void;
  /** Called when a machine has applied a catalog. */
  onRun?(envoy: SimEnvoy, run: AppliedRun): void;
  /** Called just before an agent starts, asks, takes an answer or a push, and begins or ends a run, so very often. */
  onAgent?(envoy: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void;
  /**
   * Called after each step of a bolt, so very often. No user sees this: it is only for judges that have to know what
   * followed from a request, or what a bolt was told by its disk and its streams.
   */
  onInput?(server: SimProcess, input: Input, effects: readonly Effect[]): void;
  /** Called about once a simulated second. */
  check?(): void;
  audit?(audit: Audit): void;
  reaches?(): readonly Reach[];
}
