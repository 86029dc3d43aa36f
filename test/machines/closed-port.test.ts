/** A bolt whose firewall was never opened, or is open to its machines alone. */
import { expect, test } from "vitest";
import { HostAgent, HostServer } from "../support/named-fleet.ts";
import { Lan } from "../support/named-hosts.ts";
import { startLicensed } from "../support/namespace-site.ts";

test("a closed port shows at the end of the join and at both ends, until a machine gets through", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const east = new HostServer(await lan.namedHost("east"), { spanner: {} });
  const west = new HostServer(await lan.namedHost("west"), { spanner: {} });
  const web = new HostAgent(lan.host("web"));
  west.host.drop("iifname != lo tcp dport 1530");
  await startLicensed([east, west], east.host.folder);
  east.cli("spanner", "init", "--yes");
  const joined = await west.ask(
    "spanner",
    "bolt",
    "join",
    "--code",
    east.cli("spanner", "bolt", "invite").trim(),
    "--yes",
  );
  expect(joined.code).toBe(0);
  expect(joined.err).toMatch(/Warning: east cannot dial this server at west.example.com:1530.*\n.*open TCP port 1530/u);

  const warned = async (server: HostServer): Promise<boolean> =>
    (await server.askStatus()).findings?.some(({ check }) => check === "port of west") === true;
  east.publish("one");
  expect(await web.enroll(west, east.token(west))).toMatchObject({ code: 0 });
  for (const server of [east, west]) {
    expect((await server.ask("spanner", "status")).out).toContain("open TCP port 1530");
    expect(await server.troubles()).toContainEqual(
      expect.objectContaining({ check: "port of west", result: "warning" }),
    );
  }
  expect(await east.troubles()).toContainEqual(expect.objectContaining({ check: "peer west", result: "failed" }));
  expect([(await east.ask("doctor")).code, (await west.ask("doctor")).code]).toEqual([1, 0]);

  west.host.dropNothing();
  west.host.drop(`ip saddr ${east.host.address} tcp dport 1530`);
  web.start();
  await expect.poll(() => web.says()).toBe("one");
  for (const server of [east, west]) await expect.poll(() => warned(server)).toBe(false);
  expect((await west.askStatus()).bolts.map(({ reachesThisBolt }) => reachesThisBolt)).toContain(false);
  await web.stop();
});
