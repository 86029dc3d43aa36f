/**
 * The final state of a run as facts that a simulated and a real run can both provide, and the differences between two
 * such states.
 */
import type { ObservedBolt, ObservedRun } from "../../scenario/observed.ts";
import { servedBy } from "../../scenario/state-check.ts";

/** Values by what they are about, such as `the members on b2`. */
export type FinalState = ReadonlyMap<string, string>;

export function factsOf(run: ObservedRun, answered: readonly string[]): FinalState {
  // Phases come first, because only the first differences are reported and the others mostly follow from these.
  const facts = new Map(
    run.bolts().map((bolt) => [`the phase of ${bolt.name}`, bolt.status()?.phase ?? "down"] as [string, string]),
  );
  for (const [about, value] of run.bolts().flatMap((bolt) => memberFacts(run, bolt))) facts.set(about, value);
  for (const hostname of run.hostnames()) {
    facts.set(`the bolt that serves ${hostname}`, servedBy(run, hostname));
    facts.set(`the status of ${hostname}`, run.servings(hostname)[0]?.health()?.status ?? "unknown");
  }
  for (const step of answered) facts.set(`the answer to ${step}`, run.answer(step) ?? "none");
  return facts;
}

function memberFacts(run: ObservedRun, bolt: ObservedBolt): (readonly [string, string])[] {
  const { name } = bolt;
  const status = bolt.status();
  if (status?.phase !== "member") return [];
  const alike = run
    .bolts()
    .filter((other) => other.status()?.phase === "member" && other.status()?.digest === status.digest);
  const others = status.bolts.filter(({ id }) => id !== status.self);
  return [
    [`the members on ${name}`, listed(bolt.members().map((member) => member.name))],
    [`the bolts with the roster of ${name}`, listed(alike.map((other) => other.name))],
    [`the policy of ${name}`, bolt.policyText()],
    [`the number of envoys of ${name}`, String(bolt.serves())],
    ...others.map((other) => [`the marks of ${other.name} on ${name}`, listed(other.marks)] as const),
  ];
}

function listed(words: readonly string[]): string {
  return words.length === 0 ? "none" : words.toSorted().join(", ");
}

/** The facts on which all runs agree. The others are left to chance, such as the winner of a race. */
export function commonFacts([first = new Map(), ...others]: readonly FinalState[]): FinalState {
  return new Map([...first].filter(([about, value]) => others.every((facts) => facts.get(about) === value)));
}

export function differences(simulated: FinalState, real: FinalState): string[] {
  return [...simulated]
    .filter(([about, value]) => real.get(about) !== value)
    .map(([about, value]) => `${about}: ${real.get(about) ?? "unknown"}; in the simulator: ${value}`);
}
