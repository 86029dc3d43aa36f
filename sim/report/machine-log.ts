/**
 * Records for a report the history of each machine that a violation names: what bolts stored about it, what operators
 * ordered, and what its agent took, applied and was refused.
 */
import type { Effect } from "../../src/core/bolt/machine.ts";
import type { Placement } from "../../src/core/fleet-model/placement.ts";
import type { EnvoyRecord } from "../../src/core/fleet-model/record.ts";
import { statusOfRun, type AppliedRun } from "../../src/core/fleet-model/run.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import { oracleText, type Violation } from "../invariants/violation.ts";
import type { SentRequest } from "../invariants/oracle.ts";
import { isDryRun } from "../promises/history.ts";
import { eventText } from "../scenario/event-text.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";
import { agentsOf } from "../scenario/hostnames.ts";
import type { Verdict } from "../play/play.ts";
import { codeOf, type ScenarioRun } from "../play/scenario-run.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { wordOf } from "../world/order-words.ts";
import { secondsText } from "./history.ts";
import { namerOf } from "../world/names.ts";

export interface MachineEntry {
  readonly atUs: number;
  readonly type: "step" | "fault" | "answer" | "refusal" | "record" | "agent" | "run" | "failure" | "violation";
  /** The bolt concerned; empty for the machine itself. */
  readonly bolt: string;
  readonly text: string;
}

export interface MachineHistory {
  readonly hostname: string;
  readonly key: string;
  /** In the order of time. */
  readonly entries: readonly MachineEntry[];
  /** The number of entries that are left out. */
  readonly leftOut: number;
}

const machinesMax = 20;
/** A history has its first entries, and many around the first violation that names the machine. */
const shown = { first: 20, before: 160, after: 20 };
/** Later entries of one machine are only counted. */
const recordedMax = 20_000;
const failuresNamed = 3;

interface Followed {
  readonly hostname: string;
  /** Its hostnames and its key. */
  readonly names: readonly string[];
  readonly violations: readonly Violation[];
  readonly entries: MachineEntry[];
  dropped: number;
}

export class MachineLog {
  readonly #run: ScenarioRun;
  readonly #followed: ReadonlyMap<EnvoyId, Followed>;
  /** The last text of each subject, so that only changes are entered. */
  readonly #last = new Map<string, string>();

  /** `first` is the verdict of the same run, which tells the machines to follow. */
  constructor(run: ScenarioRun, first: Verdict) {
    this.#run = run;
    this.#followed = namedIn(first);
    const { world } = run;
    const { onPlaceSaved, onRun, onAgent } = world;
    world.onPlaceSaved = (envoy) => {
      onPlaceSaved?.(envoy);
      const taken = envoy.saved?.receipt.message;
      if (taken === undefined) return;
      const text = `takes the placement ${this.#placementText(taken.placement)}, as ${taken.hostname}`;
      this.#addChange(envoy.id, "placement", "agent", "", text);
    };
    world.onRun = (envoy, applied) => {
      onRun?.(envoy, applied);
      this.#onRun(envoy, applied);
    };
    world.onAgent = (envoy, act, message) => {
      onAgent?.(envoy, act, message);
      if (act === "starts" || act === "starts to enroll" || act === "is restored")
        this.#add(envoy.id, "agent", "", act);
      if (act !== "is answered" || message === undefined) return;
      const text =
        "refusal" in message ? `is refused: ${message.refusal.code} (${message.refusal.message})` : "is served";
      this.#addChange(envoy.id, "answer", "refusal" in message ? "refusal" : "agent", "", text);
    };
  }

  /** Enters a step or fault for the machines that it names: by a hostname, by a pattern or by their site. */
  onScenarioStep(event: ScenarioEvent): void {
    if (this.#followed.size === 0) return;
    const pattern = machinePatternOf(event);
    const values: readonly unknown[] = Object.values(event).flat(2);
    const { envoys, conditions } = this.#run.world;
    const atSites =
      "fault" in event
        ? envoys.filter(({ site }) => conditions.sites.has(site) && values.includes(conditions.sites.get(site)))
        : [];
    const struck = new Set([...atSites, ...(pattern === null ? [] : agentsOf(this.#run, pattern))].map(({ id }) => id));
    for (const [id, { names }] of this.#followed) {
      if (struck.has(id) || names.some((name) => values.includes(name)))
        this.#add(id, "do" in event ? "step" : "fault", "", eventText(event));
    }
  }

  onEffects(bolt: string, effects: readonly Effect[]): void {
    if (this.#followed.size === 0) return;
    for (const effect of effects) {
      if (effect.type !== "store") continue;
      for (const write of [...effect.writes, ...effect.drafts]) {
        if ((write.type !== "envoy" && write.type !== "assignment") || !this.#followed.has(write.record.envoy))
          continue;
        this.#addChange(write.record.envoy, `record at ${bolt}`, "record", bolt, this.#recordText(write.record));
      }
    }
  }

  /** Call it after the run, which ended at `endUs`. */
  histories(endUs: number): MachineHistory[] {
    const named = namerOf(this.#run.world);
    return [...this.#followed].map(([key, { hostname, names, violations, entries, dropped }]) => {
      const answers = this.#run.model.history.requests.flatMap((sent) => answerEntry(sent, key, names) ?? []);
      const found = violations.map(({ atUs, bolt, oracle, text }): MachineEntry => {
        return { atUs, type: "violation", bolt, text: `${oracleText(oracle)}: ${text}` };
      });
      const played = [...entries, ...answers]
        .filter(({ atUs }) => atUs <= endUs)
        .map((entry) => ({ ...entry, text: named(entry.text) }));
      const all = withoutRepeats([...played, ...found].sort((a, b) => a.atUs - b.atUs));
      const violated = all.findIndex(({ type }) => type === "violation");
      const kept = all.filter(
        (_, at) => at < shown.first || (at >= violated - shown.before && at <= violated + shown.after),
      );
      return { hostname, key, entries: kept, leftOut: all.length - kept.length + dropped };
    });
  }

  #onRun({ id }: SimEnvoy, run: AppliedRun): void {
    if (!this.#followed.has(id)) return;
    const { policyVersion, counts, outcomes, error } = run;
    const status = statusOfRun(run);
    const failed = outcomes.filter(({ result }) => result === "failed").slice(0, failuresNamed);
    const failures = error ?? failed.map((one) => `${one.id}: ${one.detail}`).join("; ");
    const outcome = status === "converged" ? status : `${status}, ${counts.failed} failed (${failures})`;
    const text = `applies version ${policyVersion}: ${outcome}`;
    // A run without changes is news only if it ends otherwise than the one before.
    if (counts.changed > 0) this.#last.delete(`${id} run`);
    const changes = counts.changed > 0 ? `, ${counts.changed} changed` : "";
    this.#addChange(id, "run", status === "converged" ? "run" : "failure", "", text, changes);
  }

  #recordText({ state, hostname }: EnvoyRecord): string {
    switch (state.type) {
      case "granted": {
        const from = state.base === null ? "" : ` from ${this.#name(state.base)}`;
        return `${grants[state.how]}${from}: placement ${this.#placementText(state.placement)}`;
      }
      case "held":
        return `serves it as ${hostname}, by the placement ${this.#placementText(state.receipt.message.placement)}`;
      case "moved":
        return `records that it has moved: placement ${this.#placementText(state.to)}`;
      case "removed":
        return state.kind === "replace" ? "removes it, for another key to replace it" : "removes it";
    }
  }

  #placementText(placement: Placement): string {
    return `at ${this.#name(placement)} (fence ${placement.fence}, generation ${placement.generation})`;
  }

  #name({ owner }: Placement): string {
    return this.#run.world.byId(owner)?.name ?? owner.slice(0, 10);
  }

  /** Enters `text` with `more`, unless it is the last text of this subject. */
  #addChange(id: EnvoyId, subject: string, type: MachineEntry["type"], bolt: string, text: string, more = ""): void {
    if (!this.#followed.has(id) || this.#last.get(`${id} ${subject}`) === text) return;
    this.#last.set(`${id} ${subject}`, text);
    this.#add(id, type, bolt, text + more);
  }

  #add(id: EnvoyId, type: MachineEntry["type"], bolt: string, text: string): void {
    const followed = this.#followed.get(id);
    if (followed === undefined) return;
    if (followed.entries.length === recordedMax) followed.dropped++;
    else followed.entries.push({ atUs: this.#run.world.loop.nowUs, type, bolt, text });
  }
}

/** The pattern by which an event chooses machines. An `unfreeze` without one ends all freezes. */
function machinePatternOf(event: ScenarioEvent): string | null {
  if ("do" in event && (event.do === "freeze" || event.do === "unfreeze")) return event.pattern ?? "*";
  return "envoys" in event && typeof event.envoys === "string" ? event.envoys : null;
}

const grants = {
  enrolled: "enrolls it",
  offered: "takes it in a hand-over",
  adopted: "adopts it",
  followed: "places it again, in another spanner",
};

/** The first machines that the violations name, by a hostname or by eight or more digits of their key. */
function namedIn({ violations, run }: Verdict): Map<EnvoyId, Followed> {
  const wordsOf = new Map(violations.map((one) => [one, new Set(one.text.match(/[\w-]+(?:\.[\w-]+)*/gu))]));
  const keys = [...wordsOf.values()].flatMap((words) => [...words].filter((word) => /^[0-9a-f]{8,}$/u.test(word)));
  const followed = run.world.envoys.flatMap(({ id, hostname, enrollment, saved }): [EnvoyId, Followed][] => {
    const names = [hostname, enrollment.hostname, saved?.receipt.message.hostname ?? hostname, id];
    const words = [...names, ...keys.filter((key) => id.startsWith(key))];
    const naming = violations.filter((one) => words.some((word) => wordsOf.get(one)?.has(word)));
    return naming.length === 0 ? [] : [[id, { hostname, names, violations: naming, entries: [], dropped: 0 }]];
  });
  const firstUs = ([, { violations: naming }]: [EnvoyId, Followed]): number => naming[0]?.atUs ?? 0;
  return new Map(followed.sort((a, b) => firstUs(a) - firstUs(b)).slice(0, machinesMax));
}

/** The answer to an order about the machine; null for any other request. */
function answerEntry(sent: SentRequest, key: EnvoyId, names: readonly string[]): MachineEntry | null {
  const { request, answer, answeredUs, to } = sent;
  if (answer === null || answeredUs === null || !("dryRun" in request) || isDryRun(sent.request)) return null;
  const isMeant =
    "envoy" in answer ? answer.envoy === key : "envoy" in request && names.includes(String(request.envoy));
  if (!isMeant) return null;
  const missing = answer.type === "taken-out" && answer.missing.length > 0 ? answer.missing.join(", ") : null;
  const text = `answers ${wordOf(request.type)}: ${codeOf(answer)}${missing === null ? "" : `; not asked: ${missing}`}`;
  return { atUs: answeredUs, type: answer.type === "refused" ? "refusal" : "answer", bolt: to.name, text };
}

/** An entry that comes several times in a row appears once, with its count. */
function withoutRepeats(entries: readonly MachineEntry[]): MachineEntry[] {
  const rows: MachineEntry[] = [];
  let count = 0;
  for (const [at, entry] of entries.entries()) {
    const next = entries[at + 1];
    count++;
    if (next?.text === entry.text && next.bolt === entry.bolt) continue;
    const first = entries[at + 1 - count] ?? entry;
    rows.push(
      count === 1 ? entry : { ...first, text: `${entry.text} (${count} times, until ${secondsText(entry.atUs)})` },
    );
    count = 0;
  }
  return rows;
}
