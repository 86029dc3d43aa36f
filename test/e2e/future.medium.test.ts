/** What a real server has made while its time was ahead, once an operator trusts its clock. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { requestClockTrust } from "../../src/adapters/os/clock-trust.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { order, Pair } from "../support/pair.ts";
import { cli } from "../support/run-program.ts";
import { openDatabaseAt } from "../support/store-disks.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const hourMs = 3_600_000;

/** Its time is 100 hours ahead at the next start. */
async function stopInFuture(server: TrialServer): Promise<void> {
  await server.end();
  const { store, close } = await openDatabaseAt(join(server.dataDir, "db", "vigo.db"));
  const floor = { type: "setting", name: "wall-floor", value: String(Date.now() + 100 * hourMs) } as const;
  expect(await new Promise((resolve) => store.commit([floor], resolve))).toBeNull();
  await close();
}

test("BO-17 --trust-clock names and revokes the tokens of the future, and renews such a freeze", async () => {
  const { fleet, primary: server } = await Pair.prepare();
  await fleet.start("one");
  await order(server, "auth token create earlier --role viewer");
  await stopInFuture(server);
  await fleet.start("one");
  await order(server, "auth token create contractor --role owner --ttl 1h");
  await tokenOf(server, "*");
  await order(server, "config freeze --for 1h --reason sale --yes");
  const states = async (): Promise<unknown> => ({
    access: expectAnswer(await server.ask("auth-token-list", {}), "auth-tokens").tokens.map(({ state }) => state),
    revoked: expectAnswer(await server.ask("token-list", {}), "vouchers").vouchers.map(({ isRevoked }) => isRevoked),
    hours: expectAnswer(await server.ask("pauses", {}), "pauses").pauses.map(({ untilMs }) =>
      Math.round(((untilMs ?? 0) - Date.now()) / hourMs),
    ),
  });
  const named =
    /access token contractor: gets revoked\n {2}enrollment token \w+ for \*: gets revoked\n {2}freeze of \*/u;
  const trust = ["license", "update", "--trust-clock"];
  expect((await cli(server, [...trust, "--dry-run"])).err).toMatch(named);
  expect(await states()).toEqual({ access: ["active", "active", "active"], revoked: [false], hours: [101] });
  const { code, err } = await cli(server, [...trust, "--yes"]);
  expect([code, err]).toEqual([0, expect.stringMatching(named)]);
  await server.end("SIGKILL");
  await fleet.start("one");
  expect(await states()).toEqual({ access: ["active", "active", "revoked"], revoked: [true], hours: [1] });
});

test("BO-17 a request to trust the clock that is left over at a start revokes access tokens too", async () => {
  const { fleet, primary: server } = await Pair.prepare();
  await fleet.start("one");
  await stopInFuture(server);
  await fleet.start("one");
  await order(server, "auth token create contractor --role owner --ttl 1h");
  await server.end();
  requestClockTrust(server.dataDir);
  await fleet.start("one");
  const { tokens } = expectAnswer(await server.ask("auth-token-list", {}), "auth-tokens");
  expect(tokens.at(-1)).toMatchObject({ name: "contractor", state: "revoked" });
});

test("BO-17 --trust-clock exits with 3 while a bolt lacks the revocation of an enrollment token", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], interval: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  await fleet.server("west").end();
  await stopInFuture(east);
  await fleet.start("east");
  await tokenOf(east, "*");
  const { code, out, err } = await cli(east, ["license", "update", "--trust-clock", "--yes", "-o", "json"]);
  expect([code, err]).toEqual([3, expect.stringMatching(/west cannot be reached.* The token may still work there/u)]);
  expect(JSON.parse(out)).toMatchObject({ madeInFuture: [{ kind: "envoy-token" }], unconfirmed: [{ name: "west" }] });
});
