/** What vigocli says on the way from a halt back to a good version, with the answers of real bolts. */
import { expect, test } from "vitest";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import { json, runAt } from "../../../support/cli-world.ts";
import { planOf, RolloutHarness } from "../../../support/rollout-harness.ts";

async function shown(command: string, answer: AdminAnswer): Promise<string> {
  const { out, err } = await runAt(command, () => json(answer));
  return out + err;
}

function halted(detail = "it is down"): RolloutHarness {
  const fleet = new RolloutHarness({ west: ["a", "b"], east: ["c"] });
  fleet.machine("a").detail = detail;
  fleet.machine("a").does = (says) => (says === "bad" ? "fails" : "well");
  fleet.publish("west", "bad", planOf("a"), { stacks: "checked" });
  fleet.pass(1);
  return fleet;
}

function aborted(): RolloutHarness {
  const fleet = halted();
  const answer = fleet.bolt("west").execute({ type: "rollout-abort", comment: "", dryRun: false });
  expect(answer).not.toHaveProperty("setbacks");
  fleet.pass(1);
  return fleet;
}

test("the plan of --staged is not called a file", async () => {
  const fleet = new RolloutHarness({ west: ["a"] });
  const added = await shown("config publish --yes", fleet.publish("west", "new", null, { staging: "staged" }));
  const removed = await shown("config publish --dry-run", fleet.publish("west", "new", null, { dryRun: true }));
  const diff = await shown("config diff 2", fleet.bolt("west").execute({ type: "config-diff", version: "2" }));
  for (const text of [added, diff]) expect(text).toMatch(/plan: +the default waves of --staged/u);
  expect(removed).toMatch(/plan: +the waves of the previous version/u);
  expect(added + removed + diff).not.toContain("rollout.vgo");
});

test("every bolt says that a machine has taken the version back, once it has", async () => {
  const fleet = halted();
  const status = (at: string) => shown("rollout status", { type: "rollout", rollout: fleet.status(at) });
  for (const at of ["west", "east"]) expect(await status(at)).not.toMatch(/taken|reverted/u);
  fleet.machine("a").takeBack(fleet.machine("b").fingerprint, 1);
  fleet.harness.run(120_000);
  for (const at of ["west", "east"]) expect(await status(at)).toMatch(/^a\S* has already reverted version 2/mu);
});

test("the log of a service does not run into the command that the halt suggests", async () => {
  const rollout = halted("SERVICE_FAILED: It ended.; next: journalctl -u web\nbad port").status("west");
  expect(await shown("rollout status", { type: "rollout", rollout })).toContain("-u web; output: bad port");
});

test("the history marks an aborted version, and a rollback to it warns", async () => {
  const east = aborted().bolt("east");
  const history = await shown("config history", east.execute({ type: "config-history" }));
  expect(history).toMatch(/kept +old\n.* kept, halted, withdrawn +bad\n.* live +back/u);
  const planned = east.execute({ type: "config-rollback", version: "2", comment: "", dryRun: true });
  expect(await shown("config rollback 2 --dry-run", planned)).toMatch(/warning: +Version 2 .* rollout was halted/u);
});

test("the refusal of withdrawn changes says what to do with good ones", async () => {
  const text = await shown("config publish --yes", aborted().publish("west", "bad", null, { stacks: "checked" }));
  expect(text).toContain("To publish them anyway, add --force (which keeps the waves of a rollout, if any)");
  expect(text).not.toContain("back to version");
});

test("an agent that has yet to check in is not called old", async () => {
  const answer = new RolloutHarness({ west: [] }).publish("west", "new", null);
  const behind = { bolts: [], machines: [], unheard: [hostOf("a")], more: false, unknown: [] };
  const text = await shown("config publish --yes", answer.type === "published" ? { ...answer, behind } : answer);
  expect(text).toMatch(/agent version not known yet: +a/u);
});
