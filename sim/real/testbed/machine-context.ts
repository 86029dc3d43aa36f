/** The parts of a real run that its servers and agents use. */
import type { LogEntry } from "../../play/event-log.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import type { Ended, Programs } from "./programs.ts";
import type { Schedule } from "./schedule.ts";
import type { Site } from "./site.ts";

export interface MachineContext {
  readonly scenario: Scenario;
  readonly folder: string;
  readonly site: Site;
  readonly schedule: Schedule;
  readonly programs: Programs;
  log(type: LogEntry["type"], bolt: string, text: string): void;
  fail(oracle: string, bolt: string, text: string): void;
}

/** Reports a program that ended although no fault ended it. That is a violation. */
export function reportEnd(ctx: MachineContext, machine: string, program: string, { status, err }: Ended): void {
  const lines = err.trim().split("\n");
  const cause = lines.findLast((line) => /^\w*(?:Error|Bug)\b/u.test(line)) ?? lines.at(-1) ?? "";
  ctx.fail("bug", machine, `${program} ended by itself with ${status}: ${cause.slice(0, 300)}`);
}
