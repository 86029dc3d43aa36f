/** The oracles of slow lines object to the bugs of sim/mutants/lines.yaml, without the help of any `expect`. */
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shippedFolder, topFolder } from "../../../../sim/host/files.ts";
import { buildMutant } from "../../../../sim/mutants/build.ts";
import { readCatalog } from "../../../../sim/mutants/catalog.ts";
import { withSwitches } from "../../../../sim/mutants/switches.ts";
import type { playLines } from "../../../support/play-lines.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { longTest } from "../../../support/timeouts.ts";

const root = topFolder();

const cases = [
  ["standby-is-asked-file-by-file", "distant-standby", "P2 refuses a publish for its standby, which is reachable"],
  ["fetch-starts-over", "break-in-a-transfer", "P3 a file crosses a line more than once; files/data to b2"],
  ["no-patience-after-a-break", "machines-wait-for-their-bolt", "P3 a machine fetches a file across a line in place"],
  ["slow-part-fails-its-file", "crowded-site", "P3 a run fails for a file that the line can carry"],
  ["only-whole-messages-are-life", "narrow-line", "P10 closes its link to b1 as silent"],
  ["only-whole-messages-are-life", "narrow-line", "P3 still lacks a file that the line can carry"],
] as const;

test("SM-9 an oracle objects to each bug of a slow line", longTest, async () => {
  const { mutants, problems } = readCatalog(join(root, "sim/mutants/lines.yaml"), root);
  expect(problems).toEqual([]);
  const file = join(tempFolder(), "switched.cjs");
  writeFileSync(file, await buildMutant(root, "test/support/play-lines.ts", withSwitches(root, mutants)));
  const switched = createRequire(file)(file) as { playLines: typeof playLines };
  for (const [bug, scenario, finding] of cases) {
    Object.assign(globalThis, { plantedBugs: new Set([bug]) });
    const { violations } = switched.playLines([
      readFileSync(join(shippedFolder(), `regions/${scenario}.yaml`), "utf8"),
    ]);
    expect.soft(violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n"), bug).toContain(finding);
  }
});
