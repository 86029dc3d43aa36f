/** Who the caller is behind a reverse proxy, and what a badly set up proxy is told. */
import { Agent } from "node:https";
import { expect, onTestFinished, test } from "vitest";
import { readServerConfig } from "../../../../../src/adapters/config/server-config.ts";
import type { IpRange } from "../../../../../src/adapters/yaml/ip-address.ts";
import { TrustedProxies } from "../../../../../src/programs/admin-api/http/trusted-proxies.ts";
import { askerOf, own, serveWeb, token } from "../../../../support/web-server.ts";

function rangesOf(list: string): readonly IpRange[] {
  const read = readServerConfig(`server: {trusted_proxies: [${list}]}`, null, { hostname: "east", folder: "/" });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.config.trustedProxies;
}

const session = "/api/v1/web/session";
const from = (address: string): Record<string, string> => ({ ...own, "x-forwarded-for": address });

test.each([
  ["10.0.0.5", "192.0.2.1", "192.0.2.1"],
  ["::ffff:10.0.0.5", "192.0.2.1:4711", "192.0.2.1"],
  ["fd00::1", "[2001:DB8::1]:4711", "2001:db8::1"],
  ["10.0.0.5", "192.0.2.66, 10.0.0.7, 192.0.2.1,10.0.0.6", "192.0.2.1"],
  ["10.0.0.16", "192.0.2.1", "10.0.0.16"],
  ["10.0.0.5", "192.0.2.66, unknown", "10.0.0.5"],
  ["10.0.0.5", "", "10.0.0.5"],
])("AM-103 when %s forwards for '%s', the caller is %s", (peer, header, caller) => {
  expect(new TrustedProxies(rangesOf("10.0.0.0/28, 'fd00::1'")).callerOf(peer, header)).toBe(caller);
});

test.each(["proxy.example.com", "10.0.0.5:443", "10.0.0.0/33", "10.0.0.0/", "0.0.0.0/0", "::/0"])(
  "%s is refused as a trusted proxy",
  (text) => expect(() => rangesOf(`'${text}'`)).toThrow("for example 10.0.0.5"),
);

test.each([
  ["127.0.0.1", "192.0.2.1"],
  ["10.0.0.5", "127.0.0.1"],
])("AM-103 with %s trusted, the audit log and the count of wrong tokens have %s", async (proxy, address) => {
  const wrong: string[] = [];
  const server = await serveWeb(undefined, {
    trustedProxies: rangesOf(proxy),
    onWrongToken: (one) => void wrong.push(one),
  });
  for (const ask of [server.ask, askerOf(await server.openPages())]) {
    await ask("POST", session, from("192.0.2.1"), { token });
    await ask("POST", session, from("192.0.2.1"), { token: "wrong" });
  }
  expect(server.entries).toMatchObject([{ actor: { address } }, { actor: { address } }]);
  expect(wrong).toEqual([address, address]);
  expect((await server.ask("GET", "/metrics", from("local"))).status).toBe(401);
});

test("AC-9 one caller behind a proxy gets only its share of the connections", async () => {
  const { port } = await serveWeb(undefined, { trustedProxies: rangesOf("127.0.0.1"), connectionsMax: 8 });
  const served: boolean[] = [];
  for (const caller of [1, 1, 1, 1, 1, 2]) {
    const agent = new Agent({ keepAlive: true });
    onTestFinished(() => agent.destroy());
    served.push((await askerOf(port, agent)("GET", "/healthz", from(`192.0.2.${caller}`)).catch(() => null)) !== null);
  }
  expect(served).toEqual([true, true, true, true, false, true]);
});

test.each(["127.0.0.1:8443", "upstream"])("a proxy that changes Host to %s is told the remedy", async (host) => {
  const { ask } = await serveWeb();
  const { status, body } = await ask("POST", session, { ...own, host, origin: "https://east.example.com" }, { token });
  expect(status).toBe(403);
  for (const part of [host, "proxy_set_header Host $http_host"]) expect(body).toContain(part);
});
