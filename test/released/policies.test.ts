/** The policies that releases shipped and showed in their manuals, as their own code reads them and as today's does. */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStacksFolder } from "../../src/adapters/compiler/folder.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { decodePolicy, policyLevel } from "../../src/core/policy/codec.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { checkoutOf, lastRelease } from "./releases.ts";

const today = { readStacksFolder, decodePolicy, policyLevel, LivePolicy };

function releaseOf(commit: string, reader: string): { commit: string; checkout: string; released: typeof today } {
  const checkout = checkoutOf(commit);
  const load = (path: string): object => createRequire(import.meta.url)(join(checkout, ".build/src", path)) as object;
  const released = { ...load(reader), ...load("core/policy/codec.js"), ...load("core/policy/live.js") } as typeof today;
  return { commit, checkout, released };
}

const withoutBudgets = releaseOf("b6c7d85", "adapters/config/stacks-folder.js");
const releases = [withoutBudgets, releaseOf(lastRelease(), "adapters/compiler/folder.js")];

const hostnames = ["web1", "db1", "build1"].map((name) => `${name}.example.com` as Hostname);
const adminKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB admin";

function readBy(build: typeof today, folder: string): object {
  const read = build.readStacksFolder(folder);
  if (!read.ok) return read;
  const live = new build.LivePolicy(read.policy, 1, "");
  const catalogs = hostnames.map((hostname) => [live.fingerprintFor(hostname), live.levelFor(hostname)]);
  return { digest: sha256Hex(read.bytes), level: build.policyLevel(read.policy), catalogs };
}

test.each(releases)("SK-2 the policies of $commit keep their bytes, levels and catalogs", ({ checkout, released }) => {
  const examples = tempFolder();
  cpSync(join(checkout, "docs/examples"), examples, { recursive: true });
  const envoys = join(examples, "envoys.vgo");
  writeFileSync(envoys, readFileSync(envoys, "utf8").replace(/# admin_key: .*/u, `admin_key: ${adminKey}`));
  writeFileSync(join(examples, "rollout.vgo"), "waves: [{canaries: 1}, rest]\ntolerate: 0\n");
  const stacks = join(checkout, "scenarios/stacks");
  const others = readdirSync(stacks).filter((name) => !name.endsWith(".yaml"));
  for (const folder of [examples, ...others.map((name) => join(stacks, name))]) {
    const then = readBy(released, folder);
    expect(then, folder).toHaveProperty("digest");
    expect(readBy(today, folder), folder).toEqual(then);
  }
});

test.each(releases)("SK-2 so does each resource in the reference of $commit", ({ checkout, released }) => {
  const page = readFileSync(join(checkout, "docs/reference/resources.md"), "utf8");
  const blocks = page.match(/(?<=^```yaml\n).*?(?=^```)/gmsu) ?? [];
  expect(blocks.length).toBeGreaterThan(15);
  const folder = tempFolder();
  mkdirSync(join(folder, "configcrates"));
  writeFileSync(join(folder, "envoys.vgo"), '- {match: "*", crates: [a]}\n');
  for (const block of blocks) {
    // The examples refer to resources and files that they do not show.
    const alone = block
      .replaceAll(/^ *(?:edition|resources|notify|depends_on):.*\n/gmu, "")
      .replaceAll("source:", "content:");
    writeFileSync(join(folder, "configcrates/a.vgo"), `resources:\n${alone}`);
    const then = readBy(released, folder);
    expect(then, block).toHaveProperty("digest");
    expect(readBy(today, folder), block).toEqual(then);
  }
});

test("a plan without tolerate has budgets only if 0.2.0 has neither written nor read it", () => {
  const { released } = withoutBudgets;
  const folder = tempFolder();
  writeFileSync(join(folder, "envoys.vgo"), '- {match: "*"}\n');
  writeFileSync(join(folder, "rollout.vgo"), "waves: [{canaries: 1}, rest]\n");
  const passed = (writer: typeof today, reader: typeof today): unknown => {
    const read = writer.readStacksFolder(folder);
    return read.ok && reader.decodePolicy(read.bytes);
  };
  expect(passed(today, today)).toHaveProperty("plan.tolerate.hasBudgets", true);
  expect(passed(today, released)).toHaveProperty("plan.tolerate", { unit: "basisPoints", amount: 0 });
  expect(passed(released, today)).toHaveProperty("plan.tolerate", { unit: "machines", amount: 0 });
});
