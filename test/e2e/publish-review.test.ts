/** What the review of a folder finds reaches whoever validates or publishes it. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { cli } from "../support/run-program.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });

test("a warning has its place in the file, is in tables and JSON, and stops no publish", async () => {
  const east = server("east");
  const stacks = writeTrialStacks(east.dataDir);
  const run = (line: string): ReturnType<typeof cli> => cli(east, line.split(" "));
  expect(JSON.parse((await run("config publish --yes -o json")).out)).not.toHaveProperty("warnings");

  const guarded = "  - {command: fill, run: touch db, unless: '[[ -s db ]]'}\n";
  appendFileSync(join(stacks, "configcrates", "welcome.vgo"), guarded);
  const warning: unknown = expect.stringMatching(/welcome\.vgo:\d+:\d+ resources\[\d+\]\.unless: .*bash/u);
  expect(await run(`config validate ${stacks}`)).toMatchObject({ code: 0, err: warning });
  expect(await run("config publish --dry-run")).toMatchObject({ code: 0, out: warning });
  for (const line of [`config validate ${stacks}`, "config publish --yes"]) {
    const { code, out } = await run(`${line} -o json`);
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ warnings: [warning] });
  }
});
