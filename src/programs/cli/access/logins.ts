/**
 * The logins that `vigocli login` stored: token and trust, mode 0600 (CL-6). Each server has a file of its own,
 * ~/.config/vigo/logins/HOST:PORT.json, so that logins made at one moment do not undo each other. Beside the folder,
 * `default-server` names the last one.
 */
import { existsSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import {
  loadText,
  makeFolder,
  removeFile,
  saveFile,
  secretFileMode,
  secretFolderMode,
} from "../../../adapters/os/files.ts";
import { Refused, storageRefusal } from "../../../adapters/os/refused.ts";
import { namesIn, requireSecretMode } from "../../../adapters/os/secrets.ts";
import { quoted } from "../../../core/kernel/text.ts";
import type { TlsTarget } from "../../admin-api/client.ts";
import { unquoted } from "../../../core/kernel/pasted-text.ts";
import { lintAddress } from "../../../adapters/input/address.ts";
import type { CliHost } from "../host.ts";
import { jobSource, type JobSource } from "./job-token.ts";

type Home = Pick<CliHost, "environment" | "homeFolder">;

/** The login of a CI job also says where the job gets a new identity token. */
export type Login = TlsTarget & { readonly job?: JobSource | undefined };

const trust = z.union([
  z.strictObject({ pin: z.string() }),
  z.strictObject({ caPem: z.string() }),
  z.strictObject({ authorities: z.literal("machine") }),
]);
const loginFile = z.strictObject({ trust, token: z.string(), job: jobSource.optional() });
const loginLimitBytes = 4 * 1_024 * 1_024;

export function configPath({ environment, homeFolder }: Home, name: "authors" | "logins" | "default-server"): string {
  const config = environment["XDG_CONFIG_HOME"];
  const isSet = config !== undefined && config.startsWith("/");
  return join(isSet ? config : join(homeFolder, ".config"), "vigo", name);
}

/** The path of the login for a server; `server` as `serverUrls` returns it. */
export function loginPath(host: Home, server: string): string {
  return join(configPath(host, "logins"), `${server.slice("https://".length)}.json`);
}

/**
 * The URLs that a typed server may mean, as `https://host:port`. Without a port these are 8443 and then 443.
 * Throws `Refused` (BAD_USAGE).
 */
export function serverUrls(typed: string): readonly [string, ...string[]] {
  const text = unquoted(typed);
  const lintWarning = lintAddress(text);
  const withScheme = /^[a-z]+:\/\//iu.test(text) ? text : `https://${text}`;
  const url = URL.parse(withScheme);
  const isPlain = url?.protocol === "https:" && url.hostname !== "" && url.username === "" && url.pathname === "/";
  if (url === null || lintWarning !== undefined || !isPlain || url.search !== "" || url.hash !== "") {
    const message =
      lintWarning ?? "A server is given as HOST, HOST:PORT or https://HOST:PORT, to --server or in VIGO_SERVER.";
    throw new Refused({ code: "BAD_USAGE", message, value: typed, next: "--server https://east.example.com:8443" });
  }
  const at = (port: string): string => `https://${url.hostname}:${port}`;
  if (url.port !== "") return [at(url.port)];
  return /:0*443\/?$/u.test(text) ? [at("443")] : [at("8443"), at("443")];
}

/** The login kept at the path, if any. Throws `Refused`: SECRET_MODE when others can read it, LOGIN_CORRUPT. */
export function findLogin(path: string): Omit<Login, "server"> | undefined {
  requireSecretMode(path);
  const text = loadText(path, loginLimitBytes);
  if (text === undefined) return undefined;
  try {
    return loginFile.parse(JSON.parse(text));
  } catch (caught) {
    const message = "The file of this login is damaged.";
    throw new Refused({ code: "LOGIN_CORRUPT", message, value: path, next: `rm ${quoted(path)}` }, caught);
  }
}

/** The login for a server as people type it. Throws as `serverUrls` and `findLogin` do. */
export function loginFor(host: Home, typed: string): Login | undefined {
  for (const server of serverUrls(typed)) {
    const login = findLogin(loginPath(host, server));
    if (login !== undefined) return { server, ...login };
  }
  return undefined;
}

/** Keeps a login at the path, in place of the one that is there. */
export function storeLogin(path: string, { trust: trusted, token, job }: Login): void {
  makeFolder(dirname(path), secretFolderMode);
  const login: z.infer<typeof loginFile> = { trust: trusted, token, job };
  saveFile(path, Buffer.from(`${JSON.stringify(login, null, 2)}\n`), secretFileMode);
}

/** The servers that have a login file, damaged or not, sorted. */
export function loggedInServers(host: Home): readonly string[] {
  const names = namesIn(configPath(host, "logins")).filter((name) => /^[^.].*:\d+\.json$/u.test(name));
  return names.map((name) => `https://${name.slice(0, -".json".length)}`);
}

/** Removes a login. No other login becomes the default, or an order could go to a server that nobody chose. */
export function removeLogin(host: Home, server: string): void {
  if (defaultServer(host) === server) removeFile(configPath(host, "default-server"));
  removeFile(loginPath(host, server));
}

/** The server of the last login; undefined when there is none, or its login was removed. */
export function defaultServer(host: Home): string | undefined {
  const path = configPath(host, "default-server");
  const chosen = existsSync(path) ? loadText(path, loginLimitBytes)?.trim() : undefined;
  return chosen !== undefined && loggedInServers(host).includes(chosen) ? chosen : undefined;
}

export function setDefaultServer(host: Home, server: string): void {
  const path = configPath(host, "default-server");
  // This goes through a file named after the process, because two logins at once would share the temporary file of
  // `saveFile`.
  const own = `${path}.${process.pid}`;
  saveFile(own, Buffer.from(`${server}\n`), secretFileMode);
  try {
    renameSync(own, path);
  } catch (caught) {
    removeFile(own);
    throw storageRefusal(path, caught);
  }
}

/** The refusal for a server without a login. `before` is other advice to put first, ending in "or ". */
export function noLogin(server: string, before = ""): Refused {
  const next = `${before}vigocli login ${server} --pin SHA256 --token-file FILE (to list your logins, run vigocli logins)`;
  return new Refused({ code: "NO_LOGIN", message: "There is no login for this server.", value: server, next });
}
