/** What a bolt can get signed by `authors init`, and how far lists may run ahead of machines. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { encodePolicy, withPlan } from "../../../../src/core/policy/codec.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { anna, eve, firstList, listOf, policySaying, released, spare } from "../../../support/authors.ts";
import { envoyReport, json, runAt } from "../../../support/cli-world.ts";
import { haltedRollout } from "../../../support/sample-rollout.ts";
import { served } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

async function init(options: string, isOn: boolean, live: Policy): Promise<string> {
  const authors = json({ type: "authors", isOn, signing: null });
  const policy = json({ type: "policy-export", version: 1, bytes: encodePolicy(live), unseen: null });
  return (await runAt(`authors init ${options}`, (verb) => (verb === "authors" ? authors : policy))).err;
}

test.each([
  ["nobody", policySaying("evil")],
  ["strangers", released(1, { lists: [listOf([], [eve, spare], [eve])], by: [eve] })],
])("AU-19 new authors do not sign unread what %s signed", async (_, live) => {
  expect(await init("--anew --yes", true, live)).toContain("review it before signing");
});

test("AU-19 the first authors do not sign unread either", async () => {
  expect(await init("--yes", false, policySaying("evil"))).toContain("review it before signing");
});

test("AU-19 an unchanged folder vouches for its version of 0.6.0, which has no strict crates", async () => {
  const texts = {
    "envoys.vgo": '- {match: "*", crates: [app]}',
    "configcrates/app.vgo": 'resources: [{file: /a, content: "{{ envoy.address }}"}]',
  };
  const folder = tempFolder();
  mkdirSync(join(folder, "configcrates"));
  for (const [path, text] of Object.entries(texts)) writeFileSync(join(folder, path), text);
  const { policy } = served(texts);
  expect(policy.crates[0]?.isStrict).toBe(true);
  const old = { ...policy, crates: policy.crates.map(({ isStrict: _, ...crate }) => crate) };
  for (const live of [policy, old])
    expect(await init(`--yes --stacks ${folder}`, false, live)).not.toContain("review it before signing");
  expect(await init(`--yes --stacks ${folder}`, false, { ...old, sources: [] })).toContain("review it before signing");
});

test("AU-19 a bolt that denies its authors gets no successor of their list", async () => {
  expect(await init("--yes", false, released(1))).toContain("AUTHORS_ON");
});

test("a change of authors is refused that would drop the list which a machine holds", async () => {
  const lists = [firstList];
  while (lists.length < 64) lists.push(listOf(lists.slice(-1), [anna, spare]));
  const policy = json({ type: "policy-export", version: 1, bytes: encodePolicy(released(1, { lists })), unseen: null });
  const envoys = [envoyReport(1), envoyReport(2)];
  const agents = new Map(
    envoys.map(({ envoy }, at) => [envoy, { version: null, level: 4, authors: `${lists[at]?.hash ?? ""}:1` }]),
  );
  const page = json({ type: "envoys", envoys, agents, next: null, complete: true, vector: "", bolts: [] });
  const { err } = await runAt("authors off --yes", (verb) => (verb === "envoys" ? page : policy));
  expect(err).toMatch(/AUTHORS_INVALID.*63 changes.*\(web-1.east.example.com\)/u);
});

test.each([
  ["init", withPlan(policySaying("bad"))],
  ["off --force", released(1, { policy: withPlan(policySaying("bad")) })],
])("authors %s does not start a halted version again", async (command, live) => {
  const policy = json({ type: "policy-export", version: 12, bytes: encodePolicy(live), unseen: null });
  const { code, err } = await runAt(`authors ${command} --yes`, (verb) => {
    if (verb === "authors") return json({ type: "authors", isOn: false, signing: null });
    return verb === "rollout-status" ? json({ type: "rollout", rollout: haltedRollout }) : policy;
  });
  expect(`${code} ${err}`).toMatch(/^6 .*ROLLOUT_UNDECIDED.*version 12/su);
});
