/** Derives the core's configuration and the server's public addresses from server.yaml, TLS and the license. */
import { X509Certificate } from "node:crypto";
import { isClaimEdited } from "../../adapters/config/claim-record.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { toMs } from "../../core/kernel/time.ts";
import type { TlsMaterial } from "../../adapters/crypto/tls.ts";
import type { LiveSettings } from "../../core/protocol/membership.ts";
import type { BoltConfig } from "../../core/rooms/context.ts";
import type { ServerContext } from "./server-context.ts";
import type { AdvertisedAddress } from "../../adapters/config/advertise.ts";
import { isOnLoopback, listenText } from "../../adapters/config/listen.ts";

/** The open ports: those of the config, or free ones chosen by the system. */
export interface Ports {
  readonly grpc: number;
  readonly api: number;
}

export function boltConfigOf(ctx: ServerContext, ports: Ports): BoltConfig {
  const { config, tls, marker, database } = ctx;
  // The member marker says that this key has been in a spanner, but the database has no rows: it was lost.
  const isLost = marker !== null && database.saved.rows.length === 0;
  return {
    mode: config.mode,
    spannerId: config.spannerId,
    name: config.name,
    patterns: config.patterns,
    takesRest: config.takesRest,
    isClaimEdited: isClaimEdited(config.dataDir, config),
    addresses: addressesOf(config, ports),
    tier1Us: config.tier1Us,
    checkinUs: config.checkinUs,
    retentionUs: config.retentionUs,
    forgetAfterUs: config.forgetAfterUs,
    policyAccept: config.acceptPolicyOf === "all" ? null : config.acceptPolicyOf,
    policyKeep: config.policyKeep,
    tier2Us: config.tier2Us,
    staleAfterUs: config.staleAfterUs,
    fallbackAdmin: config.fallbackAdmin,
    multicast: config.mode === "spanner" && config.multicast.use !== "off",
    ...certificateOf(tls),
    softwareVersion,
    license: ctx.licenseFile,
    licenseMode: config.licenseMode,
    peers: config.peers,
    ...(isLost ? { former: { genesis: marker.genesis, was: marker.was, revoked: marker.revoked } } : {}),
  };
}

/** The settings that a reload may change. */
export function liveSettingsOf(config: ServerConfig, tls: TlsMaterial, license: Uint8Array): LiveSettings {
  return {
    patterns: config.patterns,
    takesRest: config.takesRest,
    tier1Ms: toMs(config.tier1Us),
    tier2Ms: toMs(config.tier2Us),
    checkinMs: toMs(config.checkinUs),
    staleAfterMs: config.staleAfterUs === null ? null : toMs(config.staleAfterUs),
    ...certificateOf(tls),
    license,
    peers: config.peers,
  };
}

function certificateOf(tls: TlsMaterial): Pick<BoltConfig, "tlsPin" | "caCertificate"> {
  return { tlsPin: tls.pin, caCertificate: new Uint8Array(new X509Certificate(tls.caPem).raw) };
}

/** The public address of the API. */
export function apiUrlOf(config: ServerConfig, apiPort: number): string {
  return `https://${reachedAt(config.hostname, apiPort, config.advertise.api)}`;
}

/** The URL at which browsers find the pages. A listener on loopback is named by its loopback address. */
export function webUrlOf(
  config: Pick<ServerConfig, "hostname" | "apiListen" | "webListen" | "advertise">,
  ports: { readonly api: number; readonly web: number },
): string {
  const { hostname, apiListen, webListen, advertise } = config;
  const isApart = webListen !== null && webListen !== "off";
  const listen = isApart ? webListen : apiListen;
  const { host } = listen;
  // Browsers may resolve localhost to 127.0.0.1 alone, so other loopback addresses are written out.
  const local = host === "127.0.0.1" ? "localhost" : host;
  const name = isOnLoopback(listen) && local !== null && host !== hostname ? local : hostname;
  const advertised = advertise.web ?? (isApart ? undefined : advertise.api);
  const port = isApart ? ports.web : ports.api;
  return `https://${reachedAt(advertised === undefined ? name : hostname, port, advertised)}`;
}

/** HOST:PORT of a listener. An advertised host or port replaces the real one. */
function reachedAt(hostname: string, port: number, advertised: AdvertisedAddress | undefined): string {
  return listenText({ host: advertised?.host ?? hostname, port: advertised?.port ?? port });
}

/** The addresses of this server, in the order in which others try them. */
export function addressesOf(
  { hostname, shortHostname, advertise }: ServerConfig,
  ports: Ports,
): BoltConfig["addresses"] {
  const names = shortHostname === null ? [hostname] : [hostname, shortHostname];
  const of = (listener: keyof Ports): string[] => [
    ...new Set(names.map((name) => reachedAt(name, ports[listener], advertise[listener]))),
  ];
  return { grpc: of("grpc"), api: of("api").map((address) => `https://${address}`) };
}
