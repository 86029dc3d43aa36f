/**
 * `spanner prepare` makes the local server ready to be a bolt: it gets a license, and its server.yaml the `spanner`
 * section. Everything is checked before anything is written. The license is written first, so that an interruption
 * never leaves a server.yaml with which the server cannot start.
 */
import { realpathSync, statSync } from "node:fs";
import type { Command } from "commander";
import { findServerConfig } from "../../../adapters/config/find-config.ts";
import { claimsOf, loadLastSeen, overlapsOf } from "../../../adapters/config/last-seen.ts";
import { readServerConfig, type ServerConfig } from "../../../adapters/config/server-config.ts";
import { withBoltSettings, type BoltSettings } from "../../../adapters/config/spanner-section.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { undecoded } from "../../../adapters/input/text.ts";
import { installLicense, requireSameAuthority } from "../../../adapters/license/license-files.ts";
import { saveFile } from "../../../adapters/os/files.ts";
import { runningServer } from "../../../adapters/os/lockfile.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { reloadCommand } from "../../../adapters/status/finding.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { countText, namesText } from "../../../adapters/wording/amount-text.ts";
import { sameTexts } from "../../../core/kernel/collections.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { matches, parsePattern } from "../../../core/pattern/glob.ts";
import { isHostname } from "../../../core/pattern/hostname.ts";
import { envoyPageMax } from "../../../core/protocol/envoys.ts";
import type { License } from "../../../core/rooms/license/terms.ts";
import { attachMutation, showOutcome, withExample, type DryRunFields, type MutationOptions } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { localFingerprint, readLicenses } from "../server/license-commands.ts";
import { issueBoltLicense, withTermOptions, type TermOptions } from "../server/license-issue.ts";
import { configSources, localConfig } from "../server/local-server.ts";
import { badUsage, refusalIn, type Session } from "../session.ts";
import { askStatus } from "./status.ts";
import { commaSeparated } from "../../../adapters/input/command-line.ts";

export interface Outputs {
  readonly "spanner prepare": {
    readonly file: string;
    readonly spannerId: string;
    readonly name: string;
    readonly patterns: readonly string[];
    readonly license: { readonly id: string; readonly nodes: number; readonly expires: string };
    /** Whether a license is issued, or server.yaml gets another text. */
    readonly changed: boolean;
    /** Whether the server runs as a member that has these patterns on the roster. */
    readonly patternsInForce: boolean;
  } & DryRunFields;
}

interface PrepareOptions extends BoltSettings, TermOptions, MutationOptions {
  readonly authorityKey?: string;
}

const help = "vigocli spanner prepare --help";

export function addPrepare(spanner: Command, host: CliHost): void {
  const command = spanner
    .command("prepare")
    .description("Make the server on this host ready to be a bolt: license it, and set spanner mode in server.yaml.")
    .requiredOption("--spanner-id <name>", "the spanner's name, the same on all its bolts")
    .option("--patterns <patterns>", "the hostnames that belong to this bolt, with commas between", commaSeparated)
    .option("--name <name>", "this bolt's name; else the first label of its hostname")
    .option("--hostname <host>", "how agents and other bolts reach it; else as server.yaml says")
    .option("--authority-key <file>", "issue its license with your key from vigolicense keygen; else one is installed");
  withExample(
    withTermOptions(command),
    "vigocli spanner prepare --spanner-id example-prod --patterns '*.east.example.com' --authority-key authority.key",
  );
  attachMutation<PrepareOptions>(command, host, prepare);
}

async function prepare(session: Session, options: PrepareOptions): Promise<void> {
  const config = localConfig(session.options, session.host);
  const { file, text, isChanged, bolt } = changedFile(session, config, options);
  const { spannerId, name, patterns } = bolt;
  const running = await runningStatus(session, config);
  const own = await ownSpanner(running, config);
  requireNoOtherSpanner(own, spannerId);
  if (own !== null && options.patterns !== undefined) requireNoOverlap(running, config, patterns);
  const issued = await issuedLicense(session, { ...bolt, dataDir: config.dataDir, tls: config.tls }, options);
  const { id, nodes, expiresMs } = issued ?? installedLicense(session, config);
  if (!options.dryRun && issued !== null) installLicense(config.dataDir, issued, true);
  if (!options.dryRun && isChanged) {
    const status = statSync(file);
    saveFile(file, Buffer.from(text), status.mode & 0o777, status);
  }
  const expires = wallText(expiresMs);
  const changed = isChanged || issued !== null;
  const patternsInForce = own !== null && hasPatterns(running, patterns);
  showOutcome(session, {
    would: `prepare this server for the spanner "${spannerId}", under the bolt name "${name}"`,
    done: `This server is prepared for the spanner "${spannerId}", under the bolt name "${name}".`,
    facts: [
      ["settings", file],
      ["spanner", spannerId],
      ["name", name],
      ["patterns", patterns.length === 0 ? "none, so no hostname belongs to this bolt" : patterns.join(", ")],
      ["license", `${id}: ${countText(nodes, "node")} until ${expires}`],
    ],
    json: { file, spannerId, name, patterns, license: { id, nodes, expires }, changed, patternsInForce },
    name,
  });
  if (own === null) await noteUnmatched(session, running, patterns);
  if (options.dryRun) return;
  notePreferred(session, config, id);
  if (running?.mode === "spanner" && running.phase === "member") {
    const isRenamed = name !== running.name || options.hostname !== undefined;
    return session.note(`Next: ${isRenamed ? "systemctl restart vigosrv" : reloadCommand}`);
  }
  if (running === null && own !== null) return session.note("Next: systemctl start vigosrv");
  if (config.mode === "standalone")
    session.note(
      "Once this server is in a spanner, its existing enrollment tokens become invalid. Its machines stay enrolled.",
    );
  session.note(
    "Next: restart the server (systemctl restart vigosrv). If it is not in a spanner yet, then run one of these:",
  );
  session.note("  vigocli spanner init --recovery-out recovery.key    on the first server");
  session.note("  vigocli spanner bolt join --code-file invite.txt    on every other server");
}

function hasPatterns(running: StatusJson | null, patterns: readonly string[]): boolean {
  const claimed = running?.bolts.find(({ id }) => id === running.self)?.patterns;
  return claimed !== undefined && sameTexts(claimed.toSorted(), patterns.toSorted());
}

/** Of several licenses a server uses the best, which need not be the newest. */
function notePreferred(session: Session, config: ServerConfig, issuedId: string): void {
  const { id, nodes, expiresMs } = installedLicense(session, config);
  if (id === issuedId) return;
  const terms = `${countText(nodes, "node")} until ${wallText(expiresMs)}`;
  session.note(`Warning: the server prefers license ${id}, which is also installed: ${terms}.`);
  session.note("To use the new license, delete the file that `vigocli license status` shows as in force.");
}

/** Warns of enrolled machines that the patterns leave out. Where it cannot see all machines, it states the rule. */
async function noteUnmatched(session: Session, running: StatusJson | null, patterns: readonly string[]): Promise<void> {
  const answer =
    running?.mode === "standalone" ? await session.ask("envoys", { limit: envoyPageMax }).catch(refusalIn) : null;
  const page = answer === null || "code" in answer ? null : answer;
  const parsed = patterns.map((text) => parsePattern(text));
  const names = (page?.envoys ?? [])
    .map(({ hostname }) => hostname)
    .filter((name) => isHostname(name) && !parsed.some((one) => one.ok && matches(one.value, name)));
  if (names.length > 0) {
    const some = namesText(names.slice(0, 3), names.length);
    session.note(`Warning: the patterns leave out machines that this server manages: ${some}`);
    session.note(
      "They stay enrolled, but new machines with such names cannot enroll until a bolt's patterns match them.",
    );
    session.note("To include them, repeat this command with --patterns that match their names.");
  } else if (page?.next !== null) {
    session.note("A new machine can enroll only if a bolt's patterns match its name. Enrolled machines are kept.");
  }
}

/** The path of server.yaml with links resolved, its new text, and the config that this text gives. */
function changedFile(
  { options, host }: Session,
  config: ServerConfig,
  settings: BoltSettings,
): { readonly file: string; readonly text: string; readonly isChanged: boolean; readonly bolt: ServerConfig } {
  if (config.file === null) {
    const message = "There is no server.yaml to write the settings into.";
    throw new Refused({
      code: "CONFIG_MISSING",
      message,
      next: "specify the server's settings file with --config (an empty file is enough)",
    });
  }
  const sources = configSources(options, host);
  const file = realpathSync(findServerConfig(sources).path);
  const before = sources.readText(file) ?? "";
  const text = before.includes(undecoded) ? undefined : withBoltSettings(before, settings);
  if (text === undefined) {
    const message = "This file cannot be changed safely: it is not UTF-8, or one of its sections is an alias.";
    throw new Refused({ code: "CONFIG_INVALID", message, value: file, next: "save it as UTF-8, without aliases" });
  }
  const read = readServerConfig(text, config.file, { hostname: host.hostname, folder: config.dataDir });
  if (read.ok) return { file, text, isChanged: text !== before, bolt: read.config };
  // The file was valid before, so the cause is an option, and a line of the unwritten text would tell nothing.
  const { path = "", message = "", value = "" } = read.problems[0] ?? {};
  throw badUsage(`The setting ${path} would be invalid. ${message}`, value, help);
}

/** Null when the server is stopped or does not answer. */
async function runningStatus(session: Session, { dataDir }: ServerConfig): Promise<StatusJson | null> {
  const status = runningServer(dataDir) === null ? null : await askStatus(session).catch(refusalIn);
  return status === null || "code" in status ? null : status;
}

/** The id of the spanner that this server belongs to; null if it is in none. */
async function ownSpanner(status: StatusJson | null, config: ServerConfig): Promise<string | null> {
  if (status !== null) return status.mode === "standalone" || status.phase === "unadmitted" ? null : status.spannerId;
  // Imported on demand: it brings SQLite along.
  const { storedSpannerId } = await import("../server/stopped-database.ts");
  return storedSpannerId(config);
}

/** A member would not start under the id of another spanner. */
function requireNoOtherSpanner(own: string | null, spannerId: string): void {
  if (own === null || own === spannerId) return;
  const message = `This server belongs to the spanner ${own}, and would not start in another.`;
  throw new Refused({
    code: "SPANNER_CHANGED",
    message,
    value: spannerId,
    next: `repeat the command with --spanner-id ${own}`,
  });
}

/** A member would start with patterns that overlap another bolt's, but go on using its earlier ones. */
function requireNoOverlap(status: StatusJson | null, { dataDir }: ServerConfig, patterns: readonly string[]): void {
  const claims = status === null ? loadLastSeen(dataDir).claims : claimsOf(status);
  const [overlap] = claims === null ? [] : overlapsOf(patterns, claims);
  if (overlap === undefined) return;
  const next = "give narrower --patterns (a * matches dots too), or first change those of the other bolt";
  throw new Refused({ ...overlap, next });
}

/** Rethrows a refusal of `init` or `join`, with the true cause if the server was prepared and not restarted since. */
export async function explainSkippedRestart(session: Session, caught: unknown): Promise<never> {
  const { code } = refusalIn(caught);
  if (code !== "NOT_IN_SPANNER_MODE" && code !== "WRONG_SPANNER") throw caught;
  if ((await awaitsRestart(session).catch(refusalIn)) !== true) throw caught;
  const message = "This server has not been restarted since the spanner was set in its server.yaml.";
  throw new Refused({
    ...refusalIn(caught),
    message,
    next: "run `systemctl restart vigosrv`, then repeat this command",
  });
}

/** Throws `Refused` for a server on another host, whose file cannot be read. */
async function awaitsRestart(session: Session): Promise<boolean> {
  const written = localConfig(session.options, session.host);
  if (written.mode !== "spanner") return false;
  const { mode, phase, spannerId } = await askStatus(session);
  return mode === "standalone" || (phase === "unadmitted" && spannerId !== written.spannerId);
}

/** Null without --authority-key. */
async function issuedLicense(session: Session, bolt: ServerConfig, options: PrepareOptions): Promise<License | null> {
  const { authorityKey, nodes, expires, dryRun } = options;
  if (authorityKey === undefined) {
    const term = nodes ?? expires;
    if (term !== undefined) throw badUsage("--nodes and --expires can only be used with --authority-key.", term, help);
    return null;
  }
  const terms = { ...options, authorityKey, spannerId: bolt.spannerId, name: bolt.name };
  // Taking the fingerprint may create the server's CA, so key and terms are first tried without it.
  const license = issueBoltLicense({ ...terms, fingerprint: "any" }, session.host);
  requireSameAuthority(bolt.dataDir, license.authority, createEd25519());
  if (dryRun) return license;
  return issueBoltLicense({ ...terms, fingerprint: await localFingerprint(session, bolt) }, session.host);
}

function installedLicense({ host }: Session, config: ServerConfig): License {
  const { inForce } = readLicenses({ ...config, mode: "spanner" }, host.nowMs());
  if (!inForce.ok) throw new Refused(inForce.refusal);
  const { license } = inForce.value;
  if (license === null) throw new Error("spanner mode has no built-in license");
  return license;
}
