/** Adds to the failure of a service how its program ended and what it logged, so that nobody has to log in for it. */
import { Refused } from "../../../../adapters/os/refused.ts";
import { lastLines } from "../commands/program-output.ts";
import type { ResourceContext } from "../context.ts";
import type { ResourceRefusal } from "../resource-refusal.ts";

/** The failure is reported without whatever takes longer to find out. */
const asking = { timeoutS: 5 } as const;

/** Makes a change of the unit. Only what happens from now on is quoted: older lines may hold secrets of older policies. */
export async function explainingFailure(id: string, ctx: ResourceContext, change: () => Promise<void>): Promise<void> {
  const sinceMs = Date.now();
  const sinceUs = Number(process.hrtime.bigint() / 1_000n);
  try {
    await change();
  } catch (caught) {
    if (!(caught instanceof Refused) || caught.refusal.code !== "SERVICE_FAILED") throw caught;
    const refusal: ResourceRefusal = caught.refusal;
    const message = refusal.message + (await endText(id, sinceUs, ctx));
    const logged = await logLines(id, sinceMs, ctx);
    const explained: ResourceRefusal = { ...refusal, message, output: [...(refusal.output ?? []), ...logged] };
    throw new Refused(explained);
  }
}

/** Empty unless the main process has failed since then, and systemd has not started another. */
async function endText(id: string, sinceUs: number, ctx: ResourceContext): Promise<string> {
  const properties = "--property=ExecMainCode,ExecMainStatus,ExecMainExitTimestampMonotonic";
  const result = await ctx.run(["systemctl", "show", properties, "--", id], asking);
  if (result.type !== "exit") return "";
  const value = (name: string): number =>
    Number(new RegExp(`^ExecMain${name}=(\\d+)$`, "mu").exec(result.output)?.[1] ?? 0);
  if (value("Status") === 0 || value("ExitTimestampMonotonic") < sinceUs) return "";
  return ` Its program ${value("Code") === 1 ? "exited with code" : "was killed by signal"} ${value("Status")}.`;
}

/** The lines of the unit's own processes. With `--unit`, those of systemd about the unit would crowd them out. */
async function logLines(id: string, sinceMs: number, ctx: ResourceContext): Promise<readonly string[]> {
  await ctx.run(["journalctl", "--sync"], asking);
  const which = ["--boot", `--since=@${(sinceMs / 1_000).toFixed(3)}`, `_SYSTEMD_UNIT=${id}`];
  const result = await ctx.run(["journalctl", "--quiet", "--no-pager", "--all", "--output=cat", ...which], asking);
  if (result.type !== "exit" || result.code !== 0) return [];
  return lastLines(ctx.secrets.hide(result.output), result.linesLost ?? 0);
}
