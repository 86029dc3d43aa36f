/** `vigo hold` and `vigo release`. They need no bolt, and work beside a running agent. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { monotonicUs, wallMs } from "../../adapters/os/clock.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { termsText } from "../../adapters/wording/pause-text.ts";
import { parseDuration } from "../../adapters/yaml/units.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { toMs } from "../../core/kernel/time.ts";
import { byClock, pauseLimits, type Pause } from "../../core/roster/pause-rows.ts";
import { timeoutMsOf, badUsage } from "./options.ts";
import { placeIn } from "./run.ts";
import type { StateDir } from "./state-dir.ts";

export interface HoldFlags {
  readonly reason: string;
  readonly for: string;
  readonly timeout: string;
  readonly dryRun?: true;
}

/** Returns what to print once no run is under way, and throws `Refused` if that takes too long. */
export async function hold(state: StateDir, flags: HoldFlags): Promise<string> {
  const pause = holdOf(flags);
  const timeoutMs = timeoutMsOf(flags.timeout);
  placeIn(state);
  const terms = sanitizeForTerminal(termsText(byClock(pause, 0, wallMs())));
  if (flags.dryRun === true) return `Dry run, nothing was changed: would hold this machine, ${terms}\n`;
  state.holds.saveOwn(pause);
  const deadline = monotonicUs() + 1_000 * timeoutMs;
  // An agent that takes the lock from now on reads the file before its first run.
  while (state.lockHolder() !== null && state.holds.own() !== null) {
    const progress = state.holds.progressOf(pause);
    if (progress === "stopped") break;
    if (monotonicUs() >= deadline) throw notStopped(progress === "running");
    await sleep(50);
  }
  if (state.holds.own() === null) throw new Refused(overAlready);
  return `This machine is held, ${terms}\n`;
}

function holdOf(flags: HoldFlags): Pause {
  const reason = flags.reason.trim();
  if (reason === "" || Buffer.byteLength(reason) > pauseLimits.reasonBytes)
    throw badUsage(`A reason has 1 to ${pauseLimits.reasonBytes} bytes.`, flags.reason);
  const span = parseDuration(flags.for);
  const untilMs = span === undefined ? 0 : Math.ceil(toMs(span));
  if (untilMs < 1_000 || untilMs > pauseLimits.holdMs) throw badUsage("A hold lasts from 1s to 30d.", flags.for);
  return { id: randomBytes(pauseLimits.idBytes).toString("hex"), kind: "own-hold", by: userName(), reason, untilMs };
}

/** Behind sudo, the person and not root. */
function userName(): string {
  const { SUDO_USER: caller, USER: user, LOGNAME: login } = process.env;
  const name = [caller, user, login].find((one) => one !== undefined && /^[\w.@-]{1,64}$/u.test(one));
  return name ?? (process.getuid?.() === 0 ? "root" : `uid ${process.getuid?.()}`);
}

const overAlready: Refusal = {
  code: "TIMEOUT",
  message: "The hold ran out or was released before the agent had stopped, so the machine is not held.",
  next: "repeat the command with a longer --for",
};

function notStopped(isRunning: boolean): Refused {
  const why = isRunning
    ? "an earlier run is still under way"
    : "the running agent has not confirmed it. The agent is too old, is hung, or cannot write to its disk";
  const next = isRunning ? "repeat the command with a longer --timeout" : "restart or stop the agent";
  return new Refused({ code: "TIMEOUT", message: `The hold is stored, but ${why}.`, next });
}

/** Returns what to print. */
export function release(state: StateDir, isDryRun: boolean): string {
  placeIn(state);
  const own = state.holds.own();
  if (!isDryRun) state.holds.saveOwn(null);
  const done = isDryRun ? "Dry run, nothing was changed: would end the hold." : "The hold is ended.";
  const ordered = state.holds.inForce().filter(({ kind }) => kind === "hold");
  return [
    own === null ? "This machine has no hold from `vigo hold`; nothing was changed." : done,
    ...ordered.map((one) => `It is still held from a server, ${sanitizeForTerminal(termsText(one))}`),
    ...(ordered.length > 0 ? ["To end that hold, run this on a server: vigocli envoys release HOST"] : []),
    "",
  ].join("\n");
}
