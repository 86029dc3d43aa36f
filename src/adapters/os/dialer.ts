/**
 * The one way in which the programs reach a server: it looks the server's names up, races their addresses (RFC 8305),
 * and says why it failed. A slow name or address holds the next one up only for a head start, and is still waited for.
 * Node's own race gives up on every address but the last after 250 ms, which is too soon for a distant host.
 *
 *   names --look-up--> addresses --filter--> race --first to connect--> greeting --> made
 *                                             ^                            | fails, as with another key
 *                                             '------ those left ----------'
 *
 * Only one greeting is under way at a time, so an overloaded server is not given a second handshake.
 */
import { connect, isIPv4, type Socket } from "node:net";
import { connectionErrorText } from "./connection-error.ts";
import { nameLookups, type NameLookups } from "./name-lookups.ts";
import { systemCode } from "./refused.ts";

/** One IP address of a name. `address` is HOST:PORT as it was given. */
export interface DialedRoute {
  readonly address: string;
  readonly host: string;
  readonly port: number;
  readonly ip: string;
}

/** Which IP addresses a caller may dial (T9). */
export interface AddressFilter {
  /** Why this address is not dialed; null if it is. */
  readonly objection: (ip: string) => string | null;
  readonly perNameMax: number;
}

/** For a host that the operator of this machine has named. */
export const anyAddress: AddressFilter = { objection: () => null, perNameMax: Infinity };

export interface DialLimits {
  readonly filter: AddressFilter;
  /** The time for one IP address to take the connection. A look-up does not count. */
  readonly connectMs: number;
  /** Ends the look-ups and the race, as if nothing had answered in time. It ends no greeting. */
  readonly cancel?: AbortSignal | undefined;
}

export interface Dial<Line, Made> extends DialLimits {
  /** Connects, as `openTcp` does. It has to close the line when `lost` aborts, which never happens to the winner. */
  readonly open: (route: DialedRoute, lost: AbortSignal) => Promise<Line>;
  /** Finds out whether the right server is at the other end. If not, it closes the line and rejects. */
  readonly greet: (line: Line, route: DialedRoute) => Made | Promise<Made>;
  /** Is told of each look-up as it begins. The result is the routes that pass the filter. */
  readonly onLookup?: (address: string, routes: Promise<readonly DialedRoute[]>) => void;
  readonly lookups?: NameLookups;
}

/** The server at an address has another key than the expected one. */
export class WrongIdentity extends Error {
  override readonly name: string = "WrongIdentity";
}

/** The message is "HOST:PORT: cause" for the first name, and for others that add to it, without a full stop. */
export class DialFailed extends Error {
  override readonly name: string = "DialFailed";
  /** The error that says most about the first name. */
  override readonly cause: Error;
  /** The errors of all addresses. */
  readonly errors: readonly Error[];
  /** Whether any address has shown another key. */
  readonly isWrongIdentity: boolean;

  constructor(names: readonly Name[]) {
    super(failureText(names));
    this.cause = names[0]?.failures.toSorted((a, b) => b.weight - a.weight)[0]?.error ?? new Error(this.message);
    this.errors = names.flatMap(({ failures }) => failures.map(({ error }) => error));
    this.isWrongIdentity = names.some(showsAnotherKey);
  }
}

/** What one dial knows of one HOST:PORT. */
interface Name {
  readonly address: string;
  /** The routes that have not failed; null until the look-up has ended. */
  left: readonly DialedRoute[] | null;
  readonly failures: Failure[];
}

interface Failure {
  /** Null if no address was found. */
  readonly ip: string | null;
  readonly error: Error;
  readonly weight: number;
}

/** How much a failure says about the server. */
const weights = { noWay: 0, unconnected: 1, greeting: 2, anotherKey: 3 } as const;
/** These errors mean that this machine has no route to the address; they say nothing about the host. */
const noWay = new Set(["ENETUNREACH", "EADDRNOTAVAIL", "EAFNOSUPPORT"]);
const headStartMs = { address: 250, name: 1_000 } as const;
const timedOut = Object.assign(new Error("timed out"), { code: "ETIMEDOUT" });
const overtaken = new Error("another attempt was quicker");

/** Dials one server by its addresses, each HOST:PORT, of which the first has its full name. Rejects with `DialFailed`. */
export async function dial<Line, Made>(addresses: readonly string[], how: Dial<Line, Made>): Promise<Made> {
  const names = addresses.map((address): Name => ({ address, left: null, failures: [] }));
  for (;;) {
    const untried = names.filter(({ left }) => left?.length !== 0);
    const won = await race(untried, headStartMs.name, how.cancel, (name, lost) => connectName(name, how, lost));
    if (won === null) break;
    try {
      return await how.greet(won.line, won.route);
    } catch (caught) {
      noteFailure(won.name, won.route, caught, caught instanceof WrongIdentity ? weights.anotherKey : weights.greeting);
    }
  }
  for (const { left, failures } of names) {
    if (left?.length === 0) continue;
    const error = left === null ? Object.assign(new Error("no answer from DNS"), { code: "EAI_AGAIN" }) : timedOut;
    failures.push({ ip: left?.[0]?.ip ?? null, error, weight: weights.unconnected });
  }
  throw new DialFailed(names);
}

/** A TCP connection to one host, which the caller has to close. Rejects with the error that says most. */
export function connectByName(host: string, port: number, limits: DialLimits): Promise<Socket> {
  return dial([joinAddress(host, port)], { ...limits, open: openTcp, greet: (socket) => socket }).catch(throwCause);
}

export function throwCause(failed: DialFailed): never {
  throw failed.cause;
}

/** Connects to the route's IP address. The socket is destroyed when `lost` aborts. */
export function openTcp(
  { ip, port }: Pick<DialedRoute, "ip" | "port">,
  lost: AbortSignal,
  from?: { readonly localAddress: string; readonly localPort?: number },
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: ip, port, ...from }, () => resolve(socket)).on("error", reject);
    lost.addEventListener("abort", () => socket.destroy(lost.reason as Error));
  });
}

/** Whether an attempt was ended because another had won, which says nothing about its own route. */
export function wasOvertaken(lost: AbortSignal): boolean {
  return lost.reason === overtaken;
}

export function joinAddress(host: string, port: number): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Splits HOST:PORT; the host may be in brackets. Throws when the text is not an address. */
function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const at = address.lastIndexOf(":");
  const port = Number(address.slice(at + 1));
  const host = address.slice(0, at).replace(/^\[|\]$/gu, "");
  if (at < 1 || host === "" || !Number.isInteger(port) || port < 1 || port > 65_535) throw new Error("no address");
  return { host, port };
}

/** The first line that an address of this name gives; null if none does. */
async function connectName<Line>(
  name: Name,
  how: Dial<Line, unknown>,
  lost: AbortSignal,
): Promise<{ readonly name: Name; readonly route: DialedRoute; readonly line: Line } | null> {
  if (name.left === null) {
    const routes = routesOf(name.address, how, lost);
    how.onLookup?.(name.address, routes);
    try {
      name.left = await routes;
    } catch (caught) {
      if (!lost.aborted) noteFailure(name, null, caught, weights.unconnected);
      return null;
    }
  }
  return race(name.left, headStartMs.address, lost, async (route, beaten) => {
    const attempt = new AbortController();
    const timer = setTimeout(() => attempt.abort(timedOut), Math.min(how.connectMs, 2 ** 31 - 1));
    beaten.addEventListener("abort", () => attempt.abort(beaten.reason));
    try {
      return { name, route, line: await how.open(route, attempt.signal) };
    } catch (caught) {
      const weight = noWay.has(systemCode(caught) ?? "") ? weights.noWay : weights.unconnected;
      if (!beaten.aborted) noteFailure(name, route, attempt.signal.aborted ? timedOut : caught, weight);
      return null;
    } finally {
      clearTimeout(timer);
    }
  });
}

async function routesOf(
  address: string,
  { filter, lookups = nameLookups }: Pick<Dial<never, never>, "filter" | "lookups">,
  lost: AbortSignal,
): Promise<readonly DialedRoute[]> {
  const { host, port } = splitAddress(address);
  const found = await lookups.addressesOf(host, lost);
  const allowed = alternating(found.filter((ip) => filter.objection(ip) === null)).slice(0, filter.perNameMax);
  if (allowed.length === 0) throw new Error(found.map(filter.objection)[0] ?? "its name has no address");
  return allowed.map((ip) => ({ address, host, port, ip }));
}

/** IPv6 and IPv4 in turn, beginning as the system orders them, so that one dead family does not use up all tries. */
function alternating(addresses: readonly string[]): string[] {
  // Compiling the expression behind Node's `isIPv6` would take a thirtieth of an agent's quiet run.
  const isLikeFirst = (address: string): boolean => isIPv4(address) === isIPv4(addresses[0] ?? "");
  const first = addresses.filter(isLikeFirst);
  const second = addresses.filter((address) => !isLikeFirst(address));
  return addresses.flatMap((_, at) => [first[at], second[at]]).filter((address) => address !== undefined);
}

/**
 * Begins each attempt when one before it has failed, or has had its head start. The first result aborts all others.
 * Null if all give null, or if it is cancelled.
 */
function race<Entrant, Result>(
  entrants: readonly Entrant[],
  startMs: number,
  cancel: AbortSignal | undefined,
  attempt: (entrant: Entrant, lost: AbortSignal) => Promise<Result | null>,
): Promise<Result | null> {
  const waiting = [...entrants];
  const running = new Set<AbortController>();
  let timer: NodeJS.Timeout | undefined;
  return new Promise((resolve, reject) => {
    const end = (result: Result | null, reason: Error): void => {
      clearTimeout(timer);
      cancel?.removeEventListener("abort", giveUp);
      for (const lost of running) lost.abort(reason);
      resolve(result);
    };
    const giveUp = (): void => end(null, cancel?.reason === overtaken ? overtaken : timedOut);
    const beginNext = (): void => {
      clearTimeout(timer);
      const entrant = waiting.shift();
      if (entrant === undefined) return running.size === 0 ? end(null, overtaken) : undefined;
      const lost = new AbortController();
      running.add(lost);
      if (waiting.length > 0) timer = setTimeout(beginNext, startMs);
      attempt(entrant, lost.signal).then((result) => {
        if (lost.signal.aborted) return;
        running.delete(lost);
        if (result === null) beginNext();
        else end(result, overtaken);
      }, reject);
    };
    if (cancel?.aborted === true) return resolve(null);
    cancel?.addEventListener("abort", giveUp);
    beginNext();
  });
}

/** Without a route, the look-up has failed. */
function noteFailure(name: Name, route: DialedRoute | null, caught: unknown, weight: number): void {
  name.left = name.left?.filter((other) => other !== route) ?? [];
  name.failures.push({ ip: route?.ip ?? null, error: caught instanceof Error ? caught : new Error("failed"), weight });
}

function showsAnotherKey({ failures }: Name): boolean {
  return failures.some(({ weight }) => weight === weights.anotherKey);
}

/**
 * Many machines cannot look a server's short name up, so the failure of the first name counts. A later name is added if
 * it has shown another key and the first has not, or if it has an address and the first has none.
 */
function failureText([first, ...others]: readonly Name[]): string {
  if (first === undefined) return "it has no address";
  const isFound = ({ failures }: Name): boolean => failures.some(({ ip }) => ip !== null);
  const impostor = showsAnotherKey(first) ? undefined : others.find(showsAnotherKey);
  const added = impostor ?? (isFound(first) ? undefined : others.find(isFound));
  return (added === undefined ? [first] : [first, added]).map(nameText).join("; ");
}

/** IP addresses are shown only if they have failed in different ways. */
function nameText({ address, failures }: Name): string {
  const ofHost = failures.filter(({ weight }) => weight !== weights.noWay);
  const ipsByCause = new Map<string, string | null>();
  for (const { error, ip } of ofHost.length > 0 ? ofHost : failures) ipsByCause.set(connectionErrorText(error), ip);
  const causes = [...ipsByCause].map(([cause, ip]) => (ipsByCause.size === 1 ? cause : `${cause} (${ip})`));
  return `${address}: ${causes.join(", ")}`;
}
