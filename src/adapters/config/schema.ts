/**
 * The schema of server.yaml: it checks the file, fills in defaults, and is exported as JSON Schema for editors. The
 * order of the keys is the order of the documentation.
 */
import { z } from "zod";
import { usualOfflinePercent } from "../checks/fleet-checks.ts";
import { duration, percent } from "../yaml/amounts.ts";
import { rowLimits } from "../../core/roster/row.ts";
import { allowAnyCase } from "./letter-case.ts";
import { pattern } from "./pattern-type.ts";
import {
  filePath,
  textMatching,
  boltNameForm,
  hostAddress,
  listenAddress,
  multicastGroup,
  networkInterface,
  proxyRange,
} from "./value-types.ts";
import { advertisedAddress } from "./advertise.ts";
import { peersSection } from "./peers.ts";
import { usualForgetAfter } from "../../core/protocol/ephemeral.ts";
import { secondUs } from "../../core/kernel/time.ts";
import { signInSection } from "./sign-in.ts";
import { keepLimits } from "../../core/protocol/kept-versions.ts";

const interval = (max: string): ReturnType<typeof duration> => duration({ min: "200ms", max });

const tls = z.strictObject({
  cert_file: filePath().default("tls/cert").describe("The server's certificate, PEM."),
  key_file: filePath().default("tls/key").describe("The certificate's private key, PEM, mode 0600."),
  ca_file: filePath().default("tls/ca").describe("The CA that issues certificates of this server and its agents."),
  ca_key_file: filePath().default("tls/ca_key").describe("The CA's private key, PEM, mode 0600."),
});

const server = z.strictObject({
  grpc_listen: listenAddress()
    .prefault(":1530")
    .describe("Agents (mTLS) and peer bolts. `:PORT` is IPv4, and `[::]:PORT` IPv6 too."),
  api_listen: listenAddress().prefault(":8443").describe("REST, pages, metrics, bootstrap and join, over TLS."),
  web_listen: z
    .union([z.literal("off"), listenAddress()])
    .optional()
    .describe("The pages at an address of their own, or off; at api_listen unless given."),
  hostname: hostAddress()
    .prefault("auto")
    .describe("The address told to agents and peers; auto: this machine's full hostname."),
  advertise: z
    .strictObject({
      grpc: advertisedAddress().optional().describe("Where agents and peers reach grpc_listen."),
      api: advertisedAddress().optional().describe("Where joiners, new machines and vigocli reach api_listen."),
      web: advertisedAddress().optional().describe("Where browsers reach the pages."),
    })
    .prefault({})
    .describe("Behind NAT or Docker: HOST:PORT, HOST or :PORT; hostname and the port listened at unless given."),
  data_dir: filePath().default("/srv/vigo").describe("Where everything is kept; other paths are relative to it."),
  tls: tls.prefault({}).describe("TLS files, made on first boot when absent."),
  tls_sans: z.array(hostAddress()).max(64).default([]).describe("More names and addresses for the certificate."),
  trusted_proxies: z
    .array(proxyRange())
    .max(64)
    .default([])
    .describe("Addresses and ranges of reverse proxies whose X-Forwarded-For names the caller."),
});

const transport = z.strictObject({
  multicast_group: multicastGroup().prefault("224.0.0.45").describe("The group that heartbeats are sent to."),
  multicast_port: z.number().int().min(1).max(65_535).default(1534).describe("The UDP port of heartbeats."),
  multicast: z
    .enum(["auto", "on", "off"])
    .default("auto")
    .describe("off: heartbeats go over peer streams only. on: warn even if multicast has never worked."),
  interface: networkInterface()
    .prefault("auto")
    .describe("The network interface of heartbeats: auto, name or address."),
});

const spanner = z.strictObject({
  mode: z.enum(["standalone", "spanner"]).default("standalone").describe("One server, or one bolt among equals."),
  spanner_id: textMatching(
    /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,62}[A-Za-z0-9])?$/,
    "A spanner_id has 1 to 64 letters, digits, dots, hyphens or underscores, and a letter or digit at its ends.",
  )
    .optional()
    .describe("The spanner's name, equal on all its bolts; required in spanner mode."),
  name: textMatching(boltNameForm, "A bolt's name has 1 to 63 of a-z, 0-9 and -, and no - at its ends.")
    .optional()
    .describe("This bolt's short name; the first label of the hostname unless given."),
  patterns: z
    .array(pattern({ takesRanges: true }))
    .max(rowLimits.patterns)
    .default([])
    .describe("Hostnames of envoys that belong to this bolt."),
  take_rest: z.boolean().default(false).describe("Also take every hostname that no bolt's pattern matches."),
  snapshot: z
    .strictObject({
      tier1_interval: interval("1h").prefault("30s").describe("How often counters are sent to all bolts."),
      tier2_interval: interval("24h").prefault("5m").describe("How often rows are compared with one peer."),
    })
    .prefault({}),
  transport: transport.prefault({}),
  freshness: z
    .strictObject({
      stale_after: interval("30d").optional().describe("When a silent bolt shows as stale; 3 intervals unless given."),
    })
    .prefault({}),
  fallback_admin: z.enum(["local", "fanout"]).default("local").describe("Answer from the cache, or ask every bolt."),
});

const checks = z.strictObject({
  offline_share: percent()
    .prefault(`${usualOfflinePercent}%`)
    .describe("The check fleet warns when more of the envoys are offline; 0% warns of each one."),
  backup_age: z
    .union([z.literal("off"), duration({ min: "1s", max: "3650d" })])
    .optional()
    .describe("The check backup warns when the last good one is older, or off; unless given, 36h once a timer is on."),
});

/** The whole file. */
export const serverFile = z.strictObject({
  server: server.prefault({}),
  spanner: spanner.prefault({}),
  policy: z
    .strictObject({
      accept: z
        .union([z.literal("all"), z.array(z.string().min(1).max(64)).max(1_024)])
        .default("all")
        .describe("Bolts (name or key) whose published policy this one applies."),
      keep: z
        .number()
        .int()
        .min(keepLimits.usual)
        .max(keepLimits.most)
        .default(keepLimits.usual)
        .describe("How many versions this bolt keeps on disk for rollbacks and diffs, with their files and secrets."),
      remote_publish: z
        .boolean()
        .default(false)
        .describe("Publishers may send a policy from their own machines; their token is then root on the fleet."),
    })
    .prefault({}),
  sign_in: signInSection.prefault({}),
  license: z
    .strictObject({
      mode: z.enum(["local", "aggregate"]).default("local").describe("Count own envoys, or the whole fleet's."),
    })
    .prefault({}),
  peers: peersSection.prefault({}).describe("A standby for this server; both sides name each other."),
  checkin: z
    .strictObject({
      interval: interval("24h").prefault("5m").describe("How often agents check in, from `200ms` to `24h`."),
    })
    .prefault({}),
  envoys: z
    .strictObject({
      forget_after: duration({ min: "1s", max: "365d" })
        .prefault(`${usualForgetAfter / (3_600 * secondUs)}h`)
        .describe("How long an ephemeral machine that is offline is kept after it was last heard."),
    })
    .prefault({}),
  database: z
    .strictObject({
      driver: z.enum(["sqlite"]).default("sqlite"),
      retention: duration({ min: "1m", max: "3650d" }).prefault("720h").describe("How long runs are kept."),
    })
    .prefault({}),
  checks: checks.prefault({}).describe("When doctor, the pages and the alerts warn."),
  log: z
    .strictObject({
      level: z.enum(["trace", "debug", "info", "warn", "error", "fatal"]).default("info"),
      format: z.enum(["pretty", "json"]).default("pretty"),
    })
    .prefault({}),
});

/** server.yaml with all defaults filled in. */
export type ServerFile = z.output<typeof serverFile>;

/** The JSON Schema of server.yaml (draft 2020-12), for editors; keys with defaults are optional. */
export function serverJsonSchema(): object {
  const schema = z.toJSONSchema(serverFile, { io: "input", override: ({ jsonSchema }) => allowAnyCase(jsonSchema) });
  return { ...schema, title: "server.yaml of Vigo Spanner" };
}
