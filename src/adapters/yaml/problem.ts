/**
 * A problem in a file: its position (file, line, column, key), a sentence, the value, the allowed values, and a
 * suggestion. A reader returns all problems at once.
 */
import type { Refusal, RefusalCode } from "../../core/kernel/refusal.ts";
import { escapeUnsafe, sanitizeForTerminal } from "../../core/kernel/text.ts";
import { faultText, type TextFault } from "../input/text.ts";

/** Keys and list positions from the top of a file to a value. */
export type Path = readonly (string | number)[];

/** A position in a file; both count from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** All text in it is safe to show as it is. */
export interface Problem extends Position {
  /** Stable upper-case code, the same for all problems of one kind of file. */
  readonly code: RefusalCode;
  readonly file: string;
  /** The key, such as `spanner.patterns[2]`; empty for the file as a whole. */
  readonly path: string;
  /** One sentence. */
  readonly message: string;
  /** The offending value on one line, escaped and shortened. */
  readonly value?: string;
  /** The allowed values. */
  readonly allowed?: string;
  /** The known word that is nearest. */
  readonly suggestion?: string;
}

/** A problem without its position, not escaped yet: `createProblem` makes it safe to print. */
export interface Complaint {
  readonly message: string;
  readonly value?: unknown;
  readonly allowed?: string;
  readonly suggestion?: string;
}

const shownValueCharacters = 80;

/** A problem from its parts, with everything that came from the file escaped and cut. */
export function createProblem(
  code: RefusalCode,
  file: string,
  place: Position,
  path: Path,
  complaint: Complaint,
): Problem {
  const { message, value, allowed, suggestion } = complaint;
  return {
    code,
    file: sanitizeForTerminal(file, 300),
    line: place.line,
    column: place.column,
    path: pathText(path),
    message: sanitizeForTerminal(message, 600),
    ...(value === undefined ? {} : { value: valueText(value) }),
    ...(allowed === undefined ? {} : { allowed: sanitizeForTerminal(allowed, 800) }),
    ...(suggestion === undefined ? {} : { suggestion: sanitizeForTerminal(suggestion, 80) }),
  };
}

/** The problem on one line: `server.yaml:7:9 CONFIG_INVALID spanner.mode: sentence Value: ... Allowed: ...`. */
export function problemText(problem: Problem): string {
  const { file, line, column, code, path, message, value, allowed, suggestion } = problem;
  const parts = [`${file}:${line}:${column} ${code} ${path === "" ? "" : `${path}: `}${message}`];
  if (suggestion !== undefined) parts.push(`Did you mean ${suggestion}?`);
  if (value !== undefined) parts.push(`Value: ${value}.`);
  if (allowed !== undefined) parts.push(`Allowed: ${allowed}.`);
  return parts.join(" ");
}

/** A problem that stops nothing, on one line and without a code. */
export function warningText({ file, line, column, path, message, value }: Problem): string {
  return `${file}:${line}:${column} ${path === "" ? "" : `${path}: `}${message}${value === undefined ? "" : ` Value: ${value}.`}`;
}

/** The last line after a list of problems: how many, in which file, and what to do next. */
export function summaryOfProblems(problems: readonly Problem[], file: string): Refusal {
  const isMissing = problems.some(({ code }) => code === "CONFIG_MISSING");
  const message = `${problems.length} ${problems.length === 1 ? "problem" : "problems"} found.`;
  const name = "name the right file with --config or VIGO_CONFIG_FILE";
  const next = isMissing ? name : "correct the file, then run vigocli config validate";
  return { code: isMissing ? "CONFIG_MISSING" : "CONFIG_INVALID", message, value: file, next };
}

/** Problems as one refusal: the first in full, the others by number. For answers that have room for one sentence. */
export function refusalOfProblems(problems: readonly Problem[]): Refusal {
  const [first] = problems;
  if (first === undefined) return { code: "CONFIG_INVALID", message: "The file was refused without a reason." };
  const more = problems.length - 1;
  const others = more === 0 ? "" : ` (and ${more} more problem${more === 1 ? "" : "s"})`;
  const { file, line, column, path, message, value, allowed, suggestion } = first;
  const word = suggestion === undefined ? "" : ` Did you mean ${suggestion}?`;
  const hint = `${word}${allowed === undefined ? "" : ` Allowed: ${allowed}.`}`;
  return {
    code: first.code,
    message: `${file}:${line}:${column} ${path === "" ? "" : `${path}: `}${message}${hint}${others}`,
    ...(value === undefined ? {} : { value }),
  };
}

/** A path as people write it: `server.tls_sans[1]`; keys that are no plain words are quoted. */
export function pathText(path: Path): string {
  let text = "";
  for (const step of path.slice(0, 32)) {
    if (typeof step === "number") text += `[${step}]`;
    else if (/^[A-Za-z_][\w-]*$/.test(step)) text += text === "" ? step : `.${step}`;
    else text += `[${valueText(step)}]`;
  }
  return sanitizeForTerminal(text, 300);
}

/** Any value on one line, as JSON, escaped, at most 80 characters of it. */
export function valueText(value: unknown): string {
  const cut = typeof value === "string" ? value.slice(0, shownValueCharacters + 1) : value;
  const text = JSON.stringify(cut, (_key, inner: unknown) => shortened(inner)) ?? String(cut);
  return escapeUnsafe(text.length > shownValueCharacters ? `${text.slice(0, shownValueCharacters)}...` : text);
}

/** Keeps `JSON.stringify` from writing long values that would be cut anyway. */
function shortened(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice(0, shownValueCharacters);
  return typeof value === "bigint" ? String(value) : value;
}

/** The problem of a file that is no text. */
export function textProblem(code: RefusalCode, file: string, fault: TextFault): Problem {
  return createProblem(code, file, { line: fault.line, column: 1 }, [], { message: faultText(fault) });
}
