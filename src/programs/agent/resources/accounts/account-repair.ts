/**
 * Finishes the work of useradd and related tools after a crash (AG-22). They replace one table after the other and make
 * the home last, so a new user has a marker in place of its password until the home is complete:
 *
 *   passwd -> shadow, with the marker -> group -> gshadow -> home, as root's -> its owner -> /etc/skel -> no marker
 */
import { readdirSync } from "node:fs";
import type { UserResource } from "../../../../core/policy/resource.ts";
import { changeBy, inTurn } from "./account-tools.ts";
import { isLeftInShadow, shadowOf, type AccountKind, type User } from "./accounts.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { setFolderRights } from "../files/entry.ts";
import { checkHome, homeMode, homeStatus, newHome, noHome } from "./user-home.ts";

/** No password matches a star, and unlike the usual `!` it does not make sshd refuse keys too. */
export const noPassword = "*";
/** The marker in the password field of a new user whose home is not complete yet. */
export const homePending = "*vigo-home-pending";
const copyTimeoutS = 600;

/** Checks for the parts of a local account that an interrupted creation has left out. */
export async function checkUserRest(resource: UserResource, user: User, ctx: ResourceContext): Promise<CheckResult> {
  const { name, home } = user;
  const shadow = shadowOf("user", name);
  if (shadow === undefined) return ok;
  const password = shadow?.password ?? null;
  const isOwnHome = home !== noHome && home === newHome(resource);
  const lacksHome = password === null ? isOwnHome && homeStatus(home, ctx) === null : password === homePending;
  return inTurn([
    password === null ? passwordChange(name, lacksHome ? homePending : noPassword, "added to /etc/shadow", ctx) : ok,
    resource.group === undefined ? await checkOwnGroup(user, ctx) : ok,
    ...(lacksHome ? [checkHome({ ...resource, home }, user, ctx), homeRest(user, ctx)] : []),
  ]);
}

export function checkGroupRest(name: string, ctx: ResourceContext): CheckResult {
  if (shadowOf("group", name) !== null) return ok;
  return changeBy({ tool: "groupmod", options: ["--password=!"], name }, "added to /etc/gshadow", ctx);
}

/**
 * Checks for the remains of a removed user: a password, and memberships that the next user of that name would inherit.
 */
export function checkRemovalRest(user: string, ctx: ResourceContext): CheckResult {
  // A group of that name stays, because nothing shows any more whether it was the user's own.
  const options = ["--no-user-group", "--no-create-home", "--shell=/usr/sbin/nologin"];
  if (isLeftInShadow("user", user)) return removalAnew("user", user, options, ctx);
  return checkNoGroups(user, ctx);
}

/** Takes a user out of all local groups but its primary one. */
export function checkNoGroups(user: string, ctx: ResourceContext): CheckResult {
  const leave = (name: string): CheckResult =>
    changeBy({ tool: "gpasswd", options: [`--delete=${user}`], name }, `leaves ${name}`, ctx);
  return inTurn(localGroupsOf(user, ctx).map(leave));
}

export function localGroupsOf(user: string, { accounts }: ResourceContext): readonly string[] {
  return accounts.localGroups().flatMap(({ name, members }) => (members.includes(user) ? [name] : []));
}

export function checkGroupRemovalRest(name: string, ctx: ResourceContext): CheckResult {
  return isLeftInShadow("group", name) ? removalAnew("group", name, [], ctx) : ok;
}

/**
 * Removes a line that an interrupted removal has left in a shadow file. No tool does that alone, so the account is
 * created again, with a locked password, and then removed whole (AG-22).
 */
function removalAnew(kind: AccountKind, name: string, options: readonly string[], ctx: ResourceContext): CheckResult {
  const summary = `finished an interrupted ${kind}del`;
  const added = changeBy({ tool: `${kind}add`, options: ["--system", "--password=!", ...options], name }, summary, ctx);
  const removed = changeBy({ tool: `${kind}del`, options: [], name }, summary, ctx);
  const apply = async (): Promise<void> => {
    await added.apply();
    await removed.apply();
  };
  return { ...removed, apply };
}

export function passwordChange(
  name: string,
  password: string,
  summary: string,
  ctx: ResourceContext,
): CheckResult & { type: "differs" } {
  return changeBy({ tool: "usermod", options: [`--password=${password}`], name }, summary, ctx);
}

/** Checks for the group named like the user, which an interrupted useradd may not have created. */
async function checkOwnGroup({ name, gid }: User, ctx: ResourceContext): Promise<CheckResult> {
  const { accounts } = ctx;
  const group = await accounts.group(String(gid));
  if (group !== null) return group.name === name ? checkGroupRest(name, ctx) : ok;
  const isShared = accounts.localUsers().some((one) => one.gid === gid && one.name !== name);
  if (isShared || (await accounts.group(name)) !== null) return ok;
  // Its group may be one of a directory service that is down.
  for (const key of [String(gid), name]) if ((await accounts.caveatOfMissing("group", key)) !== null) return ok;
  return {
    ...changeBy({ tool: "groupadd", options: [`--gid=${gid}`], name }, `new group ${name} for its gid ${gid}`, ctx),
    pretend: () => accounts.pretendGroup(name, { name, gid, members: [] }),
  };
}

/** Completes a half-made home: gives it to the user, copies /etc/skel into it, and removes the marker. */
function homeRest({ name, home, uid, gid }: User, ctx: ResourceContext): CheckResult {
  const unmark = passwordChange(name, noPassword, "finished an interrupted useradd", ctx);
  const apply = async (): Promise<void> => {
    if (homeStatus(home, ctx)?.uid === 0 && ctx.tree.inFolder(home, (folder) => readdirSync(folder).length === 0)) {
      ctx.tree.within(home, (at) => setFolderRights(at, { mode: homeMode, uid, gid }));
    }
    // The copy runs as the user, who may have put links there by now. If it fails, the home is still usable.
    const asUser = ["setpriv", `--reuid=${uid}`, `--regid=${gid}`, "--clear-groups"] as const;
    await ctx.run([...asUser, "cp", "-Rn", "--", "/etc/skel/.", home], { timeoutS: copyTimeoutS });
    await unmark.apply();
  };
  return { ...unmark, apply };
}
