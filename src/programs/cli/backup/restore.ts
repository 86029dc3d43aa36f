/** `backup verify` and `backup restore`. Both unpack and check a backup; a restore then puts it in place. */
import { randomUUID } from "node:crypto";
import { chownSync, lchownSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Archive, Manifest } from "../../../adapters/backup/archive.ts";
import { damaged } from "../../../adapters/backup/frames.ts";
import { loadLastBackups, saveLastBackups } from "../../../adapters/backup/last-backups.ts";
import { leaveRestoreNotice } from "../../../adapters/backup/restore-notice.ts";
import { isRestoring, namesInUse, nextAside, requireMovable, swapIn } from "../../../adapters/backup/swap.ts";
import { checkUnpacked, unpack, type Checked } from "../../../adapters/backup/unpack.ts";
import { recordUnedited } from "../../../adapters/config/claim-record.ts";
import { loadMemberMarker } from "../../../adapters/config/member-marker.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { pinOf } from "../../../adapters/crypto/pin.ts";
import { KnownMachine } from "../../../adapters/license/fingerprint.ts";
import { openLicenses } from "../../../adapters/license/license-files.ts";
import { requireDisk } from "../../../adapters/os/data-disk.ts";
import { makeFolder, openFileMode, saveFile, secretFolderMode } from "../../../adapters/os/files.ts";
import type { DataDirLock } from "../../../adapters/os/lockfile.ts";
import { asRefusal, Refused } from "../../../adapters/os/refused.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { AdminClient } from "../../admin-api/client.ts";
import { showOutcome } from "../actions.ts";
import { requireLocalServer } from "../server/local-server.ts";
import { refusalIn, type Session } from "../session.ts";
import {
  existingFile,
  openNamedBackup,
  openFolderMode,
  reportOf,
  takeDataDir,
  withScratch,
  type BackupJson,
  type PassphraseOptions,
} from "./backup-file.ts";
import { destinationOf, ownDestination, textForTls, type Destination, type RestoreOptions } from "./destination.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import { hasPeers, isOfServer, keepOut, noteKeptOut, type KeptOut } from "./kept-out.ts";

export type VerifiedJson = BackupJson & Checked;

export interface RestoredJson extends VerifiedJson, KeptOut {
  readonly dataDir: string;
  readonly configFile: string;
  readonly owner: string;
  /** Where the previous data and server.yaml were moved; null when there were none. */
  readonly keptIn: string | null;
  /** The present server.yaml stays, in place of the backup's. */
  readonly keepsConfig: boolean;
  /** No license of the backup is good on this machine. */
  readonly needsLicense: boolean;
}

interface Backup extends Archive {
  readonly file: string;
}

export interface Unpacked {
  readonly folder: string;
  readonly pin: string;
  readonly facts: readonly HeadingLine[];
  readonly json: VerifiedJson;
}

const probeMs = 5_000;

export async function verifyBackup(session: Session, file: string, options: PassphraseOptions): Promise<void> {
  const backup = await open(session, file, options);
  const folder = temporaryFolder();
  const { facts, json } = await withScratch(folder, () => unpackChecked(session, backup, folder));
  session.showFacts(facts, json, backup.file);
  session.note("The backup is complete, and its key and database can be opened.");
}

/**
 * Makes this machine the server of the backup. The backup is unpacked into a scratch folder and checked; only then is
 * the present data set aside and the unpacked data moved into the data directory. A dry run stops before that step.
 */
export async function restoreBackup(session: Session, file: string, options: RestoreOptions): Promise<void> {
  // Only --server can make this a command for another server. A saved login is ignored, although it is the default on a
  // machine that has no server of its own yet.
  requireLocalServer({ ...session.options, server: session.namedServer }, session.host);
  const backup = await open(session, file, options);
  let lock: DataDirLock | null = null;
  try {
    const planned = destinationOf(session, backup.manifest, options);
    const { dataDir } = planned.config;
    requireDisk(dataDir);
    requireMovable(dataDir);
    if (!options.dryRun) lock = takeDataDir(dataDir);
    const isReplacing = checkInUse(planned, options);
    const folder = options.dryRun ? temporaryFolder() : join(dataDir, ".restore");
    await withScratch(folder, async () => {
      const unpacked = await unpackChecked(session, backup, folder);
      if (!options.force && !options.dryRun) await requireOriginalGone(backup.manifest, unpacked.pin);
      const question = `Replace the server in ${dataDir} with this backup of server ${backup.manifest.name}?`;
      const { createdMs } = backup.manifest;
      const kept = await keepOut({ folder, key: unpacked.json.key, createdMs, dataDir, nowMs: session.host.nowMs() });
      const isOwn = await isOfServer(dataDir, unpacked.json.key);
      const destination = (isOwn ? ownDestination(session, backup.manifest, options) : null) ?? planned;
      noteKeptOut(session, kept, folder, createdMs);
      noteConfig(session, destination, backup.manifest, isOwn);
      if (backup.manifest.isRegular === true) keepWatching(session, dataDir, folder);
      if (isReplacing) warnOfOtherServer(session, dataDir, unpacked.json);
      if (isReplacing) await session.confirm(question, options.dryRun, "This replaces the server of this machine");
      leaveRestoreNotice(folder, `the backup of ${wallText(createdMs)}`, session.host.nowMs());
      // Without peers, a kept server.yaml is all that is left of a later claim.
      const { config, keepsConfig } = destination;
      if (config.mode === "spanner" && (hasPeers(folder) || !keepsConfig) && loadMemberMarker(folder) !== null)
        recordUnedited(folder, config);
      finish(session, unpacked, destination, kept, options.dryRun);
    });
    if (!options.dryRun) session.note(nextStep(backup.manifest, planned));
  } catch (caught) {
    throw asRefusal((caught as NodeJS.ErrnoException).path ?? backup.file, caught);
  } finally {
    lock?.release();
  }
}

function noteConfig(
  session: Session,
  { keepsConfig, oldText, text }: Destination,
  backup: Manifest,
  isOwn: boolean,
): void {
  if (keepsConfig && text !== backup.config)
    session.note("The restore keeps the present server.yaml, which differs from that of the backup.");
  else if (isOwn && oldText !== undefined && oldText !== text && !keepsConfig)
    session.complain(
      "Warning: the present server.yaml is not valid for this backup, so the backup's replaces it. Repeat any later changes, such as narrower rights.",
    );
}

/** Has the check `backup` expect further backups, also on a host that lacks the timer's passphrase (BK-107). */
function keepWatching(session: Session, dataDir: string, unpacked: string): void {
  const last = loadLastBackups(dataDir);
  if (last.isRegular) return;
  saveLastBackups(unpacked, { ...last, isRegular: true });
  session.note("This server had regular backups, so the check `backup` goes on expecting them.");
}

/** The question is the same on the empty server of a new installation, so it does not show a wrong host. */
function warnOfOtherServer(session: Session, dataDir: string, { key, name }: VerifiedJson): void {
  const present = loadMemberMarker(dataDir);
  if (present?.was !== "member" || present.key === key) return;
  session.complain(
    `Warning: the server on this host is a member of a spanner or pair, and has a different key than this backup of ${name}. Check that this is the right host.`,
  );
}

async function open(session: Session, name: string, options: PassphraseOptions): Promise<Backup> {
  const file = existingFile(session, name);
  return { file, ...(await openNamedBackup(session, file, options)) };
}

export function temporaryFolder(): string {
  return join(tmpdir(), `vigo-backup-${randomUUID()}`);
}

async function unpackChecked(session: Session, backup: Backup, folder: string): Promise<Unpacked> {
  // A killed restore may have left the folder behind.
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { mode: secretFolderMode });
  const { facts, json } = reportOf(session, backup.file, backup.manifest, await unpack(backup, folder));
  return checkUnpackedBackup(session, folder, { facts, json });
}

/** Rejects with `Refused` when no server could be restored from the folder; warns of policy files that it lacks. */
export async function checkUnpackedBackup(
  session: Session,
  folder: string,
  { facts, json }: ReturnType<typeof reportOf>,
): Promise<Unpacked> {
  const checked = await checkUnpacked(folder);
  for (const digest of checked.damagedFiles)
    session.note(
      `Warning: policy file ${digest} was damaged or missing on the server; publishing it again brings it back.`,
    );
  // Both certificates are read in order to check them; only the pin of the server's own is needed.
  const [pin = ""] = ["cert", "ca"].map((name) => pinIn(folder, name));
  const more = (["key", "envoys", "policies"] as const).map((name) => [name, String(checked[name])] as const);
  return { folder, pin, facts: [...facts, ...more], json: { ...json, ...checked } };
}

function pinIn(folder: string, name: string): string {
  try {
    return pinOf(readFileSync(join(folder, "tls", name), "utf8"));
  } catch {
    throw damaged(`tls/${name} holds no certificate`);
  }
}

/** Whether the restore replaces data or a server.yaml, which needs confirmation. Throws `Refused` without --replace. */
function checkInUse({ config: { dataDir }, configFile, oldText, text }: Destination, options: RestoreOptions): boolean {
  const names = namesInUse(dataDir);
  const hasOtherConfig = oldText !== undefined && oldText !== text && !options.keepConfig;
  // An interrupted restore was confirmed already, and is finished without another question.
  if (isRestoring(dataDir) || (names.length === 0 && !hasOtherConfig)) return false;
  if (options.replace) return true;
  const isOfData = names.length > 0;
  throw new Refused({
    code: "RESTORE_OVER_DATA",
    message: isOfData
      ? `The data directory is not empty: it holds ${names.join(", ")}.`
      : "A different server.yaml already exists.",
    value: isOfData ? dataDir : configFile,
    next: isOfData
      ? "add --replace to move the existing data aside, or choose another --data-dir"
      : "add --replace to move the existing file aside, or --keep-config to use it",
  });
}

/**
 * Throws `Refused` if the server that was backed up still answers at its address with its TLS key. The original and the
 * copy would have one key, and would each serve the same machines.
 */
async function requireOriginalGone({ url }: Manifest, pin: string): Promise<void> {
  try {
    await new AdminClient({ server: url, trust: { pin }, token: "none", timeoutMs: probeMs }).get("/healthz");
  } catch (caught) {
    // No answer is the good case. refusalIn is called only to throw unexpected errors again.
    return void refusalIn(caught);
  }
  const message =
    "The server that this backup came from is still running. A restored copy must never run at the same time.";
  const next =
    "stop vigosrv at that address first. Or add --force, and start the copy only after the original is permanently off";
  throw new Refused({ code: "ORIGINAL_RUNNING", message, value: url, next });
}

/** Moves the unpacked backup into place, unless this is a dry run, and prints the outcome with its warnings. */
function finish(
  session: Session,
  unpacked: Unpacked,
  destination: Destination,
  kept: KeptOut,
  isDryRun: boolean,
): void {
  const { configFile, config, owner, oldText } = destination;
  const { dataDir, mode } = config;
  const text = textForTls(destination, unpacked.folder);
  const aside = nextAside(dataDir);
  const keptIn = namesInUse(dataDir).length > 0 || (oldText ?? text) !== text ? aside : null;
  const needsLicense = lacksLicense(unpacked.folder, mode, session.host.nowMs());
  if (!isDryRun) putInPlace(unpacked.folder, { ...destination, text }, aside);
  const json: RestoredJson = {
    ...unpacked.json,
    dataDir,
    configFile,
    owner: owner.name,
    keptIn,
    keepsConfig: destination.keepsConfig,
    needsLicense,
    ...kept,
  };
  const places = { data: dataDir, config: configFile, owner: owner.name, "old data": keptIn ?? "-" };
  showOutcome(session, {
    would: `restore ${json.name} into ${dataDir}`,
    done: `Server ${json.name} is restored.`,
    facts: [...unpacked.facts, ...Object.entries(places)],
    json,
    name: json.name,
  });
  if (text !== destination.text)
    session.note(`Warning: the TLS files go to ${join(dataDir, "tls")}, so server.tls is emptied in server.yaml.`);
  if (!needsLicense) return;
  const effect = mode === "spanner" ? "will not start" : "runs on the free tier";
  session.complain(`Warning: no license in the backup is valid on this machine. Without one, the server ${effect}.`);
  const prepare = `vigocli spanner prepare --spanner-id ${quoted(config.spannerId)} --authority-key authority.key`;
  session.note(
    mode === "spanner"
      ? "Before you start the server, fetch the authority.key that issued the other bolts' licenses, " +
          `and run: ${prepare}`
      : `As the user ${owner.name}, run vigocli license fingerprint, have a license issued for that fingerprint, then run vigocli license install FILE`,
  );
}

/** Whether the server could not start here, or would fall back to the free tier although the backup has licenses. */
function lacksLicense(dataDir: string, mode: "standalone" | "spanner", nowMs: number): boolean {
  const machines = new KnownMachine().fingerprints({ caPem: readFileSync(join(dataDir, "tls", "ca"), "utf8") });
  const { inForce, entries } = openLicenses({ dataDir, signatures: createEd25519(), machines, nowMs, mode });
  return !inForce.ok || (inForce.value.license === null && entries.length > 0);
}

/** Gives the unpacked files to the server's user and swaps them in. The old data and server.yaml go to `aside`. */
function putInPlace(unpacked: string, { config, configFile, oldText, text, owner }: Destination, aside: string): void {
  const { dataDir } = config;
  const isRoot = process.geteuid?.() === 0;
  for (const name of isRoot ? readdirSync(unpacked, { recursive: true, encoding: "utf8" }) : [])
    lchownSync(join(unpacked, name), owner.uid, owner.gid);
  const writeConfig = (): void => {
    if (oldText === text) return;
    if (oldText !== undefined) {
      makeFolder(aside, secretFolderMode);
      saveFile(join(aside, "server.yaml"), readFileSync(configFile), openFileMode);
    }
    makeFolder(dirname(configFile), openFolderMode);
    saveFile(configFile, Buffer.from(text), openFileMode);
  };
  // The owner is set before the swap, so that a repeated restore finds it.
  if (isRoot) chownSync(dataDir, owner.uid, owner.gid);
  swapIn({ dataDir, unpacked, aside, finish: writeConfig });
}

function nextStep({ url, spannerId }: Manifest, { configFile, owner }: Destination): string {
  const where =
    spannerId === null
      ? `Agents expect this server at ${new URL(url).hostname}.`
      : "The server catches up as soon as it reaches another bolt. " +
        "Run `vigocli config pull` before you publish from this server.";
  return `Next: start the service (or run \`vigosrv --config ${quoted(configFile)}\` as user ${owner.name}). ${where}`;
}
