/**
 * Runs the guards of a `command` resource: the shell texts `unless` and `only_if`, whose exit code says whether the
 * command is needed. The shell also exits non-zero when the guard itself is broken. Taking that for an answer might run
 * a command that destroys what the guard was to protect, so these cases are told apart:
 *
 *   has words of bash that this sh lacks, or cannot be parsed -> GUARD_BAD, until the policy is corrected
 *   may not be executed, is killed, or takes too long         -> GUARD_FAILED
 *   would let the command run because a program is missing    -> GUARD_FAILED, in a strict catalog
 *   otherwise asks for a program that is not there            -> an answer, with a remark: `unless: tool --version`
 */
import type { ErrorCode } from "../../../../core/kernel/errors/catalog.ts";
import { bashWordsIn, isBashCommand } from "../../../../adapters/os/bash-words.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { escapeUnsafe, quoted } from "../../../../core/kernel/text.ts";
import type { CommandResource } from "../../../../core/policy/resource.ts";
import { resultText, withOutput } from "./program-result.ts";
import type { ProgramResult } from "./program.ts";
import { lackedPrograms } from "./missing-programs.ts";

/** Runs a text for /bin/sh in the folder and the environment of the guard. */
export type Shell = (text: string) => Promise<ProgramResult>;

export interface GuardAnswer {
  readonly holds: boolean;
  /** A remark for the outcome of the resource, where the answer may come from a typo. */
  readonly remark: string | null;
}

/** Every remark contains this text, by which the agent's log finds them. */
export const notFoundText = "asks for a program that was not found";

/** POSIX, 2.8.2 "Exit Status for Commands"; dash and bash end with 2 after an error of syntax. */
const codes = { syntax: 2, notExecutable: 126, notFound: 127 } as const;
/** A signal gives 128 plus its number. Git ends with 129 by itself, and 141 is a pipe whose reader had seen enough. */
const isKilled = (code: number): boolean => code >= 130 && code < 160 && code !== 141;

/** Matches the messages of a shell, which show errors that `!` or a pipe keeps out of the exit code. */
const byShell = String.raw`^(?:\S*/)?(?:da|ba)?sh: (?:-c: |eval: )?(?:(?:line )?\d+: )?(?:eval: )?`;
const notFound = /^\S+: (?:line )?\d+: (?:eval: )?(.+): (?:command )?not found$/gmu;
const badText = new RegExp(
  String.raw`${byShell}(?:syntax error|.*bad substitution|\[: missing .?\]|set: illegal)`,
  "imu",
);
const notExecuted = new RegExp(String.raw`${byShell}(?!cannot )[^:\n]+: Permission denied$`, "mu");
const killed = /^(?:Killed|Segmentation fault|Bus error|Illegal instruction)(?: \(core dumped\))?$/mu;

/** `field`: `unless` or `only_if`. Throws `Refused` when the guard gives no answer. */
export async function askGuard(
  field: string,
  text: string,
  { name, run }: CommandResource,
  shell: Shell,
  isStrict: boolean,
): Promise<GuardAnswer> {
  const refusal = (code: ErrorCode, what: string, next: string, ended?: ProgramResult): Refused => {
    const message = `Its guard \`${field}\` ${what}, so vigo cannot tell whether to run the command.`;
    const said = { code, message, value: name, next };
    return ended === undefined ? new Refused(said) : withOutput(said, ended);
  };
  const correct = "correct the guard, then run vigocli config publish";
  const foreign = await foreignWordIn(text, shell);
  if (foreign !== null) throw refusal("GUARD_BAD", foreign, correct);
  const result = await shell(text);
  const failure = (): Refused =>
    refusal("GUARD_FAILED", resultText(result), "try the guard on the machine with sh -c", result);
  if (result.type !== "exit") throw failure();
  const { code, output } = result;
  const missing = [...output.matchAll(notFound)].map(([, program = ""]) => program);
  // `[-s file]` is a typo, and not a program that a command could install.
  if (badText.test(output) || missing.some((program) => isBashCommand(program) || program.startsWith("[")))
    throw refusal("GUARD_BAD", `is not understood by /bin/sh: it ${resultText(result)}`, correct, result);
  // If the guard's text has `exit N` with this very code, the code is its answer and says nothing of the shell.
  const trouble = new RegExp(String.raw`\bexit +${code}\b`, "u").test(text) ? 0 : code;
  if (isKilled(trouble) || killed.test(output)) throw failure();
  if ((trouble === codes.notExecutable || notExecuted.test(output)) && !makesExecutable(run, text)) throw failure();
  // Code 2 may be a syntax error whose message the guard has redirected, so `sh -n` parses the text to find out.
  const parsed = code === codes.syntax ? await shell(`printf %s ${quoted(text)} | /bin/sh -n`) : null;
  if (parsed?.type === "exit" && parsed.code === codes.syntax)
    throw refusal("GUARD_BAD", `is not understood by /bin/sh: it ${resultText(parsed)}`, correct, parsed);
  const [lacked] = isStrict && field === "unless" && code !== 0 ? await lackedPrograms(text, result, shell) : [];
  if (lacked !== undefined) {
    const program = lacked === "" ? "PROGRAM" : lacked;
    const next = `install it first, or begin the guard with \`command -v ${program} &&\` if the command is to run without it`;
    throw refusal("GUARD_FAILED", `needs ${lacked === "" ? "a program" : lacked}, which is not found`, next, result);
  }
  // Code 127 means a missing program even without a message, unless the guard itself tests for one (`command -v`).
  const isSilent = trouble === codes.notFound && !/(?:^|[\s;&|(])(?:command -\w*[vV]|type|hash)\s/u.test(text);
  const named = missing.length === 0 ? "" : ` (${[...new Set(missing)].join(", ")})`;
  const remark = isSilent || missing.length > 0 ? escapeUnsafe(`its guard \`${field}\` ${notFoundText}${named}`) : null;
  return { holds: code === 0, remark };
}

/** Whether the command installs the program that its guard begins with, and so mends a download that was cut off. */
function makesExecutable(run: string, guard: string): boolean {
  const namesIn = (text: string): readonly string[] => text.match(/[\w.+-]+(?![\w./+-])/gu) ?? [];
  const [program = ""] = namesIn(guard);
  const names = namesIn(run);
  return names.includes(program) && (names.includes("chmod") || names.includes("install"));
}

/**
 * What is wrong with a text that has a word of bash which the sh of this machine lacks, as part of a sentence; else
 * null. Known before the text runs, since `(( a > b ))` would write a file named b.
 */
export async function foreignWordIn(text: string, shell: Shell): Promise<string | null> {
  for (const { word, instead, probe } of bashWordsIn(text)) {
    const result = await shell(probe);
    if (result.type === "exit" && result.code !== 0)
      return `uses \`${word}\` of bash, which /bin/sh does not know (write ${instead})`;
  }
  return null;
}
