/** `--wait` without waves, when machines go offline instead of reporting the version. */
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import { ephemeralName } from "../../../../src/core/pattern/ephemeral.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import type { EnvoyReport } from "../../../../src/core/protocol/envoys.ts";
import { policySaying } from "../../../../sim/scenario/publish.ts";
import { envoyReport, envoysAnswer, json, runAt, statusAnswer, west } from "../../../support/cli-world.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { RolloutHarness } from "../../../support/rollout-harness.ts";

test("PO-126 a wait names the machines that a version has cut off, also when it is repeated, and none that was off", async () => {
  const fleet = new RolloutHarness({ east: ["cut", "well", "off", "unlucky"] });
  const api = new HarnessApi(fleet.harness, fleet.bolt("east"));
  const publish = async (): Promise<string> => {
    const pause = async (): Promise<boolean> => (fleet.pass(1), true);
    const { code, err } = await api.cli("config publish --yes --force --wait", "owner", { pause });
    return `${code} ${err}`;
  };
  fleet.machine("off").isOn = false;
  fleet.pass(10);
  fleet.machine("cut").does = () => "dies";
  fleet.machine("unlucky").isOn = false;
  api.stacks = encodePolicy(policySaying("a firewall"));
  const first = await publish();
  expect(first).toMatch(/^3 .*MACHINES_SILENT/su);
  expect(first).toContain(`2 machines fell silent without reporting it: ${hostOf("cut")}, ${hostOf("unlucky")}.`);
  expect(await publish()).toContain(`1 machine fell silent without reporting it: ${hostOf("cut")}.`);
  Object.assign(fleet.machine("cut"), { isOn: true, does: () => "well" });
  fleet.pass(1);
  expect(await publish()).toMatch(/^0 .*Offline machines get this version/su);
});

const ephemeral = { hostname: ephemeralName("00000001-{id}.example.com", envoyReport(1).envoy) as Hostname };
const moving = { from: west, fromName: "west-1", sinceMs: null };

test.each<[string, number, Partial<EnvoyReport>, { signedOff?: number; looks?: number }]>([
  ["moves", 0, { moving }, {}],
  ["never arrives", 3, { moving: { ...moving, isOverdue: true } }, {}],
  ["is killed", 3, ephemeral, {}],
  ["signs off and is kept", 0, ephemeral, { signedOff: 1 }],
  ["signs off and is forgotten", 0, ephemeral, { looks: 1 }],
])(
  "PO-126 a wait for a machine that %s exits with %i",
  async (_, wanted, over, { signedOff = 0, looks = Infinity }) => {
    const told = { version: 12, row: null, tree: "ab", isNew: true, unseen: null, dryRun: false, changes: [], more: 0 };
    let pauses = 0;
    const { code } = await runAt(
      "config publish --wait --yes",
      (verb, input) => {
        if (verb === "config-publish") return json({ type: "published", ...told });
        if (verb === "status") return statusAnswer({ signedOff: { "east-1": signedOff } });
        if (verb === "config-history") return json({ type: "policy-history", versions: [], older: 0 });
        if (verb !== "envoys") return json({ type: "policy-status", live: null, bolts: [], complete: true });
        const reachability = pauses === 0 ? "online" : "offline";
        const isListed = (input as { reachability?: string }).reachability === reachability && pauses <= looks;
        return envoysAnswer(isListed ? [envoyReport(1, { policyState: "pending", reachability, ...over })] : []);
      },
      { pause: async () => ++pauses < 10 },
    );
    expect(code).toBe(wanted);
  },
);
