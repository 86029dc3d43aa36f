/**
 * An ephemeral machine signs off: at `vigo leave`, and when it shuts down. Key and place stay, so the next start of the
 * agent is served again. The file "leaving" has a running agent give up the state directory and rest (service.ts).
 */
import { spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { Refused } from "../../adapters/os/refused.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { isEphemeral } from "../../core/pattern/ephemeral.ts";
import { ContactRecorder, observeConnections } from "./contact.ts";
import { placeIn, type RunOptions } from "./run.ts";
import { startAgent } from "./running-agent.ts";

type LeaveOptions = Pick<RunOptions, "state" | "root" | "log" | "openConnections">;

/** The longest that a shutdown waits for a bolt. */
const shutdownMs = 10_000;

/** Returns what to print. Throws `Refused` when no bolt has confirmed it in time; a running agent then goes on. */
export async function leave(options: LeaveOptions, timeoutMs: number, isDryRun: boolean): Promise<string> {
  const { state } = options;
  const { message } = placeIn(state).receipt;
  if (!isEphemeral(message)) throw notEphemeral(message.hostname);
  if (isDryRun) return `Dry run, nothing was changed: ${message.hostname} would leave the fleet.\n`;
  const untilMs = performance.now() + timeoutMs;
  const hadLeft = state.isLeaving();
  try {
    do {
      // The file is written again and again, because an agent that is just starting removes it or misses it.
      state.saveLeaving(true);
      if (performance.now() >= untilMs) throw new Refused(agentBusy);
      await sleep(200);
    } while (state.lockHolder() !== null);
    await signOff(options, untilMs - performance.now());
  } catch (caught) {
    state.saveLeaving(hadLeft);
    throw caught;
  }
  return `${message.hostname} has left the fleet. It returns if its agent is restarted.\n`;
}

/** For a service that was told to stop. Its unit is ordered after the network, which is therefore still up. */
export async function leaveAtShutdown(options: LeaveOptions, leftMs: number): Promise<void> {
  const { state, log } = options;
  try {
    const place = process.env["INVOCATION_ID"] === undefined ? null : state.loadPlace();
    if (place === null || !isEphemeral(place.receipt.message) || !isShuttingDown()) return;
    await signOff(options, Math.min(leftMs, shutdownMs));
    log.info("left the fleet, because the machine shuts down");
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    log.warn("could not leave the fleet", { code: caught.refusal.code, message: caught.refusal.message });
  }
}

function isShuttingDown(): boolean {
  return spawnSync("systemctl", ["is-system-running"], { encoding: "utf8", timeout: 2_000 }).stdout === "stopping\n";
}

async function signOff({ state, root, log, openConnections }: LeaveOptions, timeoutMs: number): Promise<void> {
  const release = state.lockToRun();
  try {
    let last = noAnswer("");
    const { promise: over, resolve: end } = Promise.withResolvers<Error | null>();
    const agent = startAgent({
      state,
      root,
      log,
      openConnections: (callbacks) =>
        observeConnections(openConnections(callbacks), (_, why) => (last = noAnswer(why))),
      enrollment: null,
      isOnce: true,
      isLeaving: true,
      apply: () => Promise.reject(new Error("an agent that is leaving was asked to apply a policy")),
      onApplied: () => undefined,
      onFailed: end,
      onStep: (reply) => {
        if (agent.process.hasEnded()) end(reply?.type === "left" ? null : new Refused(last));
        if (reply?.type !== "wait" && reply?.type !== "refused") return;
        // Another bolt only points to the silent owner, and its advice is for a machine that stays.
        if (reply.refusal.code === "OWNER_ELSEWHERE") return;
        last = reply.refusal;
        if (last.code === "ENVOY_REMOVED") end(new Refused({ ...last, next: "systemctl disable --now vigo" }));
      },
    });
    const timer = setTimeout(() => end(new Refused(last)), Math.max(0, timeoutMs));
    const failed = await over;
    clearTimeout(timer);
    await agent.stop();
    if (failed !== null) throw failed;
    new ContactRecorder(state).onUnserved("it has left the fleet, and returns if its agent is restarted");
  } finally {
    release();
  }
}

function notEphemeral(hostname: string): Refused {
  const message = "Only a machine that got its name from a token with {id} can leave by itself.";
  const next = `on a server, run vigocli envoys remove ${hostname}`;
  return new Refused({ code: "NOT_EPHEMERAL", message, value: hostname, next });
}

function noAnswer(value: string): Refusal {
  const message = "No bolt has confirmed in time that this machine has left.";
  return {
    code: "NO_ANSWER",
    message,
    value,
    next: "try again, or switch the machine off: it is forgotten after envoys.forget_after",
  };
}

const agentBusy: Refusal = {
  code: "TIMEOUT",
  message: "The running agent has not stopped in time, so the machine has not left.",
  next: "repeat the command with a longer --timeout, or stop the agent first",
};
