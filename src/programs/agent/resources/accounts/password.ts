/**
 * The lock and the ageing of a local user's password. Only a password that works ages: an expired one also blocks
 * logins by key, and a user without one could not change it.
 */
import type { UserResource } from "../../../../core/policy/resource.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { changeBy, conflict, inTurn } from "./account-tools.ts";
import { shadowOf, type Shadow } from "./accounts.ts";

export const passwordFields = ["passwordLocked", "passwordMinDays", "passwordMaxDays"] as const;

export type PasswordRules = Pick<UserResource, (typeof passwordFields)[number]>;

/** The maximum age of a password that means "never expires", and the default of login.defs. */
export const agelessDays = 99_999;
const dayMs = 86_400_000;

export function checkPassword(
  rules: PasswordRules,
  name: string,
  ctx: ResourceContext,
  shadows = (user: string): Shadow | null | undefined => shadowOf("user", user),
): CheckResult {
  if (passwordFields.every((field) => rules[field] === undefined)) return ok;
  const { passwordLocked, passwordMinDays, passwordMaxDays } = rules;
  const shadow = shadows(name);
  if (shadow === undefined && ctx.accounts.isPretended(name)) return ok;
  if (shadow === undefined) {
    const why = "This user's password is not in /etc/shadow, or only root can read it there";
    throw conflict(`${why}; leave the fields of the password out.`, name);
  }
  if (shadow === null) return ok;
  const works = !/^[!*]/u.test(shadow.password);
  if (passwordLocked === true) return works ? locking(name, shadow, ctx) : ok;
  // Without a password behind the mark, unlocking would let anybody in.
  const unlocks = passwordLocked === false && /^![^!*]/u.test(shadow.password);
  if (!works && !unlocks) return ok;
  const limits = [
    { word: "min", wanted: passwordMinDays, current: Number(shadow.minDays) },
    { word: "max", wanted: passwordMaxDays, current: shadow.maxDays === "" ? agelessDays : Number(shadow.maxDays) },
  ].filter(({ wanted, current }) => wanted !== undefined && wanted !== current);
  const options = limits.map(({ word, wanted }) => `--${word}days=${wanted}`);
  const summary = limits.map(({ word, wanted, current }) => `password_${word}_days ${current} -> ${wanted}`).join("; ");
  const expires = passwordMaxDays !== undefined && isOlder(shadow, passwordMaxDays);
  const remark = expires ? "; its password has expired by that, and must be changed at the next login" : "";
  return inTurn([
    unlocks ? changeBy({ tool: "usermod", options: ["--unlock"], name }, "password unlocked", ctx) : ok,
    limits.length === 0 ? ok : changeBy({ tool: "chage", options, name }, summary + remark, ctx),
  ]);
}

/** Nobody can change a locked password, so its ageing ends. One that has expired may be meant to keep its user out. */
function locking(name: string, shadow: Shadow, ctx: ResourceContext): CheckResult {
  const days = shadow.maxDays === "" ? agelessDays : Number(shadow.maxDays);
  const ages = days < agelessDays && !isOlder(shadow, days);
  return inTurn([
    ages ? changeBy({ tool: "chage", options: ["--maxdays=-1"], name }, "no ageing", ctx) : ok,
    changeBy({ tool: "usermod", options: ["--lock"], name }, "password locked", ctx),
  ]);
}

function isOlder({ changed }: Shadow, days: number): boolean {
  return changed !== "" && Number(changed) + days <= Date.now() / dayMs;
}
