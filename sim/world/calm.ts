/**
 * The record of all that has disturbed a world, and the one answer to whether it was calm. Oracles ask more of a calm
 * world than of one in trouble. The record comes from the scenario and the simulated machines, never from a bolt.
 */
import type { Loop } from "../loop/loop.ts";
import type { SimProcess } from "./process.ts";

/** A stretch of simulated time. */
export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** A bolt is stale after so many silent heartbeat intervals, unless `stale_after` is set. Oracles take it from the manual. */
export const staleIntervals = 3;

export function overlaps(a: Span, b: Span): boolean {
  return a.fromUs <= b.toUs && b.fromUs <= a.toUs;
}

/**
 * `server`: a running server or a link is hindered. `outage`: a server is off, damaged or cloned. `member`: the members
 * change. `machine`: an agent is hindered. `move`: a machine changes its bolt or its name. `other`: something else
 * changes what servers show, as any order does.
 */
export type Scope = "server" | "outage" | "member" | "machine" | "move" | "other";

/** What an assertion can depend on, and the disturbances that concern it then. */
const extents = {
  links: ["server"],
  servers: ["server", "outage"],
  members: ["server", "outage", "member"],
  fleet: ["server", "outage", "machine", "move"],
  /** All that runs, while a server may stay off. */
  running: ["server", "machine"],
  rest: ["server", "member", "machine", "other"],
} as const satisfies Record<string, readonly Scope[]>;
export type Extent = keyof typeof extents;

export interface Disturbance {
  /** The name of a fault, or else `restart`, `overload`, `full-line`, `cut-off`, `order` or `placement`. */
  readonly cause: string;
  readonly scope: Scope;
  /** The name of the server, if it strikes only one. */
  readonly server?: string | undefined;
  /** Whether it strikes again and again while it lasts. */
  readonly repeats?: boolean;
  readonly fromUs: number;
  /** It may lie ahead, and is Infinity while no end is known. */
  toUs: number;
}

/** A line with a bandwidth has held messages up. */
export const fullLine = { cause: "full-line", scope: "server" } as const;

export function isFullLine({ cause }: Disturbance): boolean {
  return cause === fullLine.cause;
}

type Filter = (disturbance: Disturbance) => boolean;

/** After two failures of its disk a server waits a minute before it restarts, and then has to dial its peers. */
const restartUs = 75_000_000;
/** News reaches every bolt within so many heartbeats, and every machine within so many check-ins. */
const heartbeats = 8;
const checkIns = 3;
/** In a calm world, a row and the content of a version reach all members well within this time. */
const spreadingUs = 30_000_000;
/** On a slower network answers time out without any fault. */
const latencyMaxUs = 500_000;
export const always: Span = { fromUs: 0, toUs: Infinity };

export class Calm {
  /** The longest way of a message, without a fault or a full line. */
  latencyUs = 0;
  readonly #loop: Loop;
  readonly #servers: readonly SimProcess[];
  readonly #all: Disturbance[] = [];
  /** The last entry of each cause, scope and server. */
  readonly #last = new Map<string, Disturbance>();
  #repairedUs = Infinity;

  constructor(loop: Loop, servers: readonly SimProcess[]) {
    this.#loop = loop;
    this.#servers = servers;
  }

  /** Records a disturbance that begins now. Like moments within a second make one entry, since a fleet has many. */
  disturb(what: Omit<Disturbance, keyof Span>, untilUs = 0): void {
    const { nowUs } = this.#loop;
    const key = `${what.cause} ${what.scope} ${what.server}`;
    const last = this.#last.get(key);
    if (last !== undefined && untilUs <= nowUs && last.toUs <= nowUs && nowUs <= last.toUs + 1_000_000)
      last.toUs = nowUs;
    else {
      const entry = { ...what, fromUs: nowUs, toUs: Math.max(nowUs, untilUs) };
      this.#all.push(entry);
      this.#last.set(key, entry);
    }
  }

  /** Ends those of the chosen disturbances that have no end of their own. */
  end(isChosen: Filter): void {
    for (const one of this.#all) if (one.toUs === Infinity && isChosen(one)) one.toUs = this.#loop.nowUs;
  }

  /** Called when a process has started or ended. */
  onLife(process: SimProcess): void {
    const what = { cause: "restart", server: process.name };
    if (this.#loop.nowUs > 0) this.disturb({ ...what, scope: "server" });
    const outage = this.#last.get(`restart outage ${process.name}`);
    if (!process.isUp()) this.disturb({ ...what, scope: "outage" }, Infinity);
    else if (outage?.toUs === Infinity) outage.toUs = this.#loop.nowUs;
  }

  /** Finds the servers that are held up, which they can be without a fault. Call it about once a second. */
  look(): void {
    for (const server of this.#servers)
      if (server.isSlow() || server.disk.isInSlowSync || (server.isUp() && server.bolt() === null))
        this.disturb({ cause: "overload", scope: "server", server: server.name });
  }

  /** Declares that everything so far is over and has settled. What is still off stays so, and disturbs nobody. */
  declareRepaired(): void {
    this.end(() => true);
    this.#repairedUs = this.#loop.nowUs;
  }

  /** The longest interval between the heartbeats of any server. */
  get heartbeatUs(): number {
    return Math.max(...this.#servers.map(({ config }) => config.tier1Us));
  }

  /** The time in which the product has to get over a disturbance. */
  settlingUs(extent: Extent): number {
    const checkinUs = extent === "fleet" ? Math.max(...this.#servers.map(({ config }) => config.checkinUs)) : 0;
    return restartUs + heartbeats * this.heartbeatUs + checkIns * checkinUs;
  }

  /** Whether it was calm: nothing was disturbed in the span, or in the settling time before it. */
  holds({ fromUs, toUs }: Span, extent: Extent): boolean {
    const repairedUs = fromUs > this.#repairedUs ? this.#repairedUs + 1 : -Infinity;
    const longer = { fromUs: Math.max(repairedUs, fromUs - this.settlingUs(extent)), toUs };
    return this.latencyUs < latencyMaxUs && this.isClear(longer, extent);
  }

  holdsSince(fromUs: number, extent: Extent): boolean {
    return this.holds({ fromUs, toUs: this.#loop.nowUs }, extent);
  }

  /** Whether the members were calm then, and for so long afterwards that all have what one had at that moment. */
  hadTimeToSpread(atUs: number): boolean {
    const toUs = atUs + spreadingUs;
    return toUs <= this.#loop.nowUs && this.holds({ fromUs: atUs, toUs }, "members");
  }

  /** Whether nothing was disturbed in the span itself. It serves promises that name their own time. */
  isClear(span: Span, extent: Extent, counts?: Filter): boolean {
    return !this.#all.some((one) => overlaps(one, span) && isOf(extent, one) && counts?.(one) !== false);
  }

  /** For how long nothing has been disturbed; 0 while something is. */
  clearForUs(extent: Extent, counts?: Filter): number {
    let lastUs = 0;
    for (const one of this.#all)
      if (one.toUs > lastUs && isOf(extent, one) && counts?.(one) !== false) lastUs = one.toUs;
    return Math.max(0, this.#loop.nowUs - lastUs);
  }

  /** For how long no line has been full; Infinity if none ever was. */
  linesFreeForUs(): number {
    return this.#loop.nowUs - (this.#all.findLast(isFullLine)?.toUs ?? -Infinity);
  }

  /** For how long no fault has begun or ended, and no server has started or stopped. */
  steadyForUs(): number {
    const { nowUs } = this.#loop;
    let lastUs = 0;
    for (const one of this.#all)
      if (isOf("running", one))
        lastUs = Math.max(lastUs, one.repeats === true || one.toUs <= nowUs ? one.toUs : one.fromUs);
    return nowUs - lastUs;
  }

  /** Whether the process of this server ran without trouble of its own. */
  wasLeftAlone(name: string, { fromUs, toUs }: Span): boolean {
    return this.isClear({ fromUs: fromUs - restartUs, toUs }, "servers", ({ server }) => server === name);
  }

  /** Whether something of this scope, or with such a cause, was in effect at some moment of the span. */
  had(what: Scope | RegExp, span = always): boolean {
    const fits = ({ scope, cause }: Disturbance): boolean =>
      typeof what === "string" ? scope === what : what.test(cause);
    return this.#all.some((one) => overlaps(one, span) && fits(one));
  }

  /** Since when a server is down; undefined if it runs or never has. */
  downSinceUs(server: SimProcess): number | undefined {
    return server.isUp() ? undefined : this.#last.get(`restart outage ${server.name}`)?.fromUs;
  }
}

function isOf(extent: Extent, { scope }: Disturbance): boolean {
  const scopes: readonly Scope[] = extents[extent];
  return scopes.includes(scope);
}
