/** Prints `config render`: the resources of one machine, the text of one file, or the changes between two folders. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { FolderFlags } from "../../../adapters/input/folder-options.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { closestWord, escapeUnsafe } from "../../../core/kernel/text.ts";
import type { Hostname } from "../../../core/pattern/hostname.ts";
import type { LeftOut } from "../../../core/policy/conditions/left-out.ts";
import { sampleFacts, type Facts } from "../../../core/policy/facts.ts";
import { LivePolicy } from "../../../core/policy/live.ts";
import { hidePrivateKeys } from "../../../core/policy/private-keys.ts";
import { secretsOf } from "../../../core/policy/secrets.ts";
import { chosenFacts } from "../../authoring/chosen-facts.ts";
import {
  compareFolders,
  sampleHostnames,
  type ComparedMachine,
  type Comparison,
  type Sides,
} from "../../authoring/compare.ts";
import { readFolderPolicy, requireHostname, requireLine, type FolderPolicy } from "../../authoring/folder-policy.ts";
import {
  bodyText,
  renderResource,
  resourcesOn,
  type ImaginedMachine,
  type RenderedResource,
} from "../../authoring/render.ts";
import { badUsage, type Session } from "../session.ts";

export interface RenderFlags extends FolderFlags {
  readonly stacks?: string;
  readonly content?: string;
  readonly showSecrets?: true;
  readonly against?: string;
  readonly allowInvalidBase?: true;
  readonly exitCode?: true;
}

interface Assumed {
  readonly facts: Facts;
  /** The secrets that the folder lacks, and that have made-up values. */
  readonly standIns: readonly string[];
  readonly warnings: readonly string[];
}

interface Rendered extends Assumed {
  readonly hostname: string;
  /** The `match` of its line. */
  readonly line: string;
  readonly crates: readonly string[];
  /** In the order of a run. */
  readonly resources: readonly RenderedResource[];
  readonly leftOut: readonly LeftOut[];
}

interface Compared extends Assumed, Comparison {
  readonly differs: boolean;
}

export type RenderJson = Rendered | Compared;

const help = "vigocli config render --help";
const otherName = "give another hostname";
const sampleName = "host1.example.com";
const machinesShown = 10;

export async function showRender(session: Session, flags: RenderFlags, typedName: string | undefined): Promise<void> {
  const { against, content } = flags;
  if (against === undefined && flags.exitCode === true)
    throw badUsage("--exit-code needs --against.", "--exit-code", help);
  if (against === undefined && flags.allowInvalidBase === true)
    throw badUsage("--allow-invalid-base needs --against.", "--allow-invalid-base", help);
  if (content !== undefined && (against !== undefined || !session.isTable))
    throw badUsage("--content prints a bare text, so it goes with neither --against nor -o.", "--content", help);
  if ((typedName ?? against ?? flags.crate) === undefined)
    throw new Refused({ code: "BAD_USAGE", message: "This needs a hostname, --crate or --against.", next: help });
  const hostname = requireHostname(typedName ?? sampleName, "vigocli config render HOSTNAME --stacks DIR");
  const machine = machineOf(hostname, flags);
  const { workingFolder } = session.host;
  const folder = flags.stacks ?? (existsSync(resolve(workingFolder, "stacks")) ? "stacks" : ".");
  const after = readFolderPolicy(folder, workingFolder, flags);
  warn(session, after);
  if (against === undefined) return showMachine(session, flags, after, machine);
  const before = readBase(against, workingFolder, flags);
  warn(session, before);
  if (typedName !== undefined && before.live.lineFor(hostname) === undefined) requireLine(after, hostname, otherName);
  const names = typedName === undefined ? sampleHostnames({ before, after }) : [hostname];
  return showComparison(
    session,
    flags,
    { before, after },
    names.map((name) => machineOf(name, flags)),
  );
}

/** The older folder. Its own warnings are dropped, since the author can no longer act on them. */
function readBase(shown: string, workingFolder: string, flags: RenderFlags): FolderPolicy {
  try {
    return { ...readFolderPolicy(shown, workingFolder, flags, true), warnings: [] };
  } catch (caught) {
    if (!(caught instanceof Refused) || flags.allowInvalidBase !== true) throw caught;
    const { details, message } = caught.refusal;
    return {
      folder: resolve(workingFolder, shown),
      live: new LivePolicy({ lines: [], crates: [], sources: [] }, 0, ""),
      standIns: [],
      factCases: new Set(),
      warnings: [`The base cannot be used, so everything is shown as added. ${details?.[0] ?? message}`],
    };
  }
}

function warn(session: Session, { warnings }: FolderPolicy): void {
  if (session.isTable || session.format === "name")
    for (const warning of warnings) session.complain(`warning: ${warning}`);
}

function machineOf(hostname: Hostname, { fact = [] }: RenderFlags): ImaginedMachine {
  return { hostname, facts: chosenFacts(fact, { ...sampleFacts, nodename: hostname.replace(/\..*/u, "") }) };
}

async function showMachine(
  session: Session,
  flags: RenderFlags,
  policy: FolderPolicy,
  machine: ImaginedMachine,
): Promise<void> {
  const { hostname, facts } = machine;
  const { standIns, warnings, folder } = policy;
  const line = requireLine(policy, hostname, otherName);
  const given = resourcesOn(policy, line, machine);
  const secrets = flags.showSecrets === true ? null : [...new Set(given.resources.flatMap(secretsOf))];
  const resources = await Promise.all(given.resources.map((one) => renderResource(one, folder, secrets)));
  if (flags.content !== undefined) return showContent(session, resources, flags.content);
  const leftOut = given.leftOut.map(({ id, why }) => ({ id: hidePrivateKeys(id), why }));
  const json: Rendered = {
    hostname,
    line: line.match,
    crates: line.crates,
    facts,
    standIns,
    warnings,
    resources,
    leftOut,
  };
  const heading: HeadingLine[] = [
    ["machine", hostname],
    ["line", line.match],
    ["crates", line.crates.join(", ")],
    ...assumedLines(json),
  ];
  const blocks = [
    ...resources.map((one) => `${one.id}\n${bodyText(one).replaceAll(/[^\n]*\n/gu, "  $&")}`),
    ...leftOut.map(({ id, why }) => `# ${id}: ${why}\n`),
  ];
  show(session, { heading, json, body: blocks.join("\n"), names: resources.map(({ id }) => id) });
  requireRendered(resources.filter(({ error }) => error !== undefined));
}

function showContent(session: Session, resources: readonly RenderedResource[], path: string): void {
  const file = resources.find(({ id }) => id === `file ${path}`);
  if (file?.content !== undefined)
    return session.showText(session.host.outIsTerminal ? printable(file.content) : file.content);
  if (file?.error !== undefined) requireRendered([file]);
  const paths = resources.flatMap(({ id, content }) => (content === undefined ? [] : id.slice("file ".length)));
  const meant = closestWord(path, paths);
  const why = file?.withheld ?? "the policy gives this machine no whole file of that path";
  throw badUsage(
    `There is no text to print: ${why}.`,
    path,
    meant === undefined ? "leave --content out to see all resources" : `--content ${meant}`,
  );
}

async function showComparison(
  session: Session,
  flags: RenderFlags,
  folders: Sides<FolderPolicy>,
  machines: readonly ImaginedMachine[],
): Promise<void> {
  const { before, after } = folders;
  const comparison = await compareFolders(folders, machines, flags.showSecrets === true);
  const { differences, sameWithTheseFacts } = comparison;
  const names = differences.flatMap((one) => one.machines).map(({ hostname }) => hostname);
  const standIns = [...new Set([...after.standIns, ...before.standIns])];
  const facts = machines[0]?.facts ?? sampleFacts;
  const warnings = [...after.warnings, ...before.warnings];
  const json: Compared = { differs: names.length > 0, facts, standIns, warnings, ...comparison };
  const result = `${names.length} of ${countText(machines.length, "sample machine")} would get something else`;
  const lineText = (line: string): string => (line === "@" ? "  ...\n" : `${line.charAt(0)}   ${line.slice(1)}\n`);
  const blocks = differences.flatMap((one) => [
    machinesText(one.machines),
    ...one.changes.map(({ what, id, lines }) => `${what} ${id}\n${lines.map(lineText).join("")}`),
  ]);
  if (sameWithTheseFacts.length > 0)
    blocks.push(
      `${machinesText(sameWithTheseFacts)}\nThe result is the same, but may differ with other facts${standIns.length > 0 ? " or the real secrets" : ""}.\n`,
    );
  show(session, { heading: [...assumedLines(json), ["result", result]], json, body: blocks.join("\n"), names });
  requireRendered(differences.flatMap(({ changes }) => changes).filter(({ fails }) => fails === true));
  if (json.differs && flags.exitCode === true)
    throw new Refused({ code: "FOLDERS_DIFFER", message: `${result}.`, next: "review the changes above" });
}

function machinesText(machines: readonly ComparedMachine[]): string {
  const lines = machines.slice(0, machinesShown).map(({ hostname, before, after }) => {
    const was = before === after ? "" : `, before: ${before ?? "none"}`;
    return `=== ${hostname} (line: ${after ?? "none"}${was})\n`;
  });
  const more = machines.length - lines.length;
  return lines.join("") + (more === 0 ? "" : `=== and ${more} more, which -o name lists\n`);
}

function assumedLines({ facts, standIns }: Assumed): HeadingLine[] {
  const all = Object.entries(facts).map(([name, value]) => `${name}=${value.replaceAll(" ", ",")}`);
  const rows = all.join(" ").match(/\S.{0,90}(?= |$)|\S+/gu) ?? [];
  const lines = rows.map((row): HeadingLine => ["facts", row]);
  return standIns.length === 0 ? lines : [...lines, ["stand-ins", standIns.join(", ")]];
}

interface Output {
  readonly heading: readonly HeadingLine[];
  readonly json: RenderJson;
  readonly body: string;
  readonly names: readonly string[];
}

function show(session: Session, { heading, json, body, names }: Output): void {
  if (session.format === "name") session.showText(names.map((name) => `${escapeUnsafe(name)}\n`).join(""));
  else if (session.isTable && !session.options.headers) session.showText(printable(body));
  else session.showFacts(heading, json, "", printable(body));
}

function printable(text: string): string {
  return text.replaceAll(/[^\n\t]+/gu, (part) => escapeUnsafe(part));
}

function requireRendered([failed]: readonly Pick<RenderedResource, "id" | "error">[]): void {
  if (failed === undefined) return;
  const message = failed.error ?? "A template fails with these facts.";
  throw new Refused({ code: "TEMPLATE_FAILED", message, value: failed.id, next: "correct the template" });
}
