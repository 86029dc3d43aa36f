/** Finds the proxy for a URL by `https_proxy`, `http_proxy`, `all_proxy` and `no_proxy`, in lower or upper case, as curl does. */
import { BlockList, isIP } from "node:net";
import { loadText } from "./files.ts";

/** The value of a variable; undefined if it is not set. */
export type Settings = (name: string) => string | undefined;

/** The agent reads this file itself, so it also holds under sudo, and the commands of a policy inherit no password. */
export const proxyFile = "/etc/vigo/proxy.env";
const fileBytesMax = 16 * 1_024 * 1_024;
const assignment = /^[ \t]*(?:export +)?(\w+)[ \t]*=[ \t]*(["']?)(.*?)\2(?:[ \t]+#.*)?[ \t\r]*$/gmu;

export function environmentSettings(name: string): string | undefined {
  return process.env[name] ?? process.env[name.toUpperCase()];
}

/** The environment, and else the first file that has the variable. systemd gives /etc/environment to no service. */
export function machineSettings(files: readonly string[] = [proxyFile, "/etc/environment"]): Settings {
  const sources = [environmentSettings, ...files.map(settingsIn)];
  return (name) => sources.map((source) => source(name)).find((value) => value !== undefined);
}

function settingsIn(file: string): Settings {
  const stored = new Map(
    [...optionalText(file).matchAll(assignment)].map(([, name = "", , value = ""]) => [name, value]),
  );
  return (name) => stored.get(name) ?? stored.get(name.toUpperCase());
}

/** Empty if the file is missing or cannot be read. */
export function optionalText(file: string): string {
  try {
    return loadText(file, fileBytesMax) ?? "";
  } catch {
    return "";
  }
}

/** The proxy as it is written, with its scheme and port; null for a direct connection. */
export function proxyFor(url: URL, settings: Settings): string | null {
  // `all_proxy` often names a SOCKS proxy, which is meant for other programs.
  const general = /^\s*socks/iu.test(settings("all_proxy") ?? "") ? "" : settings("all_proxy");
  const proxy = (settings(url.protocol === "https:" ? "https_proxy" : "http_proxy") ?? general ?? "").trim();
  const exceptions = (settings("no_proxy") ?? "").toLowerCase().split(/[\s,;]+/u);
  if (proxy === "" || exceptions.some((exception) => covers(exception, url))) return null;
  const written = proxy.includes("://") ? proxy : `http://${proxy}`;
  return written.replace(/^(http:\/\/(?:.*@)?(?:\[[^\]]*\]|[^@:/]+))\/?$/iu, "$1:1080");
}

/** The host of a URL without the brackets of IPv6. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/gu, "");
}

export function portOf({ port, protocol }: URL): number {
  return Number(port || (protocol === "https:" ? 443 : 80));
}

/** An exception is `*`, an address, a network (also as `10.1.*`), or a domain with those below it, perhaps with a port. */
function covers(exception: string, url: URL): boolean {
  const host = hostOf(url);
  const [, network = "", bits] = /^(.+)\/(\d{1,3})$/u.exec(exception) ?? [];
  if (bits !== undefined) {
    const family = isIP(host) === 4 ? "ipv4" : "ipv6";
    if (isIP(host) === 0 || isIP(network) !== isIP(host) || Number(bits) > (family === "ipv4" ? 32 : 128)) return false;
    const list = new BlockList();
    list.addSubnet(network, Number(bits), family);
    return list.check(host, family);
  }
  if (/^(?:\d+\.)+\*(?:\.\*)*$/u.test(exception))
    return isIP(host) === 4 && host.startsWith(exception.replace(/\*.*/u, ""));
  const name = exception.replace(/^\*?\.|\.$/gu, "");
  const spellings = [host.replace(/\.$/u, ""), url.hostname, `${url.hostname}:${portOf(url)}`];
  const isBelow = (one: string): boolean => isIP(host) === 0 && one.endsWith(`.${name}`);
  return exception === "*" || (name !== "" && spellings.some((one) => one === name || isBelow(one)));
}
