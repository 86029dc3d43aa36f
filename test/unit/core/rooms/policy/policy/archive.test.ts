/** The versions that `policy.keep` keeps beyond those of the database. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import {
  completeTrees,
  emptyIndex,
  fileRunsMax,
  filtered,
  withPolicy,
} from "../../../../../../src/core/rooms/policy/policy/archive-index.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { released } from "../../../../../support/authors.ts";
import { testFile } from "../../../../../support/file-sources.ts";
import { checkIn, hostOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { settled } from "../../../../../support/harness-gossip.ts";
import { Harness } from "../../../../../support/harness.ts";
import { envoyOf } from "../../../../../support/toy-signatures.ts";
import { policyDigest } from "../../../../../../src/core/policy/live.ts";

const fileOf = (version: number) => testFile(`v${version}`, `of version ${version}`);
const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, at) => from + at);
const gone = { refusal: { code: "VERSION_GONE" } };

function requestOf(bolt: HarnessBolt, version: number): AdminRequest {
  const { source, bytes } = fileOf(version);
  bolt.disk.files.stacks.clear();
  bolt.disk.files.stacks.set(source.path, bytes);
  const crates = [{ name: "web", variables: [], resources: [a("file", { path: "/page", source })] }];
  const policy = encodePolicy({ lines: [{ match: "*", crates: ["web"], variables: [] }], crates, sources: [] });
  return { type: "config-publish", policy, comment: "", dryRun: false };
}

function standalone(policyKeep: number, versions: number) {
  const harness = new Harness();
  const bolt = harness.bolt("east", { mode: "standalone", policyKeep });
  for (const version of range(1, versions)) bolt.execute(requestOf(bolt, version));
  return { harness, bolt };
}

function rollBack(bolt: HarnessBolt, version: number, dryRun = false): AdminAnswer {
  return bolt.execute({ type: "config-rollback", version: String(version), comment: "", dryRun });
}

function versionsAt(bolt: HarnessBolt) {
  const answer = bolt.execute({ type: "config-history" });
  return answer.type === "policy-history" ? answer.versions : [];
}

const keptAt = (bolt: HarnessBolt): number[] => versionsAt(bolt).flatMap((one) => (one.isHeld ? one.version : []));

function restartWith(bolt: HarnessBolt, policyKeep: number): void {
  bolt.config = { ...bolt.config, policyKeep };
  bolt.restart();
}

test("PO-130 a start loads 20 versions, and the further ones serve for a diff and a rollback", () => {
  const { bolt } = standalone(25, 30);
  const message = expect.stringContaining("the last 25 (policy.keep)") as unknown;
  expect(rollBack(bolt, 5)).toMatchObject({ refusal: { code: "VERSION_GONE", message } });
  bolt.restart();
  expect(bolt.disk.saved().policies).toHaveLength(20);
  expect(keptAt(bolt)).toEqual(range(6, 30));
  expect(JSON.stringify(bolt.execute({ type: "config-diff", version: "7" }))).toContain("of version 7");
  expect(rollBack(bolt, 6)).toMatchObject({ version: 31, withdraws: { length: 24 } });
  expect(bolt.disk.files.held.has(fileOf(6).source.digest)).toBe(true);
  expect(rollBack(bolt, 7, true)).toMatchObject({ setbacks: ["withdrawn"] });
});

test("a standalone server lists all versions without a restart too, and has only the kept ones in its history", () => {
  const { bolt } = standalone(25, 30);
  expect(versionsAt(bolt).map(({ version }) => version)).toEqual(range(1, 30));
  expect(bolt.machine.image().rooms.policy.standaloneHistory.map(({ version }) => version)).toEqual(range(6, 30));
});

test("a standalone server lists every version after a restart, also those that it keeps no longer", () => {
  const { bolt } = standalone(25, 30);
  for (const newest of [30, 31, 32]) {
    restartWith(bolt, 20);
    expect(versionsAt(bolt).map(({ version }) => version)).toEqual(range(1, newest));
    expect(rollBack(bolt, 2)).toMatchObject(gone);
    expect(bolt.execute({ type: "config-diff", version: "2" })).toMatchObject(gone);
    bolt.execute(requestOf(bolt, newest + 1));
    expect(versionsAt(bolt)).toHaveLength(newest + 1);
  }
});

test("a bolt that keeps 20 versions marks all that a longer rollback elsewhere has withdrawn", () => {
  const { harness, first, second } = settled(2, { policyKeep: 30 });
  restartWith(second, 20);
  for (const version of range(1, 28)) {
    first.execute(requestOf(first, version));
    harness.run(100);
  }
  expect(rollBack(first, 2)).toMatchObject({ version: 29 });
  harness.gossip();
  expect(versionsAt(second).flatMap(({ version, setbacks }) => (setbacks ? version : []))).toEqual(range(3, 28));
});

test("PO-130 agents get nothing of an archived version, until a rollback to it", () => {
  const { harness, first, second } = settled(2, { policyKeep: 30 });
  for (const version of range(1, 22)) {
    first.execute(requestOf(first, version));
    harness.run(1_000);
  }
  checkIn(first, "web1");
  const hostname = hostOf("web1");
  const part = (digest: string) => first.askAsAgent(envoyOf("web1"), { type: "file-part", hostname, digest, from: 0 });
  const { digest } = fileOf(1).source;
  for (const one of [digest, versionsAt(first)[0]?.tree ?? ""]) expect(part(one).type).toBe("refused");
  expect(rollBack(second, 1)).toMatchObject({ version: 23 });
  harness.run(1_000);
  expect(part(digest)).toEqual({ type: "file-part", bytes: fileOf(1).bytes });
});

test("a lower setting deletes versions with their files, and a higher one brings none back", () => {
  const { bolt } = standalone(30, 30);
  for (const [keep, kept] of [
    [24, 24],
    [30, 24],
    [20, 20],
  ] as const) {
    restartWith(bolt, keep);
    expect(keptAt(bolt)).toEqual(range(31 - kept, 30));
    expect(bolt.disk.files.held.size).toBe(kept + (kept - 20));
  }
});

test("PO-130 a crash or a full disk at any step of the archiving loses no version", () => {
  for (const fault of ["crash", "full"]) {
    for (let steps = 0, isOver = false; !isOver; steps++) {
      const { harness, bolt } = standalone(30, 20);
      bolt.ask(requestOf(bolt, 21));
      for (let step = 0; step < steps; step++) harness.pending.shift()?.perform();
      isOver = harness.pending.length === 0;
      if (fault === "full") {
        bolt.breakDisk("full");
        harness.settle();
        bolt.disk.fault = "none";
      }
      bolt.crash(0);
      bolt.boot();
      harness.run(100);
      expect(bolt.disk.saved().policies).toHaveLength(20);
      expect(rollBack(bolt, 1)).toMatchObject({ type: "published" });
    }
  }
});

test("a version whose bytes or files the disk has lost is gone, and the others stay", () => {
  const { bolt } = standalone(30, 24);
  const [first = "", second = ""] = versionsAt(bolt).map(({ tree }) => tree);
  bolt.disk.files.held.delete(first);
  bolt.disk.files.held.delete(fileOf(3).source.digest);
  bolt.restart();
  bolt.disk.rotFile(second);
  for (const version of [1, 2, 3]) expect(rollBack(bolt, version)).toMatchObject(gone);
  expect(keptAt(bolt)).toEqual(range(4, 24));
});

test("an archived release can be exported for signing, and its diff skips the proposal before it", () => {
  const { bolt } = standalone(30, 0);
  for (const number of range(1, 25)) {
    const policy = encodePolicy(released(number, number === 2 ? { by: [] } : {}));
    const sent = number === 1 ? "first" : number === 2 ? "proposal" : "release";
    bolt.execute({ type: "config-publish", policy, comment: "", dryRun: false, sent });
  }
  bolt.restart();
  expect(
    versionsAt(bolt)
      .slice(0, 3)
      .map(({ signatures }) => signatures?.state),
  ).toEqual(["signed", "closed", "signed"]);
  expect(bolt.execute({ type: "config-diff", version: "3" })).toMatchObject({ before: 1 });
  const exported = bolt.execute({ type: "config-export", version: "1" });
  expect(exported.type === "policy-export" && exported.bytes && policyDigest(exported.bytes)).toBe(
    versionsAt(bolt)[0]?.tree,
  );
  expect(rollBack(bolt, 1)).toMatchObject({ refusal: { code: "AUTHOR_NEEDED" } });
});

test("the index says the same as a list of files for each policy", async () => {
  const some = fc.subarray(["w", "x", "y", "z"]);
  await fc.assert(
    fc.property(fc.array(fc.tuple(some, fc.nat(12))), some, (steps, held) => {
      let index = emptyIndex;
      const lists = new Map<string, string[]>();
      for (const [at, [files, dropped]] of steps.entries()) {
        index = filtered(withPolicy(index, { tree: `${at}` }, files), ({ tree }) => tree !== `${dropped}`);
        lists.set(`${at}`, files).delete(`${dropped}`);
      }
      expect(new Set(index.files.map(([digest]) => digest))).toEqual(new Set([...lists.values()].flat()));
      const complete = [...lists].filter(([, files]) => files.every((one) => held.includes(one)));
      expect([...completeTrees(index, new Set(held))]).toEqual(complete.map(([tree]) => tree));
    }),
  );
});

test("the oldest policies make way when the index is full", () => {
  let index = emptyIndex;
  for (const tree of ["a", "b", "c"])
    index = withPolicy(
      index,
      { tree },
      range(1, fileRunsMax / 2).map((at) => `${tree}${at}`),
    );
  expect(index.policies).toEqual([{ tree: "b" }, { tree: "c" }]);
});

test("PO-131 a founder keeps its versions, in the database and in the archive, until later ones push them out", () => {
  const { bolt } = standalone(25, 30);
  bolt.config = { ...bolt.config, mode: "spanner" };
  bolt.restart();
  bolt.execute({ type: "init", dryRun: false });
  expect(keptAt(bolt)).toEqual(range(6, 30));
  for (const version of range(31, 33)) bolt.execute(requestOf(bolt, version));
  bolt.restart();
  expect(versionsAt(bolt).map(({ version }) => version)).toEqual(range(1, 33));
  expect(keptAt(bolt)).toEqual(range(9, 33));
  expect(bolt.status().policy?.version).toBe(33);
  expect(bolt.execute({ type: "config-diff", version: "30" })).toMatchObject({ before: 29 });
  expect(rollBack(bolt, 8)).toMatchObject(gone);
  const withdraws = range(10, 33).map((version) => ({ version }));
  expect(rollBack(bolt, 9)).toMatchObject({ type: "published", version: 34, withdraws });
  for (const version of range(35, 60)) bolt.execute(requestOf(bolt, version));
  expect(keptAt(bolt)).toEqual(range(36, 60));
  expect(bolt.disk.files.held.has(fileOf(29).source.digest)).toBe(false);
});
