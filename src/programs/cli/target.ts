/** Which server a command is for, and how it is reached. */
import { Refused, systemCode } from "../../adapters/os/refused.ts";
import type { Target, TlsTarget } from "../admin-api/client.ts";
import type { CliHost } from "./host.ts";
import { hasLocalServer, isLoopback, localKeys, localTarget, type LocalServerOptions } from "./server/local-server.ts";
import { defaultServer, loginFor, noLogin, serverUrls } from "./access/logins.ts";

/**
 * The server to ask, in this order: the command line, VIGO_SERVER, a server set up on this host, the last login.
 * Undefined means the local server.
 */
export function chosenServer(options: LocalServerOptions, host: CliHost): string | undefined {
  if (options.server !== undefined) return options.server;
  if (options.config !== undefined || options.dataDir !== undefined) return undefined;
  const variable = host.environment["VIGO_SERVER"];
  if (variable !== undefined && variable !== "") return variable;
  return hasLocalServer(host) ? undefined : defaultServer(host);
}

/** The server for requests. Throws `Refused`: NO_LOGIN, NO_LOCAL_SERVER, and the codes of reading files. */
export function targetOf(options: LocalServerOptions, host: CliHost): Target {
  const chosen = chosenServer(options, host);
  if (chosen === undefined) return localTargetOrAdvice(options, host);
  const login = loginFor(host, chosen);
  if (login !== undefined) return login;
  const urls = serverUrls(chosen);
  if (!isLoopback(urls[0])) throw noLogin(urls[0]);
  for (const server of urls) {
    const local = localTrust(server, options, host);
    if (local !== undefined) return local;
  }
  throw noLogin(urls[0], "--config with the server.yaml of that server, or ");
}

/**
 * A user who may not read the local server's files is told of her login. It is not used unasked: it may be for another
 * server, and she may only have forgotten sudo.
 */
function localTargetOrAdvice(options: LocalServerOptions, host: CliHost): Target {
  const advised = <Result>(read: () => Result): Result => {
    try {
      return read();
    } catch (caught) {
      if (!(caught instanceof Refused) || systemCode(caught.cause) !== "EACCES") throw caught;
      const login = defaultServer(host);
      const message = "This command targets the server on this host, but you lack permission to read its files.";
      const remote =
        login === undefined ? "run `vigocli login` and add --server" : `add --server ${login} or set VIGO_SERVER`;
      throw new Refused({ ...caught.refusal, message, next: `${remote}, or repeat the command as root` }, caught);
    }
  };
  const target = advised(() => localTarget(options, host));
  return "socket" in target ? { ...target, otherwise: () => advised(target.otherwise) } : target;
}

/**
 * For a loopback URL without a login: the pin and the admin token from the local server's files. Undefined when no
 * server has run with this configuration, and when the URL has another port, which is then another server's.
 */
function localTrust(server: string, options: LocalServerOptions, host: CliHost): TlsTarget | undefined {
  try {
    const keys = localKeys(options, host, Number(new URL(server).port || 443));
    return keys === null ? undefined : { server, ...keys };
  } catch (caught) {
    if (caught instanceof Refused && caught.refusal.code === "NO_LOCAL_SERVER") return undefined;
    throw caught;
  }
}
