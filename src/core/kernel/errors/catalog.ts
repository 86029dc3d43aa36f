/**
 * The catalog of all error codes of all programs. Exit codes, HTTP statuses, usual next steps and
 * docs/reference/codes.md follow from it. To add a code, write its entry into the file of its subject.
 * A released code keeps its name, its exit code and its HTTP status.
 */
import { commandErrors, policyErrors } from "./command-errors.ts";
import { exitCodes, type ExitCode } from "./exit-codes.ts";
import { hostErrors } from "./host-errors.ts";
import { kinds, type Retry, type Trait } from "./kinds.ts";
import { reportedErrors } from "./reported-errors.ts";
import { envoyErrors, membershipErrors, standbyErrors } from "./spanner-errors.ts";
import { toolErrors } from "./tool-errors.ts";

/** A code that this release can raise. */
export type ErrorCode =
  | keyof typeof commandErrors
  | keyof typeof policyErrors
  | keyof typeof membershipErrors
  | keyof typeof envoyErrors
  | keyof typeof standbyErrors
  | keyof typeof hostErrors
  | keyof typeof reportedErrors
  | keyof typeof toolErrors;

/**
 * Stands for every code that another release may send and this one does not know. At run time it is that code's own
 * text. It is one literal and not `string`, because the compiler would let a `string` be compared with a mistyped code.
 */
export type ForeignCode = "a code of another release";

type Entry = readonly [kind: keyof typeof kinds, meaning: string, next: string, ...traits: Trait[]];

export const errorCatalog: Readonly<Record<ErrorCode, Entry>> = {
  ...commandErrors,
  ...policyErrors,
  ...membershipErrors,
  ...envoyErrors,
  ...standbyErrors,
  ...hostErrors,
  ...reportedErrors,
  ...toolErrors,
};

export interface ErrorTraits {
  readonly exit: ExitCode;
  /** The status with which the REST API sends the code. */
  readonly http: number;
  readonly retry: Retry;
  /** One sentence that is true wherever the code is raised. */
  readonly meaning: string;
  /** The usual next step, for the reference and, with the trait `shows-next`, for the terminal. */
  readonly next: string;
  readonly traits: readonly Trait[];
}

export function errorOf(code: ErrorCode | ForeignCode): ErrorTraits {
  const [kind, meaning, next, ...traits] = isCataloged(code) ? errorCatalog[code] : fallback(code);
  const { exit, http, retry } = kinds[kind];
  return { exit: exitCodes[exit], http, retry, meaning, next, traits };
}

export function hasTrait(code: ErrorCode | ForeignCode, trait: Trait): boolean {
  return errorOf(code).traits.includes(trait);
}

function isCataloged(code: string): code is ErrorCode {
  return Object.hasOwn(errorCatalog, code);
}

/** A code of another release has no meaning, next step or traits, and its ending decides its kind. */
function fallback(code: ForeignCode): Entry {
  if (code.endsWith("_INVALID")) return ["invalid", "", ""];
  if (code.endsWith("_UNKNOWN")) return ["notFound", "", ""];
  return [code.endsWith("_AMBIGUOUS") ? "misused" : "failed", "", ""];
}
