/**
 * What the steps of a scenario can do, in the simulator (sim-operator.ts) and on real processes (real-operator.ts). A
 * step is written once against this interface. Nothing here waits: results come by callback, because the simulator has
 * no promises. Servers are named as in the scenario.
 */
import type { EnrollmentSettings } from "../../../src/core/agent/machine.ts";
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import type { Micros } from "../../../src/core/kernel/time.ts";
import type { Secret } from "../../../src/core/kernel/verified.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SimWorld } from "../../world/world.ts";
import type { ReadSource } from "../../../src/core/protocol/envoys.ts";
import type { PeerSettings } from "../../../src/core/protocol/pair.ts";
import type { ClaimedNames } from "../../../src/core/roster/rest.ts";
import type { PlainFault } from "../fault-forms.ts";
import type { Folders } from "../publish.ts";

/** One order to a bolt, in the forms that the simulator and real processes need. */
export interface StepOrder {
  /** The request that a simulated bolt gets. */
  readonly request: AdminRequest;
  /** The arguments of vigocli on a real server. */
  readonly command: readonly string[];
  /** Files that the command reads from stacks/, by their paths. */
  readonly stacks?: Readonly<Record<string, string | Uint8Array>>;
}

/** An invite that the operator has minted, and can give to a server. */
export interface HeldInvite {
  readonly mint: RowId;
  /** Has a server join through the bolts `via`, or through the minter when there are none. */
  join(server: string, via: readonly string[], answer: AnswerTo<string>): void;
}

/** An enrollment token. */
export interface HeldToken<Machine> {
  /** Starts a new machine where the server or site `beside` is. */
  enroll(hostname: string, beside: string): void;
  /** Stops the agent of a machine, has it ask for another hostname, and starts it again. */
  rename(machine: Machine, hostname: string): void;
}

/** Where an answer goes: under the id of a step, for expectations, and to a callback. */
export interface AnswerTo<Result> {
  readonly id?: string | undefined;
  readonly onResult: (result: Result) => void;
}

/** A server that takes the place of a bolt that leaves, with its signed consent. */
export interface Successor {
  readonly key: BoltId;
  readonly consent: Uint8Array;
}

export type SettingChange = ClaimedNames | Pick<PeerSettings, "sync">;

/** Steps pass a `Machine` on without looking into it. */
export interface Operator<Machine = unknown> {
  readonly folders: Folders;
  readonly invites: Map<string, HeldInvite>;
  /** The rows that the step `mark` has remembered. */
  readonly bookmarks: ReadonlyMap<string, RowId>;
  /** The recovery key from the step `found`. The simulator uses the key itself, and real processes use its file. */
  readonly recovery: { readonly key: { publicKey: BoltId; seed: Secret } | null; readonly file: string };

  keyOf(server: string): BoltId;
  /** The machines whose hostnames match a pattern. */
  machines(pattern: string): Machine[];
  after(delayUs: number, action: () => void): void;
  recordAnswer(id: string | undefined, word: string): void;

  /** Gives the order at the server `on`, and records its answer under `id`. */
  give(on: string, id: string | undefined, order: StepOrder): void;
  /** The result is null when the bolt refuses. `joiner` binds the invite to that server. */
  invite(on: string, ttl: Micros, joiner: string | undefined, answer: AnswerTo<HeldInvite | null>): void;
  /** There is no result when the bolt refuses. */
  createToken(on: string, pattern: string, count: number, answer: AnswerTo<HeldToken<Machine>>): void;
  /** Has `successor` consent to take the place of `leaver`. There is no result when it refuses. */
  consent(successor: string, leaver: string, answer: AnswerTo<Successor>): void;
  /** Changes server.yaml, and has the server read it again. */
  reload(server: string, id: string | undefined, change: SettingChange): void;
  compareAnswers(on: string, id: string | undefined, source: ReadSource): void;

  start(server: string): void;
  /** Restarts a standalone server in spanner mode. */
  grow(server: string): void;
  bookmark(bolt: string, name: string): void;
  /** Changes one resource, or all, of those that the policy manages on a machine. */
  edit(machine: Machine, resource: string | undefined): void;
  /** Absent on real processes. */
  simulator?(): Simulator;
}

/** The operator of a simulated run, who also sees its world and the answers themselves. */
export interface Simulator extends Operator<SimEnvoy> {
  readonly world: SimWorld;
  server(name: string): SimProcess;
  /** As `give`. `onAnswer` is not called when the server is down, or dies before it answers. */
  ask(on: string, id: string | undefined, request: AdminRequest, onAnswer?: (answer: AdminAnswer) => void): void;
  /** The state that steps keep for later ones. `make` makes it at its first use in a run. */
  state<State>(make: () => State): State;
  /** Starts a new machine where the server or site `beside` is. */
  enroll(settings: EnrollmentSettings, beside: string): void;
  /** Plays `vigo enroll --again` on a machine, or `vigo rename` if the settings say which placement it renames. */
  enrollAgain(machine: SimEnvoy, settings: EnrollmentSettings): void;
  /** Changes the intervals in server.yaml and reloads. If that is refused, it puts them back. */
  setIntervals(
    server: string,
    id: string | undefined,
    intervals: Pick<SimProcess["config"], "tier1Us" | "tier2Us">,
  ): void;
  /** Replaces the license file of a server, and has it reload. */
  installLicense(server: string, id: string | undefined, license: Uint8Array): void;
  /** Enrolls each machine again under its new hostname, if its disk was put back to before its rename. */
  repeatRenames(): void;
  /** Causes a fault, as if the scenario had it at this moment. */
  cause(fault: PlainFault): void;
}

/**
 * The arguments of a vigocli command that changes something, as an operator would type them. Values come after `--` or
 * `=`, so that none is taken for an option.
 */
export function typed(
  command: string,
  options: Readonly<Record<string, string | number | boolean | null | undefined>>,
  ...operands: string[]
): string[] {
  const given = Object.entries(options).filter(([, value]) => value !== undefined && value !== null && value !== false);
  const flags = given.map(([name, value]) => (value === true ? `--${name}` : `--${name}=${String(value)}`));
  return [...command.split(" "), "--yes", ...flags, "--", ...operands];
}
