/** A server that starts without rows under a key that belonged somewhere: what it refuses, and how it comes back. */
import { expect, test } from "vitest";
import { emptyDisk } from "../../../../../../sim/world/disk.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { belongingIn } from "../../../../../../src/core/rooms/spanner/membership/lost-database.ts";
import { readinessOf } from "../../../../../../src/programs/server/readiness.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { codeOf, found, invite, joinRequest, leaveTo, spanner } from "../../../../../support/harness-membership.ts";
import { Harness } from "../../../../../support/harness.ts";

const init = { type: "init", dryRun: false } as const;

function loseDatabase(bolt: HarnessBolt): void {
  const former = required(belongingIn(bolt.roster, bolt.id) ?? undefined, "it never was a member");
  bolt.crash();
  bolt.disk.restore(emptyDisk);
  bolt.config = { ...bolt.config, former };
  bolt.boot();
}

test("AD-28 a member without its database founds nothing, succeeds nobody and enters no other spanner", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const other = found(harness, "other");
  loseDatabase(west);
  const genesis = required(east.roster.view().genesis ?? undefined, "there is no spanner");
  const orders = [init, { type: "consent", genesis, leaver: east.id } as const, joinRequest(invite(other), other)];
  expect(orders.map((order) => codeOf(west.execute(order)))).toEqual(orders.map(() => "DATABASE_LOST"));
  expect(west.status().lostDatabase?.next).toMatch(/backup restore .* vigocli spanner bolt join --again$/u);
  expect(readinessOf(null, west.status()).ready).toBe(false);
});

test("AD-28 a standalone server without its database does not found itself anew", () => {
  const harness = new Harness();
  const solo = harness.bolt("solo", { mode: "standalone" });
  harness.settle();
  loseDatabase(solo);
  harness.settle();
  expect(solo.rows()).toEqual([]);
  expect(solo.status().lostDatabase?.next).toContain("delete bolt/member.json");
});

test("AD-28 one that had left is sent to a new key, and one that was alone may enter another spanner", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const alone = found(harness, "alone");
  west.execute({ type: "leave", successor: null, dryRun: false });
  for (const bolt of [west, alone]) loseDatabase(bolt);
  expect(west.status().lostDatabase?.next).toContain("identity --new --lost");
  expect(codeOf(alone.execute(joinRequest(invite(east), east)))).toBe("joined");
});

test.each([0, 1])("AD-29 member %i gets all rows back by any invite, which stays open, and forks nothing", (at) => {
  const harness = new Harness();
  const members = spanner(harness, "east", "west");
  const [lost, asked] = at === 0 ? members : ([members[1], members[0]] as const);
  invite(lost);
  harness.gossip();
  const ticket = invite(asked);
  loseDatabase(lost);
  expect(codeOf(lost.execute(joinRequest(ticket, asked)))).toBe("joined");
  const idsOf = (bolt: HarnessBolt): string[] =>
    bolt.roster.index
      .all()
      .map(({ message }) => message.id)
      .sort();
  expect(idsOf(lost)).toEqual(idsOf(asked));
  expect(lost.status()).toMatchObject({ phase: "member", alarms: [] });
  expect(lost.status().lostDatabase).toBeUndefined();
  expect(codeOf(harness.bolt("new").execute(joinRequest(ticket, asked)))).toBe("joined");
});

test("AD-29 without an invite only a member is answered: not a stranger, nor one that was removed", () => {
  const harness = new Harness();
  const [east, west, north] = spanner(harness, "east", "west", "north");
  const { bundle, tokenSeed } = invite(east);
  const request = joinRequest({ bundle: { ...bundle, mint: bundle.genesis }, tokenSeed }, east);
  for (const bolt of [west, north]) loseDatabase(bolt);
  east.execute({ type: "remove", bolt: "north", cut: null, recovery: null, dryRun: false });
  const answers = [west, north, harness.bolt("stranger")].map((bolt) => codeOf(bolt.execute(request)));
  expect(answers).toEqual(["joined", "REMOVED", "KEY_REJECTED"]);
});

test("AD-29 T8 the proof of a return is worth nothing while its member is connected", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const { bundle, tokenSeed } = invite(east);
  const request = joinRequest({ bundle: { ...bundle, mint: bundle.genesis }, tokenSeed }, east);
  loseDatabase(west);
  east.linked(west.id, true);
  expect(codeOf(west.execute(request))).toBe("BUSY");
  east.linked(west.id, false);
  expect(codeOf(west.execute(request))).toBe("joined");
});

test("a token that it had revoked stays revoked when it is back, and after its next start", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  west.execute({ type: "token-create", pattern: "*", count: 1, ttlMs: 600_000, dryRun: false });
  const answer = west.execute({ type: "token-revoke", token: "", terms: null, dryRun: false });
  const id = answer.type === "token-revoked" ? answer.token.id : expect.fail(codeOf(answer));
  const revokedByWest = (): readonly string[] | undefined => {
    harness.settle();
    return west.roster.profile(west.id)?.message.revoked;
  };
  const { config } = west;
  expect(revokedByWest()).toEqual([id]);
  loseDatabase(west);
  west.execute(joinRequest(invite(east), east));
  expect(revokedByWest()).toEqual([id]);
  west.crash();
  west.config = config;
  west.boot();
  expect(revokedByWest()).toEqual([id]);
});

test("AD-29 a successor gets all rows back by an invite too", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const heir = harness.bolt("heir");
  leaveTo(west, heir);
  harness.gossip(west, east);
  heir.execute(joinRequest(invite(east), east));
  const { mint } = invite(heir).bundle;
  harness.gossip(heir, east);
  loseDatabase(heir);
  expect(codeOf(heir.execute(joinRequest(invite(east), east)))).toBe("joined");
  expect(heir.roster.get(mint)).toBeDefined();
});

test("AD-3 the invite that admitted a member is enough where its return is refused", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const west = harness.bolt("west");
  const request = joinRequest(invite(east), east);
  west.execute(request);
  loseDatabase(west);
  east.linked(west.id, true);
  expect(codeOf(west.execute(request))).toBe("joined");
});
