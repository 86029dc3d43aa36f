/** Reads scenario files that are named one by one, or that lie below a folder. */
import { existsSync, lstatSync, readdirSync, readFileSync, statSync, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { required } from "../../src/core/kernel/assert.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { filesFolder } from "../../src/core/policy/kinds/files.ts";
import { cratesFolder } from "../../src/core/policy/validity.ts";
import { textProblem, type Problem } from "../../src/adapters/yaml/problem.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { contentText } from "../scenario/content-text.ts";
import { overridden } from "../scenario/overrides.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { loadScenario, scenarioContent, type ScenarioCheck } from "../scenario/load.ts";
import { decodeText } from "../../src/adapters/input/text.ts";
import { OtherFiles } from "./other-files.ts";
import { lintRange } from "../../src/core/pattern/number-range.ts";

export interface ScenarioFile {
  readonly file: string;
  readonly scenario: Scenario;
  /** What the file says; absent for a scenario that was made in memory. */
  readonly text?: string;
  readonly warnings?: readonly Problem[];
}

/** The valid scenarios, and the problems of all others. */
export interface OpenedScenarios {
  readonly files: readonly ScenarioFile[];
  readonly problems: readonly Problem[];
}

/** This is more than any scenario needs; the grammar has a limit of its own. */
const fileBytesMax = 4 * 1_048_576;

/** The top of the checkout or of the installed package, for sources and compiled programs alike. */
export function topFolder(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, "scenarios")) && dirname(folder) !== folder) folder = dirname(folder);
  return folder;
}

export function shippedFolder(): string {
  return join(topFolder(), "scenarios");
}

/** A scenario that ships, by its path in their folder. */
export function shippedScenario(path: string): Scenario {
  return required(openScenarios([join(shippedFolder(), path)]).files[0], "a shipped scenario is missing or invalid")
    .scenario;
}

/** Reads every file named, and every .yaml below a folder named, in order of their paths. */
export function openScenarios(paths: readonly string[], check?: ScenarioCheck): OpenedScenarios {
  const files: ScenarioFile[] = [];
  const problems: Problem[] = [];
  for (const file of paths.flatMap((path) => below(orShipped(path), problems))) {
    const opened = openFile(file, [], check);
    if ("scenario" in opened) files.push(opened);
    else problems.push(...opened);
  }
  return { files, problems };
}

/** `extending` has the files that wait for this one. If it names other files, its text becomes that of the whole. */
function openFile(
  file: string,
  extending: readonly string[],
  check?: ScenarioCheck,
): ScenarioFile | readonly Problem[] {
  const text = decodeText(readFileSync(file));
  if (typeof text !== "string") return [textProblem("SCENARIO_INVALID", file, text)];
  const chain = [...extending, file];
  const others = new OtherFiles(chain, (base) => {
    const problems: Problem[] = [];
    if (readable(base, statSync(base), problems).length === 0) return problems;
    const opened = openFile(base, chain);
    return "scenario" in opened
      ? { content: scenarioContent(opened.text ?? ""), warnings: opened.warnings ?? [] }
      : opened;
  });
  const loaded = loadScenario(text, file, check, (content) => others.include(content));
  if (!loaded.ok) return [...others.problems, ...loaded.problems];
  const warnings = [...others.warnings, ...loaded.warnings];
  return { file, text: others.whole === null ? text : contentText(others.whole), scenario: loaded.scenario, warnings };
}

/** The file with overrides of the form `NAME=VALUE`. Its text becomes that of what is played, for reports. */
export function withOverrides(opened: ScenarioFile, overrides: readonly string[]): ScenarioFile | Refusal {
  if (overrides.length === 0) return opened;
  const changed = overridden(scenarioContent(opened.text ?? ""), opened.file, overrides);
  if ("code" in changed) return changed;
  // Only the file's own warnings have lines.
  const ofOthers = opened.warnings?.filter(({ file }) => file !== opened.file) ?? [];
  const own = new Map(opened.warnings?.map((warning) => [warning.path, warning]));
  const warnings = changed.warnings.map((warning) => {
    const { line, column } = own.get(warning.path) ?? { line: 1, column: 1 };
    return { ...warning, line, column };
  });
  return {
    ...opened,
    scenario: changed.scenario,
    text: contentText(changed.content),
    warnings: [...ofOthers, ...warnings],
  };
}

/** Warnings about things that are played as written, but were probably not meant. */
export function warningsOf(opened: ScenarioFile): string[] {
  const placed = (opened.warnings ?? []).map(
    ({ file, line, column, message, suggestion }) =>
      `Warning: ${file}:${line}:${column}: ${message}${suggestion === undefined ? "" : ` Did you mean ${sanitizeForTerminal(suggestion)}?`}`,
  );
  return [...placed, ...rangeWarnings(opened)];
}

/** Warns of patterns that look like a range of numbers. They are played as written, as on a real server. */
function rangeWarnings({ file, scenario: { bolts } }: ScenarioFile): string[] {
  return [bolts, ...Object.values(bolts.each)].flatMap(({ patterns = [] }) =>
    patterns
      .flatMap((pattern) => lintRange(pattern) ?? [])
      .map((lintWarning) => sanitizeForTerminal(`Warning: ${file}: ${lintWarning}`)),
  );
}

/** The manual names the files that ship as a checkout has them. These names also work in any other folder. */
function orShipped(path: string): string {
  const shipped = join(topFolder(), path);
  return /^scenarios\/.*\.yaml$/u.test(path) && !existsSync(path) && existsSync(shipped) ? shipped : path;
}

function below(path: string, problems: Problem[]): string[] {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return refused(path, "There is no such file or folder.", problems);
  if (!stat.isDirectory()) return readable(path, stat, problems);
  const names = readdirSync(path, { recursive: true, encoding: "utf8" });
  const found = names
    .filter((name) => name.endsWith(".yaml"))
    .map((name) => join(path, name))
    .filter((file) => !isSource(file));
  if (found.length === 0) return refused(path, "There is no .yaml file below this folder.", problems);
  // Links in a folder are not followed.
  return found.sort((a, b) => (a < b ? -1 : 1)).flatMap((file) => readable(file, lstatSync(file), problems));
}

/** Whether a file lies below files/ of a folder of stacks, and so is for machines. */
function isSource(file: string): boolean {
  const folder = dirname(file);
  if (folder === file) return false;
  return (basename(folder) === filesFolder && existsSync(join(dirname(folder), cratesFolder))) || isSource(folder);
}

/** Only regular files are read: a pipe or device may block for ever. */
function readable(path: string, stat: Stats, problems: Problem[]): string[] {
  if (!stat.isFile()) return refused(path, "This is not a regular file.", problems);
  if (stat.size <= fileBytesMax) return [path];
  return refused(path, `The file has ${stat.size} bytes; at most ${fileBytesMax} are read.`, problems);
}

function refused(path: string, message: string, problems: Problem[]): string[] {
  const code = message.startsWith("There is no") ? "SCENARIO_MISSING" : "SCENARIO_INVALID";
  problems.push({ code, file: sanitizeForTerminal(path, 300), line: 1, column: 1, path: "", message });
  return [];
}
