/**
 * A user of the machine (RS-43, RS-45): its account, then its home, then its keys. All three are looked at before any
 * is changed, and what a resource leaves out stays as it is.
 */
import { existsSync } from "node:fs";
import { escapeUnsafe } from "../../../core/kernel/text.ts";
import type { UserResource } from "../../../core/policy/resource.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { numberOptions } from "./account-numbers.ts";
import { checkRemovalRest, checkUserRest, homePending, noPassword, passwordChange } from "./account-repair.ts";
import { changeBy, conflict, inTurn, requireManageable, requireNumber } from "./account-tools.ts";
import { comingNumber, unknownRefusal } from "./accounts.ts";
import type { Group, User } from "./accounts.ts";
import { checkKeys, checkKeysRead } from "./authorized-keys.ts";
import { ok } from "./context.ts";
import type { CheckResult, ResourceContext } from "./context.ts";
import { checkHome, homeStatus, newHome, noHome } from "./user-home.ts";

const noLogin = "/usr/sbin/nologin";
const firstOrdinaryGid = 1_000;

export async function checkUser(resource: UserResource, ctx: ResourceContext): Promise<CheckResult> {
  const { name } = resource;
  requireManageable(name, ctx);
  const current = await ctx.accounts.user(name);
  if (resource.ensure === "absent") return current === null ? checkRemovalRest(name, ctx) : removal(current, ctx);
  await requireNumber(resource, { wanted: resource.uid, current: current?.uid }, ctx);
  requireFields(resource, current);
  const user = await wantedUser(resource, current, ctx);
  const account = await (current === null ? creation(resource, user, ctx) : correction(resource, current, user, ctx));
  const rest = current === null ? ok : await checkUserRest(resource, current, ctx);
  const isHomeTold = rest.type === "differs" && rest.leaves?.some(({ path }) => path === user.home) === true;
  const home = isHomeTold ? ok : checkHome(current === null ? { ...resource, home: user.home } : resource, user, ctx);
  const all = inTurn([rest, account, home, checkKeys(resource, user, ctx)]);
  if (all.type === "ok") return checkKeysRead(resource, user, ctx);
  return {
    ...all,
    pretend: () => {
      ctx.accounts.pretendUser(name, user);
      all.pretend?.();
    },
    apply: async () => {
      await settle(rest);
      await settle(account);
      // Only now are its numbers known.
      const made = await ctx.accounts.user(name);
      if (made === null) throw unknownRefusal("user", name);
      await settle(checkHome(resource, made, ctx));
      await settle(checkKeys(resource, made, ctx));
    },
  };
}

async function settle(check: CheckResult): Promise<void> {
  if (check.type === "differs") await check.apply();
}

async function wantedUser(resource: UserResource, current: User | null, ctx: ResourceContext): Promise<User> {
  const { name, group } = resource;
  const home = resource.home ?? current?.home ?? newHome(resource);
  return {
    ...{ name, home },
    uid: current?.uid ?? resource.uid ?? (await formerNumber(home, ctx)) ?? comingNumber,
    gid: group === undefined ? (current?.gid ?? comingNumber) : (await groupOf(group, ctx)).gid,
    shell: resource.shell ?? current?.shell ?? "",
    comment: resource.comment ?? current?.comment ?? "",
  };
}

/** The owner of a home that a removed user has left: who comes back gets its files back. */
async function formerNumber(home: string, ctx: ResourceContext): Promise<number | null> {
  const uid = homeStatus(home, ctx)?.uid;
  return uid !== undefined && (await ctx.accounts.user(String(uid))) === null ? uid : null;
}

async function creation(resource: UserResource, user: User, ctx: ResourceContext): Promise<CheckResult> {
  const { name, comment, groups = [], system = false, authorizedKeys = [] } = resource;
  for (const other of groups) await groupOf(other, ctx);
  const group = resource.group ?? (await namesakeGroup(name, ctx));
  const shell = resource.shell ?? (system && authorizedKeys.length === 0 ? noLogin : undefined);
  const makesHome = user.home !== noHome && homeStatus(user.home, ctx) === null;
  const options = [
    ...[`--password=${makesHome ? homePending : noPassword}`, ...(system ? ["--system"] : [])],
    ...[`--home-dir=${user.home}`, makesHome ? "--create-home" : "--no-create-home"],
    ...(await numberOptions(resource, user.uid, ctx)),
    group === undefined ? "--user-group" : `--gid=${group}`,
    ...(groups.length === 0 ? [] : [`--groups=${groups.join(",")}`]),
    ...(shell === undefined ? [] : [`--shell=${shell}`]),
    ...(comment === undefined ? [] : [`--comment=${comment}`]),
  ];
  const summary = `new user in ${[group ?? name, ...groups].join(", ")}`;
  const added = changeBy({ tool: "useradd", options, name }, summary, ctx);
  const unmarked = makesHome ? passwordChange(name, noPassword, summary, ctx) : ok;
  const change = { ...added, apply: () => settle(inTurn([added, unmarked])) };
  if (group !== undefined) return change;
  return { ...change, pretend: () => ctx.accounts.pretendGroup(name, { name, gid: comingNumber, members: [] }) };
}

/** The group with the name of a new user. One like `sudo` or `staff` gives rights, so the policy has to name it. */
async function namesakeGroup(name: string, ctx: ResourceContext): Promise<string | undefined> {
  const group = await ctx.accounts.group(name);
  if (group === null) return undefined;
  const isDeclared = ctx.catalog.some((other) => other.kind === "group" && other.name === name);
  if (isDeclared || (group.gid >= firstOrdinaryGid && group.members.length === 0)) return name;
  throw conflict("The new user would get the rights of the group of this name; say which `group` it has.", name);
}

async function correction(
  { name, group, groups = [] }: UserResource,
  current: User,
  wanted: User,
  ctx: ResourceContext,
): Promise<CheckResult> {
  if (current.uid === 0 && (wanted.home !== current.home || wanted.gid !== current.gid)) {
    throw conflict("Root keeps its home and its primary group; leave `home` and `group` out.", name);
  }
  const changes = (["home", "shell", "comment"] as const)
    .filter((field) => wanted[field] !== current[field])
    .map((field) => ({
      told: field === "comment" ? field : `${field} ${current[field]} -> ${wanted[field]}`,
      options: [`--${field}=${wanted[field]}`],
    }));
  if (wanted.gid !== current.gid)
    changes.push({ told: `group ${current.gid} -> ${group}`, options: [`--gid=${group}`] });
  const missing: string[] = [];
  for (const other of groups) if (!(await groupOf(other, ctx)).members.includes(name)) missing.push(other);
  if (missing.length > 0) {
    changes.push({ told: `joins ${missing.join(", ")}`, options: ["--append", `--groups=${missing.join(",")}`] });
  }
  if (changes.length === 0) return ok;
  const options = changes.flatMap((change) => change.options);
  return changeBy({ tool: "usermod", options, name }, changes.map(({ told }) => told).join("; "), ctx);
}

function removal({ name, uid, home }: User, ctx: ResourceContext): CheckResult {
  if (uid === 0) throw conflict("A user with uid 0 is root, and is never removed; take this resource out.", name);
  const summary = home === noHome ? "removed" : escapeUnsafe(`removed; its files stay, also in ${home}`);
  return {
    ...changeBy({ tool: "userdel", options: [], name }, summary, ctx),
    pretend: () => ctx.accounts.pretendUser(name, null),
  };
}

async function groupOf(name: string, ctx: ResourceContext): Promise<Group> {
  const group = await ctx.accounts.group(name);
  if (group === null) throw unknownRefusal("group", name);
  return group;
}

/** Variables may have brought what a publish would have refused. */
function requireFields({ home, shell, comment }: UserResource, current: User | null): void {
  const bad =
    [home, shell, comment].find((text) => text !== undefined && /[:\p{Cc}]/u.test(text)) ??
    [home, shell].find((path) => path?.startsWith("/") === false);
  if (bad !== undefined) {
    const message = "Home and shell begin with /, and neither they nor the comment hold a colon or control character.";
    throw new Refused({ code: "ACCOUNT_BAD", message, value: bad });
  }
  if (shell === undefined || shell === current?.shell || existsSync(shell)) return;
  const message = "This machine has no such shell, so the user could not log in; install it first, or name another.";
  throw new Refused({ code: "SHELL_UNKNOWN", message, value: shell, next: "cat /etc/shells" });
}
