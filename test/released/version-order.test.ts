/** Bolts of two releases serve the same version only if they derive the same from equal rows, however odd those are. */
import { createRequire } from "node:module";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import type { World } from "../../src/core/rooms/context.ts";
import { rivalsOf } from "../../src/core/rooms/policy/policy/rivals.ts";
import type { PolicyRoom } from "../../src/core/rooms/policy/policy/state.ts";
import { Roster } from "../../src/core/roster/roster.ts";
import type { Row, SignedRow } from "../../src/core/roster/row.ts";
import { RosterScript } from "../support/roster-builder.ts";
import { sampled } from "../support/sampling.ts";
import { keyOf } from "../support/toy-signatures.ts";
import { checkoutOf } from "./releases.ts";

const core = join(checkoutOf(lastReleaseCommit), ".build/src/core");
const load = (path: string): object => createRequire(import.meta.url)(join(core, path)) as object;
const today = { Roster, rivalsOf };
const released = { ...load("roster/roster.js"), ...load("rooms/policy/policy/rivals.js") } as typeof today;

const name = fc.constantFrom("a", "b", "c");
const picks = (maxLength: number) => fc.array(fc.nat(100), { maxLength });
const rarely = <T>(value: fc.Arbitrary<T>) =>
  fc.oneof({ weight: 5, arbitrary: fc.constant(null) }, { weight: 1, arbitrary: value });
const deed = fc.record({
  does: fc.constantFrom("publish", "publish", "publish", "publish", "fence", "return", "restate", "remove"),
  by: name,
  other: name,
  /** Whether its author has the last row of `other`. */
  hears: rarely(fc.constant(true)),
  /** The earlier row of its author from which it forks. */
  forks: rarely(picks(1)),
  takeovers: picks(3),
  known: rarely(picks(2)),
  shown: rarely(picks(2)),
});
type Deed = typeof deed extends fc.Arbitrary<infer Value> ? Value : never;

function rowsOf(deeds: readonly Deed[]): readonly SignedRow[] {
  const script = new RosterScript();
  script.found("a");
  for (const one of ["b", "c"]) script.join("a", one);
  const among = (numbers: readonly number[] | null, fits: (row: Row) => boolean): Row[] => {
    const rows = script.rows.map(({ message }) => message).filter(fits);
    return [...new Set(numbers?.flatMap((number) => rows[number % rows.length] ?? []))];
  };
  const versions = (numbers: readonly number[] | null): RowId[] =>
    among(numbers, ({ body }) => body.kind === "policy").map(({ id }) => id);
  for (const [at, { does, by, other, hears, forks, takeovers, known, shown }] of deeds.entries()) {
    const prev = among(forks, ({ origin }) => origin === keyOf(by))[0]?.id ?? script.lastOf(by);
    const place = { prev, seen: hears === null ? prev : script.lastOf(other) };
    const fenced = among(takeovers, ({ body }) => body.kind === "takeover").flatMap(({ id, body }) =>
      body.kind === "takeover" ? { bolt: body.target, takeover: id } : [],
    );
    const policy = { version: at + 1, tree: String(at).padStart(64, "0") };
    if (does === "fence") script.write(by, { kind: "takeover", target: keyOf(other) }, place);
    else if (does === "return")
      script.write(by, { kind: "return", takeovers: fenced.map(({ takeover }) => takeover) }, place);
    else if (does === "remove" && hears !== null) script.remove(by, other, undefined, place);
    else {
      const preface = {
        kind: "preface",
        tree: policy.tree,
        fenced,
        known: versions(known),
        shown: versions(shown),
      } as const;
      script.write(by, does === "restate" ? { kind: "restatement", row: prev, ...policy } : preface, place);
      script.write(by, { kind: "policy", ...policy, comment: "" }, { seen: script.lastOf(by) });
    }
  }
  return script.rows;
}

/** The rows are merged one by one, so that whatever a view passes on to the next is used. */
function derivedBy(build: typeof today, rows: readonly SignedRow[], liveAt: number) {
  const roster = build.Roster.create();
  const views = rows.map((row) => {
    roster.merge([row]);
    return { digest: roster.digest(), undone: roster.view().undone };
  });
  const { policies } = roster.view();
  // Unsigned versions that follow the signed one are not live, but may be its rivals. These stand in for them.
  const unsigned = policies.slice(liveAt + 1).map(({ tree }) => tree);
  const authors = { held: null, versions: new Map(unsigned.map((tree) => [tree, { missing: 0 }])) };
  const room = { authors, held: new Set(unsigned), unservable: new Map() } as unknown as PolicyRoom;
  const rivals = build.rivalsOf(room, { roster, config: { policyAccept: null } } as unknown as World);
  const ranks = policies.map(({ row }) => roster.get(row)?.message.rank ?? 0);
  return { views, order: policies.map(({ row }) => row), ranks, rivals: rivals.map(({ row }) => row) };
}

test("RL-3 RL-4 PO-101 PO-102 versions have the order and the rivals that they have in the last release", async () => {
  const seen = { reordered: 0, rivals: 0, undone: 0 };
  await fc.assert(
    fc.property(fc.array(deed, { maxLength: 40, size: "max" }), fc.nat(30), (deeds, liveAt) => {
      const rows = rowsOf(deeds);
      const then = derivedBy(released, rows, liveAt);
      expect(derivedBy(today, rows, liveAt)).toEqual(then);
      if (then.ranks.some((rank, at) => rank < (then.ranks[at - 1] ?? 0))) seen.reordered++;
      if (then.rivals.length > 0) seen.rivals++;
      if (then.views.some(({ undone }) => undone.length > 0)) seen.undone++;
    }),
    { numRuns: sampled(2_500) },
  );
  expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(10);
});
