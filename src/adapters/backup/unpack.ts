/** Unpacks a backup into a private folder, and checks that a server could start from it (BK-5). */
import { chmodSync, constants, existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { copyFile, open, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { toHex } from "../../core/kernel/hex.ts";
import { createEd25519 } from "../crypto/ed25519.ts";
import { hasIdentity, openIdentity } from "../crypto/identity.ts";
import { digestOfOpen, openFileMode, secretFileMode, secretFolderMode, syncFolder } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import { openMasterKey } from "../os/secrets.ts";
import { openSqliteStore, StoreRefused } from "../sqlite/store.ts";
import type { Archive, Contents, Entry } from "./archive.ts";
import { damaged } from "./frames.ts";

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
  /** Versions of the policy. */
  readonly policies: number;
  /** Digests of policy files that the server's disk had damaged; a server fetches or imports them again. */
  readonly damagedFiles: readonly string[];
}

/** Opens key and database as a start does. Rejects with `Refused`: BACKUP_DAMAGED, BACKUP_NEWER, storage. */
export async function checkUnpacked(folder: string): Promise<Checked> {
  const missing = ["db/vigo.db", "tls/cert", "tls/key", "tls/ca"].find((path) => !existsSync(join(folder, path)));
  if (missing !== undefined || !hasIdentity(folder)) throw damaged(`it lacks ${missing ?? "the server's key"}`);
  try {
    const { key } = openIdentity(folder, openMasterKey(folder).bytes, createEd25519());
    const damagedFiles = await findDamaged(join(folder, "db", "files"));
    return { key: toHex(key.publicKey), ...(await checkDatabase(folder)), damagedFiles };
  } catch (caught) {
    if (!(caught instanceof Refused || caught instanceof StoreRefused)) throw caught;
    const { code, message } = caught.refusal;
    if (code.startsWith("STORAGE_")) throw new Refused(caught.refusal);
    if (code === "DATABASE_NEWER")
      throw new Refused({ code: "BACKUP_NEWER", message, next: "install the version that created it" });
    throw new Refused({ code: "BACKUP_DAMAGED", message, next: "take an earlier backup: the server had this damage" });
  }
}

/** On a copy: opening brings a database to this version's layout, and the backup may be for an older server. */
async function checkDatabase(folder: string): Promise<Pick<Checked, "envoys" | "policies">> {
  const scratch = join(folder, "check");
  mkdirSync(scratch);
  try {
    for (const name of ["vigo.db", "vigo.db-wal"]) {
      const path = join(folder, "db", name);
      if (existsSync(path)) await copyFile(path, join(scratch, name), constants.COPYFILE_FICLONE);
    }
    const { saved, close } = await openSqliteStore(join(scratch, "vigo.db"), { verifier: createEd25519() });
    await close();
    const served = saved.envoys.filter(({ record }) => record.state.type === "held");
    return { envoys: served.length, policies: saved.policies.length };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function findDamaged(folder: string): Promise<string[]> {
  const found: string[] = [];
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    const file = await open(join(folder, name));
    try {
      if (digestOfOpen(file.fd, Infinity) !== name) found.push(name);
    } finally {
      await file.close();
    }
  }
  return found;
}
