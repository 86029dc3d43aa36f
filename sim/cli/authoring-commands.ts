/** `vigosim list`, `faults`, `new`, `validate`: the commands for authors of scenarios. */
import { writeFileSync } from "node:fs";
import type { Command } from "commander";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { openScenarios, shippedFolder, warningsOf } from "../host/files.ts";
import { firstScenario } from "./first-scenario.ts";
import { formsText } from "./forms-text.ts";
import { notWrittenText } from "../host/out-file.ts";

export function addAuthoring(root: Command): void {
  root
    .command("list")
    .description("Name the scenarios that ship, with their files.")
    .action(() => {
      for (const { file, scenario } of openScenarios([shippedFolder()]).files) {
        process.stdout.write(`${file}\n    ${scenario.name}\n`);
      }
    });
  root
    .command("faults")
    .description("Name every step and fault with its parameters.")
    .action(() => {
      process.stdout.write(formsText());
    });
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
