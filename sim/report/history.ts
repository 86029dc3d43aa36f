/**
 * The history of a run as plain data, which the interactive part of a report shows. Times are in µs. Bolts, texts and
 * topics are given by their index in the lists of `History`.
 */

export interface History {
  readonly bolts: readonly string[];
  readonly fromUs: number;
  readonly untilUs: number;
  /** Sentences about what is left out. */
  readonly limits: readonly string[];
  /** Each distinct text once. Other fields refer to a text by its index here. */
  readonly texts: readonly string[];
  readonly events: readonly HistoryEvent[];
  /** In the order in which they were sent. */
  readonly messages: readonly HistoryMessage[];
  readonly faults: readonly FaultLane[];
  readonly links: readonly LinkFault[];
  /** The places with machines and no bolt, each with its number in `links`. */
  readonly sites: readonly (readonly [index: number, name: string])[];
  readonly machines: readonly MachineTrack[];
  /** Steps, refusals, and the beginnings and ends of faults, in the order of time. */
  readonly story: readonly { readonly atUs: number; readonly text: string }[];
  /** In the order of time, each with the event in which it began. */
  readonly steps: readonly (StepLabel & { readonly event: number })[];
  readonly topics: readonly Topic[];
  readonly states: readonly BoltHistory[];
  /** The outcomes of each agent's requests, by hostname. */
  readonly agents: readonly (readonly [hostname: string, outcomes: readonly AgentChange[]])[];
  /** Whom the first violation is about: a bolt or -1, and the names of all bolts and machines that it mentions. */
  readonly focus: { readonly bolt: number; readonly names: readonly string[] };
  /** The event whose causes are shown first, or 0. */
  readonly suspect: number;
  readonly violations: readonly { readonly atUs: number; readonly text: string }[];
}

/**
 * `id` and `parent` are the event numbers of `--trace`; `bolt` is -1 for the scenario itself. `text` says what
 * happened, and `did` what the bolt did about it.
 */
export type HistoryEvent = readonly [atUs: number, id: number, parent: number, bolt: number, text: number, did: number];

export interface HistoryMessage {
  readonly atUs: number;
  /** The event in which it was sent. */
  readonly event: number;
  readonly from: number;
  readonly to: number;
  readonly text: number;
  readonly topics: readonly number[];
  /** When and in which event it reached the other machine. */
  arrival: readonly [atUs: number, event: number] | null;
  /** The text that says why the bolt never took the message; null when it did. */
  lost: number | null;
  /** The text that names the faults that delayed it. */
  slowed?: number;
}

export interface FaultLane {
  readonly text: string;
  readonly event: number;
  /** Its index among the steps of the scenario; -1 if another fault has caused it. */
  readonly step: number;
  /** When it was in force; null for no end. */
  readonly spans: [fromUs: number, untilUs: number | null][];
}

/** What a fault does to the messages from some bolts to others; null stands for all bolts. */
export interface LinkFault {
  /** The index of the fault in `History.faults`. */
  readonly lane: number;
  readonly from: readonly number[] | null;
  readonly to: readonly number[] | null;
  /** Whether nothing at all gets through. */
  readonly isCut: boolean;
  readonly fromUs: number;
  untilUs: number | null;
}

/** `unserved`: its last request was refused, or got no answer. */
export type MachineHealth = "ok" | "failing" | "unserved" | "off";

export interface MachineState {
  readonly atUs: number;
  readonly hostname: string;
  /** The bolt of its placement, or -1. */
  readonly bolt: number;
  /** The version of its policy, or 0. */
  readonly version: number;
  readonly health: MachineHealth;
}

/** The states of one machine, in the order of time. */
export type MachineTrack = MachineState[];

/** The most that the picture of a spanner shows. */
export const pictureLimits = { servers: 16, machines: 1_000 };

/** An operator's step in a diagram. */
export interface StepLabel {
  readonly atUs: number;
  /** Its kind, such as `publish`. */
  readonly label: string;
  readonly text: string;
  /** The bolts at which it is given. */
  readonly bolts: readonly number[];
}

/** The rows for the labels of steps, and their height in pixels. */
export const stepRows = { count: 3, height: 15 };

/** About the width of a step's mark and label, in pixels. */
export function labelWidth({ label }: StepLabel): number {
  return 7 * (label.length + 2);
}

/**
 * Returns a function that finds the first row with room for a label, or null. Labels must come from left to right,
 * with their edges in pixels.
 */
export function rowFinder(): (left: number, right: number) => number | null {
  const edges = Array.from({ length: stepRows.count }, () => -Infinity);
  return (left, right) => {
    const row = edges.findIndex((edge) => edge <= left);
    if (row < 0) return null;
    edges[row] = right;
    return row;
  };
}

/** Something that a bolt may get: a row of the roster, the heartbeats of a bolt, or a type of message. */
export interface Topic {
  readonly kind: "row" | "heartbeats" | "messages";
  readonly text: string;
  /** The bolt that wrote the row or the heartbeats; -1 for a type of message. */
  readonly author: number;
  /** The version of the policy, if the topic is a row that publishes one. */
  readonly version?: number;
}

/** A value from a moment on; `event` is 0 when it changed by time alone. */
export type Change = readonly [atUs: number, event: number, value: number];
/**
 * The outcome of an agent's request. `bolt` is the last bolt that one of its requests reached, or -1. `failed` is 1 for
 * a refusal or a missing answer.
 */
export type AgentChange = readonly [atUs: number, event: number, text: number, bolt: number, failed: 0 | 1];
export type Changes = Record<string, Change[]>;

/** The name of the field that lists the bolts whose policies a bolt accepts. Its text is empty when it accepts all. */
export const acceptField = "accepts policies of";

export interface BoltHistory {
  /** Texts by the name of the field. */
  readonly fields: Changes;
  /** The digest of its roster, as a text; the empty text while it is no member. */
  readonly digests: Change[];
  /** How this bolt sees each other bolt, as a text. */
  readonly peers: Changes;
  /** The moment of the newest heartbeat that it has of each other bolt, or -1. */
  readonly heard: Changes;
  /** Why no stream to each other bolt is open; the empty text while one is. */
  readonly links: Changes;
  /** Whether each row is in its roster (1) or not (0), by topic. */
  readonly rows: Changes;
}

/** Counts the items up to and including a moment. They must be sorted by time. */
export function countUntil<Item>(items: readonly Item[], atUs: number, timeOf: (item: Item) => number): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timeOf(items[middle] as Item) <= atUs) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function changeAt(changes: readonly Change[] | undefined, atUs: number): Change | undefined {
  return changes?.[countUntil(changes, atUs, ([us]) => us) - 1];
}

export function textAt({ texts }: History, changes: readonly Change[] | undefined, atUs: number): string {
  return texts[changeAt(changes, atUs)?.[2] ?? -1] ?? "";
}

export function isInForce({ spans }: FaultLane, fromUs: number, untilUs: number): boolean {
  return spans.some(([from, until]) => from <= untilUs && (until === null || until > fromUs));
}

export function secondsText(us: number): string {
  return `${(us / 1_000_000).toFixed(3)} s`;
}
