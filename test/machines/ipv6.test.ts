/** Servers and machines on hosts with IPv4, IPv6 or both, which find each other through a real name server. */
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { localSocketPath } from "../../src/programs/admin-api/http/local-socket.ts";
import { HostAgent, HostServer, onBothFamilies } from "../support/named-fleet.ts";
import { Lan, type Host } from "../support/named-hosts.ts";
import { foundSpanner } from "../support/namespace-site.ts";
import { tempFolder } from "../support/temp-folder.ts";

async function ipv6Warning(server: HostServer): Promise<string> {
  const found = (await server.troubles()).find(({ check }) => check === "IPv6");
  return found === undefined ? "" : `${found.result}: ${found.says}. ${found.next}`;
}

test(":PORT takes only IPv4, and doctor warns while the server's name has an IPv6 address of its host", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const host = await lan.namedHost("east", "both");
  const east = new HostServer(host, { server: { web_listen: "127.0.0.1:443" } });
  await east.up();
  expect(host.sh("ss -Hltn | awk '{print $4}' | sort | xargs")).toBe("0.0.0.0:1530 0.0.0.0:8443 127.0.0.1:443");
  const warning = await ipv6Warning(east);
  expect(warning).toMatch(/^warning: east\.example\.com has .* at \[2001:db8::2\]:1530, \[2001:db8::2\]:8443\. /u);
  expect(warning).toContain('server.grpc_listen: "[::]:1530" and server.api_listen: "[::]:8443"');
  expect((await east.ask("doctor")).code).toBe(0);

  await lan.record(host.fullName, host.address, "2001:db8::99");
  expect(await ipv6Warning(east)).toBe("");
  host.addHosts(`2001:DB8:0::2 ${host.fullName}`);
  east.configure({ server: { ...onBothFamilies, web_listen: ":443" } });
  expect(await ipv6Warning(east)).toContain("[2001:db8::2]:1530");
  await east.restart();
  expect(await ipv6Warning(east)).toMatch(/connections at \[2001:db8::2\]:443\. .*web_listen/u);
});

test("a bolt on [::] links to one that has only IPv4, and serves a machine that has only IPv6", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const east = new HostServer(await lan.namedHost("east", "both"), { server: onBothFamilies, spanner: {} });
  const west = new HostServer(await lan.namedHost("west"), { spanner: {} });
  east.host.sh("echo 1 > /proc/sys/net/ipv6/bindv6only");
  west.host.drop("tcp dport 1530");
  await foundSpanner([east, west], east.host.folder);
  await expect.poll(() => west.isLinkedTo(east)).toBe(true);
  east.publish("one");
  const web = new HostAgent(lan.host("web", "ipv6"));
  expect(await web.enroll(east)).toMatchObject({ code: 0 });
  web.start();
  await expect.poll(() => web.says()).toBe("one");
  expect(await ipv6Warning(east)).toBe("");
});

test("an IPv4 caller of [::] is shown and trusted by its IPv4 address", async () => {
  const lan = new Lan();
  await lan.nameServer();
  const host = await lan.namedHost("east", "both");
  const proxy = lan.host("proxy");
  const other = lan.host("other");
  const east = new HostServer(host, { server: { ...onBothFamilies, trusted_proxies: [proxy.address] } });
  await east.up();
  const secret = east.cli("auth", "token", "create", "alice", "--role", "viewer").trim();
  const shownAfter = (from: Host, forwardedFor = ""): string => {
    const headers = `-H 'Authorization: Bearer ${secret}' -H 'X-Forwarded-For: ${forwardedFor}'`;
    from.sh(`curl -fsk ${headers} https://${host.fullName}:8443/api/v1/spanner/status`);
    return east.cli("auth", "token", "list", "-o", "json");
  };
  expect(shownAfter(proxy, "192.0.2.7")).toContain('"192.0.2.7"');
  expect(shownAfter(other, "192.0.2.7")).toContain(`"${other.address}"`);
  expect(shownAfter(proxy)).toContain(`"${proxy.address}"`);

  const first = new HostAgent(proxy);
  const copy = new HostAgent(other);
  expect((await copy.ask("enroll", "--token", east.token(), "--hostname", "wrong.example.net")).code).not.toBe(0);
  expect(JSON.stringify((await east.askStatus()).refusedEnrollments)).toContain(`"${other.address}`);
  await first.enroll(east);
  other.sh(`cp -a ${first.root}/. ${copy.root}`);
  for (const agent of [first, copy]) agent.start();
  await expect.poll(() => east.log()).toMatch(/"older":"10\.77\.0\.\d:\d+","newer":"10\.77\.0\.\d:\d+"/u);
  expect(east.log()).not.toContain("::ffff:");
});

test("a server on [::] starts after IPv6 was disabled, and vigocli finds it without its local socket", async () => {
  const host = new Lan().host("east", "both");
  host.addOwnName();
  host.sh("echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6");
  const east = new HostServer(host, { server: onBothFamilies });
  await east.up();
  host.sh(`curl -fsk https://${host.address}:8443/healthz`);
  rmSync(localSocketPath(join(east.folder, "data")));
  expect(await east.troubles()).toEqual([]);
  expect(await east.ask("--server", "127.0.0.1:8443", "license", "fingerprint")).toMatchObject({ code: 0 });
});

test("the image's entrypoint gives IPv6 to a new server without settings, and to no other", () => {
  const settingsAfter = (before: string, command = "vigosrv"): string => {
    const cwd = tempFolder();
    const text = readFileSync("src/packaging/image/entrypoint", "utf8")
      .replaceAll("/srv/vigo", cwd)
      .replaceAll("/etc/vigo/server.yaml", "mounted.yaml")
      .replace('exec "$@"', "");
    const script = `ip link set lo up; start() { sh -c "$0" sh ${command}; }; ${before}; start; cat server.yaml || true`;
    return execFileSync("unshare", ["--net", "sh", "-ec", script, text], { cwd, stdio: "pipe" }).toString();
  };
  expect(parse(settingsAfter("true"))).toEqual({ server: { grpc_listen: "[::]:1530", api_listen: "[::]:8443" } });
  expect(settingsAfter("echo own > server.yaml")).toBe("own\n");
  expect(settingsAfter("start; echo own > server.yaml; touch mounted.yaml")).toBe("own\n");
  expect(settingsAfter("true", "vigocli")).toBe("");
  const others = ["mkdir secrets", "chmod g+w .", "export VIGO_CONFIG_FILE=other", "start; touch mounted.yaml"];
  for (const before of [...others, "echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6"])
    expect(settingsAfter(before), before).toBe("");
});
