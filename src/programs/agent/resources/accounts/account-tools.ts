/**
 * Helpers of the `user` and `group` resources. Accounts are changed only through the machine's own tools (`useradd` and
 * its kin), which lock and sync the account files.
 */
import { lstatSync, rmSync } from "node:fs";
import { uptime } from "node:os";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import type { AccountKind } from "./accounts.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import type { ProgramResult } from "../commands/program.ts";
import { requireSuccess } from "../commands/program-result.ts";
import { accountName } from "../../../../core/policy/kinds/accounts.ts";

const timeoutS = 600;
/** How often a tool is run again after a stale lock was removed: each of the six account files has its own lock. */
const locksMax = 6;
const lockAgeMaxS = 600;

export interface ToolCall {
  readonly tool: `${AccountKind}${"add" | "mod" | "del"}` | "gpasswd" | "chage";
  readonly options: readonly string[];
  readonly name: string;
}

/** A difference that one call of a tool removes. Throws `Refused` (NEEDS_ROOT); its `apply` throws ACCOUNT_FAILED. */
export function changeBy(
  { tool, options, name }: ToolCall,
  summary: string,
  ctx: ResourceContext,
): CheckResult & { type: "differs" } {
  if (process.geteuid?.() !== 0) {
    const message = "Only root changes users and groups; run vigo as root.";
    throw new Refused({ code: "NEEDS_ROOT", message, value: name });
  }
  const apply = async (): Promise<void> => {
    const run = (): Promise<ProgramResult> => ctx.run([tool, ...options, "--", name], { timeoutS, isChange: true });
    let result = await run();
    for (let left = locksMax; left > 0 && removeStaleLock(result); left--) result = await run();
    ctx.accounts.forget();
    const isBusy = "output" in result && /used by process|logged in/u.test(result.output);
    const next = isBusy ? `ps -fu ${name}` : `getent ${tool.startsWith("g") ? "group" : "passwd"} ${name}`;
    requireSuccess(result, "ACCOUNT_FAILED", `${tool} failed`, name, next);
  };
  return { type: "differs", summary, apply };
}

/**
 * If the tool failed on a lock file that a crash has left, removes that file and returns true, so the call is repeated.
 * A stale lock names no process, or is old and names one that has the id by chance. Removing it is safe: a tool
 * complains only once it holds /etc/.pwd.lock, so no other account tool is running.
 */
function removeStaleLock(result: ProgramResult): boolean {
  if (result.type !== "exit" || result.code === 0) return false;
  const lock = /(\/etc\/(?:passwd|group|g?shadow|sub[ug]id)\.lock) (without a|with an invalid|already used by) PID/u;
  const [, path, why] = lock.exec(result.output) ?? [];
  if (path === undefined) return false;
  const status = lstatSync(path, { throwIfNoEntry: false });
  if (status === undefined) return true;
  const ageS = Math.abs(Date.now() - status.mtimeMs) / 1_000;
  if (why === "already used by" && ageS < Math.min(uptime(), lockAgeMaxS)) return false;
  rmSync(path, { force: true });
  return true;
}

/** Combines several checks into one, whose `apply` makes their changes in the given order. */
export function inTurn(checks: readonly CheckResult[]): CheckResult {
  const differences = checks.filter((one) => one.type === "differs");
  if (differences.length === 0) return ok;
  return {
    type: "differs",
    summary: escapeUnsafe(differences.map(({ summary }) => summary).join("; ")),
    preview: differences.flatMap(({ preview = "" }) => (preview === "" ? [] : preview)).join("\n"),
    leaves: differences.flatMap(({ leaves }) => leaves ?? []),
    pretend: () => {
      for (const { pretend } of differences) pretend?.();
    },
    apply: async () => {
      for (const { apply } of differences) await apply();
    },
  };
}

export async function settle(check: CheckResult): Promise<void> {
  if (check.type === "differs") await check.apply();
}

/** Throws `Refused`: ACCOUNT_BAD, ACCOUNT_IN_ROOT. */
export function requireManageable(name: string, ctx: ResourceContext): void {
  if (!accountName.test(name)) {
    const message = "A name has up to 32 letters, digits, `_`, `-` and dots, and begins with a letter or `_`.";
    throw new Refused({ code: "ACCOUNT_BAD", message, value: name });
  }
  if (ctx.tree.root === null) return;
  const message = "Users and groups belong to the whole machine; they cannot be managed with --root.";
  throw new Refused({ code: "ACCOUNT_IN_ROOT", message, value: name });
}

/** Throws `Refused` (ACCOUNT_CONFLICT) when the account has another number, or another account has this one. */
export async function requireNumber(
  { kind, name }: { readonly kind: AccountKind; readonly name: string },
  { wanted, current }: { readonly wanted: number | undefined; readonly current: number | undefined },
  ctx: ResourceContext,
): Promise<void> {
  if (wanted === undefined || wanted === current) return;
  const field = kind === "user" ? "uid" : "gid";
  if (current !== undefined) {
    const why = `Its ${field} is ${current} here, and with ${wanted} it would lose its files`;
    throw conflict(`${why}; leave \`${field}\` out, or renumber it and its files by hand.`, name);
  }
  const other = await ctx.accounts[kind](String(wanted));
  if (other !== null) throw conflict(`The ${field} ${wanted} belongs to ${other.name} here; give another one.`, name);
}

export function conflict(message: string, name: string): Refused {
  return new Refused({ code: "ACCOUNT_CONFLICT", message, value: name });
}
