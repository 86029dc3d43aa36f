/** Inventories by command and by URL, and finding a machine by its address. Ansible and Prometheus are in test/e2e. */
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packFacts } from "../../../../src/core/fleet-model/packed-facts.ts";
import { sampleFacts, type Facts } from "../../../../src/core/policy/facts.ts";
import { AdminClient } from "../../../../src/programs/admin-api/client.ts";
import { crateGroup } from "../../../../src/programs/admin-api/inventory/formats.ts";
import { checkIn } from "../../../support/harness-agents.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { Harness } from "../../../support/harness.ts";
import { envoyReport } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { serveWeb, tokenFor } from "../../../support/web-server.ts";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";

/** The bolt east with the machines web0, web1 and so on. The other bolts were never heard. */
function eastWith(machines: readonly Partial<Facts>[], ...others: string[]): HarnessApi {
  const harness = new Harness("east", ...others);
  const east = harness.bolt("east");
  for (const [at, facts] of machines.entries())
    checkIn(east, `web${at}`, {
      software: { level: 6, version: "0.3.0" },
      facts: packFacts({ ...sampleFacts, ...facts }),
    });
  return new HarnessApi(harness, east);
}

const targetsIn = (text: string): string[] =>
  (JSON.parse(text) as { targets: string[] }[]).flatMap(({ targets }) => targets);

test.each([
  [{ address: "192.168.1.7", addresses: "172.17.0.1 192.168.1.7" }, "192.168.1.7:9100"],
  [{ address: "2001:db8::7" }, "[2001:db8::7]:9100"],
  [{ address: "unknown", addresses: "10.0.0.7" }, "10.0.0.7:9100"],
  [{ address: "unknown", addresses: "172.17.0.1 192.168.1.7" }, "web0.example.com:9100"],
  ...["127.0.0.1", "169.254.0.9", "0::1", "::ffff:7f00:1", "2130706433", "bad.cafe"].map(
    (address): [Partial<Facts>, string] => [{ address }, "web0.example.com:9100"],
  ),
])("the target of a machine with %j is %s", async (facts, target) => {
  expect(targetsIn((await eastWith([facts]).cli("envoys inventory prometheus", "viewer")).out)).toEqual([target]);
});

test("filters and options apply, and an inventory without machines is valid", async () => {
  const api = eastWith([{}, { release: "13" }]);
  const some = await api.cli("envoys inventory prometheus --fact release=13 --connect hostname --port 80 -o json");
  expect(targetsIn(some.out)).toEqual(["web1.example.com:80"]);
  const none = await api.cli("envoys inventory ansible --crate nginx -o json");
  expect([JSON.parse(none.out), none.err]).toMatchObject([{ all: { hosts: {} } }, expect.stringContaining("empty")]);
  for (const wrong of ["--port 0", "--port 80x", "-o yaml", `--out ${tempFolder()}`])
    expect(await api.cli(`envoys inventory ansible ${wrong}`)).toMatchObject({ code: 2, out: "" });
});

test("no two crates share a group", () => {
  const longer = (names: string[]): string[] =>
    names.flatMap((name) => ["", "h", "u", "-", "_"].map((end) => name + end));
  const crates = [...new Set(longer(longer(longer(longer(longer(["a"]))))))];
  expect(new Set(crates.map(crateGroup).filter((name) => /^\w+$/u.test(name))).size).toBe(crates.length);
});

test("FA-107 without the list of a bolt the file stays, unless a partial inventory will do", async () => {
  const api = eastWith([{}], "west");
  const file = join(tempFolder(), "targets.json");
  writeFileSync(file, "[]", { mode: 0o600 });
  const refused = await api.cli(`envoys inventory prometheus --out ${file}`);
  expect(refused.code).toBe(3);
  expect(refused.err).toEqual(expect.stringContaining("west"));
  expect(readFileSync(file, "utf8")).toBe("[]");
  expect((await api.cli(`envoys inventory prometheus --out ${file} --partial`)).err).toContain(
    "may lack machines of west",
  );
  expect(targetsIn(readFileSync(file, "utf8"))).toEqual(["192.0.2.10:9100"]);
  expect(statSync(file).mode & 0o777).toEqual(0o600);
});

test("FA-107 a URL joins all pages with each name once, and is cut off if a later page is refused", async () => {
  let isBusy = false;
  const server = await serveWeb((asked) => {
    if (asked.type !== "envoys") return { type: "policy-crates", crates: [] };
    const page = { type: "envoys", complete: true, vector: "", bolts: [] } as const;
    if (asked.cursor === null)
      return { ...page, envoys: [envoyReport(1), envoyReport(2, { unserved: "silent" })], next: "2" };
    if (isBusy) return { type: "refused", refusal: { code: "BUSY", message: "It is busy." }, row: null };
    return { ...page, envoys: [envoyReport(2), envoyReport(3)], next: null };
  });
  const token = tokenFor(server, "viewer");
  const client = new AdminClient({
    server: `https://127.0.0.1:${server.port}`,
    trust: { pin: server.pin },
    token,
    timeoutMs: 60_000,
  });
  expect(JSON.parse(await client.get("/api/v1/inventory/prometheus"))).toMatchObject(
    [1, 2, 3].map((number) => ({ labels: { instance: envoyReport(number).hostname, __meta_vigo_unserved: "false" } })),
  );
  expect(await client.get("/api/v1/inventory/prometheus?port=0")).toContain("REQUEST_INVALID");
  isBusy = true;
  await expect(client.get("/api/v1/inventory/prometheus")).rejects.toThrow();
});

test("a publish that uses the address names the machines whose agents are too old for it", async () => {
  const harness = new Harness("east");
  const east = harness.bolt("east");
  for (const level of [5, 6]) checkIn(east, `level${level}`, { software: { level, version: null } });
  const api = new HarnessApi(harness, east);
  const files = [
    { path: "envoys.vgo", text: '[{match: "*", crates: [c]}]' },
    { path: "configcrates/c.vgo", text: 'resources: [{file: /f, content: "{{ envoy.address }}"}]' },
  ];
  const read = readStacks(files, "stacks");
  api.stacks = read.ok ? encodePolicy(read.policy) : expect.fail();
  expect(await api.ask("config-publish", { force: true })).toMatchObject({
    behind: { machines: ["level5.example.com"] },
  });
  expect(await api.ask("inventory", { crate: "c" }, "vic", "viewer")).toMatchObject({ hosts: [{}, { crates: ["c"] }] });
});

test("envoys show finds a machine by an address or its nodename, and an order does not", async () => {
  const api = eastWith([
    { addresses: "172.17.0.1" },
    { address: "10.0.3.7", addresses: "10.0.3.7 172.17.0.1 2001:db8::7", nodename: "ip-10-0-3-7" },
  ]);
  for (const text of ["10.0.3.7", "2001:0DB8:0::7", "ip-10-0-3-7"])
    expect(await api.cli(`envoys show ${text} -o name`)).toMatchObject({ out: "web1.example.com\n" });
  expect((await api.cli("envoys show 172.17.0.1")).err).toContain("Several envoys have this address: web0");
  for (const line of ["show 10.0.3.70", "remove 10.0.3.7 --yes"])
    expect((await api.cli(`envoys ${line}`)).err).toContain("ENVOY_UNKNOWN");
});
