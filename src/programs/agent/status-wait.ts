/**
 * `vigo status --wait`: waits until the machine has applied its policy (AG-25). It only reads the state directory, so it
 * may begin before the token file is there or the service runs. No obstacle ends the wait early, since each may pass.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { termsText } from "../../adapters/wording/pause-text.ts";
import { isHold } from "../../core/agent/pauses.ts";
import { isFailing, statusOfRun, type Run } from "../../core/fleet-model/run.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { agentStopsText } from "./apply.ts";
import { AuthorsGate } from "./authors/gate.ts";
import { copyNotice, isCopy, type Folders } from "./instance.ts";
import { StateDir } from "./state-dir.ts";

const pollMs = 500;

/**
 * Resolves with null once the policy is applied, or with the obstacle that is left when the time is up. `onDelay` gets each
 * new obstacle before that. Throws `Refused` when the state directory cannot be read.
 */
export async function waitUntilApplied(
  { state, root }: Folders,
  timeoutMs: number,
  onDelay: (why: string) => void,
): Promise<Refusal | null> {
  // A warning about a damaged file would otherwise be repeated at each look.
  const quiet = { state: new StateDir(state.folder, () => undefined), root };
  const untilMs = performance.now() + timeoutMs;
  for (let told = ""; ;) {
    const obstacle = whyNotEnrolled(quiet) ?? whyNotApplied(quiet.state);
    const leftMs = untilMs - performance.now();
    if (obstacle === null || leftMs <= 0) return obstacle;
    if (obstacle.message !== told) onDelay((told = obstacle.message));
    await sleep(Math.min(pollMs, leftMs));
  }
}

/** This is asked first, because until then the runs on the disk may be those of another machine. */
function whyNotEnrolled(folders: Folders): Refusal | null {
  const { state } = folders;
  if (state.hasTokenFile()) return waitsForAgent(state, "This machine has not enrolled from its token file");
  const place = state.loadPlace();
  if (place === null)
    return pending("This machine is not enrolled.", `write a token to ${state.tokenFile}, or run vigo enroll`);
  if (isCopy(folders, place)) return copyNotice(state);
  if (state.isLeaving()) return pending("This machine has left the fleet.", "systemctl restart vigo");
  if (!place.isRemoved) return null;
  const next = "stop the agent, and run vigo enroll --new-key";
  return { code: "ENVOY_REMOVED", message: "This machine was removed from the fleet.", next };
}

function whyNotApplied(state: StateDir): Refusal | null {
  // The agent notes the boot after it has saved the run, so they are read in the other order.
  if (state.hasBootedSinceRun()) return waitsForAgent(state, "No run has ended since this machine booted");
  const refused = state.loadRefusedPolicy();
  if (refused !== null) return failed(`This machine refuses version ${refused.version} of its policy.`, [refused.why]);
  const work = new AuthorsGate(state.folder).restore(state.loadWork());
  const catalog = work?.policy?.catalog ?? null;
  if (work === null || catalog === null) return whyNoPolicy(state);
  const run = work.queue.at(-1) ?? work.last;
  if (run?.fingerprint !== catalog.fingerprint || wasCutShort(run, state))
    return waitsForAgent(state, "No run of the policy has ended");
  if (!isFailing(statusOfRun(run))) return null;
  const failures = run.outcomes.filter(({ result }) => result === "failed");
  const lines = failures.flatMap(({ id, detail }) => `${id}: ${detail}`.split("\n"));
  const where = failures[0] === undefined ? "" : ` at ${failures[0].id}`;
  return failed(`The last run has failed${where}.`, run.error === null ? lines : [run.error, ...lines]);
}

function whyNoPolicy(state: StateDir): Refusal {
  const isServed = state.loadContact()?.trouble === null;
  if (!isServed || state.holds.isHeld()) return waitsForAgent(state, "This machine has not got its policy");
  const next = "add a line for it to envoys.vgo and publish. If it has one, run vigocli doctor on a server";
  return pending("Its bolt has given this machine no policy.", next);
}

/** A run that a stop has cut short has no failure. A long report may lack its skipped resources. */
function wasCutShort({ counts, outcomes }: Run, state: StateDir): boolean {
  return counts.skipped > 0 && (state.loadUnfinished() > 0 || outcomes.some(({ detail }) => detail === agentStopsText));
}

/** Completes the sentence with what keeps the agent from going on. */
function waitsForAgent(state: StateDir, what: string): Refusal {
  if (state.lockHolder() === null)
    return pending(`${what}, and no agent runs.`, "start the vigo service, or use vigo run");
  const hold = state.holds.inForce().find(isHold);
  if (hold !== undefined)
    return pending(`${what}, and it is held ${termsText(hold)}.`, "end the hold, or wait for its end");
  const trouble = state.loadContact()?.trouble ?? null;
  const [cause, next = "read the agent's log with journalctl -u vigo"] = trouble?.split(" Next: ") ?? [];
  if (cause !== undefined) return pending(`${what}: ${cause.replace(/\.$/u, "")}.`, next);
  return pending(`${what}.`, "repeat the command with a longer --timeout");
}

function pending(message: string, next: string): Refusal {
  return { code: "POLICY_PENDING", message, next };
}

function failed(message: string, details: readonly string[]): Refusal {
  return { code: "RUN_FAILED", message, details, next: "correct the policy or the machine, and wait for the next run" };
}
