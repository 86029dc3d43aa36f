/** The trace as people read it. */
import { expect, test } from "vitest";
import { traceLines } from "../../../sim/cli/trace-text.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { play } from "../../../sim/play/play.ts";

interface Line {
  readonly at_ms: number;
  readonly event: number;
  readonly of: number;
  readonly kind: string;
  readonly bolt: string | null;
  readonly peer: string | null;
  readonly message: string | null;
}

const text = `name: traced
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, fault: restart, bolt: b2}
settle: 30s
`;

function lines(): readonly Line[] {
  const loaded = loadScenario(text, "test.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const verdict = play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 1_000_000 });
  return [...traceLines(verdict)].map((line) => JSON.parse(line) as Line);
}

test("a line names the bolts that are involved, and nobody where none is", () => {
  const all = lines();
  const named = (kinds: readonly string[], end: "bolt" | "peer"): readonly (string | null)[] =>
    [...new Set(all.filter(({ kind }) => kinds.includes(kind)).map((line) => line[end]))].sort();
  expect(named(["datagram", "frame", "tell", "call"], "peer")).toEqual(["b1", "b2", "b3"]);
  const alone = ["action", "due", "synced", "wall", "multicast", "join", "commit", "draw", "crash", "start", "note"];
  expect(named(alone, "peer")).toEqual([null]);
  expect(named(["action"], "bolt")).toEqual([null]);
  expect(named(["due", "datagram", "frame", "commit"], "bolt")).toEqual(["b1", "b2", "b3"]);
  // Nobody is its own peer.
  expect(all.filter(({ bolt, peer }) => bolt !== null && bolt === peer)).toEqual([]);
});

test("every line was caused by an earlier one, or from outside", () => {
  const seen = new Set([0]);
  for (const { event, of } of lines()) {
    expect(seen.has(of) || of === event).toBe(true);
    seen.add(event);
  }
});

test("a line names the type of the message that is sent or arrives", () => {
  const all = lines();
  const typesOf = (kind: string): unknown[] => all.filter((line) => line.kind === kind).map(({ message }) => message);
  expect(typesOf("call")).toContain("request reconcile");
  expect(typesOf("frame")).toEqual(expect.arrayContaining(["request reconcile", "reply reconcile"]));
  expect(typesOf("multicast")).toContain("beacon");
  expect(typesOf("datagram")).toContain("beacon");
  expect(new Set(typesOf("commit"))).toEqual(new Set([null]));
});
