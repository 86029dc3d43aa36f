/**
 * `vigosim fuzz`: plays random scenarios, and writes a small scenario file for each new failure. On a signal it reports
 * its findings before it ends: a failure may have taken all night.
 */
import { Option, type Command } from "commander";
import { allTopics } from "../fuzz/generated-scenario.ts";
import { canPlayTopics } from "./earlier-release.ts";
import { format, interval, whole, workers, type Interval } from "./option-values.ts";
import { canWrite } from "../host/out-file.ts";
import { fuzzRuns, type FuzzOrder } from "./play-seeds.ts";
import { withProgress } from "./progress.ts";
import { linesOf } from "../report/verdict-text.ts";
import { RunOutput, type OutputOptions } from "./run-output.ts";
import { dieOfSignal, watchSignals } from "./signals.ts";

interface FuzzOptions extends FuzzOrder, OutputOptions {
  readonly seed?: number;
  readonly seeds: Interval;
}

export function addFuzz(root: Command): void {
  root
    .command("fuzz")
    .description("Play random scenarios, and shrink those that fail. Exit 0: all passed, 1: something was violated.")
    .addOption(new Option("--about <topic>", "what happens in them").choices(allTopics).default("all"))
    .option("--seed <n>", "play the scenario of this seed", whole)
    .addOption(
      new Option("--seeds <a..b>", "play those of all these seeds").argParser(interval).default([1, 20], "1..20"),
    )
    .option("--out <folder>", "where scenarios that failed are written", ".")
    .option("--junit <file>", "write a JUnit report")
    .option("--bytes", "encode, verify and decode on every hop", false)
    .option("--real-crypto", "Ed25519 instead of stand-in signatures", false)
    .option("--jobs <n>", "play so many at once; the output stays in order", workers, 1)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
A seed decides the whole scenario: who joins, leaves, dies and is cut off, and when. Every fault ends before the
scenario does, so whatever the oracles find then is a bug in the bolts. A scenario that fails is shrunk to the steps
that it needs to fail, and written to a file for vigosim run. Later seeds that fail in the same way name that file.

Topics:
  membership  servers join, leave, are removed, change their key, lose their disk or get an old one
  fleet       envoys are handed over, drained, adopted and taken out; agents die, lose answers, are put back
  policy      policies are published and rolled back, machines are edited, answers of all bolts compared
  invites     servers race for invites that are revoked, expire, or outlive the process that made them
  all         membership, fleet and policy at once
  standby     a pair fails over and comes back; disks and copies fill up, are lost or put back
  rollouts    harmless and harmful versions go out in waves, and are halted, resumed and aborted
  guard       machines take back a version that has cut them off or made them unhealthy
  harm        versions without a plan harm machines; sites of machines lose their links
  load        work takes time, and bolts and agents get slow
  damage      stored data rots or loses its tail, bits flip, certificates end, addresses pass to other servers
  releases    servers and agents of 0.2.0 and of this build are upgraded and go back; needs the git history
In each of them bolts also crash, stand still, and are cut off from each other.

Examples:
  vigosim fuzz --seeds 1..200 --jobs 4
  vigosim fuzz --about membership --seeds 1..1000 --out failures --junit fuzz.xml
  vigosim fuzz --seed 17                 then: vigosim run fuzz-all-17.yaml --report fuzz.html`,
    )
    .action((options: FuzzOptions) => fuzz(options));
}

async function fuzz(options: FuzzOptions): Promise<void> {
  if (!canWrite(options) || !canPlayTopics([options.about])) return;
  const stop = watchSignals();
  const [first, last] = options.seed === undefined ? options.seeds : [options.seed, options.seed];
  const output = new RunOutput(options);
  for await (const { run, repeat } of withProgress(
    fuzzRuns(options, seedsBetween(first, last), stop),
    last - first + 1,
  )) {
    // Random operators are refused all the time, so only a failed run shows its refusals.
    const shown = run.ok ? { ...run, refusals: [], refusals_total: 0 } : run;
    output.add({ report: run, timeline: null }, linesOf(shown, repeat));
  }
  output.finish();
  dieOfSignal(stop);
}

function* seedsBetween(first: number, last: number): Generator<number> {
  for (let seed = first; seed <= last; seed++) yield seed;
}
