/** Servers and machines whose names have bad addresses, or whose name server fails. */
import { expect, test } from "vitest";
import { HostAgent, HostServer, onBothFamilies } from "../support/named-fleet.ts";
import { Lan } from "../support/named-hosts.ts";
import { foundSpanner } from "../support/namespace-site.ts";

test("TR-121 an agent without the server's search domain names each cause at the full name", async () => {
  const lan = new Lan();
  const dns = await lan.nameServer();
  const east = new HostServer(await lan.namedHost("east"));
  await east.up();
  east.publish("one");
  const web = new HostAgent(lan.host("web"));
  expect(await web.enroll(east)).toMatchObject({ code: 0 });
  const says = async (cause: string): Promise<void> => {
    await web.ask("run", "--once");
    expect((await web.ask("status")).out).toContain(`east.example.com:1530: ${cause}\n`);
  };
  east.host.drop("tcp dport 1530");
  await says("no answer in time");
  east.host.dropNothing();
  web.host.drop("meta length gt 700");
  await says("it takes the connection, then TLS hangs, as when large packets are lost: look at the MTU");
  web.host.dropNothing();
  await east.down();
  await says("connection refused: nothing listens on this port");
  await lan.record(east.host.fullName);
  await says("host name not found");
  web.host.resolveBy([dns], "options timeout:1 attempts:1");
  dns.drop("udp dport 53");
  await says("host name not found: DNS fails or does not answer");
});

test("TR-119 a join, a link and a machine get past a dropped family and another server at the first addresses", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const east = new HostServer(await lan.namedHost("east", "both"), { server: onBothFamilies, spanner: {} });
  const west = new HostServer(await lan.namedHost("west", "both"), { spanner: {} });
  const stale = new HostServer(await lan.namedHost("stale"));
  const web = new HostAgent(lan.host("web", "both"));
  await stale.up();
  east.host.drop("iifname != lo meta nfproto ipv6 meta l4proto tcp");
  west.host.drop(`ip saddr ${east.host.address} tcp dport 1530`);
  for (const host of [west.host, web.host])
    host.addHosts(...[east.host.ipv6, stale.host.address, east.host.address].map((ip) => `${ip} east.example.com`));
  await foundSpanner([east, west], east.host.folder);
  await expect.poll(() => west.isLinkedTo(east)).toBe(true);
  east.publish("one");
  expect(await web.enroll(east)).toMatchObject({ code: 0 });
  expect(await web.ask("run", "--once")).toMatchObject({ code: 0 });
  expect(web.says()).toBe("one");
});
