/** Servers and machines on hosts with IPv4, IPv6 or both, which find each other through a real name server. */
import { expect, test } from "vitest";
import { HostAgent, HostServer, onBothFamilies } from "../support/named-fleet.ts";
import { Lan } from "../support/named-hosts.ts";
import { foundSpanner } from "../support/namespace-site.ts";

test("a bolt on [::] links to one that has only IPv4, and serves a machine that has only IPv6", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const east = new HostServer(await lan.namedHost("east", "both"), { server: onBothFamilies, spanner: {} });
  const west = new HostServer(await lan.namedHost("west"), { spanner: {} });
  await foundSpanner([east, west], east.host.folder);
  await expect.poll(() => west.isLinkedTo(east)).toBe(true);
  east.publish("one");
  const web = new HostAgent(lan.host("web", "ipv6"));
  expect(await web.enroll(east)).toMatchObject({ code: 0 });
  web.start();
  await expect.poll(() => web.says()).toBe("one");
  await web.stop();
});
