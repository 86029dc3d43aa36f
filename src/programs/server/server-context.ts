/**
 * Opens everything a server needs, in the order that finds mistakes first: data directory and its lock, file modes,
 * TLS, license, identity, database. After a refusal everything is closed again.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { loadMemberMarker, type MemberMarker } from "../../adapters/config/member-marker.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import type { SignatureScheme } from "../../core/driver/keys.ts";
import type { LicenseInForce } from "../../core/rooms/fleet/license/license-checks.ts";
import { machineFingerprint, type MachineFingerprint } from "../../core/rooms/fleet/license/machine.ts";
import { toHex } from "../../core/kernel/hex.ts";
import { boltIdOf, type BoltId } from "../../core/kernel/id.ts";
import type { StoreFailure } from "../../core/protocol/durable.ts";
import { openSqliteStore, type SqliteStore } from "../../adapters/sqlite/store.ts";
import { wallMs } from "../../adapters/os/clock.ts";

import { withWaysBack } from "../../adapters/backup/database-health.ts";
import { copySource, hasCopyNotice, leaveRestoreNotice } from "../../adapters/backup/restore-notice.ts";
import { requireRestored } from "../../adapters/backup/swap.ts";
import { openAdminToken } from "../../adapters/os/admin-token.ts";
import { missingDiskRefusal, requireDisk } from "../../adapters/os/data-disk.ts";
import { makeFolder, secretFolderMode } from "../../adapters/os/files.ts";
import { gatherFingerprint, type KnownMachine } from "../../adapters/license/fingerprint.ts";
import { SqliteCopies, adoptRestored } from "../../adapters/sqlite/copies.ts";
import { openIdentity, type Identity } from "../../adapters/crypto/identity.ts";
import { openLicenses, type InstalledLicenses } from "../../adapters/license/license-files.ts";
import { lockDataDirSoon, type DataDirLock } from "../../adapters/os/lockfile.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { finishRetiring, consumeFreshMarker } from "../../adapters/os/retire.ts";
import { Reserve } from "../../adapters/os/reserve.ts";
import { requireSecretModes, openMasterKey } from "../../adapters/os/secrets.ts";
import { openTls, type TlsMaterial } from "../../adapters/crypto/tls.ts";
import { dataDirRefusal } from "./data-dir-owner.ts";
import { readFormerState, withFormerState } from "./former-database.ts";
import { FileStore } from "./file-store.ts";
import { forgetLosses, judgeStart, tallyFile } from "../../adapters/backup/losses.ts";
import { loadTally } from "../../adapters/sqlite/tally.ts";
import type { Losses } from "../../adapters/store/lost-writes.ts";

/** The files, keys and settings of a running server. */
export interface ServerContext {
  readonly config: ServerConfig;
  readonly tls: TlsMaterial;
  readonly license: LicenseInForce;
  /** The license file in force; empty on the free tier. */
  readonly licenseFile: Uint8Array;
  /** Whether a better license is installed that waits for a part of this machine, such as a network interface. */
  readonly isLicenseAwaited: boolean;
  readonly machine: Pick<KnownMachine, "fingerprints">;
  readonly identity: Identity;
  /** The spanner that this key belonged to before this start, by `bolt/member.json`; null without such a record. */
  readonly marker: MemberMarker | null;
  readonly database: SqliteStore;
  /** What the disk was known to have lost at this start. */
  readonly losses: Losses;
  /** The database is its standby's copy, or lacks commits that were counted. */
  readonly mayLackWrites: boolean;
  readonly files: FileStore;
  readonly copies: SqliteCopies;
  /** The root-only token of local admins. */
  readonly adminToken: string;
  /** Whether the database had failed and could be opened again now. */
  hasRecovered(): Promise<boolean>;
  close(): Promise<void>;
}

/** Everything that `openServer` needs from its process. */
export interface OpenServerOptions {
  readonly config: ServerConfig;
  readonly signatures: SignatureScheme;
  readonly log: Log;
  /** The machine ids and addresses that this process has seen. */
  readonly machine: KnownMachine;
  readonly onCommitted: (tookMs: number, failure: StoreFailure | null) => void;
}

/** Stored by 0.2.0: no member marker. Without one, a lost database looks like a first start. */
const noDatabase =
  "this key has no database: if the server was in a spanner or had envoys, stop it, then vigocli backup restore";

/** Opens all of it. Throws `Refused`. */
export async function openServer(options: OpenServerOptions): Promise<ServerContext> {
  const { config, log } = options;
  requireDisk(config.dataDir);
  const missing = missingDiskRefusal(join(config.dataDir, "db"));
  // Only a warning: the server has run without this disk before, so the entry that names it may be outdated.
  if (missing !== null) log.warn(missing.message, { code: missing.code, next: missing.next });
  makeFolder(config.dataDir, secretFolderMode);
  const lock = await lockDataDirSoon(config.dataDir);
  try {
    return await openLocked(options, lock);
  } catch (caught) {
    lock.release();
    throw caught;
  }
}

async function openLocked(options: OpenServerOptions, lock: DataDirLock): Promise<ServerContext> {
  const { config, signatures, log, machine, onCommitted: reportCommit } = options;
  const { dataDir } = config;
  // A restore of a backup that was cut off has left only a part of the files.
  requireRestored(dataDir);
  requireSecretModes(dataDir);
  const retired = finishRetiring(dataDir);
  if (retired !== null)
    log.warn("the replacement of this server's key was finished; the old one is kept", { in: retired });
  const reserve = openReserve(dataDir, log);
  const tls = await openConfiguredTls(config);
  for (const note of tls.notes) log.info(note);
  const { license, isLicenseAwaited } = openLicense({ config, signatures, machine, caPem: tls.caPem, nowMs: wallMs() });
  const licenseFile = license.license?.file ?? new Uint8Array(0);
  const adminToken = openAdminToken(dataDir);
  const identity = openOwnIdentity(dataDir, signatures, log);
  const databaseFile = join(dataDir, "db", "vigo.db");
  makeFolder(join(dataDir, "db"), secretFolderMode);
  // A database that was taken back from the standby replaces the old one here. The old one is read first, because it
  // knows which version of the policy the stacks/ folder holds.
  const former = await readFormerState(databaseFile, signatures);
  // The standby's copy may lack the last moments, and is still the best that there is.
  if (existsSync(`${databaseFile}.restored`)) forgetLosses(dataDir);
  const isOnCopy = adoptRestored(databaseFile);
  if (isOnCopy) noteTakenBack(dataDir, log);
  const self = boltIdOf(identity.key.publicKey);
  const found = loadMemberMarker(dataDir);
  const marker = found?.key === self ? found : null;
  // A new key has no database yet. For any other key, a missing database has been lost.
  const isFresh = identity.wasMade || consumeFreshMarker(dataDir);
  if (!isFresh && marker === null && !existsSync(databaseFile)) log.warn(noDatabase, { key: self });
  const onCommitted = (tookMs: number, failure: StoreFailure | null): void => {
    if (failure === "full") giveUp(reserve, log);
    reportCommit(tookMs, failure);
  };
  const files = new FileStore(dataDir);
  const tally = { file: tallyFile(dataDir), isOwn: true };
  const opened = await openSqliteStore(databaseFile, { verifier: signatures, onCommitted, tally }).catch(
    (caught: unknown) => {
      throw caught instanceof Refused ? new Refused(withWaysBack(caught.refusal, config)) : caught;
    },
  );
  const { saved, losses, isBehind = false } = await judgeOrClose(opened, config, self);
  const database = withFormerState({ ...opened, saved }, former);
  const copies = new SqliteCopies({ folder: join(dataDir, "copies"), self, databaseFile, verifier: signatures });
  const close = async (): Promise<void> => {
    await copies.close();
    await files.settled();
    await database.close();
    lock.release();
  };
  const hasRecovered = async (): Promise<boolean> => {
    const { failure } = database.stats();
    if (failure === null || (failure === "full" && !hasRoom(reserve))) return false;
    return (await database.checkRecovery()) === null;
  };
  const licensed = { license, licenseFile, isLicenseAwaited, machine };
  return {
    config,
    tls,
    ...licensed,
    identity,
    marker,
    database,
    losses,
    mayLackWrites: isBehind || isOnCopy || hasCopyNotice(dataDir),
    files,
    copies,
    adminToken,
    hasRecovered,
    close,
  };
}

/** The copy may have filled the disk, which must not keep the server from starting. */
function noteTakenBack(dataDir: string, log: Log): void {
  log.warn("the database was taken back from the standby; any older one is vigo.db.previous");
  try {
    leaveRestoreNotice(dataDir, copySource, wallMs());
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    log.warn("the journal will have no entry of that", { code: caught.refusal.code });
  }
}

/** Checks that the database is this server's, and has all that was acknowledged. Closes it before it throws. */
async function judgeOrClose(
  database: SqliteStore,
  config: ServerConfig,
  self: BoltId,
): Promise<ReturnType<typeof judgeStart>> {
  try {
    const refusal = dataDirRefusal(config, self, database.saved);
    if (refusal !== null) throw new Refused(refusal);
    return judgeStart(config.dataDir, database, loadTally(tallyFile(config.dataDir)), wallMs());
  } catch (caught) {
    await database.close();
    throw caught;
  }
}

/** Space that is set aside for a full disk (T52); a server without it runs all the same. */
function openReserve(dataDir: string, log: Log): Reserve {
  const reserve = new Reserve(dataDir);
  if (!reserve.hold()) log.warn("the disk is nearly full; there is no room for a reserve", { dataDir });
  return reserve;
}

/** Whether there is room for the reserve and as much again: with less, the disk would soon be full once more. */
function hasRoom(reserve: Reserve): boolean {
  try {
    return reserve.hold();
  } catch (caught) {
    if (caught instanceof Refused) return false;
    throw caught;
  }
}

/** Frees the reserve after a commit failed on a full disk, because the shutdown and the next start need room. */
function giveUp(reserve: Reserve, log: Log): void {
  try {
    if (reserve.release()) log.warn("the disk is full; its reserve was given up");
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    log.error(caught.refusal.message, { code: caught.refusal.code });
  }
}

/** Opens the TLS files that the config names, and makes them at the first start. */
export function openConfiguredTls(config: ServerConfig, nowMs: number = wallMs()): Promise<TlsMaterial> {
  const { hostname, shortHostname, tlsSans } = config;
  const advertised = Object.values(config.advertise).map((address) => address?.host ?? null);
  const sans = [shortHostname, ...tlsSans, ...advertised].filter((name) => name !== null);
  return openTls(config.tls, { hostname, sans, nowMs });
}

function openOwnIdentity(dataDir: string, signatures: SignatureScheme, log: Log): Identity {
  const master = openMasterKey(dataDir);
  const identity = openIdentity(dataDir, master.bytes, signatures);
  if (identity.warning !== null) log.warn(identity.warning);
  if (identity.wasMade) log.info("this server made its identity", { key: toHex(identity.key.publicKey) });
  return identity;
}

/** The facts that installed licenses are judged by. */
export interface LicenseJudgingOptions {
  readonly config: Pick<ServerConfig, "dataDir" | "mode">;
  readonly signatures: SignatureScheme;
  readonly machine: ServerContext["machine"];
  readonly caPem: string;
  readonly nowMs: number;
}

export function judgeInstalledLicenses({
  config,
  signatures,
  machine,
  caPem,
  nowMs,
}: LicenseJudgingOptions): InstalledLicenses {
  const { dataDir, mode } = config;
  return openLicenses({ dataDir, signatures, machines: machine.fingerprints({ caPem }), nowMs, mode });
}

/**
 * The license in force. `LICENSE_REFUSED` names the failed check; a service manager need not try again.
 * `LICENSE_NOT_YET`: a part of the machine is missing that may appear later in the boot, so it should try again.
 */
function openLicense(options: LicenseJudgingOptions): Pick<ServerContext, "license" | "isLicenseAwaited"> {
  const { inForce, isAwaited } = judgeInstalledLicenses(options);
  if (inForce.ok) return { license: inForce.value, isLicenseAwaited: isAwaited };
  if (!isAwaited) throw new Refused(inForce.refusal);
  const next =
    "check the network card with `ip link` (systemd restarts vigosrv automatically). " +
    "If the card is gone, issue a new license for the output of vigocli license fingerprint";
  throw new Refused({ ...inForce.refusal, code: "LICENSE_NOT_YET", next });
}

/** The fingerprint for a new license of this machine, or null when a part of it cannot be found. */
export function fingerprintOf(caPem: string): MachineFingerprint | null {
  try {
    return machineFingerprint(gatherFingerprint({ caPem }));
  } catch (caught) {
    if (caught instanceof Refused) return null;
    throw caught;
  }
}
