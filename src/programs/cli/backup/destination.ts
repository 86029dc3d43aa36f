/**
 * For `vigocli backup restore`: decides into which directory the backup goes, which user will own it, and what its
 * server.yaml will say. Nothing here writes.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isMap, parseDocument } from "yaml";
import { parts, tlsNames, type Manifest } from "../../../adapters/backup/archive.ts";
import { findServerConfig } from "../../../adapters/config/find-config.ts";
import { readServerConfig, type ServerConfig } from "../../../adapters/config/server-config.ts";
import { loadText } from "../../../adapters/os/files.ts";
import { findUser, type User } from "../../../adapters/os/group-members.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { refusalOfProblems } from "../../../adapters/yaml/problem.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { configLimitBytes, configSources, localConfig } from "../server/local-server.ts";
import { badUsage, type Session } from "../session.ts";
import type { PassphraseOptions } from "./backup-file.ts";

export interface RestoreOptions extends PassphraseOptions {
  readonly replace: boolean;
  readonly keepConfig: boolean;
  readonly owner?: string;
  readonly force: boolean;
  readonly dryRun: boolean;
}

export interface Destination {
  readonly configFile: string;
  /** The current text of that file, and the text that it is to get. */
  readonly oldText: string | undefined;
  readonly text: string;
  /** Whether that is the present file, and not the backup's. */
  readonly keepsConfig: boolean;
  readonly config: ServerConfig;
  readonly owner: User;
}

const pemBytes = 262_144;

/** The data directory is that of --data-dir, else of the server.yaml that is here, else of the backup's. */
export function destinationOf(session: Session, manifest: Manifest, options: RestoreOptions): Destination {
  const { host, options: global } = session;
  const sources = configSources(global, host);
  const found = findServerConfig(sources);
  const named = global.dataDir === undefined ? undefined : resolve(host.workingFolder, global.dataDir);
  const configFile = named !== undefined && found.by === "default" ? join(named, "server.yaml") : found.path;
  // A file that is replaced may be damaged.
  const oldText = options.keepConfig ? sources.readText(configFile) : loadText(configFile, configLimitBytes);
  const given = options.keepConfig ? oldText : manifest.config;
  if (given === undefined) throw badUsage("There is no server.yaml to keep.", configFile, "name it with --config");
  const read = (text: string): ServerConfig => {
    const shown = options.keepConfig ? configFile : "server.yaml of the backup";
    const result = readServerConfig(text, shown, { hostname: host.hostname, folder: dirname(configFile) });
    if (result.ok) return result.config;
    throw new Refused({
      ...refusalOfProblems(result.problems),
      next: "write a valid server.yaml, and repeat the command with --keep-config",
    });
  };
  const dataDir =
    named ?? (oldText === undefined ? read(given) : localConfig({ ...global, server: undefined }, host)).dataDir;
  const text = read(given).dataDir === dataDir ? given : withServerKey(given, "data_dir", dataDir);
  const config = read(text);
  if (options.keepConfig && (config.mode === "spanner" ? config.spannerId : null) !== manifest.spannerId) {
    const message = "This server.yaml has a different spanner.mode or spanner_id than the backup.";
    throw new Refused({ code: "SPANNER_CHANGED", message, value: configFile, next: "leave out --keep-config" });
  }
  const owner = ownerOf(dataDir, options.owner, manifest.user);
  return { configFile, oldText, text, keepsConfig: options.keepConfig, config, owner };
}

/**
 * The destination over the server's own data. Its server.yaml stays, since it may have been narrowed after the backup
 * (BK-107). Null if that is missing, empty or invalid, or is of another spanner or data directory.
 */
export function ownDestination(session: Session, manifest: Manifest, options: RestoreOptions): Destination | null {
  try {
    const own = destinationOf(session, manifest, { ...options, keepConfig: true });
    return own.text === own.oldText && own.text.trim() !== "" ? own : null;
  } catch (caught) {
    if (caught instanceof Refused) return null;
    throw caught;
  }
}

/**
 * The text of server.yaml once the backup's TLS files are restored to `tls/` in the data directory. `server.tls` may
 * name other paths, but a restore writes no TLS files there. So that setting is emptied, unless those paths hold the
 * same files already and lie outside the `parts` of the data directory that the restore replaces.
 */
export function textForTls({ text, config }: Destination, unpacked: string): string {
  const isInPlace = tlsNames.every(([setting, name]) => {
    const path = config.tls[setting];
    if (path === join(config.dataDir, "tls", name)) return true;
    if (parts.some((part) => path.startsWith(`${join(config.dataDir, part)}/`))) return false;
    return loadText(path, pemBytes) === loadText(join(unpacked, "tls", name), pemBytes);
  });
  return isInPlace ? text : withServerKey(text, "tls", {});
}

/** Sets one key under `server` in the YAML text, and keeps its comments. */
function withServerKey(text: string, key: string, value: unknown): string {
  const document = parseDocument(text);
  if (!isMap(document.contents)) return `server:\n  ${key}: ${JSON.stringify(value)}\n`;
  if (!isMap(document.get("server"))) document.delete("server");
  document.setIn(["server", key], value);
  return document.toString();
}

/** Whether the folder is missing, or only made or mounted by root. Its owner then does not show who runs the server. */
function isBlank(dataDir: string): boolean {
  if (!existsSync(dataDir)) return true;
  const isOfNobody = (name: string): boolean => /^(?:lost\+found|lock\.\d+|\.restore|server\.yaml)$/u.test(name);
  return statSync(dataDir).uid === 0 && readdirSync(dataDir).every(isOfNobody);
}

/**
 * The user who is to own the restored server: the one of --owner (`asked`), else the owner of a data directory that is
 * in use. For a blank directory, root takes the user named in the backup (`former`), and anybody else themselves.
 */
function ownerOf(dataDir: string, asked: string | undefined, former: string): User {
  const self = process.geteuid?.() ?? 0;
  const wanted = asked ?? (!isBlank(dataDir) ? String(statSync(dataDir).uid) : self === 0 ? former : String(self));
  // Containers run as numbers without a name.
  const nameless = /^\d{1,9}$/u.test(wanted) ? { name: wanted, uid: Number(wanted), gid: Number(wanted) } : null;
  const owner = findUser(wanted) ?? nameless;
  if (owner === null) {
    const message = "The server's user does not exist on this machine.";
    const next = `choose another user with --owner, or run useradd --system ${quoted(wanted)}`;
    throw new Refused({ code: "USER_UNKNOWN", message, value: wanted, next });
  }
  if (self !== 0 && self !== owner.uid) {
    const message = `Only root can restore for another user (${owner.name}).`;
    throw new Refused({ code: "STORAGE_DENIED", message, value: dataDir, next: "run the same command as root" });
  }
  const folder = statSync(dataDir, { throwIfNoEntry: false });
  return folder?.uid === owner.uid ? { ...owner, gid: folder.gid } : owner;
}
