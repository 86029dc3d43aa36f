/**
 * Finds the "grants" of a `user` resource: its memberships of groups, and its authorized keys. They stay on a machine
 * when the policy stops naming them, so a publish reports them like resources that were dropped.
 */
import { quoted } from "../kernel/text.ts";
import type { Resource } from "./resource.ts";

export interface Grant {
  readonly kind: "grant";
  readonly user: string;
  /** The group that the user is in; null for the grant of its authorized keys. */
  readonly group: string | null;
}

/** The accounts of Debian's base-passwd, and those that widespread packages bring. */
const usersOfSystem =
  "root daemon bin sys sync games man lp mail news uucp proxy www-data backup list irc nobody " +
  "messagebus sshd syslog postfix postgres mysql redis nginx apache";
const groupsOfSystem =
  `${usersOfSystem} adm tty disk kmem dialout fax voice cdrom floppy tape sudo audio dip operator src shadow utmp ` +
  "video sasl plugdev staff users nogroup wheel crontab input kvm netdev render ssl-cert docker";
const ofSystem = { user: new Set(usersOfSystem.split(" ")), group: new Set(groupsOfSystem.split(" ")) };

/** Whether the account comes with the system or a package, so that nobody should be advised to remove it. */
export function isOfSystem(one: Resource): boolean {
  if (one.kind !== "user" && one.kind !== "group") return false;
  return ofSystem[one.kind].has(one.name) || /^(?:systemd-|Debian-|_apt$)/u.test(one.name);
}

export function grantsOf(one: Resource): readonly Grant[] {
  if (one.kind !== "user" || one.ensure === "absent") return [];
  const keys = (one.authorizedKeys ?? []).length > 0 ? [null] : [];
  return [...(one.groups ?? []), ...keys].map((group) => ({ kind: "grant", user: one.name, group }));
}

export function grantId({ user, group }: Pick<Grant, "user" | "group">): string {
  return group === null ? `authorized keys of user ${user}` : `user ${user} in group ${group}`;
}

/** The grants that a resource still manages, in the words of `keepersOfGrant`. */
export function grantsKeptBy(one: Resource): readonly string[] {
  if (one.kind !== "user" && one.kind !== "group") return [];
  if (one.ensure === "absent") return [`no ${one.kind} ${one.name}`];
  if (one.kind === "group") return [];
  // An empty list of keys takes them away.
  const keys = one.authorizedKeys === undefined ? [] : [null];
  const groups = [...(one.groups ?? []), ...(one.group === undefined ? [] : [one.group])];
  return [...groups, ...keys].map((group) => grantId({ user: one.name, group }));
}

/** A grant is still managed if the new policy has any of these entries, which keep it or remove it. */
export function keepersOfGrant(grant: Grant): readonly string[] {
  const { user, group } = grant;
  const ofGroup = group === null ? [] : [`no group ${group}`, `command ${leaveCommand(user, group).name}`];
  return [grantId(grant), `no user ${user}`, ...ofGroup];
}

/** The command that takes a user out of a group. */
export function leaveCommand(user: string, group: string): Record<"name" | "run" | "onlyIf", string> {
  // Gpasswd knows groups by name only.
  const named = /^\d+$/u.test(group) ? `"$(getent group ${group} | cut -d: -f1)"` : quoted(group);
  return {
    name: `${user} leaves ${group}`,
    run: `gpasswd -d ${quoted(user)} ${named}`,
    onlyIf: `id -Gnz ${quoted(user)} | grep -qzxF ${named}`,
  };
}
