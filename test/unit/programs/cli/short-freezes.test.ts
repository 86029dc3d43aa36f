/** A freeze whose pattern is the short name of a machine. */
import { expect, test } from "vitest";
import { hostOf } from "../../../support/harness-agents.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { RolloutHarness } from "../../../support/rollout-harness.ts";

function site(...names: string[]): { fleet: RolloutHarness; cli: (line: string) => Promise<string> } {
  const fleet = new RolloutHarness({ east: [], west: names });
  const api = new HarnessApi(fleet.harness, fleet.bolt("east"));
  const cli = async (line: string): Promise<string> => {
    const { code, out, err } = await api.cli(line);
    return `${code} ${out}${err}`;
  };
  return { fleet, cli };
}

test("a short name freezes its machine alone, is found in the audit log, and ends the freeze", async () => {
  const { fleet, cli } = site("db1", "db1-old", "db10");
  const said = await cli("config freeze --pattern DB1 --reason closing --yes");
  expect(said).toContain(`Frozen: ${hostOf("db1")}.`);
  expect(said).toContain("matches 1 machine");
  fleet.publish("east", "new", null);
  fleet.pass(2);
  expect(fleet.holding("old")).toEqual(["db1"]);
  expect(await cli(`audit log --envoy ${hostOf("db1")}`)).toContain("config-freeze");
  expect(await cli("config unfreeze db --yes")).toContain("PAUSE_UNKNOWN");
  expect(await cli("config unfreeze db1 --yes")).toMatch(/^0 .*Ended 1/su);
});

test("a short name of several machines is refused, and one of none is stored with a warning", async () => {
  const { cli } = site("db1.north", "db1.south");
  expect(await cli("config freeze --pattern db1 --reason closing --yes")).toMatch(/ENVOY_AMBIGUOUS.*'db1\.\*'/su);
  expect(await cli("config freeze --pattern db2 --reason closing --yes")).toMatch(/^0 .*matches no machine/su);
});
