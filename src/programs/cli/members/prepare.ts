/**
 * `spanner prepare` makes the local server ready to be a bolt: it gets a license, and its server.yaml the `spanner`
 * section. Everything is checked before anything is written. The license is written first, so that an interruption
 * never leaves a server.yaml with which the server cannot start.
 */
import { realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { Command } from "commander";
import { backupNotice } from "../../../adapters/backup/restore-notice.ts";
import { isClaimEdited, recordUnedited } from "../../../adapters/config/claim-record.ts";
import { findServerConfig } from "../../../adapters/config/find-config.ts";
import { claimsOf, loadLastSeen, overlapsOf } from "../../../adapters/config/last-seen.ts";
import { readServerConfig, type ServerConfig } from "../../../adapters/config/server-config.ts";
import { givenKeys, withBoltSettings, type BoltSettings } from "../../../adapters/config/spanner-section.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { installLicense, requireSameAuthority } from "../../../adapters/license/license-files.ts";
import { saveFile } from "../../../adapters/os/files.ts";
import { runningServer } from "../../../adapters/os/lockfile.ts";
import { Refused, systemCode } from "../../../adapters/os/refused.ts";
import { reloadCommand } from "../../../adapters/status/finding.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { warningText, type Problem } from "../../../adapters/yaml/problem.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { wallText } from "../../../core/kernel/time.ts";
import type { License } from "../../../core/rooms/fleet/license/terms.ts";
import { claimTexts, claimedNamesOf, isSameNames, restPattern, type ClaimedNames } from "../../../core/roster/rest.ts";
import { attachMutation, showOutcome, withExample, type DryRunFields, type MutationOptions } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { localFingerprint, readLicenses } from "../server/license-commands.ts";
import { issueBoltLicense, withTermOptions, type TermOptions } from "../server/license-issue.ts";
import { configSources, localConfig } from "../server/local-server.ts";
import type { Membership } from "../server/stopped-database.ts";
import { badUsage, refusalIn, type Session } from "../session.ts";
import { Preview, type Warned } from "./preview.ts";
import { askStatus } from "./status.ts";
import { commaSeparated } from "../../../adapters/input/command-line.ts";

export interface Outputs {
  readonly "spanner prepare": {
    readonly file: string;
    readonly spannerId: string;
    readonly name: string;
    readonly patterns: readonly string[];
    readonly takesRest: boolean;
    readonly license: { readonly id: string; readonly nodes: number; readonly expires: string };
    /** Whether a license is issued, or server.yaml gets another text. */
    readonly changed: boolean;
    /** Whether the server runs as a member that has these patterns, and the rest as set, on the roster. */
    readonly patternsInForce: boolean;
  } & DryRunFields &
    Warned;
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
    .option("--take-rest", "also take every hostname that no bolt's pattern matches; this replaces the pattern *")
    .option("--no-take-rest", "give the rest up")
    .option("--name <name>", "this bolt's name, which a member keeps; else the first label of its hostname")
    .option("--hostname <host>", "how agents and other bolts reach it; else as server.yaml says")
    .option("--authority-key <file>", "issue its license with your key from vigolicense keygen; else one is installed");
  withExample(
    withTermOptions(command),
    "vigocli spanner prepare --spanner-id example-prod --patterns '*.east.example.com' --authority-key authority.key",
  );
  attachMutation<PrepareOptions>(command, host, prepare);
}

async function prepare(session: Session, options: PrepareOptions): Promise<void> {
  const config = localConfig(session.options, session.host, (text) => withBoltSettings(text, options));
  const running = await runningStatus(session, config);
  const membership = await membershipOf(running, config);
  const inForce = membership?.claim ?? null;
  const isEdited = isClaimEdited(config.dataDir, config) ?? (membership?.hasInherited === true ? false : undefined);
  const kept = isEdited === false && inForce !== null ? claimedNamesOf(inForce) : null;
  const settings = withoutCatchAll(options, kept ?? config);
  const { file, text, isChanged, bolt, mistakes } = changedFile(session, config, startingFrom(kept, settings, config));
  const { spannerId, patterns, takesRest } = bolt;
  const own = membership?.spannerId ?? null;
  requireNoOtherSpanner(own, spannerId);
  const name = membership?.name ?? bolt.name;
  requireSameName(name, settings.name);
  const conflicts = own === null ? [] : conflictsOf(running, bolt);
  requireNoConflict(conflicts, settings);
  const issued = await issuedLicense(session, bolt, options);
  const { id, nodes, expiresMs } = issued ?? installedLicense(session, config);
  if (!options.dryRun && issued !== null) installLicense(config.dataDir, issued, true);
  if (!options.dryRun && isChanged) {
    const status = statSync(file);
    saveFile(file, Buffer.from(text), status.mode & 0o777, status);
  }
  // To give up what was inherited may leave server.yaml as it is, so the record has to tell of the edit.
  if (!options.dryRun && isEdited !== undefined && inForce !== null)
    recordUnedited(config.dataDir, isSameNames(claimTexts(bolt), inForce) ? bolt : null);
  const expires = wallText(expiresMs);
  const changed = isChanged || issued !== null;
  const patternsInForce = own !== null && hasPatterns(running, bolt);
  const preview = running && (await Preview.of(session, { change: "prepare", patterns: claimTexts(bolt).join() }));
  const warnings = preview?.warnings ?? [];
  showOutcome(session, {
    would: `prepare this server for the spanner "${spannerId}", under the bolt name "${name}"`,
    done: `This server is prepared for the spanner "${spannerId}", under the bolt name "${name}".`,
    facts: [
      ["settings", file],
      ["spanner", spannerId],
      ["name", name],
      ["patterns", claimTexts(bolt).join(", ") || "none, so no hostname belongs to this bolt"],
      ["license", `${id}: ${countText(nodes, "node")} until ${expires}`],
    ],
    json: {
      file,
      spannerId,
      name,
      patterns,
      takesRest,
      license: { id, nodes, expires },
      changed,
      patternsInForce,
      warnings,
    },
    name,
  });
  for (const mistake of mistakes) session.note(`Warning: ${warningText(mistake)}`);
  noteConflicts(session, conflicts);
  if (kept !== null) noteOutdatedClaim(session, options, running, config);
  if (name !== bolt.name)
    session.note(`Warning: a member keeps its name, so this bolt stays "${name}", not "${bolt.name}".`);
  preview?.show();
  if (options.dryRun) return;
  notePreferred(session, config, id);
  if (running?.mode === "spanner" && running.phase === "member") {
    return session.note(`Next: ${options.hostname === undefined ? reloadCommand : "systemctl restart vigosrv"}`);
  }
  if (running === null && own !== null) return session.note("Next: systemctl start vigosrv, and then vigocli doctor");
  session.note(
    "Next: restart the server (systemctl restart vigosrv). If it is not in a spanner yet, then run one of these:",
  );
  session.note("  vigocli spanner init --recovery-out recovery.key    on the first server");
  session.note("  vigocli spanner bolt join --code-file invite.txt    on every other server");
  if (running?.bolts.some(({ counters }) => counters.envoys > 0) === true)
    session.note("Before a join, add --dry-run to see what it does to the machines of this server.");
}

/** The pattern `*` would leave no rest. */
function withoutCatchAll(options: PrepareOptions, { patterns }: ClaimedNames): PrepareOptions {
  if (options.takeRest !== true || options.patterns !== undefined || !patterns.includes("*")) return options;
  return { ...options, patterns: patterns.filter((pattern) => pattern !== "*") };
}

/** Takes from the claim that is kept what the options leave open, and server.yaml says otherwise. */
function startingFrom(kept: ClaimedNames | null, settings: BoltSettings, written: ClaimedNames): BoltSettings {
  if (kept === null) return settings;
  return {
    ...settings,
    patterns: settings.patterns ?? (isSameNames(kept.patterns, written.patterns) ? undefined : kept.patterns),
    takeRest: settings.takeRest ?? (kept.takesRest === written.takesRest ? undefined : kept.takesRest),
  };
}

/** A restored bolt knows the claim in force only once it has caught up. */
function noteOutdatedClaim(
  session: Session,
  { patterns, takeRest }: BoltSettings,
  running: StatusJson | null,
  { dataDir }: ServerConfig,
): void {
  const isBehind = running === null ? backupNotice(dataDir) !== undefined : running.restored?.state === "behind";
  if (!isBehind || (patterns === undefined && takeRest === undefined)) return;
  session.note(
    "Warning: this restored bolt has not caught up yet, so it knows only the patterns of its backup. " +
      "Once it has, check them with vigocli spanner bolt list.",
  );
}

function hasPatterns(running: StatusJson | null, wanted: ClaimedNames): boolean {
  const own = running?.bolts.find(({ id }) => id === running.self);
  return own !== undefined && isSameNames(claimTexts(own), claimTexts(wanted));
}

/** Of several licenses a server uses the best, which need not be the newest. */
function notePreferred(session: Session, config: ServerConfig, issuedId: string): void {
  const { id, nodes, expiresMs } = installedLicense(session, config);
  if (id === issuedId) return;
  const terms = `${countText(nodes, "node")} until ${wallText(expiresMs)}`;
  session.note(`Warning: the server prefers license ${id}, which is also installed: ${terms}.`);
  session.note("To use the new license, delete the file that `vigocli license status` shows as in force.");
}

interface ChangedFile {
  /** The path of server.yaml with links resolved. */
  readonly file: string;
  readonly text: string;
  readonly isChanged: boolean;
  /** The config that the text gives, with the folders that `--data-dir` has moved. */
  readonly bolt: ServerConfig;
  /** What `config validate` says of the settings that this command leaves as they are. */
  readonly mistakes: readonly Problem[];
}

/** Refuses settings that `config validate` would refuse. */
function changedFile({ options, host }: Session, config: ServerConfig, settings: BoltSettings): ChangedFile {
  if (config.file === null) {
    const message = "There is no server.yaml to write the settings into.";
    throw new Refused({
      code: "CONFIG_MISSING",
      message,
      next: "specify the server's settings file with --config (an empty file is enough)",
    });
  }
  const sources = configSources(options, host);
  const { path: named } = findServerConfig(sources);
  const file = realpathSync(named);
  const before = sources.readText(file) ?? "";
  const text = withBoltSettings(before, settings);
  if (text === undefined) {
    const message = "This file cannot be changed safely: one of its sections is an alias.";
    throw new Refused({ code: "CONFIG_INVALID", message, value: file, next: "write it without aliases" });
  }
  const read = readServerConfig(text, config.file, { hostname: host.hostname, folder: dirname(named) });
  const keys = givenKeys(settings);
  const wrong = read.ok ? read.lintWarnings.find(({ path }) => keys.some((key) => path.startsWith(key))) : undefined;
  if (read.ok && wrong === undefined) {
    const mistakes = [...read.lintWarnings, ...read.warnings];
    const bolt = { ...read.config, dataDir: config.dataDir, tls: config.tls };
    return { file, text, isChanged: text !== before, bolt, mistakes };
  }
  // The cause is an option, so a line of the unwritten text would tell nothing.
  const { path = "", message = "", value = "" } = (read.ok ? wrong : read.problems[0]) ?? {};
  throw badUsage(`The setting ${path} would be invalid. ${message}`, value.replace(/^"(.*)"$/u, "$1"), help);
}

/** Null when the server is stopped or does not answer. */
async function runningStatus(session: Session, { dataDir }: ServerConfig): Promise<StatusJson | null> {
  const status = runningServer(dataDir) === null ? null : await askStatus(session).catch(refusalIn);
  return status === null || "code" in status ? null : status;
}

/** Null if this server is in no spanner or pair. */
async function membershipOf(status: StatusJson | null, config: ServerConfig): Promise<Membership | null> {
  if (status === null) {
    // Imported on demand: it brings SQLite along.
    const { storedMembership } = await import("../server/stopped-database.ts");
    return storedMembership(config);
  }
  const { mode, phase, genesis, spannerId, self, bolts } = status;
  if (phase === "unadmitted" || (mode === "standalone" && genesis === null)) return null;
  const name = phase === "member" ? bolts.find(({ id }) => id === self)?.name : undefined;
  if (mode === "standalone") return { spannerId: null, name: name ?? null, claim: null };
  return { spannerId, name: name ?? null, claim: claimsOf(status)?.own ?? null };
}

function requireSameName(own: string, given: string | undefined): void {
  if (given === undefined || given === own) return;
  throw new Refused({
    code: "BAD_USAGE",
    message: `A member keeps its name, and this server was admitted as ${own}.`,
    value: given,
    next: "leave out --name. To get another name, the bolt has to leave and join again with a new key",
  });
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

/** A member would start with patterns that it cannot claim, but go on using its earlier ones. */
function conflictsOf(status: StatusJson | null, bolt: ServerConfig): readonly (Refusal & { value: string })[] {
  const claims = status === null ? loadLastSeen(bolt.dataDir).claims : claimsOf(status);
  return claims === null ? [] : overlapsOf(claimTexts(bolt), claims);
}

function noteConflicts(session: Session, conflicts: readonly Refusal[]): void {
  for (const { message, next } of conflicts) session.note(`Warning: ${message} Next: ${next ?? ""}.`);
}

/** A join carries only the patterns, so it succeeds also where the server cannot take the rest. */
export async function noteRestRefused(session: Session): Promise<void> {
  try {
    const config = localConfig(session.options, session.host);
    if (config.takesRest) noteConflicts(session, conflictsOf(await askStatus(session), config));
  } catch (caught) {
    // The file of a server on another host cannot be read.
    if (systemCode(caught) === undefined) refusalIn(caught);
  }
}

/** Refuses the conflicts that the options cause. */
function requireNoConflict(conflicts: readonly Refusal[], { patterns, takeRest }: BoltSettings): void {
  for (const conflict of conflicts) {
    const isRest = conflict.value === restPattern.text;
    if (isRest && takeRest === true) throw new Refused(conflict);
    if (!isRest && patterns !== undefined) throw new Refused({ ...conflict, next: overlapAdvice(conflict, "") });
  }
}

/**
 * What to do about an overlap. `then` says how to go on after patterns of this server have changed. The refusal of a join
 * has the other bolt's pattern only in its sentence.
 */
export function overlapAdvice({ message }: Refusal, then: string): string {
  if (!message.includes('and pattern "*" of '))
    return `run \`vigocli spanner prepare\` with narrower --patterns (a * matches dots too)${then}, or first change those of the other bolt`;
  return "on the other bolt, replace * by the rest: run `vigocli spanner prepare --spanner-id ID --take-rest` there and reload it. Then try again";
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
