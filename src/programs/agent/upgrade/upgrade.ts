/**
 * Replaces the running agent with the version that its bolt offers. The new program is first tried for one run, and
 * made current only if that goes well. Until then the old agent stays the current one, also after a crash (UP-4).
 *
 *   offer --signed, if authors are on--> fetched --> unpacked --old agent pauses--> one run by the new --> switched
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import type { Log } from "../../../adapters/os/log.ts";
import { isOn } from "../../../core/authors/judge.ts";
import { judgeProgram } from "../../../core/authors/programs.ts";
import type { BoltEndpoint } from "../../../core/fleet-model/statement.ts";
import {
  hindranceTexts,
  upgradeLimits,
  whyNotUpgradable,
  type Hindrance,
  type UpgradeOffer,
  type UpgradeState,
} from "../../../core/fleet-model/upgrade.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { softwareVersion } from "../../../core/kernel/software-version.ts";
import { decodeAgentReply, sealAgentRequest } from "../../../core/wire/agent-frames.ts";
import { authorsLost } from "../../../core/agent/authors-gate.ts";
import { loadAuthors } from "../authors/saved.ts";
import { BoltDownloads } from "../download.ts";
import type { Send } from "../dry-run/ask-bolt.ts";
import { placeIn } from "../run.ts";
import type { StateDir } from "../state-dir.ts";
import type { CommandLine, Installation } from "./installation.ts";

/**
 * The environment variable that marks the trial run of a new agent. It holds the old version, which the new agent
 * reports to its bolt during the trial. Older agents set it, so its name must not change.
 */
export const trialVariable = "VIGO_UPGRADE_FROM";

const heldText = "it is held, and an upgrade needs a run";

export interface UpgradeOptions {
  /** How the agent is installed; or, as a word, the reason why this installation cannot be upgraded. */
  readonly installation: Installation | Hindrance;
  readonly state: StateDir;
  readonly log: Log;
  readonly endpoint: BoltEndpoint;
  readonly send: Send;
  readonly shutdown: AbortSignal;
  /** Resolves when the old agent has ended its run and let go of the state directory. */
  readonly pause: (hasAuthors: boolean) => Promise<void>;
}

/** Returns whether the new agent is now current. Never rejects: a failure is logged and reported to the bolt. */
export async function upgrade(options: UpgradeOptions): Promise<boolean> {
  const { installation, log } = options;
  if (typeof installation === "string") return tell(options, "skipped", hindranceTexts[installation]).then(() => false);
  if (options.state.holds.isHeld()) return tell(options, "skipped", heldText).then(() => false);
  const progress = setInterval(() => void tell(options, "started"), upgradeLimits.progressMs);
  try {
    const offer = await tell(options, "started");
    if (typeof offer === "string") throw new Error(offer);
    await install(offer, installation, options);
    log.info("upgraded; starting the new agent", { from: softwareVersion, to: offer.version });
    return true;
  } catch (caught) {
    const why = caught instanceof Error ? caught.message : String(caught);
    log.error(`the upgrade failed${options.shutdown.aborted ? "" : "; this agent goes on"}`, { why });
    await tell(options, "failed", why);
    return false;
  } finally {
    clearInterval(progress);
  }
}

/** Reports the state of the upgrade. Returns the bolt's offer, or why there is none. */
async function tell(options: UpgradeOptions, state: UpgradeState, why = ""): Promise<UpgradeOffer | string> {
  const { installation, endpoint, send } = options;
  const kind = typeof installation === "string" ? "" : installation.kind;
  const bytes = sealAgentRequest({ type: "upgrade", kind, state, why: why.slice(0, upgradeLimits.whyBytes) });
  const response = await send({ endpoint, method: "Upgrade", bytes, timeoutMs: 10_000, isToOwner: false });
  if (!response.ok) return `its bolt does not answer: ${response.detail}`;
  const reply = decodeAgentReply(response.reply, createEd25519());
  if (reply instanceof Malformed) return `its bolt sent ${reply.message}`;
  if (reply.type === "upgrade") return reply;
  return "refusal" in reply ? reply.refusal.message : "its bolt offers nothing";
}

async function install(offer: UpgradeOffer, installation: Installation, options: UpgradeOptions): Promise<void> {
  const { state, endpoint, send, shutdown, log } = options;
  const { version, digest, size } = offer;
  const hasAuthors = requireAllowed(offer, state);
  log.info("upgrading", { from: softwareVersion, to: version });
  const { hostname } = placeIn(state).receipt.message;
  const verifier = createEd25519();
  const downloads = new BoltDownloads({ hostname, endpoints: [endpoint], send, verifier, shutdown, isOwnUp: true });
  const archive = await downloads.fetch({ path: "the agent", digest, size });
  // This is checked again, because a bolt can prolong the download until authors have changed or were turned on.
  requireAllowed(offer, state);
  try {
    const told = await installation.unpack(digest, archive);
    if (told !== version) throw new Error(`the program is ${told}, and its bolt runs ${version}; restart the bolt`);
    await options.pause(hasAuthors);
    await tryOut(installation.command(digest), options);
    // The new agent starts alone, so it need not spread its first check-in as a whole fleet would.
    state.saveCadence({ ...state.loadCadence(), spreadMs: 500 });
    installation.switchTo(digest);
  } finally {
    installation.discard(digest);
  }
}

/** Throws unless the offered version is allowed and, with authors on, signed. Returns whether authors are on. */
function requireAllowed({ version, digest, signing }: UpgradeOffer, state: StateDir): boolean {
  const why = whyNotUpgradable(softwareVersion, version);
  if (why !== null) throw new Error(why);
  const saved = loadAuthors(state.folder);
  if (saved === "lost") throw new Error(authorsLost.message);
  if (saved === null || !isOn(saved.trust)) return false;
  const offered = judgeProgram(saved.trust, signing?.release ?? null, digest, placeIn(state).receipt.message.hostname);
  if (offered !== null) throw new Error(`its bolt offered ${offered}`);
  return true;
}

/** Runs the new agent once. Throws unless a bolt serves it and no more resources fail than with the old one. */
async function tryOut([program, ...first]: CommandLine, { state, shutdown }: UpgradeOptions): Promise<void> {
  shutdown.throwIfAborted();
  const work = state.loadWork();
  const before = work?.queue.at(-1) ?? work?.last;
  const child = spawn(program, [...first, ...process.argv.slice(2), "--once"], {
    env: { ...process.env, [trialVariable]: softwareVersion },
    stdio: ["ignore", "inherit", "inherit"],
    timeout: upgradeLimits.trialMs,
    killSignal: "SIGKILL",
  });
  const stop = (): boolean => child.kill("SIGTERM");
  shutdown.addEventListener("abort", stop);
  await once(child, "exit").finally(() => shutdown.removeEventListener("abort", stop));
  shutdown.throwIfAborted();
  // A hold that came meanwhile has kept the new agent from the run that was to prove it.
  if (state.holds.isHeld()) throw new Error(heldText);
  if (child.exitCode === 0) return;
  // Exit code 1 may only mean that resources failed, as they may have with the old agent. That is accepted if the new
  // agent has made and reported a run of its own, in which no more failed than before.
  const reported = state.loadWork()?.last;
  if (
    child.exitCode !== 1 ||
    !reported ||
    reported.startedMs === before?.startedMs ||
    reported.number === work?.last?.number
  )
    throw new Error(`the new agent ended its first run with ${child.signalCode ?? `exit code ${child.exitCode}`}`);
  if (reported.counts.failed > (before?.counts.failed ?? 0) || (reported.error !== null && !before?.error))
    throw new Error(`the new agent's first run (${reported.number}) had more failures; see vigocli runs show`);
}
