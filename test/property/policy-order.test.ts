/**
 * The order of versions in a spanner of older and newer bolts that publish, fence each other and return, while rows
 * spread at random. The twin of an older bolt takes the last POLICY row in row order, and writes no other rows for it.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import { closureOf } from "../../src/core/roster/ancestry.ts";
import { Knowledge } from "../../src/core/roster/policy-order.ts";
import { draftPreface, saysNothing } from "../../src/core/roster/preface.ts";
import { Roster } from "../../src/core/roster/roster.ts";
import type { RowDraft } from "../../src/core/roster/row.ts";
import { makeRow, RosterScript } from "../support/roster-builder.ts";
import { keyOf } from "../support/toy-signatures.ts";
import { sampled } from "../support/sampling.ts";

const names = ["a", "b", "c", "d"];

/** A publish, with what its bolt really knew. */
interface Publish {
  readonly row: RowId;
  readonly by: ModelBolt;
  /** The versions that it had, and all that those knew. */
  readonly knew: ReadonlySet<Publish>;
  readonly fenced: ReadonlyMap<BoltId, readonly RowId[]>;
  /** The TAKEOVERs that its bolt had ended. */
  readonly ended: readonly RowId[];
}

class ModelBolt {
  readonly roster = Roster.create();
  readonly ended: RowId[] = [];
  readonly id: BoltId;
  readonly isOld: boolean;

  constructor(id: BoltId, isOld: boolean) {
    this.id = id;
    this.isOld = isOld;
  }

  write(body: RowDraft["body"]): RowId {
    const row = makeRow(this.roster.nextHeader(this.id, 1, 0), body);
    this.roster.merge([row]);
    return row.message.id;
  }

  publish(before: readonly Publish[]): Publish {
    const { roster } = this;
    const had = before.filter(({ row }) => roster.get(row) !== undefined);
    const { fenced } = roster.view();
    const tree = before.length.toString(16).padStart(64, "0");
    const preface = draftPreface(roster, this.id, tree, []);
    if (!this.isOld && !saysNothing(preface)) this.write(preface);
    const numbers = roster.index.policies().map(({ message: { body } }) => (body.kind === "policy" ? body.version : 0));
    const row = this.write({ kind: "policy", version: Math.max(0, ...numbers) + 1, tree, comment: "" });
    return { row, by: this, knew: new Set(had.flatMap((one) => [one, ...one.knew])), fenced, ended: [...this.ended] };
  }

  comeBack(): void {
    const takeovers = this.roster.view().fenced.get(this.id);
    if (takeovers === undefined) return;
    this.write({ kind: "return", takeovers });
    this.ended.push(...takeovers);
  }

  /** Returns whether it has written anything. */
  restate(): boolean {
    const live = this.roster.view().policies.at(-1);
    if (live === undefined) return false;
    const { row, version, tree } = live;
    this.write({ kind: "restatement", row, version, tree });
    this.write({ kind: "policy", version, tree, comment: "" });
    return true;
  }

  /** Takes all rows of another bolt, or only its newest with the ancestors. */
  hear({ roster, id }: ModelBolt, isAll: boolean): void {
    const newest = closureOf(roster.index, roster.index.headIds(id));
    this.roster.merge(roster.index.all().filter(({ message }) => isAll || newest.has(message.id)));
  }

  servedTree(): string | undefined {
    const last = this.roster.index.policies().at(-1)?.message.body;
    if (!this.isOld) return this.roster.view().policies.at(-1)?.tree;
    return last?.kind === "policy" ? last.tree : undefined;
  }
}

const place = fc.nat({ max: names.length - 1 });
const kinds = ["publish", "publish", "publish", "fence", "return", "claim", "hear", "hear all", "restate"] as const;
const deeds = fc.array(fc.record({ does: fc.constantFrom(...kinds), at: place, other: place }), {
  maxLength: 40,
  size: "max",
});
type Deeds = typeof deeds extends fc.Arbitrary<infer Value> ? Value : never;

/** Plays the deeds, then lets rows spread until no bolt restates. Only the first `fenceable` get fenced. */
function play(some: Deeds, old: readonly number[], fenceable: number): { bolts: ModelBolt[]; publishes: Publish[] } {
  const script = new RosterScript();
  script.found("a");
  for (const name of names.slice(1)) script.join("a", name);
  const bolts = names.map((name, at) => new ModelBolt(keyOf(name), old.includes(at)));
  for (const { roster } of bolts) roster.merge(script.rows);
  const boltAt = (at: number): ModelBolt => required(bolts[at], "there is no such bolt");
  const publishes: Publish[] = [];
  for (const { does, at, other } of some) {
    const bolt = boltAt(at);
    if (does === "publish") publishes.push(bolt.publish(publishes));
    else if (does === "fence") bolt.write({ kind: "takeover", target: boltAt(other % fenceable).id });
    else if (does === "return") bolt.comeBack();
    else if (does === "claim") bolt.write({ kind: "claim", patterns: [] });
    else if (does === "restate") bolt.restate();
    else bolt.hear(boltAt(other), does === "hear all");
  }
  for (const bolt of bolts) for (const other of bolts) bolt.hear(other, true);
  return { bolts, publishes };
}

function orderAt([first]: readonly ModelBolt[]): RowId[] {
  return first?.roster.view().policies.map(({ row }) => row) ?? [];
}

const numRuns = sampled(300);

test("PO-7 PO-102 a version knows exactly what its bolt had, and stands above all of that", async () => {
  await fc.assert(
    fc.property(deeds, (some) => {
      const { bolts, publishes } = play(some, [], names.length);
      const order = orderAt(bolts);
      for (const { row, by, knew } of publishes) {
        const known = new Knowledge(by.roster.index).add(row);
        const others = publishes.filter((one) => one.row !== row);
        expect(others.map((one) => known.has(one.row))).toEqual(others.map((one) => knew.has(one)));
        for (const one of knew) expect(order.indexOf(one.row)).toBeLessThan(order.indexOf(row));
      }
    }),
    { numRuns },
  );
});

test("PO-101 what a fenced bolt published unaware stays below what was published in its absence", async () => {
  let turned = 0;
  await fc.assert(
    fc.property(deeds, fc.subarray([0, 3]), (some, old) => {
      const { bolts, publishes } = play(some, old, 1);
      const order = orderAt(bolts);
      for (const fix of publishes.filter(({ by }) => !by.isOld)) {
        const isOutranked = ({ by, knew, ended }: Publish): boolean =>
          by !== fix.by && !knew.has(fix) && (fix.fenced.get(by.id) ?? []).some((one) => !ended.includes(one));
        for (const { row } of publishes.filter(isOutranked)) {
          expect(order.indexOf(row)).toBeLessThan(order.indexOf(fix.row));
          const rankOf = (id: RowId): number => fix.by.roster.get(id)?.message.rank ?? 0;
          if (rankOf(row) > rankOf(fix.row)) turned++;
        }
      }
    }),
    { numRuns },
  );
  expect(turned, "pairs that row order has the other way round").toBeGreaterThan(0);
});
