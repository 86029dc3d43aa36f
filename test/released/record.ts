/**
 * Writes down what a release takes and answers, as the tests beside this file hold today's programs to it:
 * `npx tsx test/released/record.ts COMMIT`, as root, for a new release and when the story gets new steps. Plays it
 * several times, since what differs between two runs is no promise. Answers depend on time, so they need a quiet
 * machine; `--no-answers` after the commit leaves them for later.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type * as tree from "../support/command-tree.ts";
import { common } from "./keeps.ts";
import { checkoutOf, git, programsOf } from "./releases.ts";
import { released, Workshop } from "./spanner.ts";

const runs = 3;

await record(git("rev-parse", "--verify", `${process.argv[2] ?? "HEAD"}^{commit}`).slice(0, 7));

async function record(commit: string): Promise<void> {
  const folder = join(import.meta.dirname, commit);
  const commands = folder === released ? null : await commandLines(commit);
  mkdirSync(folder, { recursive: true });
  if (commands !== null) writeFileSync(join(folder, "commands.txt"), `${commands.join("\n")}\n`);
  if (process.argv.includes("--no-answers")) return;
  using workshop = new Workshop();
  const programs = folder === released ? workshop.releasedPrograms() : programsOf(commit);
  let answers: unknown = workshop.play(programs);
  for (let run = 1; run < runs; run++) answers = common(answers, workshop.play(programs));
  const lines = (answers as readonly unknown[]).map((answer) => JSON.stringify(answer));
  writeFileSync(join(folder, "answers.json"), `[\n${lines.join(",\n")}\n]\n`);
}

async function commandLines(commit: string): Promise<string[]> {
  const { commandsOf } = (await import(join(checkoutOf(commit), "test/support/command-tree.ts"))) as typeof tree;
  const { vigocli: _, ...others } = programsOf(commit);
  const ofCli = commandsOf().flatMap(({ command, path }) => {
    const name = `vigocli ${path}`.trim();
    return [name, ...command.options.map(({ long }) => `${name} ${long}`)];
  });
  return [...ofCli, ...Object.entries(others).flatMap(([name, file]) => fromHelp(file, [name]))];
}

function fromHelp(file: string, path: readonly string[]): string[] {
  const help = execFileSync(process.execPath, [file, ...path.slice(1), "--help"], { encoding: "utf8" });
  const options = help.match(/(?<=^ {2}(?:-\w, )?)--(?!help)[\w-]+/gmu) ?? [];
  const commands = /^Commands:\n(?:.+\n)+/mu.exec(help)?.[0].match(/(?<=^ {2})(?!help)[\w-]+/gmu) ?? [];
  const own = [path, ...options.map((option) => [...path, option])].map((words) => words.join(" "));
  return [...own, ...commands.flatMap((name) => fromHelp(file, [...path, name]))];
}
