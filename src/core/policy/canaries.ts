/**
 * Finds the machines that a policy changes, and chooses a number of canaries for each change. A change is a crate that
 * a machine gains, loses or gets in another form, or a new value of a variable that one of its crates uses. Where
 * conditions or an expansion give the lines of a crate different resources, each resource that changes is a change of
 * its own, since only some of the crate's machines try it.
 */
import { append, compareText, memoized, sameTexts } from "../kernel/collections.ts";
import { eachInSlices, type Sliced } from "../kernel/slices.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { conditionOf, isWantedWith, type Conditional } from "./conditions/selection.ts";
import { countFor } from "./expansion.ts";
import { sourcesIn } from "./file-source.ts";
import { namesUsedBy } from "./fill.ts";
import type { Origins } from "./irreversible.ts";
import { differsByLine, hasConditionOnVariables, namesOfResource, shareOf, type Given } from "./line-share.ts";
import { contentFor, type LivePolicy } from "./live.ts";
import { planLimits } from "./plan.ts";
import type { Crate, PolicyLine, Variables } from "./policy.ts";
import { pathOrName, resourceId } from "./resource.ts";

/** `name` is for people. `variant` tells changes of one name apart, and may be a secret. */
export interface Change {
  readonly name: string;
  readonly variant: string;
  /** The names of the changes beside which this one needs no mention. */
  readonly partOf?: readonly string[];
  /** Changes of one family count as one if there are too many variants. It is the name unless given. */
  readonly family?: string;
}

/** A machine that could be a canary. The lowest `rank` is chosen first. */
export interface CanaryCandidate {
  readonly hostname: Hostname;
  readonly rank: number;
}

/** The machines that had one line in the old policy and have one line in the new, and so get the same changes. */
export interface ChangeGroup {
  readonly changes: readonly Change[];
  /** The best of them, by rank. */
  readonly candidates: CanaryCandidate[];
}

/** Beyond so many groups or resources, catalogs are not made to see whether the changes of a group cancel out. */
const comparedMax = { groups: 2_000, resources: 50_000 } as const;
/** Beyond so many resources in all, the shares that lines have of their crates are not worked out. */
const sharedMax = 100_000;
/**
 * A family with more variants than this, such as a variable with many new values, is taken for a setting that each
 * machine has its own value for, and counts as one change.
 */
const variantsMax = 8;
/** The conditions of one crate that count as changes; each is decided for every line. */
const conditionsMax = 32;

/** Sorts machines into groups by what a policy changes for them. */
export class ChangeGroups {
  readonly groups: ChangeGroup[] = [];
  readonly #base: LivePolicy | null;
  readonly #next: LivePolicy;
  readonly #crates: readonly [ReadonlyMap<string, Crate>, ReadonlyMap<string, Crate>];
  readonly #byLines = new Map<PolicyLine, Map<PolicyLine | undefined, ChangeGroup | null>>();
  readonly #namesOf = memoized(({ resources }: Crate) => namesUsedBy(resources));
  readonly #testedBy = memoized(({ resources }: Crate) => namesUsedBy(resources.map(conditionOf)));
  readonly #allConditions = memoized((crate: Crate) => newConditions(undefined, crate));
  readonly #newConditions = memoized((crate: Crate) => newConditions(this.#crates[0].get(crate.name), crate));
  readonly #compared = { groups: 0, resources: 0 };
  readonly #shared = { crates: 0, resources: 0 };

  constructor(base: LivePolicy | null, next: LivePolicy) {
    this.#base = base;
    this.#next = next;
    this.#crates = [cratesOf(base), cratesOf(next)];
  }

  /** Null for a machine that the policy does not change. One that loses its line is left as it is. */
  groupOf(hostname: Hostname): ChangeGroup | null {
    const line = this.#next.lineFor(hostname);
    if (line === undefined) return null;
    const before = this.#base?.lineFor(hostname);
    const byBefore = this.#byLines.get(line) ?? new Map<PolicyLine | undefined, ChangeGroup | null>();
    const known = byBefore.get(before);
    if (known !== undefined) return known;
    const changes = this.#changesBetween(before, line);
    const group = changes.length === 0 || this.#isSame(hostname, line) ? null : { changes, candidates: [] };
    this.#byLines.set(line, byBefore.set(before, group));
    if (group !== null) this.groups.push(group);
    return group;
  }

  /** For each line of the machines so far, the lines that they had. */
  get origins(): Origins {
    return this.#byLines;
  }

  /** Rises whenever catalogs or shares are made, which takes far longer than all else here. */
  get compared(): number {
    return this.#compared.groups + this.#shared.crates;
  }

  #isSame(hostname: Hostname, { crates }: PolicyLine): boolean {
    const compared = this.#compared;
    if (compared.groups >= comparedMax.groups || compared.resources >= comparedMax.resources) return false;
    compared.groups++;
    for (const name of crates) compared.resources += this.#crates[1].get(name)?.resources.length ?? 0;
    return this.#base?.fingerprintFor(hostname) === this.#next.fingerprintFor(hostname);
  }

  #changesBetween(before: PolicyLine | undefined, line: PolicyLine): readonly Change[] {
    const had = before?.crates ?? [];
    const lost = had.filter((name) => !line.crates.includes(name));
    const changes = [
      ...line.crates.flatMap((name) =>
        before !== undefined && had.includes(name)
          ? this.#changesIn(name, before, line)
          : this.#gainOf(name, before, line),
      ),
      ...lost.flatMap((name) => crateChange(name, "removed")),
    ];
    const kept = line.crates.filter((name) => had.includes(name));
    const oldOrder = had.filter((name) => !lost.includes(name));
    const isNewList = before === undefined ? changes.length === 0 : !sameTexts(kept, oldOrder);
    return isNewList ? [...changes, { name: "the list of crates", variant: kept.join() }] : changes;
  }

  /**
   * The line's share of the crate. Null if all lines get the same resources in both policies, or beyond `sharedMax`.
   */
  #shareOf(old: Crate | undefined, crate: Crate, line: PolicyLine): readonly Given[] | null {
    if (this.#shared.resources >= sharedMax || ![old ?? crate, crate].some(differsByLine)) return null;
    this.#shared.crates++;
    this.#shared.resources += Math.max(countFor(crate, line), countFor(old ?? crate, line));
    return shareOf(crate, line);
  }

  /**
   * The changes for these new values. A line does not try a value if it lacks all resources that use it, unless that
   * value decides what the line gets.
   */
  #valueChanges(values: Variables, crate: Crate, share: readonly Given[] | null): readonly Change[] {
    const used = share && new Set(share.flatMap(({ resource }) => namesOfResource(resource)));
    const isTried = (variable: string): boolean =>
      used === null || used.has(variable) || this.#testedBy(crate).has(variable) || !this.#namesOf(crate).has(variable);
    return values
      .filter(([variable]) => isTried(variable))
      .map(([variable, value]) => ({ name: `${crate.name}: ${variable}`, variant: value }));
  }

  #gainOf(name: string, before: PolicyLine | undefined, line: PolicyLine): readonly Change[] {
    const [old, crate] = this.#crates.map((crates) => crates.get(name));
    if (crate === undefined) return crateChange(name, "added");
    const values = this.#newValues([...(old?.variables ?? []), ...(before?.variables ?? [])], crate, line, false);
    const share = values.length === 0 ? null : this.#shareOf(undefined, crate, line);
    return [
      ...crateChange(name, "added"),
      ...this.#valueChanges(values, crate, share).map((value) => ({ ...value, partOf: [`crate ${name}`] })),
      ...metBy(line, crate, this.#allConditions(crate)),
    ];
  }

  #changesIn(name: string, before: PolicyLine, line: PolicyLine): readonly Change[] {
    const [old, crate] = this.#crates.map((crates) => crates.get(name));
    if (old === undefined || crate === undefined) return [];
    const isSame = contentFor(old, before) === contentFor(crate, line);
    const values = this.#newValues([...old.variables, ...before.variables], crate, line, !isSame);
    if (isSame && values.length === 0) return [];
    const share = this.#shareOf(old, crate, line);
    return [
      ...(isSame ? [] : crateChange(name, "changed")),
      ...this.#valueChanges(values, crate, share),
      ...(isSame ? [] : metBy(line, crate, this.#newConditions(crate))),
      ...(share === null ? [] : resourceChanges(name, shareOf(old, before), share)),
    ];
  }

  /** `withExpanded`: the variables that the publish has put in count too. */
  #newValues(had: Variables, crate: Crate, line: PolicyLine, withExpanded: boolean): Variables {
    const oldValues = new Map(had);
    // The resources no longer name the variables that the publish has put in, such as the list of an `each`.
    const isUsed = (variable: string): boolean =>
      this.#namesOf(crate).has(variable) || (withExpanded && crate.expansion?.variables.includes(variable) === true);
    return [...new Map([...crate.variables, ...line.variables])].filter(
      ([variable, value]) => oldValues.get(variable) !== value && isUsed(variable),
    );
  }
}

/**
 * A change for each resource that a line gets anew or in another form. A policy does not say which entry an expanded
 * resource was made from, so those of one kind and condition are a family.
 */
function resourceChanges(crate: string, before: readonly Given[], after: readonly Given[]): readonly Change[] {
  const had = new Set(before.map(({ identity }) => identity));
  return after
    .filter(({ identity }) => !had.has(identity))
    .map(({ resource, isSelected }) => {
      const { kind, when = "" } = resource;
      return {
        name: hasConditionOnVariables(resource)
          ? conditionName(crate, when)
          : `${crate}: ${kind} ${pathOrName(resource)}`,
        variant: `${resourceId(resource)} ${sourcesIn([resource])[0]?.digest ?? ""}`,
        partOf: [`crate ${crate}`, ...namesOfResource(resource).map((variable) => `${crate}: ${variable}`)],
        family: JSON.stringify([crate, kind, when, isSelected]),
      };
    });
}

function conditionName(crate: string, when: string): string {
  return `${crate}: when ${when.trim().replace(/\s+/gu, " ")}`;
}

/** The different conditions on variables of the resources that are new or edited in a crate. */
function newConditions(old: Crate | undefined, crate: Crate): readonly Conditional[] {
  const [before = [], after = []] = [old, crate].map((one) => one?.resources.filter(hasConditionOnVariables));
  const known = new Set(before.map((one) => JSON.stringify(one)));
  const conditions = after.filter((one) => !known.has(JSON.stringify(one))).map(conditionOf);
  return [...new Map(conditions.map((one) => [JSON.stringify(one), one])).values()].slice(0, conditionsMax);
}

/** A change for each of these conditions that the variables of a line do not make false. */
function metBy(line: PolicyLine, crate: Crate, conditions: readonly Conditional[]): readonly Change[] {
  if (conditions.length === 0) return [];
  const values = new Map([...crate.variables, ...line.variables]);
  const met = new Set(conditions.filter((one) => isWantedWith(one, values) !== false).map(({ when = "" }) => when));
  return [...met].map((when) => ({ name: conditionName(crate.name, when), variant: "" }));
}

function cratesOf(live: LivePolicy | null): ReadonlyMap<string, Crate> {
  return new Map(live?.policy.crates.map((crate) => [crate.name, crate]));
}

function crateChange(name: string, variant: string): readonly Change[] {
  return [{ name: `crate ${name}`, variant }];
}

/** Keeps a machine if it is among the `count` best of its group. No other could be chosen. */
export function addCandidate({ candidates }: ChangeGroup, candidate: CanaryCandidate, count: number): void {
  const at = candidates.findLastIndex((one) => compareCandidates(one, candidate) < 0) + 1;
  if (at === count) return;
  candidates.splice(at, 0, candidate);
  candidates.length = Math.min(candidates.length, count);
}

function compareCandidates(a: CanaryCandidate, b: CanaryCandidate): number {
  return a.rank - b.rank || compareText(a.hostname, b.hostname);
}

export interface Canaries {
  /** Each with the names of the changes for which it was chosen. */
  readonly chosen: readonly { readonly hostname: Hostname; readonly changes: readonly string[] }[];
  /** The names of the changes that no canary has. If there are too many, the last entry counts the others. */
  readonly unwitnessed: readonly string[];
}

/** Takes machines by their rank, each if one of its changes has fewer than `count` canaries. The names fit `bytesMax`. */
export function* chooseCanaries(groups: readonly ChangeGroup[], count: number, bytesMax: number): Sliced<Canaries> {
  const ways = yield* waysByFamily(groups);
  const keyOf = ({ name, family = name, variant }: Change): string =>
    (ways.get(family)?.size ?? 0) > variantsMax ? family : `${family}\n${variant}`;
  const ranked = groups
    .flatMap((group) => group.candidates.map((candidate) => ({ candidate, group })))
    .sort((a, b) => compareCandidates(a.candidate, b.candidate));
  const covered = new Map<string, number>();
  const chosen = new Map<Hostname, readonly string[]>();
  let bytes = 0;
  for (const { candidate, group } of ranked) {
    yield;
    const wanting = group.changes.filter((change) => (covered.get(keyOf(change)) ?? 0) < count);
    if (wanting.length === 0 || chosen.has(candidate.hostname)) continue;
    bytes += candidate.hostname.length + 2;
    if (chosen.size === planLimits.canaries || bytes > bytesMax) break;
    for (const key of new Set(group.changes.map(keyOf))) covered.set(key, (covered.get(key) ?? 0) + 1);
    chosen.set(candidate.hostname, namesOf(wanting).slice(0, namedMax.ofCanary));
  }
  const untried: Change[] = [];
  const changes = groups.flatMap((group) => group.changes);
  yield* eachInSlices(changes, (change) => covered.has(keyOf(change)) || untried.push(change));
  return {
    chosen: [...chosen].map(([hostname, names]) => ({ hostname, changes: names })),
    unwitnessed: withRestCounted(namesOf(untried)),
  };
}

/** For each family, the different lists of variants that groups have. */
function* waysByFamily(groups: readonly ChangeGroup[]): Sliced<ReadonlyMap<string, ReadonlySet<string>>> {
  const ways = new Map<string, Set<string>>();
  yield* eachInSlices(groups, ({ changes }) => {
    const own = new Map<string, string[]>();
    for (const { name, family = name, variant } of changes) append(own, family, variant);
    for (const [family, variants] of own) ways.getOrInsertComputed(family, () => new Set()).add(variants.join("\n"));
  });
  return ways;
}

const namedMax = { ofCanary: 10, unwitnessed: 50 } as const;

function withRestCounted(names: readonly string[]): readonly string[] {
  if (names.length <= namedMax.unwitnessed) return names;
  const first = names.slice(0, namedMax.unwitnessed - 1);
  return [...first, `each of ${names.length - first.length} more changes`];
}

function namesOf(changes: readonly Change[]): readonly string[] {
  const all = new Set(changes.map(({ name }) => name));
  const told = changes.filter(({ partOf = [] }) => !partOf.some((name) => all.has(name)));
  return [...new Set(told.map(({ name }) => name))];
}
