/**
 * The types that users of `vigo-spanner/sim` see (docs/reference/library.md). They are promised: a later release may add to
 * them, and changes nothing. So they name no type of the simulator, and the build refuses an import of one.
 */
import type { Fault, Scenario, State, Status, Step, Topic } from "./gen/schemas.ts";

/** A length of time, or a moment counted from the start, with its unit: `"200ms"`, `"90s"`, `"1h30m"`. */
export type Duration = string;

/** A step or fault without `at`, since it happens now. */
export type Now<Event extends Step | Fault> = Event extends unknown
  ? Omit<Event, "at" | "until"> & Partial<Pick<Event, "until" & keyof Event>>
  : never;

/** A server at one moment. */
export interface Bolt {
  readonly name: string;
  /** Its public key, by which a status names it. */
  readonly key: string;
  /** Whether its process exists. A paused one does. */
  readonly isUp: boolean;
  readonly isPaused: boolean;
  /** What `vigocli spanner status -o json` prints there; null while it is down. */
  readonly status: Status | null;
}

/** A machine with an agent at one moment. */
export interface Machine {
  readonly hostname: string;
  /** Its public key; null until a step has started it. */
  readonly key: string | null;
  /** Whether its agent runs. */
  readonly isUp: boolean;
  /** The placement on its disk: the name of its bolt, and two numbers that adoptions and hand-overs raise. */
  readonly placement: { readonly bolt: string; readonly fence: number; readonly generation: number } | null;
  /** The running bolts that have exactly this placement on record, and so would serve it. */
  readonly servedBy: readonly string[];
  /** What each running bolt that counts the machine as its own says about it. */
  readonly listedBy: readonly Listing[];
  /** The code of the refusal in its last answer; null if that was none. */
  readonly refusal: string | null;
  /** The version of the policy that its agent holds. A version that changes nothing for it may not arrive. */
  readonly version: number | null;
  /** Its last run that differed from the one before, whether a bolt has heard of it or not. */
  readonly lastRun: Run | null;
  /** The ids of the resources that are on it, such as `file /etc/scenario`. */
  readonly resources: readonly string[];
}

/** A machine as one bolt lists it. */
export interface Listing {
  readonly bolt: string;
  readonly status: "no-data" | "converged" | "degraded" | "failed";
  readonly drift: "none" | "changed" | "diverged";
  readonly isOffline: boolean;
}

/** A run in which an agent applied a version of the policy. */
export interface Run {
  readonly version: number;
  readonly status: "converged" | "degraded" | "failed";
  /** The ids of the resources that it changed, and of those that failed. */
  readonly changed: readonly string[];
  readonly failed: readonly string[];
}

/** What is on a machine in the place of one resource. */
export interface Resource {
  /** Whether the step `edit` has changed it, and no run has put it back. */
  readonly isEdited: boolean;
  /** The text of a file, with its template rendered; null for other kinds, and after an edit. */
  readonly content: string | null;
}

/** A step that has begun. */
export interface Order {
  readonly atMs: number;
  readonly step: Step;
  /** The word of its success, such as `published`, or the code of its refusal; null while it has neither. */
  readonly answer: string | null;
}

/** A run, to look at. Looking changes nothing, and what it returns is plain data that stays as it is. */
export interface World {
  /** The simulated time since the start. */
  readonly nowMs: number;
  bolt(name: string): Bolt;
  bolts(): readonly Bolt[];
  /** The checks of `vigocli doctor` at a bolt, without those of configuration files; none while it is down. */
  doctor(bolt: string): NonNullable<Status["findings"]>;
  /**
   * What `vigocli QUESTION -o json` would print at a bolt now: `spanner status`, `rollout status`, `drain-status BOLT`,
   * `envoys list` or `doctor`. Null while the bolt is down or does not answer.
   */
  ask(bolt: string, question: string): unknown;
  /** A machine that a step has yet to start is down and empty. */
  machine(hostname: string): Machine;
  /** All that were started, with their clones, or those that match a pattern such as `*.b1.example.com`. */
  machines(pattern?: string): readonly Machine[];
  /** Null if the machine lacks it. */
  resource(hostname: string, id: string): Resource | null;
  /** The steps so far, in the order in which they began. */
  orders(): readonly Order[];
  /** Whether a state, written as in `expect`, is true now. */
  holds(state: State): boolean;
}

/** Returns a sentence that says what is wrong, or nothing. A failed `assert` or `expect` counts as that sentence. */
export type Oracle = (world: World) => string | null | undefined | void;

/** A run that goes on only when it is told to. */
export interface Simulation extends World {
  /** Plays one event, such as a message, a timer or a write. False at the end of the scenario. */
  step(): boolean;
  /** Plays for so long, also beyond the end of the scenario. */
  runFor(duration: Duration): void;
  /**
   * Plays until a moment, or until a condition holds, which is asked after every event. False if the condition does
   * not come about `within` that time, or else before the scenario ends.
   */
  runUntil(goal: Duration | ((world: World) => boolean), within?: Duration): boolean;
  /** Adds a fault or a step to the scenario, and begins it now. `lasting` gives it an end. */
  inject(event: Now<Step | Fault>, lasting?: Duration): void;
  /** Injects a step, and plays until it has its answer. Null if the step has none, or none comes in a minute. */
  order(step: Now<Step>): string | null;
  /** Calls `action` once, after the first event at which `condition` holds. */
  when(condition: (world: World) => boolean, action: () => void): void;
  /** Adds an oracle, which is asked at the end and `every`: an interval (`"1s"` unless given), `"event"` or `"end"`. */
  oracle(name: string, check: Oracle, every?: Duration): void;
  /** Plays the rest, and judges the run. Afterwards it can only be looked at. */
  finish(): Result;
}

export interface Options {
  /** Decides all that is left to chance; that of the scenario unless given. */
  readonly seed?: number;
  /** Encodes, verifies and decodes every message. */
  readonly bytes?: boolean;
  /** Signs with Ed25519 instead of a fast stand-in. */
  readonly realCrypto?: boolean;
  /** A refused step that no expectation asks for is a violation. */
  readonly strict?: boolean;
  /** A known limitation that the run relies on is a violation. */
  readonly failOnLimitations?: boolean;
  /** Called at the start of each run, to add oracles and faults. What they remember belongs inside it. */
  readonly setup?: (sim: Simulation) => void;
}

export interface Violation {
  /** The name of one's own oracle, the id of a built-in one such as `I1` or `P3`, `expect`, `strict`, `limitation` or `bug`. */
  readonly oracle: string;
  readonly atMs: number;
  /** The bolt concerned; null if it is not about one. */
  readonly bolt: string | null;
  readonly text: string;
}

export interface Result {
  readonly ok: boolean;
  /** In the order of time; at most three of each oracle and bolt. */
  readonly violations: readonly Violation[];
  /** Why the built-in oracles did not judge the final state, such as an end too soon after a heal; null if they did. */
  readonly unjudged: string | null;
  /** How many machines of a large fleet the oracles of the promises did not follow. */
  readonly unfollowed?: number;
  /** The known limitations by which the built-in oracles have let something pass, with those whom each concerns. */
  readonly limitations: readonly {
    readonly id: string;
    readonly headline: string;
    readonly bolts: readonly string[];
    readonly machines: readonly string[];
  }[];
  /** The machines whose bolt a fault keeps away to the end. */
  readonly waiting: readonly {
    readonly bolt: string;
    readonly because: "down" | "paused" | "cut off";
    readonly machines: readonly string[];
  }[];
  /** The servers that were compared with each other at the end; null unless a fault kept some apart. */
  readonly sides: readonly (readonly string[])[] | null;
  /** By the names that bounds have in `expect`, with times in ms. Null: nothing was measured. */
  readonly figures: Readonly<Record<string, number | "never" | null>>;
  /** Signs that the run may have tested less than was meant, such as a condition of `when` that never came about. */
  readonly warnings: readonly string[];
  /** How long the rosters differed after the slowest heal; null if no fault kept them apart, or they still differ. */
  readonly convergence: {
    readonly healedAtMs: number;
    /** Null if they were equal again before the heal. */
    readonly afterMs: number | null;
    /** The steps in that time, which may have prolonged the difference or ended it. */
    readonly stepsMeanwhile: number;
    /** The number of heals at which the rosters differed. */
    readonly heals: number;
  } | null;
  /** What was played, with its seed and all that was injected. */
  readonly scenario: Scenario;
  readonly simulatedMs: number;
  /** Equal for equal runs of one build. */
  readonly fingerprint: string;
  /** The verdict with its violations, refused steps and warnings, for people. */
  readonly summary: string;
  /** Plays the run again, and writes a page of HTML that explains it. */
  writeReport(file: string): void;
}

export interface FuzzOptions extends Omit<Options, "seed" | "strict"> {
  /** What happens in the scenarios; `all` unless given. */
  readonly about?: Topic;
  /** The first and the last seed; 1 and 20 unless given. */
  readonly seeds?: readonly [first: number, last: number];
  /** A scenario to which each seed adds random faults, as in `vigosim fuzz FILE`. It takes the place of `about`. */
  readonly around?: Scenario;
}

export interface FuzzResult {
  readonly ok: boolean;
  /** The number of seeds that were played. */
  readonly played: number;
  /** For people. After a failure it ends with the shrunk scenario. */
  readonly summary: string;
  /** `scenario` is the shrunk one, and `result` what `play` makes of it with the same options. */
  readonly failure: { readonly seed: number; readonly scenario: Scenario; readonly result: Result } | null;
  /** The known limitations on which the seeds that passed have relied. */
  readonly limitations: readonly {
    readonly id: string;
    readonly headline: string;
    readonly seeds: readonly number[];
  }[];
}

export interface ShrinkResult {
  /** The smallest scenario found that fails for the same cause, with its seed. One that passes keeps all its steps. */
  readonly scenario: Scenario;
  /** What `play` makes of it with the same options. */
  readonly result: Result;
}

/** A change to the code of the library. */
export interface Edit {
  /** A text that occurs once in that code. Line breaks, indentation and the numbers after names do not matter. */
  readonly replace: string;
  readonly with: string;
}

/** What the library throws when it is called wrongly. Its message has the code, the cause and what to do next. */
export interface SimError extends Error {
  /** Such as `SCENARIO_INVALID`. */
  readonly code: string;
}
