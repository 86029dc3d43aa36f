/** The software that agents report to their bolt. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../../../../src/core/bolt/bolt.ts";
import type { CheckIn, Software } from "../../../../../../../src/core/fleet-model/agent.ts";
import { recordedText } from "../../../../../../../src/core/wire/recorded.ts";
import { checkIn, hostOf, withoutStatements } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { local } from "../../../../../../support/sim-fleet.ts";
import { envoyOf } from "../../../../../../support/toy-signatures.ts";

function known(bolt: HarnessBolt, name: string): Software | undefined {
  const answer = bolt.execute({ type: "envoy-show", envoy: hostOf(name), readPreference: local });
  if (answer.type !== "envoy") throw new Error(answer.type);
  return answer.agent;
}
const runs = (version: string | null, level: number): Partial<CheckIn> => ({ software: { version, level } });

test("the last check-in counts, the first one too, and nothing of it is on disk", () => {
  const bolt = new Harness("north").bolt("north");
  checkIn(bolt, "web1", runs("0.3.0", 2));
  checkIn(bolt, "web2", runs(null, 1));
  expect(known(bolt, "web1")).toEqual({ version: "0.3.0", level: 2 });
  expect(known(bolt, "web2")).toEqual({ version: null, level: 1 });
  checkIn(bolt, "web1", { ...runs("0.4.0", 3), ...withoutStatements });
  expect(known(bolt, "web1")).toEqual({ version: "0.4.0", level: 3 });
  // An older version was installed again.
  checkIn(bolt, "web1", { ...runs(null, 1), ...withoutStatements });
  expect(known(bolt, "web1")).toEqual({ version: null, level: 1 });
  bolt.restart();
  expect(known(bolt, "web1")).toBeUndefined();
  checkIn(bolt, "web1", { ...runs("0.4.0", 3), ...withoutStatements });
  expect(known(bolt, "web1")).toEqual({ version: "0.4.0", level: 3 });
  expect(known(bolt, "web2")).toBeUndefined();
});

test("BO-6 a bolt restored from its image knows it as before", () => {
  const bolt = new Harness("north").bolt("north");
  checkIn(bolt, "web1", runs("0.3.0", 2));
  const restored = Bolt.restore(bolt.machine.image());
  expect(restored.served.get(envoyOf("web1"))?.software).toEqual({ version: "0.3.0", level: 2 });
});

test("check-ins that name no software leave none in the recorded state", () => {
  const bolt = new Harness("north").bolt("north");
  checkIn(bolt, "web1");
  checkIn(bolt, "web1", withoutStatements);
  const { envoys } = JSON.parse(recordedText(bolt.machine.image().rooms.envoys.served)) as {
    envoys: readonly object[];
  };
  const fields = ["envoy", "health", "isOffline", "isPushed", "seenMs", "seenAt", "cadence", "dueAt", "lastPush"];
  expect(envoys.map((one) => Object.keys(one))).toEqual([[...fields, "isAskedForFacts", "facts", "hasSignedOff"]]);
});
