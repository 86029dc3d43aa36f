/** Faults of links, as rules for a simulated or a real network. */
import { assertNever } from "../../src/core/kernel/assert.ts";
import { betweenAll, type LinkConditions, type LinkRule } from "../world/link-conditions.ts";
import type { Fault } from "./fault-forms.ts";

/** The network on which a fault is played, with the clock and the random numbers of its run. */
export interface Links {
  readonly conditions: LinkConditions;
  /** Takes the name of a bolt or of a site. */
  readonly indexOf: (name: string) => number;
  readonly at: (atUs: number, action: () => void) => void;
  readonly onChange: () => void;
  /** Counts a message that the fault affects; only a simulated network does. */
  readonly onStrike?: () => void;
  readonly drawBelow: (bound: number) => number;
}

const kinds = [
  "partition",
  "isolate",
  "one-way",
  "bridge",
  "ring",
  "flapping",
  "swizzle",
  "multicast-cut",
  "stream-cut",
  "loss",
  "delay",
  "duplicate",
  "reorder",
  "corrupt",
  "stream-corrupt",
  "misdirect",
  "mtu",
] as const;
type LinkFault = Extract<Fault, { fault: (typeof kinds)[number] }>;

/** The bolts from which and to which a fault applies; all bolts unless given. */
type Ends = Partial<Record<"from" | "to", readonly string[] | undefined>>;

const cutAll: LinkRule["effect"] = { type: "cut", carries: "all" };

export function isLinkFault(fault: Pick<Fault, "fault">): fault is LinkFault {
  return kinds.some((kind) => kind === fault.fault);
}

/** Starts the fault now, and schedules its end. */
export function applyLinkFault(links: Links, fault: LinkFault): void {
  if (fault.fault === "flapping") flap(links, fault);
  else if (fault.fault === "swizzle") swizzle(links, fault);
  else applyRules(links, networkRules(links, fault), fault.until);
}

function networkRules(links: Links, fault: Exclude<LinkFault, { fault: "flapping" | "swizzle" }>): LinkRule[] {
  const set = (names: readonly string[] | undefined): ReadonlySet<number> | null =>
    names === undefined ? null : new Set(names.map(links.indexOf));
  const onLinks = (ends: Ends, effect: LinkRule["effect"]): LinkRule[] => [
    { from: set(ends.from), to: set(ends.to), effect },
  ];
  switch (fault.fault) {
    case "partition":
      return partition(links, fault.groups);
    case "isolate":
      return isolate(fault.bolts.map(links.indexOf));
    case "one-way":
      return onLinks(fault, cutAll);
    case "bridge":
      return partition(
        links,
        fault.groups.map((group) => group.filter((name) => name !== fault.by)),
      );
    case "ring":
      return ring(fault.bolts.map(links.indexOf));
    case "multicast-cut":
      return onLinks(fault, { type: "cut", carries: "multicast" });
    case "stream-cut":
      return onLinks(fault, { type: "cut", carries: "streams" });
    case "loss": {
      const { share, burst, only } = fault;
      return onLinks(fault, { type: "loss", perMillion: share, burst, multicastOnly: only !== undefined });
    }
    case "delay":
      return onLinks(fault, { type: "delay", minUs: fault.by.min, maxUs: fault.by.max });
    case "duplicate":
    case "corrupt":
      return onLinks(fault, { type: fault.fault, perMillion: fault.share });
    case "reorder":
      return onLinks(fault, { type: "reorder", perMillion: fault.share, byUs: fault.by });
    case "stream-corrupt":
      return onLinks(fault, { type: fault.fault, perMillion: fault.share, where: fault.where });
    case "misdirect": {
      const answeredBy = fault.to === undefined ? null : links.indexOf(fault.to);
      return onLinks({ to: [fault.bolt] }, { type: fault.fault, answeredBy });
    }
    case "mtu":
      return onLinks(fault, { type: "mtu", bytes: fault.bytes });
    default:
      return assertNever(fault);
  }
}

/** Rules that cut every pair of groups both ways. */
function partition(links: Links, groups: readonly (readonly string[])[]): LinkRule[] {
  const sets = groups.map((group) => new Set(group.map(links.indexOf)));
  return betweenAll(sets, cutAll);
}

/** Rules that cut each bolt from all of these but its neighbors. */
function ring(bolts: readonly number[]): LinkRule[] {
  return bolts.map((bolt, at) => {
    const near = [bolts.at(at - 1), bolt, bolts[(at + 1) % bolts.length]];
    return { from: new Set([bolt]), to: new Set(bolts.filter((other) => !near.includes(other))), effect: cutAll };
  });
}

/** Rules that cut these bolts off from all bolts, both ways. */
function isolate(bolts: readonly number[]): LinkRule[] {
  const cut = new Set(bolts);
  return [
    { from: cut, to: null, effect: cutAll },
    { from: null, to: cut, effect: cutAll },
  ];
}

function applyRules(links: Links, rules: readonly LinkRule[], until: number | undefined): void {
  const numbers = rules.map((rule) => links.conditions.add({ ...rule, onStrike: links.onStrike }));
  links.onChange();
  if (until === undefined) return;
  links.at(until, () => {
    for (const number of numbers) links.conditions.remove(number);
    links.onChange();
  });
}

function flap(links: Links, fault: Extract<Fault, { fault: "flapping" }>): void {
  for (let from: number = fault.at; from < fault.until; from += 2 * fault.every) {
    links.at(from, () => applyRules(links, partition(links, fault.groups), Math.min(from + fault.every, fault.until)));
  }
}

/** Cuts the bolts off one by one in the first half of the fault's time, and reconnects them in the second half. */
function swizzle(links: Links, fault: Extract<Fault, { fault: "swizzle" }>): void {
  const bolts = fault.bolts.map(links.indexOf);
  const step = (fault.until - fault.at) / (2 * bolts.length);
  // The bolts return in a shuffled order.
  const order = bolts.map((_, at) => at);
  for (let at = order.length - 1; at > 0; at--) {
    const other = links.drawBelow(at + 1);
    [order[at], order[other]] = [order[other] ?? at, order[at] ?? other];
  }
  bolts.forEach((bolt, at) => {
    const back = fault.until - step * (order[at] ?? 0);
    links.at(fault.at + step * at, () => applyRules(links, isolate([bolt]), back));
  });
}
