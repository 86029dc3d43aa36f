/** Unpacks a backup into a private folder, and checks that a server could start from it. */
import { chmodSync, existsSync, mkdirSync, readdirSync } from "node:fs";
import { open, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { hasTrait } from "../../core/kernel/errors/catalog.ts";
import { toHex } from "../../core/kernel/hex.ts";
import { loadMemberMarker } from "../config/member-marker.ts";
import { createEd25519 } from "../crypto/ed25519.ts";
import { hasIdentity, openIdentity } from "../crypto/identity.ts";
import { digestOfOpen, openFileMode, secretFileMode, secretFolderMode, syncFolder } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import { openMasterKey } from "../os/secrets.ts";
import type { Archive, Contents, Entry } from "./archive.ts";
import { loadCopyOf } from "./database-health.ts";
import { damaged } from "./frames.ts";
import { filesNamedBy } from "./kept-removals.ts";

/** The folder must be empty. All is on disk when this resolves. Rejects with `Refused`, or the system's error. */
export async function unpack(archive: Archive, folder: string): Promise<Contents> {
  const folders = new Set([folder]);
  const contents = await archive.read(async (entry) => {
    if (entry.type === "omitted") return;
    const path = join(folder, entry.path);
    if (!folders.has(dirname(path)) || existsSync(path)) throw damaged("an entry is out of place");
    if (entry.type === "folder") {
      mkdirSync(path);
      folders.add(path);
    } else await writeFile(path, entry.content, { flag: "wx", flush: true });
    chmodSync(path, modeOf(entry));
  });
  folders.forEach((each) => syncFolder(each));
  return contents;
}

/** Only stacks/ keeps its own modes, which may share it with a group. */
function modeOf({ type, path, mode }: Entry): number {
  const least = type === "folder" ? secretFolderMode : secretFileMode;
  if (/^stacks(?:\/|$)/u.test(path)) return least | (mode & (type === "folder" ? 0o2775 : 0o775));
  return type === "file" && /^(?:license\/.*\.(?:lic|pub)|tls\/cert|tls\/ca)$/u.test(path) ? openFileMode : least;
}

export interface Checked {
  /** The bolt's public key. */
  readonly key: string;
  readonly envoys: number;
  /** The number of policy versions. */
  readonly policies: number;
  /** Digests of policy files that the server's disk had damaged or lost; a server fetches or imports them again. */
  readonly damagedFiles: readonly string[];
}

/**
 * Opens key and database as a start does. Rejects with `Refused`: BACKUP_DAMAGED, whose cause is the refusal of that
 * start if there is one; BACKUP_NEWER; storage.
 */
export async function checkUnpacked(folder: string): Promise<Checked> {
  const missing = ["db/vigo.db", "tls/cert", "tls/key", "tls/ca"].find((path) => !existsSync(join(folder, path)));
  if (missing !== undefined || !hasIdentity(folder)) throw damaged(`it lacks ${missing ?? "the server's key"}`);
  try {
    const { key } = openIdentity(folder, openMasterKey(folder).bytes, createEd25519());
    const saved = await loadCopyOf(join(folder, "db"), join(folder, "check"));
    // The member marker says that this key has been in a spanner, so a database without rows is not the one it had.
    if (saved.rows.length === 0 && loadMemberMarker(folder)?.key === toHex(key.publicKey))
      throw new Refused({ code: "DATABASE_LOST", message: "This server has lost its database." });
    const files = join(folder, "db", "files");
    const named = filesNamedBy(saved.policies.map((one) => ({ type: "policy", ...one })));
    const absent = new Set(named.filter((digest) => !existsSync(join(files, digest))));
    const served = saved.envoys.filter(({ record }) => record.state.type === "held");
    const damagedFiles = [...(await findDamaged(files)), ...absent];
    return { key: toHex(key.publicKey), envoys: served.length, policies: saved.policies.length, damagedFiles };
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    const { code, message } = caught.refusal;
    if (hasTrait(code, "storage")) throw new Refused(caught.refusal);
    if (code === "DATABASE_NEWER")
      throw new Refused({ code: "BACKUP_NEWER", message, next: "install the version that created it" });
    const next = "use an earlier backup, because the database was already damaged when this one was made";
    throw new Refused({ code: "BACKUP_DAMAGED", message, next }, new Refused(caught.refusal));
  }
}

async function findDamaged(folder: string): Promise<string[]> {
  const found: string[] = [];
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    await using file = await open(join(folder, name));
    if (digestOfOpen(file.fd, Infinity) !== name) found.push(name);
  }
  return found;
}
