/**
 * Predicts whether this machine's sshd would ignore SSH keys that the policy gives a user, so that the `user` resource
 * can report it. Sshd ignores a line whose options are faulty, and all keys in a home with unsafe rights.
 */
import { readdirSync, type Stats } from "node:fs";
import { resolve } from "node:path";
import { readKey } from "../../../../adapters/os/authorized-key.ts";
import { optionsFault, optionsKnownUpTo } from "../../../../adapters/os/key-faults.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import type { UserResource } from "../../../../core/policy/resource.ts";
import { textOf, type User } from "./accounts.ts";
import type { ResourceContext } from "../context.ts";
import { unlessRefused } from "../../../../adapters/os/refused.ts";

const settings = "/etc/ssh/sshd_config";

/** Why sshd ignores this line, as a sentence; null if it may accept the line's options. */
export function passedOverFor(line: string): string | null {
  const key = readKey(line);
  const fault = key === null ? null : optionsFault(key);
  return fault !== null && (fault.isCertain || knowsNoOtherOptions()) ? fault.message : null;
}

/**
 * Whether sshd is no newer than the version whose key options vigo knows, so that an unknown option is surely a fault.
 * The version is read from the program's file, since older ones have no option that prints it.
 */
function knowsNoOtherOptions(): boolean {
  const program = textOf("/usr/local/sbin/sshd") || textOf("/usr/sbin/sshd");
  const [, major = NaN, minor = NaN] = /OpenSSH_(\d+)\.(\d+)p\d/u.exec(program)?.map(Number) ?? [];
  return major < optionsKnownUpTo.major || (major === optionsKnownUpTo.major && minor <= optionsKnownUpTo.minor);
}

/** The sentence that says why no key in this home lets the user in; null when they do. */
export function homeFault(home: Stats, user: User, ctx: ResourceContext): string | null {
  const advice = "so sshd ignores the user's keys; give the directory a `mode`.";
  if (home.uid !== user.uid && user.uid !== 0 && (home.mode & 0o011) === 0)
    return `The user cannot enter this home, ${advice}`;
  const isOpenToAll = (home.mode & 0o002) !== 0;
  const isOpenToGroup = (home.mode & 0o020) !== 0 && !isOwnGroup(home, user, ctx);
  if (!(isOpenToAll || isOpenToGroup) || valuesOf("StrictModes")[0]?.toLowerCase() === "no") return null;
  return `${isOpenToAll ? "Everybody" : "A group that is not the user's alone"} can write in this home, ${advice}`;
}

/** Whether the home's group has no member but the user. Debian's sshd tolerates that such a group can write. */
function isOwnGroup({ gid }: Stats, user: User, { accounts }: ResourceContext): boolean {
  const listed = accounts.localGroups().find((one) => one.gid === gid)?.members;
  const others = accounts.localUsers().filter((one) => one.gid === gid && one.uid !== user.uid);
  if (others.length > 0) return false;
  // A directory service may not list all members of its group.
  if (listed === undefined) return true;
  return listed.length === 0 ? gid === user.gid : listed.every((name) => name === user.name);
}

/**
 * A remark if sshd is set to read other key files. It is no failure: a `Match` section may say otherwise for this user,
 * and another resource may manage those files.
 */
export function keyFilesRemark({ authorizedKeys = [], exclusiveKeys }: UserResource, user: User): string | null {
  if (authorizedKeys.length === 0 && exclusiveKeys !== true) return null;
  const named = valuesOf("AuthorizedKeysFile");
  const pathOf = (file: string): string =>
    resolve(user.home, file.replace(/^(?:%h|~)\//u, "").replaceAll("%u", user.name));
  const kept = resolve(user.home, ".ssh/authorized_keys");
  const others = named.filter((file) => ![kept, `${kept}2`].includes(pathOf(file)));
  if (others.length === 0) return null;
  const files = escapeUnsafe(others.join(", "));
  if (!named.map(pathOf).includes(kept)) return `sshd reads keys from ${files}, and not those of the policy`;
  return exclusiveKeys === true ? `sshd also reads keys from ${files}, which stay` : null;
}

/** What the settings of sshd say for all users. The first line counts, and Debian includes the fragments first. */
function valuesOf(keyword: string): readonly string[] {
  const fragments = (unlessRefused(() => readdirSync(`${settings}.d`)) ?? []).filter((name) => name.endsWith(".conf"));
  const paths = [...fragments.toSorted().map((name) => `${settings}.d/${name}`), settings];
  const text = paths.map((path) => textOf(path).replace(/^[ \t]*Match\s[^]*/imu, "")).join("\n");
  return new RegExp(String.raw`^[ \t]*${keyword}[ \t=]+([^#\n]*)`, "imu").exec(text)?.[1]?.match(/[^\s"]+/gu) ?? [];
}
