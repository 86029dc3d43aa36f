/** A bolt that starts before its default route is there. It takes a minute, for which the group has to be silent. */
import { expect, test } from "vitest";
import { HostServer } from "../support/named-fleet.ts";
import { Lan } from "../support/named-hosts.ts";
import { foundSpanner } from "../support/namespace-site.ts";

test("multicast follows a default route that comes later", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const east = new HostServer(await lan.namedHost("east"), { spanner: {} });
  const west = new HostServer(await lan.namedHost("west"), { spanner: {} });
  west.host.sh(`ip link add docker0 up type veth peer name container; ip link set container up
    ip address add 172.17.0.1/16 dev docker0; ip route replace default dev docker0`);
  await foundSpanner([east, west], east.host.folder);
  const heardBy = async () => (await west.askStatus()).bolts.find(({ name }) => name === "east")?.heardBy;
  expect(west.host.sh("ip maddress show docker0")).toContain("224.0.0.45");
  expect(await heardBy()).not.toBe("multicast");
  west.host.sh("ip route replace default dev eth0");
  await expect.poll(heardBy, { interval: 3_000 }).toBe("multicast");
});
