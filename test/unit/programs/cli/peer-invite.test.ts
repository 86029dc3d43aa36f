/** The first `peer invite` ends the enrollment tokens, and says so before it does. */
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import type { CliHost } from "../../../../src/programs/cli/host.ts";
import { json, runAt, standingBy, statusAnswer } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const standby = { name: "west-1", bolt: null, state: "unknown" } as const;
const primary = statusAnswer({
  mode: "standalone",
  genesis: null,
  pair: { ...standingBy.pair, standby, primaries: [] },
});
const noSpanner = json({
  type: "refused",
  row: null,
  refusal: { code: "NOT_IN_SPANNER_MODE", message: "There is none." },
});

/** What is said, asked and ordered, in order. `reply` is null without a terminal. */
async function stepsOf(line: string, reply: boolean | null): Promise<string[]> {
  const steps: string[] = [];
  const host: Partial<CliHost> = {
    canConfirm: reply !== null,
    err: (text) => {
      if (/tokens become invalid/u.test(text)) steps.push("said");
    },
    confirm: async () => {
      steps.push("asked");
      return reply === true;
    },
  };
  await runAt(
    line,
    (verb) => {
      if (verb === "init") steps.push("ordered");
      return verb === "status" ? primary : noSpanner;
    },
    host,
  );
  return steps;
}

test.each([
  ["peer invite", null, ["said", "ordered"]],
  ["peer invite", true, ["said", "asked", "ordered"]],
  ["peer invite", false, ["said", "asked"]],
  ["peer invite --yes", false, ["said", "ordered"]],
])("CL-3 %s, with the reply %s", async (line, reply, steps) => {
  expect(await stepsOf(line, reply)).toEqual(steps);
});

test("one file for both the invite and the recovery key is refused before the pair begins", async () => {
  const folder = tempFolder();
  expect(await stepsOf(`peer invite --out ${folder}/a --recovery-out ${folder}/./a`, null)).toEqual([]);
  expect(readdirSync(folder)).toEqual([]);
});
