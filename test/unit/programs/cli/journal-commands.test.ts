/** Following and exporting journals. */
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import { chainEntry, entriesAfter, entryOf } from "../../../../src/core/protocol/journal-chain.ts";
import { emptyHead } from "../../../../src/core/protocol/journal.ts";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { Harness } from "../../../support/harness.ts";
import { east, json, runAt } from "../../../support/cli-world.ts";
import { breaksIn } from "../../../../src/programs/cli/journal/journal-file.ts";

function page(numbers: readonly number[], follow: string, next: string | null = null): AnswerJson {
  const entries = numbers.map((seq) => {
    const record = chainEntry({ ...emptyHead, seq: seq - 1 }, { kind: "event", verb: "seen", detail: '=1,"\n' }, seq);
    const names = { bolt: east, boltName: "east-1", viaName: null, aboutName: null };
    return { ...required(entryOf(record), "no entry"), ...record, ...names };
  });
  return json({
    type: "journal-entries",
    entries,
    next,
    follow,
    complete: true,
    copies: [],
    bolts: [],
    withoutJournal: [],
  });
}

test("--watch prints each entry once, and goes on where it was after the server was away", async () => {
  const pages = [page([2, 1], "a"), null, null, page([3], "b"), page([], "b")];
  const away = new ClientRefused({ code: "UNREACHABLE", message: "It is down." });
  const host = { pause: async () => pages.length > 0 };
  const { out, err, asked } = await runAt("events --watch -o name", () => pages.shift() ?? Promise.reject(away), host);
  expect(out.match(/\d$/gmu)).toEqual(["1", "2", "3"]);
  expect(err).toBe("UNREACHABLE: It is down.\n");
  expect(asked).toMatchObject([null, "a", "a", "a", "b"].map((cursor) => ({ input: { cursor } })));
});

test.each([
  { written: 1, how: "stopped" },
  { written: 5, how: "stopped" },
  { written: 5, how: "restored while the watch slept" },
])("--watch prints each of the $written entries after a restore once, if the bolt was $how", async (story) => {
  const harness = new Harness("east", "west");
  const asked = harness.bolt("east");
  const restored = harness.bolt("west");
  harness.link();
  const write = (...details: readonly string[]): void => {
    for (const detail of details) {
      harness.run(10);
      restored.execute({ type: "journal-record", draft: { kind: "event", verb: "seen", detail } });
    }
  };
  write("unlisted", "old");
  const backup = restored.disk.image().load(entriesAfter(0));
  const head = required(backup.type === "journal" ? backup.records.at(-1) : undefined, "no entry");
  const fresh = Array.from({ length: story.written }, (_, at) => `new${at}`);
  let nowMs = 0;
  const restore = (): void => {
    restored.write([{ type: "setting", name: "journal-head", value: `${head.seq} ${head.hash}` }]);
    restored.boot();
    harness.link();
    write(...fresh);
  };
  const sleep = (): void => void (restored.crash(), restore(), (nowMs += 60_000));
  const outage = story.how === "stopped" ? [() => restored.crash(), restore] : [sleep];
  const steps = [() => write("lost0", "lost1", "lost2"), ...outage, () => write("later"), () => undefined];
  const pause = async (): Promise<boolean> => (steps.shift()?.(), steps.length > 0);
  const line = "events --watch --verb seen --limit 1";
  const { out } = await new HarnessApi(harness, asked).cli(line, "owner", { pause, nowMs: () => nowMs });
  expect(out.match(/unlisted|old|lost\d|new\d|later/gu)).toEqual(["old", "lost0", "lost1", "lost2", ...fresh, "later"]);
});

test("--watch prints no old entry after an outage, if its first page came from --cursor", async () => {
  const harness = new Harness("east", "west");
  const api = new HarnessApi(harness, harness.bolt("east"));
  const west = harness.bolt("west");
  harness.link();
  const write = (detail: string): void => {
    harness.run(10);
    west.execute({ type: "journal-record", draft: { kind: "event", verb: "seen", detail } });
  };
  for (const detail of ["old0", "old1", "old2"]) write(detail);
  const { next } = await api.ask("events", { verb: "seen", limit: 2 });
  const restart = (): void => void (west.boot(), harness.link(), write("new"));
  const steps = [() => west.crash(), restart, () => undefined, () => undefined];
  const pause = async (): Promise<boolean> => (steps.shift()?.(), steps.length > 0);
  const { out } = await api.cli(`events --watch --verb seen --cursor ${next}`, "owner", { pause });
  expect(out.match(/old\d|new/gu)).toEqual(["old0", "new"]);
});

test("a search goes on over empty pages until the limit is filled", async () => {
  const pages = [page([], "f", "a"), page([9], "g", "b"), page([], "h", "c"), page([4], "i", "d")];
  const { out } = await runAt("audit log --limit 2 -o json", () => required(pages.shift(), "too many requests"));
  expect(JSON.parse(out)).toMatchObject({ entries: [{ seq: 9 }, { seq: 4 }], next: "d", follow: "f" });
});

test("JO-11 an export reads all pages, and text stays text in CSV", async () => {
  const pages = [page([1, 2], "a", "a")];
  const { out } = await runAt("audit export --format csv", () => pages.shift() ?? page([3], "b"));
  const [, ...lines] = out.trimEnd().split("\n");
  expect(lines.map((line) => line.includes(String.raw`,"'=1,""\u000a",`))).toEqual([true, true, true]);
});

test("later entries stand under the header of the first ones", async () => {
  const pages = [page([1], "a"), page([2], "b")];
  const { out } = await runAt("events --watch", () => pages.shift() ?? page([], "b"), {
    pause: async () => pages.length > 0,
  });
  const places = out
    .trimEnd()
    .split("\n")
    .map((line) => line.search(/DETAIL|=1/u));
  expect(places).toEqual([places[0], places[0], places[0]]);
});

test.each([
  ["audit log --verb drainn", 2, "Did you mean drain?"],
  ["audit export --verb pull", 2, "Did you mean config-pull?"],
  ["audit log --result forbidden", 2, "in capitals"],
  ["events --verb started", 0, "No entry matches"],
])("%s, which finds nothing", async (line, code, says) => {
  const outcome = await runAt(line, () => page([], "a"));
  expect({ code: outcome.code, err: outcome.err }).toEqual({ code, err: expect.stringContaining(says) as unknown });
});

test.each([
  [2, []],
  [1, ["shortened"]],
  [0, ["shortened"]],
])("JO-9 a file that has %i of its 2 entries has the breaks %j", (count, faults) => {
  const draft = { kind: "event", verb: "seen", detail: "" } as const;
  const first = chainEntry(emptyHead, draft, 1);
  const last = chainEntry(first, draft, 2);
  const breaks = breaksIn({ head: last, records: [first, last].slice(0, count) }, 3);
  expect(breaks.map(({ fault }) => fault)).toEqual(faults);
});

test("CSV marks the entries that a restore has erased", async () => {
  const given = page([1, 1], "a");
  if (given.answer !== "journal") throw new Error(given.answer);
  const entries = given.entries.map((entry, at) => (at === 0 ? { ...entry, superseded: true as const } : entry));
  const { out } = await runAt("audit export --format csv", () => ({ ...given, entries }));
  const lines = out.replaceAll('"', "").trimEnd().split("\r\n");
  expect(lines.map((line) => line.includes("(superseded)"))).toEqual([false, true, false]);
});
