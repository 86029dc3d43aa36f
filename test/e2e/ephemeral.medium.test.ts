/** Ephemeral machines as an operator handles them, with a real server, real agents and vigocli. */
import { expect, test } from "vitest";
import { expectRefused, vigocli } from "../support/run-program.ts";
import { TrialAgent, metricOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"], interval: "1s", multicast: "off", checkin: "1s" });

test("EP-104 a machine that has left is shut out by its name, and the others with their token", async () => {
  const east = server("east");
  const envoys = (...args: string[]) => vigocli(east, ["envoys", ...args]);
  const made = await envoys("token", "create", "{id}.web.east.example.com", "-o", "json");
  const { token, voucher } = JSON.parse(made.out) as { token: string; voucher: { id: string; pattern: string } };
  const gone = new TrialAgent("unused");
  const staying = new TrialAgent("unused");
  for (const agent of [gone, staying]) expect(await agent.vigo("enroll", "--token", token)).toMatchObject({ code: 0 });
  const name = gone.status().hostname ?? "";
  expect(await gone.vigo("leave")).toMatchObject({ code: 0 });
  await expect.poll(() => metricOf(east, 'vigo_notes_total{what="envoy-forgotten"}')).toBe(1);

  expectRefused(await envoys("remove", name.split(".")[0] ?? "", "--yes"), "ENVOY_UNKNOWN", 2);
  expect(await envoys("remove", name, "--yes", "-o", "json")).toMatchObject({ code: 0 });
  expect((await gone.vigo("run", "--once")).err).toContain("ENVOY_REMOVED");

  expect(await envoys("token", "revoke", voucher.id, "--machines", "--dry-run")).toMatchObject({ code: 0 });
  expect(await staying.vigo("run", "--once")).toMatchObject({ code: 0 });
  const revoked = await envoys("token", "revoke", voucher.id, "--machines", "--yes", "-o", "json");
  expect(JSON.parse(revoked.out)).toMatchObject({ ban: { name: voucher.pattern, missing: [] } });
  expect((await staying.vigo("run", "--once")).err).toContain("ENVOY_REMOVED");
  expect(east.log()).toContain(name);
});
