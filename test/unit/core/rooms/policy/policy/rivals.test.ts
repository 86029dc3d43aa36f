/** Two bolts that have published side by side: what their machines get, and which publishes pass. */
import { expect, test } from "vitest";
import { runChecks } from "../../../../../../src/adapters/checks/checks.ts";
import { ofMs } from "../../../../../../src/core/kernel/time.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { testFile } from "../../../../../support/file-sources.ts";
import { checkIn, hostOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { envoyOf } from "../../../../../support/toy-signatures.ts";

const software = { version: "0.8.0", level: 6 };
const file = testFile("page", 100);

/** `west` and `east` are the contents of a file in the crate of that name. `hasFile` adds a source file. */
function publishing(
  west: string,
  east: string,
  { hasFile = false, ...more }: { hasFile?: boolean; stacks?: "checked" } = {},
) {
  const crates = Object.entries({ west, east }).map(([name, content]) => ({
    name,
    variables: [],
    resources: [
      a("file", { path: `/${name}`, ...(hasFile && name === "west" ? { source: file.source } : { content }) }),
    ],
  }));
  const policy = encodePolicy({
    lines: [{ match: "*", crates: ["west", "east"], variables: [] }],
    crates,
    sources: [],
  });
  return { type: "config-publish", policy, comment: "", dryRun: false, ...more } as const;
}

function pair() {
  const harness = new Harness("west", "east");
  const config = { staleAfterUs: ofMs(1_000) };
  return { harness, west: harness.bolt("west", config), east: harness.bolt("east", config) };
}

/** Both sides have changed their crate after version 1, east twice. `shown` is what a machine has got from west. */
function healed(hasFile = false) {
  const { harness, west, east } = pair();
  harness.link();
  harness.run(3_000);
  east.execute(publishing("old", "old"));
  harness.run(1_000);
  harness.setLink(west, east, false);
  west.disk.files.stacks.set(file.source.path, file.bytes);
  west.execute(publishing("fix", "old", { hasFile }));
  for (const says of ["one", "two"]) east.execute(publishing("old", says));
  const reply = checkIn(west, "web", { mark: "", software });
  if (reply.type !== "policy") throw new Error(`a new machine was answered with ${reply.type}`);
  const shown = { fingerprint: reply.catalog?.fingerprint ?? "", mark: reply.mark ?? "", software };
  harness.link();
  harness.gossip();
  harness.run(10_000);
  return { harness, west, east, shown };
}

const conflictAt = (bolt: HarnessBolt) => runChecks(bolt.status(), {}).find(({ check }) => check === "policy conflict");

function historyAt(bolt: HarnessBolt) {
  const answer = bolt.execute({ type: "config-history" });
  return answer.type === "policy-history" ? answer.versions : [];
}

test("PO-150 a machine keeps a rival, and the check of both bolts then fails and says what each side has changed", () => {
  const { harness, west, east, shown } = healed();
  expect(conflictAt(east)?.result).toBe("warning");
  expect(checkIn(west, "web", shown).type).toBe("same");
  harness.run(100);
  for (const bolt of [west, east]) {
    expect(conflictAt(bolt)?.result).toBe("failed");
    expect(conflictAt(bolt)?.next).toContain("--despite POLICY_CONFLICT");
    expect(conflictAt(bolt)?.says).toContain(
      "The side of east has changed crate east. The side of west has changed crate west. Machines at west keep",
    );
  }
});

test("PO-150 a machine that keeps a rival can go on fetching its files", () => {
  const { west, shown } = healed(true);
  checkIn(west, "web", shown);
  const asked = { type: "file-part", hostname: hostOf("web"), digest: file.source.digest, from: 0 } as const;
  expect(west.askAsAgent(envoyOf("web"), asked)).toMatchObject({ type: "file-part", bytes: file.bytes });
});

test("PO-151 a publish is refused in a conflict, and the merge needs no pull and reaches the other side", () => {
  const { harness, west, east, shown } = healed();
  const merge = publishing("fix", "two", { stacks: "checked" });
  expect(east.execute(merge)).toMatchObject({ refusal: { code: "POLICY_CONFLICT" } });
  expect(east.execute({ ...merge, despite: ["POLICY_CONFLICT"] })).toMatchObject({ version: 4, isNew: true });
  harness.run(1_000);
  expect(checkIn(west, "web", shown)).toMatchObject({ type: "policy", version: 4 });
  expect([conflictAt(west), conflictAt(east)]).toEqual([undefined, undefined]);
});

test("PO-151 the removal of its bolt settles a rival", () => {
  const { harness, west, east } = pair();
  harness.run(5_000);
  east.execute(publishing("old", "lost"));
  for (const says of ["one", "two", "three"]) west.execute(publishing(says, "old"));
  west.receiveRows(east.rows());
  expect(west.status().rivals?.isUndecided).toBe(true);
  expect(west.execute({ type: "remove", bolt: "east", cut: null, recovery: null, dryRun: false }).type).toBe("removed");
  expect(west.status().rivals).toMatchObject({ count: 1 });
  expect(west.status().rivals?.isUndecided).toBeUndefined();
});

test("PO-152 a rollback to the live version names the rival, and a diff compares the rival with what it knew", () => {
  const { west } = healed();
  const rival = historyAt(west).find(({ isRival }) => isRival)?.row ?? "";
  const back = west.execute({ type: "config-rollback", version: "3", comment: "", dryRun: true });
  expect(back).toMatchObject({ withdraws: [{ row: rival }] });
  expect(historyAt(west)).toHaveLength(4);
  for (const { row, version } of historyAt(west).slice(1))
    expect(west.execute({ type: "config-diff", version: row ?? "" })).toMatchObject({ before: version - 1 });
  const changes = JSON.stringify(west.execute({ type: "config-diff", version: rival }));
  expect(["west", "east"].filter((name) => changes.includes(`file /${name}`))).toEqual(["west"]);
});

test("PO-152 a rollback does not withdraw a version that it never saw", () => {
  const { harness, west, east } = pair();
  harness.run(5_000);
  east.execute(publishing("old", "unseen"));
  east.execute(publishing("old", "unseen too"));
  for (const says of ["good", "bad", "worse"]) west.execute(publishing(says, "old"));
  west.execute({ type: "config-rollback", version: "1", comment: "", dryRun: false });
  west.receiveRows(east.rows());
  const withdrawn = historyAt(west).filter(({ setbacks }) => setbacks?.includes("withdrawn"));
  expect(withdrawn.map(({ authorName, version }) => `${authorName} ${version}`)).toEqual(["west 2", "west 3"]);
});

test.each(["west", "east"])("PO-151 a publish meets no conflict once %s is declared dead", (dead) => {
  const { west, east } = healed();
  const [lost, living] = dead === "west" ? [west, east] : [east, west];
  living.receiveRows([living.forge({ kind: "takeover", target: lost.id })]);
  // The folder has yet to be pulled, as after any publish elsewhere.
  expect(living.execute(publishing("fix", "two", { stacks: "checked" }))).toMatchObject({
    refusal: { code: "STACKS_BEHIND" },
  });
});

test("PO-150 the same rollback on both sides is no conflict, also after a fix on one of them", () => {
  const { harness, west, east } = pair();
  harness.link();
  harness.run(3_000);
  for (const says of ["good", "bad"]) west.execute(publishing(says, "old"));
  harness.run(1_000);
  harness.setLink(west, east, false);
  for (const bolt of [west, east]) bolt.execute({ type: "config-rollback", version: "1", comment: "", dryRun: false });
  east.execute(publishing("fix", "old"));
  east.receiveRows(west.rows());
  expect([east.status().policy?.version, conflictAt(east)]).toEqual([4, undefined]);
});
