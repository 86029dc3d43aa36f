/**
 * The part that `vigo enroll` and `vigo run` share: opens state directory and key, starts the core over real
 * connections, and stops everything in order. Each command decides itself how long the agent runs.
 */
import { unsavedId, withFailure, type AppliedRun, type AwaitedFile } from "../../core/fleet-model/run.ts";
import type { Hindrance } from "../../core/fleet-model/upgrade.ts";
import { isServed, type AgentReply } from "../../core/fleet-model/agent.ts";
import type { AgentBoot, EnrollmentSettings, RefusedPolicy, SavedWork } from "../../core/agent/machine.ts";
import { signerOf, type KeyPair } from "../../core/driver/keys.ts";
import { envoyIdOf, type EnvoyId } from "../../core/kernel/id.ts";
import { quoted } from "../../core/kernel/text.ts";
import { ofMs } from "../../core/kernel/time.ts";
import { createEd25519 } from "../../adapters/crypto/ed25519.ts";
import { monotonicUs, wallMs } from "../../adapters/os/clock.ts";
import { envoyTlsOf, type EnvoyTls } from "../../adapters/crypto/envoy-certificate.ts";
import type { Log } from "../../adapters/os/log.ts";
import { AgentProcess, type AgentHost, type BoltResponse, type BoltRequest } from "./agent-process.ts";
import { jitterSeedOf, type Cadence, type StateDir } from "./state-dir.ts";
import { BoltDownloads, endpointsFor, type DownloadOptions } from "./download.ts";
import { SourceCache, type Download } from "./resources/files/source-cache.ts";
import { required } from "../../core/kernel/assert.ts";
import { duplicateAdvice } from "../../adapters/wording/duplicate-text.ts";
import { AuthorsGate } from "./authors/gate.ts";
import { gatherFacts } from "./machine-facts.ts";
import { termsText } from "../../adapters/wording/pause-text.ts";
import { byClock, type Pause } from "../../core/roster/pause-rows.ts";
import type { ApplyOptions } from "./apply.ts";
import { resourcesOf } from "./catalog-run.ts";
import { rememberSecrets } from "./former-secrets.ts";
import { DownloadNote } from "./download-note.ts";
import { Fetches } from "./resources/downloads/fetches.ts";

/** Connections to bolts. */
export interface Connections {
  send(request: BoltRequest): Promise<BoltResponse>;
  /** Sets how often the connection to the owner is probed; null restores the default. */
  watch?(everyMs: number | null): void;
  /** Closes the connection to the owner, without a call of `onLost`. */
  disconnect?(): void;
  close(): void;
}

/** `isReplaced` means that another agent with the same key has taken over the connection. */
export interface LostConnection {
  readonly at: string;
  readonly why: string;
  readonly isReplaced: boolean;
}

export interface ConnectionOptions {
  readonly tls: EnvoyTls;
  /** Whether the agent keeps running; false for a single run. */
  readonly stays?: boolean;
  readonly onPush: () => void;
  readonly onDryRun?: (endpoint: BoltRequest["endpoint"], job: number) => void;
  readonly onLost: (lost: LostConnection) => void;
}

export interface AgentOptions {
  readonly state: StateDir;
  readonly log: Log;
  readonly openConnections: (callbacks: ConnectionOptions) => Connections;
  readonly apply: AgentHost["apply"];
  readonly enrollment: EnrollmentSettings | null;
  readonly isOnce: boolean;
  readonly isLeaving?: boolean;
  /** The folder that stands for `/`, whose system the facts name; by default the whole machine. */
  readonly root?: string | null;
  /** The gate of the state directory, if the caller shares it with others. */
  readonly gate?: AuthorsGate;
  /** The version to report to its bolt instead of its own. */
  readonly version?: string | undefined;
  /** Why it cannot upgrade itself, to report to its bolt. */
  readonly hindrance?: Hindrance | undefined;
  readonly onStep: (reply: AgentReply | null) => void;
  readonly onApplied: (applied: AppliedRun) => void;
  readonly onFailed: (caught: Error) => void;
}

export interface RunningAgent {
  readonly envoy: EnvoyId;
  readonly process: AgentProcess;
  /**
   * Fetches the sources of one run, until either signal aborts, and shows what the run waits for. It goes on with a file
   * that the run before has left.
   */
  downloader(
    version: number,
    shutdown: AbortSignal,
    withdrawn: AbortSignal,
  ): Pick<ApplyOptions, "download" | "fetches" | "onFetching">;
  /** Resolves when the current run and `others` have ended. The connections stay open until then. */
  stop(others?: Promise<void>): Promise<void>;
}

/** Starts an agent on a state directory that this process has locked. Throws `Refused` as `StateDir` does. */
export function startAgent(options: AgentOptions): RunningAgent {
  const { state, log, isLeaving = false, gate = new AuthorsGate(state.folder) } = options;
  const { unsaved } = state;
  const signatures = createEd25519();
  const isNew = state.loadKey(signatures) === null;
  const key: KeyPair = state.openKey(signatures);
  const envoy = envoyIdOf(key.publicKey);
  const saved = options.enrollment === null ? state.loadPlace() : null;
  const askedNames = saved === null ? [] : state.loadAskedNames(saved.receipt.message.hostname);
  let cadence = state.loadCadence();
  // The record that a policy was refused is cleared at the start, since the agent may have been upgraded. If it still
  // cannot read the policy, the bolt's next answer records that again.
  const saveRefusedPolicy = (refused: RefusedPolicy | null): void =>
    unsaved.save("which policy is refused", () => state.saveRefusedPolicy(refused));
  if (state.loadRefusedPolicy() !== null) saveRefusedPolicy(null);
  const connections = options.openConnections({
    tls: envoyTlsOf(key),
    stays: !options.isOnce,
    onPush: () => process.onPush(),
    onLost: (lost) => onLost(lost, process, log),
  });
  const process: AgentProcess = new AgentProcess({
    boot: { seed: jitterSeedOf(key), envoy, isNew, isLeaving, saved, askedNames, ...bootOf(options, cadence, gate) },
    host: {
      now: monotonicUs,
      facts: () => gatherFacts(options.root ?? null),
      send: (request) => connections.send(request),
      disconnect: () => connections.disconnect?.(),
      savePlace: (place) => state.savePlace(place),
      saveWork: (work) => saveWork(state, work),
      saveUnfinished: (count) => unsaved.save("that a run is under way", () => state.saveUnfinished(count)),
      saveRefusedPolicy,
      changedOwnHold: () => state.holds.changedOwn(),
      savePauses: (pauses, isRunning) => {
        unsaved.save("the holds", () => state.holds.saveTaken(pauses, isRunning));
        logPauses(log, pauses);
      },
      apply: async (request) => {
        const { applied, endsAgent } = await options.apply(request);
        return { applied: withUnsaved(applied, state), endsAgent };
      },
      log,
    },
    signer: signerOf(signatures, key),
    verifier: signatures,
    gate,
    version: options.version,
    hindrance: options.hindrance,
    onStep: (reply) => {
      unsaved.catchUp();
      if (isServed(reply)) {
        const told = { intervalMs: reply.nextMs, spreadMs: reply.spreadMs };
        if (!isSameCadence(cadence, told)) unsaved.save("the check-in interval", () => state.saveCadence(told));
        cadence = told;
        // If the owner has a standby, the agent pings more often, to notice sooner when it has to turn to that.
        connections.watch?.(reply.hasStandby === true ? reply.spreadMs : null);
      }
      options.onStep(reply);
    },
    onApplied: options.onApplied,
    onFailed: options.onFailed,
  });
  const endWatch = state.holds.watch(() => process.onHoldChanged());
  const told = state.holds.taken().filter(({ kind }) => kind !== "own-hold");
  if (told.length > 0) logPauses(log, told);
  process.start();
  return {
    envoy,
    process,
    downloader: downloaderOf(process, new DownloadNote(state, log), {
      send: (request) => connections.send(request),
      verifier: signatures,
    }),
    stop: async (others) => {
      endWatch();
      await process.stop();
      await others;
      connections.close();
    },
  };
}

function logPauses(log: Log, pauses: readonly Pause[]): void {
  if (pauses.length === 0) log.info("no freeze or hold is in force any more");
  for (const pause of pauses) {
    const what = pause.kind === "freeze" ? "frozen: no new version comes" : "held: no run begins";
    log.info(what, { terms: termsText(byClock(pause, 0, wallMs())) });
  }
}

function onLost({ at, why, isReplaced }: LostConnection, agent: AgentProcess, log: Log): void {
  // Do not reconnect at once: two agents with one key would take the connection from each other without end.
  if (isReplaced) {
    const next = duplicateAdvice;
    return log.warn("another agent uses this key and took over the connection to the bolt", { at, next });
  }
  log.info("the connection to the bolt is lost; reconnecting soon", { at, why });
  agent.onLost();
}

/** Also drops the cached source files when there is no catalog, because no run will come to do that. */
function saveWork(state: StateDir, work: SavedWork): void {
  if (work.policy?.catalog === null) new SourceCache(state.folder).keepOnly([]);
  rememberSecretsOf(work, state);
  state.unsaved.save("the policy with its runs", () => state.saveWork(work));
}

function rememberSecretsOf(work: SavedWork | null, { folder }: StateDir): void {
  const catalog = work?.policy?.catalog ?? null;
  const resources = catalog === null ? [] : resourcesOf(catalog);
  if (typeof resources !== "string") rememberSecrets(folder, resources);
}

/** The enrollment is read when the first file is needed: the agent may have been handed over since its run began. */
function downloaderOf(
  agent: AgentProcess,
  note: DownloadNote,
  options: Pick<DownloadOptions, "send" | "verifier">,
): RunningAgent["downloader"] {
  const onAnswer = (): void => agent.onDownloading();
  const fetches = new Fetches();
  let downloads: BoltDownloads | undefined;
  return (policyVersion, shutdown, withdrawn) => {
    const earlier = downloads?.unfinished() ?? null;
    downloads = undefined;
    const onAwaiting = (file: AwaitedFile | null): void => {
      note.set(file && { ...file, policyVersion });
      agent.onAwaiting(file);
    };
    const waiting: DownloadOptions["agent"] = {
      onAwaiting,
      checkIn: () => agent.checkIn(),
      isInContact: () => agent.isInContact(),
    };
    const ofRun = { ...options, shutdown, withdrawn, earlier, onAnswer, agent: waiting };
    const download: Download = (source, following) => {
      const place = required(agent.saved(), "an agent without a place applies a policy");
      const { hostname } = place.receipt.message;
      downloads ??= new BoltDownloads({ ...ofRun, hostname, endpoints: endpointsFor(place) });
      return downloads.fetch(source, following);
    };
    return { download, fetches, onFetching: onAwaiting };
  };
}

/** Adds to the run's report that the state directory accepts no writes, unless the run has freed enough room. */
function withUnsaved(applied: AppliedRun, { unsaved, folder }: StateDir): AppliedRun {
  const refusal = unsaved.catchUp();
  if (refusal === null) return applied;
  const next = refusal.next ?? `df -h ${quoted(folder)}`;
  return withFailure(applied, unsavedId, `${refusal.code}: ${refusal.message} Next: ${next}`);
}

/**
 * What the core starts with, read from the state directory. An agent that no bolt has served yet has no interval, and
 * checks in at once (`isOnce`); others spread their first check-in over their interval.
 */
function bootOf(
  { state, isOnce, enrollment }: AgentOptions,
  { intervalMs, spreadMs }: Cadence,
  gate: AuthorsGate,
): Pick<
  AgentBoot,
  "hasAuthors" | "work" | "unfinished" | "isOnce" | "isSingleRun" | "enrollment" | "interval" | "spreadMs" | "pauses"
> {
  const interval = intervalMs === null ? null : ofMs(intervalMs);
  state.unsaved.save("the second copies of key and enrollment", () => state.mend());
  state.unsaved.save("the second copy of the authors", () => gate.repair());
  const work = gate.restore(state.loadWork());
  // Stored by 0.6.0: a catalog whose secrets are not noted. The first answer of a bolt may replace it.
  rememberSecretsOf(work, state);
  const unfinished = state.loadUnfinished();
  const hasAuthors = gate.isOn();
  const pauses = state.holds.taken();
  return {
    work,
    unfinished,
    hasAuthors,
    pauses,
    isOnce: isOnce || interval === null,
    isSingleRun: isOnce,
    enrollment,
    interval,
    spreadMs,
  };
}

function isSameCadence(a: Cadence, b: Cadence): boolean {
  return a.intervalMs === b.intervalMs && a.spreadMs === b.spreadMs;
}
