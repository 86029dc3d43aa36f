/** Says what a policy gives one hostname, and why: the line that matches, its crates, and the origin of each value. */
import type { Hostname } from "../pattern/hostname.ts";
import { countFor, resourcesFor } from "./expansion.ts";
import { namesUsedBy, unescapeBraces } from "./fill.ts";
import { cratesByName, fillResource, type LivePolicy } from "./live.ts";
import type { Crate, PolicyLine } from "./policy.ts";
import { secrecyOf, type Secrecy } from "./secrecy.ts";
import { hiddenText } from "./secrets.ts";
import { notationName, shownValue } from "./variable-value.ts";
import { append } from "../kernel/collections.ts";
import { conditionText, isWanted } from "./conditions/selection.ts";
import { originOfSecret, layersOf, isMadeName, noteOf } from "./crate-notes.ts";
import { resourceId } from "./resource.ts";

/** `variables` and `conditions`: of all crates together. `lines`: that match in vain, or that come close. */
export const explanationLimits = { variables: 500, conditions: 500, lines: 5 } as const;

/** `number` counts the entries of envoys.d and then those of envoys.vgo, from 1, with one for each combination of layers. */
export interface NumberedLine {
  readonly number: number;
  readonly match: string;
  /** The layers that it was made of; absent for a line that was written out. */
  readonly layers?: readonly string[];
}

export interface ExplainedVariable {
  readonly name: string;
  readonly value: string;
  /** `line` also where the crate has a default. */
  readonly from: "line" | "shared" | "crate";
  /** The layer that gave it to the line, if one did. */
  readonly layer?: string;
}

export interface ExplainedCondition {
  readonly resource: string;
  /** With the values of its variables. */
  readonly when: string;
  /** `by-facts`: only the machine can decide it. */
  readonly state: "holds" | "left-out" | "by-facts";
}

export interface Explanation {
  /** Null when no line matches. */
  readonly line: NumberedLine | null;
  /** Later lines that match too, and give it nothing. If none matches, those that come closest. */
  readonly otherLines: readonly NumberedLine[];
  /** In the order of the line, each with the variables that it declares or uses. */
  readonly crates: readonly {
    readonly name: string;
    readonly layer?: string;
    readonly resources: number;
    readonly variables: readonly ExplainedVariable[];
    /** The crates of the line that require it. This and the next are absent without any. */
    readonly requiredBy?: readonly string[];
    readonly conditions?: readonly ExplainedCondition[];
  }[];
  /** The number of variables that are left out. */
  readonly more: number;
}

export const nothingExplained: Explanation = { line: null, otherLines: [], crates: [], more: 0 };

export function explain(live: LivePolicy, hostname: Hostname): Explanation {
  const { policy } = live;
  const numbered = (one: PolicyLine): NumberedLine => {
    const layers = layersOf(one).map(({ layer }) => layer);
    return { number: policy.lines.indexOf(one) + 1, match: one.match, ...(layers.length > 0 && { layers }) };
  };
  const line = live.lineFor(hostname);
  const otherLines = live.otherLinesFor(hostname, explanationLimits.lines).map(numbered);
  if (line === undefined) return { ...nothingExplained, otherLines };
  const secrecy = secrecyOf([policy]);
  const byName = cratesByName(policy.crates);
  let count = 0;
  let conditionsLeft: number = explanationLimits.conditions;
  const own = line.crates.flatMap((name) => byName.get(name) ?? []);
  const requirers = new Map<string, string[]>();
  for (const crate of own) for (const name of noteOf(crate, "requires")) append(requirers, name, crate.name);
  const crates = own.map((crate) => {
    const names = namesOf(crate, line);
    const shown = names.slice(0, Math.max(0, explanationLimits.variables - count));
    count += names.length;
    const requiredBy = requirers.get(crate.name);
    const conditions = conditionsOf(crate, line, conditionsLeft, secrecy);
    conditionsLeft -= conditions.length;
    return {
      name: crate.name,
      ...layerOf(line, "crates", crate.name),
      resources: countFor(crate, line),
      variables: explained(shown, crate, line, secrecy),
      ...(requiredBy && { requiredBy }),
      ...(conditions.length > 0 && { conditions }),
    };
  });
  return { line: numbered(line), otherLines, crates, more: Math.max(0, count - explanationLimits.variables) };
}

function layerOf(line: PolicyLine, part: "crates" | "variables", name: string): { readonly layer?: string } {
  const layer = layersOf(line).find((one) => one[part].includes(name))?.layer;
  return layer === undefined ? {} : { layer };
}

function conditionsOf(crate: Crate, line: PolicyLine, most: number, { isSecret, mask }: Secrecy): ExplainedCondition[] {
  const values = new Map([...crate.variables, ...line.variables].filter(([name]) => !isSecret(name)));
  const conditional = resourcesFor(crate, line).filter(({ when }) => when !== undefined);
  return conditional.slice(0, most).map((written) => {
    const one = fillResource(written, values);
    const truth = isWanted(one);
    const state = truth === undefined ? "by-facts" : truth ? "holds" : "left-out";
    return { resource: mask(unescapeBraces(resourceId(one))), when: mask(conditionText(one)), state };
  });
}

function namesOf(crate: Crate, line: PolicyLine): string[] {
  const { variables, expansion } = crate;
  const used = new Set([
    ...namesUsedBy(resourcesFor(crate, line)),
    ...(expansion?.variables ?? []),
    ...(expansion?.secrets ?? []),
  ]);
  const names = [...variables, ...line.variables.filter(([name]) => used.has(name))].map(([name]) => name);
  return [...new Set(names)].filter((name) => !isMadeName(name) && originOfSecret(name) === name).sort();
}

function explained(names: readonly string[], crate: Crate, line: PolicyLine, secrecy: Secrecy): ExplainedVariable[] {
  const ofLine = new Map(line.variables);
  const shared = new Set(noteOf(crate, "shared"));
  const values = new Map([...crate.variables, ...line.variables]);
  return names.map((name) => {
    const written = shownValue(values.get(name) ?? "", values.get(notationName(name)));
    const value = secrecy.isSecret(name) ? hiddenText : secrecy.mask(unescapeBraces(written));
    return {
      name,
      value,
      from: ofLine.has(name) ? "line" : shared.has(name) ? "shared" : "crate",
      ...layerOf(line, "variables", name),
    };
  });
}
