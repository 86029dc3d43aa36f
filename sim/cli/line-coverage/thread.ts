/** A thread of `npm run coverage`: plays its seeds as a campaign does, and answers with the lines of each core file. */
import { readdirSync, readFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { serveOrders } from "../threads.ts";
import { countedLines, type CountedLine } from "./lines.ts";

export interface ThreadCoverage {
  /** By the path below src/core. */
  readonly files: ReadonlyMap<string, readonly CountedLine[]>;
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
  const paths = all.filter((path) => path.endsWith(".js") && !path.includes("/gen/"));
  await Promise.all(paths.map((path) => import(new URL(path, core).href)));
  const { playOrder } = await import("../play-order.ts");
  const { topicOf } = await import("../../campaign/shard.ts");
  const { topics } = await import("../../fuzz/topics.ts");
  const failedSeeds = seeds.filter((seed) => {
    const order = { file: topicOf({ topics }, seed), seed, traceTo: null, timeline: "never" } as const;
    return !playOrder([], order, { bytes: false, realCrypto: false }).report.ok;
  });
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const functionsByUrl = new Map(result.map(({ url, functions }) => [url, functions]));
  const linesOf = (url: URL): CountedLine[] =>
    countedLines(readFileSync(url, "utf8"), functionsByUrl.get(url.href) ?? []);
  return { files: new Map(paths.map((path) => [path, linesOf(new URL(path, core))])), failedSeeds };
});
