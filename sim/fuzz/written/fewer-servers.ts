/** Takes a server out of a written scenario. The others keep their names, by which people and oracles know them. */
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { boltNames } from "../../scenario/load.ts";
import type { Content, Script, WrittenStep } from "./trial.ts";

/**
 * The server also leaves the lists and groups of steps, and a step goes if nobody is left in one. A step or expectation
 * that names it in another way stays, and makes the scenario invalid.
 */
export function withoutServer({ content, scenario }: Script, server: string): Content {
  const names = boltNames(scenario).filter((name) => name !== server);
  const count = Math.max(
    0,
    [...names, ""].findIndex((name, at) => name !== `b${at + 1}`),
  );
  const { also: _, each = {}, ...settings } = content.bolts;
  const others = Object.entries(each).filter(([name]) => name !== server);
  const bolts = {
    ...settings,
    count,
    ...(names.length > count && { also: names.slice(count) }),
    ...(others.length > 0 && { each: Object.fromEntries(others) }),
  };
  const steps = content.steps.flatMap((step, place) => stepWithout(step, scenario.steps[place], server) ?? []);
  return { ...content, bolts, steps };
}

function stepWithout(step: WrittenStep, loaded: ScenarioEvent | undefined, server: string): WrittenStep | null {
  const fields: Record<string, unknown> = { ...step };
  // What a word such as `all` stands for depends on the count of bolts.
  if (loaded !== undefined && "bolts" in loaded && loaded.bolts !== undefined) fields["bolts"] = loaded.bolts;
  for (const field of ["bolts", "on", "from", "to", "via"]) {
    const value = fields[field];
    if (!Array.isArray(value)) continue;
    const rest = value.filter((name) => name !== server);
    if (rest.length === 0) return null;
    fields[field] = rest;
  }
  if ("groups" in step) {
    const groups = step.groups
      .map((group) => group.filter((name) => name !== server))
      .filter(({ length }) => length > 0);
    if (groups.length < 2) return null;
    fields["groups"] = groups;
  }
  // Only lists have become shorter, and the scenario is validated before it is played.
  return fields as WrittenStep;
}
