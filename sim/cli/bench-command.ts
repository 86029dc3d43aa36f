/** `vigosim bench`: measures and prints, with units. Never asserts: machines differ and are shared. */
import { once } from "node:events";
import { performance } from "node:perf_hooks";
import { Worker } from "node:worker_threads";
import { Option, type Command } from "commander";
import type { Figure, NowMs } from "../bench/figure.ts";
import { benchAnswers } from "../bench/answers.ts";
import { benchHundred } from "../bench/fleet.ts";
import { benchGossip } from "../bench/gossip.ts";
import { benchLoop } from "../bench/loop.ts";
import { benchPatterns } from "../bench/pattern.ts";
import { benchRoster } from "../bench/roster.ts";
import { refuse } from "./failures.ts";
import { shippedScenario } from "./files.ts";
import { tooLarge } from "./heap.ts";
import { benchAdmission, benchAgents, benchSoak } from "./real-bench.ts";
import { playingThread } from "./thread-limits.ts";

type Bench = (nowMs: NowMs, rssBytes: () => number) => readonly Figure[] | Promise<readonly Figure[]>;

const hundred = "fleet/half-a-million-envoys.yaml";

/** The benchmarks by name. */
const benches: ReadonlyMap<string, Bench> = new Map<string, Bench>([
  ["loop", benchLoop],
  ["pattern", benchPatterns],
  ["roster", benchRoster],
  ["worlds", () => benchInThread("worlds")],
  ["fleet", () => benchInThread("fleet")],
  ["hundred", (nowMs, rssBytes) => benchHundred(shippedScenario(hundred), nowMs, rssBytes)],
  ["answers", benchAnswers],
  ["gossip", benchGossip],
  ["admission", benchAdmission],
  ["agents", benchAgents],
  ["soak", benchSoak],
]);

/** Runs only when named: it takes half an hour, and more memory than Node has by default. */
const onlyNamed = "hundred";

export function addBench(root: Command): void {
  root
    .command("bench")
    .description(`Measure: ${[...benches.keys()].join(", ")}; all but ${onlyNamed} unless named.`)
    .argument("[name...]", "what to measure")
    .addOption(new Option("-o, --output <format>", "text or json").choices(["text", "json"]).default("text"))
    .action(async (names: string[], { output }: { output: string }) => {
      const unknown = names.find((name) => !benches.has(name));
      if (unknown !== undefined) {
        const message = "There is no bench of this name.";
        return refuse({ code: "BENCH_UNKNOWN", message, value: unknown, next: "vigosim bench --help" });
      }
      const large = names.includes(onlyNamed)
        ? tooLarge(shippedScenario(hundred), `vigosim bench ${names.join(" ")}`)
        : null;
      if (large !== null) return refuse(large);
      const figures: Figure[] = [];
      for (const [name, bench] of benches) {
        if (names.length > 0 ? !names.includes(name) : name === onlyNamed) continue;
        figures.push(
          ...(await bench(
            () => performance.now(),
            () => process.memoryUsage.rss(),
          )),
        );
      }
      if (output === "json") process.stdout.write(`${JSON.stringify(jsonOf(figures), null, 2)}\n`);
      else for (const figure of figures) process.stdout.write(`${lineOf(figure)}\n`);
    });
}

async function benchInThread(workerData: "worlds" | "fleet"): Promise<readonly Figure[]> {
  const options = { workerData, resourceLimits: playingThread };
  const worker = new Worker(new URL("./bench-worker.js", import.meta.url), options);
  const [figures] = (await once(worker, "message")) as [readonly Figure[]];
  return figures;
}

/** `{name: {value, unit}, ...}`. */
function jsonOf(figures: readonly Figure[]): object {
  const named = figures.map(({ name, value, unit }) => [name, { value: Math.round(value * 1_000) / 1_000, unit }]);
  return Object.fromEntries(named) as object;
}

function lineOf({ name, value, unit }: Figure): string {
  const shown = value >= 1_000 ? Math.round(value).toLocaleString("en-US") : value.toFixed(3);
  return `${name.padEnd(36)} ${shown.padStart(14)} ${unit}`;
}
