/** What the interactive part of a report knows of a run, as plain data. Times are in µs. */

export interface History {
  readonly bolts: readonly string[];
  readonly fromUs: number;
  readonly untilUs: number;
  /** Sentences about what is left out. */
  readonly limits: readonly string[];
  /** Texts that repeat are given by their place in this list. */
  readonly texts: readonly string[];
  readonly events: readonly HistoryEvent[];
  /** In the order in which they were sent. */
  readonly messages: readonly HistoryMessage[];
  readonly faults: readonly FaultLane[];
  readonly topics: readonly Topic[];
  readonly states: readonly BoltHistory[];
  /** By hostname, the outcomes of an agent's requests. */
  readonly agents: readonly (readonly [hostname: string, outcomes: readonly AgentChange[]])[];
  /** The event of the first violation, else of the last refusal before it, else 0. */
  readonly suspect: number;
  readonly violations: readonly { readonly atUs: number; readonly text: string }[];
}

/** `id` and `parent` are the numbers of `--trace`; `bolt` is -1 for the scenario itself. */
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
  /** Why the bolt never took it; null when it did. */
  lost: number | null;
  /** The faults that delayed it. */
  slowed?: number;
}

export interface FaultLane {
  readonly text: string;
  readonly event: number;
  /** When it was in force; null for no end. */
  readonly spans: [fromUs: number, untilUs: number | null][];
}

/** Something that a bolt may get: a row of the roster, the beacons of a bolt, or a type of message. */
export interface Topic {
  readonly kind: "row" | "beacons" | "messages";
  readonly text: string;
  /** -1 for a type of message. */
  readonly author: number;
  /** Of a row that publishes a policy. */
  readonly version?: number;
}

/** A value from a moment on; `event` is 0 when it changed by time alone. */
export type Change = readonly [atUs: number, event: number, value: number];
/** `bolt`: the one that answered it last, or -1. `failed`: 1 for a refusal, or no answer. */
export type AgentChange = readonly [atUs: number, event: number, text: number, bolt: number, failed: 0 | 1];
export type Changes = Record<string, Change[]>;

/** The field with the bolts whose policies a bolt takes; empty when it takes all. */
export const acceptField = "accepts policies of";

export interface BoltHistory {
  /** Texts by the name of the field. */
  readonly fields: Changes;
  /** By the number of another bolt: a text of how it is seen, and the moment of its newest beacon or -1. */
  readonly peers: Changes;
  readonly heard: Changes;
  /** By the number of another bolt: why no stream to it is open, or the empty text. */
  readonly links: Changes;
  /** By topic: 1 while the row is in its roster. */
  readonly rows: Changes;
}

/** The number of items, which are in order of time, up to and including a moment. */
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
