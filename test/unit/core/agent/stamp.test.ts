/** The stamp of the version that an agent was last given. */
import { expect, test } from "vitest";
import { Work } from "../../../../src/core/agent/work.ts";
import { catalog, same } from "../../../support/agent-harness.ts";

const given = { ...same, type: "policy", version: 1, catalog: catalog("a") } as const;

function stamped(): Work {
  const work = new Work({ work: null, unfinished: 0, isOnce: false }, 0);
  work.onServed({ ...given, mark: "01" });
  return work;
}

test("PO-103 a new stamp is saved also when the catalog stays, and the same one is not saved again", () => {
  const work = stamped();
  expect(work.onServed({ ...same, mark: "02" })).toMatchObject([{ type: "save-work", work: { mark: "02" } }]);
  expect(work.onServed({ ...same, mark: "02" })).toEqual([]);
  expect(new Work({ work: work.saved(), unfinished: 0, isOnce: false }, 0).stamp()).toBe("02");
});

test("without a stamp in the reply, the agent keeps its own until it is given another catalog", () => {
  const work = stamped();
  work.onServed(same);
  expect(work.stamp()).toBe("01");
  work.onServed({ ...given, catalog: catalog("b") });
  expect(work.stamp()).toBe("");
});

test("the stamp of a policy that the agent refuses is not taken", () => {
  const work = stamped();
  work.onServed({ ...given, catalog: { fingerprint: "b".repeat(32), bytes: Uint8Array.of(255) }, mark: "02" });
  work.onServed({ ...same, mark: "03", checked: { refused: { version: 2, why: "not signed" } } });
  expect(work.stamp()).toBe("01");
});
