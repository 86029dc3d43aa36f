/** What a machine still does, and says, when its facts fail an assertion. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { sampleFacts } from "../../../../src/core/policy/facts.ts";
import type { Catalog } from "../../../../src/core/policy/live.ts";
import type { GuardOrder } from "../../../../src/core/agent/machine.ts";
import { runCatalog } from "../../../../src/programs/agent/catalog-run.ts";
import { served } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function catalogOf(more: object): Catalog {
  const crate = JSON.stringify({ resources: [{ file: "/a", content: "" }], ...more });
  return required(served({ "configcrates/app.vgo": crate }).catalogFor("web1" as Hostname), "no line matches");
}

function runner(root: string) {
  const stateFolder = tempFolder();
  const machine = { root, hostname: "web1", stateFolder, refreshesFile: join(stateFolder, "refreshes") };
  const usual = { facts: sampleFacts, version: 1, dryRun: false, shutdown: null, cancel: null, defer: () => undefined };
  return (catalog: Catalog, guard: GuardOrder | null) =>
    runCatalog(machine, { ...usual, trigger: "push", catalog, guard });
}

const that = "envoy.major > 20";

test("a guard takes a version back although the one before fails an assertion", async () => {
  const root = tempFolder();
  const run = runner(root);
  const before = catalogOf({ assert: [{ that, message: "Too old." }] });
  await run(catalogOf({}), { type: "keep", key: "k", before });
  expect(existsSync(join(root, "a"))).toBe(true);
  expect((await run(before, { type: "undo", key: "k", isOwnCatalog: true })).error).toContain("ASSERTION_FAILED");
  expect(existsSync(join(root, "a"))).toBe(false);
});

test("a private key in the message is hidden", async () => {
  const key = `-----BEGIN PRIVATE KEY-----\n${"Ab1".repeat(20)}\n-----END PRIVATE KEY-----`;
  const catalog = catalogOf({ variables: { key }, assert: [{ that, message: "{{ key }}" }] });
  expect((await runner(tempFolder())(catalog, null)).error).toContain("applied: (private key)");
});
