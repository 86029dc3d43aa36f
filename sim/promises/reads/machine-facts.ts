/**
 * Checks the facts of machines (P4; docs/policy/facts.md). No bolt shows facts that a machine never had. Once a machine
 * has checked in often enough with the same facts, and the bolts have had a calm moment, every bolt knows them. From
 * then on crashes, restarts and partitions change nothing about that.
 */
import type { EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import { factNames, factsFrom, type Facts } from "../../../src/core/policy/facts.ts";
import type { Scene } from "../judge.ts";
import type { FactsPeriod, KeyHistory, Session } from "../machines/key-history.ts";
import type { Span, Calm } from "../../world/calm.ts";

/** The faults that lose nothing which a bolt has stored. */
const lossy =
  /^(?!(?:crash|restart|partition|isolate|agent-crash|agent-restart|resource-fails|lost-answer|cut-off|order|placement|certificate-ends)$)/u;

/** The facts that every bolt has to know of a machine all through the span; undefined if any may do. */
export function sureFacts(
  { calm, scene }: { readonly calm: Calm; readonly scene: Scene },
  { periods }: KeyHistory,
  session: Session,
  span: Span,
): Facts | undefined {
  const last = periods.findLast(({ fromUs }) => fromUs <= span.toUs);
  if (last?.session !== session) return undefined;
  const spreadUs = 6 * calm.heartbeatUs;
  const isSettled = (period: FactsPeriod): boolean =>
    period.session === session && period.facts === last.facts && period.settledUs + spreadUs < span.fromUs;
  const isKept = ({ settledUs }: FactsPeriod): boolean => {
    const since = { fromUs: settledUs, toUs: span.toUs };
    const isUnharmed =
      !scene.history.hasRewoundSince(settledUs) && !calm.had(lossy, since) && !calm.had("member", since);
    return isUnharmed && calm.holds({ fromUs: settledUs, toUs: settledUs + spreadUs }, "members");
  };
  const isTold =
    isSettled(last) &&
    calm.holds({ fromUs: span.fromUs - spreadUs, toUs: span.toUs }, "members") &&
    last.epoch === session.epoch;
  return isTold || periods.some((period) => isSettled(period) && isKept(period)) ? last.facts : undefined;
}

/** The facts of a row as texts; null if it has none. */
export function shownFacts({ facts }: EnvoyReport): Facts | null {
  return facts === undefined ? null : factsFrom((name) => [facts[name] ?? "unknown"].flat().join(" "));
}

export function isShownAs(had: Facts, shown: Facts | null): boolean {
  return factNames.every((name) => had[name] === shown?.[name]);
}

/** Whether facts fit a filter; undefined for conditions beyond those that are judged here. Null stands for no facts. */
export function fitsFacts(filter: string, facts: Facts | null): boolean | undefined {
  const verdicts = filter.split(" ").map((condition) => {
    const [, name, operator, value = ""] = /^(\w+)(!=|=|<|>=)([\w.,-]+)$/u.exec(condition) ?? [];
    const fact = factNames.find((one) => one === name);
    if (fact === undefined || filter.split(`${fact}=`).length > 2) return undefined;
    const own = facts?.[fact] ?? "unknown";
    if (own === "unknown") return operator === "=" && value.split(",").includes(own);
    const numbersOf = (text: string): number[] => (text.match(/\d+/gu) ?? []).map(Number);
    const differences = numbersOf(value).map((bound, at) => (numbersOf(own)[at] ?? -1) - bound);
    const isBelow = (differences.find((difference) => difference !== 0) ?? 0) < 0;
    if (operator === "<" || operator === ">=") return isBelow === (operator === "<");
    const isVersion = fact === "release" || fact === "kernel";
    const fits = (one: string): boolean =>
      own.split(" ").includes(one) || (isVersion && own.startsWith(one) && /[.+-]/u.test(own.charAt(one.length)));
    return value.split(",").some(fits) === (operator === "=");
  });
  return verdicts.includes(false) ? false : verdicts.includes(undefined) ? undefined : true;
}
