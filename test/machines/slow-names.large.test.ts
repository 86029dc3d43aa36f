/** Servers and machines behind name servers that are slow, fail or say nothing. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { HostAgent, HostServer } from "../support/named-fleet.ts";
import { Lan, type Host } from "../support/named-hosts.ts";
import { foundSpanner } from "../support/namespace-site.ts";
import { programs } from "../support/run-program.ts";
import { longTest } from "../support/timeouts.ts";

/** Runs a script of Node on a host, and waits for its first output. */
async function serveOn(host: Host, script: string): Promise<void> {
  const [first, ...words] = host.entrance;
  const child = spawn(first, [...words, process.execPath, "-e", script]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
}

const servfail = `const socket = dgram.createSocket("udp4").bind(53, () => console.log("ready"));
  socket.on("message", (query, from) => socket.send(query.fill(0x81, 2, 3).fill(0x82, 3, 4), from.port, from.address));`;

const proxyTo = (ip: string): string => `http.createServer().listen(3128, () => console.log("ready"))
  .on("connect", (_, near) => {
    const far = net.connect(1530, "${ip}", () => near.write("HTTP/1.1 200 OK\\r\\n\\r\\n", () => near.pipe(far).pipe(near)));
    for (const end of [near, far]) end.on("error", () => undefined);
  });`;

test("TR-119 where each look-up takes ten seconds, all programs get through", longTest, async () => {
  const lan = new Lan();
  const servers = [await lan.nameServer(), await lan.nameServer()];
  const east = new HostServer(await lan.namedHost("east"), { spanner: {} });
  const west = new HostServer(await lan.namedHost("west"), { spanner: {} });
  const web = new HostAgent(lan.host("web"));
  const proxy = await lan.namedHost("proxy");
  for (const host of [east.host, west.host, web.host]) host.resolveBy(servers, "options timeout:10");
  servers[0]?.drop("udp dport 53");
  await foundSpanner([east, west], east.host.folder);
  await Promise.all([east.restart(), west.restart()]);
  await expect.poll(() => west.isLinkedTo(east)).toBe(true);
  expect((await east.troubles()).filter(({ check }) => check.endsWith(" west"))).toEqual([]);
  east.publish("one");
  expect(await web.enroll(east)).toMatchObject({ code: 0 });
  expect(await web.ask("run", "--once")).toMatchObject({ code: 0 });

  await serveOn(proxy, proxyTo(east.host.address));
  east.host.drop(`ip saddr ${web.host.address}`);
  east.publish("two");
  const through = ["env", "https_proxy=http://proxy.example.com:3128", "no_proxy=", "NO_PROXY=", process.execPath];
  expect(await web.host.run(...through, programs.vigo, "run", "--once", "--root", web.root)).toMatchObject({ code: 0 });
  expect(web.says()).toBe("two");
});

test("a name server that answers SERVFAIL is passed over, and named if it is the only one", longTest, async () => {
  const lan = new Lan();
  const good = await lan.nameServer();
  const broken = lan.host("broken");
  await serveOn(broken, servfail);
  const east = new HostServer(await lan.namedHost("east"));
  await east.up();
  east.publish("one");
  const web = new HostAgent(lan.host("web"));
  web.host.resolveBy([broken, good]);
  expect(await web.enroll(east)).toMatchObject({ code: 0 });
  web.host.resolveBy([broken]);
  await web.ask("run", "--once");
  expect((await web.ask("status")).out).toContain("east.example.com:1530: host name not found: DNS fails");
});

test("TR-120 dead names do not keep a bolt from a peer in /etc/hosts", longTest, async () => {
  const lan = new Lan();
  const dns = await lan.nameServer();
  const bolt = async (name: string): Promise<HostServer> => new HostServer(await lan.namedHost(name), { spanner: {} });
  const east = await bolt("east");
  const west = await bolt("west");
  const others = [await bolt("north"), await bolt("south")];
  await foundSpanner([east, west, ...others], east.host.folder);
  for (const one of [east, ...others]) await one.down();
  // Each look-up now outlasts the test, and west cannot dial east.
  east.host.resolveBy([dns], "options timeout:30 attempts:5", `nameserver ${dns.ipv6}`);
  east.host.addHosts(`${west.host.address} listed.example.com`);
  east.host.drop("tcp dport 1530");
  dns.drop("udp dport 53");
  await east.up();
  await expect.poll(() => east.host.sh("ss -Hun dport = :53").split("\n").length).toBeGreaterThanOrEqual(2);
  east.cli("spanner", "bolt", "repoint", "west", "--address", "listed.example.com:1530", "--yes");
  await expect.poll(() => east.isLinkedTo(west)).toBe(true);
});
