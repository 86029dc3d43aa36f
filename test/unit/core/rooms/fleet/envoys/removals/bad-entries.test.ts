/** The removal log beside members that lie, bolts of a release without it, restores, and earlier spanners. */
import { expect, test } from "vitest";
import { signDraft } from "../../../../../../../src/core/driver/drafts.ts";
import type { AgentReply } from "../../../../../../../src/core/fleet-model/agent.ts";
import { endedByRemoval, firstPlacement, placementMax } from "../../../../../../../src/core/fleet-model/placement.ts";
import {
  encodeEntry,
  encodePageHeader,
  type Removal,
  type RemovalEntry,
  type RemovalPage,
} from "../../../../../../../src/core/fleet-model/removal-page.ts";
import { concat } from "../../../../../../../src/core/kernel/bytes.ts";
import type { RowId } from "../../../../../../../src/core/kernel/id.ts";
import { ofMs } from "../../../../../../../src/core/kernel/time.ts";
import type { AdminAnswer } from "../../../../../../../src/core/protocol/admin.ts";
import type { PeerReply, PeerRequest } from "../../../../../../../src/core/protocol/peer.ts";
import { pageIdOf } from "../../../../../../../src/core/rooms/fleet/envoys/removals/removal-log.ts";
import { signAssignment } from "../../../../../../../src/core/wire/statements.ts";
import { checkIn, hostOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { restoreDisk, runningBolts } from "../../../../../../support/harness-gossip.ts";
import type { Harness } from "../../../../../../support/harness.ts";
import { envoyOf, signerOf, toySignatures } from "../../../../../../support/toy-signatures.ts";

const out = "ENVOY_REMOVED";
const earlierSpanner = "e".repeat(64) as RowId;

function said(reply: AgentReply): string {
  return "refusal" in reply ? reply.refusal.code : reply.type;
}

function takeOut(bolt: HarnessBolt, name: string): AdminAnswer {
  return bolt.execute({ type: "take-out", envoy: hostOf(name), kind: "remove", dryRun: false });
}

function removalOf(name: string, owner: HarnessBolt, over: Partial<Removal> = {}): Removal {
  const last = endedByRemoval(firstPlacement(owner.id), 0);
  const order = { by: null, isFinal: true, isFormer: false, rank: 1_000, wallS: 0 };
  return { type: "removal", envoy: envoyOf(name), hostname: hostOf(name), kind: "remove", last, ...order, ...over };
}

function pageOf(writer: HarnessBolt, entries: readonly RemovalEntry[]): RemovalPage {
  const header = encodePageHeader({
    genesis: writer.beacon().message.genesis,
    writer: writer.id,
    nonce: "2".repeat(16),
  });
  const payload = concat(header, ...entries.map((entry) => encodeEntry(entry, writer.id)));
  const made = signDraft({ type: "removals", slot: 0, payload }, signerOf(writer.id), toySignatures);
  if (made.type !== "removals") throw new Error("no page");
  return made.page;
}

function offer(from: HarnessBolt, to: HarnessBolt, ...entries: readonly RemovalEntry[]): void {
  to.askAsPeer({ type: "bolt", bolt: from.id }, { type: "removal-offer", page: pageOf(from, entries) });
}

function earlierAssignment(bolt: HarnessBolt, name: string): ReturnType<typeof signAssignment> {
  const placed = { envoy: envoyOf(name), hostname: hostOf(name), placement: firstPlacement(bolt.id) };
  return signAssignment(
    { ...placed, genesis: earlierSpanner, issuer: bolt.id, addresses: [], tlsPin: "" },
    signerOf(bolt.id),
  );
}

/** Gives these replies in the place of the bolt; null leaves a request to the bolt itself. */
function answerFor(harness: Harness, bolt: HarnessBolt, replyTo: (request: PeerRequest) => PeerReply | null): void {
  harness.responders.set(bolt.id, ({ caller, request, end }) => {
    const reply = replyTo(request);
    if (reply !== null) return end({ ok: true, reply });
    bolt.serve({ type: "bolt", bolt: caller.id }, request, (own) => end({ ok: true, reply: own }));
  });
}

/** Removes west, and returns the order that undoes its removals. */
function cutWest(east: HarnessBolt): (sinceMs: number | null) => AdminAnswer {
  const removed = east.execute({ type: "remove", bolt: "west", cut: null, recovery: null, dryRun: false });
  const cut = removed.type === "removed" ? removed.cut : [];
  return (sinceMs) => east.execute({ type: "removals-undo", bolt: "west", cut, sinceMs, dryRun: false });
}

test("PL-24 a machine that was removed in an earlier spanner cannot sign itself into this one", () => {
  const { east, west } = runningBolts(["east", "west"]);
  offer(west, east, removalOf("web", east, { isFormer: true }));
  const assignment = earlierAssignment(east, "web");
  expect(said(checkIn(east, "web", { assignment }))).toBe("STATEMENT_INVALID");
  expect(said(checkIn(east, "web", { assignment, receipt: null }))).toBe(out);
});

test.each([
  { fence: 0, generation: placementMax - 1 },
  { fence: placementMax / 2, generation: 0 },
])("PL-22 a removal at %o leaves no room above it, and has no effect", (height) => {
  const { east, west } = runningBolts(["east", "west"]);
  checkIn(east, "web");
  const removal = removalOf("web", east, { last: { ...height, owner: east.id } });
  offer(west, east, removal, { type: "undoing", envoy: removal.envoy, ...height });
  expect(said(checkIn(east, "web"))).toBe("same");
});

test("an older database's tombstone of an earlier spanner does not remove the machine from this one", () => {
  const { harness, east, west } = runningBolts(["east", "west"]);
  const state = { type: "removed", kind: "remove", last: { ...firstPlacement(east.id), generation: 2 } } as const;
  const record = { envoy: envoyOf("web"), hostname: hostOf("web"), placedBy: "route", token: null, state } as const;
  east.crash();
  east.write([{ type: "envoy", record, assignment: earlierAssignment(east, "web") }]);
  east.boot();
  checkIn(west, "web");
  harness.link();
  harness.run(5_000);
  expect(said(checkIn(west, "web"))).toBe("placed");
});

test("PL-105 a cut with a time undoes all that a thief has signed, except what another bolt has signed too", () => {
  const { east, west, north } = runningBolts(["east", "west", "north"]);
  const names = ["nobodys", "blamed", "twice", "honest"];
  for (const name of names) checkIn(east, name);
  const honest = removalOf("honest", east, { by: north.id });
  const higher = { last: { fence: 5_000, generation: 0, owner: east.id } };
  const forged = [removalOf("nobodys", east), removalOf("blamed", east, { by: north.id })];
  offer(north, east, honest);
  offer(west, east, ...forged, removalOf("twice", east), removalOf("twice", east, higher), honest);
  const undo = cutWest(east);
  expect(undo(null)).toMatchObject({ count: 0 });
  expect(undo(0)).toMatchObject({ count: 3 });
  expect(names.map((name) => said(checkIn(east, name)))).toEqual(["placed", "placed", "placed", out]);
});

test("PL-19 an undoing ends with the removal of the bolt that signed it", () => {
  const { east, west, north } = runningBolts(["east", "west", "north"]);
  const removal = removalOf("web", east, { by: north.id });
  offer(north, east, removal);
  offer(west, east, { type: "undoing", envoy: removal.envoy, ...removal.last });
  cutWest(east);
  expect(said(checkIn(east, "web"))).toBe(out);
});

test.each(["no pages", "ever new pages"])(
  "a peer that replies with %s does not keep a bolt from its other peers",
  (way) => {
    const { harness, east, west, north } = runningBolts(["east", "west", "north"]);
    harness.wayUs = 500_000;
    offer(west, north, removalOf("web", east));
    offer(north, east, removalOf("other", east));
    const pages = Array.from({ length: 100 }, (_, at) => pageOf(west, [removalOf(`made-up${at}`, east)]));
    pages.sort((a, b) => (pageIdOf(a) < pageIdOf(b) ? -1 : 1));
    answerFor(harness, west, ({ type }) => {
      if (type === "removal-digests")
        return { type, buckets: [{ bucket: 0, digest: "0".repeat(32) }], isChecked: true };
      const page = type === "removal-pages" ? pages.shift() : undefined;
      if (page === undefined) return null;
      return { type: "removal-pages", pages: way === "no pages" ? [] : [page], next: pageIdOf(page) };
    });
    harness.link(east, west);
    harness.link(east, north);
    harness.run(way === "no pages" ? 8_000 : 30_000);
    expect(east.machine.ledger.log.removalsOf(envoyOf("web"))).toHaveLength(1);
  },
);

test("PL-104 a bolt that starts alone waits five minutes at most", () => {
  const { harness, east } = runningBolts(["east", "west"]);
  const { catchUpUs: _, ...usual } = east.config;
  east.config = { ...usual, tier1Us: ofMs(3_600_000), tier2Us: ofMs(3_600_000) };
  east.restart();
  harness.run(299_000);
  expect(east.status().removalsUnchecked).toBeUndefined();
  harness.run(2_000);
  expect(said(checkIn(east, "web"))).toBe("same");
  expect(east.status().removalsUnchecked).toBe(true);
});

test("a restored bolt that takes a tombstone back from its fleet logs no second removal", () => {
  const { harness, east, west, north } = runningBolts(["east", "west", "north"]);
  harness.link();
  checkIn(north, "web");
  harness.run(25_000);
  north.crash();
  harness.run(10_000);
  expect(east.execute({ type: "takeover", bolt: "north", dryRun: false })).toMatchObject({ type: "fenced" });
  harness.run(3_000);
  const image = west.disk.image();
  expect(takeOut(west, "web").type).toBe("taken-out");
  harness.run(25_000);
  restoreDisk(west, image);
  harness.link();
  harness.run(25_000);
  expect(west.machine.ledger.get(envoyOf("web"))?.record.state.type).toBe("removed");
  expect(east.machine.ledger.log.removalsOf(envoyOf("web"))).toHaveLength(1);
});
