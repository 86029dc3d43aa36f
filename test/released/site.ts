/**
 * The servers and machines of a frozen store, run in a workshop by the programs of any build. east and west are a
 * spanner, in which west is also the standby of east. south is invited, and has not joined yet. solo is a standalone server with authors. Agents run only when
 * they are told to.
 */
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../src/programs/trial/trial.ts";
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { unpack, type Programs } from "./releases.ts";
import { Workshop } from "./workshop.ts";

/** The port of each server's API. Agents and peers use the one below it. */
export const apiPorts = { east: 25_102, west: 25_112, south: 25_122, solo: 25_132 } as const;
export type ServerName = keyof typeof apiPorts;

/** A store is made within this time, and opened after it. */
export const openedAfterMs = 600_000;

interface Ended {
  readonly isDone: boolean;
  readonly out: string;
  readonly err: string;
}

export class Site implements AsyncDisposable {
  readonly #programs: Programs;
  readonly #workshop: Workshop;
  readonly #running = new Map<string, ChildProcess>();
  #log = "";

  /** With the store of the release `commit`, or else empty. */
  constructor(programs: Programs, commit?: string) {
    this.#programs = programs;
    this.#workshop = new Workshop(commit === undefined ? 0 : openedAfterMs);
    if (commit !== undefined) unpack(commit, "store.tar.gz", this.#workshop.folder);
  }

  path(name = ""): string {
    return join(this.#workshop.folder, name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), "utf8");
  }

  /** What a command line of one of the programs prints; throws if it fails. */
  async run(program: keyof Programs, line: string): Promise<string> {
    const { isDone, out, err } = await this.#end(process.execPath, this.#programs[program], ...line.split(" "));
    if (!isDone) throw new Error(`${program} failed: ${out}${err}`, { cause: line });
    return out;
  }

  vigocli(at: ServerName, line: string): Promise<string> {
    return this.run("vigocli", `--config ${at}/server.yaml ${line}`);
  }

  vigo(machine: string, line = "run --once"): Promise<string> {
    return this.run("vigo", `${line} --root machines/${machine}`);
  }

  /** Runs the agent until its machine has the version that says this word. */
  runUntil(machine: string, word: string): Promise<void> {
    return this.until(`${machine} says ${word}`, async () => {
      await this.vigo(machine);
      return this.read(`machines/${machine}/says`) === word;
    });
  }

  /** The JSON that a server answers at a path below /api/v1; undefined if it refuses. */
  async get<Json>(
    at: ServerName,
    path: string,
    tokenFile = `${at}/data/secrets/admin.token`,
  ): Promise<Json | undefined> {
    const header = `authorization: Bearer ${this.read(tokenFile).trim()}`;
    const url = `https://127.0.0.1:${apiPorts[at]}/api/v1${path}`;
    const { isDone, out } = await this.#end("curl", "-fsk", "-H", header, url);
    return isDone ? (JSON.parse(out) as Json) : undefined;
  }

  async status(at: ServerName): Promise<StatusJson | undefined> {
    return (await this.get<{ status: StatusJson }>(at, "/spanner/status"))?.status;
  }

  /** Throws when a process that should run has ended. */
  until(what: string, holds: () => Promise<boolean>): Promise<void> {
    const look = (): Promise<boolean> => {
      for (const [name, { exitCode }] of this.#running) {
        if (exitCode !== null) throw new Error(`${name} ended:\n${this.#log}`);
      }
      return holds();
    };
    return eventually(look, waitTimeoutMs, () => `it never came about that ${what}:\n${this.#log}`, 200);
  }

  /** Starts Node with these arguments, until `stop` is called with the name. */
  spawn(name: string, ...args: readonly string[]): void {
    const child = spawn("ip", this.#workshop.entering(process.execPath, ...args));
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (this.#log += `${name}: ${text}`));
    this.#running.set(name, child);
  }

  async start(names: readonly ServerName[] = ["east", "west", "solo"]): Promise<void> {
    for (const name of names) this.spawn(name, this.#programs.vigosrv, "--config", `${name}/server.yaml`);
    for (const name of names) {
      const url = `https://127.0.0.1:${apiPorts[name]}/readyz`;
      await this.until(`${name} is ready`, async () => (await this.#end("curl", "-fsk", url)).isDone);
    }
  }

  /** Waits until east and west are linked, and west has all that east has written. */
  async settled(): Promise<void> {
    await this.until("the copy has caught up", async () => {
      const sending = (await this.status("east"))?.pair?.sending;
      return sending?.state === "following" && sending.acknowledged === sending.position;
    });
    for (const name of ["east", "west"] as const) {
      await this.until(`${name} is linked, and has heard of the other's machines`, async () => {
        const { bolts = [], self } = (await this.status(name)) ?? {};
        const isHeard = bolts.every(({ digest, counters }) => digest === bolts[0]?.digest && counters !== null);
        return isHeard && bolts.some(({ id, linkUp }) => linkUp && id !== self);
      });
    }
  }

  async stop(names: readonly string[] = [...this.#running.keys()], signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    const children = names.flatMap((name) => this.#running.get(name) ?? []);
    for (const name of names) this.#running.delete(name);
    const alive = children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    const ends = alive.map((child) => once(child, "exit"));
    for (const child of alive) child.kill(signal);
    await Promise.all(ends);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop(undefined, "SIGKILL");
    this.#workshop[Symbol.dispose]();
  }

  #end(...command: readonly string[]): Promise<Ended> {
    const options = { timeout: waitTimeoutMs, maxBuffer: 1 << 26 };
    return new Promise((resolve) => {
      const done = (error: Error | null, out: string, err: string): void =>
        resolve({ isDone: error === null, out, err });
      execFile("ip", this.#workshop.entering(...command), options, done).stdin?.end();
    });
  }
}
