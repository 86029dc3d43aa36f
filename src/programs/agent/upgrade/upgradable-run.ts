/**
 * Wraps `vigo run` so that the agent can be upgraded while it runs. The agent is paused while the new version makes one
 * run on trial. If that fails the old agent resumes; otherwise the new one has to be started. Under systemd this
 * process exits and is restarted. Elsewhere it stays, as the parent that starts the new agent and all later ones.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { exitCodes } from "../../../core/kernel/errors/exit-codes.ts";
import type { BoltEndpoint } from "../../../core/fleet-model/statement.ts";
import { upgradeJob, type Hindrance } from "../../../core/fleet-model/upgrade.ts";
import { run, type RunOptions } from "../run.ts";
import type { ConnectionOptions } from "../running-agent.ts";
import { Installation, outputOf, type CommandLine } from "./installation.ts";
import { trialVariable, upgrade } from "./upgrade.ts";
import { serve } from "../service.ts";

/**
 * `parentVariable` tells an agent that an older agent is its parent. By exiting with `startAgain` it asks that parent
 * to start the current version. Neither may ever change, because the parent may be any older version.
 */
const parentVariable = "VIGO_UPGRADE_PARENT";
const startAgain = 75;
/**
 * The least time from a failed trial to the next while authors are on. Each trial causes two runs (the new agent's and
 * the resumed old one's), so a bolt must not be able to repeat trials at will (AU-20).
 */
const trialsApartMs = 60_000;

/** Resolves with the exit code. */
export async function runUpgradable(options: RunOptions): Promise<number> {
  const version = takeVariable(trialVariable);
  const hasParent = takeVariable(parentVariable) !== undefined;
  if (options.once)
    return version === undefined ? serve({ ...options, hindrance: "once" }) : run({ ...options, version });
  // A child's standard input is a pipe from its parent, which closes when the parent ends or wants the child to stop.
  const ends = [options.stopRequested, ...(hasParent ? [once(process.stdin.resume(), "end")] : [])];
  const shutdown = new AbortController();
  const stopRequested = Promise.race(ends).then(() => shutdown.abort(new Error("its agent was stopped")));
  const installation = Installation.find();
  let isUpgraded = false;
  for (let isRetry = false; !isUpgraded && !shutdown.signal.aborted; isRetry = true) {
    isUpgraded = await runUntilTrial({ ...options, stopRequested }, installation, shutdown.signal, isRetry);
  }
  if (shutdown.signal.aborted || typeof installation === "string") return exitCodes.done;
  if (hasParent) return startAgain;
  return (await isRestartedBySystemd()) ? exitCodes.done : keepRunning(installation.command(), stopRequested);
}

/** Reads a variable of the environment and removes it, so that commands of the policy do not inherit it. */
function takeVariable(name: string): string | undefined {
  const value = process.env[name];
  delete process.env[name];
  return value;
}

/** Runs the agent until it is stopped or a new one has been tried. Returns whether the new one is now current. */
async function runUntilTrial(
  options: RunOptions,
  installation: Installation | Hindrance,
  shutdown: AbortSignal,
  isRetry: boolean,
): Promise<boolean> {
  const { state, log, openConnections } = options;
  const calmAt = performance.now() + (isRetry ? trialsApartMs : 0);
  const pausing = new AbortController();
  const underWay = new Set<Promise<boolean>>();
  const pause = async (hasAuthors: boolean): Promise<void> => {
    if (hasAuthors) await sleep(Math.max(0, calmAt - performance.now()), undefined, { signal: shutdown });
    pausing.abort();
    await running;
  };
  const begin = (endpoint: BoltEndpoint, { tls }: ConnectionOptions): void => {
    if (underWay.size > 0) return;
    // The upgrade needs its own connections, because those of the agent close when it pauses.
    const connections = openConnections({ tls, onPush: () => undefined, onLost: () => undefined });
    const send = connections.send.bind(connections);
    const outcome = upgrade({ installation, state, log, endpoint, send, shutdown, pause }).finally(() => {
      connections.close();
      if (!pausing.signal.aborted) underWay.clear();
    });
    underWay.add(outcome);
  };
  const running = serve({
    ...options,
    hindrance: typeof installation === "string" ? installation : undefined,
    pauseRequested: once(pausing.signal, "abort"),
    openConnections: (callbacks) =>
      openConnections({
        ...callbacks,
        onDryRun: (endpoint, job) =>
          // A bolt orders an upgrade by pushing a dry run with this reserved job number.
          job === upgradeJob ? begin(endpoint, callbacks) : callbacks.onDryRun?.(endpoint, job),
      }),
  });
  await running;
  // A stop waits for a trial, which has locked the state directory, but not for the download before it.
  return pausing.signal.aborted && (await Promise.all(underWay)).includes(true);
}

async function isRestartedBySystemd(): Promise<boolean> {
  if (process.env["INVOCATION_ID"] === undefined) return false;
  const shown = await outputOf(["systemctl", "show", "--property=MainPID,Restart", "vigo.service"]).catch(() => "");
  return [`MainPID=${process.pid}`, "Restart=always"].every((line) => shown.split("\n").includes(line));
}

/** Acts as the parent: runs the current agent as a child, and again whenever it exits with `startAgain`. */
async function keepRunning([program, ...first]: CommandLine, stopRequested: Promise<void>): Promise<number> {
  for (;;) {
    const env = { ...process.env, [parentVariable]: "1" };
    const child = spawn(program, [...first, ...process.argv.slice(2)], { env, stdio: ["pipe", "inherit", "inherit"] });
    // The child is stopped by closing its input. It may have got the same signal, and a second one would cut its run
    // off.
    void stopRequested.then(() => child.stdin.destroy());
    await once(child, "exit");
    if (child.exitCode !== startAgain) return child.exitCode ?? exitCodes.failed;
  }
}
