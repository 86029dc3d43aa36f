/**
 * Translates SQLite's errors: into a kind of failure for the core (T52, T53), and into a refusal for operators. Both
 * depend on SQLite's result code, and for a failed read or write also on the file system.
 */
import { accessSync, constants, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { quoted } from "../../core/kernel/text.ts";
import { systemCode } from "../os/refused.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { DamagedSetting } from "../../core/kernel/stored-settings.ts";
import type { StoreFailure } from "../../core/protocol/durable.ts";
import { DamagedRecord } from "./columns.ts";

/** Primary result codes, https://sqlite.org/rescode.html. */
const sqlite = { busy: 5, locked: 6, readOnly: 8, ioError: 10, corrupt: 11, full: 13, cannotOpen: 14, notDatabase: 26 };

/** The kind of failure of a transaction, which had no effect. */
export function storeFailureOf(caught: unknown, path: string, probe = refusedWrite): StoreFailure {
  if (isFailedWrite(caught) && probe(path) === "EDQUOT") return "full";
  switch (primaryCode(caught)) {
    case sqlite.full:
      return "full";
    case sqlite.readOnly:
      return "read-only";
    case sqlite.ioError:
    case sqlite.cannotOpen:
      return refusedAccess(path) === undefined ? "fsync" : "read-only";
    case sqlite.corrupt:
    case sqlite.notDatabase:
      // The disk returns wrong data: synced writes may be lost too.
      return "fsync";
    default:
      return "stopped";
  }
}

/** The refusal for a database that cannot be opened. */
export function openRefusal(caught: unknown, path: string): Refusal {
  if (caught instanceof DamagedRecord || caught instanceof DamagedSetting) return damagedRefusal(path, caught.message);
  const why = caught instanceof Error ? caught.message : String(caught);
  switch (primaryCode(caught)) {
    case sqlite.busy:
    case sqlite.locked: {
      const message = "Another process has the database open.";
      const next = `stop the other server (find it with: fuser -v ${quoted(path)})`;
      return { code: "DATABASE_BUSY", message, value: path, next };
    }
    case sqlite.corrupt:
    case sqlite.notDatabase:
      return damagedRefusal(path, why);
    case sqlite.full:
      return fullRefusal(path);
    case sqlite.readOnly:
      return readOnlyRefusal(path);
    default:
      return systemRefusal(caught, path, why);
  }
}

/** The file is damaged. It stays unchanged, and no empty database replaces it. */
export function damagedRefusal(path: string, why: string): Refusal {
  const message = `The database is damaged (${why}). The server will not start with it, or replace it with an empty one.`;
  const next = `vigocli backup restore FILE --replace, which sets ${quoted(path)} aside`;
  return { code: "DATABASE_DAMAGED", message, value: path, next };
}

/** The file is a valid database of another program. */
export function foreignRefusal(path: string): Refusal {
  const message = "This is a database of another program.";
  return { code: "DATABASE_FOREIGN", message, value: path, next: "give the server a data_dir of its own" };
}

/** The file was written by a newer version. */
export function newerRefusal(path: string, found: number, known: number): Refusal {
  const message = `The database was written by a newer version (layout ${found}, this one knows ${known}).`;
  const next = "start the newer version, or vigocli backup restore FILE --replace with a backup of this version";
  return { code: "DATABASE_NEWER", message, value: path, next };
}

function fullRefusal(path: string): Refusal {
  const message = "The disk is full; nothing was changed.";
  return { code: "STORAGE_READONLY", message, value: path, next: `df -h ${quoted(dirname(path))}` };
}

function readOnlyRefusal(path: string): Refusal {
  const message = "The disk is mounted read-only; nothing was changed.";
  return { code: "STORAGE_READONLY", message, value: path, next: `findmnt -T ${quoted(dirname(path))}` };
}

function systemRefusal(caught: unknown, path: string, why: string): Refusal {
  const code = systemCode(caught);
  if (code === "ENOSPC" || code === "EDQUOT" || storeFailureOf(caught, path) === "full") return fullRefusal(path);
  const denied = code === "EROFS" || code === "EACCES" || code === "EPERM" ? code : refusedAccess(path);
  if (denied === "EROFS") return readOnlyRefusal(path);
  if (denied !== undefined) {
    const message = "This process does not have permission to use the database.";
    return { code: "STORAGE_DENIED", message, value: path, next: `ls -ld ${quoted(dirname(path))} ${quoted(path)}` };
  }
  const message = `The database cannot be opened (${why}).`;
  return { code: "STORAGE_FAILED", message, value: path, next: `ls -ld ${quoted(dirname(path))}; dmesg | tail` };
}

/** The system's error code if this process may not write in the file's folder; undefined when it may. */
function refusedAccess(path: string): string | undefined {
  try {
    accessSync(dirname(path), constants.W_OK);
    return undefined;
  } catch (caught) {
    const code = systemCode(caught);
    return code === "EROFS" || code === "EACCES" || code === "EPERM" ? code : undefined;
  }
}

/** SQLITE_IOERR_WRITE, which SQLite also reports for an exhausted quota. */
function isFailedWrite(caught: unknown): boolean {
  return caught instanceof Error && "errcode" in caught && caught.errcode === (sqlite.ioError | (3 << 8));
}

/** The system's error code for a write beside the file, which SQLite does not pass on; undefined when it succeeds. */
function refusedWrite(path: string): string | undefined {
  const probe = `${path}-probe`;
  try {
    try {
      writeFileSync(probe, new Uint8Array(65_536), { flag: "wx", mode: 0o600 });
    } finally {
      rmSync(probe, { force: true });
    }
    return undefined;
  } catch (caught) {
    return systemCode(caught);
  }
}

/** SQLite's primary result code; undefined for other errors. */
function primaryCode(caught: unknown): number | undefined {
  const code = caught instanceof Error && "errcode" in caught ? caught.errcode : undefined;
  return typeof code === "number" ? code & 0xff : undefined;
}
