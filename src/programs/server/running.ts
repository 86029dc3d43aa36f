/**
 * A running server: it connects the bolt and its driver to the real network, disk, clock and admin API.
 *
 *   opened -> net -> bolt + driver -> admin server -> running --stop--> drained --> closed
 */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { wallFloorOf } from "../../core/bolt/wall-clock.ts";
import { Bolt } from "../../core/bolt/bolt.ts";
import type { Boot } from "../../core/bolt/machine.ts";
import { Codec } from "../../core/driver/codec.ts";
import { Driver } from "../../core/driver/driver.ts";
import { signerOf, type SignatureScheme } from "../../core/driver/keys.ts";
import type { NetPort, Ports as HostPorts } from "../../core/driver/ports.ts";
import { correctedMs } from "../../core/protocol/future.ts";
import type { JournalOrder } from "../../core/protocol/journal.ts";
import { NoteLog } from "./note-log.ts";
import { readinessOf, whenStarted, type Readiness } from "./readiness.ts";
import type { Recorder } from "../../core/driver/recorder.ts";
import type { SignatureCounts } from "../../adapters/crypto/ed25519.ts";
import type { BoundedVerifier } from "../../adapters/crypto/bounded-verifier.ts";
import { ofMs } from "../../core/kernel/time.ts";
import { AccessTokens } from "../admin-api/access/access-tokens.ts";
import { localSocketPath } from "../admin-api/http/local-socket.ts";
import { openAdminServer, type AdminServer } from "../admin-api/server.ts";
import type { WebOptions } from "../admin-api/web/web-routes.ts";
import { WebSessions } from "../admin-api/web/web-sessions.ts";
import type { TlsMaterial } from "../../adapters/crypto/tls.ts";
import { copiesPortOf } from "./copies-port.ts";
import { WakeTimer } from "./wake-timer.ts";
import type { ConnectionShares } from "../../adapters/os/descriptors.ts";
import { consumeClockTrust } from "../../adapters/os/clock-trust.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { TimedStore } from "../../adapters/checks/bolt-inputs.ts";
import { monotonicUs, wallMs } from "../../adapters/os/clock.ts";
import type { Log } from "../../adapters/os/log.ts";
import type { StatusReport } from "../../core/protocol/status.ts";
import type { AdminAnswer, AdminRequest } from "../../core/protocol/admin.ts";
import type { Note } from "../../core/rooms/context.ts";
import type { BootstrapOptions } from "../admin-api/bootstrap/bootstrap-routes.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import { apiUrlOf, boltConfigOf, liveSettingsOf, webUrlOf } from "./bolt-config.ts";
import { bindRefused, hostOf } from "./listening.ts";
import { LiveFolder } from "./live-folder.ts";
import { MarkerKeeper } from "./marker-keeper.ts";
import type { DropLabel, Metrics } from "./metrics.ts";
import type { AgentsStats } from "../../../transports/grpc/agents.ts";
import { openNet, type Net } from "./net.ts";
import { fingerprintOf, type ServerContext } from "./server-context.ts";
import { openRecorder } from "./recording.ts";
import { recordEvent, recordRestore, recordWrongToken } from "./server-entries.ts";
import { webPlaceOf } from "./web-place.ts";
import { backupOf } from "./backup.ts";
import { OwnStacks } from "./stacks.ts";
import { nameOf } from "../../core/roster/names.ts";
import { awaitFreePatterns, isUseless, monitorOf, withFindings } from "./bolt-checks.ts";
import type { Checked, Monitor } from "./monitor.ts";
import { policyFilesOf } from "./policy-files.ts";
import { diskReportOf } from "../../adapters/checks/disk-readings.ts";
import type { DiskReport } from "../../core/protocol/disk.ts";
import { copiedTables } from "../../core/protocol/copy.ts";
import type { DiskFigures } from "./disk-metrics.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { DiskWatch } from "./disk-watch.ts";
import { backupNotice } from "../../adapters/backup/restore-notice.ts";
import type { SignIns } from "../admin-api/sign-in/sign-ins.ts";
import { signInsOf } from "./sign-ins.ts";
import { untilServed } from "./until-served.ts";

const joinTimeout = ofMs(20_000);
const wallEveryMs = 10_000;
const lookEveryMs = 2_000;
const quietCheckEveryMs = 15_000;
const graceMs = 5_000;

export interface ServerOptions {
  readonly ctx: ServerContext;
  readonly signatures: SignatureScheme;
  /** Verifies the signatures of messages from the network. */
  readonly verifier: BoundedVerifier;
  readonly log: Log;
  readonly metrics: Metrics;
  /** Folder for a recording; null records nothing. */
  readonly recordingFolder: string | null;
  readonly connections: ConnectionShares;
  /** Called when the database was restored from the standby, so that the server has to start anew. */
  readonly onRestored?: () => void;
  /** Reads the patterns that server.yaml has now; null if the file is invalid or unreadable. */
  readonly writtenPatterns?: () => readonly string[] | null;
}

export class RunningServer {
  readonly #options: ServerOptions;
  readonly #bolt: Bolt;
  readonly #driver: Driver;
  readonly #net: Net;
  readonly #codec: Codec;
  readonly #stopped = Promise.withResolvers<void>();
  #admin: AdminServer | null = null;
  #tokens: AccessTokens | null = null;
  #webPort = 0;
  readonly #timer = new WakeTimer(() => this.#driver.onDue());
  #wallTimer: NodeJS.Timeout | null = null;
  #isStopping = false;
  readonly #store: TimedStore;
  readonly #disk: DiskWatch;
  #tlsPin: string;
  readonly #notes: NoteLog;
  readonly #live: LiveFolder;
  readonly #stacks: OwnStacks;
  readonly #marker: MarkerKeeper;
  readonly monitor: Monitor;
  readonly signIns: SignIns;
  /** server.yaml as the last reload has accepted it; null before the first one. */
  reloaded: ServerConfig | null = null;
  /** Runs the health checks. It is set once the bolt has started, so `#ready` also uses it as the sign of that. */
  #checkTimer: NodeJS.Timeout | undefined;
  /** The signs of life that `#check` saw last, and a count of the bolt's notes, which is one of them. */
  #signs = "";
  #noteCount = 0;
  /** Polls while the bolt's start waits for its standby. */
  #startTimer: NodeJS.Timeout | undefined;

  private constructor(options: ServerOptions, net: Net, boot: Boot, recorder: Recorder | null) {
    const { ctx, signatures } = options;
    this.#options = options;
    this.#notes = new NoteLog(options);
    this.#marker = new MarkerKeeper(ctx, options.log);
    this.#net = net;
    this.#tlsPin = ctx.tls.pin;
    this.#stacks = new OwnStacks(ctx.config.dataDir);
    this.#live = new LiveFolder(ctx.config.dataDir, (why) => options.log.error(".live could not be written", { why }));
    this.#codec = new Codec(options.verifier, ctx.config.spannerId, options.verifier.strangers);
    this.#bolt = Bolt.create(boot, monotonicUs());
    const store = new TimedStore(ctx.database.store, monotonicUs);
    this.#store = store;
    this.#disk = new DiskWatch(ctx, options.log, () => this.#reportDisk());
    this.#driver = new Driver({
      machine: this.#bolt,
      ports: this.#ports(net.port, store),
      signatures,
      self: signerOf(signatures, ctx.identity.key),
      codec: this.#codec,
      observer: recorder,
    });
    this.monitor = monitorOf(this.#bolt, store, net, ctx, {
      disk: this.#disk,
      tokens: () => this.#tokens,
      log: options.log,
      onEvent: (verb, detail) => recordEvent(this, verb, detail),
    });
    this.signIns = signInsOf(ctx.config, options.log, { apiUrl: this.#bootstrap().url, nowMs: () => this.wallMs() });
    net.attach(this.#driver, (bolt) => nameOf(this.#bolt, bolt));
  }

  /** Opens the ports and starts the bolt. Throws `Refused`; then nothing runs. */
  static async start(options: ServerOptions): Promise<RunningServer> {
    const { ctx, signatures, log, recordingFolder } = options;
    const { config, identity } = ctx;
    const onFailed = (why: string): void => log.error("the recording ended, its disk failed", { why });
    const recording = recordingFolder === null ? null : openRecorder(recordingFolder, config.dataDir, onFailed);
    const net = await openPorts(options);
    const restored = backupNotice(config.dataDir);
    const boot: Boot = {
      seed: randomBytes(4).readUInt32LE(0),
      key: signerOf(signatures, identity.key).id,
      config: boltConfigOf(ctx, { grpc: net.grpcPort, api: config.apiListen.port }),
      saved: ctx.database.saved,
      files: ctx.files.saved,
      ...(restored !== undefined && { restored }),
      ...(ctx.mayLackWrites && { mayLackWrites: true }),
      wallMs: wallMs(),
    };
    const behindMs = wallFloorOf(boot.saved.settings) - boot.wallMs;
    const next = "correct the clock. If it is already correct, run vigocli license update --trust-clock";
    if (behindMs > correctedMs) log.warn("the clock is behind the time this server has seen", { behindMs, next });
    const running = new RunningServer(options, net, boot, recording);
    try {
      await running.#serve();
    } catch (caught) {
      await Promise.all([running.#admin?.close(), net.close()]);
      throw caught;
    }
    running.#begin(boot);
    if (running.#driver.isStarted() && isUseless(running.#bolt, running.monitor)) await running.#claimOrStop();
    running.#startTimer = whenStarted(running.#driver, log, () => {
      running.#checkTimer = setInterval(() => running.#check(), lookEveryMs);
      recordRestore(running, options.ctx, log);
      running.#check();
      running.#live.follow(running.#bolt.policy);
      log.info("ready", { mode: config.mode, grpc: net.grpcPort, api: running.apiPort, version: softwareVersion });
    });
    return running;
  }

  get replication(): Driver["replication"] {
    return this.#driver.replication;
  }

  get apiPort(): number {
    return this.#admin?.port ?? 0;
  }

  /** The bolt's status with the findings of all checks. It also updates the member marker on disk. */
  status(): StatusReport & Checked {
    const status = this.#net.withLinks(this.#bolt.view(monotonicUs()));
    this.#marker.follow(this.#bolt);
    return { ...status, ...this.monitor.check(status) };
  }

  diskFigures(): DiskFigures {
    return { disk: this.#disk.readings(), commitWaitMs: this.#store.waitMs() };
  }

  /** The bolt's wall time, which never goes back with the clock (BO-3). */
  wallMs(): number {
    return this.#bolt.wallMs(monotonicUs());
  }

  /**
   * Trusts the clock although the bolt has seen a later time, if an operator requested that. A request that cannot be
   * removed is ignored: it would count again at each later start.
   */
  applyClockTrust(): void {
    const { log, ctx } = this.#options;
    try {
      if (!consumeClockTrust(ctx.config.dataDir)) return;
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
      const { code, value, next } = caught.refusal;
      log.error("the request to trust the clock cannot be removed, so it is ignored", { code, value, next });
      return;
    }
    this.#driver.onWall(true);
    this.signIns.endFuture(wallMs());
    for (const { name } of this.#tokens?.madeInFuture(wallMs()) ?? []) {
      try {
        this.#tokens?.revoke({ name, dryRun: false });
        log.warn("an access token was made in the future, and is revoked", { name });
      } catch (caught) {
        if (!(caught instanceof Refused)) throw caught;
        log.error("the revocation of an access token could not be saved", { name, code: caught.refusal.code });
      }
    }
  }

  signatures(): SignatureCounts {
    return this.#options.verifier.counts();
  }

  agentAnswers(): ReturnType<Driver["agentAnswers"]> {
    return this.#driver.agentAnswers();
  }

  livePages(): number {
    return this.#admin?.livePages() ?? 0;
  }

  pagesUrl(): string | null {
    const { config } = this.#options.ctx;
    return config.webListen === "off" ? null : webUrlOf(config, { api: this.apiPort, web: this.#webPort });
  }

  agents(): AgentsStats {
    return this.#net.agents();
  }

  drops(): ReadonlyMap<DropLabel, number> {
    const drops = new Map<DropLabel, number>(this.#codec.drops());
    for (const [reason, count] of this.#net.drops()) drops.set(reason, (drops.get(reason) ?? 0) + count);
    return drops;
  }

  async ask(user: string, request: AdminRequest, order?: JournalOrder): Promise<AdminAnswer> {
    // A comparison with the copy reads through caches, so its first request also has the disk read.
    if (request.type === "peer-check" && request.from?.table === copiedTables[0] && this.replication !== null)
      void this.#disk.readNow(this.#options.ctx.database);
    const answer = await new Promise<AdminAnswer>((resolve) => this.#driver.onAdmin(user, request, resolve, order));
    // The marker is saved before the caller learns that this server has founded, joined or left a spanner.
    this.#marker.follow(this.#bolt);
    await untilServed(this.#bolt, request, answer, sleep);
    return answer.type === "status" || answer.type === "bolt"
      ? { ...answer, status: this.#net.withLinks(answer.status) }
      : answer;
  }

  /** New connections at both ports get this certificate; open ones stay. */
  setTls(tls: TlsMaterial): void {
    this.#tlsPin = tls.pin;
    this.monitor.setTls(tls);
    this.#admin?.setTls({ cert: tls.certPem, key: tls.keyPem });
    this.#net.setTls(tls);
  }

  /** Finishes requests under way, tells the peers, closes everything. */
  async stop(): Promise<void> {
    if (this.#isStopping) return this.#stopped.promise;
    this.#isStopping = true;
    clearInterval(this.#checkTimer);
    clearInterval(this.#startTimer);
    if (this.#driver.isStarted()) this.monitor.remember(this.#bolt.view(monotonicUs()));
    recordEvent(this, "stopping", "");
    this.#driver.stop(ofMs(graceMs));
    await this.#stopped.promise;
    this.#marker.follow(this.#bolt);
    this.#timer.set(undefined);
    if (this.#wallTimer !== null) clearInterval(this.#wallTimer);
    await Promise.all([this.#admin?.close(), this.#net.close(), this.#live.settled()]);
    await this.monitor.settled();
  }

  /** Looks at the disk. All checks run only if something has happened, or else now and then for those that time decides. */
  #check(): void {
    this.#disk.look();
    const { links, ...outline } = this.#bolt.outline();
    const turn = Math.floor(performance.now() / quietCheckEveryMs);
    const signs = JSON.stringify([turn, this.#noteCount, [...links], outline, this.#reportDisk()]);
    if (signs !== this.#signs) this.status();
    this.#signs = signs;
  }

  #reportDisk(): DiskReport {
    const report = diskReportOf(this.#store.waitMs(), this.#disk.readings());
    if (!this.#isStopping) this.#driver.onDisk(report);
    return report;
  }

  #begin(boot: Boot): void {
    this.#options.metrics.observe(this);
    this.#wallTimer = setInterval(() => this.#driver.onWall(), wallEveryMs);
    this.#driver.start(boot);
    recordEvent(this, "started", `vigosrv ${softwareVersion}`);
    this.applyClockTrust();
  }

  /**
   * For a bolt that would serve nobody, because its patterns overlap another bolt's: waits briefly for the overlap to
   * end and then claims the patterns, or else stops the server and throws.
   */
  async #claimOrStop(): Promise<void> {
    const { config, tls, licenseFile } = this.#options.ctx;
    await awaitFreePatterns(this.#bolt, this.monitor).catch(async (caught: unknown) => {
      await this.stop();
      throw caught;
    });
    await this.ask("SIGHUP", {
      type: "reconfigure",
      settings: liveSettingsOf(config, tls, licenseFile),
      dryRun: false,
    });
  }

  /** Opens the REST API, the local socket for vigocli, and the pages' own port if one is configured. */
  async #serve(): Promise<void> {
    const { ctx, metrics, signatures, log } = this.#options;
    const { config, tls, adminToken } = ctx;
    const { apiListen, webListen } = config;
    const server = signerOf(signatures, ctx.identity.key).id;
    this.#tokens = new AccessTokens({ dataDir: config.dataDir, server, adminToken, nowMs: () => this.wallMs() });
    const opening = openAdminServer({
      host: await hostOf(apiListen, log),
      port: apiListen.port,
      tls: { cert: tls.certPem, key: tls.keyPem },
      tokens: this.#tokens,
      signIns: this.signIns,
      ask: async (user, request, order) => withFindings(await this.ask(user, request, order), this.monitor),
      join: (frame, source) => this.#join(frame, source),
      ready: () => this.#ready(),
      metrics: () => metrics.text(),
      bootstrap: this.#bootstrap(),
      web: {
        place: webPlaceOf(config, log),
        url: () => webUrlOf(config, { api: this.apiPort, web: this.#webPort }),
        sessions: new WebSessions(server),
        server: () => this.#serverDetails(),
        fingerprint: () => fingerprintOf(tls.caPem),
      },
      onBroken: (error) => log.error("a request failed", { err: error }),
      onWrongToken: (source) => this.#onWrongToken(source),
      connectionsMax: this.#options.connections.api,
      trustedProxies: config.trustedProxies,
      version: softwareVersion,
      signatures,
      backup: () => this.#backup(),
      disk: this.#disk,
      onBackup: (report) => this.monitor.onBackup(report),
      readStacks: (isDryRun) => this.#stacks.read(isDryRun),
      policyFiles: policyFilesOf(config.dataDir),
      allowsRemotePublish: () => (this.reloaded ?? config).remotePublish,
      patternOverlap: () => this.#patternOverlap(),
    });
    this.#admin = await opening.catch((caught: unknown) => {
      throw bindRefused(apiListen, "api_listen", caught);
    });
    await this.#admin.openLocal(localSocketPath(config.dataDir)).catch((caught: unknown) => {
      log.warn("there is no local socket, so vigocli uses the admin token", { why: String(caught) });
    });
    if (webListen === null || webListen === "off") return;
    const at = { host: await hostOf(webListen, log), port: webListen.port };
    this.#webPort = await this.#admin.openPages(at).catch((caught: unknown) => {
      throw bindRefused(webListen, "web_listen", caught);
    });
  }

  #patternOverlap(): Refusal | null {
    if (this.#options.ctx.config.mode !== "spanner" || !this.#driver.isStarted()) return null;
    const patterns = this.#options.writtenPatterns?.() ?? null;
    const status = this.#bolt.view(monotonicUs());
    return patterns === null ? this.monitor.overlap(status) : this.monitor.overlapOf(patterns, status);
  }

  #backup(): ReturnType<typeof backupOf> {
    const whyEmpty = this.replication?.whyNotStarted() ?? this.status().lostDatabase ?? null;
    return backupOf({ ...this.#options.ctx, onChecked: (damage) => this.#disk.onBackup(damage) }, whyEmpty);
  }

  #serverDetails(): ReturnType<WebOptions["server"]> {
    return { name: this.#options.ctx.config.name, tlsPin: this.#tlsPin };
  }

  #join(frame: Uint8Array, source: string): Promise<Uint8Array> {
    return new Promise((resolve) => {
      this.#driver.onRequest({ type: "anonymous", source }, { bytes: frame }, joinTimeout, (reply) => {
        resolve(reply.bytes());
      });
    });
  }

  #bootstrap(): BootstrapOptions {
    const { config, files } = this.#options.ctx;
    return { url: () => apiUrlOf(config, this.apiPort), tlsPin: () => this.#tlsPin, agents: () => files.agents.list() };
  }

  #ready(): Readiness {
    if (this.#isStopping) return { ready: false, why: "stopping" };
    if (this.#checkTimer === undefined)
      return { ready: false, why: this.replication?.whyNotStarted()?.message ?? "starting" };
    return readinessOf(this.#options.ctx.database.stats().failure, this.#bolt.view(monotonicUs()), this.diskFigures());
  }

  #ports(net: NetPort, store: TimedStore): HostPorts {
    const { ctx, log, onRestored } = this.#options;
    return {
      clock: { now: monotonicUs, wallMs },
      store,
      files: ctx.files,
      copies: copiesPortOf(
        ctx,
        log,
        () => onRestored?.(),
        (primary) => this.#disk.readCopy(primary),
      ),
      net,
      randomBytes: (lengthBytes) => new Uint8Array(randomBytes(lengthBytes)),
      wake: (at) => this.#timer.set(at),
      note: (note) => this.#note(note),
      stopped: () => this.#stopped.resolve(),
    };
  }

  #onWrongToken(source: string): void {
    recordWrongToken(this, source);
    this.#notes.wrongToken(source);
  }

  #note(note: Note): void {
    this.#noteCount++;
    if (note.what === "policy-live" || note.what === "file-fetched") this.#live.follow(this.#bolt.policy);
    if (note.what === "sign-ins-ended") this.signIns.endPerson(note.detail ?? "");
    this.#notes.note(note);
  }
}

async function openPorts({ ctx, signatures, verifier, log, connections }: ServerOptions): Promise<Net> {
  try {
    return await openNet({
      ctx,
      self: signerOf(signatures, ctx.identity.key),
      verifier,
      log,
      connectionsMax: connections.grpc,
    });
  } catch (caught) {
    if (caught instanceof Error && caught.name === "Refused") throw caught;
    throw bindRefused(ctx.config.grpcListen, "grpc_listen", caught);
  }
}
