/**
 * The `users` resource: a shell and rules for the password, for each user of /etc/passwd whose number is that of a
 * program, or that of a person. What a user's own `user` resource says comes first.
 */
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import type { UserResource, UsersResource } from "../../../../core/policy/resource.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { changeBy, inTurn, requireManageable } from "./account-tools.ts";
import { loginNumber, userShadows, type User } from "./accounts.ts";
import { checkPassword, passwordFields, type PasswordRules } from "./password.ts";
import { requireFields } from "./user.ts";

const namedMax = 10;
const refusesLogin = /\/(?:nologin|false)$/u;

export function checkUsers(resource: UsersResource, ctx: ResourceContext): CheckResult {
  requireManageable(resource.name, ctx);
  requireFields(resource, null);
  const firstRegular = Math.max(1, loginNumber("UID_MIN") ?? 1_000);
  const [min, max] =
    resource.name === "system" ? [1, firstRegular - 1] : [firstRegular, loginNumber("UID_MAX") ?? 60_000];
  const declared = new Map(ctx.catalog.flatMap((one) => (one.kind === "user" ? [[one.name, one] as const] : [])));
  const shadows = userShadows();
  const changes = ctx.accounts.localUsers().flatMap((user) => {
    const { name, uid } = user;
    const own = declared.get(name);
    if (uid < min || uid > max || resource.except?.includes(name) === true || own?.ensure === "absent") return [];
    const change = inTurn([
      checkShell(resource, own, user, ctx),
      checkPassword(rulesFor(resource, own), name, ctx, shadows),
    ]);
    return change.type === "ok" ? [] : [{ ...change, summary: escapeUnsafe(`${name}: ${change.summary}`) }];
  });
  const all = inTurn(changes);
  if (all.type === "ok" || changes.length <= namedMax) return all;
  const summaries = changes.map(({ summary }) => summary);
  const summary = `${summaries.slice(0, namedMax).join("; ")}; and ${changes.length - namedMax} more users`;
  return { ...all, summary, preview: summaries.slice(namedMax).join("\n") };
}

/** A user that the policy gives keys to is meant to log in, and keeps its shell. */
function checkShell(
  { shell }: UsersResource,
  own: UserResource | undefined,
  user: User,
  ctx: ResourceContext,
): CheckResult {
  if (shell === undefined || shell === user.shell || own?.shell !== undefined) return ok;
  if ((own?.authorizedKeys ?? []).length > 0 || [shell, user.shell].every((one) => refusesLogin.test(one))) return ok;
  const call = { tool: "usermod", options: [`--shell=${shell}`], name: user.name } as const;
  return changeBy(call, `shell ${user.shell} -> ${shell}`, ctx);
}

function rulesFor(resource: UsersResource, own: UserResource | undefined): PasswordRules {
  const left = passwordFields.filter((field) => own?.[field] === undefined && resource[field] !== undefined);
  return Object.fromEntries(left.map((field) => [field, resource[field]]));
}
