/**
 * An index of a run's trace: events by number, chains of causes, and the effects of each event.
 */
import type { TraceRecord } from "../loop/trace.ts";
import { events, kindNames, effectKinds, nobody } from "../world/kinds.ts";

/** Whether the event is the arrival of a message from another bolt. */
export function isMessage({ kind, peer }: TraceRecord): boolean {
  return (kind === events.datagram || kind === events.frame) && peer !== nobody;
}

export class TraceIndex {
  /** Events in the order in which they happened, without the effects inside them. */
  readonly events: readonly TraceRecord[];
  readonly #bySequence = new Map<number, TraceRecord>();
  readonly #effects = new Map<number, TraceRecord[]>();
  readonly #nameOf: (bolt: number) => string;

  constructor(records: readonly TraceRecord[], nameOf: (bolt: number) => string) {
    this.#nameOf = nameOf;
    this.events = records.filter((record) => !isEffect(record));
    for (const record of this.events) this.#bySequence.set(record.sequence, record);
    for (const record of records) {
      if (!isEffect(record)) continue;
      const own = this.#effects.get(record.sequence);
      if (own === undefined) this.#effects.set(record.sequence, [record]);
      else own.push(record);
    }
  }

  /** Undefined for causes outside the simulation, and for events that the trace no longer holds. */
  find(sequence: number): TraceRecord | undefined {
    return this.#bySequence.get(sequence);
  }

  /** The event and its causes, latest first, up to `atMost` in all. */
  causes(sequence: number, atMost: number): TraceRecord[] {
    const chain: TraceRecord[] = [];
    let event = this.find(sequence);
    while (event !== undefined && chain.length < atMost) {
      chain.push(event);
      event = this.find(event.parent);
    }
    return chain;
  }

  textOf(record: TraceRecord): string {
    return recordText(record, this.#nameOf);
  }

  /** The effects inside the event, in order, with equal ones counted. */
  effectsOf(sequence: number): string[] {
    const counts = new Map<string, number>();
    for (const { kind, peer } of this.#effects.get(sequence) ?? []) {
      const name = kindNames.get(kind) ?? String(kind);
      const text = peer === nobody ? name : `${name} ${this.#nameOf(peer)}`;
      counts.set(text, (counts.get(text) ?? 0) + 1);
    }
    return [...counts].map(([text, count]) => (count === 1 ? text : `${text} (${count} times)`));
  }

  /** Starts and crashes of processes. */
  processEvents(): readonly { readonly atUs: number; readonly bolt: number; readonly type: "start" | "crash" }[] {
    const found = [...this.#effects.values()]
      .flat()
      .filter(({ kind }) => kind === effectKinds.start || kind === effectKinds.crash);
    return found.map(({ timeUs, bolt, kind }) => ({
      atUs: timeUs,
      bolt,
      type: kind === effectKinds.start ? "start" : "crash",
    }));
  }
}

/** The event as a sentence without a full stop. */
export function recordText(
  { kind, bolt, peer }: Pick<TraceRecord, "kind" | "bolt" | "peer">,
  nameOf: (bolt: number) => string,
): string {
  const who = nameOf(bolt);
  const other = nameOf(peer);
  switch (kind) {
    case events.action:
      return "the story goes on";
    case events.datagram:
      return `a datagram of ${other} arrives at ${who}`;
    case events.frame:
      return `a message of ${other} arrives at ${who}`;
    case events.due:
      return `a deadline of ${who}`;
    case events.synced:
      return `the disk of ${who} has synced`;
    case events.stream:
      return peer === nobody ? `a connection of ${who} moves on` : `the connection of ${who} with ${other} moves on`;
    case events.timeout:
      return peer === nobody ? `${who} waits no longer` : `${who} waits no longer for ${other}`;
    case events.wall:
      return `${who} reads its clock`;
    case events.envoy:
      return `an agent's connection moves on at ${who}`;
    case events.agentDue:
      return `a deadline of an agent beside ${who}`;
    case events.worked:
      return `${who} has done a piece of work`;
    default:
      return `${who}: ${kindNames.get(kind) ?? kind}`;
  }
}

/** An effect has the number of its event both as its own number and as its parent. */
function isEffect({ sequence, parent }: TraceRecord): boolean {
  return sequence === parent;
}
