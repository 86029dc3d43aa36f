/** The options of `vigosim real`. Playing needs sockets and disks, so that code is loaded from sim/real/testbed. */
import { Option, type Command } from "commander";
import { format, moment, whole, workers, type OutputFormat } from "./option-values.ts";
import { realNetworks, type RealNetwork } from "../report/verdict-text.ts";
import { withModeOptions } from "./mode-options.ts";

export interface RealOptions {
  readonly on?: RealNetwork;
  readonly seed?: number;
  readonly strict: boolean;
  /** In µs. */
  readonly grace: number;
  readonly check: boolean;
  readonly keep: boolean;
  readonly junit?: string;
  readonly report?: string;
  readonly jobs: number;
  readonly output: OutputFormat;
}

interface Testbed {
  playFiles(paths: readonly string[], options: RealOptions): Promise<void>;
}

export function addReal(root: Command): void {
  const network = "loopback, or network namespaces (root); unless given, netns for files that need it";
  const grace = "how much later than expected a state may come about";
  const command = root
    .command("real")
    .description("Play scenarios in the simulator and on real processes, and compare how both end.")
    .argument("<file...>", "scenario files, or folders of them")
    .addOption(new Option("--on <network>", network).choices(realNetworks))
    .option("--check", "say what cannot be played, and start nothing", false)
    .option("--seed <n>", "play with this seed instead of the file's", whole);
  withModeOptions(command, ["--strict"])
    .addOption(new Option("--grace <time>", grace).argParser(moment).default(15_000_000, "15s"))
    .option("--keep", "keep the folders and logs also of runs that pass", false)
    .option("--junit <file>", "write a JUnit report")
    .option("--report <file>", "write an HTML page: verdicts, and the story of both worlds")
    .option("--jobs <n>", "play so many files at once; the output stays in order", workers, 1)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
A scenario takes as long as its steps say, and ends as soon as all is quiet.
Exit codes: 0 all passed, 1 something was violated, 2 a file is wrong or cannot be played here.

Examples:
  vigosim real scenarios/admission/found-and-join.yaml
  sudo vigosim real scenarios/admission/token-race-across-a-split.yaml --on netns
  vigosim real scenarios --check`,
    )
    .action(async (paths: string[], options: RealOptions) => {
      const testbed = (await import(new URL("../real/testbed/main.js", import.meta.url).href)) as Testbed;
      await testbed.playFiles(paths, options);
    });
}
