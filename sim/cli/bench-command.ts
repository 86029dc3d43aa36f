/** The options of `vigosim bench`. Its parts need sockets and disks, so they are loaded from sim/real/bench. */
import { InvalidArgumentError, Option, type Command } from "commander";

export interface BenchOptions {
  readonly list: boolean;
  /** Sizes by name, which replace the defaults of the parts. */
  readonly size?: Readonly<Record<string, number>>;
  readonly output: "text" | "json";
}

interface Bench {
  runParts(names: readonly string[], options: BenchOptions): Promise<void>;
}

const sizeMax = 1_000_000;

export function addBench(root: Command): void {
  root
    .command("bench")
    .description("Measure the simulator and real servers. Exit 0: all parts ran, 1: one failed.")
    .argument("[name...]", "the parts to run; without any, the usual ones")
    .option("--list", "name all parts with their sizes, and measure nothing", false)
    .option("--size <name=n>", "change a size of the parts; may be repeated", addSize)
    .addOption(new Option("-o, --output <format>", "text or json").choices(["text", "json"]).default("text"))
    .addHelpText(
      "after",
      `
Examples:
  vigosim bench --list
  vigosim bench loop roster -o json
  vigosim bench soak --size minutes=3 --size rate=5000`,
    )
    .action(async (names: string[], options: BenchOptions) => {
      const bench = (await import(new URL("../real/bench/main.js", import.meta.url).href)) as Bench;
      await bench.runParts(names, options);
    });
}

function addSize(text: string, earlier: BenchOptions["size"]): BenchOptions["size"] {
  const [, name, digits] = /^([a-z][a-z_]*)=(\d+)$/u.exec(text) ?? [];
  const value = Number(digits);
  if (name !== undefined && value >= 1 && value <= sizeMax) return { ...earlier, [name]: value };
  throw new InvalidArgumentError(`A size is a name and a whole number from 1 to ${sizeMax}, such as bolts=32.`);
}
