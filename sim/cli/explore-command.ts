/** `vigosim explore`: tries every small history of the roster, and says what that has covered and what it leaves out. */
import { availableParallelism } from "node:os";
import { InvalidArgumentError, Option, type Command } from "commander";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { membershipOrders, orderKinds, orderNames, type OrderName } from "../fuzz/explore/orders.ts";
import { canWrite } from "../host/out-file.ts";
import { spanText } from "../report/verdict-text.ts";
import { amount } from "./campaign-text.ts";
import { exploreAll, foundText, isComplete, levelText, type Found, type Level } from "./explore-all.ts";
import { depth, format, minutes, workers, type OutputFormat } from "./option-values.ts";
import { progressEveryMs } from "./progress.ts";
import { watchSignals } from "./signals.ts";

interface ExploreOptions {
  readonly depth: number;
  readonly orders: readonly OrderName[];
  readonly minutes?: number;
  readonly out: string;
  readonly jobs?: number;
  readonly output: OutputFormat;
}

interface ExploreSummary {
  readonly ok: boolean;
  readonly depth: number;
  /** All histories with up to so many orders were tried. */
  readonly complete_depth: number;
  readonly orders: readonly OrderName[];
  readonly levels: readonly Level[];
  readonly left_out: readonly string[];
  readonly counterexamples: readonly Found[];
  readonly wall_ms: number;
  readonly processor_ms: number;
}

const neverTried = [
  "orders of a fourth bolt or against it, and a third replacement of the recovery key",
  "forked logs and backdated rows of bolts, profiles, standbys, rollouts, and exchanges of several pages",
  "timers, disks and the network",
];

export function addExplore(root: Command): void {
  root
    .command("explore")
    .description("Try every small history of the roster. Exit 0: all passed, 1: one failed, 3: the time was too short.")
    .option("--depth <n>", "the most orders in a history; each more takes about 30 times as long", depth, 3)
    .addOption(
      new Option("--orders <list>", "the kinds of orders, with commas between them, or all")
        .argParser(orders)
        .default(membershipOrders, membershipOrders.join()),
    )
    .option("--minutes <m>", "stop after so long", minutes)
    .option("--out <folder>", "where histories that failed are written", ".")
    .option("--jobs <n>", "use so many cores (default: all)", workers)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
Three bolts run the real code of the roster and its exchange. Every sequence of orders is tried, with every set of rows
that a bolt can have got before its order, and both ways of each tie between rows. Then every two members meet. They
have to end with the same members, routes, recovery key, versions and spent invites, and so has a later joiner.

A shortest history is written for each kind of failure. Replay it with vigosim fuzz --history FILE.

Orders, in which a bolt:
${orderNames.map((name) => `  ${name.padEnd(9)} ${orderKinds[name].text}`).join("\n")}

Examples:
  vigosim explore
  vigosim explore --orders all --depth 3
  vigosim explore --depth 5 --minutes 60 --out failures`,
    )
    .action(async (options: ExploreOptions) => {
      if (canWrite(options)) await explore(options);
    });
}

function orders(text: string): OrderName[] {
  const words = text.split(",").map((word) => word.trim());
  if (words.every((word) => word === "all" || Object.hasOwn(orderKinds, word)))
    return orderNames.filter((name) => words.includes(name) || words.includes("all"));
  throw new InvalidArgumentError(`Orders are all, or some of ${orderNames.join(", ")}, such as leave,remove.`);
}

async function explore(options: ExploreOptions): Promise<void> {
  const { output, jobs = availableParallelism(), minutes: budget = Infinity } = options;
  const stop = watchSignals();
  const beganMs = performance.now();
  const wallMs = (): number => Math.round(performance.now() - beganMs);
  const isOver = (): boolean => stop.aborted || wallMs() > budget * 60_000;
  const levels: Level[] = [];
  const counterexamples: Found[] = [];
  const print = (text: string): void => void (output === "text" && process.stdout.write(`${text}\n`));
  process.stderr.write(`Exploring up to ${countText(options.depth, "order")} with ${countText(jobs, "job")}.\n`);
  const progress = setInterval(() => {
    for (const level of levels.slice(-1)) process.stderr.write(`${spanText(wallMs())}: ${levelText(level)}\n`);
  }, progressEveryMs).unref();
  for await (const { level, news } of exploreAll({ ...options, jobs, isOver })) {
    levels[level.depth - 1] = level;
    counterexamples.push(...news);
    for (const found of news) print(foundText(found));
    if (isComplete(level)) print(levelText(level));
  }
  clearInterval(progress);
  const summary = summaryOf(options, levels, counterexamples, wallMs());
  print(summaryText(summary));
  if (output !== "text") process.stdout.write(output === "json" ? jsonText(summary) : jsonLine(summary));
  if (!summary.ok) process.exitCode = counterexamples.length > 0 ? 1 : 3;
}

function summaryOf(asked: ExploreOptions, levels: Level[], counterexamples: Found[], wallMs: number): ExploreSummary {
  const complete = levels.filter(isComplete).length;
  const unused = orderNames.filter((name) => !asked.orders.includes(name));
  const { user, system } = process.cpuUsage();
  return {
    ok: counterexamples.length === 0 && complete === asked.depth,
    depth: asked.depth,
    complete_depth: complete,
    orders: asked.orders,
    levels,
    left_out: [
      `${complete < levels.length ? "some " : ""}histories of more than ${countText(complete, "order")}`,
      ...(unused.length === 0 ? [] : [`the orders ${unused.join(", ")}`]),
      ...neverTried,
    ],
    counterexamples,
    wall_ms: wallMs,
    processor_ms: Math.round((user + system) / 1_000),
  };
}

function summaryText(summary: ExploreSummary): string {
  const { levels, complete_depth: complete, counterexamples } = summary;
  const states = levels.reduce((sum, level) => sum + level.states, 0);
  const speed = `${amount(Math.round((1_000 * states) / summary.processor_ms))} in a processor second`;
  const covered = `every history of three bolts with up to ${countText(complete, "order")} (${summary.orders.join(", ")})`;
  return [
    ...levels.filter((level) => !isComplete(level)).map(levelText),
    ...(complete === 0 ? [] : [`covered: ${covered}, with every delivery and both ways of each tie`]),
    ...summary.left_out.map((text) => `left out: ${text}`),
    ...(complete < summary.depth ? [`unfinished: depth ${complete + 1} needs more time`] : []),
    `${amount(states)} states in ${spanText(summary.wall_ms)}, ${speed}: ${countText(counterexamples.length, "counterexample")}`,
  ].join("\n");
}
