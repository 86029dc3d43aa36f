/** Runs switch.py, and pairs its answers with the commands that it was given. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { Refused } from "../../../src/adapters/os/refused.ts";

const stderrCharactersMax = 2_000;

export class SwitchProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #waiting: ((line: string | null) => void)[] = [];
  readonly #ended: Promise<void>;
  #failure: Refused | null = null;

  constructor(python: string) {
    const script = fileURLToPath(new URL("switch.py", import.meta.url));
    // In a process group of its own, it survives a signal to ours and can clean up.
    const child = spawn(python, ["-B", "-E", "-S", script], { detached: true });
    this.#child = child;
    let stderr = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr = (stderr + text).slice(-stderrCharactersMax);
    });
    child.on("error", (error) => (stderr = error.message));
    // A broken pipe is ignored, because the exit of the process explains more.
    child.stdin.on("error", () => undefined);
    createInterface(child.stdout).on("line", (line) => this.#waiting.shift()?.(line));
    this.#ended = new Promise((resolve) => {
      child.once("close", (status, signal) => {
        const lastLine = stderr.trim().split("\n").at(-1) ?? "";
        this.#failure = failureOf(signal ?? (lastLine === "" ? `exit code ${status}` : lastLine));
        for (const answer of this.#waiting.splice(0)) answer(null);
        resolve();
      });
    });
  }

  /** Throws `Refused` once the process has ended. */
  assertRunning(): void {
    if (this.#failure !== null) throw this.#failure;
  }

  async ask(command: string, input: object): Promise<unknown> {
    this.assertRunning();
    this.#child.stdin.write(`${JSON.stringify([command, input])}\n`);
    const line = await new Promise<string | null>((resolve) => this.#waiting.push(resolve));
    return line === null ? this.assertRunning() : JSON.parse(line);
  }

  close(): Promise<void> {
    this.#child.stdin.end();
    return this.#ended;
  }
}

function failureOf(cause: string): Refused {
  return new Refused({
    code: "NETNS_FAILED",
    message: `The switch between the network namespaces has ended (${cause}).`,
    next: "a container needs the capabilities SYS_ADMIN and NET_ADMIN and /dev/net/tun; or use --on loopback",
  });
}
