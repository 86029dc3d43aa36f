/** A run of a catalog that this build does not know how to read. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCatalog } from "../../../../src/programs/agent/catalog-run.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("a policy of a newer build touches nothing, and upgrading is advised", async () => {
  const root = tempFolder();
  const machine = { root, hostname: "web1.example.com", stateFolder: root, refreshesFile: join(root, "owed") };
  const catalog = { fingerprint: "0".repeat(32), bytes: Uint8Array.of(1, 99) };
  const alone = { shutdown: null, cancel: null, defer: () => undefined };
  const order = { catalog, version: 1, trigger: "policy", dryRun: false, ...alone } as const;
  const { counts, error } = await runCatalog(machine, order);
  expect(counts).toEqual({ ok: 0, changed: 0, failed: 0, skipped: 0 });
  expect(error).toMatch(/^POLICY_UNREADABLE: This vigo cannot read its policy .*unknown kind.*; upgrade it\.$/u);
});
