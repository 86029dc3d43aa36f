/** An option that is given twice counts both values, or is refused. */
import { expect, test } from "vitest";
import { runAt, statusAnswer } from "../../../support/cli-world.ts";

test.each([
  "config freeze --reason closing --yes --pattern db* --pattern web*",
  "envoys push --pattern db* --pattern web*",
  "envoys upgrade --yes --pattern db* --pattern web*",
  "envoys remove --yes --hostname db* --hostname web*",
  "runs list --envoy db1 --envoy web1",
  "runs failing --resource a --resource b",
  "audit log --actor alice --actor bob",
  "audit log --kind order --kind event",
  "events --verb joined --verb left",
])("%s is refused before anything is asked", async (line) => {
  const { code, err, asked } = await runAt(line, () => statusAnswer());
  expect([code, asked, err]).toEqual([2, [], expect.stringContaining("only once")]);
});

test.each([
  ["--status failed --status failed,degraded", { status: "failed,degraded" }],
  ["--fact release=12 --fact system=debian", { fact: "release=12 system=debian" }],
  ["--bolt east --bolt east", { bolt: "east" }],
  ["-o json -o name --bolt east", { bolt: "east" }],
])("envoys count %s loses no value", async (options, input) => {
  expect((await runAt(`envoys count ${options}`, () => statusAnswer())).asked).toMatchObject([{ input }]);
});
