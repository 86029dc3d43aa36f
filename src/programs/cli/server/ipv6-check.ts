/**
 * The check `IPv6` of `doctor`: a name that the server gives out has an IPv6 address of this host, at which the server
 * takes no connections. Machines that have only IPv6 then cannot reach it. The ports are tried rather than read from
 * server.yaml, because the file may be newer than the server, and a router on this host may forward them.
 */
import { lookup, Resolver } from "node:dns/promises";
import { SocketAddress } from "node:net";
import type { AdvertisedAddress } from "../../../adapters/config/advertise.ts";
import { isOnLoopback, type ListenAddress } from "../../../adapters/config/listen.ts";
import type { ServerConfig } from "../../../adapters/config/server-config.ts";
import { joinAddress } from "../../../adapters/os/dialer.ts";
import { addressesInHosts } from "../../../adapters/os/hosts-file.ts";
import { ownIpv6Addresses } from "../../../adapters/os/own-ipv6.ts";
import type { Finding } from "../../../adapters/status/finding.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { isIpv4, isIpv6, isLinkLocal, serverAddresses } from "../../../adapters/yaml/ip-address.ts";
import type { CliHost } from "../host.ts";

const askMs = 2_000;

/** A listener, with the name and port at which others are told to reach it. */
interface Listener {
  readonly key: string;
  readonly listen: ListenAddress;
  readonly name: string;
  readonly port: number;
}

/** One warning, or nothing. Only addresses of this host are dialed. */
export async function ipv6Findings(config: ServerConfig, status: StatusJson, host: CliHost): Promise<Finding[]> {
  const own = ownIpv6Addresses().filter((address) => address !== "::1" && !isLinkLocal(address));
  if (own.length === 0) return [];
  const closedOf = async (listener: Listener): Promise<(Listener & { address: string })[]> => {
    const named = await ipv6AddressesOf(listener.name);
    for (const address of own.filter((one) => named.includes(one))) {
      const dialed = await host.dial([joinAddress(address, listener.port)], serverAddresses);
      if (!("open" in dialed)) return [{ ...listener, address }];
    }
    return [];
  };
  const closed = (await Promise.all(listenersOf(config, status).map(closedOf))).flat();
  const [first] = closed;
  if (first === undefined) return [];
  const places = closed.map(({ address, port }) => joinAddress(address, port)).join(", ");
  const says = `${first.name} has an IPv6 address of this host, but the server takes no connections at ${places}`;
  const settings = closed
    .filter(({ listen }) => listen.host !== "::")
    .map(({ key, listen }) => `server.${key}: "[::]:${listen.port}"`);
  const next =
    settings.length === 0
      ? "restart vigosrv if server.yaml has changed, and let IPv6 through to these ports"
      : `check that your firewall covers IPv6, set ${settings.join(" and ")}, and restart vigosrv`;
  return [{ check: "IPv6", result: "warning", says, next }];
}

/** A listener on loopback is closed to other hosts on purpose, and is left out. */
function listenersOf(config: ServerConfig, { bolts, self }: StatusJson): Listener[] {
  const { grpcListen, apiListen, webListen, advertise } = config;
  // Only the server knows what `hostname: auto` has found.
  const { grpc = [], api = [] } = bolts.find(({ id }) => id === self)?.addresses ?? {};
  const of = (key: string, listen: ListenAddress, given = "", advertised?: AdvertisedAddress): Listener[] => {
    const name = advertised?.host ?? /^(?:https:\/\/)?\[?([^\]]+)\]?:\d+$/u.exec(given)?.[1];
    const port = advertised?.port ?? listen.port;
    return name === undefined || port === 0 || isOnLoopback(listen) ? [] : [{ key, listen, name, port }];
  };
  return [
    ...of("grpc_listen", grpcListen, grpc[0], advertise.grpc),
    ...of("api_listen", apiListen, api[0], advertise.api),
    ...(webListen === null || webListen === "off" ? [] : of("web_listen", webListen, api[0], advertise.web)),
  ];
}

/**
 * The addresses that other hosts find for a name. The system's resolver would not do for a full name: it stops at a line
 * of /etc/hosts, and may answer the machine's own name with all its addresses.
 */
async function ipv6AddressesOf(name: string): Promise<string[]> {
  if (isIpv4(name)) return [];
  const asking =
    name.includes(".") && !isIpv6(name)
      ? new Resolver({ timeout: askMs, tries: 1 }).resolve6(name)
      : lookup(name, { family: 6, all: true }).then((all) => all.map(({ address }) => address));
  const found = [...addressesInHosts(name), ...(await asking.catch(() => []))];
  return found.filter(isIpv6).map((address) => new SocketAddress({ address, family: "ipv6" }).address);
}
