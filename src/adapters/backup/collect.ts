/** Collects the contents of a backup: everything that a server cannot make again. */
import { closeSync, existsSync, lstatSync, openSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { listenText } from "../config/listen.ts";
import type { ServerConfig } from "../config/server-config.ts";
import { chunksOf } from "../os/file-chunks.ts";
import { findUser } from "../os/group-members.ts";
import { NotPlain, openPlainFile } from "../os/plain-file.ts";
import { Refused, storageRefusal, systemCode } from "../os/refused.ts";
import { parts, tlsNames, writeArchive, type Entry, type Manifest } from "./archive.ts";
import { hasPassphrase, loadLastBackups } from "./last-backups.ts";
import { lossFiles } from "./losses.ts";
import { loadUserText } from "../os/user-text.ts";

const configBytes = 1_048_576;
/** The paths in `db/` that are backed up; the rest there is temporary. */
const ofDatabase = /^db(?:\/vigo\.db(?:-wal)?|\/files(?:\/[0-9a-f]{64})?)?$/u;

/** The archive of a server. `databaseFolder` is read as `db/`, and must not change meanwhile. Throws `Refused`. */
export function collect(config: ServerConfig, databaseFolder: string, nowMs: number): AsyncGenerator<Uint8Array> {
  function* entries(): Generator<Entry, void> {
    for (const part of parts) {
      if (part === "tls") yield* tlsEntries(config);
      else yield* entriesAt(part === "db" ? databaseFolder : join(config.dataDir, part), part, "");
    }
  }
  return writeArchive(manifestOf(config, nowMs), entries());
}

function manifestOf(config: ServerConfig, createdMs: number): Manifest {
  const { name, file, hostname, apiListen, advertise } = config;
  const text = file === null ? "" : loadUserText(file, configBytes);
  if (text === undefined) {
    const message = "The server.yaml that this server was started with is gone.";
    throw new Refused({ code: "BACKUP_FAILED", message, value: file ?? "", next: "put it back, then try again" });
  }
  const uid = String(statSync(config.dataDir).uid);
  const address = { host: advertise.api?.host ?? hostname, port: advertise.api?.port ?? apiListen.port };
  return {
    name,
    version: softwareVersion,
    createdMs,
    spannerId: config.mode === "spanner" ? config.spannerId : null,
    url: `https://${listenText(address)}`,
    user: findUser(uid)?.name ?? uid,
    config: text,
    isRegular: loadLastBackups(config.dataDir).isRegular || hasPassphrase(file),
  };
}

/** Links are followed, as the server follows them. */
function* tlsEntries({ tls }: ServerConfig): Generator<Entry, void> {
  yield { type: "folder", path: "tls", mode: 0 };
  for (const [setting, name] of tlsNames) {
    if (!existsSync(tls[setting])) continue;
    try {
      yield* fileEntry(`tls/${name}`, 0, openSync(tls[setting], "r"));
    } catch (caught) {
      throw storageRefusal(tls[setting], caught);
    }
  }
}

/** `root` may be a link to another disk; no link below it is followed. */
function* entriesAt(root: string, part: string, below: string): Generator<Entry, void> {
  const source = join(root, below);
  const path = join(part, below);
  if ((part === "db" && !ofDatabase.test(path)) || lossFiles.includes(path)) return;
  try {
    const status = below === "" ? statSync(source) : lstatSync(source);
    const mode = status.mode & 0o7777;
    if (!status.isDirectory()) return yield* fileEntry(path, mode, openPlainFile(root, below));
    const names = readdirSync(source).sort();
    yield { type: "folder", path, mode };
    for (const name of names) yield* entriesAt(root, part, join(below, name));
  } catch (caught) {
    const code = systemCode(caught);
    // Operators write in stacks/ under their own accounts, and what is published is in the database too.
    if (caught instanceof NotPlain || (part === "stacks" && code === "EACCES"))
      yield { type: "omitted", path, mode: 0 };
    else if (code !== "ENOENT") throw caught instanceof Refused ? caught : storageRefusal(source, caught);
  }
}

function* fileEntry(path: string, mode: number, descriptor: number): Generator<Entry, void> {
  try {
    yield { type: "file", path, mode, content: chunksOf(descriptor) };
  } finally {
    closeSync(descriptor);
  }
}
