/**
 * The `user` resource (RS-45): checks the account, then its home, then its SSH keys. All three are checked before any
 * is changed, and fields that the resource leaves out stay as they are. A problem that the agent cannot mend (an
 * "objection") is reported beside the changes. It fails the resource only once nothing else is left to do, so that it
 * never keeps a key from being removed.
 */
import { existsSync } from "node:fs";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import type { UserResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { numberOptions } from "./account-numbers.ts";
import { checkUserRest, homePending, noPassword, passwordChange } from "./account-repair.ts";
import { changeBy, conflict, inTurn, requireManageable, requireNumber, settle } from "./account-tools.ts";
import { comingNumber, loginNumber, shadowOf, unknownRefusal, type User } from "./accounts.ts";
import { checkKeys, keysObjection } from "./authorized-keys.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { checkPolicyKeysGone } from "./former-keys.ts";
import { agelessDays, checkPassword } from "./password.ts";
import { keyFilesRemark } from "./sshd-refusals.ts";
import { checkReopened, checkRemoval } from "./user-removal.ts";
import { checkHome, homeStatus, newHome, noHome } from "./user-home.ts";

const noLogin = "/usr/sbin/nologin";
const firstOrdinaryGid = 1_000;

export async function checkUser(resource: UserResource, ctx: ResourceContext): Promise<CheckResult> {
  requireManageable(resource.name, ctx);
  const current = await ctx.accounts.user(resource.name);
  if (resource.ensure === "absent") return checkRemoval(resource, current, ctx);
  if (current === null) await ctx.accounts.requireMissing("user", resource.name, resource.system);
  await requireNumber(resource, { wanted: resource.uid, current: current?.uid }, ctx);
  requireFields(resource, current);
  const user = await wantedUser(resource, current, ctx);
  const { name } = user;
  const groups = await groupsToJoin(resource, user, ctx);
  if (current === null && groups.objection !== null) throw groups.objection;
  const account =
    current === null
      ? await creation(resource, user, groups.names, ctx)
      : inTurn([
          checkReopened(current, ctx),
          correction(resource, { current, wanted: user, joins: groups.names }, ctx),
          checkAgeing(resource, name, ctx),
        ]);
  // `rest` finishes what an interrupted account tool has left undone. If that covers the home, it is not listed twice.
  const rest = current === null ? ok : await checkUserRest(resource, current, ctx);
  const isHomeTold = rest.type === "differs" && rest.leaves?.some(({ path }) => path === user.home) === true;
  const home = isHomeTold ? ok : checkHome(current === null ? { ...resource, home: user.home } : resource, user, ctx);
  const password = current === null ? ok : checkPassword(resource, name, ctx);
  const all = inTurn([rest, account, password, home, checkKeys(resource, user, ctx)]);
  const objection = keysObjection(resource, user, ctx) ?? groups.objection;
  const remark = keyFilesRemark(resource, user);
  if (all.type === "ok") {
    if (objection !== null) throw objection;
    return remark === null ? ok : { type: "ok", remark };
  }
  const wrong = objection === null ? null : `still wrong: ${escapeUnsafe(objection.refusal.message)}`;
  return {
    ...all,
    summary: [all.summary, wrong, remark].filter((part) => part !== null).join("; "),
    pretend: () => {
      if (current === null || ctx.accounts.isLocal("user", name)) ctx.accounts.pretendUser(name, user);
      all.pretend?.();
    },
    apply: async () => {
      await settle(rest);
      await settle(account);
      // The uid and gid of a new user are known only now.
      const made = await ctx.accounts.user(name);
      if (made === null) throw unknownRefusal("user", name);
      await settle(checkPassword(resource, made.name, ctx));
      await settle(checkHome(resource, made, ctx));
      await settle(checkKeys(resource, made, ctx));
    },
  };
}

/** The account as it should be: the fields of the resource, and the current values for those it leaves out. */
async function wantedUser(resource: UserResource, current: User | null, ctx: ResourceContext): Promise<User> {
  const { group } = resource;
  const home = resource.home ?? current?.home ?? newHome(resource);
  return {
    // A directory service may spell the name differently.
    name: current?.name ?? resource.name,
    home,
    uid: current?.uid ?? resource.uid ?? (await formerNumber(home, ctx)) ?? comingNumber,
    gid: group === undefined ? (current?.gid ?? comingNumber) : (await ctx.accounts.knownGroup(group)).gid,
    shell: resource.shell ?? current?.shell ?? "",
    comment: resource.comment ?? current?.comment ?? "",
  };
}

/** The uid that owns the home of a removed user. A user who is created again gets that uid, and so its files, back. */
async function formerNumber(home: string, ctx: ResourceContext): Promise<number | null> {
  const uid = homeStatus(home, ctx)?.uid;
  return uid !== undefined && (await ctx.accounts.user(String(uid))) === null ? uid : null;
}

/**
 * The local groups of `groups` that the user is not in yet. A missing membership in a group of a directory service is
 * an objection instead, because `usermod` would report success and change nothing.
 */
async function groupsToJoin(
  { groups = [] }: UserResource,
  user: User,
  { accounts }: ResourceContext,
): Promise<{ readonly names: readonly string[]; readonly objection: Refused | null }> {
  const names: string[] = [];
  let objection: Refused | null = null;
  for (const key of groups) {
    const group = await accounts.group(key);
    if (group === null) {
      const caveat = await accounts.caveatOfMissing("group", key);
      if (caveat === null) throw unknownRefusal("group", key);
      objection ??= caveat;
    } else if (accounts.isLocal("group", group.name)) {
      if (!group.members.includes(user.name)) names.push(group.name);
    } else if (!(await accounts.isMember(user, group))) {
      const message = `${key} is a group of a directory service; add the user there, or take it out of \`groups\`.`;
      objection ??= conflict(message, user.name);
    }
  }
  return { names, objection };
}

/**
 * An expired password also blocks logins by key, and a user without a password cannot change it. So the ageing that
 * useradd sets by default is removed. Any other ageing was set on purpose, perhaps to end an access, and stays.
 */
function checkAgeing({ authorizedKeys = [] }: UserResource, name: string, ctx: ResourceContext): CheckResult {
  const { password = "", maxDays = "" } = (authorizedKeys.length === 0 ? null : shadowOf("user", name)) ?? {};
  if (!/^[!*]+$/u.test(password) || maxDays === "" || Number(maxDays) >= agelessDays) return ok;
  const isOfPolicy = ctx.catalog.some((one) => one.kind === "command" && /\bchage\b.* (?:-M|--maxdays)/u.test(one.run));
  if (isOfPolicy || Number(maxDays) !== loginNumber("PASS_MAX_DAYS")) return ok;
  return changeBy({ tool: "chage", options: ["--maxdays=-1"], name }, "no ageing, as it has no password", ctx);
}

/**
 * The change that creates the user with `useradd`. While its home is being made, the password field holds the marker
 * `homePending`, so that the next run can tell if the creation was interrupted.
 */
async function creation(
  resource: UserResource,
  user: User,
  groups: readonly string[],
  ctx: ResourceContext,
): Promise<CheckResult> {
  const { name, comment, system = false, authorizedKeys = [] } = resource;
  const group = resource.group ?? (await namesakeGroup(resource, ctx));
  const shell = resource.shell ?? (system && authorizedKeys.length === 0 ? noLogin : undefined);
  const makesHome = user.home !== noHome && homeStatus(user.home, ctx) === null;
  const options = [
    `--password=${makesHome ? homePending : noPassword}`,
    ...(system ? ["--system"] : []),
    "--key=PASS_MAX_DAYS=-1",
    `--home-dir=${user.home}`,
    makesHome ? "--create-home" : "--no-create-home",
    ...(await numberOptions(resource, user.uid, ctx)),
    group === undefined ? "--user-group" : `--gid=${group}`,
    ...(groups.length === 0 ? [] : [`--groups=${groups.join(",")}`]),
    ...(shell === undefined ? [] : [`--shell=${shell}`]),
    ...(comment === undefined ? [] : [`--comment=${comment}`]),
  ];
  const summary = `new user in ${[group ?? name, ...groups].join(", ")}`;
  const added = changeBy({ tool: "useradd", options, name }, summary, ctx);
  const unmarked = makesHome ? passwordChange(name, noPassword, summary, ctx) : ok;
  const made = { ...added, apply: () => settle(inTurn([added, unmarked])) };
  // A list of keys replaces those that the policy gave to a former user of this name. Without a list they are removed
  // here.
  const change = inTurn([resource.authorizedKeys === undefined ? checkPolicyKeysGone(user, ctx) : ok, made]);
  if (group !== undefined || change.type === "ok") return change;
  return { ...change, pretend: () => ctx.accounts.pretendGroup(name, { name, gid: comingNumber, members: [] }) };
}

/**
 * The existing group with the name of a new user, to be its primary group; undefined if there is none. A group such as
 * `sudo` would give the user rights, so a system group or one with members is refused unless the policy declares it.
 */
async function namesakeGroup({ name, system }: UserResource, ctx: ResourceContext): Promise<string | undefined> {
  const group = await ctx.accounts.group(name);
  if (group === null) {
    await ctx.accounts.requireMissing("group", name, system);
    return undefined;
  }
  const isDeclared = ctx.catalog.some((other) => other.kind === "group" && other.name === name);
  if (isDeclared || (group.gid >= firstOrdinaryGid && group.members.length === 0)) return name;
  throw conflict("The new user would get the rights of the group of this name; say which `group` it has.", name);
}

/** The `usermod` call that gives an existing user the wanted fields, and adds it to the groups in `joins`. */
function correction(
  { group }: UserResource,
  { current, wanted, joins }: { readonly current: User; readonly wanted: User; readonly joins: readonly string[] },
  ctx: ResourceContext,
): CheckResult {
  const { name } = current;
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
  if (changes.length > 0 && !ctx.accounts.isLocal("user", name)) {
    const fields = "`home`, `shell`, `comment` and `group`";
    throw conflict(`This is a user of a directory service; change it there, or leave ${fields} out.`, name);
  }
  if (joins.length > 0) {
    changes.push({ told: `joins ${joins.join(", ")}`, options: ["--append", `--groups=${joins.join(",")}`] });
  }
  if (changes.length === 0) return ok;
  const options = changes.flatMap((change) => change.options);
  return changeBy({ tool: "usermod", options, name }, changes.map(({ told }) => told).join("; "), ctx);
}

/** Checks the fields again here, because variables filled in after the publish may have made them invalid. */
export function requireFields(
  { home, shell, comment }: Pick<UserResource, "home" | "shell" | "comment">,
  current: User | null,
): void {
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
