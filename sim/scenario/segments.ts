/** The segments of a scenario's network: which bolts hear each other's multicast, and the lines between them. */
import type { LinkRule } from "../world/link-conditions.ts";
import type { Scenario } from "./grammar.ts";
import { segmentOf } from "./line-checks.ts";
import { boltNames } from "./load.ts";
import { usualQueue } from "./network-forms.ts";
import { sitesOf } from "./sites.ts";

type LineForm = NonNullable<Scenario["network"]["lines"]>[number];

/** The name of each bolt's segment, by the index of the bolt. */
function segmentNames(scenario: Scenario): string[] {
  return boltNames(scenario).map((name) => segmentOf(scenario, name));
}

/** The number of each bolt's multicast segment, by the index of the bolt. */
export function segmentsOf(scenario: Scenario): number[] {
  const names = segmentNames(scenario);
  const distinct = [...new Set(names)];
  return names.map((name) => distinct.indexOf(name));
}

/** The permanent rules of the lines. A message from a site to another segment crosses two lines. */
export function segmentRules(scenario: Scenario): LinkRule[] {
  const { between, bandwidth, queue = usualQueue, lines = [] } = scenario.network;
  if (between === undefined && bandwidth === undefined && lines.length === 0) return [];
  const names = segmentNames(scenario);
  const bolts = boltNames(scenario);
  const sites = sitesOf(scenario);
  const segments = new Map<string, Set<number>>();
  names.forEach((name, bolt) => segments.set(name, (segments.get(name) ?? new Set<number>()).add(bolt)));
  for (const { index, near } of sites.values())
    segments.get(names[Math.max(0, bolts.indexOf(near ?? ""))] ?? "")?.add(index);
  const ofSegments = [...segments].flatMap(([a, from]) =>
    [...segments].flatMap(([b, to]) => {
      if (a === b) return [];
      const own = lines.find((one) => one.between?.includes(a) === true && one.between.includes(b));
      const form = { delay: own?.delay ?? between, bandwidth: own?.bandwidth ?? bandwidth };
      return rulesOf(`from ${a} to ${b}`, { from, to }, form, own?.queue ?? queue);
    }),
  );
  const ofSites = [...sites].flatMap(([name, { index }]) => {
    const own = lines.find(({ site }) => site === name);
    if (own === undefined) return [];
    const site = new Set([index]);
    return [
      ...rulesOf(`from ${name}`, { from: site, to: null }, own, own.queue ?? queue),
      ...rulesOf(`to ${name}`, { from: null, to: site }, own, own.queue ?? queue),
    ];
  });
  return [...ofSegments, ...ofSites];
}

function rulesOf(name: string, ends: Pick<LinkRule, "from" | "to">, form: LineForm, queueUs: number): LinkRule[] {
  const { delay, bandwidth: bytesPerS } = form;
  const effects: LinkRule["effect"][] = [];
  if (delay !== undefined) effects.push({ type: "delay", minUs: delay.min, maxUs: delay.max });
  if (bytesPerS !== undefined) effects.push({ type: "line", line: { name, bytesPerS, queueUs } });
  return effects.map((effect) => ({ ...ends, effect }));
}
