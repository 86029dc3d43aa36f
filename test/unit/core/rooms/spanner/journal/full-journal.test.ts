/** A journal that drops an old entry for each new one. */
import { expect, onTestFinished, test } from "vitest";
import { journalLimits } from "../../../../../../src/core/protocol/journal.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { askSim } from "../../../../../support/sim-fleet.ts";

test("a full journal is intact while its newest entries wait for the standby", () => {
  const verdict = playLines([
    "name: full journal",
    "bolts: {count: 3, tier1: 5s, each: {b1: {peers: {standby: b2, sync: one}}}}",
    "settle: 60s",
    "steps: [{at: 0s, do: found, on: b1}, {at: 1s, do: admit, bolts: [b2, b3], by: b1}]",
  ]);
  const { kept } = journalLimits;
  onTestFinished(() => void Object.assign(journalLimits, { kept }));
  Object.assign(journalLimits, { kept: 3 });
  const { world } = verdict.run;
  askSim(verdict, "b1", { type: "journal-record", draft: { kind: "event", verb: "noted", detail: "" } });
  verdict.run.bolt("b2").crash(false);
  world.run(world.loop.nowUs + 60_000_000);
  expect(askSim(verdict, "b3", { type: "journal-verify", bolt: "b1", sinceMs: null })).toMatchObject({
    journals: [{ state: "intact", breaks: [] }],
  });
});
