/** `vigo apply` as a script of its own, which vigo's launchers start. So a resident agent never loads the compiler. */
import { createInterface } from "node:readline";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { addApply, type ApplyFlags } from "../agent/apply-options.ts";
import { createProgram, runCommand, runProgram } from "../agent/program.ts";
import { applyFolder } from "./apply-folder.ts";

/** Anything but a yes is a no, also the end of the input. */
async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  process.stderr.write(`${question} [y/N] `);
  const input = createInterface({ input: process.stdin, terminal: false, signal });
  const answer = await new Promise<string>((resolve) => input.once("line", resolve).once("close", () => resolve("")));
  input.close();
  return /^y(?:es)?$/iu.test(answer.trim());
}

const program = createProgram();
addApply(program).action((folder: string, flags: ApplyFlags) => {
  // Programs of the policy run in process groups of their own, which Ctrl-C does not reach.
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => interrupted.abort());
  return runCommand(flags, () =>
    applyFolder(folder, flags, {
      write: (text) => void process.stdout.write(text),
      warn: (sentence) => void process.stderr.write(`warning: ${sanitizeForTerminal(sentence)}\n`),
      cancel: interrupted.signal,
      ...(process.stdin.isTTY &&
        process.stderr.isTTY && { confirm: (question) => confirm(question, interrupted.signal) }),
    }),
  );
});
void runProgram(program);
