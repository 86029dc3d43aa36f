/** The real Ansible and Prometheus read inventories. Ansible connects only locally, and Prometheus only to loopback. */
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { factValues, packFacts } from "../../src/core/fleet-model/packed-facts.ts";
import { sampleFacts } from "../../src/core/policy/facts.ts";
import { inventoryText, type InventoryHost } from "../../src/programs/admin-api/inventory/formats.ts";
import { gatherFacts } from "../../src/programs/agent/machine-facts.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { runPrometheus } from "../support/prometheus.ts";
import { cli, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const jinja = "x{{ 6*7 }}{% if 1 %}y{% endif %}";
const slowly = { interval: 500 };

function put(folder: string, name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
  return path;
}

/** The output of a program of Ansible, which has to end without a warning. */
async function ansible(program: string, ...args: string[]): Promise<string> {
  const env = { ...process.env, HOME: tempFolder(), LC_ALL: "C.UTF-8" };
  const { stdout, stderr } = await promisify(execFile)(program, args, { env });
  expect(stderr).toBe("");
  return stdout;
}

const printed = (inventory: string, group: string): Promise<string> =>
  ansible(
    "ansible",
    "-i",
    inventory,
    group,
    "-c",
    "local",
    "-m",
    "debug",
    "-a",
    "msg={{vigo_codename}}@{{ansible_host}}",
  );

test("FA-107 Ansible and Prometheus read the whole fleet at one bolt, also while the other is away", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], interval: "1s", multicast: "off" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const db = "db1.east.example.com";
  const web = "web1.west.example.com";
  put(east.dataDir, "stacks/envoys.vgo", '[{match: "web*", crates: [my-app]}, {match: "db*", crates: [my_app]}]');
  put(east.dataDir, "stacks/configcrates/my-app.vgo", "{requires: [my_app], resources: [{directory: /web}]}");
  put(east.dataDir, "stacks/configcrates/my_app.vgo", 'resources: [{file: /own, content: "{{ envoy.nodename }}"}]');
  expect(await cli(east, ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
  const { address, nodename } = gatherFacts(null);
  for (const agent of [new TrialAgent(db), new TrialAgent(web)]) {
    put(agent.root, "etc/os-release", `ID=debian\nVERSION_CODENAME="${jinja}"\n`);
    await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);
    agent.start();
    await expect.poll(() => readFileSync(join(agent.root, "own"), "utf8")).toBe(nodename);
  }
  const inventory = (...args: string[]) => cli(east, ["envoys", "inventory", ...args]);
  await expect
    .poll(() => east.ask("envoy-counts", { fact: `address=${address} system=debian` }), slowly)
    .toMatchObject({ total: 2 });

  const folder = tempFolder();
  const file = put(folder, "fleet.json", await east.client().get("/api/v1/inventory/ansible?port=2222"));
  const command = `"${process.execPath}" "${programs.vigocli}" --config "${east.configFile}" envoys inventory`;
  for (const source of [file, put(folder, "fleet", `#!/bin/sh\nexec ${command} ansible-script --port 2222\n`)])
    expect(JSON.parse(await ansible("ansible-inventory", "-i", source, "--list"))).toMatchObject({
      crate_my_app: { hosts: [web] },
      crate_my__app: { hosts: [db, web] },
      _meta: { hostvars: { [web]: { ansible_port: 2222, vigo_address: address, vigo_nodename: nodename } } },
    });
  expect(await printed(file, "crate_my_app:&vigo_online")).toContain('"x___6_7______if_1___y___endif___@');

  await fleet.server("west").end("SIGKILL");
  const targets = join(folder, "targets.json");
  await expect
    .poll(async () => (await inventory("prometheus", "--connect", "hostname", "--out", targets)).err, slowly)
    .toContain("west is away");
  expect(await inventory("ansible", "--max-age", "1s")).toMatchObject({ code: 3, out: "" });
  const { token } = expectAnswer(await east.ask("auth-token-create", { name: "sd", role: "viewer" }), "auth-token");
  const access = {
    authorization: { type: "Bearer", credentials: token },
    tls_config: { ca_file: join(east.dataDir, "tls/ca") },
  };
  const url = `${east.url}/api/v1/inventory/prometheus?connect=hostname&crate=my-app&port=9113`;
  // In the place of each machine, the bolt of this test is scraped.
  const relabeled = [
    { source_labels: ["__address__"], target_label: "target" },
    { target_label: "__address__", replacement: `127.0.0.1:${east.apiPort}` },
    { action: "labelmap", regex: "__meta_vigo_(.+)" },
  ];
  const job = { ...access, scheme: "https", scrape_interval: "2s", relabel_configs: relabeled };
  const query = await runPrometheus({
    scrape_configs: [
      { ...job, job_name: "url", http_sd_configs: [{ ...access, url }] },
      { ...job, job_name: "file", file_sd_configs: [{ files: [targets] }] },
    ],
  });
  await expect.poll(() => query("up == 1"), slowly).toHaveLength(3);
  expect(await query('up{job="url"}')).toMatchObject([
    { instance: web, target: `${web}:9113`, address, unserved: "true", crates: ",my_app,my-app," },
  ]);
});

test("Jinja and an option of ssh stay text in Ansible, even in facts that no bolt would have taken", async () => {
  const facts = { ...factValues(packFacts(sampleFacts)), codename: jinja, address: "-oPort=1" };
  const state = { status: "converged", reachability: "online", isEphemeral: false, isUnserved: false } as const;
  const host: InventoryHost = { envoy: "e1", hostname: "web1", boltName: "east", crates: [], facts, ...state };
  const folder = tempFolder();
  const textOf = async (format: "ansible" | "ansible-script"): Promise<string> => {
    let text = "";
    const style = { format, connect: "address", port: null } as const;
    for await (const piece of inventoryText(() => Promise.resolve({ hosts: [host], next: null }), style)) text += piece;
    return text;
  };
  const text = await textOf("ansible");
  const script = `#!/bin/sh\ncat <<'END'\n${await textOf("ansible-script")}END\n`;
  for (const source of [put(folder, "fleet.json", text), put(folder, "fleet", script)])
    expect(await printed(source, "all")).toContain(`"${jinja}@web1"`);
  const unmarked = text.replaceAll(/\{"__ansible_unsafe":(".*?")\}/gu, "$1");
  expect(await printed(put(folder, "unmarked.json", unmarked), "all")).toContain('"x42y@web1"');
});
