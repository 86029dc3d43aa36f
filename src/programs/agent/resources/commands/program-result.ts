/** The result of a program as part of a sentence, with the end of its output. */
import type { ErrorCode } from "../../../../core/kernel/errors/catalog.ts";
import { assertNever } from "../../../../core/kernel/assert.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import type { ProgramResult } from "./program.ts";

const outputLinesMax = 5;
const outputCharactersMax = 800;

/** `ended with code 3 and said: ...`. */
export function resultText(result: ProgramResult): string {
  switch (result.type) {
    case "exit":
      return `ended with code ${result.code}${outputText(result.output)}`;
    case "signal":
      return `was ended by ${result.signal}${outputText(result.output)}`;
    case "timed-out":
      return `took longer than it may and was ended${outputText(result.output)}`;
    case "canceled":
      return "was ended because the agent stops";
    case "detached":
    case "awaits-agent":
      return "goes on by itself, because the agent stops";
    case "not-started":
      return `could not be started (${result.why})`;
    default:
      return assertNever(result);
  }
}

/** A change that goes on by itself while the agent ends; the next run sees its result. */
export class StillRunning extends Error {
  override readonly name: string = "GoesOn";
}

/** A job that was started, with the refresh that was owed to it, and takes longer than a run waits. */
export class LongJob extends StillRunning {}

/** Throws `StillRunning` when the program goes on by itself. */
export function requireEnded(result: ProgramResult): void {
  if (result.type === "detached" || result.type === "awaits-agent") throw new StillRunning(resultText(result));
}

/** The output of a program. Throws `StillRunning`, or `Refused` with the code when it failed. */
export function requireSuccess(
  result: ProgramResult,
  code: ErrorCode,
  message: string,
  value: string,
  next?: string,
): string {
  if (result.type === "exit" && result.code === 0) return result.output;
  requireEnded(result);
  const sentence = `${message}: it ${resultText(result)}.`;
  throw new Refused({ code, message: sentence, value, ...(next === undefined ? {} : { next }) });
}

function outputText(output: string): string {
  const lines = output
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== "");
  if (lines.length === 0) return "";
  const text = lines.slice(-outputLinesMax).join(" / ");
  return ` and said: ${text.length > outputCharactersMax ? `...${text.slice(-outputCharactersMax)}` : text}`;
}
