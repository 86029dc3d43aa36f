/** `vigosim rehearse`: plays the rollout of one's own policy on one's own spanner, as a good and as a bad version. */
import { statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { InvalidArgumentError, Option, type Command } from "commander";
import { problemText, warningText, type Problem } from "../../src/adapters/yaml/problem.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { refused, done, type Outcome } from "../../src/core/kernel/refusal.ts";
import { micros, toMs } from "../../src/core/kernel/time.ts";
import { planPath } from "../../src/core/policy/plan.ts";
import {
  caseName,
  casesOf,
  caseText,
  cutMoments,
  publisherOf,
  timingOf,
  type Case,
  type Cut,
  type Stage,
} from "../rehearsal/cases.ts";
import type { PlayedCase } from "../rehearsal/outcome.ts";
import { notesOnCases, rehearsalText } from "../rehearsal/text.ts";
import { agentsStartedBy } from "../scenario/bounds.ts";
import { readFolder } from "../scenario/folders.ts";
import { Hostnames } from "../scenario/hostnames.ts";
import { boltNames, scenarioContent } from "../scenario/load.ts";
import { harmKinds, type HarmKind } from "../world/harms.ts";
import { refuse } from "../host/failures.ts";
import { openScenarios } from "../host/files.ts";
import { fittingFiles } from "../host/heap.ts";
import { moment, whole, workers } from "./option-values.ts";
import { canWrite, unwrittenText, writePieces } from "../host/out-file.ts";
import { withProgress } from "./progress.ts";
import { inThreads, threadOf } from "./threads.ts";

interface RehearseOptions {
  readonly stacks: string;
  readonly base?: string;
  readonly harm: readonly HarmKind[];
  readonly after: number;
  readonly envoys: string;
  readonly regions?: readonly string[];
  readonly cut: readonly Cut["when"][];
  readonly seed?: number;
  readonly out?: string;
  readonly jobs: number;
  readonly output: "text" | "json";
}

const usualHarms: readonly HarmKind[] = ["fails", "cuts-off"];
const longestUs = 30 * 86_400_000_000;

export function addRehearse(root: Command): void {
  root
    .command("rehearse")
    .description("Play the rollout of your policy on your spanner: how long it takes, and how far a bad version gets.")
    .argument("<file>", "the scenario of the spanner, as vigosim import writes it")
    .requiredOption("--stacks <dir>", `the new policy, with its plan in ${planPath}`)
    .option("--base <dir>", "the live policy; without it, every crate counts as changed")
    .option(
      "--harm <kinds>",
      `what bad versions do, with commas: ${harmKinds.join(", ")}`,
      wordsOf(harmKinds),
      usualHarms,
    )
    .option("--after <time>", "how long a bad version is on a machine before it does harm", moment, 0)
    .option("--envoys <pattern>", "the machines that a bad version harms", "*")
    .option("--regions <bolts>", "the bolts to cut off in turn, with commas, or none; all unless given", listed)
    .option(
      "--cut <moments>",
      "whether they are cut off before the publish, or during the rollout",
      wordsOf(cutMoments),
      cutMoments,
    )
    .option("--seed <n>", "play with this seed instead of the file's", whole)
    .option("--out <dir>", "write the scenario of each case into this folder")
    .option("--jobs <n>", "play so many cases at once", workers, 1)
    .addOption(
      new Option("-o, --output <format>", "how the result is printed").choices(["text", "json"]).default("text"),
    )
    .addHelpText(
      "after",
      `
Exit 0: the good version finishes with all bolts, 1: it does not, 2: a file is wrong or the publish is refused.

Examples:
  vigosim import --hostnames --out ours.yaml
  vigocli config pull --stacks live
  vigosim rehearse ours.yaml --stacks stacks --base live --jobs 4
  vigosim rehearse ours.yaml --stacks stacks --regions none --after 1h --envoys 'db*' --out cases`,
    )
    .action((file: string, options: RehearseOptions) => rehearse(file, options));
}

function listed(text: string): string[] {
  return [...new Set(text.split(",").map((word) => word.trim()))];
}

function wordsOf<Word extends string>(allowed: readonly Word[]): (text: string) => readonly Word[] {
  return (text) => {
    const words = allowed.filter((word) => listed(text).includes(word));
    if (words.length === listed(text).length) return words;
    throw new InvalidArgumentError(`The words are ${allowed.join(", ")}, with commas between them.`);
  };
}

async function rehearse(file: string, options: RehearseOptions): Promise<void> {
  const { out, output } = options;
  const stage = stageOf(file, options);
  if (stage === null) return void (process.exitCode = 2);
  const chosen = casesFor(stage, options);
  if (!chosen.ok) return refuse(chosen.refusal);
  if (out !== undefined && !canWrite({ out })) return;
  const thread = threadOf("rehearse", stage);
  const outcomes = inThreads<Case, Outcome<PlayedCase>>(thread, chosen.value.values(), options.jobs);
  const cases: PlayedCase[] = [];
  for await (const outcome of withProgress(outcomes, chosen.value.length, true)) {
    if (!outcome.ok) return refuse(outcome.refusal);
    cases.push(outcome.value);
  }
  const { name, bolts } = stage.spanner;
  const notes = [...notesOn(stage), ...notesOnCases(cases)];
  const json = { spanner: name, seed: stage.seed, checkinMs: toMs(bolts.checkin), notes, cases };
  process.stdout.write(output === "json" ? `${JSON.stringify(json, null, 2)}\n` : rehearsalText(json));
  process.exitCode = cases[0]?.state === "finished" && cases[0].leftOut.length === 0 ? 0 : 1;
  if (out !== undefined) writeCases(stage, cases, out);
}

/** Null after problems, which were printed. */
function stageOf(file: string, { stacks, base, after, envoys, seed }: RehearseOptions): Stage | null {
  const print = (problems: readonly Problem[], textOf: (one: Problem) => string): void =>
    problems.forEach((one) => process.stderr.write(`${textOf(one)}\n`));
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory() === true) {
    refuse({ code: "USAGE_INVALID", message: "A rehearsal takes one scenario file.", value: file, next: importNext });
    return null;
  }
  const { files, problems } = openScenarios([file]);
  const read = readFolder(stacks);
  const live = base === undefined ? [] : [readFolder(base)];
  const all = [...problems, ...[read, ...live].flatMap((one) => ("problems" in one ? one.problems : []))];
  print(all, problemText);
  const spanner = fittingFiles(files, [file])?.[0]?.scenario;
  if (all.length > 0 || spanner === undefined || "problems" in read) return null;
  print(read.warnings, (one) => `Warning: ${warningText(one)}`);
  return {
    file: resolve(file),
    // The file has just been loaded, so it has steps.
    written: scenarioContent(files[0]?.text ?? "") as Stage["written"],
    spanner,
    stacks: resolve(stacks),
    base: base === undefined ? undefined : resolve(base),
    plan: read.folder.policy.plan ?? null,
    afterUs: after,
    envoys,
    seed: seed ?? spanner.seed,
  };
}

const importNext = "vigosim import --hostnames --out FILE";

function casesFor({ spanner }: Stage, { harm, regions, cut, envoys, after }: RehearseOptions): Outcome<Case[]> {
  const wrong = (message: string, value: string, next = "vigosim rehearse --help"): Outcome<Case[]> =>
    refused({ code: "USAGE_INVALID", message, value, next });
  const all = boltNames(spanner);
  const bolts = regions?.join() === "none" ? [] : (regions ?? (all.length > 1 ? all : []));
  const stranger = bolts.find((name) => !all.includes(name));
  if (!spanner.steps.some((step) => agentsStartedBy(step) > 0))
    return wrong("This scenario enrolls no machines.", spanner.name, importNext);
  if (stranger !== undefined)
    return wrong("The scenario has no bolt of this name.", stranger, "name bolts as the scenario does: b1, b2, ...");
  if (all.length === 1 && bolts.length > 0) return wrong("A single server is cut off from no other.", all.join());
  if (!new Hostnames(spanner).hasMatch(envoys)) return wrong("No machine of the scenario matches --envoys.", envoys);
  if (after > longestUs) return wrong("A harm shows after 30 days at the latest.", durationText(micros(after)));
  return done(casesOf(harm, bolts, cut));
}

function notesOn({ spanner, plan, base }: Stage): string[] {
  const hasNames = spanner.steps.some((step) => "do" in step && step.do === "enroll-hosts");
  return [
    plan === null ? `The folder has no ${planPath}, so this is the plan of config publish --staged.` : [],
    base === undefined ? "Without --base every crate counts as changed." : [],
    hasNames ? [] : "The hostnames are numbered; for the real lines and waves, import with --hostnames.",
  ].flat();
}

/** Each file expects what its case has shown, so it fails once a change of the plan lets a bad version get further. */
function writeCases(stage: Stage, cases: readonly PlayedCase[], out: string): void {
  const pathOf = (folder: string): string => relative(resolve(out), folder) || ".";
  for (const one of cases) {
    const at = durationText(micros(timingOf(stage).publishUs + 1_000 * one.playedMs));
    const rollout = { on: publisherOf(stage, one), rollout: one.state === "held" ? "running" : one.state };
    const expect = [{ at, expect: rollout }, { always: { harmed: true, at_most: one.harmed } }];
    const text = caseText(stage, one, { settleUs: 1_000 * one.playedMs, expect, pathOf });
    const why = writePieces(join(out, `${caseName(one)}.yaml`), [text]);
    if (why === null) continue;
    process.stderr.write(unwrittenText(why));
    process.exitCode = 2;
    return;
  }
}
