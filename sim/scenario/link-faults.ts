/** Faults of links, and latency between segments, as rules for a simulated or a real network. */
import { assertNever } from "../../src/core/kernel/assert.ts";
import type { LinkConditions, LinkRule } from "../world/link-conditions.ts";
import type { Fault } from "./fault-forms.ts";
import type { Scenario } from "./grammar.ts";
import { boltNames } from "./load.ts";

export interface Links {
  readonly conditions: LinkConditions;
  readonly indexOf: (bolt: string) => number;
  readonly at: (atUs: number, action: () => void) => void;
  readonly onChange: () => void;
  readonly drawBelow: (bound: number) => number;
}

const kinds = [
  "partition",
  "isolate",
  "one-way",
  "bridge",
  "flapping",
  "swizzle",
  "multicast-cut",
  "stream-cut",
  "loss",
  "delay",
  "duplicate",
  "reorder",
  "corrupt",
  "mtu",
] as const;
type LinkFault = Extract<Fault, { fault: (typeof kinds)[number] }>;

export function isLinkFault(fault: Fault): fault is LinkFault {
  return kinds.some((kind) => kind === fault.fault);
}

/** Starts the fault now, and schedules its end. */
export function applyLinkFault(links: Links, fault: LinkFault): void {
  if (fault.fault === "flapping") flap(links, fault);
  else if (fault.fault === "swizzle") swizzle(links, fault);
  else applyRules(links, networkRules(links, fault), fault.until);
}

/** By bolt, the number of its multicast segment. */
export function segmentsOf(scenario: Scenario): number[] {
  const names = boltNames(scenario).map((name) => scenario.bolts.each[name]?.segment ?? "lan");
  const distinct = [...new Set(names)];
  return names.map((name) => distinct.indexOf(name));
}

export function segmentRules(scenario: Scenario): LinkRule[] {
  const { between } = scenario.network;
  if (between === undefined) return [];
  const sets: Set<number>[] = [];
  segmentsOf(scenario).forEach((segment, bolt) => (sets[segment] ??= new Set()).add(bolt));
  return betweenAll(sets, { type: "delay", minUs: between.min, maxUs: between.max });
}

function betweenAll(sets: readonly ReadonlySet<number>[], effect: LinkRule["effect"]): LinkRule[] {
  return sets.flatMap((from) => sets.filter((to) => to !== from).map((to) => ({ from, to, effect })));
}

function networkRules(links: Links, fault: Exclude<LinkFault, { fault: "flapping" | "swizzle" }>): LinkRule[] {
  const set = (names: readonly string[] | undefined): ReadonlySet<number> | null =>
    names === undefined ? null : new Set(names.map(links.indexOf));
  switch (fault.fault) {
    case "partition":
      return partition(links, fault.groups);
    case "isolate": {
      const cut = set(fault.bolts);
      const effect = { type: "cut", carries: "all" } as const;
      return [
        { from: cut, to: null, effect },
        { from: null, to: cut, effect },
      ];
    }
    case "one-way":
      return [{ from: set(fault.from), to: set(fault.to), effect: { type: "cut", carries: "all" } }];
    case "bridge":
      return partition(
        links,
        fault.groups.map((group) => group.filter((name) => name !== fault.by)),
      );
    case "multicast-cut":
      return [{ from: set(fault.from), to: set(fault.to), effect: { type: "cut", carries: "multicast" } }];
    case "stream-cut":
      return [{ from: set(fault.from), to: set(fault.to), effect: { type: "cut", carries: "streams" } }];
    case "loss": {
      const { share, burst, only } = fault;
      const effect = { type: "loss", perMillion: share, burst, multicastOnly: only !== undefined } as const;
      return [{ from: set(fault.from), to: set(fault.to), effect }];
    }
    case "delay": {
      const effect = { type: "delay", minUs: fault.by.min, maxUs: fault.by.max } as const;
      return [{ from: set(fault.from), to: set(fault.to), effect }];
    }
    case "duplicate":
    case "corrupt":
      return [{ from: set(fault.from), to: set(fault.to), effect: { type: fault.fault, perMillion: fault.share } }];
    case "reorder": {
      const effect = { type: "reorder", perMillion: fault.share, byUs: fault.by } as const;
      return [{ from: set(fault.from), to: set(fault.to), effect }];
    }
    case "mtu":
      return [{ from: set(fault.from), to: set(fault.to), effect: { type: "mtu", bytes: fault.bytes } }];
    default:
      return assertNever(fault);
  }
}

/** Rules that cut every pair of groups both ways. */
function partition(links: Links, groups: readonly (readonly string[])[]): LinkRule[] {
  const sets = groups.map((group) => new Set(group.map(links.indexOf)));
  return betweenAll(sets, { type: "cut", carries: "all" });
}

function applyRules(links: Links, rules: readonly LinkRule[], until: number | undefined): void {
  const numbers = rules.map((rule) => links.conditions.add(rule));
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
    const cut = new Set([bolt]);
    const effect = { type: "cut", carries: "all" } as const;
    const rules: LinkRule[] = [
      { from: cut, to: null, effect },
      { from: null, to: cut, effect },
    ];
    const back = fault.until - step * (order[at] ?? 0);
    links.at(fault.at + step * at, () => applyRules(links, rules, back));
  });
}
