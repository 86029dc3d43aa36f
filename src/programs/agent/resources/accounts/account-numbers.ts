/**
 * Keeps useradd and groupadd from assigning a number that is reserved: for an account that the policy creates later
 * (RS-44), or by the home that a removed user has left (RS-45).
 */
import { existsSync, lstatSync, readdirSync } from "node:fs";
import type { GroupResource, UserResource } from "../../../../core/policy/resource.ts";
import { comingNumber, loginNumber } from "./accounts.ts";
import type { ResourceContext } from "../context.ts";
import { homes } from "./user-home.ts";

/** The ranges that apply unless login.defs sets others. */
const ranges = { system: { min: 101, max: 999 }, ordinary: { min: 1_000, max: 60_000 } } as const;

/** Options for a new account. `number`: its own, or `comingNumber` for any. */
export async function numberOptions(
  account: UserResource | GroupResource,
  number: number,
  ctx: ResourceContext,
): Promise<readonly string[]> {
  const isSystem = account.system === true;
  if (account.kind === "group" && number !== comingNumber) return [`--gid=${number}`];
  // Both uids and gids are reserved, because the group of a user gets the same number where that is free.
  const reserved = comingNumbers(account, ctx);
  const forGroup = rangeOptions("GID", isSystem, reserved);
  if (account.kind === "group") return forGroup;
  if (number === comingNumber) {
    return [...rangeOptions("UID", isSystem, [...reserved, ...formerOwners(ctx)]), ...forGroup];
  }
  const isFree = !reserved.includes(number) && (await ctx.accounts.group(String(number))) === null;
  return [`--uid=${number}`, ...(isFree ? [] : forGroup)];
}

/** The numbers of the policy's other accounts that do not exist yet. */
function comingNumbers(own: UserResource | GroupResource, ctx: ResourceContext): readonly number[] {
  const local = { user: ctx.accounts.localUsers(), group: ctx.accounts.localGroups() };
  return ctx.catalog.flatMap((one) => {
    if ((one.kind !== "user" && one.kind !== "group") || one.ensure === "absent") return [];
    if (one.kind === own.kind && one.name === own.name) return [];
    return local[one.kind].some(({ name }) => name === one.name)
      ? []
      : ((one.kind === "user" ? one.uid : one.gid) ?? []);
  });
}

function formerOwners(ctx: ResourceContext): readonly number[] {
  if (!existsSync(homes)) return [];
  const owners = readdirSync(homes).map((name) => lstatSync(`${homes}/${name}`, { throwIfNoEntry: false })?.uid ?? 0);
  const local = new Set(ctx.accounts.localUsers().map(({ uid }) => uid));
  return owners.filter((uid) => !local.has(uid));
}

/** Narrows the range that numbers are taken from to its widest part without a reserved one. */
function rangeOptions(id: "UID" | "GID", isSystem: boolean, reserved: readonly number[]): readonly string[] {
  const [key, usual] = isSystem ? [`SYS_${id}`, ranges.system] : [id, ranges.ordinary];
  const min = loginNumber(`${key}_MIN`) ?? usual.min;
  const max = loginNumber(`${key}_MAX`) ?? usual.max;
  const inside = reserved.filter((one) => one >= min && one <= max).sort((one, other) => one - other);
  if (inside.length === 0) return [];
  const parts = [min - 1, ...inside].map((below, at) => ({ from: below + 1, to: (inside[at] ?? max + 1) - 1 }));
  const { from, to } = parts.reduce((best, part) => (part.to - part.from > best.to - best.from ? part : best));
  return [`--key=${key}_MIN=${from}`, `--key=${key}_MAX=${to}`];
}
