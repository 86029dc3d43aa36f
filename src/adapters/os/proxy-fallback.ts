/**
 * Reaches a bolt through a proxy, or else directly. Many machines have a proxy that is meant for the internet and does not
 * lead to their bolt, so a route counts only once the bolt is recognized at its end. The second route is begun when the
 * first has failed or is slow, and then both go on.
 */
import { hostOf, proxyFor, type Settings } from "./proxy-settings.ts";

type Route = "proxy" | "direct";
type Attempt<Connection, Failure> = { readonly connected: Connection } | { readonly failure: Failure };
/** Each must close its connection when `lost` aborts, which never happens to the one that is used. */
type Routes<Connection, Failure> = Readonly<
  Record<Route, (lost: AbortSignal) => Promise<Attempt<Connection, Failure>>>
>;

const headStartMs = 1_000;
/** The route that last led to a server goes first, so that a process waits for a silent proxy only once. */
const lastRoutes = new Map<string, Route>();

/** As `proxyFor`, but a proxy on another machine is not asked for a bolt on this one. */
export function proxyForBolt(url: URL, settings: Settings): string | null {
  const proxy = proxyFor(url, settings);
  if (proxy === null || !isLoopback(url.href)) return proxy;
  return isLoopback(proxy.replace(/\/\/.*@/u, "//")) ? proxy : null;
}

function isLoopback(url: string): boolean {
  return URL.canParse(url) && /^(?:localhost|127\.[\d.]+|::1)$/u.test(hostOf(new URL(url)));
}

/** The first connection that a route makes, or the failures of both. `timeoutMs` is the time that the routes have. */
export async function byEitherRoute<Connection, Failure>(
  { host }: URL,
  timeoutMs: number,
  routes: Routes<Connection, Failure>,
): Promise<Attempt<Connection, Record<Route, Failure>>> {
  const first = lastRoutes.get(host) ?? "proxy";
  const lost = { proxy: new AbortController(), direct: new AbortController() };
  const failures: Partial<Record<Route, Failure>> = {};
  const begun = new Set<Route>();
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      const end = (route: Route, attempt: Attempt<Connection, Failure>): void => {
        if (lost[route].signal.aborted) return;
        if ("connected" in attempt) {
          lastRoutes.set(host, route);
          lost[otherThan(route)].abort();
          return resolve(attempt);
        }
        failures[route] = attempt.failure;
        const { proxy, direct } = failures;
        if (proxy === undefined || direct === undefined) begin(otherThan(route));
        else resolve({ failure: { proxy, direct } });
      };
      const begin = (route: Route): void => {
        if (begun.has(route)) return;
        begun.add(route);
        routes[route](lost[route].signal).then((attempt) => end(route, attempt), reject);
      };
      timer = setTimeout(() => begin(otherThan(first)), Math.min(headStartMs, timeoutMs / 4));
      begin(first);
    });
  } finally {
    clearTimeout(timer);
  }
}

export function attemptOf<Connection>(connecting: Promise<Connection>): Promise<Attempt<Connection, Error>> {
  return connecting.then(
    (connected) => ({ connected }),
    (failure: Error) => ({ failure }),
  );
}

function otherThan(route: Route): Route {
  return route === "proxy" ? "direct" : "proxy";
}
