/**
 * Finds the machines that cannot do what a policy asks, by its assertions, by what its kinds need (kinds/needs.ts), and
 * by the facts and agents that this bolt knows of. Nothing is said of a machine without facts, or of a condition that
 * they leave open.
 */
import { entryOf, type AgentEntry } from "../../../fleet-model/agent-table.ts";
import { levelOfAgent } from "../../../fleet-model/agent.ts";
import { missingKey } from "../../../fleet-model/failed-assertion.ts";
import { factValues, ownFact, type PackedFacts } from "../../../fleet-model/packed-facts.ts";
import { compareText, firstTexts } from "../../../kernel/collections.ts";
import { eachInSlices, type Sliced } from "../../../kernel/slices.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { isWanted, type Known } from "../../../policy/conditions/selection.ts";
import { factOfVariable, unknownFact } from "../../../policy/facts.ts";
import { familyAmong } from "../../../policy/families.ts";
import type { Platform } from "../../../policy/kinds/needs.ts";
import { tableOf } from "../../../policy/line-table.ts";
import { cratesOf, declaredIn } from "../../../policy/live.ts";
import type { Policy, PolicyLine } from "../../../policy/policy.ts";
import { kindOf, resourceId, type Resource } from "../../../policy/resource.ts";
import type { UnableMachines } from "../../../protocol/policy.ts";
import { assertionNeeds, assertionOf, assertionsLevel } from "../../../policy/assertion.ts";
import { fillText, unescapeBraces } from "../../../policy/fill.ts";
import { hidePrivateKeys } from "../../../policy/private-keys.ts";
import { invariant } from "../../../kernel/assert.ts";
import type { ListedFleet } from "../../../protocol/machines.ts";
import type { PolicyWorld } from "../world.ts";

const namedMax = 5;
const groupsMax = 20;

type Report = { readonly unable?: readonly UnableMachines[] };

interface Declared {
  readonly crate: string;
  readonly resource: Resource;
}

/** A platform on which some resource of the policy may fail. All its machines share one such object. */
interface Lacking {
  readonly platform: Platform;
  /** For each line met so far, exactly those of its resources for which `needOf(resource, platform)` is not null. */
  readonly byLine: Map<PolicyLine, readonly Declared[]>;
}

/** The `machines` of one `system` with the same unmet need. `ids` has resource ids, or the messages of assertions. */
type Group = Pick<UnableMachines, "system" | "needs"> & { readonly ids: Set<string>; readonly machines: Set<Hostname> };

/** Takes the snapshot now, and returns the work; null if no resource needs anything. */
export function unableReport(policy: Policy, world: PolicyWorld): Sliced<Report> | null {
  const mayFail = (one: Resource): boolean => (kindOf(one).needs ?? assertionOf(one)) !== undefined;
  if (!policy.crates.some(({ resources }) => resources.some(mayFail))) return null;
  return findUnable(policy, world.machines.fleets());
}

/**
 * Groups the machines that would fail by system and cause. Trying every resource on every machine would take too long
 * in a large fleet, so each question is asked only of what the one before has left:
 *
 *   once for each        question                                       answered by
 *   platform             may any resource of the policy fail on it?     `lackingOf`
 *   platform and line    which resources of that line?                  `byLine`
 *   machine              do its facts meet their conditions?            `isWanted`
 */
function* findUnable(policy: Policy, fleets: readonly ListedFleet[]): Sliced<Report> {
  const lackingOf = lackFinder(policy);
  const groups = new Map<string, Group>();
  const lines = tableOf(policy.lines);
  for (const { tree, agents } of fleets) {
    // In most fleets no machine lacks anything, and then no row is looked at.
    const lackingByAgent = new Map<AgentEntry | undefined, Lacking>();
    yield* eachInSlices(agents.byKey, (entry) => {
      const lacking = lackingOf(entry);
      if (lacking !== null) lackingByAgent.set(entry, lacking);
    });
    for (const { rows } of lackingByAgent.size === 0 ? [] : (tree?.chunks ?? [])) {
      for (const { envoy, hostname } of rows) {
        const entry = entryOf(agents, envoy);
        const lacking = lackingByAgent.get(entry);
        const line = lacking && lines.find(hostname);
        if (lacking === undefined || line === undefined || entry?.facts === undefined) continue;
        const { platform, byLine } = lacking;
        if (!byLine.has(line)) {
          byLine.set(
            line,
            cratesOf(policy, line).flatMap((crate) =>
              declaredIn(crate, line)
                .filter((resource) => needOf(resource, platform) !== null)
                .map((resource) => ({ crate: crate.name, resource })),
            ),
          );
          yield;
        }
        const known = knownOf(hostname, entry.facts);
        // A condition that the facts leave open is no reason to warn: it may well keep the resource off this machine.
        for (const one of byLine.get(line) ?? [])
          if (isWanted(one.resource, known) === true) addToGroup(groups, one, platform, hostname, known);
      }
      yield;
    }
  }
  // Only `groupsMax` are shown, so the largest go first. The key breaks ties, whatever the order of `fleets`.
  const sorted = [...groups].sort(
    ([a, one], [b, other]) => other.machines.size - one.machines.size || compareText(a, b),
  );
  const unable = sorted.slice(0, groupsMax).map(([, { ids, machines, ...cause }]) => ({
    ...cause,
    count: machines.size,
    hostnames: firstTexts([...machines], namedMax),
    resourceCount: ids.size,
    resources: firstTexts([...ids], namedMax),
  }));
  return unable.length === 0 ? {} : { unable };
}

/** What `platform` lacks for `resource`, or null. An assertion may fail anywhere: its condition decides. */
function needOf(resource: Resource, platform: Platform): string | null {
  // An agent that cannot read an assertion does not tell all facts either.
  if (assertionOf(resource) !== undefined) return platform.level < assertionsLevel ? null : assertionNeeds;
  return kindOf(resource).needs?.(platform, resource) ?? null;
}

function addToGroup(
  groups: Map<string, Group>,
  { crate, resource }: Declared,
  platform: Platform,
  hostname: Hostname,
  known: Known,
): void {
  const { system } = platform;
  const needs = needOf(resource, platform);
  invariant(needs !== null, "a resource is reported for a platform that can apply it");
  const group: Group = groups.get(`${system} ${needs}`) ?? { system, needs, ids: new Set(), machines: new Set() };
  groups.set(`${system} ${needs}`, group);
  const message = assertionOf(resource);
  const id = message === undefined ? resourceId(resource) : hidePrivateKeys(unescapeBraces(fillText(message, known)));
  group.ids.add(missingKey.test(id) ? `crate ${crate}: ${id}` : id);
  group.machines.add(hostname);
}

/** Judges each platform once. Null stands for one that is unknown, or can do all that the crates have. */
function lackFinder({ crates }: Policy): (entry: AgentEntry) => Lacking | null {
  const judged = new Map<string, Lacking | null>();
  return ({ facts, agent }) => {
    if (facts === undefined) return null;
    const [system = "", release = ""] = facts.common.split(" ", 2);
    const told = ownFact(facts, "family");
    const level = levelOfAgent(agent);
    const key = `${system} ${release} ${told} ${level}`;
    if (!judged.has(key)) {
      // An agent of 0.2.0 does not tell its family.
      const family = told === unknownFact ? familyAmong([system]) : told;
      const platform = family === undefined ? null : { system, family, major: Number.parseInt(release, 10), level };
      const lacks =
        platform !== null && crates.some(({ resources }) => resources.some((one) => needOf(one, platform) !== null));
      judged.set(key, lacks ? { platform, byLine: new Map() } : null);
    }
    return judged.get(key) ?? null;
  };
}

export function knownOf(hostname: Hostname, facts: PackedFacts): Known {
  const values = factValues(facts);
  return (name) => {
    if (name === "envoy.hostname") return hostname;
    if (name === "envoy.os") return "linux";
    const fact = factOfVariable(name);
    const value = fact === undefined ? undefined : values[fact];
    return value === undefined ? undefined : [value].flat().join(" ");
  };
}
