/** `server promote`: what it says about versions of the policy that the standby may lack. */
import { expect, test } from "vitest";
import { json, runAt, standingBy, statusAnswer, west } from "../../../support/cli-world.ts";

test.each([
  ["none", true],
  ["one", false],
] as const)("with a copy of sync %s, later versions on machines are mentioned: %s", async (sync, isMentioned) => {
  const copy = {
    primary: west,
    whole: { position: 7, upToMs: 1, sync },
    isSeeding: false,
    bytes: 1,
    problem: null,
    ageMs: 0,
  };
  const primaries = standingBy.pair.primaries.map((one) => ({ ...one, copy }));
  const policy = { version: 3, row: null, tree: "ab".repeat(32) };
  const status = statusAnswer({ ...standingBy, policy, pair: { ...standingBy.pair, primaries } });
  const promoted = json({ type: "promoted", target: west, row: null, dryRun: true });
  const { code, out } = await runAt("server promote --dry-run", (verb) => (verb === "promote" ? promoted : status));
  expect(code).toBe(0);
  expect(
    /policy: +version 3 is served here\. Machines that got a later version from server \S+ keep it/u.test(out),
  ).toBe(isMentioned);
});
