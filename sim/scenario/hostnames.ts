/**
 * Answers whether the steps of a scenario give some machine a hostname, so that the loader can find typos. The
 * hostnames are generated on demand, because there may be millions.
 */
import { matches, parsePattern } from "../../src/core/pattern/glob.ts";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import type { Scenario, ScenarioEvent } from "./grammar.ts";
import { numbered } from "./steps/step.ts";
import { mostEvents } from "./rates.ts";
import {
  idPlaceholder,
  isEphemeralPattern,
  nameWithId,
  tokenPatternOf,
  withoutTag,
} from "../../src/core/pattern/ephemeral.ts";

/** A hostname with `{n}` for the numbers from 1 to `count`. */
interface Series {
  readonly hostname: string;
  readonly count: number;
}

/** The most hostnames that are compared for one file. After that, every name is taken to exist. */
const comparisonsMax = 1_000_000;

export class Hostnames {
  readonly #series: Series[] = [];
  #comparisons = 0;

  constructor({ steps }: Scenario) {
    for (const step of steps) {
      if (!("do" in step)) continue;
      if (step.do === "enroll-hosts") for (const hostname of step.hostnames) this.#add(hostname, 1);
      if (step.do === "make-token" && isEphemeralPattern(step.hostnames)) this.#add(step.hostnames, 1);
      if (step.do === "enroll-with" && step.hostname !== idPlaceholder) this.#add(step.hostname, step.envoys);
      if (step.do === "enroll")
        for (const on of step.on) this.#add(step.hostname.replaceAll("{name}", on), step.envoys);
    }
    const enrolled = this.#series.reduce((most, { count }) => Math.max(most, count), 0);
    for (const step of steps) {
      if (!("fault" in step) || step.fault !== "machines-arrive") continue;
      // Its numbers skip those that are in use.
      for (const on of step.on) this.#add(step.hostname.replaceAll("{name}", on), enrolled + mostEvents(step));
    }
    const machines = this.#series.reduce((sum, { count }) => sum + count, 0);
    // A rename may give its new hostname to any number of the machines.
    for (const step of steps) {
      if ("envoys" in step && "to" in step) this.#add(step.to, machines);
      if ("do" in step && step.do === "rename-with") this.#add(step.hostname, machines);
    }
  }

  has(name: string): boolean {
    const sought = asInSeries(name);
    return this.#some((hostname) => hostname === sought);
  }

  /** Whether a token has exactly these hostnames, with `{id}`. */
  hasGroup(name: string): boolean {
    return isEphemeralPattern(name) && this.has(nameWithId(name, "0-0"));
  }

  hasMatch(pattern: string): boolean {
    const parsed = parsePattern(asInSeries(pattern));
    if (!parsed.ok) return false;
    return this.#some((name) => {
      const hostname = parseHostname(name);
      return hostname.ok && matches(parsed.value, hostname.value);
    });
  }

  /** The first few hostnames of the first few series, from which a correction can be suggested. */
  examples(): string[] {
    return this.#series.slice(0, 20).flatMap(({ hostname, count }) => {
      return Array.from({ length: Math.min(count, 21) }, (_, at) =>
        numbered(hostname, at + 1).replace("0-0", idPlaceholder),
      );
    });
  }

  #add(hostname: string, count: number): void {
    this.#series.push({ hostname: nameWithId(hostname, "0-0"), count });
  }

  #some(isMeant: (hostname: string) => boolean): boolean {
    return this.#series.some(({ hostname, count }) => {
      for (let number = 1; number <= count; number++) {
        if (++this.#comparisons > comparisonsMax || isMeant(numbered(hostname, number))) return true;
      }
      return false;
    });
  }
}

/** A program that drives a run knows the real names of ephemeral machines. Here one name stands for all of a token. */
function asInSeries(name: string): string {
  const pattern = tokenPatternOf(name);
  return pattern === null ? name : nameWithId(withoutTag(pattern), "0-0");
}

/** The agents of the run whose current hostname matches. */
export function agentsOf<Agent>(run: { readonly envoys: ReadonlyMap<string, Agent> }, pattern: string): Agent[] {
  // No other spelling of an ephemeral name can exist, and an autoscaler names thousands, one by one.
  const named = tokenPatternOf(pattern) === null ? undefined : run.envoys.get(pattern);
  if (named !== undefined) return [named];
  const parsed = parsePattern(pattern);
  if (!parsed.ok) return [];
  // Parsing every name would make faults of single machines slow in a large fleet.
  const start = /^[a-z0-9-]*/u.exec(pattern)?.[0] ?? "";
  const agents: Agent[] = [];
  for (const [name, envoy] of run.envoys) {
    const hostname = name.toLowerCase().includes(start) ? parseHostname(name) : null;
    if (hostname?.ok === true && matches(parsed.value, hostname.value)) agents.push(envoy);
  }
  return agents;
}

/** The machine or the machines that an event is for, as it names them. */
export function targetOf(event: ScenarioEvent): string {
  if ("envoy" in event) return event.envoy ?? "";
  return "envoys" in event && typeof event.envoys === "string" ? event.envoys : "";
}

/** No file can know the name of an ephemeral machine, so the hostnames of a token stand for its first machine. */
export function withRealName(event: ScenarioEvent, hostnames: Iterable<string>): ScenarioEvent {
  const group = targetOf(event);
  if (!isEphemeralPattern(group)) return event;
  const first = [...hostnames].find((name) => withoutTag(tokenPatternOf(name) ?? "") === group.toLowerCase());
  return { ...event, ["envoy" in event ? "envoy" : "envoys"]: first ?? nameWithId(group, "0-0") };
}
