/** When vigocli goes on to sign a version, and what it tells the author first. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { encodePolicy, encodeSigning, withPlan } from "../../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../../src/core/policy/live.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { authorNeeded } from "../../../../src/core/protocol/policy.ts";
import { readOwnStacks } from "../../../../src/programs/cli/authors/live.ts";
import { anna, bob, eve, firstList, listOf, policySaying, released, spare } from "../../../support/authors.ts";
import { json, runAt, west } from "../../../support/cli-world.ts";
import { haltedRollout } from "../../../support/sample-rollout.ts";
import { storedUnnamed } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

interface Bolt {
  readonly live: Policy;
  readonly version?: number;
  /** What the bolt has under any other number. */
  readonly other?: Policy;
  readonly unseen?: number;
  readonly history?: { readonly isDisputed?: true };
}

/** All that a dry run prints at a bolt which says that the rollout of version 12 is halted. */
async function dryRun(line: string, { live, version = 12, other = live, unseen, history }: Bolt): Promise<string> {
  const row = { version, tree: policyDigest(encodePolicy(live)), row: null };
  const told = { author: null, authorName: "east-1", comment: "", wallMs: 0, refusedFor: null };
  const versions = [{ ...row, ...told, isLive: true, isHeld: true }];
  const planned = { ...row, version: 20, isNew: true, unseen: null, dryRun: true, changes: [], more: 0 };
  const { out, err } = await runAt(`${line} --dry-run`, (verb, input) => {
    if (verb === "authors") return json({ type: "authors", isOn: true, signing: null });
    if (verb === "rollout-status") return json({ type: "rollout", rollout: haltedRollout });
    if (verb === "config-history") return json({ type: "policy-history", versions, older: 0, ...history });
    if (verb === "config-release") return json({ type: "published", ...planned });
    if (verb !== "config-export") return json({ type: "refused", refusal: authorNeeded, row: null });
    const named = Number((input as { version?: string }).version ?? version);
    const bytes = encodePolicy(named === version ? live : other);
    return json({ type: "policy-export", version: named, bytes, unseen: unseen ?? null });
  });
  return out + err;
}

const goesOn = "would publish version 20";

test("a signed abort does not undo a version that was published after the rollout was looked up", async () => {
  const bolt = { live: released(2), other: released(1) };
  expect(await dryRun("rollout abort", bolt)).toContain(goesOn);
  expect(await dryRun("rollout abort", { ...bolt, version: 13 })).toMatch(/PLAN_CHANGED.*version 13/su);
});

test.each([
  ["config publish", "would publish nothing"],
  ["config rollback 12", "VERSION_IS_LIVE"],
])("%s signs the live policy again only if it is disputed", async (command, otherwise) => {
  const stacks = tempFolder();
  mkdirSync(join(stacks, "configcrates"));
  writeFileSync(join(stacks, "configcrates", "a.vgo"), "resources: [{file: /motd, content: hello}]");
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [a]}');
  const live = released(1, { policy: readOwnStacks(stacks).policy });
  const line = `${command} --stacks ${stacks}`;
  expect(await dryRun(line, { live })).toContain(otherwise);
  expect(await dryRun(line, { live, history: { isDisputed: true } })).toContain(goesOn);
});

test("PO-140 PO-141 vigocli signs no change of edition that the folder does not name, whatever the bolt says", async () => {
  const texts = {
    "envoys.vgo": '- {match: "*", crates: [a]}',
    "configcrates/a.vgo": "resources: [{file: /motd, content: hello, when: envoy.reboot_due}]",
  };
  const policy = storedUnnamed(texts);
  const live = released(1, { policy });
  const stacks = tempFolder();
  mkdirSync(join(stacks, "configcrates"));
  writeFileSync(join(stacks, "envoys.vgo"), texts["envoys.vgo"]);
  const withHead = (head: string, command: string, bolt: Bolt = { live }): Promise<string> => {
    writeFileSync(join(stacks, "configcrates/a.vgo"), head + texts["configcrates/a.vgo"]);
    return dryRun(`${command} --stacks ${stacks}`, bolt);
  };
  for (const command of ["config publish --force", "config propose"])
    expect(await withHead("", command)).toContain("EDITION_NEEDED");
  expect(await withHead("edition: 1\n", "config publish")).toContain("would publish nothing");
  expect(await withHead("edition: 2\n", "config publish")).toContain("a: from edition 1 to edition 2");
  // A co-signer compares a version with their own folder.
  const earlier = { live: released(2), other: live };
  expect(await withHead("edition: 1\n", "config rollback 11", earlier)).toContain("stacks/ says the same");
  expect(await withHead("", "config rollback 11", earlier)).toContain("stacks/ says something else");
});

test("a signed rollback withdraws a version that has not reached the bolt", async () => {
  expect(await dryRun("config rollback 12", { live: released(1), unseen: 13 })).toContain(goesOn);
});

test("the second signature on a list of authors neither ends a halt nor undoes a version on its way", async () => {
  const lists = [firstList, listOf([firstList], [anna, bob, spare], [anna], 2)];
  const proposing = (policy: Policy): Bolt => ({
    live: released(1, { policy }),
    other: released(2, { policy, lists }),
  });
  const plain = proposing(policySaying("one"));
  expect(await dryRun("config publish 13", plain)).toContain(goesOn);
  expect.soft(await dryRun("config publish 13", { ...plain, unseen: 14 })).toContain("POLICY_BEHIND");
  expect(await dryRun("config publish 13 --force", { ...plain, unseen: 14 })).toContain(goesOn);
  expect(await dryRun("config publish 13", proposing(withPlan(policySaying("bad"))))).toContain("ROLLOUT_UNDECIDED");
});

test("a merge names what it does not take from the other list", async () => {
  const common = listOf([], [anna, bob, spare]);
  const ours = listOf([common], [anna, bob]);
  const merging = (theirs: typeof ours): Promise<string> => {
    const lists = [common, ours, theirs, listOf([ours, theirs], ours.authors, [])];
    return dryRun("config publish 13", { live: released(1, { lists: [common, ours] }), other: released(1, { lists }) });
  };
  const removed = await merging(listOf([common], [anna, spare]));
  expect(removed).toMatch(/warning: +bob \S+ stays, although the other list has removed/u);
  const added = await merging(listOf([common], [anna, bob, spare, eve], [anna, bob], 2));
  expect(added).toMatch(/warning: +eve \S+ is left out.*the other list needs 2 signatures/su);
  expect(removed + added).not.toMatch(/warning: +(anna|spare)/u);
  expect(await merging(listOf([common], [], [anna], 0))).toContain("authors stay on");
});

test("the count of machines that check signatures names a bolt that did not answer", async () => {
  const bolts = [{ bolt: west, name: "west-1", source: "missing", ageMs: null, version: null, why: "late" }] as const;
  const { out } = await runAt("authors", (verb) => {
    if (verb === "authors") return json({ type: "authors", isOn: true, signing: null });
    if (verb === "config-history") return json({ type: "policy-history", versions: [], older: 0 });
    return json({ type: "envoys", envoys: [], next: null, complete: false, vector: "", bolts });
  });
  expect(out).toMatch(/warning: +west-1 did not answer/u);
});

test("a signed abort asks for the base by its row, since concurrent versions share a number", async () => {
  const baseRow = "ab".repeat(32) as RowId;
  const asked: unknown[] = [];
  await runAt("rollout abort --dry-run", (verb, input) => {
    if (verb === "rollout-status") return json({ type: "rollout", rollout: { ...haltedRollout, baseRow } });
    if (verb !== "config-export") return json({ type: "refused", refusal: authorNeeded, row: null });
    asked.push((input as { version?: string }).version);
    return json({ type: "policy-export", version: 12, bytes: encodePolicy(released(2)), unseen: null });
  });
  expect(asked).toEqual([undefined, baseRow]);
});

test.each([
  ["halted", true],
  ["finished", false],
] as const)("the pin comes with a warning during a rollout, or else a freeze: %s", async (state, isWarned) => {
  const signing = encodeSigning(required(released(2).signing, "a release has no signing"));
  const voucher = { id: "ab".repeat(16), pattern: "*", count: 1, expiresMs: 1 };
  const freeze = { id: "ab", kind: "freeze", machines: "*", by: "ann", reason: "sale", untilMs: null } as const;
  const { err } = await runAt("envoys token create *", (verb) => {
    if (verb === "authors") return json({ type: "authors", isOn: true, signing });
    if (verb === "rollout-status") return json({ type: "rollout", rollout: { ...haltedRollout, state } });
    if (verb === "pauses") return json({ type: "pauses", pauses: isWarned ? [] : [freeze], more: 0 });
    if (verb === "token-create") return { answer: "voucher", voucher, doors: [], token: "text", dryRun: false };
    return json({ type: "refused", refusal: authorNeeded, row: null });
  });
  expect(err).toContain("--authors ");
  expect(err.includes("refuses version 11")).toBe(isWarned);
  expect(err.includes("a pin from before the freeze")).toBe(!isWarned);
  // There is no earlier pin if the rollout itself turns authors on.
  expect(err.includes("enroll the machine after the rollout has finished")).toBe(isWarned);
});
