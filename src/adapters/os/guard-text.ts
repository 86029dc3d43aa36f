/** Tells a guard that only asks for the version or presence of a program from one that needs the program to answer. */

/** What may precede a program: words of the shell, assignments, and programs that start the next with their options. */
const opening =
  /^(?:(?:[!{[]|test|if|then|elif|else|exec|env|nice|timeout|(?:da|ba)?sh|sudo(?: -[ug] \S+)?|-\w+|\d+s?|\w+=\S*) )*/u;
/** A short option asks for a version only if nothing follows it: `probe -v /dev/sda` is verbose. */
const asking = /^(?:(?:command|which|type|hash) .*|\S+ (?:-[vV]|(?:(?:[a-z-]+ )*--|-)?version(?: -\S+)*))$/u;

/** The words of each simple command, roughly: without quotes and redirections, and with inner commands taken out. */
export function commandsIn(text: string): string[][] {
  const plain = text.replace(/\d?[<>]+&? ?[^\s;&|()]+|["'$]/gu, "");
  const all = plain.split(/[;&|()`\n]/u).map((one) => one.trim().split(/\s+/u).join(" ").replace(opening, ""));
  return all.filter((one) => !/^[[!]?$|^test$|^-\w$/u.test(one)).map((one) => one.split(" "));
}

export function asksForProgram(words: readonly string[]): boolean {
  return asking.test(words.join(" "));
}

/** Whether the guard runs this program for more than its version, and without testing first that it is there. */
export function needsProgram(text: string, name: string): boolean {
  return commandsIn(text).some((words) => words.includes(name) && !asksForProgram(words));
}
