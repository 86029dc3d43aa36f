/** `vigosim explain`, as the compiled program. */
import { expect, test } from "vitest";
import { explanations, explanationText, overviewText } from "../../sim/cli/explanations.ts";
import { limitations } from "../../sim/invariants/limitations/all.ts";
import { oracleTable } from "../../sim/invariants/oracle-table.ts";
import { vigosim } from "../support/run-vigosim.ts";

const words = ["expect", "bug", "strict", "limitation", "misread", "storage", "differs"];

test("the command that a verdict prints explains its limitation", async () => {
  const verdict = await vigosim(["run", "scenarios/limits/a-machine-stays-ahead.yaml"]);
  const [, command = ""] = /More: vigosim (explain machine-ahead)$/mu.exec(verdict.stdout) ?? [];
  const { code, stdout } = await vigosim(command.split(" "));
  expect(code).toBe(0);
  expect(stdout.replaceAll("\n", " ")).toContain(limitations["machine-ahead"].explanation);
  expect(stdout).toContain("show it: policy of machines\n");
  expect(stdout).toContain("I17 policies-converge, P3 policy-applied");
});

test("an oracle is found by its id in either case or by its name, and lists its exceptions", async () => {
  for (const id of ["I17", "i17", "policies-converge"])
    expect(JSON.parse((await vigosim(["explain", id, "-o", "jsonl"])).stdout)).toMatchObject({
      kind: "oracle",
      id: "I17",
      limitations: ["version-out-of-reach", "machine-ahead", "both-disks-lost"],
    });
});

test("without an id, text and JSON list every limitation and oracle", async () => {
  const ids = [...Object.keys(limitations), ...Object.keys(oracleTable), ...words];
  const text = await vigosim(["explain"]);
  expect(Array.from(text.stdout.matchAll(/^ {2}(\S+)/gmu), ([, id]) => id)).toEqual(ids);
  expect(JSON.parse((await vigosim(["explain", "-o", "json"])).stdout)).toMatchObject({
    limitations: Object.keys(limitations).map((id) => ({ id })),
    oracles: [...Object.keys(oracleTable), ...words].map((id) => ({ id })),
  });
});

test("ids can be pasted as a verdict prints them, and several are explained in turn", async () => {
  const pasted = await vigosim(["explain", " I17 policies-converge:", "-o", "json"]);
  expect(JSON.parse(pasted.stdout)).toMatchObject({ limitations: [], oracles: [{ id: "I17" }] });
  const several = await vigosim(["explain", "push-lost,", "bug"]);
  expect(several.stdout).toMatch(/^push-lost: .*\n\nbug: This oracle expects that no assertion/su);
  expect(JSON.parse((await vigosim(["explain", "push-lost", "bug", "-o", "json"])).stdout)).toMatchObject({
    limitations: [{ id: "push-lost" }],
    oracles: [{ id: "bug" }],
  });
});

test.each([50, 80])("all texts fit a terminal of %i columns, and no command is broken", (columns) => {
  const all = explanations();
  const texts = [overviewText(all, columns), ...all.map((one) => explanationText(one, all, columns))];
  const lines = texts.join("").split("\n");
  expect(lines.filter((line) => line.length > columns || line.split("`").length % 2 === 0)).toEqual([]);
});

test.each([
  ["push-lots", "Did you mean push-lost?"],
  ["push-lost nothing", 'Value: "nothing"'],
  [" ", "Next: vigosim explain, which lists them all"],
  ["Addresses", "Did you mean all-addresses-changed?"],
  ["__proto__", "Next: vigosim explain, which lists them all"],
])("the unknown id %s is refused with advice", async (id, advice) => {
  const { code, stdout, stderr } = await vigosim(["explain", id]);
  expect([code, stdout]).toEqual([2, ""]);
  expect(stderr).toMatch(/^EXPLANATION_UNKNOWN: /u);
  expect(stderr).toContain(advice);
});
