/**
 * Mode and owner of an entry: what is wanted, what differs, and whether this process may set them (RS-19). All three
 * are settled during the check, so that no file is written and then left with wrong rights.
 */
import type { Stats } from "node:fs";
import type { FileResource } from "../../../../core/policy/resource.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { comingNumber } from "../accounts/accounts.ts";
import { modeBits } from "./attributes.ts";
import type { Rights } from "./entry.ts";
import type { ResourceContext } from "../context.ts";

/** The mode and owner of a resource, names resolved; null: unchanged. */
export interface WantedRights {
  readonly mode: number | null;
  readonly uid: number | null;
  readonly gid: number | null;
}

const setGroupId = 0o2000;

export const unchangedRights: WantedRights = { mode: null, uid: null, gid: null };

/** Throws `Refused`: MODE_BAD, USER_UNKNOWN, GROUP_UNKNOWN. */
export async function wantedRights(
  { mode, owner, group }: Pick<FileResource, "mode" | "owner" | "group">,
  ctx: ResourceContext,
): Promise<WantedRights> {
  return {
    mode: mode === null ? null : readMode(mode),
    uid: owner === null ? null : await ctx.accounts.uid(owner),
    gid: group === null ? null : await ctx.accounts.gid(group),
  };
}

/** The rights to set: the wanted ones, else those of the current entry, else `mode` and the system's defaults. */
export function rightsFor(wanted: WantedRights, current: Stats | null, mode: number): Rights {
  return {
    mode: wanted.mode ?? (current === null ? mode : current.mode & modeBits),
    uid: wanted.uid ?? current?.uid ?? null,
    gid: wanted.gid ?? current?.gid ?? null,
  };
}

/** Each difference as `mode 0644 -> 0600`. */
export function rightsDifferences(rights: Rights, current: Stats): string[] {
  const mode = current.mode & modeBits;
  return [
    ...(mode === rights.mode ? [] : [`mode ${modeText(mode)} -> ${modeText(rights.mode)}`]),
    ...(rights.uid === null || rights.uid === current.uid ? [] : [`owner ${current.uid} -> ${numberText(rights.uid)}`]),
    ...(rights.gid === null || rights.gid === current.gid ? [] : [`group ${current.gid} -> ${numberText(rights.gid)}`]),
  ];
}

/**
 * Throws `Refused` (OWNER_NEEDS_ROOT) when this process cannot set these rights. `current`: the existing entry; null
 * for a new one, which belongs to this process at first.
 */
export function requireSettableRights(path: string, rights: Rights, current: Stats | null): void {
  const self = process.geteuid?.();
  if (self === 0 || self === undefined) return;
  const groups = [process.getegid?.(), ...(process.getgroups?.() ?? [])];
  const uid = rights.uid ?? self;
  const mayGroup = rights.gid === null || rights.gid === current?.gid || groups.includes(rights.gid);
  // The system silently drops the bit for a group that this process is not in.
  const gid = rights.gid ?? current?.gid;
  const maySetGroup = (rights.mode & setGroupId) === 0 || gid === undefined || groups.includes(gid);
  if (uid === self && (current === null || current.uid === self) && mayGroup && maySetGroup) return;
  const message =
    "Only root can write this entry with the owner, group and mode it is to have; run vigo as root, or leave them out.";
  throw new Refused({ code: "OWNER_NEEDS_ROOT", message, value: path, next: `ls -ld ${quoted(path)}` });
}

export function modeText(mode: number): string {
  return mode.toString(8).padStart(4, "0");
}

function numberText(number: number): string {
  return number === comingNumber ? "the new one" : String(number);
}

function readMode(mode: string): number {
  if (/^[0-7]{3,4}$/.test(mode)) return Number.parseInt(mode, 8);
  const message = "A mode is three or four octal digits, as in 0644.";
  throw new Refused({ code: "MODE_BAD", message, value: mode });
}
