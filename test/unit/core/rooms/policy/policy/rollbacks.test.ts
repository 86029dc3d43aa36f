/** A rollback stays rolled back: what a later publish may bring, who is pushed, and what agents are told. */
import { expect, test } from "vitest";
import { replayFindings } from "../../../../../../sim/invariants/replays.ts";
import { Recording } from "../../../../../../sim/world/recordings.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../../../../src/core/policy/live.ts";
import type { Policy } from "../../../../../../src/core/policy/policy.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import type { PublishOptions } from "../../../../../../src/core/protocol/policy.ts";
import { historyWrite, savedHistory } from "../../../../../../src/core/rooms/policy/policy/publish.ts";
import { savedBase, withFormerBase } from "../../../../../../src/core/rooms/policy/policy/stacks-base.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { policySaying, released } from "../../../../../support/authors.ts";
import { checkIn, checkInOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { testFile } from "../../../../../support/file-sources.ts";
import { envoyOf, toySignatures } from "../../../../../support/toy-signatures.ts";

const real = { comment: "", dryRun: false } as const;

/** What web machines get, and with an unrelated edit what the others get. */
function saying(web: string, db = "as ever"): Policy {
  const ofDb = policySaying(db);
  const ofWeb = policySaying(web);
  return { ...ofWeb, crates: [...ofDb.crates.slice(0, 1), ...ofWeb.crates.slice(1)] };
}

function outcomeOf(answer: AdminAnswer | null): string {
  return answer?.type === "refused" ? `${answer.refusal.code}: ${answer.refusal.message}` : (answer?.type ?? "none");
}

function publishOf(policy: Policy, options: Partial<PublishOptions> = {}): AdminRequest {
  return { type: "config-publish", policy: encodePolicy(policy), stacks: "checked", ...real, ...options };
}

function publish(bolt: HarnessBolt, policy: Policy, options: Partial<PublishOptions> = {}): string {
  return outcomeOf(bolt.execute(publishOf(policy, options)));
}

/** As the person ann. */
function rollBack(
  harness: Harness,
  bolt: HarnessBolt,
  to: number,
  options: { push?: boolean; comment?: string } = {},
): void {
  const actor = { name: "ann", role: "publisher", address: "local", credential: "socket" } as const;
  const request = { type: "config-rollback", version: String(to), ...real, ...options } as const;
  const answers: string[] = [];
  const order = { verb: "config-rollback", actor, input: [] };
  bolt.driver.onAdmin("ann", request, (answer) => answers.push(outcomeOf(answer)), order);
  harness.run(10);
  expect(answers).toEqual(["published"]);
}

function publishGoodAndBad(bolt: HarnessBolt): void {
  for (const says of ["good", "bad"]) expect(publish(bolt, saying(says))).toBe("published");
}

function standalone(): { readonly harness: Harness; readonly bolt: HarnessBolt } {
  const harness = new Harness();
  const bolt = harness.bolt("east", { mode: "standalone" });
  harness.settle();
  publishGoodAndBad(bolt);
  return { harness, bolt };
}

/** east has published a good version and a bad one. */
function spanner(): { readonly harness: Harness; readonly east: HarnessBolt; readonly west: HarnessBolt } {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.link(east, west);
  publishGoodAndBad(east);
  harness.run(1_000);
  return { harness, east, west };
}

const refusedFor = (version: number, who: string): string =>
  `STACKS_BEHIND: Version ${version} was rolled back ${who}, but stacks/ still contains its changes, and a publish would bring them back.`;
const byAnn = refusedFor(2, "by user ann on this server");

test("PO-30 what was withdrawn is refused after a restart, a pull and a correction too, until it is forced", () => {
  const { harness, bolt } = standalone();
  rollBack(harness, bolt, 1);
  bolt.restart();
  expect(publish(bolt, saying("bad", "edited"))).toBe(byAnn);
  expect(bolt.execute(publishOf(saying("bad"), { dryRun: true }))).toMatchObject({
    preview: { elsewhere: { version: 3, withdrew: { version: 2, by: "ann", changes: ["crate web: file /motd"] } } },
  });
  const tree = policyDigest(encodePolicy(saying("good")));
  const report = { version: 3, tree, folder: "", written: [], removed: [], keptIn: null, dryRun: false };
  expect(bolt.execute({ type: "config-pull", report, wantsLive: true })).toMatchObject({ isLive: true });
  expect(publish(bolt, saying("better"))).toBe("published");
  expect(publish(bolt, saying("bad"))).toEqual(byAnn);
  expect(publish(bolt, saying("bad"), { stacks: "forced" })).toBe("published");
  bolt.restart();
  expect(publish(bolt, saying("bad", "edited"))).toBe("published");
});

test("the dry run of a pull says that the disk takes no writes", () => {
  const { bolt } = standalone();
  publish(bolt, saying("better"));
  bolt.breakDisk("full");
  expect(publish(bolt, saying("best"))).not.toBe("published");
  const tree = policyDigest(encodePolicy(saying("better")));
  const report = { version: 2, tree, folder: "", written: [], removed: [], keptIn: null, dryRun: true };
  expect(bolt.execute({ type: "config-pull", report, wantsLive: true })).toMatchObject({
    refusal: { code: "STORAGE_READONLY" },
  });
});

test("PO-30 force lets through the changes that it publishes, and not the one that was corrected", () => {
  const { harness, bolt } = standalone();
  publish(bolt, saying("bad", "harmless"));
  rollBack(harness, bolt, 1);
  expect(publish(bolt, saying("better", "harmless"))).toBe(refusedFor(3, "by user ann on this server"));
  expect(publish(bolt, saying("better", "harmless"), { stacks: "forced" })).toBe("published");
  expect(publish(bolt, saying("best", "harmless"))).toBe("published");
  expect(publish(bolt, saying("bad", "harmless"))).toBe(refusedFor(3, "by user ann on this server"));
});

test("PO-30 an edit of a file in files/ is a correction only where it meets the withdrawn lines", () => {
  const harness = new Harness();
  const bolt = harness.bolt("east", { mode: "standalone" });
  harness.settle();
  const publishFile = (text: string, options: Partial<PublishOptions> = {}): string => {
    const { source, bytes } = testFile("app.conf", text);
    bolt.disk.files.stacks.set(source.path, bytes);
    const crates = [{ name: "web", variables: [], resources: [a("file", { path: "/app.conf", source })] }];
    return publish(bolt, { lines: [{ match: "*", crates: ["web"], variables: [] }], crates, sources: [] }, options);
  };
  for (const text of ["one\ngood\n", "one\nbad\n"]) publishFile(text);
  rollBack(harness, bolt, 1);
  expect(publishFile("two\nbad\n")).toBe(byAnn);
  expect(publishFile("two\nbetter\n")).toBe("published");
  expect(publishFile("\0\nbad\n")).toBe("published");
  expect(publishFile("two\nbad\n", { stacks: "forced" })).toBe("published");
  expect(publishFile("one\nbad\n")).toBe("published");
});

test("PO-30 a rollback withdraws all versions that it passes, and a rollback of it gives them back", () => {
  const { harness, bolt } = standalone();
  publish(bolt, saying("worse"));
  rollBack(harness, bolt, 1);
  expect(publish(bolt, saying("bad"))).toBe(byAnn);
  rollBack(harness, bolt, 2);
  expect(publish(bolt, saying("good"))).toBe(refusedFor(4, "by user ann on this server"));
  expect(publish(bolt, saying("worse"))).toBe(refusedFor(3, "by user ann on this server"));
  expect(publish(bolt, saying("bad", "edited"))).toBe("published");
});

test("HO-6 BO-6 a publish names all withdrawn versions, also when it is replayed from any step in its midst", () => {
  const { harness, bolt } = standalone();
  publish(bolt, saying("worse"));
  rollBack(harness, bolt, 1);
  const recording = new Recording();
  bolt.recorder = recording.recorder(0);
  expect(bolt.execute(publishOf(saying("worse"), { dryRun: true }))).toMatchObject({
    preview: { elsewhere: { withdrew: { version: 3, earlier: [2] } } },
  });
  expect(replayFindings(recording, toySignatures)).toEqual([]);
});

test.each(["", "nginx is down"])("PO-30 a rollback of an earlier release counts, with the message %j", (comment) => {
  const { harness, bolt } = standalone();
  rollBack(harness, bolt, 1, { comment });
  bolt.crash();
  bolt.write([historyWrite(savedHistory(bolt.disk.saved().settings).map(({ rollback: _mark, ...rest }) => rest))]);
  bolt.boot();
  const who = `by user ann on this server${comment === "" ? "" : ` ("${comment}")`}`;
  expect(publish(bolt, saying("bad", "edited"))).toBe(refusedFor(2, who));
  expect(publish(bolt, saying("better"))).toBe("published");
});

test("PO-30 a rollback at a bolt of an earlier release is known by its comment", () => {
  const { harness, east, west } = spanner();
  publish(west, saying("good"), { stacks: undefined, comment: "back to version 1" });
  harness.run(1_000);
  expect(publish(east, saying("bad"))).toEqual(refusedFor(2, "on server west"));
  expect(publish(east, saying("better"))).toBe("published");
});

test("PO-30 a rollback holds in the spanner that its server founds", () => {
  const { harness, bolt } = standalone();
  rollBack(harness, bolt, 1);
  bolt.config = { ...bolt.config, mode: "spanner" };
  bolt.restart();
  bolt.execute({ type: "init", dryRun: false });
  expect(publish(bolt, saying("bad", "edited"))).toBe(byAnn);
  expect(publish(bolt, saying("good", "edited"))).toBe("published");
  bolt.restart();
  expect(publish(bolt, saying("bad", "edited"))).toBe(byAnn);
});

test("PO-30 a rollback at another bolt names its person while that answers, and a corrected folder passes", () => {
  const { harness, east, west } = spanner();
  rollBack(harness, west, 1, { comment: "nginx is down" });
  harness.run(1_000);
  expect(publish(east, saying("bad", "edited"))).toBe(refusedFor(2, 'by user ann on server west ("nginx is down")'));
  harness.setLink(east, west, false);
  expect(publish(east, saying("bad", "edited"))).toBe(refusedFor(2, 'on server west ("nginx is down")'));
  expect(publish(east, saying("better"))).toBe("published");
});

test("PO-27 PO-30 a rollback does not hide a version of another bolt that it goes back to", () => {
  const { harness, east, west } = spanner();
  for (const says of ["theirs", "worse"]) publish(west, saying("bad", says), { stacks: "forced" });
  rollBack(harness, west, 3);
  harness.run(1_000);
  expect(publish(east, saying("better"))).toMatch(/^STACKS_BEHIND: Version 3 was published on server west since/u);
});

test("PO-30 a publish does not slip in behind a rollback that is on its way to disk", () => {
  const { harness, east } = spanner();
  east.ask({ type: "config-rollback", version: "1", ...real });
  const sync = harness.until(() => east.machine.image().rooms.policy.publishing.size > 0);
  const asked = east.ask(publishOf(saying("bad", "edited")));
  harness.perform(sync);
  harness.settle();
  expect(outcomeOf(asked.answer)).toMatch(/^BUSY/u);
});

test("PO-30 with authors a signed folder is held to a signed rollback", () => {
  const harness = new Harness("east");
  const bolt = harness.bolt("east");
  const release = (number: number, says: string, options: Partial<PublishOptions> = {}): string =>
    publish(bolt, released(number, { policy: saying(says) }), { sent: "release", ...options });
  release(1, "good", { sent: "first" });
  release(2, "bad");
  release(3, "good", { stacks: undefined, rollback: { to: 1, push: true } });
  expect(release(4, "bad")).toEqual(refusedFor(2, "on server east"));
  expect(release(5, "better")).toBe("published");
});

test("PO-27 own versions that came after a backup are undone only by force", () => {
  const { harness, east, west } = spanner();
  const backup = east.disk.image();
  publish(east, saying("newer"));
  harness.run(1_000);
  east.crash();
  east.disk.restore(backup);
  east.boot();
  harness.link(east, west);
  harness.run(60_000);
  east.restart();
  expect(publish(east, saying("bad", "edited"))).toMatch(
    /^STACKS_BEHIND: Version 3 .* on server east after the backup/u,
  );
  expect(publish(east, saying("bad", "edited"), { stacks: "forced" })).toBe("published");
  expect(publish(east, saying("next"))).toBe("published");
});

test("PO-27 a pull does not cover an own version that comes back while it is stored", () => {
  const { harness, east, west } = spanner();
  const backup = east.disk.image();
  publish(east, saying("newer"));
  east.crash();
  east.disk.restore(backup);
  east.boot();
  harness.settle();
  east.serve({ type: "bolt", bolt: west.id }, { type: "offer", rows: west.rows(), profiles: [] }, () => undefined);
  const tree = policyDigest(encodePolicy(saying("bad")));
  const report = { version: 2, tree, folder: "", written: [], removed: [], keptIn: null, dryRun: false };
  expect(east.execute({ type: "config-pull", report, wantsLive: true })).toMatchObject({ isLive: true });
  expect(publish(east, saying("bad", "edited"))).toMatch(/^STACKS_BEHIND: Version 3/u);
});

test("PO-27 a database that is taken back from a standby gets the base of the one before", () => {
  const { east } = spanner();
  const former = east.disk.saved();
  publish(east, saying("newer"));
  expect(savedBase(withFormerBase(east.disk.saved(), former, 2))).toEqual({ ...savedBase(former), restoredAt: 2 });
});

test("every bolt pushes the machines that a rollback changes; none without a push, or for a publish", () => {
  const { harness, east, west } = spanner();
  checkIn(east, "web1");
  for (const name of ["web2", "db1"]) checkIn(west, name);
  const pushed = (): unknown => [east, west].map(({ pushes }) => pushes.splice(0).map(({ to }) => to));
  rollBack(harness, east, 1);
  harness.run(1_000);
  expect(pushed()).toEqual([[envoyOf("web1")], [envoyOf("web2")]]);
  rollBack(harness, east, 2, { push: false });
  publish(east, saying("better"));
  harness.run(1_000);
  expect(pushed()).toEqual([[], []]);
});

test("a bolt that hears of a rollback only with a later version pushes all the same", () => {
  const { harness, east, west } = spanner();
  checkIn(west, "web2");
  harness.run(3_000);
  west.crash();
  // It would serve a rollback to a version that it holds at once.
  for (const says of ["fine", "worse"]) publish(east, saying(says));
  rollBack(harness, east, 3);
  publish(east, saying("better"));
  harness.run(1_000);
  west.boot();
  harness.link(east, west);
  harness.run(60_000);
  expect(west.machine.policy?.version).toBe(6);
  expect(west.pushes.map(({ to }) => to)).toEqual([envoyOf("web2")]);
});

test("the push goes at 1,500 agents a second, whether they acknowledge or not", () => {
  const { harness, east } = spanner();
  for (let at = 0; at < 600; at++) east.sendAsAgent(envoyOf(`web${at}`), checkInOf(east, `web${at}`), () => undefined);
  harness.settle();
  rollBack(harness, east, 1);
  harness.run(180);
  expect(east.pushes).toHaveLength(300);
  harness.run(200);
  expect(east.pushes).toHaveLength(600);
});

test("a reply with a catalog names the withdrawn versions", () => {
  const { harness, east } = spanner();
  expect(checkIn(east, "web1")).not.toHaveProperty("withdrawn");
  rollBack(harness, east, 1, { push: false });
  expect(checkIn(east, "web1")).toMatchObject({ type: "policy", version: 3, withdrawn: [2] });
});
