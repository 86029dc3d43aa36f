/** How look-ups share two threads, with a resolver that answers when the test says so. */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { NameLookups, systemResolver } from "../../../../src/adapters/os/name-lookups.ts";

const never = new AbortController().signal;
const found = ["192.0.2.1"];
const silence = Object.assign(new Error("no answer"), { code: "EAI_AGAIN" });

/** With a `slowMs` of 0, every failure makes a name dead. */
function resolver(slowMs: number) {
  const threads = new Map<string, (outcome: readonly string[] | Error) => void>();
  const processes = new Map<string, (addresses: readonly string[]) => void>();
  const asked: string[] = [];
  const lookups = new NameLookups(
    {
      inThread: (name) =>
        new Promise((resolve, reject) => {
          asked.push(name);
          threads.set(name, (outcome) => (outcome instanceof Error ? reject(outcome) : resolve(outcome)));
        }),
      inProcess: (name, cancel) =>
        new Promise((resolve) => {
          processes.set(name, resolve);
          cancel.addEventListener("abort", () => processes.delete(name) && resolve([]));
        }),
    },
    slowMs,
  );
  const ask = (name: string, cancel = never): Promise<unknown> =>
    lookups.addressesOf(name, cancel).catch((error: unknown) => error);
  const answer = async (name: string, outcome: readonly string[] | Error): Promise<void> => {
    await expect.poll(() => threads.has(name), { interval: 1 }).toBe(true);
    threads.get(name)?.(outcome);
    threads.delete(name);
  };
  return { ask, answer, asked, processes };
}

test("TR-120 all who want a name share one look-up, also after some gave up, and no answer is kept", async () => {
  const { ask, answer, asked } = resolver(60_000);
  const impatient = new AbortController();
  const first = ask("east", impatient.signal);
  impatient.abort(silence);
  expect(await first).toBe(silence);
  const later = [ask("east"), ask("east")];
  await answer("east", found);
  expect([await Promise.all(later), asked]).toEqual([[found, found], ["east"]]);
  const again = ask("east");
  await answer("east", silence);
  expect(await again).toBe(silence);
});

test("a look-up that is given up before it has a thread never gets one", async () => {
  const { ask, answer, asked } = resolver(60_000);
  const stop = new AbortController();
  const all = ["a", "b", "c", "d"].map((name) => ask(name, stop.signal));
  const kept = ask("e");
  stop.abort(silence);
  await Promise.all(all);
  await answer("a", silence);
  await answer("e", found);
  expect([await kept, asked]).toEqual([found, ["a", "b", "e"]]);
});

test("TR-120 dead names share one thread and get no process, until they are answered again", async () => {
  const { ask, answer, asked, processes } = resolver(0);
  const dead = ["a", "b", "c"];
  for (const name of dead) await Promise.all([ask(name), answer(name, silence)]);
  asked.length = 0;
  const again = dead.map((name) => ask(name));
  await Promise.all([ask("good"), answer("good", found)]);
  expect([asked, processes.size]).toEqual([["a", "good"], 0]);
  for (const name of dead) await answer(name, found);
  await Promise.all(again);
  void Promise.all([ask("a"), ask("b")]);
  expect(asked.slice(-2)).toEqual(["a", "b"]);
});

test("a name that finds no thread is asked for in a process, whose failure is left to a thread", async () => {
  const { ask, answer, processes } = resolver(0);
  const [, , good, bad] = ["a", "b", "good", "bad"].map((name) => ask(name));
  await expect.poll(() => [...processes.keys()]).toEqual(["good", "bad"]);
  processes.get("bad")?.([]);
  processes.get("good")?.(found);
  expect(await good).toEqual(found);
  await answer("a", silence);
  await answer("bad", silence);
  expect(await bad).toBe(silence);
});

test("there are at most sixteen processes, and they end when nobody waits", async () => {
  const { ask, processes } = resolver(0);
  const stop = new AbortController();
  const all = Array.from({ length: 40 }, (_, at) => ask(`name-${at}`, AbortSignal.any([stop.signal])));
  await expect.poll(() => processes.size).toBe(16);
  stop.abort(silence);
  await Promise.all(all);
  expect(processes.size).toBe(0);
});

test("a process finds what a thread finds", async () => {
  const expected = existsSync("/usr/bin/getent") ? ["127.0.0.1"] : [];
  expect(await systemResolver.inThread("localhost")).toContain("127.0.0.1");
  expect(await systemResolver.inProcess("localhost", never)).toEqual(expect.arrayContaining(expected));
});
