/**
 * The part of a run that a report shows, as plain data: the stretch around its first violation (or a whole short run),
 * its messages, faults, steps and log entries, and the causes of each violation.
 */
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { Violation } from "../invariants/violation.ts";
import type { TraceRecord } from "../loop/trace.ts";
import type { LogEntry } from "../play/event-log.ts";
import { eventText } from "../scenario/event-text.ts";
import { lastingKinds } from "../scenario/fault-forms.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import type { Verdict } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import type { Step } from "../scenario/steps.ts";
import { secondsText, type StepLabel } from "./history.ts";
import type { MachineHistory } from "./machine-log.ts";
import { TraceIndex, isMessage } from "./trace-index.ts";
import { namerOf } from "../world/names.ts";

/** A message between two lanes; `fromUs` is when it was sent. */
export interface Message {
  readonly event: number;
  readonly from: number;
  readonly to: number;
  readonly fromUs: number;
  readonly untilUs: number;
  readonly text: string;
}

/** A process that starts or dies. */
export interface ProcessEvent {
  readonly bolt: number;
  readonly atUs: number;
  readonly type: "start" | "crash";
}

/** The duration of a fault, µs; one without an end lasts as long as the run. */
export interface FaultSpan {
  readonly fromUs: number;
  readonly untilUs: number;
  readonly text: string;
}

/** One link of a chain of causes. */
export interface Cause {
  readonly event: number;
  readonly atUs: number;
  readonly text: string;
  readonly effects: readonly string[];
}

/** The causes of a violation, as far as the trace holds them. */
export interface CauseChain {
  readonly violation: Violation;
  /** A sentence about the event that the chain leads to. */
  readonly about: string;
  /** Latest first. */
  readonly causes: readonly Cause[];
  /** Whether earlier causes were left out. */
  readonly isCut: boolean;
}

export interface RunTimeline {
  /** What the bolt of the first violation was waiting for then. */
  readonly waits?: readonly string[];
  /** Names of the lanes. */
  readonly bolts: readonly string[];
  readonly fromUs: number;
  readonly untilUs: number;
  readonly isWhole: boolean;
  readonly messages: readonly Message[];
  readonly processEvents: readonly ProcessEvent[];
  readonly faults: readonly FaultSpan[];
  /** In the order of time. */
  readonly steps: readonly StepLabel[];
  readonly logEntries: readonly LogEntry[];
  readonly chains: readonly CauseChain[];
  /** The machines that the violations name. */
  readonly machines?: readonly MachineHistory[];
  /** The `History` for the script of the page: JSON, gzip, base64. */
  readonly history?: string;
  /** The scenario as YAML. */
  readonly source?: string;
}

/** The largest number of messages shown, and of those after the first violation. */
const messagesMax = 1_500;
const messagesAfter = 300;
const logEntriesMax = 1_000;
const causesMax = 40;
const faultsMax = 40;
const stepsMax = 300;

/** Needs a verdict with trace records. */
export function timelineOf(scenario: Scenario, verdict: Verdict): RunTimeline {
  const bolts = verdict.run.world.processes.map(({ name }) => name);
  const trace = new TraceIndex(
    verdict.records,
    (bolt) => bolts[bolt] ?? verdict.run.world.conditions.sites.get(bolt) ?? "nobody",
  );
  const named = namerOf(verdict.run.world);
  const entries = verdict.run.eventLog.entries().map((entry) => ({ ...entry, text: named(entry.text) }));
  const processEvents = trace.processEvents();
  const arrivals = trace.events.filter(isMessage);
  const shown = around(arrivals, verdict.violations[0]?.atUs ?? null);
  const isWhole = shown.length === arrivals.length;
  const fromUs = isWhole ? 0 : (shown[0]?.timeUs ?? 0);
  const untilUs = isWhole ? verdict.simulatedMs * 1_000 : (shown.at(-1)?.timeUs ?? 0);
  const isInside = ({ atUs }: { readonly atUs: number }): boolean => atUs >= fromUs && atUs <= untilUs;
  // The steps of an exercise are not among those of the scenario.
  const events = [...new Set([...verdict.run.scenario.steps, ...verdict.run.model.history.events])];
  return {
    bolts,
    fromUs,
    untilUs,
    isWhole,
    messages: shown.map((record) => messageOf(record, trace)),
    processEvents: processEvents.filter(isInside),
    faults: faultSpans(events, verdict.simulatedMs * 1_000)
      .filter((fault) => fault.fromUs <= untilUs && fault.untilUs >= fromUs)
      .slice(0, faultsMax),
    steps: events
      .flatMap((event) => ("do" in event && isInside({ atUs: event.at }) ? stepLabelOf(event, verdict.run) : []))
      .sort((a, b) => a.atUs - b.atUs)
      .slice(0, stepsMax),
    logEntries: storyOf(entries, processEvents, bolts, untilUs),
    chains: verdict.violations.map((violation) => chainOf(violation, trace, entries)),
  };
}

export function stepLabelOf(step: Step, run: ScenarioRun): StepLabel {
  const fields: Readonly<Record<string, unknown>> = step;
  const names = [fields["on"] ?? fields["by"] ?? fields["bolt"] ?? fields["bolts"]].flat();
  const bolts = names.flatMap((name) => (typeof name === "string" ? (run.find(name)?.index ?? []) : []));
  return { atUs: step.at, label: step.do, text: sanitizeForTerminal(eventText(step), 300), bolts };
}

/** The log up to a moment, with the starts and ends of processes. A repeated note appears once, with its count. */
function storyOf(
  entries: readonly LogEntry[],
  processEvents: readonly ProcessEvent[],
  bolts: readonly string[],
  untilUs: number,
): LogEntry[] {
  const lives = processEvents
    .filter(({ atUs }) => atUs > 0)
    .map(({ atUs, bolt, type }): LogEntry => {
      return {
        atUs,
        event: 0,
        type: "process",
        bolt: bolts[bolt] ?? "",
        text: type === "start" ? "starts" : "goes down",
      };
    });
  const runs: { readonly first: LogEntry; count: number; lastUs: number }[] = [];
  const lastOf = new Map<string, (typeof runs)[number]>();
  for (const entry of [...entries, ...lives].filter(({ atUs }) => atUs <= untilUs).sort((a, b) => a.atUs - b.atUs)) {
    const last = lastOf.get(entry.bolt);
    if (entry.type === "note" && last?.first.text === entry.text) {
      last.count++;
      last.lastUs = entry.atUs;
      continue;
    }
    const run = { first: entry, count: 1, lastUs: entry.atUs };
    runs.push(run);
    lastOf.set(entry.bolt, run);
  }
  return runs.slice(-logEntriesMax).map(({ first, count, lastUs }) => {
    return count === 1 ? first : { ...first, text: `${first.text} (${count} times, until ${secondsText(lastUs)})` };
  });
}

/** The messages around a moment, mostly those before it; the first ones when there is no such moment. */
function around(arrivals: readonly TraceRecord[], atUs: number | null): readonly TraceRecord[] {
  if (arrivals.length <= messagesMax) return arrivals;
  const after = atUs === null ? -1 : arrivals.findIndex(({ timeUs }) => timeUs > atUs);
  const violated = atUs === null ? 0 : after === -1 ? arrivals.length : after;
  const end = Math.min(arrivals.length, Math.max(messagesMax, violated + messagesAfter));
  return arrivals.slice(end - messagesMax, end);
}

function messageOf(record: TraceRecord, trace: TraceIndex): Message {
  const { sequence, peer, bolt, timeUs, parent } = record;
  const sentUs = trace.find(parent)?.timeUs ?? timeUs;
  return { event: sequence, from: peer, to: bolt, fromUs: sentUs, untilUs: timeUs, text: trace.textOf(record) };
}

function faultSpans(events: readonly ScenarioEvent[], endUs: number): FaultSpan[] {
  return events.flatMap((event) => {
    if (!("fault" in event)) return [];
    const given = "until" in event ? event.until : undefined;
    const untilUs = given ?? (lastingKinds.has(event.fault) ? endUs : event.at);
    return [{ fromUs: event.at, untilUs, text: eventText(event) }];
  });
}

/**
 * Follows the causes of a violation back through the trace, from the event in which it showed. A violation that a
 * periodic check found has no such event. Its chain starts at the last log entry of its bolt instead, or at the last
 * refusal if the violation concerns no bolt.
 */
function chainOf(violation: Violation, trace: TraceIndex, entries: readonly LogEntry[]): CauseChain {
  const isInside = violation.event !== 0 && violation.bolt !== "";
  const before = entries.filter(({ atUs, bolt, type }) => {
    return (
      atUs <= violation.atUs && bolt !== "" && type !== "step" && (violation.bolt === "" || bolt === violation.bolt)
    );
  });
  const last = violation.bolt === "" ? before.findLast(({ type }) => type === "refusal") : before.at(-1);
  const start = isInside ? violation.event : (last?.event ?? 0);
  const about = isInside
    ? "It showed in the event below."
    : last === undefined
      ? "A check found it, and no single event led to it. See Why and State below."
      : `A check found it. The last ${last.type} before it, perhaps unrelated, was at ${last.bolt}: ${last.text}`;
  const chain = trace.causes(start, causesMax + 1);
  const causes = chain.slice(0, causesMax).map((record): Cause => {
    const said = entries
      .filter((entry) => entry.event === record.sequence)
      .map(({ bolt, text }) => {
        return bolt === "" ? text : `${bolt} ${text}`;
      });
    const effects = [
      ...said.slice(0, 6),
      ...trace
        .effectsOf(record.sequence)
        .filter((text) => text !== "note")
        .slice(0, 8),
    ];
    return { event: record.sequence, atUs: record.timeUs, text: trace.textOf(record), effects };
  });
  return { violation, about, causes, isCut: chain.length > causesMax };
}
