/** Compiles a folder as a publish does, for an author who has no server and perhaps no secrets/. */
import { resolve } from "node:path";
import { readCheckout } from "../../adapters/compiler/folder.ts";
import { missingName } from "../../adapters/compiler/stand-ins.ts";
import type { FolderFlags } from "../../adapters/input/folder-options.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { problemText, summaryOfProblems, warningText, type Problem } from "../../adapters/yaml/problem.ts";
import { parseHostname, type Hostname } from "../../core/pattern/hostname.ts";
import { LivePolicy } from "../../core/policy/live.ts";
import { planPath } from "../../core/policy/plan.ts";
import type { PolicyLine, SourceFile } from "../../core/policy/policy.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { secretsOf } from "../../core/policy/secrets.ts";
import { linesFolder, linesPath } from "../../core/policy/validity.ts";
import { originOfSecret } from "../../core/policy/crate-notes.ts";
import { unescapeBraces } from "../../core/policy/fill.ts";
import { tolerantly, type StacksRead } from "../../adapters/compiler/stacks.ts";

export interface FolderPolicy {
  /** Absolute. */
  readonly folder: string;
  readonly live: LivePolicy;
  readonly factCases: StacksRead["factCases"];
  /** The names of the secrets that have stand-ins. */
  readonly standIns: readonly string[];
  readonly warnings: readonly string[];
}

/** Throws `Refused`, with each problem among its details. A folder that `isBase` is only compared with. */
export function readFolderPolicy(
  shown: string,
  workingFolder: string,
  flags: FolderFlags,
  isBase: boolean = false,
): FolderPolicy {
  const folder = resolve(workingFolder, shown);
  const line = typedLine(flags);
  const isOfFleet = ({ path }: SourceFile): boolean =>
    [linesPath, planPath, linesFolder].includes(path.split("/")[0] ?? "");
  const { standIns, ...checked } = readCheckout(
    folder,
    shown,
    flags.standIn ?? [],
    line === null ? undefined : (files) => [...files.filter((file) => !isOfFleet(file)), line],
  );
  const read = isBase ? tolerantly(checked) : checked;
  const placed = (text: string): string =>
    line === null ? text : text.replaceAll(/\S*\/envoys\.vgo(?::\d+)+/gu, "(--crate and --var)");
  if (!read.ok) {
    const details = read.problems.map(problemText).map(placed);
    throw new Refused({ ...summaryOfProblems(read.problems, shown), details, next: adviceOn(read.problems) });
  }
  return {
    folder,
    live: new LivePolicy(read.policy, 0, ""),
    factCases: read.factCases,
    standIns: standIns.map(({ name }) => name),
    warnings: [...read.warnings, ...standIns.map(({ warning }) => warning)].map(warningText).map(placed),
  };
}

function adviceOn(problems: readonly Problem[]): string {
  if (problems.some((one) => missingName(one) !== undefined))
    return "correct the files, or list all secrets that this folder lacks with --stand-in NAME,NAME";
  const lacksLines = problems.some(({ message }) => message.startsWith("This file is missing"));
  return lacksLines ? `write ${linesPath}, or name crates with --crate` : "correct the files, and repeat the command";
}

/** The envoys.vgo that --crate and --var stand for. */
function typedLine({ crate = [], var: variables = [] }: FolderFlags): SourceFile | null {
  if (crate.length === 0 && variables.length === 0) return null;
  if (crate.length === 0) {
    const message = `Without --crate, the variables come from ${linesPath}.`;
    throw new Refused({ code: "BAD_USAGE", message, value: "--var", next: "add --crate NAME" });
  }
  const entries = [...assignmentsOf(variables, "--var port=8080")].map(([name, value]) => {
    const isYaml = /^(?:\w[\w.]*|\[.*\]|\{(?!\{).*\}|".*"|'.*')$/u.test(value);
    return `    ${JSON.stringify(name)}: ${isYaml ? value : JSON.stringify(value)}\n`;
  });
  return {
    path: linesPath,
    text: `- match: "*"\n  crates: ${JSON.stringify(crate)}\n  variables:\n${entries.join("")}`,
  };
}

/** The values of an option of the form NAME=VALUE, by name; the last one counts. */
export function assignmentsOf(texts: readonly string[], example: string): ReadonlyMap<string, string> {
  return new Map(
    texts.map((value) => {
      const at = value.indexOf("=");
      if (at < 1) throw new Refused({ code: "BAD_USAGE", message: "Expected NAME=VALUE.", value, next: example });
      return [value.slice(0, at).trim(), value.slice(at + 1)];
    }),
  );
}

export function requireHostname(text: string, next: string): Hostname {
  const parsed = parseHostname(text);
  if (!parsed.ok) throw new Refused({ ...parsed.refusal, next });
  return parsed.value;
}

/** `choice`: how the command takes another hostname. */
export function requireLine({ live }: FolderPolicy, hostname: Hostname, choice: string): PolicyLine {
  const line = live.lineFor(hostname);
  if (line !== undefined) return line;
  const close = live.otherLinesFor(hostname, 3).map(({ match }) => match);
  const message = `No line of the policy matches ${hostname}${close.length === 0 ? "" : `; the closest: ${close.join(", ")}`}.`;
  throw new Refused({ code: "HOSTNAME_UNMATCHED", message, next: `${choice}, or name crates with --crate` });
}

/** The names of the stand-ins that a resource uses, also through a filter. */
export function standInsIn(resource: Resource, { standIns, live }: FolderPolicy): readonly string[] {
  const secrets = secretsOf(resource);
  if (secrets.length === 0) return [];
  const mayStemFrom = (name: string, variable: string): boolean => {
    const origin = originOfSecret(variable);
    // A filter may join a stand-in to a real secret, and the result is then named after that one.
    return origin === name || (origin !== variable && !standIns.includes(origin));
  };
  return standIns.filter((name) =>
    live.policy.crates.some(
      ({ variables }) =>
        variables.some(([one]) => originOfSecret(one) === name) &&
        variables.some(([one, value]) => mayStemFrom(name, one) && secrets.includes(unescapeBraces(value))),
    ),
  );
}
