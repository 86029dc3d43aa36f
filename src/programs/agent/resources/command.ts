/**
 * A shell command, with guards that decide whether it is needed (RS-14). Guards also run in a dry run, so they must
 * change nothing.
 */
import { homedir } from "node:os";
import type { CommandResource } from "../../../core/policy/resource.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { escapeUnsafe } from "../../../core/kernel/text.ts";
import { statusOf } from "./entry.ts";
import { MissingFolder } from "./file-tree.ts";
import type { ProgramResult } from "./program.ts";
import { resultText, requireEnded } from "./program-result.ts";
import { ok } from "./context.ts";
import type { CheckResult, ResourceContext } from "./context.ts";

/** Every user can read the arguments of a process, and only its own user the environment (SC-6). */
const shell = ["/bin/sh", "-c", 'eval "unset VIGO_COMMAND; $VIGO_COMMAND"'] as const;

export async function checkCommand(
  resource: CommandResource,
  ctx: ResourceContext,
  isRefreshed: boolean,
): Promise<CheckResult> {
  if (resource.refreshOnly && !isRefreshed) return ok;
  if (!(await isNeeded(resource, ctx))) return ok;
  const summary = escapeUnsafe(`run: ${resource.run}`);
  return { type: "differs", summary, finalSummary: () => "ran", apply: () => runCommand(resource, ctx) };
}

async function isNeeded(resource: CommandResource, ctx: ResourceContext): Promise<boolean> {
  const { creates, onlyIf, unless } = resource;
  if (creates !== null && exists(creates, ctx)) return false;
  if (onlyIf !== null && !(await succeeds("only_if", onlyIf, resource, ctx))) return false;
  return unless === null || !(await succeeds("unless", unless, resource, ctx));
}

function exists(path: string, ctx: ResourceContext): boolean {
  try {
    return ctx.tree.within(path, (location) => statusOf(location) !== null);
  } catch (caught) {
    if (caught instanceof MissingFolder) return false;
    throw caught;
  }
}

async function succeeds(guard: string, run: string, resource: CommandResource, ctx: ResourceContext): Promise<boolean> {
  const result = await runInFolder(run, resource, ctx, false);
  if (result.type === "exit") return result.code === 0;
  const message = `Its guard \`${guard}\` ${resultText(result)}; whether it is needed is not known.`;
  throw new Refused({ code: "GUARD_FAILED", message, value: resource.name });
}

async function runCommand(resource: CommandResource, ctx: ResourceContext): Promise<void> {
  const result = await runInFolder(resource.run, resource, ctx, true);
  // It restarts this very agent, which happens once the run has ended (RS-26).
  if (result.type === "awaits-agent") return;
  requireEnded(result);
  if (result.type === "exit" && result.code === 0) return;
  const code = result.type === "timed-out" ? "COMMAND_LATE" : "COMMAND_FAILED";
  throw new Refused({ code, message: `The command ${resultText(result)}.`, value: resource.name });
}

/** In a root a command starts there and gets VIGO_ROOT; nothing but its user's rights keeps it inside. */
export async function runInFolder(
  run: string,
  { cwd, timeoutS, env: own = [] }: Pick<CommandResource, "cwd" | "timeoutS" | "env">,
  ctx: ResourceContext,
  isChange: boolean,
): Promise<ProgramResult> {
  const { root } = ctx.tree;
  const home = root === null ? { HOME: homedir() } : { HOME: root, VIGO_ROOT: root };
  const pairs = own.map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)] as const);
  const env = { ...home, ...Object.fromEntries(pairs), VIGO_COMMAND: run };
  const result = await ctx.tree.inFolder(cwd ?? "/", (folder) =>
    ctx.run(shell, { timeoutS, cwd: folder, env, isChange }),
  );
  return "output" in result ? { ...result, output: ctx.secrets.hide(result.output) } : result;
}
