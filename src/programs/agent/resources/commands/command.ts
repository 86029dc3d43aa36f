/**
 * The `command` resource: runs a shell command when it is needed. That is decided by `creates` (a path that shows that
 * it has run), by a notification if it runs only on refresh, and by the guards `only_if` and `unless`, which are shell
 * commands too. Guards also run in a dry run, so they must change nothing.
 */
import { homedir } from "node:os";
import type { CommandResource } from "../../../../core/policy/resource.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { askGuard, type Shell } from "./guard.ts";
import { environmentFor, userToRunAs, withoutOwnFailure, wordsFor } from "./other-user.ts";
import { Unforeseeable } from "../resource-refusal.ts";
import type { ProgramOptions, ProgramResult } from "./program.ts";
import { resultText, withOutput, requireEnded } from "./program-result.ts";
import { hasEntry, ok, type CheckResult, type ResourceContext } from "../context.ts";

/**
 * The command is passed in the environment: every user can read the arguments of a process, but only its own user the
 * environment (SC-6).
 */
const shell = ["/bin/sh", "-c", 'eval "unset VIGO_COMMAND; $VIGO_COMMAND"'] as const;

export async function checkCommand(
  resource: CommandResource,
  ctx: ResourceContext,
  isRefreshed: boolean,
): Promise<CheckResult> {
  if (resource.refreshOnly && !isRefreshed) return ok;
  if (resource.creates !== null && hasEntry(resource.creates, ctx)) return ok;
  const as = resource.user === undefined ? "" : ` as ${(await userToRunAs(resource.user, ctx)).name}`;
  const { isNeeded, remarks } = await askGuards(resource, ctx);
  if (!isNeeded) return remarks.length === 0 ? ok : { type: "ok", remark: ["not run", ...remarks].join("; ") };
  const summary = [escapeUnsafe(ctx.secrets.hide(`run${as}: ${resource.run}`)), ...remarks].join("; ");
  const finalSummary = (): string => ["ran", ...remarks].join("; ");
  return { type: "differs", summary, finalSummary, apply: () => runCommand(resource, ctx) };
}

async function askGuards(
  resource: CommandResource,
  ctx: ResourceContext,
): Promise<{ readonly isNeeded: boolean; readonly remarks: readonly string[] }> {
  const guards = [
    { field: "only_if", text: resource.onlyIf, mustHold: true },
    { field: "unless", text: resource.unless, mustHold: false },
  ];
  // Only a guard's errors are kept, because its output may be a log with the complaints of other shells.
  const shell: Shell = (text) => runInFolder(text, resource, ctx, { isErrorsOnly: true });
  const remarks: string[] = [];
  for (const { field, text, mustHold } of guards) {
    if (text === null) continue;
    const { holds, remark } = await askGuard(field, text, resource, shell, ctx.isStrict);
    if (remark !== null) remarks.push(remark);
    if (holds !== mustHold) return { isNeeded: false, remarks };
  }
  return { isNeeded: true, remarks };
}

async function runCommand(resource: CommandResource, ctx: ResourceContext): Promise<void> {
  const result = await runInFolder(resource.run, resource, ctx, { isChange: true });
  // The command is stopping or restarting this very agent, and can finish only after the agent has ended.
  if (result.type === "awaits-agent") return ctx.onEndsAgent?.();
  requireEnded(result);
  if (result.type === "exit" && result.code === 0) return;
  const code = result.type === "timed-out" ? "COMMAND_LATE" : "COMMAND_FAILED";
  throw withOutput({ code, message: `The command ${resultText(result)}.`, value: resource.name }, result);
}

/**
 * Runs a shell text in `cwd`, and hides secrets in its output. With `--root` it starts inside that folder and gets
 * VIGO_ROOT, but is not confined to it.
 */
export async function runInFolder(
  run: string,
  { cwd, timeoutS, env: own = [], user: name }: Pick<CommandResource, "cwd" | "timeoutS" | "env" | "user">,
  ctx: ResourceContext,
  options: Pick<ProgramOptions, "isChange" | "isErrorsOnly"> = {},
): Promise<ProgramResult> {
  const { root } = ctx.tree;
  const user = name === undefined ? null : await userToRunAs(name, ctx);
  if (user !== null && ctx.accounts.isPretended(user.name))
    throw new Unforeseeable(`its guard runs as ${user.name}, whom the run changes first`);
  const home = root === null ? { HOME: user?.home ?? homedir() } : { HOME: root, VIGO_ROOT: root };
  const pairs = own.map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)] as const);
  const given = user === null ? { ...Object.fromEntries(pairs), VIGO_COMMAND: run } : environmentFor(user, run, own);
  ctx.onShell?.();
  const before = user && wordsFor(user);
  const ended = await ctx.tree.inFolder(cwd ?? "/", (folder) =>
    ctx.run(before === null ? shell : [...before, ...shell], {
      ...options,
      timeoutS,
      cwd: folder,
      env: { ...home, ...given },
    }),
  );
  const result = before === null ? ended : withoutOwnFailure(ended);
  return "output" in result ? { ...result, output: ctx.secrets.hide(result.output) } : result;
}
