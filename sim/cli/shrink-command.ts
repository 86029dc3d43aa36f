/** `vigosim shrink`: makes a failing scenario as small as its failure allows, and writes it to a new file. */
import { existsSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Command } from "commander";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { playerOf } from "../campaign/player.ts";
import { endTrial } from "../fuzz/written/outcome.ts";
import { shrinkScenario } from "../fuzz/written/shrinker.ts";
import { loadScript, withoutPurpose, type Script } from "../fuzz/written/trial.ts";
import { errorCode, refuse } from "../host/failures.ts";
import { contentOfFile } from "../host/file-content.ts";
import { withOverrides } from "../host/files.ts";
import { notWrittenText, whyNoFolder } from "../host/out-file.ts";
import { linesOf, modeFlags, repeatCommand, setFlags, type RunMode, type RunReport } from "../report/verdict-text.ts";
import { contentText } from "../scenario/content-text.ts";
import { boltNames } from "../scenario/load.ts";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { openFiles, stacksSeenFrom } from "./scenario-files.ts";
import { format, minutes, overrides, whole, type OutputFormat } from "./option-values.ts";
import { withModeOptions } from "./mode-options.ts";

interface ShrinkOptions extends RunMode {
  readonly seed?: number;
  readonly out?: string;
  readonly force: boolean;
  readonly minutes: number;
  readonly output: OutputFormat;
}

interface Size {
  readonly steps: number;
  readonly servers: number;
}

/** What `-o json` prints. */
interface Shrunk {
  /** The file that was written; null if the scenario passes. */
  readonly file: string | null;
  readonly before: Size;
  readonly after: Size;
  /** False if the time ran out first. */
  readonly complete: boolean;
  /** The run of the file that was written, or of the scenario that passes. */
  readonly run: RunReport;
}

export function addShrink(root: Command): void {
  const command = root
    .command("shrink")
    .description("Make a failing scenario smaller. Exit 0: it was written, 1: the scenario passes, 2: a file is wrong.")
    .argument("<file>", "the scenario that fails")
    .option("--seed <n>", "the seed with which it fails, if that is not the file's", whole)
    .option("--set <name=value>", "change a setting first, as in vigosim run", overrides)
    .option("--out <file>", "where the small scenario is written (default: NAME.shrunk.yaml, beside the file)")
    .option("--force", "replace that file if it exists", false)
    .option("--minutes <m>", "end after so long, with the smallest scenario so far", minutes, 10);
  withModeOptions(command)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
Steps, faults, servers, machines and expectations are taken out for as long as the first violation stays, and stays for
the same cause: an expectation does not count as unmet merely because the steps are gone that should have met it.

Examples:
  vigosim shrink outage.yaml                 then: vigosim run outage.shrunk.yaml --report outage.html
  vigosim shrink outage.yaml --seed 17 --out failures/outage-17.yaml`,
    )
    .action((path: string, options: ShrinkOptions) => shrinkFile(path, options));
}

function shrinkFile(path: string, options: ShrinkOptions): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) {
    const message = "This is a folder, and one scenario is shrunk at a time.";
    return refuse({ code: "USAGE_INVALID", message, value: path, next: "name one of its files" });
  }
  const { set = [], ...mode } = options;
  const [written] = openFiles([path]) ?? [];
  if (written === undefined) return;
  const opened = withOverrides(written, set);
  if ("code" in opened) return refuse(opened);
  // A file that ships with the package gets its shrunk form in the working folder.
  const stem = (opened.file === path ? path : basename(opened.file)).replace(/\.ya?ml$/u, "");
  const { out = `${stem}.shrunk.yaml`, seed = opened.scenario.seed } = options;
  if (!options.force && existsSync(out)) return refuseFile(out, Object.assign(new Error(), { code: "EEXIST" }));
  const script = required(loadScript({ ...withoutPurpose(contentOfFile(opened)), seed }), "a valid file is invalid");
  const player = playerOf({ ...options, failFast: true }, () => performance.now());
  const whole = endTrial(script, player(script));
  const before = sizeOf(script);
  if (whole.result.ok) {
    process.exitCode = 1;
    const run = { ...whole.result, file: opened.file };
    const next = `vigosim run ${quoted(opened.file)} --seeds 1..100 looks for a seed that fails; give it with --seed`;
    const text = `${linesOf(run, "")}\nThe scenario passes with seed ${seed}, so there is nothing to shrink. Next: ${next}`;
    return print({ file: null, before, after: before, complete: true, run }, text, options);
  }
  const why = whyNoFolder(dirname(out));
  if (why !== null)
    return refuse({ code: "FILE_NOT_WRITTEN", message: `${why}.`, value: out, next: "name another file with --out" });
  const made = `vigosim shrink ${quoted(opened.file)}${setFlags(set)} --seed ${seed}${modeFlags(options)}`;
  const save = ({ content }: Script, flag: "w" | "wx"): void => {
    const stacks = stacksSeenFrom(dirname(out), content);
    const placed = { ...content, ...(stacks !== null && { stacks_in: stacks }) };
    writeFileSync(out, contentText(placed, `Made by: ${sanitizeForTerminal(made)}`), { flag });
  };
  const untilMs = performance.now() + options.minutes * 60_000;
  const isStopped = (): boolean => performance.now() > untilMs;
  let small = whole;
  try {
    save(script, options.force ? "w" : "wx");
    const budget = `for at most ${countText(options.minutes, "minute")}`;
    process.stderr.write(`Shrinking ${sizeText(before)}, ${budget}. After Ctrl-C, the file has the smallest so far.\n`);
    small = shrinkScenario(whole, { player, isStopped, onSmaller: (smaller) => save(smaller, "w") });
  } catch (error) {
    if (errorCode(error) === "") throw error;
    return refuseFile(out, error);
  }
  const complete = !isStopped();
  const run = { ...small.result, file: out };
  const after = sizeOf(small.script);
  const lines = [
    linesOf(run, repeatCommand(run, { ...mode, failFast: true })),
    `Shrunk from ${sizeText(before)} to ${sizeText(after)}: ${sanitizeForTerminal(out)}`,
    ...(complete ? [] : ["The time ran out. Shrink that file again to go on."]),
  ];
  print({ file: out, before, after, complete, run }, lines.join("\n"), options);
}

function refuseFile(out: string, error: unknown): void {
  const orForce = errorCode(error) === "EEXIST" ? ", or replace this one with --force" : "";
  process.stderr.write(notWrittenText(out, error, `name another file with --out${orForce}`));
  process.exitCode = 2;
}

function sizeOf({ scenario }: Script): Size {
  return { steps: scenario.steps.length, servers: boltNames(scenario).length };
}

function sizeText({ steps, servers }: Size): string {
  return `${countText(steps, "step")} on ${countText(servers, "server")}`;
}

function print(shrunk: Shrunk, text: string, { output }: ShrinkOptions): void {
  process.stdout.write(output === "text" ? `${text}\n` : output === "json" ? jsonText(shrunk) : jsonLine(shrunk));
}
