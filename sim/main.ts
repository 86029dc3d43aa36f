/**
 * vigosim: plays scenarios of spanners in simulated time. Exit codes: 0 passed, 1 something was violated, 2 bad usage
 * or a bad file, 141 when the reader of its output left.
 */
import { isMainThread } from "node:worker_threads";
import { Command, CommanderError } from "commander";
import { codedLine } from "../src/core/kernel/refusal.ts";
import { exitOnClosedOutput } from "../src/adapters/terminal/closed-output.ts";
import { usageText } from "../src/adapters/terminal/usage-text.ts";
import { sanitizeForTerminal } from "../src/core/kernel/text.ts";
import { softwareVersion } from "../src/core/kernel/software-version.ts";
import { readTypedValues } from "../src/adapters/input/command-line.ts";
import { addBench } from "./cli/bench-command.ts";
import { addCampaign } from "./cli/campaign-command.ts";
import { addCompare } from "./cli/compare-command.ts";
import { refuse } from "./host/failures.ts";
import { addMerge } from "./cli/merge-command.ts";
import { addExplain } from "./cli/explain-command.ts";
import { addExplore } from "./cli/explore-command.ts";
import { addFuzz } from "./cli/fuzz-command.ts";
import { addImport } from "./cli/import-command.ts";
import { addMutants } from "./cli/mutants-command.ts";
import { addPlayground } from "./cli/playground-command.ts";
import { addReal } from "./cli/real-command.ts";
import { addRehearse } from "./cli/rehearse-command.ts";
import { addReplay } from "./cli/replay-command.ts";
import { addRun } from "./cli/run-command.ts";
import { addSweep } from "./cli/sweep-command.ts";
import { outOfMemory } from "./host/heap.ts";
import { serveWork } from "./cli/thread-work.ts";
import { LostOrder } from "./cli/threads.ts";
import { addAuthoring } from "./cli/authoring-commands.ts";

if (isMainThread) runCommand();
else serveWork();

function runCommand(): void {
  const root = new Command("vigosim")
    .description("Plays scenarios of spanners: many bolts, a bad network, crashes, and what must hold all the same.")
    .version(softwareVersion, "--version", "print the version")
    .configureOutput({ outputError: (text, write) => write(usageText(text, "vigosim")) })
    .exitOverride()
    .addHelpText(
      "after",
      `
A first round:
  vigosim list                      what ships
  vigosim new first.yaml            a commented scenario to start from
  vigosim run first.yaml            play it; the line it prints names the seed
  vigosim run scenarios --seeds 1..20`,
    );
  addRun(root);
  addPlayground(root);
  addReal(root);
  addFuzz(root);
  addExplore(root);
  addCampaign(root);
  addSweep(root);
  addMerge(root);
  addAuthoring(root);
  addExplain(root);
  addMutants(root);
  addCompare(root);
  addReplay(root);
  addBench(root);
  addImport(root);
  addRehearse(root);
  readTypedValues(root);

  exitOnClosedOutput();
  // The built vigosim is a script, so it cannot use `await` at its top level.
  let isDone = false;
  void root
    .parseAsync(process.argv)
    .catch(reportFailure)
    .then(() => (isDone = true));
  // A command that waits for something that never comes must not look as if it had passed.
  process.once("exit", (code) => {
    if (!isDone && code === 0) process.exitCode = 1;
  });
}

function reportFailure(error: unknown): void {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
  else if (error instanceof Error && "syscall" in error) reportUnreadable(error);
  else if (error instanceof LostOrder) refuse(outOfMemory());
  else throw error;
}

/** A file that the system does not let us use. */
function reportUnreadable({ message }: Error): void {
  const advice = "Next: see whether you may read it, with ls -l";
  process.stderr.write(
    codedLine("FILE_UNREADABLE", `A file or folder cannot be used: ${sanitizeForTerminal(message, 300)}. ${advice}\n`),
  );
  process.exitCode = 2;
}
