/** `vigosim list`, `faults`, `new`, `validate`: the commands for authors of scenarios. */
import { readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Command } from "commander";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { openScenarios, shippedFolder, warningsOf } from "../host/files.ts";
import { firstScenario } from "./first-scenario.ts";
import { formKinds, formsOverview, formsText, wrappedList } from "./forms-text.ts";
import { notWrittenText } from "../host/out-file.ts";
import { galleryFolder } from "../host/gallery.ts";
import { refuse } from "../host/failures.ts";
import { closestWord } from "../../src/core/kernel/text.ts";

export function addAuthoring(root: Command): void {
  root
    .command("list")
    .description("Name the scenarios of the gallery, or others that ship, with their files.")
    .argument("[subject...]", "name the scenarios of these subjects")
    .option("--all", "name every scenario, as into a pipe", false)
    .action(list);
  root
    .command("faults")
    .description("Name the steps and faults, or explain some with their parameters.")
    .argument("[name...]", "explain these steps and faults")
    .option("--all", "explain every step and fault, as into a pipe", false)
    .action(explain);
  root
    .command("new")
    .description("Write a commented scenario to start from.")
    .argument("<file>", "must not exist")
    .action((file: string) => {
      try {
        writeFileSync(file, firstScenario, { flag: "wx" });
        process.stdout.write(`${file} is ready; play it with: vigosim run ${file}\n`);
      } catch (error) {
        process.stderr.write(notWrittenText(file, error, "vigosim new ANOTHER-NAME.yaml"));
        process.exitCode = 2;
      }
    });
  root
    .command("validate")
    .description("Check scenario files without playing them. Exit 2 when one is wrong.")
    .argument("<file...>", "scenario files, or folders of them")
    .action((paths: string[]) => {
      const { files, problems } = openScenarios(paths);
      for (const warning of files.flatMap(warningsOf)) process.stderr.write(`${warning}\n`);
      for (const problem of problems) process.stderr.write(`${problemText(problem)}\n`);
      process.stdout.write(`${files.length} good, ${new Set(problems.map(({ file }) => file)).size} wrong\n`);
      if (problems.length > 0) process.exitCode = 2;
    });
}

/** Only a terminal gets the overview: scripts search the whole output. */
function isOverview(chosen: readonly string[], all: boolean): boolean {
  return !all && chosen.length === 0 && process.stdout.isTTY;
}

function list(chosen: readonly string[], { all }: { readonly all: boolean }): void {
  const gallery = basename(galleryFolder());
  const others = readdirSync(shippedFolder(), { withFileTypes: true })
    .flatMap((entry) => (entry.isDirectory() && entry.name !== gallery ? entry.name : []))
    .sort();
  if (!areKnown(chosen, [gallery, ...others], "subject", "vigosim list")) return;
  const isShort = isOverview(chosen, all);
  const subjects = chosen.length > 0 ? chosen : [gallery, ...(isShort ? [] : others)];
  for (const { file, scenario } of openScenarios(subjects.map((one) => join(shippedFolder(), one))).files)
    process.stdout.write(`${file}\n    ${scenario.name}\n`);
  if (!isShort) return;
  process.stdout.write(`
Watch these in a browser: vigosim playground
Play one here: vigosim run FILE
More ship, by subject: vigosim list SUBJECT, or vigosim list --all
${wrappedList(others)}
`);
}

function explain(chosen: readonly string[], { all }: { readonly all: boolean }): void {
  if (!areKnown(chosen, [...formKinds.steps, ...formKinds.faults], "step or fault", "vigosim faults")) return;
  process.stdout.write(isOverview(chosen, all) ? formsOverview() : formsText(chosen));
}

/** Refuses the first name that is not known. */
function areKnown(names: readonly string[], known: readonly string[], what: string, command: string): boolean {
  const value = names.find((name) => !known.includes(name));
  if (value === undefined) return true;
  const guess = closestWord(value, known);
  const next = guess === undefined ? command : `${command} ${guess}`;
  refuse({ code: "BAD_USAGE", message: `There is no ${what} of this name.`, value, next });
  return false;
}
