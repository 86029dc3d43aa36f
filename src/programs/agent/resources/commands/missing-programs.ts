/**
 * Finds the programs that a guard `unless` needs and the machine lacks. Its "no" then says nothing about what it was to
 * protect. Only a guard that asks for the version or presence of a program means "no" by that program's absence.
 */
import { basename } from "node:path/posix";
import { commandsIn, needsProgram } from "../../../../adapters/os/guard-text.ts";
import type { ProgramResult } from "./program.ts";

const notFoundCode = 127;
const starters = "env|timeout|nice|ionice|nohup|setsid|stdbuf|xargs|flock|chroot|runuser|setpriv";
/** How shells, sudo and the programs that start others say that one is missing. */
const complaints = [
  /^\S+: (?:line )?\d+: (?:eval: )?(?:exec: )?(?!hash: |type: )(.+): not found$/gmu,
  /^\S+: (?:line \d+: )?(.+): command not found$/gmu,
  new RegExp(
    String.raw`^(?:\S*/)?(?:${starters}): (?:failed to (?:run command|execute) )?['‘]?([^\s'’]+)['’]?: No such file`,
    "gmu",
  ),
];
/** Bash says this of a program that is given by its path, and also of a file that is redirected or sourced. */
const missingPath = /^\S*sh: line \d+: (\S+): No such file/gmu;
const hiddenErrors = /2> ?(?:\/dev\/null|&[1-])|&(?=> ?\/dev\/null)/gu;

/** The names for a guard that has answered no with this result. A program whose name nothing tells has an empty one. */
export async function lackedPrograms(
  text: string,
  result: { readonly code: number; readonly output: string },
  shell: (text: string) => Promise<ProgramResult>,
): Promise<readonly string[]> {
  // A pipe drops the exit code, so a guard that hides its errors is asked once more without that. It changes nothing.
  const open = text.replace(hiddenErrors, "");
  const again = open === text ? result : await shell(open);
  const output = "output" in again ? `${result.output}\n${again.output}` : result.output;
  const namesBy = (form: RegExp): string[] => [...output.matchAll(form)].map(([, name = ""]) => name);
  const programs = commandsIn(text).map(([first = ""]) => basename(first));
  const paths = namesBy(missingPath).filter((path) => programs.includes(basename(path)));
  const named = [...new Set([...complaints.flatMap(namesBy), ...paths])];
  // In dash, `command -v` itself ends with that code.
  const isUnnamed =
    named.length === 0 && result.code === notFoundCode && !/\b(?:exit +127|command -\w*[vV]|type|hash)\b/u.test(text);
  return (isUnnamed ? [""] : named).filter((name) => needsProgram(text, name));
}
