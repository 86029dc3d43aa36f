/** Which settings a reload (SIGHUP) may change, and which need a restart. */
import type { ServerConfig } from "./server-config.ts";

/** The key of server.yaml behind each setting that is only read at boot. */
const bootOnly: readonly (readonly [keyof ServerConfig, string])[] = [
  ["mode", "spanner.mode"],
  ["spannerId", "spanner.spanner_id"],
  ["name", "spanner.name"],
  ["grpcListen", "server.grpc_listen"],
  ["apiListen", "server.api_listen"],
  ["webListen", "server.web_listen"],
  ["hostname", "server.hostname"],
  ["shortHostname", "server.hostname"],
  ["advertise", "server.advertise"],
  ["dataDir", "server.data_dir"],
  ["tls", "server.tls"],
  ["trustedProxies", "server.trusted_proxies"],
  ["multicast", "spanner.transport"],
  ["fallbackAdmin", "spanner.fallback_admin"],
  ["acceptPolicyOf", "policy.accept"],
  ["policyKeep", "policy.keep"],
  ["licenseMode", "license.mode"],
  ["databaseDriver", "database.driver"],
  ["retentionUs", "database.retention"],
  ["forgetAfterUs", "envoys.forget_after"],
  ["logFormat", "log.format"],
];

/** The keys and sections of server.yaml that a reload leaves as they are. */
export const keysReadAtStart: readonly string[] = bootOnly.map(([, key]) => key);

/** The keys of server.yaml that differ between two configs and take effect only after a restart. */
export function keysNeedingRestart(before: ServerConfig, after: ServerConfig): string[] {
  const differ = bootOnly.filter(([setting]) => JSON.stringify(before[setting]) !== JSON.stringify(after[setting]));
  return [...new Set(differ.map(([, key]) => key))];
}

/** The config that was just `read`, except that each setting that needs a restart keeps its `used` value. */
export function withoutRestart(used: ServerConfig, read: ServerConfig): ServerConfig {
  return bootOnly.reduce((config, [setting]) => ({ ...config, [setting]: used[setting] }), read);
}
