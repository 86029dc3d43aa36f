/** The result of a program as part of a sentence, with the end of its output. */
import type { ErrorCode } from "../../../../core/kernel/errors/catalog.ts";
import { assertNever } from "../../../../core/kernel/assert.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import type { Refusal } from "../../../../core/kernel/refusal.ts";
import type { ResourceRefusal } from "../resource-refusal.ts";
import { lastLines } from "./program-output.ts";
import type { ProgramResult } from "./program.ts";

const inlineCharactersMax = 400;

/** `exited with code 3 and said: ...`. */
export function resultText(result: ProgramResult): string {
  switch (result.type) {
    case "exit":
      return `exited with code ${result.code}${outputText(result)}`;
    case "signal":
      return `was killed by ${result.signal}${outputText(result)}`;
    case "timed-out":
      return `timed out and was killed${outputText(result)}`;
    case "canceled":
      return "was killed because the agent is stopping";
    case "detached":
    case "awaits-agent":
      return "was left running, because the agent is stopping";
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

/** The detail of a resource that is skipped because its version was withdrawn. */
export const rolledBackText = "this version was rolled back";

/** A download that has ended for a newer catalog or a stop, before its resource was touched. */
export class GaveWay extends StillRunning {
  constructor() {
    super("left to the next run, since this one ended while it waited for a file");
  }
}

/** Why a run ends early, given its signal `withdrawn`, which has aborted. */
export function earlyEndOf({ reason }: AbortSignal): StillRunning {
  return reason instanceof GaveWay ? reason : new StillRunning(rolledBackText);
}

export function hasGivenWay(withdrawn: AbortSignal | undefined): boolean {
  return withdrawn?.reason instanceof GaveWay;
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
  throw withOutput({ code, message: sentence, value, ...(next === undefined ? {} : { next }) }, result);
}

/** Output of one line stands in the sentence, and any other below it. */
function outputText(result: ProgramResult): string {
  const [line, ...others] = linesOf(result);
  return line !== undefined && isShort([line, ...others]) ? ` and said: ${line.trim()}` : "";
}

function linesOf(result: ProgramResult): readonly string[] {
  const hasFailed = result.type === "exit" || result.type === "signal" || result.type === "timed-out";
  return hasFailed ? lastLines(result.output, result.linesLost ?? 0) : [];
}

function isShort([line = "", ...others]: readonly string[]): boolean {
  return others.length === 0 && line.length <= inlineCharactersMax;
}

/** The refusal, whose sentence has the `resultText` of a program, with the output that this leaves out. */
export function withOutput(refusal: Refusal, result: ProgramResult): Refused {
  const lines = linesOf(result);
  const whole: ResourceRefusal = { ...refusal, output: isShort(lines) ? [] : lines };
  return new Refused(whole);
}
