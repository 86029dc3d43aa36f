/** The tree of a fleet against a plain map, and copies that follow it from any version. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { FleetHistory } from "../../src/core/fleet-model/fleet-history.ts";
import { decodePatches, encodePatches, applyPatch, diffRows } from "../../src/core/fleet-model/fleet-patch.ts";
import { compareKeys, decodeRows, encodeRows, fleetRow, type FleetRow } from "../../src/core/fleet-model/fleet-row.ts";
import { Chunk, chunkRowsMax, FleetTree, type RowChange } from "../../src/core/fleet-model/fleet-tree.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { micros } from "../../src/core/kernel/time.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { envoyRow } from "../support/fleet-arbitraries.ts";
import { sampled } from "../support/sampling.ts";

/** The last byte of a key says whether a stretch begins; here one in eight does, so that chunks come and go. */
function rowOf(number: number, lastRun: number): FleetRow {
  const last = number % 8 === 0 ? "01" : number % 8 === 1 ? "02" : "7f";
  const key = number.toString(16).padStart(62, "0") + (number % 40 < 30 ? "7f" : last);
  return fleetRow({
    envoy: key as EnvoyId,
    hostname: `web${number % 50}.example.com` as Hostname,
    fence: 0,
    generation: 1,
    placedBy: "route",
    status: "converged",
    drift: "none",
    reachability: "online",
    policyVersion: 3,
    fingerprint: "ab".repeat(16),
    lastRun,
    lastRunMs: 1_700_000_000_000,
  });
}

const puts = fc.record({ type: fc.constant("put" as const), number: fc.nat(600), run: fc.nat(3) });
const drops = fc.record({ type: fc.constant("drop" as const), number: fc.nat(600) });
const batch = fc.array(fc.oneof(puts, drops), { maxLength: 40 });
const fill = fc.array(fc.nat(600), { maxLength: 400 });

type Edit = { type: "put"; number: number; run: number } | { type: "drop"; number: number };

function changesOf(edits: readonly Edit[], held: ReadonlyMap<number, FleetRow>): Map<number, RowChange> {
  const changes = new Map<number, RowChange>();
  for (const edit of edits) {
    const before = held.get(edit.number) ?? null;
    const after = edit.type === "put" ? rowOf(edit.number, edit.run) : null;
    if (before !== null || after !== null) changes.set(edit.number, { before, after });
  }
  for (const [number, { before, after }] of changes) if (before === null && after === null) changes.delete(number);
  return changes;
}

function apply(held: Map<number, FleetRow>, changes: ReadonlyMap<number, RowChange>): void {
  for (const [number, { after }] of changes) {
    if (after === null) held.delete(number);
    else held.set(number, after);
  }
}

test("FT-2 a tree holds what a plain map holds, in order, and its root follows from its rows alone", async () => {
  await fc.assert(
    fc.property(fill, fc.array(batch, { maxLength: 8 }), (numbers, batches) => {
      const held = new Map(numbers.map((number) => [number, rowOf(number, 0)] as const));
      let tree = FleetTree.of(held.values());
      for (const edits of batches) {
        const changes = changesOf(edits, held);
        tree = tree.with(changes.values());
        apply(held, changes);
        const plain = [...held.values()].sort(compareKeys);
        expect([...tree.rows()].map(({ digest }) => digest)).toEqual(plain.map(({ digest }) => digest));
        expect([...tree.chunksFrom(null, true)].flatMap(({ rows }) => rows).reverse()).toEqual([...tree.rows()]);
        const fresh = FleetTree.of(plain);
        expect(tree.digests()).toEqual(fresh.digests());
        expect(tree.root()).toBe(fresh.root());
        expect(tree.size).toBe(held.size);
        expect(tree.chunks.every(({ rows }) => rows.length >= 1 && rows.length <= chunkRowsMax)).toBe(true);
        for (const row of plain.slice(0, 20)) expect(tree.get(row)).toBe(row);
      }
    }),
  );
});

test("FT-2 rows behind a key and before it are those of a plain list", async () => {
  await fc.assert(
    fc.property(fill, fc.nat(600), (numbers, at) => {
      const rows = [...new Map(numbers.map((number) => [number, rowOf(number, 0)] as const)).values()];
      const tree = FleetTree.of(rows);
      const key = rowOf(at, 0);
      const plain = rows.sort(compareKeys);
      expect([...tree.after(key)]).toEqual(plain.filter((row) => compareKeys(row, key) > 0));
      const walked = (isBackwards: boolean) => [...tree.chunksFrom(key, isBackwards)].flatMap((part) => part.rows);
      expect(walked(false)).toEqual([...tree.after(key)]);
      expect(walked(true)).toEqual(plain.filter((row) => compareKeys(row, key) < 0).reverse());
    }),
  );
});

test("what a change does not touch is shared with the tree before it", () => {
  const rows = Array.from({ length: 600 }, (_, number) => rowOf(number, 0));
  const tree = FleetTree.of(rows);
  const before = new Set(tree.chunks);
  const row = rowOf(100, 0);
  const changed = tree.with([{ before: row, after: rowOf(100, 1) }]);
  expect(changed.chunks.filter((chunk) => !before.has(chunk)).length).toBeLessThanOrEqual(2);
  expect(changed.root()).not.toBe(tree.root());
  expect(changed.with([{ before: rowOf(100, 1), after: row }]).root()).toBe(tree.root());
});

test("FT-5 from any version that is remembered, what changed leads to the very tree of any later one", async () => {
  await fc.assert(
    fc.property(fill, fc.array(batch, { minLength: 1, maxLength: 8 }), fc.nat(), fc.nat(), (numbers, batches, a, b) => {
      const held = new Map(numbers.map((number) => [number, rowOf(number, 0)] as const));
      const history = FleetHistory.begin({ incarnation: 7, version: 0 }, FleetTree.of(held.values()));
      const trees = [history.tree];
      for (const [version, edits] of batches.entries()) {
        const changes = changesOf(edits, held);
        apply(held, changes);
        history.advance({ incarnation: 7, version: version + 1 }, [...changes.values()], micros(version));
        trees.push(history.tree);
      }
      const [from, to] = [a % trees.length, b % trees.length].sort((x, y) => x - y) as [number, number];
      const stand = (version: number): { incarnation: number; version: number } => ({ incarnation: 7, version });
      expect(history.treeAt(stand(from))?.root()).toBe(trees[from]?.root());
      const delta = history.deltaBetween(stand(from), stand(to));
      const removed = (delta?.removed ?? []).map((key) => trees[from]?.get(key));
      const changes = [
        ...(delta?.rows ?? []).map((after) => ({ before: null, after })),
        // A row that came and went between the two versions was never there.
        ...removed.flatMap((before) => (before === undefined ? [] : [{ before, after: null }])),
      ];
      expect(trees[from]?.with(changes).root()).toBe(trees[to]?.root());
      const again = new FleetHistory(history.image());
      expect(again.tree.root()).toBe(history.tree.root());
      expect(again.deltaBetween(stand(from), stand(to))).toEqual(delta);
    }),
  );
});

test("the past ends after ten minutes, and with another incarnation", () => {
  const one = rowOf(1, 0);
  const history = FleetHistory.begin({ incarnation: 1, version: 0 }, FleetTree.empty);
  history.advance({ incarnation: 1, version: 1 }, [{ before: null, after: one }], micros(0));
  history.advance({ incarnation: 1, version: 2 }, [{ before: null, after: rowOf(2, 0) }], micros(600_000_000));
  expect(history.treeAt({ incarnation: 1, version: 0 })?.size).toBe(0);
  history.prune(micros(600_000_001));
  expect(history.treeAt({ incarnation: 1, version: 0 })).toBeNull();
  expect(history.treeAt({ incarnation: 1, version: 1 })?.size).toBe(1);
  history.advance({ incarnation: 2, version: 3 }, [], micros(600_000_002));
  expect(history.treeAt({ incarnation: 1, version: 2 })).toBeNull();
  expect(history.deltaBetween({ incarnation: 1, version: 2 }, { incarnation: 2, version: 3 })).toBeNull();
});

test("FT-2 chunks from elsewhere make a tree only when they lie as they must", () => {
  const rows = Array.from({ length: 600 }, (_, number) => rowOf(number, 0));
  const tree = FleetTree.of(rows);
  expect(FleetTree.ofChunks(tree.chunks)?.root()).toBe(tree.root());
  const [first, second, ...others] = tree.chunks;
  if (first === undefined || second === undefined) throw new Error("a tree of several chunks");
  expect(FleetTree.ofChunks([second, first, ...others])).toBeNull();
  expect(FleetTree.ofChunks([first, first, second])).toBeNull();
  expect(FleetTree.ofChunks([new Chunk(first.rows.slice(0, 5)), new Chunk(first.rows.slice(5))])).toBeNull();
  expect(FleetTree.ofChunks([new Chunk([])])).toBeNull();
});

test("CV-5 rows have one encoding; any other bytes are refused and nothing throws", async () => {
  const rows = Array.from({ length: 60 }, (_, number) => rowOf(number, number));
  const bytes = encodeRows(rows);
  expect(decodeRows(bytes, 60)).toEqual(rows);
  expect(decodeRows(bytes, 59)).toBeInstanceOf(Malformed);
  await fc.assert(
    fc.property(fc.nat(bytes.length - 1), fc.integer({ min: 1, max: 255 }), (at, flip) => {
      const other = bytes.slice();
      other[at] = (other[at] ?? 0) ^ flip;
      const read = decodeRows(other, 60);
      if (!(read instanceof Malformed)) expect(encodeRows(read)).toEqual(other);
    }),
  );
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), (given) => {
      const read = decodeRows(given, 10);
      if (!(read instanceof Malformed)) expect(encodeRows(read)).toEqual(given);
    }),
  );
});

test("CV-5 two rows that differ in anything have other digests", () => {
  const { digest, ...facts } = rowOf(5, 1);
  const others = [
    { fence: 1 },
    { generation: 2 },
    { placedBy: "drain" as const },
    { status: "failed" as const },
    { drift: "changed" as const },
    { reachability: "offline" as const },
    { policyVersion: 4 },
    { fingerprint: "" },
    { lastRun: 2 },
    { lastRunMs: 0 },
    { hostname: "other" as Hostname },
  ].map((other) => fleetRow({ ...facts, ...other }).digest);
  expect(new Set([digest, ...others]).size).toBe(others.length + 1);
});

test("patches, as bytes, make of the rows of one version those of another", async () => {
  await fc.assert(
    fc.property(fill, fc.array(fc.tuple(fc.nat(600), envoyRow), { maxLength: 60 }), (numbers, changes) => {
      const held = FleetTree.of(numbers.map((number) => rowOf(number, 0)));
      const news = new Map<number, FleetRow>();
      for (const [number, { envoy: _, hostname: __, digest: ___, ...facts }] of changes) {
        const at = held.placeOf(rowOf(number, 0));
        const before = held.rowAt(at);
        expect(at < 0).toBe(!numbers.includes(number));
        if (before !== undefined) news.set(at, fleetRow({ ...before, ...facts }));
      }
      const patches = [...news].sort(([a], [b]) => a - b).map(([at, row]) => diffRows(at, held.rowAt(at) ?? row, row));
      const told = decodePatches(encodePatches(patches));
      if (told instanceof Malformed) throw told;
      expect(told.map((patch) => applyPatch(held, patch)?.digest)).toEqual(patches.map(({ row }) => row?.digest));
    }),
  );
});

test("patches of any bytes are read or refused, and one for a place that is none makes no row", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      const told = decodePatches(bytes);
      if (told instanceof Malformed) return;
      expect(told.map((patch) => applyPatch(FleetTree.empty, patch))).toEqual(told.map(() => null));
    }),
    { numRuns: sampled(20_000) },
  );
});
