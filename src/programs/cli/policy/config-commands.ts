/** The group `config`, with `config validate`: all problems in the files of a server, before they are used. */
import type { Command } from "commander";
import { existsSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { findServerConfig, loadServerConfig } from "../../../adapters/config/find-config.ts";
import type { StacksRead } from "../../../adapters/compiler/stacks.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { problemText, summaryOfProblems, warningText, type Problem } from "../../../adapters/yaml/problem.ts";
import { toMs } from "../../../core/kernel/time.ts";
import { policyFolders } from "../../../core/policy/validity.ts";
import { attachShow, withExample } from "../actions.ts";
import { configSources, localConfig, requireLocalServer } from "../server/local-server.ts";
import { addReloadCommand } from "../server/reload-command.ts";
import type { CliHost } from "../host.ts";
import type { Session } from "../session.ts";
import { addPolicyCommands } from "./policy-commands.ts";
import { licenseFindings } from "./license-problem.ts";
import { patternProblems } from "./pattern-problems.ts";
import { addRender } from "./render-command.ts";
import { standInOption } from "../../../adapters/input/folder-options.ts";

export interface Outputs {
  readonly "config validate": {
    readonly file: string;
    readonly files: readonly string[];
    readonly valid: boolean;
    /** The missing secrets that were given made-up values. Left out when there are none. */
    readonly standIns?: readonly string[];
    /** What may be a mistake in the policy, or keeps the server from starting, each with its place. Left out when there is nothing. */
    readonly warnings?: readonly string[];
    readonly problems: readonly {
      /** Stable upper-case code, the same for all problems of one kind of file. */
      readonly code: string;
      readonly file: string;
      /** The key, such as `spanner.patterns[2]`; empty for the file as a whole. */
      readonly path: string;
      /** One sentence. */
      readonly message: string;
      /** The offending value on one line, escaped and shortened. */
      readonly value?: string | undefined;
      /** What may stand there. */
      readonly allowed?: string | undefined;
      /** The known word that is nearest. */
      readonly meant?: string | undefined;
      readonly line: number;
      readonly column: number;
    }[];
  };
}

interface SecretFlags {
  readonly standIn?: readonly string[];
  readonly withoutSecrets?: true;
}

export function addConfigCommands(root: Command, host: CliHost): void {
  const group = root.command("config").description("Configuration of servers, and the policy of the fleet.");
  withExample(group, "vigocli config validate", "vigocli config publish");
  const validate = group
    .command("validate")
    .description("Check server.yaml and stacks/ without a server; every problem is shown with its line.")
    .argument(
      "[path]",
      "a server.yaml, or a folder with envoys.vgo, or a file of it; both as vigosrv finds them unless given",
    );
  validate
    .option("--strict", "count warnings as problems")
    .option("--without-secrets", "in a checkout that lacks secrets/, take names without a value for its secrets")
    .addOption(standInOption());
  withExample(
    validate,
    "vigocli config validate",
    "vigocli config validate /etc/vigo/server.yaml",
    "vigocli config validate ./stacks --strict",
  );
  attachShow<SecretFlags & { readonly strict?: boolean }>(validate, host, async (session, options, [path]) => {
    const show = (all: readonly Validation[]): void =>
      showValidation(session, options.strict === true ? all.map(strictly) : all);
    // A named file belongs to no particular server, so a default login to a remote one does not matter.
    if (path === undefined || session.namedServer !== undefined) requireLocalServer(session.options, host);
    const stacks = path === undefined ? null : stacksAt(path, host);
    if (stacks !== null)
      return show([await validateStacks(session, options, resolve(host.workingFolder, stacks), stacks)]);
    const server = await validateServerConfig(path, session, host);
    const folder = server.stacks;
    const isThere = path === undefined && folder !== null && existsSync(folder) && !(await holdsNoPolicy(folder));
    show(isThere ? [server, await validateStacks(session, options, folder)] : [server]);
  });
  addRender(group, host);
  addReloadCommand(group, host);
  addPolicyCommands(group, host);
}

/** The stacks folder for the path of a folder, or of a .vgo file in one; null for other paths. */
function stacksAt(path: string, { workingFolder }: CliHost): string | null {
  if (isFolder(resolve(workingFolder, path))) return path;
  if (!path.endsWith(".vgo") || !existsSync(resolve(workingFolder, path))) return null;
  const folder = dirname(path);
  return policyFolders.includes(basename(resolve(workingFolder, folder))) ? join(folder, "..") : folder;
}

/**
 * The result for one file or folder. `shown` is its path for people, and `says` the sentence to print if it is valid.
 */
interface Validation {
  readonly shown: string;
  readonly says: string;
  readonly problems: readonly Problem[];
  readonly warnings?: readonly Problem[];
  readonly standIns?: readonly string[];
}

function strictly({ warnings = [], ...rest }: Validation): Validation {
  return { ...rest, problems: [...rest.problems, ...warnings] };
}

async function validateServerConfig(
  path: string | undefined,
  session: Session,
  host: CliHost,
): Promise<Validation & { readonly stacks: string | null }> {
  const sources = configSources({ ...session.options, config: path ?? session.options.config }, host);
  const shown = findServerConfig(sources).shown;
  const answer = loadServerConfig(sources);
  if (!answer.ok) return { shown, says: "", problems: answer.problems, stacks: null };
  const isIgnored = path === undefined && !isTrustedConfig(session, host);
  const says =
    answer.config.file === null
      ? "valid: there is no file, so the defaults apply"
      : `valid${isIgnored ? ", but others could have written it, so it is used only when --config names it" : ""}`;
  const problems = [...answer.lintWarnings, ...(await patternProblems(session, answer.config, sources))];
  const stacks = join(session.options.dataDir ?? answer.config.dataDir, "stacks");
  const license = licenseFindings(session, answer.config, sources);
  return {
    shown,
    says,
    problems: [...problems, ...license.problems],
    warnings: [...answer.warnings, ...license.warnings],
    stacks,
  };
}

/** Whether vigosrv and vigocli would use the file that they find here. */
function isTrustedConfig(session: Session, host: CliHost): boolean {
  try {
    localConfig(session.options, host);
    return true;
  } catch (caught) {
    if (caught instanceof Refused && caught.refusal.code === "CONFIG_UNSAFE") return false;
    throw caught;
  }
}

async function validateStacks(
  session: Session,
  { standIn, withoutSecrets }: SecretFlags,
  folder: string,
  shown: string = folder,
): Promise<Validation> {
  const { readCheckout, readStacksFolder } = await import("../../../adapters/compiler/folder.ts");
  const answer =
    (standIn ?? withoutSecrets) === undefined
      ? { ...readStacksFolder(folder, shown), standIns: [] }
      : readCheckout(folder, shown, standIn ?? []);
  if (!answer.ok) return { shown, says: "", problems: answer.problems };
  const { lines, crates } = answer.policy;
  const standIns = answer.standIns.map(({ name }) => name);
  const assumed = standIns.length === 0 ? "" : `, with stand-ins for ${standIns.join(", ")}`;
  // A name that the author has listed is no reason for a warning.
  const guessed = (standIn ?? []).length === 0 ? answer.standIns.map(({ warning }) => warning) : [];
  return {
    shown,
    says: `valid: ${countText(lines.length, "line")}, ${countText(crates.length, "crate")}${assumed}`,
    standIns,
    problems: [],
    warnings: [...answer.warnings, ...guessed, ...(await planWarnings(session, answer))],
  };
}

/** The check-in interval is that of the server.yaml on this machine, or else the default. */
async function planWarnings({ options, host }: Session, { policy, planFile }: StacksRead): Promise<readonly Problem[]> {
  const read = planFile && loadServerConfig(configSources(options, host));
  if (planFile === undefined || policy.plan === undefined || read?.ok !== true) return [];
  const { fitWarnings, patternsBesideLines } = await import("../../../adapters/compiler/rollout.ts");
  const fit = { checkinMs: toMs(read.config.checkinUs), idlePatterns: patternsBesideLines(policy.plan, policy.lines) };
  return fitWarnings(planFile, fit, read.config.file === null ? "with the default checkin.interval" : undefined);
}

function showValidation(session: Session, validations: readonly Validation[]): void {
  const problems = validations.flatMap((one) => one.problems);
  const warnings = validations.flatMap((one) => one.warnings ?? []).map(warningText);
  const standIns = validations.flatMap((one) => one.standIns ?? []);
  const [first] = validations;
  const file = (validations.find((one) => one.problems.length > 0) ?? first)?.shown ?? "";
  const valid = problems.length === 0;
  const json: Outputs["config validate"] = {
    file,
    files: validations.map(({ shown }) => shown),
    valid,
    ...(standIns.length === 0 ? {} : { standIns }),
    problems: problems.map(({ code, file: of, line, column, path, message, value, allowed, suggestion }) => {
      return { code, file: of, line, column, path, message, value, allowed, meant: suggestion };
    }),
    ...(warnings.length === 0 ? {} : { warnings }),
  };
  const isText = session.isTable || session.format === "name";
  if (!isText || valid)
    session.showFacts(
      validations.map(({ shown, says }) => [shown, says] as const),
      json,
      file,
    );
  if (isText) for (const warning of warnings) session.complain(`warning: ${warning}`);
  if (valid) return;
  if (isText) for (const problem of problems) session.complain(problemText(problem));
  const mayLackSecrets = problems.some(({ message }) => message.includes("missing from secrets/"));
  const next = "correct the file; in a checkout without secrets/, add --without-secrets or --stand-in NAME,NAME";
  throw new Refused({ ...summaryOfProblems(problems, file), ...(mayLackSecrets && { next }) });
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/** The Debian package installs an empty stacks/, which is no mistake on a server that has no policy yet. */
async function holdsNoPolicy(path: string): Promise<boolean> {
  const { findFiles } = await import("../../../adapters/compiler/sources.ts");
  const { files, problems, warnings } = findFiles(path, path);
  return files.length + problems.length + warnings.length === 0;
}
