/**
 * Writes down what the tests beside this file hold today's programs to: `npx tsx test/released/record.ts COMMIT`, as
 * root, on a quiet machine. For any release that is its frozen store, which is made once, and what the release answers
 * about it. For `lastReleaseCommit` it is also its commands and its answers to the story, in place of those of the release
 * before. Everything is asked several times, since what differs between two runs is no promise.
 */
import { execFileSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import type * as tree from "../support/command-tree.ts";
import { freeze } from "./freeze.ts";
import { common } from "./keeps.ts";
import { checkoutOf, fileOf, git, programsOf, releases } from "./releases.ts";
import { Site } from "./site.ts";
import { playStory } from "./spanner.ts";
import { answersTo, questionsFor, type StoredAnswers } from "./stored-answers.ts";

const runs = 3;

await record(git("rev-parse", "--verify", `${process.argv[2] ?? "HEAD"}^{commit}`).slice(0, 7));

async function record(commit: string): Promise<void> {
  const write = (name: string, text: string): void => writeFileSync(fileOf(commit, name), `${text}\n`);
  if (!existsSync(fileOf(commit, "store.tar.gz"))) await freeze(commit);
  const stored = Object.entries(await inEveryRun(() => storedAnswers(commit)));
  write(
    "stored.json",
    `{\n${stored.map((entry) => entry.map((one) => JSON.stringify(one)).join(": ")).join(",\n")}\n}`,
  );
  if (commit !== lastReleaseCommit) return;
  const commands = await commandLines(commit);
  const answers = await inEveryRun(() => playStory(programsOf(commit)));
  for (const release of releases) {
    for (const name of ["commands.txt", "answers.json"]) rmSync(fileOf(release, name), { force: true });
  }
  write("commands.txt", commands.join("\n"));
  write("answers.json", `[\n${answers.map((answer) => JSON.stringify(answer)).join(",\n")}\n]`);
}

async function inEveryRun<Answers>(ask: () => Answers | Promise<Answers>): Promise<Answers> {
  let answers = await ask();
  for (let run = 1; run < runs; run++) answers = common(answers, await ask()) as Awaited<Answers>;
  return answers;
}

async function storedAnswers(commit: string): Promise<StoredAnswers> {
  await using site = new Site(programsOf(commit), commit);
  await site.start();
  await site.settled();
  return await answersTo(site, await questionsFor(site));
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
