/** The pool of threads, when an order takes its thread with it. */
import { expect, test } from "vitest";
import { lostSeed } from "../../../sim/campaign/play-seed.ts";
import { inThreads, LostOrder } from "../../../sim/cli/threads.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";

const source = `import { parentPort } from "node:worker_threads";
parentPort.on("message", (order) => {
  while (order === "loop");
  if (order === "throw") throw new Error("thrown");
  parentPort.postMessage(order);
});`;

async function resultsOf(
  orders: readonly string[],
  afterMs: number,
  giveUp = new AbortController().signal,
): Promise<string[]> {
  const program = new URL(`data:text/javascript,${encodeURIComponent(source)}`);
  const resultOf = (order: string, why: string): string => `${order}: ${why}`;
  const results: string[] = [];
  for await (const one of inThreads({ program }, orders.values(), 1, { afterMs, giveUp, resultOf })) results.push(one);
  return results;
}

test("an order that hangs gets a result, and a new thread takes the next", async () => {
  expect(await resultsOf(["loop", "next"], 5_000)).toEqual(["loop: The run did not end within 5 s.", "next"]);
  await expect(resultsOf(["one", "throw"], 600_000)).rejects.toThrow("thrown");
});

test("an order that is given up gets a result before its own limit", async () => {
  const giveUp = new AbortController();
  const results = resultsOf(["loop"], 600_000, giveUp.signal);
  giveUp.abort(new LostOrder("It is too late."));
  expect(await results).toEqual(["loop: It is too late."]);
});

test("a lost seed is a cause with its scenario", () => {
  const { failure } = lostSeed({ topic: "fleet", seed: 7, inBytes: false, aimBy: null, known: [] }, "It hung.");
  expect(failure).toMatchObject({ message: "It hung.", file: "fuzz-fleet-7.yaml", count: 1, seeds: [7] });
  expect(loadScenario(failure?.scenario ?? "", "lost.yaml").ok).toBe(true);
});
