/** What a bolt can get signed by `authors init`. */
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { eve, listOf, policySaying, released, spare } from "../../../support/authors.ts";
import { json, runAt } from "../../../support/cli-world.ts";

async function init(options: string, isOn: boolean, live: Policy): Promise<string> {
  const authors = json({ type: "authors", isOn, signing: null });
  const policy = json({ type: "policy-export", version: 1, bytes: encodePolicy(live), unseen: null });
  return (await runAt(`authors init ${options}`, (verb) => (verb === "authors" ? authors : policy))).err;
}

test.each([
  ["nobody", policySaying("evil")],
  ["strangers", released(1, { lists: [listOf([], [eve, spare], [eve])], by: [eve] })],
])("AU-19 new authors do not sign unread what %s signed", async (_, live) => {
  expect(await init("--anew --yes", true, live)).toContain("not signed unread");
});

test("AU-19 the first authors do not sign unread either", async () => {
  expect(await init("--yes", false, policySaying("evil"))).toContain("not signed unread");
});

test("AU-19 a bolt that denies its authors gets no successor of their list", async () => {
  expect(await init("--yes", false, released(1))).toContain("AUTHORS_ON");
});
