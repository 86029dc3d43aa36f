/** Prints refusals, and reads the codes of Node's errors. */
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";

/** Prints the refusal and sets the exit code to 2. */
export function refuse(refusal: Refusal): void {
  process.stderr.write(refusalText(refusal));
  process.exitCode = 2;
}

/** The code of a system error, such as EEXIST; empty when it has none. */
export function errorCode(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}
