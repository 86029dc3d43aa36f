/**
 * Power cuts of a whole site: three servers and three machines with the default intervals, killed at once behind a dead
 * switch. VIGO_POWER_CUTS sets their number; servers, agents and network come back in another order each time.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { EnvoyJson } from "../../src/adapters/status/envoy-json.ts";
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { foundSpanner, runOn, Site, startOn } from "../support/namespace-site.ts";
import { Network } from "../support/namespaces.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { tempFolder } from "../support/temp-folder.ts";

const cuts = Number(process.env["VIGO_POWER_CUTS"] ?? 1);
/** Between the returns of two parts. In a series it is long enough for agents to give their bolt up. */
const gapMs = cuts === 1 ? 1_500 : 20_000;
const orders = [
  ["servers", "agents", "network"],
  ["network", "agents", "servers"],
  ["agents", "servers", "network"],
  ["servers", "network", "agents"],
  ["agents", "network", "servers"],
  ["network", "servers", "agents"],
] as const;

/** Each machine with its placement, and whether its bolt has heard it since that moment. */
function fleetAt(site: Site, sinceMs: number): string[] {
  const listed = site.cli("envoys", "list", "--source", "fanout", "-o", "json");
  const { envoys, lastSeen } = JSON.parse(listed) as { envoys: EnvoyJson[]; lastSeen: Record<string, number> };
  return envoys.map((one) => {
    const contact = (lastSeen[one.envoy] ?? 0) > sinceMs ? one.reachability : "not heard";
    return `${one.hostname} ${one.boltName} ${one.fence}.${one.generation} ${one.status} ${contact}`;
  });
}

function boltsAt(site: Site): string[] {
  const { bolts } = JSON.parse(site.cli("spanner", "status", "-o", "json")) as StatusJson;
  return bolts.map(({ name, marks }) => [name, ...marks.filter((mark) => mark !== "this bolt")].join());
}

async function untilWhole(sites: readonly [Site, ...Site[]], sinceMs: number): Promise<void> {
  const options = { interval: 3_000, timeout: waitTimeoutMs };
  const names = sites.map(({ name }) => name);
  const fleet = names.map((name) => `web.${name}.example.com ${name} 0.1 converged online`);
  await expect.poll(() => fleetAt(sites[0], sinceMs), options).toEqual(fleet);
  for (const site of sites) await expect.poll(() => boltsAt(site), options).toEqual(names);
}

function publish(site: Site): void {
  const stacks = join(site.folder, "data", "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources:\n  - file: /motd\n    content: hello\n");
  writeFileSync(join(stacks, "envoys.vgo"), '- match: "*"\n  crates: [motd]\n');
  site.cli("config", "publish", "--yes");
}

async function kill(child: ChildProcess | null): Promise<void> {
  if (child?.kill("SIGKILL") === true) await once(child, "exit");
}

test("after a power cut of the whole site all is as before, and no hand is needed", async () => {
  const network = new Network(4);
  const folder = tempFolder();
  const siteOf = (name: string, at: number): Site =>
    new Site(name, required(network.machines[at], "a machine"), folder);
  const sites = [siteOf("east", 0), siteOf("north", 1), siteOf("west", 2)] as const;
  const rack = required(network.machines[3], "a machine for the agents");
  await foundSpanner(sites, folder);
  publish(sites[0]);
  const token = sites[0].cli("envoys", "token", "create", "*", "--count", "3").trim();
  const roots = sites.map(({ name }) => {
    const root = join(folder, `web.${name}`);
    mkdirSync(root);
    runOn(rack, "vigo", "enroll", "--token", token, "--hostname", `web.${name}.example.com`, "--root", root);
    runOn(rack, "vigo", "run", "--once", "--root", root);
    return root;
  });
  let agents: ChildProcess[] = [];
  const plug = (isPlugged: boolean): void => network.machines.forEach((one) => network.plug(one, isPlugged));
  const parts = {
    servers: () => sites.forEach((site) => site.start()),
    agents: () => void (agents = roots.map((root) => startOn(rack, "vigo", "run", "--root", root))),
    network: () => plug(true),
  };
  parts.agents();
  await untilWhole(sites, 0);
  for (let cut = 0; cut < cuts; cut++) {
    plug(false);
    await Promise.all([...sites.map((site) => site.process), ...agents].map(kill));
    const cutMs = Date.now();
    const order = required(orders[cut % orders.length], "an order");
    for (const part of order) {
      if (part !== order[0]) await sleep(gapMs);
      parts[part]();
    }
    for (const site of sites) expect(site.process?.exitCode, site.log()).toBeNull();
    const backMs = performance.now();
    await untilWhole(sites, cutMs);
    const seconds = Math.round((performance.now() - backMs) / 1_000);
    process.stdout.write(`${order.join(", ")}: as before after ${seconds} s\n`);
  }
});
