/** Starts test/support/store-child.ts and reads what it says. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import { joinedFile } from "./joined-code.ts";

const program = new URL("./store-child.ts", import.meta.url);
const thread = new URL("../../src/adapters/sqlite/worker.ts", import.meta.url);

export interface StoreProcess {
  /** Lines it said so far, in order. */
  readonly lines: readonly string[];
  /** Resolves when it has said so many lines, or has ended. */
  waitForLines(count: number): Promise<void>;
  /** Ends it without warning, as a crash does. */
  kill(): Promise<void>;
  /** Lets it end by itself. */
  end(): Promise<void>;
}

/** `limitKib`: the largest file that it may write; beyond it the system refuses, as a broken device does. */
export function startStoreProcess(
  path: string,
  task: "hold" | "write" | "swell" | "throw",
  limitKib?: number,
): StoreProcess {
  const words = [process.execPath, joinedFile(program), joinedFile(thread), path, task];
  const limited = `trap "" XFSZ; ulimit -f ${limitKib ?? "unlimited"}; exec "$@"`;
  const child = spawn("bash", ["-c", limited, "bash", ...words], { stdio: ["pipe", "pipe", "inherit"] });
  const lines: string[] = [];
  const waiting: { count: number; resolve: () => void }[] = [];
  let isEnded = false;
  const wake = (): void => {
    for (const one of waiting) if (isEnded || lines.length >= one.count) one.resolve();
  };
  createInterface({ input: child.stdout }).on("line", (line) => {
    lines.push(line);
    wake();
  });
  const ended = once(child, "close").then(() => {
    isEnded = true;
    wake();
  });
  const kill = (): Promise<void> => endBy(child, ended);
  onTestFinished(kill);
  const waitForLines = (count: number): Promise<void> =>
    new Promise((resolve) => {
      waiting.push({ count, resolve });
      wake();
    });
  const end = (): Promise<void> => {
    child.stdin.end();
    return ended;
  };
  return { lines, waitForLines, kill, end };
}

function endBy(child: ChildProcess, ended: Promise<void>): Promise<void> {
  child.kill("SIGKILL");
  return ended;
}
