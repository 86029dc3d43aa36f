/** Watches on the disk. */
import { expect, test } from "vitest";
import { savedState } from "../../../../../../src/core/rooms/policy/rollouts/disk.ts";
import { storedPart } from "../../../../../../src/core/rooms/policy/rollouts/stored-watch.ts";

const plain = {
  envoy: "a".repeat(64),
  hostname: "web1",
  given: "f2",
  shown: "f1",
  before: "well",
  isHealthy: false,
  past: {},
};
const other = { ...plain, envoy: "b".repeat(64) };
const stateOf = (page: string) => savedState(new Map([["rollout-watches:0", page]]));

test.each([
  { isHealthy: true, past: { hasReached: true, hasRunWell: true, hasBaked: true, retry: "spent" } },
  { past: { spells: 2, isFailing: true, isInDoubt: true, isRefusing: true, retry: "granted" }, resumesUsed: 1 },
  { trouble: "restarting", harmedBy: "f2", hurtBy: "c".repeat(64), isPassedOver: true, isNewcomer: true },
  { before: "failing", baseline: { failed: ["file /a"], isDrifting: false }, past: { hasLeftWell: true } },
])("a watch of 0.3.0 is stored again under the same names: %j", (fields) => {
  const stored = { ...plain, ...fields };
  expect(Array.from(stateOf(JSON.stringify([stored])).watches.values(), storedPart)).toEqual([stored]);
});

test.each([
  { envoy: 7 },
  { trouble: "silent" },
  { past: { spells: -1 } },
  { isHealthy: true },
  { isHealthy: true, past: { hasBaked: true, isFailing: true } },
  { isLost: true },
])("WV-130 a watch with %j counts as forgotten, and its neighbor is kept", (fields) => {
  const { watches, hasUnreadWatch } = stateOf(JSON.stringify([{ ...plain, ...fields }, other]));
  expect([[...watches.keys()], hasUnreadWatch]).toEqual([[other.envoy], true]);
});

test.each(["[{", "{}", "[null]"])("WV-130 so does the page %s", (page) => {
  expect(stateOf(page).hasUnreadWatch).toBe(true);
});
