/** A thread of `npm run coverage`: plays its seeds as a campaign does, and answers with what they have reached. */
import { readdirSync, readFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { stripTypeScriptTypes } from "node:module";
import { serveOrders } from "../threads.ts";
import { countedLines, joined, writtenFunctions, type CountedLine } from "./lines.ts";

export interface ThreadCoverage {
  /** By the path below src/core. */
  readonly files: ReadonlyMap<string, readonly CountedLine[]>;
  /** In how many seeds each method and top-level function of the rooms has run, by its path and name. */
  readonly functions: ReadonlyMap<string, number>;
  readonly failedSeeds: readonly number[];
}

const core = new URL("../../../src/core/", import.meta.url);

serveOrders(async (seeds: readonly number[]): Promise<ThreadCoverage> => {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  // The code is loaded only after counting has begun. Every file is, so that one that no run imports counts as missed.
  const all = readdirSync(core, { recursive: true, encoding: "utf8" });
  const paths = all.filter((path) => path.endsWith(".ts") && !path.includes("/gen/"));
  await Promise.all(paths.map((path) => import(new URL(path, core).href)));
  const { playOrder } = await import("../play-order.ts");
  const { topicOf } = await import("../../campaign/shard.ts");
  const { topics } = await import("../../fuzz/topics.ts");
  const texts = new Map(paths.map((path) => [path, stripTypeScriptTypes(readFileSync(new URL(path, core), "utf8"))]));
  const files = new Map<string, readonly CountedLine[]>();
  const functions = new Map<string, number>();
  /** Adds what has run since the last call. The first sees every method and top-level function, as not run yet. */
  const take = async (isFirst: boolean): Promise<void> => {
    for (const script of (await session.post("Profiler.takePreciseCoverage")).result) {
      const path = script.url.slice(core.href.length);
      const text = script.url.startsWith(core.href) ? texts.get(path) : undefined;
      if (text === undefined) continue;
      files.set(path, joined(files.get(path) ?? [], countedLines(text, script.functions)));
      const named = writtenFunctions(path.startsWith("rooms/") ? script.functions : []).filter(
        ({ functionName, ranges }) => functionName !== "" && (isFirst || (ranges[0]?.count ?? 0) > 0),
      );
      for (const name of new Set(named.map(({ functionName }) => `${path} ${functionName}`)))
        if (isFirst || functions.has(name)) functions.set(name, (functions.get(name) ?? -1) + 1);
    }
  };
  await take(true);
  const failedSeeds: number[] = [];
  for (const seed of seeds) {
    const order = { file: topicOf({ topics }, seed), seed, traceTo: null, timeline: "never" } as const;
    if (!playOrder([], order, { bytes: false, realCrypto: false }).report.ok) failedSeeds.push(seed);
    await take(false);
  }
  return { files, functions, failedSeeds };
});
