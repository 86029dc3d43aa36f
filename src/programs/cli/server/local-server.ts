/**
 * Finds the server on this machine, for commands that name no other. Its config is found as vigosrv finds it: --config,
 * VIGO_CONFIG_FILE, ./server.yaml, or --data-dir with the default ports. It is asked at its Unix socket, or else over
 * TLS with the admin token and the pin from its files.
 *
 * vigocli often runs as root. A server.yaml that another user has left in the working folder could direct the admin
 * token to that user's server, so this file checks who could have written the files that it follows.
 */
import { existsSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { findServerConfig, loadServerConfig, type ConfigSources } from "../../../adapters/config/find-config.ts";
import { readServerConfig, type ServerConfig } from "../../../adapters/config/server-config.ts";
import { refusalOfProblems } from "../../../adapters/yaml/problem.ts";
import { adminTokenPath, loadAdminToken } from "../../../adapters/os/admin-token.ts";
import { loadText, type StatusCheck } from "../../../adapters/os/files.ts";
import { requireTrustedConfig } from "../../../adapters/os/trusted-config.ts";
import { pinOf } from "../../../adapters/crypto/pin.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { listenText } from "../../../adapters/config/listen.ts";
import { ownIpv6Addresses } from "../../../adapters/os/own-ipv6.ts";
import { Refused, systemCode } from "../../../adapters/os/refused.ts";
import { firstWritable, writersOf } from "../../../adapters/os/writers.ts";
import type { Target, TlsTarget } from "../../admin-api/client.ts";
import { localSocketPath, userName } from "../../admin-api/http/local-socket.ts";
import type { CliHost } from "../host.ts";
import { serverUrls } from "../access/logins.ts";
import { loadUserText } from "../../../adapters/os/user-text.ts";

export interface LocalServerOptions {
  readonly server?: string | undefined;
  readonly config?: string | undefined;
  readonly dataDir?: string | undefined;
}

export const configLimitBytes = 1_024 * 1_024;
const pemLimitBytes = 256 * 1_024;

/** The sources for finding server.yaml. */
export function configSources(options: LocalServerOptions, host: CliHost): ConfigSources {
  return {
    option: options.config,
    environment: host.environment,
    workingFolder: host.workingFolder,
    hostname: host.hostname,
    readText: (path) => loadUserText(path, configLimitBytes),
  };
}

/** Whether a server is set up here without any option: by a server.yaml, or by having run on the defaults. */
export function hasLocalServer(host: CliHost): boolean {
  const { by, path } = findServerConfig(configSources({}, host));
  if (by !== "default" || existsSync(path)) return true;
  const defaults = readServerConfig("", null, { hostname: "localhost", folder: host.workingFolder });
  return defaults.ok && existsSync(adminTokenPath(defaults.config.dataDir));
}

export function isLoopback(url: string): boolean {
  return ["127.0.0.1", "localhost", "[::1]"].includes(new URL(url).hostname);
}

/** Whether the command is for this host's server: either no server is named, or this one is named by its address. */
export function isForLocalServer(options: LocalServerOptions, host: CliHost): boolean {
  if (options.server === undefined) return true;
  const urls = serverUrls(options.server);
  try {
    const { config } = findLocal(options, host);
    if (!existsSync(config.tls.certFile)) return false;
    const own = localUrl(config);
    const { host: listened, port } = config.apiListen;
    const names = [
      config.hostname,
      ...(isLoopback(own) ? ["localhost"] : []),
      ...(listened === "::" ? ["127.0.0.1"] : []),
    ];
    return [own, ...names.map((name) => `https://${listenText({ host: name, port })}`)].includes(urls[0]);
  } catch (caught) {
    if (caught instanceof Refused) return false;
    throw caught;
  }
}

/** Throws `Refused` (BAD_USAGE) when the command is for another server: the files here are not its own (CL-22). */
export function requireLocalServer(options: LocalServerOptions, host: CliHost): void {
  if (isForLocalServer(options, host)) return;
  const message = "This command works on a server's own files, so it must be run on that server's host.";
  const next = "run the command on that host. If the server is on this host, use --config instead of --server";
  throw new Refused({ code: "BAD_USAGE", message, value: options.server ?? "", next });
}

/**
 * The local server's config. Throws `Refused` when it is invalid, when other users could have written it, or when the
 * command is for another server.
 */
export function localConfig(options: LocalServerOptions, host: CliHost, mend?: Mend): ServerConfig {
  requireLocalServer(options, host);
  const server = findLocal(options, host, mend);
  server.requireOwn(ownerOf(adminTokenPath(server.config.dataDir)));
  return server.config;
}

/** For a command that is about to change server.yaml: the text as it will be, which counts if the present one is refused. */
type Mend = (text: string) => string | undefined;

interface LocalServer {
  readonly config: ServerConfig;
  /**
   * Throws `Refused` (CONFIG_UNSAFE) if server.yaml was found without being named, and somebody other than root, the
   * caller and the owner of the admin token could have written it.
   */
  readonly requireOwn: (tokenOwner: number | null) => void;
  /** Whether users other than root, the caller and the token's owner may have chosen the paths of its files. */
  readonly mayBeRedirected: (tokenOwner: number) => boolean;
}

/** --data-dir moves all paths there; with --data-dir alone no server.yaml is read. */
function findLocal(options: LocalServerOptions, host: CliHost, mend?: Mend): LocalServer {
  const { dataDir } = options;
  const sources = configSources(options, host);
  const { by, path } = findServerConfig(sources);
  const isRead = dataDir === undefined || by !== "default";
  const machine = { hostname: host.hostname, folder: host.workingFolder };
  // The users who may write the file are determined before it is read, so whoever could replace it in between is among
  // them.
  const writers = isRead ? writersOf(path) : null;
  const written = isRead ? loadServerConfig(sources) : readServerConfig("", null, machine);
  const mended =
    written.ok || mend === undefined
      ? written
      : loadServerConfig({ ...sources, readText: (file) => mend(sources.readText(file) ?? "") });
  const answer = mended.ok && mended.config.file !== null ? mended : written;
  if (!answer.ok) throw new Refused({ ...refusalOfProblems(answer.problems), next: "vigocli config validate" });
  const isFound = writers !== null && by === "default" && answer.config.file !== null;
  return {
    config: dataDir === undefined ? answer.config : moved(answer.config, posix.resolve(host.workingFolder, dataDir)),
    requireOwn: (owner) => (isFound ? requireTrustedConfig(path, writers, owner) : undefined),
    mayBeRedirected: (owner) => dataDir !== undefined || (writers !== null && firstWritable(writers, owner) !== null),
  };
}

function ownerOf(path: string): number | null {
  try {
    return statSync(path).uid;
  } catch (caught) {
    if (systemCode(caught) === undefined) throw caught;
    return null; // Missing or not readable: then there is no further trusted user.
  }
}

/** The config with another data directory. The paths of TLS files inside the old directory move along. */
function moved(config: ServerConfig, dataDir: string): ServerConfig {
  const inside = `${config.dataDir}/`;
  const move = (path: string): string => (path.startsWith(inside) ? join(dataDir, path.slice(inside.length)) : path);
  const { certFile, keyFile, caFile, caKeyFile } = config.tls;
  const tls = {
    certFile: move(certFile),
    keyFile: move(keyFile),
    caFile: move(caFile),
    caKeyFile: move(caKeyFile),
  };
  return { ...config, dataDir, tls };
}

/** The target for the local server. Throws `NO_LOCAL_SERVER` when none has ever run with this config. */
export function localTarget(options: LocalServerOptions, host: CliHost): Target {
  const server = findLocal(options, host);
  const otherwise = (): TlsTarget => ({ server: localUrl(server.config), ...keysOf(server) });
  const socket = localSocketPath(server.config.dataDir);
  const owner = ownerOf(socket);
  if (owner === null) return otherwise();
  server.requireOwn(owner);
  const { SUDO_USER, LOGNAME, USER } = host.environment;
  return { socket, user: userName(SUDO_USER ?? LOGNAME ?? USER), otherwise };
}

/** Pin and token of the local server; null when its API has another port. Throws as `localTarget`. */
export function localKeys(options: LocalServerOptions, host: CliHost, port: number): Omit<TlsTarget, "server"> | null {
  const server = findLocal(options, host);
  const own = server.config.apiListen.port;
  return own !== 0 && own !== port ? null : keysOf(server);
}

/**
 * Reads the pin and the admin token of the local server. The token will be sent to whoever has the key of the pinned
 * certificate. So where others may have chosen the paths, the certificate has to belong to root, the caller or the
 * token's owner. The callbacks get the owner of each file as it was opened, so a file cannot be swapped after the
 * check.
 */
function keysOf({ config, requireOwn, mayBeRedirected }: LocalServer): Omit<TlsTarget, "server"> {
  let certOwner = 0;
  const pin = localPin(config, ({ uid }) => void (certOwner = uid));
  const token = loadAdminToken(config.dataDir, ({ uid }) => {
    requireOwn(uid);
    if ([0, process.geteuid?.(), uid].includes(certOwner) || !mayBeRedirected(uid)) return;
    const message =
      "The certificate and the admin token belong to different users, " +
      "so the certificate's owner could obtain the token.";
    const { certFile } = config.tls;
    const next = `ls -lL ${quoted(certFile)} ${quoted(adminTokenPath(config.dataDir))}`;
    throw new Refused({ code: "CONFIG_UNSAFE", message, value: certFile, next });
  });
  if (token !== undefined) return { trust: { pin }, token };
  requireOwn(null);
  throw noServer(config, adminTokenPath(config.dataDir), "admin token");
}

/** https://host:port of the local API. */
function localUrl({ apiListen: { host, port } }: ServerConfig): string {
  if (port === 0) {
    const message =
      "server.api_listen lets the system choose the port, so vigocli cannot read the port from server.yaml.";
    throw new Refused({ code: "NO_LOCAL_SERVER", message, next: "vigocli --server https://127.0.0.1:PORT" });
  }
  if (host === "::" && ownIpv6Addresses().includes("::1")) return `https://[::1]:${port}`;
  if (host === null || host === "0.0.0.0" || host === "::") return `https://127.0.0.1:${port}`;
  return `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** The pin of the local certificate. */
export function localPin(config: ServerConfig, check?: StatusCheck): string {
  const { certFile } = config.tls;
  const pem = loadText(certFile, pemLimitBytes, check);
  if (pem === undefined) throw noServer(config, certFile, "certificate");
  try {
    return pinOf(pem);
  } catch (caught) {
    const message = "The file does not hold a certificate.";
    throw new Refused({ code: "TLS_CORRUPT", message, value: certFile, next: `ls -l ${quoted(certFile)}` }, caught);
  }
}

function noServer({ file }: ServerConfig, path: string, what: string): Refused {
  const message = `No server has run here yet: the server's ${what} does not exist.`;
  const start = "start vigosrv, or name its settings file with --config";
  const login = "vigocli login URL --pin SHA256 --token-file FILE";
  const next =
    file === null
      ? `for a remote server, run \`${login}\`. For a server on this host, ${start}`
      : `${start}. For a remote server, run ${login}`;
  return new Refused({ code: "NO_LOCAL_SERVER", message, value: path, next });
}
