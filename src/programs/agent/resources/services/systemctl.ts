/** Calls `systemctl`. Each `name` is the one that a failure is reported with. */
import { requireSuccess } from "../commands/program-result.ts";
import type { ProgramResult, RunProgram } from "../commands/program.ts";

export interface Runner {
  readonly run: RunProgram;
}

export const queryTimeoutS = 30;
/**
 * Bounds the wait for one-shot units and for a systemd that does not answer. Other units have timeouts of their own.
 */
const changeTimeoutS = 600;

/** The output of a query, whatever its exit code. */
export async function askSystemctl(args: readonly string[], { run }: Runner): Promise<string> {
  const result = await run(["systemctl", ...args], { timeoutS: queryTimeoutS });
  return result.type === "exit" ? result.output.trim() : "";
}

/** Makes a change. Throws `Refused` (SERVICE_FAILED). */
export async function systemctl(args: readonly string[], name: string, ctx: Runner): Promise<void> {
  requireDone(await runSystemctl(args, ctx), args[0] ?? "", name);
}

export function runSystemctl(args: readonly string[], { run }: Runner): Promise<ProgramResult> {
  return run(["systemctl", "--no-ask-password", ...args], { timeoutS: changeTimeoutS, isChange: true });
}

export function requireDone(result: ProgramResult, verb: string, name: string): void {
  // The change stops this very agent too; systemd finishes it alone.
  if (result.type === "awaits-agent") return;
  requireSuccess(result, "SERVICE_FAILED", `systemctl ${verb} failed`, name, journalOf(name));
}

export function journalOf(name: string): string {
  return `journalctl -n 30 -u ${name}`;
}
