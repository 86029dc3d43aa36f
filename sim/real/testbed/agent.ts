/**
 * One managed machine of a scenario that is played on real processes (`vigosim real`): a folder that stands for its
 * `/`, and the agent `vigo` on it. This class enrolls, runs and kills the agent, and tampers with its files for faults.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { SavedEnrollment } from "../../../src/core/agent/machine.ts";
import { StateDir } from "../../../src/programs/agent/state-dir.ts";
import { resourceIds } from "../../scenario/publish.ts";
import { reportEnd, type MachineContext } from "./machine-context.ts";
import { kill, whileSuspended, type LogLine, type Running } from "./programs.ts";
import { copyFolder } from "./server.ts";

/** The arguments of `vigo enroll`. */
export interface Enrollment {
  readonly token: string;
  /** HOST:PORT of the bolt that is asked first. */
  readonly server: string;
}

const stateFolder = ".vigo";
/** `vigo enroll` gives up after this time and is then run again, because a simulated agent never stops asking. */
const enrollFor = "5s";
const enrollAgainUs = 5_000_000;

export class RealAgent {
  hostname: string;
  readonly root: string;
  /** The code of its last refusal; null once it has succeeded since. */
  refusal: string | null = null;
  /** Whether a fault has damaged its state, so that it may refuse to start. */
  isDamaged = false;
  /** The server on whose side of the network it is. */
  readonly beside: number;
  readonly enrollment: Enrollment;
  readonly #ctx: MachineContext;
  /** The ids of the resources that a fault makes fail, such as `file /etc/scenario`. */
  readonly #failing = new Set<string>();
  #running: Running | null = null;
  /** Counts its starts and crashes, so that work planned before the last of them is dropped. */
  #life = 0;
  #isUp = false;

  constructor(hostname: string, root: string, beside: number, enrollment: Enrollment, ctx: MachineContext) {
    this.hostname = hostname;
    this.root = root;
    this.beside = beside;
    this.enrollment = enrollment;
    this.#ctx = ctx;
    for (const folder of ["etc", "srv"]) mkdirSync(join(root, folder), { recursive: true });
  }

  get stateFolder(): string {
    return join(this.root, stateFolder);
  }

  /** The enrollment that is on its disk now. */
  get saved(): SavedEnrollment | null {
    const state = this.#state();
    return state === null || state.isPlaceUnreadable() ? null : state.loadPlace();
  }

  #state(): StateDir | null {
    return existsSync(this.stateFolder) ? new StateDir(this.stateFolder, () => undefined) : null;
  }

  /** Enrolls the agent, unless it is enrolled, and runs it. Does nothing while it is up. */
  start(): void {
    if (this.#isUp) return;
    this.#isUp = true;
    this.#ctx.schedule.begin(this.#enrollAndRun(++this.#life));
  }

  async crash(): Promise<void> {
    this.#isUp = false;
    this.#life++;
    if (this.#running !== null) await kill(this.#running);
  }

  /** `whileDown` may change its files. */
  async restart(whileDown?: () => unknown): Promise<void> {
    await this.crash();
    await whileDown?.();
    this.start();
  }

  /** Runs `vigo rename` while the agent is stopped. Resolves to whether it has the new name afterwards. */
  async rename(hostname: string, token: string): Promise<boolean> {
    if (!this.#isUp || this.saved === null) return false;
    await this.restart(async () => {
      const isRenamed = await this.#runCommand(["rename", "--token", token], hostname);
      if (isRenamed) this.hostname = hostname;
    });
    return this.hostname === hostname;
  }

  /** Copies the agent's state to the folder `image`, for a later restore or a clone. */
  keepImage(image: string): void {
    whileSuspended(this.#running, () => copyFolder(this.root, image, stateFolder));
    // The lock file is left out. On another machine its process id would mean nothing, but here it names the running
    // original, and would keep a clone from starting.
    const state = join(image, stateFolder);
    for (const name of existsSync(state) ? readdirSync(state) : [])
      if (name.startsWith("lock.")) rmSync(join(state, name));
  }

  putBack(image: string): void {
    copyFolder(image, this.root, stateFolder);
  }

  /** Undoes a managed resource by hand, or all of them. */
  edit(id: string | undefined): void {
    whileSuspended(this.#running, () => {
      for (const one of id === undefined ? resourceIds : [id]) this.#remove(one);
      this.#placeObstacles();
    });
  }

  setFailing(id: string, isFailing: boolean): void {
    if (isFailing) this.#failing.add(id);
    else this.#failing.delete(id);
    this.edit(id);
  }

  /**
   * Makes the failing resources fail: puts a folder where a file belongs and the reverse, which the agent does not
   * remove.
   */
  #placeObstacles(): void {
    for (const id of resourceIds.filter((one) => this.#failing.has(one))) {
      const isCleared = this.#remove(id);
      if (!isCleared) continue;
      const obstacle = id.startsWith("file ") ? join(this.#pathOf(id), "obstacle") : this.#pathOf(id);
      mkdirSync(dirname(obstacle), { recursive: true });
      writeFileSync(obstacle, "");
    }
  }

  /** Deletes a resource. Returns false when a file has taken the place of its parent folder. */
  #remove(id: string): boolean {
    if (statSync(dirname(this.#pathOf(id)), { throwIfNoEntry: false })?.isFile() === true) return false;
    rmSync(this.#pathOf(id), { recursive: true, force: true });
    return true;
  }

  #pathOf(id: string): string {
    return join(this.root, id.slice(id.indexOf(" ") + 1));
  }

  async #enrollAndRun(life: number): Promise<void> {
    if (life !== this.#life) return;
    const { token, server } = this.enrollment;
    const enroll = ["enroll", "--token", token, "--server", server, `--hostname=${this.hostname}`];
    // A service manager only starts the agent. To enroll over a damaged file is an operator's decision.
    const hasPlace = this.saved !== null || this.#state()?.isPlaceUnreadable() === true;
    const isEnrolled = hasPlace || (await this.#runCommand([...enroll, "--timeout", enrollFor]));
    if (life !== this.#life) return;
    if (isEnrolled) return this.#run(life);
    this.#ctx.schedule.beginAfter(enrollAgainUs, () => this.#enrollAndRun(life));
  }

  /** Starts `vigo run`. Resolves once the agent logs that it is running, or has ended. */
  #run(life: number): Promise<void> {
    return new Promise((resolve) => {
      const { ended } = this.#vigo(["run"], ({ msg, code }) => {
        if (msg === "running") resolve();
        if (msg === "refused" || msg === "wait") this.refusal = code ?? null;
        if (msg === "placed" || msg === "applied") this.refusal = null;
      });
      void ended.then((end) => {
        if (end.err.includes("STATE_CORRUPT") && this.isDamaged) {
          if (life === this.#life) this.#isUp = false;
          this.#ctx.log("note", "", `${this.hostname} does not start: STATE_CORRUPT`);
        } else if (life === this.#life) reportEnd(this.#ctx, this.hostname, "vigo", end);
        resolve();
      });
    });
  }

  /** Runs a command of vigo to its end and records its refusal. Resolves to whether it succeeded. */
  async #runCommand(args: readonly string[], ...operands: string[]): Promise<boolean> {
    const { status, err } = await this.#vigo([...args, "--", ...operands]).ended;
    this.refusal = status === 0 ? null : (/^([A-Z_]+):/mu.exec(err)?.[1] ?? this.refusal);
    return status === 0;
  }

  #vigo([command = "", ...args]: readonly string[], onLog: (line: LogLine) => void = () => undefined): Running {
    const { programs, site } = this.#ctx;
    this.#running = programs.start({
      program: "agent",
      args: [command, "--root", this.root, "--log-format", "json", ...args],
      onLog,
      enter: (line) => site.besideServer(this.beside, line),
      logFile: join(this.root, "vigo.log"),
    });
    return this.#running;
  }
}
