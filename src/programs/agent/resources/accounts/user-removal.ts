/**
 * Removes a user whose resource says `ensure: absent`. `userdel` refuses a user who still has a process. Such an
 * account is closed to logins instead, until a later run can remove it, or the policy wants the user again:
 *
 *   open --userdel--> gone, and its keys with it
 *     |  refused      ^
 *     v               | userdel, in a later run
 *   closed: expired, password locked, no further groups, no keys of the policy --present again--> open, as it was
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { escapeUnsafe, quoted } from "../../../../core/kernel/text.ts";
import type { UserResource } from "../../../../core/policy/resource.ts";
import { Refused, unlessRefused } from "../../../../adapters/os/refused.ts";
import { checkNoGroups, checkRemovalRest, localGroupsOf } from "./account-repair.ts";
import { changeBy, conflict, inTurn, settle } from "./account-tools.ts";
import { shadowOf, type User } from "./accounts.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { checkAllKeysGone, checkPolicyKeysGone } from "./former-keys.ts";
import { entryId } from "../files/state-entries.ts";
import { homeStatus, newHome, noHome } from "./user-home.ts";

/**
 * The expiry date (in days since 1970) of a closed account. Administrators expire an account with day 0 or 1, so day 2
 * shows that the agent closed it and may open it again.
 */
const closedDay = "2";

export async function checkRemoval(
  resource: UserResource,
  user: User | null,
  ctx: ResourceContext,
): Promise<CheckResult> {
  if (user === null) return inTurn([checkRemovalRest(resource.name, ctx), await checkLeftKeys(resource, ctx)]);
  const { name, uid, home } = user;
  if (uid === 0) throw conflict("A user with uid 0 is root, and is never removed; take this resource out.", name);
  if (!ctx.accounts.isLocal("user", name)) return removalFromDirectory(user, ctx);
  const told = home === noHome ? "removed" : escapeUnsafe(`removed; its files stay, also in ${home}`);
  const removed = changeBy({ tool: "userdel", options: [], name }, told, ctx);
  const keys = checkAllKeysGone(user, ctx);
  const keysTold = keys.type === "ok" ? null : keys;
  return {
    type: "differs",
    summary: keysTold === null ? told : `${told}; ${keysTold.summary}`,
    leaves: keysTold?.leaves ?? [],
    get preview(): string {
      if (!hasProcess(uid)) return keysTold?.preview ?? "";
      const message =
        "The user has running processes, so a run only disables logins. Stop them, and the next run removes the user.";
      throw new Refused({ code: "ACCOUNT_FAILED", message, value: name, next: `ps -fu ${name}` });
    },
    pretend: () => ctx.accounts.pretendUser(name, null),
    apply: async () => {
      try {
        await removed.apply();
      } catch (caught) {
        if (!(caught instanceof Refused) || !ctx.accounts.isLocal("user", name)) throw caught;
        await close(user, ctx);
        const message = `The account is closed to logins, and not removed yet. ${caught.refusal.message}`;
        throw new Refused({ ...caught.refusal, message }, caught);
      }
      ctx.accounts.notes.setClosed(name, null);
      await settle(checkAllKeysGone(user, ctx));
    },
  };
}

/** Gives a closed account back what it had. One that somebody else has expired stays so. */
export function checkReopened({ name }: User, ctx: ResourceContext): CheckResult {
  const shadow = shadowOf("user", name);
  if (shadow?.expiry !== closedDay) return ok;
  const { accounts } = ctx;
  const { expiry = "", isLocked = false, groups: had = [] } = accounts.notes.closed(name) ?? {};
  const groups = had.filter((group) => accounts.isLocal("group", group));
  const options = [
    `--expiredate=${expiry}`,
    ...(isLocked ? ["--unlock"] : []),
    ...(groups.length === 0 ? [] : ["--append", `--groups=${groups.join(",")}`]),
  ];
  const summary = `opened to logins again${groups.length === 0 ? "" : `, back in ${groups.join(", ")}`}`;
  const opened = changeBy({ tool: "usermod", options, name }, summary, ctx);
  const apply = async (): Promise<void> => {
    await opened.apply();
    accounts.notes.setClosed(name, null);
  };
  return { ...opened, apply };
}

/** An expired account is refused by sshd, login, su, sudo and cron, whatever key or password is shown. */
async function close(user: User, ctx: ResourceContext): Promise<void> {
  const { name } = user;
  const { password = "", expiry = "" } = shadowOf("user", name) ?? {};
  const groups = localGroupsOf(name, ctx);
  const isLocked = /^[^!*]/u.test(password);
  if (expiry !== closedDay) ctx.accounts.notes.setClosed(name, { name, expiry, isLocked, groups });
  try {
    if (expiry !== closedDay || isLocked || groups.length > 0) {
      const options = [`--expiredate=${closedDay}`, "--groups=", ...(isLocked ? ["--lock"] : [])];
      await changeBy({ tool: "usermod", options, name }, "closed", ctx).apply();
    }
  } finally {
    // The keys are removed even if usermod fails as userdel did, which happens when an account file is locked.
    await settle(checkPolicyKeysGone(user, ctx));
  }
}

/**
 * Only a directory service can remove its user. What this machine has granted to the user is removed, and the resource
 * fails.
 */
function removalFromDirectory(user: User, ctx: ResourceContext): CheckResult {
  const message = "This is a user of a directory service, who can log in until it is removed or disabled there.";
  const refusal = new Refused({
    code: "ACCOUNT_CONFLICT",
    message,
    value: user.name,
    next: `getent passwd ${quoted(user.name)}`,
  });
  const given = inTurn([checkNoGroups(user.name, ctx), checkPolicyKeysGone(user, ctx)]);
  if (given.type === "ok") throw refusal;
  return {
    ...given,
    get preview(): string {
      throw refusal;
    },
    apply: async () => {
      await given.apply();
      throw refusal;
    },
  };
}

/** The keys in a home whose user was removed by hand or by an older agent, or just before a crash. */
async function checkLeftKeys(resource: UserResource, ctx: ResourceContext): Promise<CheckResult> {
  const home = newHome(resource);
  const uid = unlessRefused(() => homeStatus(home, ctx))?.uid;
  if (uid === undefined || (await ctx.accounts.user(String(uid))) !== null) return ok;
  return checkAllKeysGone({ name: resource.name, uid, home }, ctx);
}

/**
 * Whether the user has a process, judged as userdel does: by the real, effective or saved uid, and not in another root.
 */
function hasProcess(uid: number): boolean {
  const root = entryId(statSync("/"));
  const isOfUser = (pid: string): boolean => {
    const uids = /^Uid:\s+(\d+)\s+(\d+)\s+(\d+)/mu.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
    return uids.some((one) => one === String(uid)) && entryId(statSync(`/proc/${pid}/root`)) === root;
  };
  const pids = (unlessRefused(() => readdirSync("/proc")) ?? []).filter((name) => /^\d+$/u.test(name));
  return pids.some((pid) => unlessRefused(() => isOfUser(pid)) === true);
}
