/**
 * Trial agents: real `vigo` processes, each on a folder that stands for a whole machine. For `npm start` and for
 * end-to-end tests.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { enroll } from "../agent/enroll.ts";
import { StateDir } from "../agent/state-dir.ts";
import { createLoggers } from "../../adapters/os/log.ts";
import { AgentConnections } from "../../../transports/grpc/agent-connections.ts";
import { programFile } from "./program-file.ts";

const mainFile = programFile("agent");
const connectMs = 5_000;

/** One machine: its folder, and the agent's process while it runs. */
export class TrialMachine {
  readonly hostname: string;
  /** The folder that stands for `/`. */
  readonly root: string;
  #process: ChildProcess | null = null;
  #log = "";

  constructor(hostname: string, root: string) {
    this.hostname = hostname;
    this.root = root;
    mkdirSync(root, { recursive: true });
  }

  /** The agent's state directory. */
  get state(): string {
    return join(this.root, ".vigo");
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Does the same as `vigo enroll`, within this process. Throws `Refused` as `enroll` does. */
  async enrollHere(token: string, timeoutMs: number): Promise<void> {
    const log = createLoggers({ level: "error", format: "pretty" }).of("agent");
    await enroll({
      log,
      token,
      timeoutMs,
      hostname: this.hostname,
      server: undefined,
      onDelay: () => undefined,
      isReenrollment: false,
      state: new StateDir(this.state, (warning) => log.warn(warning)),
      openConnections: ({ tls, onPush }) => new AgentConnections({ tls, connectMs, onPush, onLost: () => undefined }),
    });
  }

  /** Starts `vigo run`, or another command of it. `program` is the compiled vigo. */
  start(command: readonly string[] = ["run"], program: string = mainFile): void {
    const args = [program, ...command, "--root", this.root, "--log-format", "json"];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
    child.stderr.setEncoding("utf8").on("data", (text: string) => (this.#log += text));
    this.#process = child;
  }

  /** The agent's log since this object was made. */
  log(): string {
    return this.#log;
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }

  /** Ends the process; its exit code or signal. */
  async end(signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<number | string> {
    const child = this.#process;
    if (child === null) return 0;
    if (child.exitCode === null && child.signalCode === null) {
      child.kill(signal);
      await once(child, "exit");
    }
    return child.exitCode ?? child.signalCode ?? 0;
  }
}
