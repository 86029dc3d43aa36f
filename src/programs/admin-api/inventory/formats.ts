/**
 * Writes machines as the JSON that Ansible and Prometheus read, for the server and for vigocli alike. The text comes in
 * one piece for each page of machines, and is valid JSON only with its last piece, so that no part passes for the whole.
 */
import { pagesFrom } from "../paging.ts";
import { BlockList, isIP } from "node:net";
import { mainAddressAmong } from "../../../core/fleet-model/packed-facts.ts";
import { append } from "../../../core/kernel/collections.ts";
import { unknownFact, type FactValue } from "../../../core/policy/facts.ts";
import type { VerbAnswer } from "../verbs.ts";

export const inventoryFormats = ["ansible", "ansible-script", "prometheus"] as const;
export const connectChoices = ["address", "hostname"] as const;
/** That of the node exporter. */
export const usualTargetPort = 9_100;

export interface InventoryStyle {
  readonly format: (typeof inventoryFormats)[number];
  readonly connect: (typeof connectChoices)[number];
  readonly port: number | null;
}

export type InventoryHost = VerbAnswer<"inventory">["hosts"][number];
type AskPage = (cursor: string | null) => Promise<Pick<VerbAnswer<"inventory">, "hosts" | "next">>;
type Groups = Map<string, string[]>;

interface Format {
  readonly start: string;
  readonly entry: (host: InventoryHost, style: InventoryStyle, groups: Groups) => string;
  readonly end: (groups: Groups) => string;
}

const formats: Readonly<Record<InventoryStyle["format"], Format>> = {
  ansible: {
    start: '{"all":{"hosts":{',
    entry: ansibleEntry,
    end: (groups) =>
      `},"children":{${groupsText(groups, (names) => `{${names.map((one) => `${one}:null`).join()}}`)}}}}`,
  },
  "ansible-script": {
    start: '{"_meta":{"hostvars":{',
    entry: ansibleEntry,
    end: (groups) => `}},${groupsText(groups, (names) => `[${names.join()}]`)}}`,
  },
  prometheus: { start: "[", entry: prometheusEntry, end: () => "]" },
};

/** The first piece comes only after the first page, so nothing has been written when that is refused. */
export async function* inventoryText(ask: AskPage, style: InventoryStyle): AsyncGenerator<string> {
  const { start, entry, end } = formats[style.format];
  const groups: Groups = new Map(["online", "offline", "ephemeral", "unserved"].map((word) => [`vigo_${word}`, []]));
  let text = start;
  let separator = "\n";
  for await (const hosts of distinctHosts(ask)) {
    for (const host of hosts) {
      text += separator + entry(host, style, groups);
      separator = ",\n";
    }
    yield text;
    text = "";
  }
  yield `\n${end(groups)}\n`;
}

/** Two keys can have one name, as when a machine of a dead bolt was set up anew. The one that is in service counts. */
async function* distinctHosts(ask: AskPage): AsyncGenerator<readonly InventoryHost[]> {
  const rankOf = (one: InventoryHost): number => (one.isUnserved ? 0 : one.reachability === "online" ? 2 : 1);
  const hosts: InventoryHost[] = [];
  for await (const page of pagesFrom(null, ask, (one) => one.hosts.length)) {
    for (const host of page.hosts) {
      const last = hosts.at(-1);
      if (last?.hostname !== host.hostname) hosts.push(host);
      else if (rankOf(host) > rankOf(last)) hosts[hosts.length - 1] = host;
    }
    // The namesake of the last one may begin the next page.
    yield hosts.splice(0, page.next === null ? hosts.length : hosts.length - 1);
  }
}

/** No agent tells these. They would lead Ansible or Prometheus to its own host, or to a service on its own link. */
const local = new BlockList();
local.addSubnet("::", 96, "ipv6");
local.addSubnet("::ffff:0:0", 96, "ipv6");
local.addSubnet("fe80::", 10, "ipv6");

function isRemoteAddress(text: string): boolean {
  const family = isIP(text);
  return family === 4 ? !/^(?:0|127|169\.254)\./u.test(text) : family === 6 && !local.check(text, "ipv6");
}

/** Where to connect. */
function destinationOf({ hostname, facts }: InventoryHost, { connect }: InventoryStyle): string {
  const { address = unknownFact, addresses = [] } = facts ?? {};
  const told = mainAddressAmong(address, addresses);
  return connect === "address" && isRemoteAddress(told) ? told : hostname;
}

function variablesOf(host: InventoryHost): readonly (readonly [string, FactValue])[] {
  const { hostname, envoy: key, boltName: bolt, status, reachability, crates, facts } = host;
  const flags = { ephemeral: host.isEphemeral, unserved: host.isUnserved };
  return Object.entries<FactValue>({ hostname, key, bolt, status, reachability, ...flags, crates, ...facts });
}

function prometheusEntry(host: InventoryHost, style: InventoryStyle): string {
  const destination = destinationOf(host, style);
  const labels: Record<string, string> = { instance: host.hostname };
  // A list has a comma at each end too, as in Prometheus' own discoveries, so that `.*,nginx,.*` finds any item.
  for (const [name, value] of variablesOf(host))
    labels[`__meta_vigo_${name}`] = typeof value === "object" ? `,${value.join()},` : String(value);
  const target = `${destination.includes(":") ? `[${destination}]` : destination}:${style.port ?? usualTargetPort}`;
  return JSON.stringify({ targets: [target], labels });
}

/** Also puts the machine into its groups. Their names have an underscore, which no hostname has. */
function ansibleEntry(host: InventoryHost, style: InventoryStyle, groups: Groups): string {
  const quoted = JSON.stringify(host.hostname);
  for (const crate of host.crates) append(groups, crateGroup(crate), quoted);
  append(groups, `vigo_${host.reachability}`, quoted);
  if (host.isEphemeral) append(groups, "vigo_ephemeral", quoted);
  if (host.isUnserved) append(groups, "vigo_unserved", quoted);
  const variables: Record<string, unknown> = { ansible_host: destinationOf(host, style) };
  if (style.port !== null) variables["ansible_port"] = style.port;
  for (const [name, value] of variablesOf(host)) variables[`vigo_${name}`] = asData(value);
  return `${quoted}:${JSON.stringify(variables)}`;
}

/** Ansible runs the Jinja in any text of an inventory that lacks this mark. It is a second guard, behind FA-101. */
function asData(value: FactValue): unknown {
  if (typeof value === "object") return value.map(asData);
  return typeof value === "string" && /[^\w.:+-]/u.test(value) ? { __ansible_unsafe: value } : value;
}

/** Groups cannot have hyphens. No two crates share a group, and no group's name depends on the other crates. */
export function crateGroup(crate: string): string {
  const spelled = (run: string): string =>
    run === "-" ? "_" : run === "_" ? "__" : `___${run.replaceAll("-", "h").replaceAll("_", "u")}_`;
  return `crate_${crate.replace(/[-_]+/gu, spelled)}`;
}

function groupsText(groups: Groups, hostsText: (quoted: readonly string[]) => string): string {
  const names = [...groups.keys()].sort();
  return names.map((name) => `\n${JSON.stringify(name)}:{"hosts":${hostsText(groups.get(name) ?? [])}}`).join();
}
