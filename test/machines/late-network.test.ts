/** Servers whose name server or interface goes away and comes back. */
import { expect, test } from "vitest";
import { HostAgent, HostServer } from "../support/named-fleet.ts";
import { Lan } from "../support/named-hosts.ts";
import { foundSpanner } from "../support/namespace-site.ts";

test("a server keeps its name while DNS is late, and takes a new one from a slow resolver", async () => {
  const lan = new Lan();
  const first = await lan.nameServer();
  const second = await lan.nameServer();
  const host = lan.host("east");
  const web = lan.host("web");
  host.resolveBy([first], "search example.com", "options timeout:1 attempts:1");
  await lan.record(host.fullName, host.address);
  const east = new HostServer(host);
  const scrape = (name: string): string => web.sh(`curl -fs --cacert ${east.folder}/data/tls/ca https://${name}:8443/`);
  await east.up();

  first.drop("udp dport 53");
  await east.restart();
  first.dropNothing();
  expect(east.log()).toContain("so the server keeps its last one");
  expect(scrape(host.fullName)).not.toContain("HOST_REFUSED");
  expect(await new HostAgent(web).enroll(east)).toMatchObject({ code: 0 });

  await lan.record("east.example.net", host.address);
  web.resolveBy([second]);
  host.resolveBy([first, second], "search example.net", "options timeout:4");
  first.drop("udp dport 53");
  await east.restart();
  expect(scrape("east.example.net")).not.toContain("HOST_REFUSED");
});

test("bolts hear each other by multicast again after an interface is made anew", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const east = new HostServer(await lan.namedHost("east"), { spanner: {} });
  const west = new HostServer(await lan.namedHost("west"), { spanner: { transport: { interface: "eth0" } } });
  await foundSpanner([east, west], east.host.folder);
  for (const { host, process } of [east, west]) {
    // A server that happens to look during the gap would notice that its address is gone.
    process?.kill("SIGSTOP");
    lan.network.remake(host);
    await expect.poll(() => host.sh("ip link show eth0")).toContain("state UP");
    process?.kill("SIGCONT");
  }
  for (const { host } of [east, west])
    await expect.poll(() => host.sh("ip maddress show eth0")).toContain("224.0.0.45");
  for (const server of [east, west]) {
    const heardBy = async () => (await server.askStatus()).bolts.find(({ name }) => name !== server.name)?.heardBy;
    await expect.poll(heardBy).toBe("multicast");
  }
});
