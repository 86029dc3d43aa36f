/** Tells a guard that only asks for the version or presence of a program from one that needs the program to answer. */
import { basename } from "node:path/posix";

/** What may precede a program: words of the shell, assignments, and programs that start the next with their options. */
const opening =
  /^(?:(?:[!{]|if|then|elif|else|exec|env|nice|timeout|(?:da|ba)?sh|sudo(?: -[ug] \S+)?|-\w+|\d+s?|\w+=\S*) )*/u;
/** A short option asks for a version only if nothing follows it: `probe -v /dev/sda` is verbose. */
const asking = /^(?:(?:command|which|type|hash) .*|\S+ (?:-[vV]|--help|(?:(?:[a-z-]+ )*--|-)?version(?: -.*)?))$/u;

/** The words of each simple command, roughly: without quotes and redirections, and with inner commands taken out. */
export function commandsIn(text: string): string[][] {
  const plain = text.replace(/\d?[<>]+&? ?[^\s;&|()]+|["'$]|\\\n/gu, "");
  const all = plain.split(/[;&|()`\n]/u).map((one) => one.trim().split(/\s+/u).join(" ").replace(opening, ""));
  return all.filter((one) => !/^!?$|^(?:\[|test)(?: -\w)?$/u.test(one)).map((one) => one.split(" "));
}

export function asksForProgram(words: readonly string[]): boolean {
  return asking.test(words.join(" "));
}

/** Whether the guard runs this program for more than its version. If it does not name it, its first command decides. */
export function needsProgram(text: string, name: string): boolean {
  const commands = commandsIn(text);
  const isIt = (word = ""): boolean => basename(word) === basename(name);
  // As a later word it may be what `grep` looks for, so that counts only if no command begins with it.
  const own = commands.filter(([first]) => isIt(first));
  const started = commands.filter((words) => words.some(isIt)).map((words) => words.slice(words.findIndex(isIt)));
  return !([own, started].find(({ length }) => length > 0) ?? [commands[0] ?? []]).every(asksForProgram);
}
