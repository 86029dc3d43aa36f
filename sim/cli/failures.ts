/** What commands do with a refusal, and with an error of Node. */
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";

/** Prints it, and lets the command end with 2. */
export function refuse(refusal: Refusal): void {
  process.stderr.write(refusalText(refusal));
  process.exitCode = 2;
}

/** Such as EEXIST; empty without one. */
export function errorCode(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}
