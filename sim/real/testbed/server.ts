/**
 * One server of a scenario that is played on real processes (`vigosim real`). This class owns the server's folder,
 * starts and kills its vigosrv, carries out the faults of its machine, and runs vigocli against it.
 */
import { cpSync, existsSync, lstatSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ErrorCode } from "../../../src/core/kernel/errors/catalog.ts";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import { openIdentity } from "../../../src/adapters/crypto/identity.ts";
import { secretFolderMode } from "../../../src/adapters/os/files.ts";
import { markFresh } from "../../../src/adapters/os/retire.ts";
import { openMasterKey } from "../../../src/adapters/os/secrets.ts";
import { durationText } from "../../../src/adapters/yaml/units.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { boltIdOf, type BoltId } from "../../../src/core/kernel/id.ts";
import type { VerbAnswer, VerbInput, VerbName } from "../../../src/programs/admin-api/verbs.ts";
import { AdminClient, ClientRefused } from "../../../src/programs/admin-api/client.ts";
import { localSocketPath } from "../../../src/programs/admin-api/http/local-socket.ts";
import { readConfig, type Licenser } from "../../../src/programs/trial/trial.ts";
import { reportEnd, type MachineContext } from "./machine-context.ts";
import { kill, pause, whileSuspended, type CommandLine, type Ended, type LogLine, type Running } from "./programs.ts";
import { serverYaml, type ServerSettings } from "./server-settings.ts";
import { SmallDisk } from "./small-disk.ts";
import { changedClock, clockVariable, trueClock, type ClockChange } from "./wall-clock.ts";
import { forgetLosses } from "../../../src/adapters/backup/losses.ts";

/** The folders of a data directory that faults replace. */
export type DiskPart = "db" | "copies";

const answerMs = 20_000;

export class RealServer {
  readonly name: string;
  readonly index: number;
  readonly folder: string;
  settings: ServerSettings;
  /** A small file system that holds the data directory if the scenario fills this server's disk; else null. */
  disk: SmallDisk | null = null;
  /** Whether a fault has damaged its database, so that it may refuse to start. */
  isDamaged = false;
  readonly #ctx: MachineContext;
  #id: BoltId | undefined;
  #clock = trueClock;
  #running: Running | null = null;
  /** Continues the suspended process; null while the process is not paused. */
  #resume: (() => void) | null = null;
  /** Whether the testbed has killed or stopped the process. Any other end of the process is unexpected. */
  #isEndWanted = false;
  /**
   * Whether it failed to start on its full disk. It is started again once there is room, as a service manager would.
   */
  #waitsForRoom = false;
  #started: Promise<void> = Promise.resolve();

  constructor(name: string, index: number, settings: ServerSettings, ctx: MachineContext) {
    this.name = name;
    this.index = index;
    this.folder = join(ctx.folder, "servers", name);
    this.settings = settings;
    this.#ctx = ctx;
  }

  get id(): BoltId {
    return required(this.#id, "a server is used before it is installed");
  }

  /** The running process, a new object after each start; null while the server is down. */
  get process(): Running | null {
    return this.#running;
  }

  get isUp(): boolean {
    return this.#running !== null;
  }

  get apiUrl(): string {
    const { host, api } = this.#ctx.site.address(this.index);
    return `https://${host}:${api}`;
  }

  /** The path at which the testbed reaches the data directory, which may be in another mount namespace. */
  get dataDir(): string {
    return this.disk?.path ?? join(this.folder, "data");
  }

  /**
   * Gives the server its settings, keys and license. The key is made here because steps may name it before the first
   * start.
   */
  async install(license: Licenser): Promise<void> {
    mkdirSync(this.dataDir, { recursive: true, mode: secretFolderMode });
    const { bolts } = this.#ctx.scenario;
    const own = bolts.each[this.name];
    const terms = {
      nodes: String(own?.nodes ?? bolts.nodes),
      expires: durationText(own?.license_ends ?? bolts.license_ends),
    };
    await license(readConfig(this.#writeSettings()), terms);
    this.#id = boltIdOf(openIdentity(this.dataDir, openMasterKey(this.dataDir).bytes, createEd25519()).key.publicKey);
    markFresh(this.dataDir);
    this.setClock({ jumpMs: (own?.clock ?? 0) / 1_000, ppm: own?.drift ?? 0 });
  }

  /** Gives it the keys of another server, and no database. */
  installLike(original: RealServer): void {
    mkdirSync(this.dataDir, { recursive: true, mode: secretFolderMode });
    for (const part of ["bolt", "secrets", "tls", "license"]) copyFolder(original.dataDir, this.dataDir, part);
    this.#id = original.id;
  }

  async moveToSmallDisk(): Promise<void> {
    const disk = await SmallDisk.mount(this.dataDir);
    const before = this.dataDir;
    this.disk = disk;
    cpSync(before, disk.path, { recursive: true });
  }

  /**
   * Copies the content of its small disk into its ordinary folder, and ends that disk. Call it when no process runs.
   */
  closeDisk(): void {
    if (this.disk === null) return;
    const folder = join(this.folder, "data");
    try {
      this.disk.makeRoom();
      // The folder itself stays: the disk is mounted on it.
      for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true });
      cpSync(this.disk.path, folder, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
    } finally {
      this.disk.close();
    }
  }

  /** Lets the testbed write to the data directory even while its disk is full. */
  withRoom(write: () => void): void {
    const full = this.disk?.isFull === true ? this.disk : null;
    full?.makeRoom();
    write();
    full?.fill();
  }

  async makeRoom(): Promise<void> {
    this.disk?.makeRoom();
    if (this.#waitsForRoom && !this.#isEndWanted) await this.start();
  }

  /** Starts the process, unless it runs. */
  async start(): Promise<void> {
    await this.#ctx.site.setPower(this.index, true);
    // This is checked after the wait, during which another start may have come.
    if (this.isUp) return;
    const running = this.#ctx.programs.start({
      program: "server",
      args: ["--config", this.#writeSettings()],
      logFile: join(this.folder, "vigosrv.log"),
      environment: { [clockVariable]: JSON.stringify(this.#clock) },
      enter: (line) => this.#enter(line),
      onLog: (line) => this.#note(line),
    });
    this.#running = running;
    this.#isEndWanted = false;
    this.#waitsForRoom = false;
    const wasFull = this.disk?.isFull === true;
    void running.ended.then((ended) => {
      this.#running = null;
      this.#resume = null;
      if (this.#isEndWanted) return;
      if (this.isDamaged && ended.err.includes("DATABASE_DAMAGED" satisfies ErrorCode))
        return this.#ctx.log("note", this.name, "does not start: DATABASE_DAMAGED");
      this.#waitsForRoom = wasFull && ended.err.includes("STORAGE_READONLY" satisfies ErrorCode);
      if (!this.#waitsForRoom) return reportEnd(this.#ctx, this.name, "vigosrv", ended);
      this.#ctx.log("note", this.name, "cannot start on its full disk");
      if (this.disk?.isFull === false) this.#ctx.schedule.first(() => this.makeRoom());
    });
    this.#started = this.#untilItAnswers(running);
    this.#ctx.schedule.begin(this.#started);
  }

  async crash(): Promise<void> {
    this.#isEndWanted = true;
    if (this.#running !== null) await kill(this.#running);
  }

  async cutPower(): Promise<void> {
    await this.#ctx.site.setPower(this.index, false);
    await this.crash();
  }

  /** Kills the process and starts it again. `whileDown` is called in between, and may change the server's files. */
  async restart(whileDown?: () => void): Promise<void> {
    await this.crash();
    whileDown?.();
    await this.start();
  }

  stop(): void {
    this.#isEndWanted = true;
    this.#running?.child.kill("SIGTERM");
    if (this.#running !== null && !this.isPaused) this.#ctx.schedule.begin(this.#running.ended);
  }

  get isStopping(): boolean {
    return this.isUp && this.#isEndWanted;
  }

  get isPaused(): boolean {
    return this.#resume !== null;
  }

  setPaused(isPaused: boolean): void {
    if (isPaused === this.isPaused || this.#running === null) return;
    this.#resume?.();
    this.#resume = isPaused ? pause(this.#running) : null;
  }

  /** Writes `settings` to server.yaml, and has the running process read that file again. */
  reload(): void {
    this.#writeSettings();
    this.#running?.child.kill("SIGHUP");
  }

  setClock(change: ClockChange): void {
    this.#clock = changedClock(this.#clock, change, Date.now());
    // A process that has just died gets the clock at its next start.
    this.#running?.child.send(this.#clock, () => undefined);
  }

  /** Copies its database, and the copies that it keeps as a standby, while the process is suspended. */
  keepImage(image: string): void {
    whileSuspended(this.isPaused ? null : this.#running, () => {
      for (const part of ["db", "copies"]) copyFolder(this.dataDir, image, part);
    });
  }

  /** Replaces a part of its disk by that of an image, or by nothing. */
  putBack(part: DiskPart, image: string | null): void {
    if (image === null) rmSync(join(this.dataDir, part), { recursive: true, force: true });
    else this.withRoom(() => copyFolder(image, this.dataDir, part));
    // This stands for an ordered restore, which leaves no record of later writes.
    if (part === "db") forgetLosses(this.dataDir);
  }

  /** Resolves once the process that was started last answers, or has ended. */
  started(): Promise<void> {
    return this.#started;
  }

  vigocli(args: readonly string[]): Promise<Ended> {
    return this.#ctx.programs.start({
      program: "cli",
      args: ["--config", this.#configFile(), "--output", "json", "--quiet", ...args],
      enter: (line) => this.#enter(line),
      logFile: join(this.folder, "vigocli.log"),
    }).ended;
  }

  /** Sends a request to the local socket, which no network fault affects. Null if refused or unanswered. */
  async ask<Name extends VerbName>(verb: Name, input: VerbInput<Name>): Promise<VerbAnswer<Name> | null> {
    const answer = await this.#client().ask(verb, input).catch(unanswered);
    // The compiler does not narrow a union that depends on a type parameter.
    return answer?.answer === "refused" ? null : (answer as VerbAnswer<Name> | null);
  }

  /** A plain page, such as /metrics; null without an answer. */
  get(path: string): Promise<string | null> {
    return this.#client().get(path).catch(unanswered);
  }

  #client(): AdminClient {
    const otherwise = (): never => {
      throw new ClientRefused({ code: "UNREACHABLE", message: "Nobody listens at the local socket." });
    };
    return new AdminClient({ socket: localSocketPath(this.dataDir), user: null, otherwise, timeoutMs: answerMs });
  }

  async #untilItAnswers(running: Running): Promise<void> {
    while (this.#running === running && !this.isPaused) {
      const readiness = await this.get("/readyz");
      if (readiness !== null && !readiness.includes("first start")) return;
      await this.#ctx.schedule.pause(100);
    }
  }

  /** Wraps a command line so that it runs in the server's network namespace, and sees its small disk. */
  #enter(line: CommandLine): CommandLine {
    return this.#ctx.site.onServer(this.index, this.disk?.enter(line) ?? line);
  }

  #note({ msg, detail }: LogLine): void {
    if (msg !== undefined) this.#ctx.log("note", this.name, detail === undefined ? msg : `${msg}: ${detail}`);
  }

  #configFile(): string {
    return join(this.folder, "server.yaml");
  }

  #writeSettings(): string {
    const { scenario, site } = this.#ctx;
    writeFileSync(this.#configFile(), serverYaml(scenario, this.settings, site.address(this.index)));
    return this.#configFile();
  }
}

function unanswered(caught: unknown): null {
  if (caught instanceof ClientRefused) return null;
  throw caught;
}

/** Replaces the subfolder `part` of `to` by that of `from`, or deletes it if `from` has none. */
export function copyFolder(from: string, to: string, part: string): void {
  rmSync(join(to, part), { recursive: true, force: true });
  if (!existsSync(join(from, part))) return;
  mkdirSync(join(to, part), { recursive: true, mode: secretFolderMode });
  cpSync(join(from, part), join(to, part), { recursive: true });
}
