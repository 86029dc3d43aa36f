/**
 * `vigo run`: applies the policy of the agent's bolt until a signal ends it. `--once`: one check-in, one run and its
 * report.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { errorOf } from "../../core/kernel/errors/catalog.ts";
import type { AppliedRun, ResourceOutcome } from "../../core/fleet-model/run.ts";
import { isServed, type AgentReply } from "../../core/fleet-model/agent.ts";
import { exitCodes, type ExitCode } from "../../core/kernel/errors/exit-codes.ts";
import type { SavedEnrollment } from "../../core/agent/machine.ts";
import type { DeferredStep } from "./apply.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { startAgent, type RunningAgent, type AgentOptions } from "./running-agent.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { runCatalog, type RunTarget } from "./catalog-run.ts";
import { ContactRecorder, observeConnections } from "./contact.ts";
import { copyNotice, isCopy } from "./instance.ts";
import { sweepJobs } from "./left-jobs.ts";
import { DryRunJobs } from "./dry-run/jobs.ts";
import { FileTree } from "./resources/files/file-tree.ts";
import { rivalText } from "./resources/files/settings-text.ts";
import { notFoundText } from "./resources/commands/guard.ts";
import { refusalOf, refusalLine } from "./resources/resource-refusal.ts";
import { UncheckedFiles } from "./resources/files/unchecked-files.ts";
import type { StateDir } from "./state-dir.ts";
import { AuthorsGate } from "./authors/gate.ts";

export interface RunOptions extends Pick<AgentOptions, "openConnections" | "version" | "hindrance"> {
  readonly state: StateDir;
  readonly root: string | null;
  readonly log: Log;
  readonly write: (text: string) => void;
  readonly once: boolean;
  /** Resolves when a signal asks for the end. */
  readonly stopRequested: Promise<void>;
  /** Like `stopRequested`, but the current run gets all the time that it needs. */
  readonly pauseRequested?: Promise<unknown>;
}

/**
 * After a signal the current run may go on for `graceMs` (T54). It is then canceled, and has `lastProgramMs` to end.
 */
const graceMs = 25_000;
const lastProgramMs = 4_000;

export async function run(options: RunOptions): Promise<ExitCode> {
  const { state, log } = options;
  const release = state.lockToRun();
  try {
    const machine = machineOf(options, placeIn(state));
    return await runUntilStopped(options, machine, log);
  } finally {
    release();
  }
}

/** Starts the agent, waits for a signal, a failure or the end of `--once`, and then stops it in order. */
async function runUntilStopped(options: RunOptions, atStart: RunTarget, log: Log): Promise<ExitCode> {
  const machine = { ...atStart };
  const shutdown = new AbortController();
  const cancel = new AbortController();
  /** Restarts or stops of the agent's own service that the last run asked for. They wait until it is reported. */
  let deferred: DeferredStep[] = [];
  let askingSystemd: Promise<unknown> = Promise.resolve();
  const gate = new AuthorsGate(machine.stateFolder);
  const dryRuns = new DryRunJobs({ machine, log, gate, shutdown: shutdown.signal });
  const contact = new ContactRecorder(options.state);
  const progress: Progress = { reply: null, applied: null, wasServed: false };
  const { promise: over, resolve: end } = Promise.withResolvers<Error | null>();
  const agent: RunningAgent = startAgent({
    root: options.root,
    state: options.state,
    log,
    openConnections: (callbacks) =>
      observeConnections(
        dryRuns.connect(options.openConnections, callbacks),
        (request, why) => contact.onNoAnswer(request, why),
        (request) => contact.onAnswered(request),
      ),
    enrollment: null,
    gate,
    isOnce: options.once,
    version: options.version,
    hindrance: options.hindrance,
    apply: async (request) => {
      deferred = [];
      const defer = (step: DeferredStep): void => void deferred.push(step);
      const signals = { shutdown: shutdown.signal, cancel: cancel.signal };
      const downloads = agent.downloader(request.version, shutdown.signal, request.withdrawn);
      const { guard = null } = request;
      const order = { ...request, guard, dryRun: false, ...signals, defer, ...downloads };
      const applied = await dryRuns.inTurn(() =>
        runCatalog(machine, order, gate.whyNotApplied(request, machine.hostname)),
      );
      return { applied, endsAgent: deferred.length > 0 };
    },
    onApplied: (applied) => {
      progress.applied = applied;
      options.state.saveBootOfRun();
      logRun(log, applied);
      // cloud-init may name the instance only after the agent has started.
      warnOfCopy(options, agent);
      // V8 would otherwise let the garbage of many runs pile up. engine.ts provides `gc`.
      if (!options.once) setImmediate(() => globalThis.gc?.());
    },
    onFailed: end,
    onStep: (reply) => {
      if (reply !== null) contact.onReply((progress.reply = reply));
      progress.wasServed ||= isServed(reply);
      // A check-in may finish a rename that was cut off.
      machine.hostname = agent.process.saved()?.receipt.message.hostname ?? machine.hostname;
      if (!agent.process.isSettled()) return;
      if (
        agent.process.hasLostPolicy() &&
        gate.whyNotHeld(null, machine.hostname) === null &&
        !options.state.holds.isHeld()
      )
        sweepWithoutPolicy(machine, log);
      // During a shutdown they stay owed, since this process may go on after it.
      const steps = shutdown.signal.aborted ? [] : deferred.splice(0);
      if (steps.length > 0) askingSystemd = runDeferred(steps, log).then(() => options.once && end(null));
      else if (options.once) end(null);
    },
  });
  log.info("running", { envoy: agent.envoy, hostname: machine.hostname, version: softwareVersion });
  warnOfCopy(options, agent);
  // An upgrade pauses the agent: it ends as soon as the runs and dry runs that are already queued have ended.
  void options.pauseRequested?.then(() => dryRuns.inTurn(() => nextTurn(null))).then(end);
  const failed = await Promise.race([over, options.stopRequested.then(() => null)]);
  if (!options.once && failed === null) agent.process.onStopping();
  shutdown.abort();
  const graceTimer = setTimeout(() => cancel.abort(), graceMs);
  const graceEnd = new Promise<void>((resolve) => setTimeout(resolve, graceMs + lastProgramMs).unref());
  await Promise.race([Promise.all([agent.stop(dryRuns.ended()), askingSystemd]), graceEnd]);
  clearTimeout(graceTimer);
  // A download from a URL may have outlasted its run.
  cancel.abort();
  if (failed !== null) throw failed;
  log.info("stopped");
  if (!options.once) return exitCodes.done;
  return options.state.loadRefusedPolicy() === null ? exitOf(progress) : exitCodes.failed;
}

function warnOfCopy(options: RunOptions, agent: RunningAgent): void {
  if (!isCopy(options, agent.process.saved())) return;
  const { code, message, next } = copyNotice(options.state);
  options.log.warn("running as another machine", { code, message, next });
}

/**
 * A machine without a policy has no runs. Its unchecked files are still restored, and its dropped cron jobs removed
 * (RS-92).
 */
export function sweepWithoutPolicy(machine: RunTarget, log: Pick<Log, "info" | "warn">): void {
  for (const { id, result, detail } of [...putBackIn(machine), ...sweepJobs([], { ...machine, dryRun: false })]) {
    if (result === "failed") log.warn("failed", { resource: id, why: detail });
    else log.info(detail, { resource: id });
  }
}

function putBackIn({ root, stateFolder }: RunTarget): readonly ResourceOutcome[] {
  try {
    return new UncheckedFiles(FileTree.open(root, stateFolder), stateFolder).putBackAll();
  } catch (caught) {
    return [{ id: "policy", result: "failed", detail: refusalLine(refusalOf(root ?? "/", caught)) }];
  }
}

/** Asks systemd to restart or stop this agent. The agent goes on until systemd sends the signal. */
async function runDeferred(steps: readonly DeferredStep[], log: Log): Promise<void> {
  for (const step of steps) {
    log.info("asking systemd to restart or stop this agent's service, as its policy says");
    try {
      await step();
    } catch (caught) {
      log.warn("failed", { why: refusalLine(refusalOf("/", caught)) });
    }
  }
}

/** What decides the exit code of `--once`: the last reply, the last run, and whether a check-in was accepted. */
interface Progress {
  reply: AgentReply | null;
  applied: AppliedRun | null;
  wasServed: boolean;
}

function exitOf({ reply, applied, wasServed }: Progress): ExitCode {
  if (applied !== null && (applied.error !== null || applied.counts.failed > 0)) return exitCodes.failed;
  if (wasServed) return exitCodes.done;
  return reply?.type === "refused" ? errorOf(reply.refusal.code).exit : exitCodes.timedOut;
}

export function machineOf({ state, root }: Pick<RunOptions, "state" | "root">, place: SavedEnrollment): RunTarget {
  return {
    root,
    hostname: place.receipt.message.hostname,
    stateFolder: state.folder,
    refreshesFile: state.refreshesFile,
  };
}

export function placeIn(state: StateDir): SavedEnrollment {
  const place = state.loadPlace();
  if (place !== null) return place;
  const message = `This machine is not enrolled: no enrollment was found in ${state.folder}.`;
  throw new Refused({ code: "NOT_ENROLLED", message, value: state.folder, next: "vigo enroll" });
}

function logRun(log: Log, { trigger, counts, outcomes, error, tookMs, policyVersion }: AppliedRun): void {
  for (const { id, result, detail } of outcomes) {
    if (result === "failed") logFailure(log, id, detail);
    else if (detail.includes(notFoundText) || detail.includes(rivalText)) log.warn(detail, { resource: id });
  }
  const { ok, changed, failed, skipped } = counts;
  const why: { readonly trigger: "interval" | "policy" | "push" | "operator" } = { trigger };
  const fields = { ...why, policyVersion, ok, changed, failed, skipped, tookMs, ...(error === null ? {} : { error }) };
  if (error === null && failed === 0) log.info("applied", fields);
  else log.warn(error !== null && ok + changed === 0 ? "not applied" : "applied, not all of it", fields);
}

/** An entry of the log is one line, so each line of a program's output gets its own, behind a bar. */
function logFailure(log: Log, resource: string, detail: string): void {
  const [why, ...lines] = detail.split("\n");
  log.warn("failed", { resource, why });
  for (const line of lines) log.warn(`| ${line}`);
}
