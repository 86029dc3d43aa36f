/**
 * The group `license`. `status`, `install` and `fingerprint` work on the local server's files, even while it is
 * stopped.
 */
import type { Command } from "commander";
import { resolve } from "node:path";
import type { ServerConfig } from "../../../adapters/config/server-config.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { openTls } from "../../../adapters/crypto/tls.ts";
import { KnownMachine, gatherFingerprint } from "../../../adapters/license/fingerprint.ts";
import {
  installedAuthority,
  installLicense,
  openLicenses,
  parseLicenseFile,
  requireSameAuthority,
  type InstalledLicenses,
  type LicenseEntry,
} from "../../../adapters/license/license-files.ts";
import { readAuthority } from "../../../adapters/license/license-work.ts";
import { requestClockTrust } from "../../../adapters/os/clock-trust.ts";
import { loadFile, loadText, makeFolder, secretFolderMode } from "../../../adapters/os/files.ts";
import { requireDisk } from "../../../adapters/os/data-disk.ts";
import { runningServer } from "../../../adapters/os/lockfile.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { ageText, countText } from "../../../adapters/wording/amount-text.ts";
import { timeAdvice, timeWarning } from "../../../adapters/wording/license-time.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { checkLicense } from "../../../core/rooms/fleet/license/license-checks.ts";
import { licenseLimitBytes, type License } from "../../../core/rooms/fleet/license/terms.ts";
import { machineFingerprint, type MachineFingerprint } from "../../../core/rooms/fleet/license/machine.ts";
import { refusalJson } from "../../admin-api/refusal-json.ts";
import type { RefusalJson } from "../../../adapters/status/json.ts";
import type { LicenseJson } from "../../admin-api/verbs/license.ts";
import {
  asMutation,
  attach,
  attachList,
  attachMutation,
  showOutcome,
  withExample,
  type DryRunFields,
  type MutationOptions,
} from "../actions.ts";
import type { MadeInFuture } from "../../../core/protocol/future.ts";
import { confirmRevocations, noteMadeInFuture, requireNoneInFuture } from "./trust-clock.ts";
import { addLicenseIssue } from "./license-issue.ts";
import { isForLocalServer, localConfig } from "./local-server.ts";
import type { CliHost } from "../host.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { reloadServer, requireServer, unreported } from "./reload-server.ts";

export interface Outputs {
  readonly "license status": {
    readonly mode: string;
    readonly authority: string | null;
    readonly authorityRefusal: RefusalJson | null;
    readonly inForce: { readonly id: string | null; readonly tier: string; readonly nodes: number } | null;
    readonly licences: readonly LicenseRow[];
  };
  readonly "license install": {
    readonly file: string;
    readonly id: string;
    readonly customer: string;
    readonly tier: string;
    readonly nodes: number;
    readonly expires: string;
  } & DryRunFields;
  readonly "license explain": Answer<"licence">["licence"];
  readonly "license update": {
    readonly pid: number;
    /** With --trust-clock: the tokens and invites that are revoked, and the pauses that get their lifetime anew. */
    readonly madeInFuture?: readonly MadeInFuture[];
  } & DryRunFields;
  readonly "license fingerprint": { readonly fingerprint: string };
}

const pemLimitBytes = 256 * 1_024;

export function addLicenseCommands(root: Command, host: CliHost): void {
  const group = root
    .command("license")
    .description("Licenses of the local server. Whoever runs a spanner issues them, with vigolicense.");
  withExample(group, "vigocli license fingerprint > east.fingerprint", "vigocli license install east.lic");
  const status = group
    .command("status")
    .description("All installed licenses, the one in force, and why others are not. Exit 4 when none is valid.");
  withExample(status, "vigocli license status -o wide");
  attachList(status, host, showStatus);
  const install = group
    .command("install")
    .description("Install a license file, if it is good here.")
    .argument("<file>")
    .option("--authority <file>", "also install this authority.pub, which the first license needs");
  withExample(
    install,
    "vigocli license install east.lic --authority authority.pub",
    "vigocli license install east.lic",
  );
  attachMutation<InstallOptions>(install, host, installFile);
  addLicenseIssue(group, host);
  addLicenseCounts(group, host);
  const fingerprint = group
    .command("fingerprint")
    .description("The fingerprint that a license is bound to: safe to mail. Makes the TLS CA when there is none yet.");
  withExample(fingerprint, "vigocli license fingerprint > east.fingerprint");
  attach(fingerprint, host, async (session) => {
    const text = await fingerprintOf(session);
    if (session.format === "json" || session.format === "yaml" || session.format === "jsonl") {
      return session.showFacts([], { fingerprint: text }, text);
    }
    host.out(`${text}\n`);
  });
}

async function fingerprintOf(session: Session): Promise<string> {
  const { options, host } = session;
  if (isForLocalServer(options, host)) return localFingerprint(session, localConfig(options, host));
  const { fingerprint } = await session.ask("license-fingerprint", {});
  session.note(`This is the fingerprint of ${options.server ?? ""}.`);
  return fingerprint;
}

/** The fingerprint that a new license of the local server is bound to. */
export async function localFingerprint(session: Session, config: ServerConfig): Promise<string> {
  return machineFingerprint(gatherFingerprint({ caPem: await openCa(config, session.host, session) }));
}

/** The certificate of the server's CA, which is part of the fingerprint. Before the first start it is made here. */
async function openCa(config: ServerConfig, host: CliHost, session: Session): Promise<string> {
  const existing = loadText(config.tls.caFile, pemLimitBytes);
  if (existing !== undefined) return existing;
  requireDisk(config.dataDir);
  makeFolder(config.dataDir, secretFolderMode);
  const options = { hostname: config.hostname, sans: config.tlsSans, nowMs: host.nowMs() };
  const { caPem, notes } = await openTls(config.tls, options);
  for (const note of notes) session.note(note);
  return caPem;
}

/** All fingerprints of this machine; none when a part is missing, such as the CA before the first start. */
function machinesOf(config: ServerConfig): readonly MachineFingerprint[] {
  const caPem = loadText(config.tls.caFile, pemLimitBytes);
  return caPem === undefined ? [] : new KnownMachine().fingerprints({ caPem });
}

/** All licenses of the local server, judged now. */
export function readLicenses(config: ServerConfig, nowMs: number): InstalledLicenses {
  const { dataDir, mode } = config;
  return openLicenses({ dataDir, signatures: createEd25519(), machines: machinesOf(config), nowMs, mode });
}

/** The time to judge licenses by: this host's clock, unless the running server warns that it uses another time. */
async function timeOf(session: Session, { dataDir }: ServerConfig): Promise<{ nowMs: number; warning: string | null }> {
  const answer = runningServer(dataDir) === null ? null : await session.ask("licence", {}).catch(refusalIn);
  if (answer === null || "code" in answer) return { nowMs: session.host.nowMs(), warning: null };
  const { licence: license } = answer;
  const warning = timeWarning(license);
  return { nowMs: warning === null ? session.host.nowMs() : license.nowMs, warning };
}

async function showStatus(session: Session): Promise<void> {
  const { host } = session;
  const config = localConfig(session.options, host);
  const { nowMs, warning } = await timeOf(session, config);
  const installed = readLicenses(config, nowMs);
  const { inForce, entries, authority, authorityRefusal } = installed;
  const used = inForce.ok ? inForce.value.license : null;
  session.show({
    rows: entries.map((entry) => rowOf(entry, used)),
    columns,
    nameOf: ({ id, file }) => (id === "" ? file : id),
    json: (licenses): Outputs["license status"] => ({
      mode: config.mode,
      authority,
      authorityRefusal: authorityRefusal === null ? null : refusalJson(authorityRefusal),
      inForce: inForce.ok ? { id: used?.id ?? null, tier: inForce.value.tier, nodes: inForce.value.nodes } : null,
      licences: licenses,
    }),
    heading: [
      ["mode", config.mode],
      ["authority", authority ?? authorityRefusal?.message ?? "none installed (license/authority.pub)"],
      ["in force", inForceText(installed, nowMs)],
      ...(warning === null ? [] : [["time", `${warning}. Next: ${timeAdvice}`] as const]),
    ],
  });
  if (!inForce.ok) throw new Refused(inForce.refusal);
}

function inForceText({ inForce }: InstalledLicenses, nowMs: number): string {
  if (!inForce.ok) return "none";
  const { license, tier, nodes, expiresMs } = inForce.value;
  const until = expiresMs === null ? "" : ` until ${wallText(expiresMs)}${nowMs < expiresMs ? "" : " (expired)"}`;
  return `${license?.id ?? "built in"}: ${tier}, ${countText(nodes, "node")}${until}`;
}

interface LicenseRow {
  readonly file: string;
  readonly id: string;
  readonly customer: string;
  readonly tier: string;
  readonly nodes: number | null;
  readonly expires: string;
  readonly state: "in force" | "good" | "not good" | "unreadable";
  /** What is wrong, or what the checks say. */
  readonly says: string;
}

const columns: readonly Column<LicenseRow>[] = [
  { name: "FILE", of: ({ file }) => file },
  { name: "ID", of: ({ id }) => id },
  { name: "TIER", of: ({ tier }) => tier },
  { name: "NODES", of: ({ nodes }) => String(nodes ?? "-"), sortKey: ({ nodes }) => nodes },
  { name: "EXPIRES", of: ({ expires }) => expires },
  {
    name: "STATE",
    of: ({ state }) => state,
    tone: ({ state }) => (state === "in force" ? "good" : state === "good" ? "quiet" : "bad"),
  },
  { name: "CUSTOMER", wide: true, of: ({ customer }) => customer },
  { name: "SAYS", of: ({ says }) => says },
];

function rowOf({ file, verdict }: LicenseEntry, used: License | null): LicenseRow {
  if (!verdict.ok) {
    const { message } = verdict.refusal;
    return { file, id: "", customer: "", tier: "", nodes: null, expires: "", state: "unreadable", says: message };
  }
  const { license, checks, canStart } = verdict.value;
  const failed = checks.filter(({ passed }) => !passed).map(({ says }) => says);
  return {
    file,
    id: license.id,
    customer: license.customer,
    tier: license.tier,
    nodes: license.nodes,
    expires: wallText(license.expiresMs),
    state: license === used ? "in force" : canStart ? "good" : "not good",
    says: failed.length === 0 ? "all checks passed" : failed.join(" "),
  };
}

interface InstallOptions extends MutationOptions {
  readonly authority?: string;
}

function installFile(session: Session, { dryRun, authority }: InstallOptions, [file = ""]: readonly string[]): void {
  const { host } = session;
  const config = localConfig(session.options, host);
  const path = resolve(host.workingFolder, file);
  const bytes = loadFile(path, licenseLimitBytes);
  if (bytes === undefined) {
    throw new Refused({
      code: "FILE_MISSING",
      message: "There is no such file.",
      value: path,
      next: "vigocli license install FILE",
    });
  }
  const license = parseLicenseFile(bytes);
  if (!license.ok) throw new Refused({ ...license.refusal, value: path });
  requireUsable(license.value, authority, config, host);
  const name = dryRun
    ? `${license.value.id}.lic`
    : installLicense(config.dataDir, license.value, authority !== undefined);
  const { id, customer, tier, nodes, expiresMs } = license.value;
  const expires = wallText(expiresMs);
  showOutcome(session, {
    would: `install license ${id}`,
    done: `License ${id} is installed.`,
    facts: [
      ["file", `license/${name}`],
      ["id", id],
      ["customer", customer],
      ["tier", tier],
      ["nodes", String(nodes)],
      ["expires", expires],
    ],
    json: { file: name, id, customer, tier, nodes, expires },
    name: id,
  });
  if (!dryRun) session.note("To load the license into a running server, run vigocli license update");
}

/** Refuses a license with which this server could not start: once installed, it might hide a valid older one. */
function requireUsable(license: License, authorityFile: string | undefined, config: ServerConfig, host: CliHost): void {
  const signatures = createEd25519();
  const given =
    authorityFile === undefined ? null : readAuthority(resolve(host.workingFolder, authorityFile), signatures);
  if (given !== null) requireSameAuthority(config.dataDir, given, signatures);
  const authority = given ?? installedAuthority(config.dataDir, signatures);
  const { mode } = config;
  const verify = signatures.verify.bind(signatures);
  const bench = { authority, verify, machines: machinesOf(config), nowMs: host.nowMs(), mode };
  const { checks, canStart } = checkLicense(license, bench);
  if (canStart) return;
  const failed = checks.filter(({ passed }) => !passed).map(({ says }) => says);
  const message = `The license is not valid on this server. ${failed.join(" ")}`;
  const forThis =
    "run `vigocli license fingerprint`, " +
    "then issue a license for that fingerprint with your authority key (see vigolicense issue --help)";
  const next = authority === null ? "add --authority authority.pub, the file that vigolicense keygen printed" : forThis;
  throw new Refused({ code: "LICENSE_REFUSED", message, value: license.id, next });
}

/* `license explain` shows the count of a running server; `license update` makes the local one read its files again. */

const countColumns: readonly Column<LicenseJson["bolts"][number]>[] = [
  { name: "BOLT", of: ({ name }) => name },
  {
    name: "ENVOYS",
    of: ({ envoys, ageMs }) => (ageMs === null ? "?" : String(envoys)),
    sortKey: ({ envoys }) => envoys,
  },
  { name: "WEIGHED", of: ({ weighed }) => String(weighed), sortKey: ({ weighed }) => weighed },
  { name: "LIMIT", of: ({ limit }) => String(limit), sortKey: ({ limit }) => limit },
  { name: "AGE", of: ({ ageMs }) => (ageMs === null ? "-" : ageText(ageMs)), sortKey: ({ ageMs }) => ageMs },
  { name: "WHY", of: ({ why }) => why },
];

function addLicenseCounts(group: Command, host: CliHost): void {
  const explain = group
    .command("explain")
    .description("What counts against the license of a running server, bolt by bolt, and what follows for new envoys.");
  withExample(explain, "vigocli license explain", "vigocli license explain -o json");
  attachList(explain, host, showCount);
  const update = asMutation(
    group.command("update").description("Have the server on this host read licenses, TLS and server.yaml again."),
  );
  update.option(
    "--trust-clock",
    "the clock of this host is right; revokes what the server has made at a later time",
    false,
  );
  withExample(update, "vigocli license update", "vigocli license update --trust-clock");
  attach<UpdateOptions>(update, host, updateLocal);
}

interface UpdateOptions extends MutationOptions {
  readonly trustClock: boolean;
}

async function showCount(session: Session): Promise<void> {
  const { licence: license } = await session.ask("licence", {});
  const { mode, id, nodes, expiresMs, counted, expected, stage, why, blockedAtMs } = license;
  const until = expiresMs === null ? "" : ` until ${wallText(expiresMs)}`;
  const time = timeWarning(license);
  session.show({
    rows: license.bolts,
    columns: countColumns,
    nameOf: ({ name }) => name,
    json: (bolts) => ({ ...license, bolts }),
    heading: [
      ["license", `${id ?? "built in"}: ${countText(nodes, "node")}${until}`],
      ["counts", mode === "local" ? "own envoys (license.mode: local)" : "all bolts (license.mode: aggregate)"],
      ["sum", `${counted} of ${nodes}`],
      ...(expected === 0 ? [] : [["expected", expectedText(expected)] as const]),
      ["stage", `${stage}: ${why}`],
      ...(time === null ? [] : [["time", `${time}. Next: ${timeAdvice}`] as const]),
      ...(blockedAtMs === null
        ? []
        : [["new envoys until", wallText(Math.min(blockedAtMs, expiresMs ?? Infinity))] as const]),
    ],
  });
}

function expectedText(count: number): string {
  return (
    `${countText(count, "envoy")} counted in addition: just enrolled, moving or unserved. ` +
    "For a list, run vigocli envoys expected"
  );
}

async function updateLocal(session: Session, { dryRun, trustClock }: UpdateOptions): Promise<void> {
  const { dataDir } = localConfig(session.options, session.host);
  let pid = requireServer(dataDir);
  const clock = wallText(session.host.nowMs());
  const madeInFuture = trustClock ? await noteMadeInFuture(session) : [];
  if (trustClock) {
    // A server judges licenses by the latest time it has seen, so a clock that was once ahead ends them early.
    // --trust-clock makes the server forget that later time.
    const question = `Is it ${clock} now, as the clock shows? Licenses and tokens that expired early become valid again.`;
    await session.confirm(question, dryRun, "This turns the time of the server back");
    // The server may have stopped while the question was open, and its process id may be another's by now.
    pid = requireServer(dataDir);
    if (!dryRun) requestClockTrust(dataDir);
  }
  const outcome = dryRun ? "" : await reloadLicense(session, pid);
  if (!dryRun && madeInFuture.length > 0) {
    await requireNoneInFuture(session);
    await confirmRevocations(session, madeInFuture);
  }
  const taking = trustClock ? ` and take ${clock} for the time` : "";
  const takes = trustClock ? ` and takes ${clock} for the time` : "";
  showOutcome(session, {
    would: `have process ${pid} read its files again${taking}`,
    done: `Process ${pid} reads its files again${takes}. ${outcome}`,
    facts: [["process", String(pid)]],
    json: { pid, ...(trustClock && { madeInFuture }) },
    name: String(pid),
  });
}

async function reloadLicense(session: Session, pid: number): Promise<string> {
  if (!(await reloadServer(session, pid))) return unreported;
  const { id, nodes, stage, why } = (await session.ask("licence", {})).licence;
  const inForce = `${id === null ? "The free tier" : `License ${id}`} is in force: ${countText(nodes, "node")}.`;
  return stage === "within" ? inForce : `${inForce} ${why}`;
}
