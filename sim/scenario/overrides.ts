/**
 * Overrides: settings of a scenario file that a command line gives other values, as in `--set tier1=5s`. They change
 * the plain content of the file, which is then validated like any other. A name is one of these:
 *
 *   bolts.each.b2.tier1, steps[2].share   a path, as the problems of a file spell it
 *   tier1, latency, bolts                 a setting of `bolts` or `network`; `bolts` alone is their number
 *   loss.burst, cut.until                 a field of all steps or faults of this kind, or of the step with this id
 *   loss, delay                           the share of a fault, or its only required field
 */
import { parseDocument } from "yaml";
import { createProblem, pathText, type Path, type Problem } from "../../src/adapters/yaml/problem.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { closestWord } from "../../src/core/kernel/text.ts";
import { faultSchema } from "./fault-forms.ts";
import { scenarioSchema } from "./grammar.ts";
import { loadScenarioContent, type LoadedScenario } from "./load.ts";
import { todaysWord } from "./spellings.ts";

type Fields = Readonly<Record<string, unknown>>;
export type Overridden = Extract<LoadedScenario, { ok: true }> & { readonly content: object };

const sections = { bolts: scenarioSchema.shape.bolts.shape, network: scenarioSchema.shape.network.unwrap().shape };
const depthMax = 12;

/** The two sides of `NAME=VALUE`; null if one is empty. */
export function sidesOf(override: string): readonly [name: string, value: string] | null {
  const [name, value] = (/^([^=]+)=(.*)$/su.exec(override)?.slice(1) ?? []).map((side) => side.trim());
  return name === undefined || value === undefined || name === "" || value === "" ? null : [name, value];
}

/** The scenario that `content`, that of a valid `file`, becomes with overrides of the form `NAME=VALUE`. */
export function overridden(content: object, file: string, overrides: readonly string[]): Overridden | Refusal {
  let changed: unknown = content;
  const setBy = new Map<string, string>();
  for (const override of overrides) {
    const [name, text] = sidesOf(override) ?? [override, ""];
    const paths = pathsOf(content as Fields, name);
    if ("code" in paths) return paths;
    const value = valueOf(text);
    if (value === undefined)
      return invalid(`The value of ${override} is not valid YAML.`, "close each bracket and quote that it opens");
    for (const path of paths) {
      const earlier = setBy.get(pathText(path));
      if (earlier === name)
        return invalid(`${name} is set twice.`, "keep one --set; a sweep takes values with commas between");
      if (earlier !== undefined)
        return invalid(`Both ${earlier} and ${name} set ${pathText(path)}.`, "leave out one of the two");
      setBy.set(pathText(path), name);
      const gap = gapIn(changed, path);
      if (gap !== null) return invalid(`The name ${name} leads nowhere: ${gap}.`, `look up the place in ${file}`);
      changed = replaced(changed, path, value);
    }
  }
  const loaded = loadScenarioContent(changed, file);
  if (!loaded.ok) return refusalOf(loaded.problems, overrides);
  const unchanged = Object.entries(loaded.scenario.bolts.each).flatMap(([bolt, own]) =>
    Object.keys(own).flatMap((key) => {
      const place = ["bolts", "each", bolt, key];
      if (!setBy.has(`bolts.${key}`) || setBy.has(pathText(place))) return [];
      const message = `${bolt} keeps its own ${key}. To change that too, set ${pathText(place)}.`;
      return createProblem("SCENARIO_INVALID", file, { line: 1, column: 1 }, place, { message });
    }),
  );
  return { ...loaded, warnings: [...loaded.warnings, ...unchanged], content: changed as object };
}

function invalid(message: string, next: string): Refusal {
  return { code: "SETTING_INVALID", message, next };
}

function refusalOf([first]: readonly Problem[], overrides: readonly string[]): Refusal {
  const { path = "", message = "", value, allowed, suggestion } = first ?? {};
  const parts = [
    `With ${overrides.join(" and ")} the scenario is not valid${path === "" ? "" : ` at ${path}`}: ${message}`,
    ...(suggestion === undefined ? [] : [`Did you mean ${suggestion}?`]),
    ...(value === undefined ? [] : [`Value: ${value}.`]),
    ...(allowed === undefined ? [] : [`Allowed: ${allowed}.`]),
  ];
  return invalid(parts.join(" "), "correct the --set, or change the file so that it fits this value too");
}

/** Lists, maps and quoted text are YAML. Anything else is taken as typed, so `*.example.com` needs no quotes. */
function valueOf(text: string): unknown {
  if (/^-?\d+(?:\.\d+)?$/u.test(text)) return Number(text);
  if (text === "true" || text === "false") return text === "true";
  if (!/^[[{"']/u.test(text)) return text;
  try {
    const document = parseDocument(text);
    return document.errors.length > 0 ? undefined : document.toJS();
  } catch {
    // An alias that names nothing is found only now.
    return undefined;
  }
}

function pathsOf(content: Fields, name: string): readonly Path[] | Refusal {
  const typed = stepsOf(name);
  const [first, ...rest] = typed;
  if (typeof first !== "string" || typed.length > depthMax)
    return invalid(`${name} is not the name of a setting.`, "write a name such as tier1, loss or steps[2].share");
  if (name === "bolts") return [["bolts", "count"]];
  if (Object.hasOwn(scenarioSchema.shape, first)) return [typed];
  const events = content["steps"] as readonly Fields[];
  const isMeant = ({ id, fault, do: verb }: Fields): boolean =>
    id === first || fault === first || verb === todaysWord("step", first);
  const places = events.flatMap((event, at) => (isMeant(event) ? at : []));
  const section = Object.entries(sections).find(([, shape]) => Object.hasOwn(shape, first))?.[0];
  // `speed` is a setting, and `speed.by` would be a field of a fault with that name.
  if (section !== undefined && (rest.length === 0 || places.length === 0)) return [[section, ...typed]];
  if (places.length === 0) return unknownName(first, events);
  const field = rest.length > 0 ? rest : mainFieldOf(first);
  if (field !== null) return places.map((at) => ["steps", at, ...field]);
  return invalid(
    `${first} has several fields, and the name does not say which is meant.`,
    `name one, as in ${first}.at`,
  );
}

/** The keys and positions of `a.b[2]["c.d"]`; none if the text is no such path. */
function stepsOf(name: string): Path {
  const found = [...name.matchAll(/(?:^|\.)([^.[\]]+)|\[(\d+)\]|\["([^"]+)"\]/guy)];
  if (found.map(([whole]) => whole).join("") !== name) return [];
  return found.map(([, key, index, quotedKey]) => {
    const word = key ?? index ?? "";
    return quotedKey ?? (/^\d+$/u.test(word) ? Number(word) : word);
  });
}

function faultShapeOf(
  kind: string,
): Readonly<Record<string, { safeParse(value: unknown): { success: boolean } }>> | undefined {
  return faultSchema.options.find(({ shape }) => shape.fault.value === kind)?.shape;
}

function mainFieldOf(kind: string): Path | null {
  const fields = Object.entries(faultShapeOf(kind) ?? {}).filter(([key]) => key !== "at" && key !== "fault");
  const needed = fields.flatMap(([key, schema]) => (schema.safeParse(undefined).success ? [] : key));
  if (needed.includes("share")) return ["share"];
  return needed.length === 1 ? needed : null;
}

function unknownName(name: string, events: readonly Fields[]): Refusal {
  if (faultShapeOf(name) !== undefined)
    return invalid(`The scenario has no fault ${name} to change.`, `add one to its steps; see vigosim faults ${name}`);
  const own = events.flatMap(({ id, fault, do: verb }) => [id, fault, verb].filter((word) => typeof word === "string"));
  const settings = [scenarioSchema.shape, ...Object.values(sections)].flatMap((shape) => Object.keys(shape));
  const guess = closestWord(name, [...settings, ...own]);
  const message = `The scenario has no setting, step or fault ${name}.${guess === undefined ? "" : ` Did you mean ${guess}?`}`;
  return invalid(message, "write a name such as tier1, loss or steps[2].share");
}

/** Why nothing can be put at the path, or null. A missing map is no obstacle, since it is created. */
function gapIn(content: unknown, path: Path): string | null {
  let holder = content;
  for (const [at, step] of path.entries()) {
    const where = pathText(path.slice(0, at));
    if (Array.isArray(holder)) {
      if (typeof step !== "number" || step >= holder.length)
        return `${where} is a list whose items are counted from 0 to ${holder.length - 1}`;
    } else if (typeof step === "number") return `${where} is not a list`;
    else if (holder !== undefined && typeof holder !== "object") return `${where} is a single value`;
    holder = childOf(holder, step);
  }
  return null;
}

function childOf(holder: unknown, step: string | number): unknown {
  const fields = Object(holder) as Fields;
  return Object.hasOwn(fields, step) ? fields[step] : undefined;
}

/** Copies what lies on the path, because all points of a sweep begin with the same content. */
function replaced(holder: unknown, [step, ...rest]: Path, value: unknown): unknown {
  if (step === undefined) return value;
  const inner = replaced(childOf(holder, step), rest, value);
  return Array.isArray(holder) ? holder.with(Number(step), inner) : { ...(holder as Fields), [step]: inner };
}
