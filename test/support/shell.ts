/** Real shells on a real terminal, to press keys in. The terminal is made by `script`, which every Linux has. */
import { execFileSync, spawn } from "node:child_process";
import { onTestFinished } from "vitest";
import { waitTimeoutMs } from "./timeouts.ts";

/** True when the program is installed. Says loudly when not, because what needs it is then skipped. */
export function hasProgram(name: string): boolean {
  try {
    execFileSync("sh", ["-c", 'command -v "$0"', name], { stdio: "pipe" });
    return true;
  } catch {
    process.stderr.write(`\n*** SKIPPED: ${name} is not installed, what it does was NOT tested ***\n\n`);
    return false;
  }
}

export interface Terminal {
  /** Presses keys, once or again and again, until the screen shows the text after what it showed before. */
  readonly press: (keys: string, wanted: string, options?: { readonly againAfterMs: number }) => Promise<void>;
}

/** Starts a shell; it ends with the test. */
export function openTerminal(command: string, environment: NodeJS.ProcessEnv, folder: string): Terminal {
  const env = { ...environment, TERM: "dumb", HISTFILE: "/dev/null" };
  const child = spawn("script", ["-qfec", command, "/dev/null"], { cwd: folder, env, stdio: ["pipe", "pipe", "pipe"] });
  let screen = "";
  let look = (): void => undefined;
  const see = (text: Buffer): void => {
    screen += text.toString("utf8");
    look();
  };
  child.stdout.on("data", see);
  child.stderr.on("data", see);
  child.stdin.on("error", () => undefined);
  const ended = new Promise<void>((resolve) => child.on("close", () => resolve()));
  onTestFinished(() => {
    child.kill("SIGKILL");
    return ended;
  });
  const press: Terminal["press"] = (keys, wanted, options) =>
    new Promise((resolve, reject) => {
      const from = screen.length;
      const again = options && setInterval(() => child.stdin.write(keys), options.againAfterMs);
      const end = setTimeout(() => {
        clearInterval(again);
        reject(new Error(`no ${JSON.stringify(wanted)} on the screen, only ${JSON.stringify(screen.slice(from))}`));
      }, waitTimeoutMs);
      look = () => {
        if (!screen.includes(wanted, from)) return;
        clearTimeout(end);
        clearInterval(again);
        look = () => undefined;
        resolve();
      };
      child.stdin.write(keys);
    });
  return { press };
}
