/**
 * Records the history of a run (history.ts) for the interactive HTML report. The simulator calls this probe before and
 * after every event, and for each input of a bolt. The probe describes the event in a few phrases, and samples the
 * state of the bolts that took part. Of a long run only one stretch is recorded.
 */
import type { AgentOutcome } from "../../src/core/agent/machine.ts";
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { LoopEvent, Probe } from "../loop/probe.ts";
import { eventText } from "../scenario/event-text.ts";
import type { Verdict } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { events, nobody } from "../world/kinds.ts";
import { FaultLanes } from "./fault-lanes.ts";
import {
  pictureLimits,
  secondsText,
  type AgentChange,
  type History,
  type HistoryEvent,
  type HistoryMessage,
} from "./history.ts";
import type { MachineLog } from "./machine-log.ts";
import { MessageLog, messagesMax } from "./message-log.ts";
import { StateLog } from "./state-log.ts";
import { stepLabelOf } from "./timeline.ts";
import { recordText } from "./trace-index.ts";
import { Wording, rowTopicsMax } from "./wording.ts";
import { violationText } from "../invariants/violation.ts";
import { FleetLog } from "./fleet-log.ts";
import { endOf } from "../scenario/bounds.ts";
import { namerOf } from "../world/names.ts";
import { sitesOf } from "../scenario/sites.ts";
import { waitsAt } from "./waits.ts";
import { firstQuestion } from "./why.ts";

/** The part of a run that is recorded, counted in records of its trace. */
export interface Stretch {
  readonly first: number;
  readonly last: number;
}

const phrasesMax = 16;
/** Writes and calls normally end well within this time. */
const stuckUs = 2_000_000;

export class HistoryProbe implements Probe {
  readonly network: MessageLog;
  /** Follows the machines that the violations of an earlier run have named. */
  readonly machines: MachineLog | undefined;
  readonly #fleet: FleetLog;
  readonly #run: ScenarioRun;
  readonly #stretch: Stretch;
  readonly #wording: Wording;
  readonly #faults: FaultLanes;
  readonly #states: StateLog;
  readonly #events: HistoryEvent[] = [];
  readonly #steps: History["steps"][number][] = [];
  readonly #agents = new Map<string, AgentChange[]>();
  /** The bolt that last got a request of each agent, by hostname. */
  readonly #askedLast = new Map<string, number>();
  /** The bolts that had an input in the current event. */
  readonly #touched = new Set<number>();
  /** What happened in the current event, in words. */
  readonly #phrases: string[] = [];
  /** The message that arrives in the current event. */
  #arriving: HistoryMessage | undefined;
  #event: LoopEvent | null = null;

  constructor(run: ScenarioRun, stretch: Stretch, machines?: MachineLog) {
    this.#run = run;
    this.machines = machines;
    this.#stretch = stretch;
    this.#fleet = new FleetLog(run.world, endOf(run.scenario));
    this.#wording = new Wording(run.world);
    this.#faults = new FaultLanes(run);
    this.#states = new StateLog(run.world, this.#wording, this.#faults);
    this.network = new MessageLog(run.world, this.#wording, this.#faults);
    for (const { id } of run.world.processes) this.#wording.heartbeatTopic(id);
  }

  beforeEvent(event: LoopEvent): void {
    const count = this.#run.world.loop.trace.count();
    this.network.isRecording = count >= this.#stretch.first && count <= this.#stretch.last;
    this.#event = event;
    this.#phrases.length = 0;
    if (!this.network.isRecording) return;
    this.#touched.clear();
    this.#states.passTime(event.timeUs);
    this.#fleet.passTime(event.timeUs);
    this.#arriving = this.network.beforeEvent(event);
  }

  onScenarioStep(at: number): void {
    const step = required(this.#run.model.history.events[at], "a step has not been played");
    if ("fault" in step) this.#faults.begin(step);
    else this.#steps.push({ ...stepLabelOf(step, this.#run), event: this.#run.world.loop.event() });
    this.machines?.onScenarioStep(step);
    this.#phrases.push(`${"fault" in step ? "fault" : "step"}: ${eventText(step)}`);
  }

  onInput(bolt: number, input: Input, effects: readonly Effect[]): void {
    this.machines?.onEffects(this.#name(bolt), effects);
    if (!this.network.isRecording) return;
    const wording = this.#wording;
    this.#touched.add(bolt);
    this.network.onInput(bolt, input, effects);
    if (input.type === "request" && input.from.type === "envoy")
      this.#askedLast.set(wording.hostname(input.from.envoy), bolt);
    this.#phrases.push(`${this.#name(bolt)} ${wording.inputText(input)}`);
    for (const effect of effects) this.#phrases.push(wording.effectText(effect));
  }

  onAgentOutcome(hostname: string, outcome: AgentOutcome): void {
    if (!this.network.isRecording) return;
    const { loop } = this.#run.world;
    const text = outcome.ok ? `the answer ${this.#wording.contentText(outcome.reply)}` : `no answer: ${outcome.why}`;
    this.#phrases.push(`agent ${hostname} gets ${text}`);
    const outcomes = this.#agents.get(hostname) ?? [];
    const bolt = this.#askedLast.get(hostname) ?? nobody;
    const failed = !outcome.ok || "refusal" in outcome.reply;
    outcomes.push([loop.nowUs, loop.event(), this.#wording.intern(text), bolt, failed ? 1 : 0]);
    this.#agents.set(hostname, outcomes);
  }

  /**
   * Samples the bolts that the event may have changed, and adds the event to the history. Its first phrase says what
   * happened, and the others what was done about it.
   */
  afterEvent(): void {
    const event = required(this.#event, "an event ends that never began");
    const { timeUs, sequence, parent, kind, bolt } = event;
    const ofFault = kind === events.action ? this.#faults.afterAction(event) : null;
    if (!this.network.isRecording) return;
    const isFirst = this.#events.length === 0;
    for (const process of this.#run.world.processes) {
      // A process may die at a sync, without any input.
      const hasDied = process.index === bolt && !process.isUp();
      if (isFirst || kind === events.action || hasDied || this.#touched.has(process.index))
        this.#states.sample(process, timeUs, isFirst ? 0 : sequence);
      if (this.#touched.has(process.index) && !process.isUp()) this.#phrases.push(`${process.name} goes down`);
    }
    // An action that a fault scheduled, such as its end, is described by a sentence about that fault.
    if (ofFault !== null && parent !== 0) this.#phrases.unshift(ofFault);
    const [text = this.#quietText(event), ...did] = this.#phrases;
    if (did.length > phrasesMax) did.splice(phrasesMax, Infinity, `and ${did.length - phrasesMax} more`);
    const [lane = bolt] = this.#touched;
    this.#events.push([
      timeUs,
      sequence,
      parent,
      lane,
      this.#wording.intern(text),
      this.#wording.intern(did.join("; ")),
    ]);
  }

  history({
    violations,
    simulatedMs,
    events: records,
  }: Pick<Verdict, "violations" | "simulatedMs" | "events">): History {
    // Whether the recorded stretch reaches the end of the run.
    const isToEnd = records <= this.#stretch.last;
    const fromUs = this.#events[0]?.[0] ?? 0;
    const untilUs = isToEnd ? simulatedMs * 1_000 : (this.#events.at(-1)?.[0] ?? 0);
    if (isToEnd) this.#states.passTime(untilUs);
    const { messages } = this.network;
    const limits: string[] = [];
    if (!isToEnd || this.#stretch.first > 0)
      limits.push(`Of this long run, only ${secondsText(fromUs)} to ${secondsText(untilUs)} is shown.`);
    if (messages.length === messagesMax)
      limits.push(`Messages after ${secondsText(messages.at(-1)?.atUs ?? 0)} are left out.`);
    if (this.#wording.hasLeftOutRows) limits.push(`Only the first ${rowTopicsMax} rows are followed.`);
    if (this.#run.world.envoys.length > pictureLimits.machines)
      limits.push(`The picture shows only the first ${pictureLimits.machines} machines.`);
    const history = {
      bolts: this.#run.world.processes.map(({ name }) => name),
      fromUs,
      untilUs,
      limits,
      focus: this.#focus(violations),
      suspect: 0,
      texts: this.#wording.texts,
      topics: this.#wording.topics,
      events: this.#events,
      messages,
      faults: this.#faults.lanes,
      links: this.#faults.links.filter((link) => link.fromUs <= untilUs && (link.untilUs ?? Infinity) >= fromUs),
      sites: Array.from(sitesOf(this.#run.scenario), ([name, { index }]) => [index, name] as const),
      machines: this.#fleet.tracks(),
      story: this.#story().filter(({ atUs }) => atUs >= fromUs && atUs <= untilUs),
      steps: this.#steps.filter(({ atUs }) => atUs >= fromUs && atUs <= untilUs),
      states: this.#states.states,
      agents: [...this.#agents].map(([hostname, outcomes]) => [sanitizeForTerminal(hostname), outcomes]),
      violations: violations.map(({ atUs, oracle, bolt, text }) => {
        return { atUs, text: sanitizeForTerminal(violationText({ oracle, bolt, text })) };
      }),
    } satisfies History;
    return { ...history, suspect: this.#suspect(violations, history) };
  }

  #story(): History["story"] {
    const named = namerOf(this.#run.world);
    const logged = this.#run.eventLog.entries().flatMap(({ atUs, type, bolt, text }) => {
      if (type !== "step" && type !== "fault" && type !== "refusal") return [];
      return { atUs, text: sanitizeForTerminal(named(type === "refusal" ? `refused on ${bolt}: ${text}` : text), 400) };
    });
    const ends = this.#faults.lanes.flatMap(({ text, spans }) => {
      const [fromUs, atUs = null] = spans.at(-1) ?? [];
      return atUs === null || atUs === fromUs ? [] : { atUs, text: `end of ${text}` };
    });
    return [...ends, ...logged].sort((a, b) => a.atUs - b.atUs);
  }

  /** The violation's own bolt, else the first that its text names, else that of the first machine which it names. */
  #focus([first]: Verdict["violations"]): History["focus"] {
    const { world, envoys } = this.#run;
    const words = first === undefined ? [] : [first.bolt, ...(first.text.match(/[\w-]+(?:\.[\w-]+)*/gu) ?? [])];
    // An expectation about all bolts lists the good ones too, so what is missing at that moment says more.
    const isAboutAll = first?.oracle === "expect" && first.text.includes(": that ");
    const isBolt = (word: string): boolean => !isAboutAll && this.#run.find(word) !== undefined;
    const names = [...new Set(words)].filter((word) => isBolt(word) || envoys.has(word));
    const owners = names.flatMap((name) => envoys.get(name)?.placement()?.owner ?? []);
    const [bolt] = [
      ...names.flatMap((name) => this.#run.find(name) ?? []),
      ...owners.flatMap((id) => world.byId(id) ?? []),
    ];
    return { bolt: bolt?.index ?? nobody, names };
  }

  /**
   * The event that began the longest wait of the violation's bolt, if that has lasted. Else the event of the violation,
   * the last refusal before it, the sending of a missing row that was lost, or the last event at that bolt.
   */
  #suspect([first]: Verdict["violations"], history: History): number {
    if (first === undefined) return 0;
    const { bolt } = history.focus;
    const stuck = waitsAt(history, bolt, first.atUs).find(({ sinceUs }) => first.atUs - sinceUs > stuckUs);
    if (stuck !== undefined) return stuck.event;
    if (first.event !== 0 && first.bolt !== "") return first.event;
    const refusal = this.#run.eventLog.entries().findLast(({ type, atUs }) => type === "refusal" && atUs <= first.atUs);
    const last = this.#events.findLast(([atUs, , , lane]) => lane === bolt && bolt >= 0 && atUs <= first.atUs);
    const { who, topic } = firstQuestion(history, first.atUs);
    const lostRow = history.messages.find(({ to, lost, topics }) => {
      return (
        lost !== null && history.bolts[to] === who && history.topics[topic]?.kind === "row" && topics.includes(topic)
      );
    });
    return refusal?.event ?? lostRow?.event ?? last?.[1] ?? 0;
  }

  /** The text of an event that was no input of any bolt. */
  #quietText(event: LoopEvent): string {
    if (event.kind === events.timeout) return `${this.#name(event.bolt)} has no more need of a timeout`;
    if (this.#arriving === undefined) return recordText(event, (bolt) => this.#name(bolt));
    const { from, to, text, lost } = this.#arriving;
    const { texts } = this.#wording;
    const fate = lost === null ? "" : `, but ${texts[lost] ?? ""}`;
    return `${texts[text] ?? ""} from ${this.#name(from)} reaches ${this.#name(to)}${fate}`;
  }

  #name(bolt: number): string {
    return this.#run.world.processes[bolt]?.name ?? "nobody";
  }
}
