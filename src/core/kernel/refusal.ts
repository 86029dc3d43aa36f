/**
 * A refusal is an expected error, as a value: a stable code, one sentence, the offending value, and the next step.
 * This file imports only the type of the catalog, so that the pages can use it without bundling the catalog's texts.
 */
import type { ErrorCode, ForeignCode } from "./errors/catalog.ts";

/** A code of this release, or one that a peer, an agent or a server of another release has sent. */
export type RefusalCode = ErrorCode | ForeignCode;

export interface Refusal {
  readonly code: RefusalCode;
  readonly message: string;
  /** The offending value, unescaped: the code that prints it escapes it. */
  readonly value?: string;
  /** The next command or step, as text a user can follow. */
  readonly next?: string;
  /** Seconds to wait before asking again, where waiting helps. */
  readonly retryAfterS?: number;
  /** Further lines, when one sentence cannot name all that is wrong. They are not sent between bolts. */
  readonly details?: readonly string[];
}

/** A value or a refusal. */
export type Outcome<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly refusal: Refusal };

export function done<T>(value: T): Outcome<T> {
  return { ok: true, value };
}

export function refused(refusal: Refusal): { readonly ok: false; readonly refusal: Refusal } {
  return { ok: false, refusal };
}

/** Types a code that a peer, an agent or a server has sent. Its text is kept, whether the catalog has it or not. */
export function receivedCode(code: string): RefusalCode {
  return code as RefusalCode;
}

/** `CODE: text`, for an error that is logged, stored or printed as one line. */
export function codedLine(code: ErrorCode, text: string): string {
  return `${code}: ${text}`;
}
