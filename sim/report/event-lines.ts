/** A run as one line of JSON for each event, with all inputs and effects, and the first difference of two such logs. */
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { recordedText } from "../../src/core/wire/recorded.ts";
import type { Probe } from "../loop/probe.ts";
import { eventText } from "../scenario/event-text.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { recordText } from "./trace-index.ts";

export interface EventLine {
  readonly event: number;
  readonly at_ms: number;
  /** The number of the event that caused this one. */
  readonly of: number;
  readonly text: string;
  readonly inputs: readonly unknown[];
  readonly effects: readonly unknown[];
  /** The fingerprint of the run up to and including this event. */
  readonly fingerprint: string;
}

/** A probe that writes one line for each event. Secrets are written as their labels, as in recordings. */
export function lineProbe({ world, model }: ScenarioRun, write: (line: string) => void): Probe {
  const nameOf = (bolt: number): string => world.processes[bolt]?.name ?? world.conditions.sites.get(bolt) ?? "nobody";
  const plain = (value: unknown): unknown => JSON.parse(recordedText(value));
  let line = { event: 0, at_ms: 0, of: 0, text: "", inputs: [] as unknown[], effects: [] as unknown[] };
  return {
    beforeEvent(event) {
      const text = recordText(event, nameOf);
      line = { event: event.sequence, at_ms: event.timeUs / 1_000, of: event.parent, text, inputs: [], effects: [] };
    },
    onScenarioStep: (at) => line.inputs.push(...model.history.events.slice(at, at + 1).map(eventText)),
    onAgentOutcome: (agent, outcome) => line.inputs.push(plain({ agent, ...outcome })),
    onInput(bolt, input, effects) {
      line.inputs.push(plain({ bolt: nameOf(bolt), ...input }));
      line.effects.push(plain(effects));
    },
    afterEvent: () => write(JSON.stringify({ ...line, fingerprint: world.loop.trace.fingerprint() })),
  };
}

/** Parses a line that `lineProbe` wrote; null for any other text. */
export function parseEventLine(text: string): EventLine | null {
  try {
    const line = JSON.parse(text) as EventLine;
    const hasNumbers = [line.event, line.at_ms, line.of].every(Number.isFinite);
    return hasNumbers && typeof line.text === "string" && Array.isArray(line.inputs) ? line : null;
  } catch {
    return null;
  }
}

/** Both events with their inputs, and the first value in which they differ. Null stands for a run that has ended. */
export function differenceLines(first: EventLine | null, second: EventLine | null): string[] {
  const lines = Object.entries({ first, second }).flatMap(([name, line]) => {
    if (line === null) return `${name}: has ended`;
    const head = `${name}: event ${line.event} at ${line.at_ms} ms, caused by event ${line.of}: ${line.text}`;
    return [head, `  inputs: ${JSON.stringify(line.inputs)}`];
  });
  const value = first === null || second === null ? [] : valueLines(first, second, []);
  return [...lines, ...value].map((line) => sanitizeForTerminal(line, 2_000));
}

function valueLines(first: unknown, second: unknown, path: readonly string[]): string[] {
  if (first instanceof Object && second instanceof Object) {
    const a = first as Record<string, unknown>;
    const b = second as Record<string, unknown>;
    const key = Object.keys({ ...a, ...b }).find((one) => JSON.stringify(a[one]) !== JSON.stringify(b[one]));
    if (key !== undefined) return valueLines(a[key], b[key], [...path, key]);
  }
  const text = (value: unknown): string => JSON.stringify(value) ?? "nothing";
  return [`they differ in ${path.join(".")}`, `  first:  ${text(first)}`, `  second: ${text(second)}`];
}
