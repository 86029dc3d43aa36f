/** `logins` and `logout`: the servers that this user is logged in to. */
import type { Command } from "commander";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { attachList, attachMutation, showOutcome, withExample, type DryRunFields } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { defaultServer, findLogin, loggedInServers, loginPath, noLogin, removeLogin, serverUrls } from "./logins.ts";
import { badUsage, refusalIn, type Session } from "../session.ts";
import { signInTokenPrefix } from "../../admin-api/words.ts";
import { signOut } from "./sign-in.ts";

export interface Outputs {
  readonly logins: readonly Login[];
  readonly logout: { readonly servers: readonly string[] } & DryRunFields;
}

interface Login {
  readonly server: string;
  readonly isDefault: boolean;
  readonly trust: "pin" | "ca" | null;
  readonly pin: string | null;
  /** Why its file cannot be used. */
  readonly problem: string | null;
}

const columns: readonly Column<Login>[] = [
  { name: "SERVER", of: ({ server }) => server },
  { name: "DEFAULT", of: ({ isDefault }) => (isDefault ? "yes" : "no") },
  { name: "TRUST", of: ({ trust }) => trust ?? "-" },
  { name: "PIN", wide: true, of: ({ pin }) => pin ?? "-" },
  { name: "PROBLEM", of: ({ problem }) => problem ?? "-" },
];

export function addLoginCommands(root: Command, host: CliHost): void {
  const list = root.command("logins").description("The servers that you are logged in to, and the default one.");
  attachList(withExample(list, "vigocli logins"), host, (session) => {
    const { namedServer } = session;
    const servers = namedServer === undefined ? loggedInServers(host) : [loggedInAs(namedServer, host)];
    const chosen = defaultServer(host);
    const rows = servers.map((server) => ({ server, isDefault: server === chosen, ...trustAt(server, host) }));
    session.show({
      rows,
      columns,
      nameOf: ({ server }) => server,
      json: (shown) => shown,
      whenEmpty: "There is no login. Next: vigocli login HOST --pin SHA256 --token-file FILE",
    });
  });
  const logout = root
    .command("logout")
    .description("Forget the login of a server. A sign-in by --sso or --job ends; an access token stays valid.")
    .argument("[url]", "the server; the default one unless given")
    .option("--all", "every server", false);
  withExample(logout, "vigocli logout", "vigocli logout east-1.example.com");
  attachMutation<{ readonly all: boolean }>(logout, host, async (session, { dryRun, all }, [url]) => {
    const named = url ?? session.namedServer;
    if (all && named !== undefined) throw badUsage("Give a server or --all, not both.", named, "vigocli logins");
    const servers = all ? loggedInServers(host) : [loggedInAs(serverArgument(session, url), host)];
    const ended = dryRun ? [] : await Promise.all(servers.map((server) => logOut(server, session)));
    const rest = ". A token stays valid until it expires or you revoke it with vigocli auth token revoke";
    const names = servers.join(", ") || "no server";
    showOutcome(session, {
      would: `log out of ${names}`,
      done: `Logged out of ${names}${ended.includes("token") ? rest : ""}`,
      facts: servers.map((server) => ["server", server] as const),
      json: { servers },
      name: servers.join(" "),
    });
  });
}

/** Forgets a login, even if it is damaged or its server is away, and says what it held. */
async function logOut(server: string, session: Session): Promise<"token" | "sign-in"> {
  const { host } = session;
  const login = trustAt(server, host).problem === null ? findLogin(loginPath(host, server)) : undefined;
  removeLogin(host, server);
  if (login?.token.startsWith(signInTokenPrefix) !== true) return "token";
  try {
    await signOut({ ...login, server }, session);
  } catch (caught) {
    const next = "let it expire, or have an owner run vigocli web end";
    session.note(`Warning: your sign-in at ${server} may still be valid. ${refusalIn(caught).message} Next: ${next}`);
  }
  return "sign-in";
}

/** The server of a command that also takes it as its argument. Throws `Refused` (BAD_USAGE) for two, or none. */
export function serverArgument({ namedServer, options, host }: Session, url: string | undefined): string {
  if (url !== undefined && namedServer !== undefined && serverUrls(url)[0] !== serverUrls(namedServer)[0]) {
    throw badUsage(
      "--server and the argument name different servers.",
      namedServer,
      "repeat the command with only one of them",
    );
  }
  const server = url ?? options.server ?? defaultServer(host);
  if (server !== undefined) return server;
  throw badUsage(
    "No server is named, and there is no default one.",
    "",
    "repeat the command with the server's HOST:PORT",
  );
}

function loggedInAs(typed: string, host: CliHost): string {
  const urls = serverUrls(typed);
  const found = urls.find((one) => loggedInServers(host).includes(one));
  if (found === undefined) throw noLogin(urls[0]);
  return found;
}

/** Reports a damaged login as `problem` instead of throwing, so that the other logins are still listed. */
function trustAt(server: string, host: CliHost): Pick<Login, "trust" | "pin" | "problem"> {
  try {
    const trust = findLogin(loginPath(host, server))?.trust;
    const pin = trust !== undefined && "pin" in trust ? trust.pin : null;
    return { trust: pin === null ? "ca" : "pin", pin, problem: null };
  } catch (caught) {
    const { code, next = "" } = refusalIn(caught);
    return { trust: null, pin: null, problem: `${code}: ${next}` };
  }
}
