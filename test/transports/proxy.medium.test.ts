/** Agents and the REST client behind an HTTP proxy, over real TLS on loopback. Only the proxy knows `bolt.invalid`. */
import { execFileSync } from "node:child_process";
import { existsSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { pipeline, type Duplex } from "node:stream";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { proxyForBolt } from "../../src/adapters/os/proxy-fallback.ts";
import { environmentSettings, machineSettings } from "../../src/adapters/os/proxy-settings.ts";
import { proxyFunction } from "../../src/programs/admin-api/bootstrap/bootstrap-proxy.ts";
import { AdminClient, type ClientRefused } from "../../src/programs/admin-api/client.ts";
import { AgentConnections } from "../../transports/grpc/agent-connections.ts";
import { AgentPort, TestAgent, checkIn } from "../support/agent-port.ts";
import { listening } from "../support/file-server.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { newSigner, newTls } from "../support/peer-ends.ts";
import { tempFolder } from "../support/temp-folder.ts";

interface Bolt {
  readonly port: number;
  /** "served", or why not. */
  readonly ask: (host: string) => Promise<string>;
}

const ignore = (): void => undefined;

/** `expected` replaces what the agent knows of the bolt. */
async function forAgents(expected = {}): Promise<Bolt> {
  const { endpoint: direct, port } = await AgentPort.open({ self: newSigner() });
  const { tls } = new TestAgent(1);
  const ask = async (host: string): Promise<string> => {
    const lines = new AgentConnections({
      tls,
      proxySettings: () => environmentSettings,
      connectMs: waitTimeoutMs,
      onPush: ignore,
      onLost: ignore,
    });
    const endpoint = { ...direct, ...expected, addresses: [`${host}:${port.port}`] };
    const outcome = await lines.send({
      endpoint,
      method: "CheckIn",
      bytes: checkIn(),
      timeoutMs: waitTimeoutMs,
      isToOwner: true,
    });
    lines.close();
    return outcome.ok ? "served" : outcome.detail;
  };
  return { port: port.port, ask };
}

async function forRest(): Promise<Bolt> {
  const { certPem: cert, keyPem: key, pin } = await newTls();
  const address = await listening(createSecureServer({ cert, key }, (_, response) => response.end("served")));
  const port = Number(address.split(":")[1]);
  const ask = (host: string): Promise<string> =>
    new AdminClient({ server: `https://${host}:${port}`, trust: { pin }, token: "t", timeoutMs: waitTimeoutMs })
      .get("/")
      .catch(({ refusal }: ClientRefused) => JSON.stringify(refusal));
  return { port, ask };
}

/** Starts a proxy and sets `https_proxy`. Returns the targets and credentials that it gets. */
async function useProxy(answer: (socket: Duplex) => unknown, account = "me:secret@"): Promise<string[]> {
  const seen: string[] = [];
  const proxy = createServer().on("connect", ({ url = "", headers }, socket) => {
    seen.push(`${url} ${Buffer.from(headers["proxy-authorization"]?.slice(6) ?? "", "base64").toString()}`);
    answer(socket.on("error", ignore).on("end", () => socket.end()));
  });
  vi.stubEnv("https_proxy", `http://${account}${await listening(proxy)}`);
  return seen;
}

function leadingTo({ port }: Bolt): (socket: Duplex) => void {
  return (socket) => {
    socket.write("HTTP/1.0 200 OK\r\n\r\n");
    pipeline(socket, connect(port, "127.0.0.1"), socket, ignore);
  };
}

beforeEach(() => {
  for (const name of ["https_proxy", "HTTPS_PROXY", "no_proxy", "NO_PROXY"]) vi.stubEnv(name, undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
});

test("an agent that the proxy leads to another server says that the bolt is unproven", async () => {
  const stranger = await forAgents({ bolt: newSigner().id, tlsPin: "ab".repeat(32) });
  await useProxy(leadingTo(stranger));
  expect(await stranger.ask("127.0.0.2")).toMatch(/BOLT_UNPROVEN.*through the proxy.*without the proxy/u);
});

describe.each([
  ["an agent", forAgents],
  ["vigocli", forRest],
])("%s", (_, open) => {
  // The bolt does not listen at this address, so only a proxy can lead to it.
  const elsewhere = "127.0.0.2";

  test.for(["a%40b:1%2F%23%40%C3%A4", "a@b:1/#@ä"])("leaves the name to the proxy, as %s", async (account) => {
    const bolt = await open();
    const seen = await useProxy(leadingTo(bolt), `${account}@`);
    expect(await bolt.ask("bolt.invalid")).toBe("served");
    expect(seen).toEqual([`bolt.invalid:${bolt.port} a@b:1/#@ä`]);
    vi.stubEnv("NO_PROXY", "127.0.0.0/8");
    expect(await bolt.ask("127.0.0.1")).toBe("served");
    expect(seen.length).toBe(1);
  });

  test.for([
    ["HTTP/1.1 407 secret\r\n\r\n", "407: it refuses the user or password"],
    ["HTTP/1.1 403 No\r\n\r\n", "403: it forbids"],
    ["HTTP/1.1 503 No\r\n\r\n", "503: it cannot reach"],
    ["HTTP/1.1 200 OK\r\n\r\n", "through the proxy"],
    ["SSH-2.0\r\n", "speaks no HTTP"],
    ["", "connection closed"],
  ] as const)("passes a proxy that says %j, or else names it", async ([answer, cause]) => {
    const bolt = await open();
    await useProxy((socket) => socket.end(answer));
    expect(await bolt.ask("127.0.0.1")).toBe("served");
    const said = await bolt.ask(elsewhere);
    expect(said).toContain(cause);
    expect(said).toContain("the proxy 127.0.0.1:");
    expect(said).not.toContain("secret");
  });

  test("passes a proxy of another kind", async () => {
    const bolt = await open();
    vi.stubEnv("https_proxy", "socks5://me:secret@localhost");
    expect(await bolt.ask("127.0.0.1")).toBe("served");
    expect(await bolt.ask(elsewhere)).toContain("the proxy of this machine is not an http or https URL");
  });

  test("takes no other key from a proxy", async () => {
    const bolt = await open();
    await useProxy(leadingTo(await forRest()));
    expect(await bolt.ask("127.0.0.1")).toBe("served");
    await useProxy(leadingTo(await open()));
    expect(await bolt.ask(elsewhere)).toMatch(/(?:pinned|BOLT_UNPROVEN).*the proxy 127/u);
  });

  test.for(["", "HTTP/1.1 200 OK\r\n\r\n"])(
    "waits once for a proxy that hangs after %j, and hangs up",
    async (answer) => {
      const bolt = await open();
      const closed = vi.fn<() => void>();
      const seen = await useProxy((socket) => socket.resume().on("close", closed).write(answer));
      expect(await bolt.ask("127.0.0.1")).toBe("served");
      expect(await bolt.ask("127.0.0.1")).toBe("served");
      expect(seen.length).toBe(1);
      await vi.waitFor(() => expect(closed).toHaveBeenCalled(), waitTimeoutMs / 2);
    },
  );
});

test("a proxy on another machine is not asked for a bolt on this one", () => {
  vi.stubEnv("https_proxy", "proxy.invalid:3128");
  const proxies = ["localhost", "[::1]", "bolt"].map((host) =>
    proxyForBolt(new URL(`https://${host}`), environmentSettings),
  );
  expect(proxies).toEqual([null, null, "http://proxy.invalid:3128"]);
});

test("the agent reads what the bootstrap line keeps, after its environment and before /etc/environment", () => {
  const kept = join(tempFolder(), "vigo/proxy.env");
  const keep = (env: Record<string, string>): unknown =>
    execFileSync("sh", ["-euc", `${proxyFunction}keep_proxy "$0"`, kept], {
      env: { PATH: process.env["PATH"], ...env },
    });
  keep({});
  keep({ all_proxy: "socks5://all:1080" });
  expect(existsSync(kept)).toBe(false);
  keep({ ALL_PROXY: "all:3128" });
  expect(machineSettings([kept])("all_proxy")).toBe("all:3128");
  const proxy = `http://a\\n:$x"'%40#@proxy:3128`;
  keep({ HTTPS_PROXY: proxy });
  writeFileSync(`${kept}.typed`, "\uFEFFexport NO_PROXY = 'a, b' # ours\r\nhttps_proxy=other\r\n");
  const settings = machineSettings([kept, `${kept}.typed`]);
  expect(settings("https_proxy")).toEqual(proxy);
  expect(settings("no_proxy")).toBe("a, b");
  expect(statSync(kept).mode & 0o777).toEqual(0o600);
  vi.stubEnv("https_proxy", "");
  expect(settings("https_proxy")).toBe("");
});
