/**
 * Finds the machines that a policy changes, and chooses canaries among them: so many for each change. A change is a
 * crate that a machine gains, loses or gets in another form, or a new value of a variable that one of its crates uses.
 * What is new under a condition on variables is a change of its own, since only some of the crate's machines try it.
 */
import { compareText, memoized } from "../kernel/collections.ts";
import { eachInSlices, type Sliced } from "../kernel/slices.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { conditionOf, isWantedWith, type Conditional } from "./conditions/selection.ts";
import { namesUsedBy } from "./fill.ts";
import { contentFor, type LivePolicy } from "./live.ts";
import { planLimits } from "./plan.ts";
import type { Crate, PolicyLine } from "./policy.ts";

/** `name` is for people. `variant` tells changes of one name apart, and may be a secret. */
export interface Change {
  readonly name: string;
  readonly variant: string;
  /** The name of a change beside which this one needs no mention. */
  readonly partOf?: string;
}

/** A machine that could be a canary. The lowest `rank` is chosen first. */
export interface Witness {
  readonly hostname: Hostname;
  readonly rank: number;
}

/** The machines that have the same line as each other in both policies. */
export interface ChangeGroup {
  readonly changes: readonly Change[];
  /** The best of them, by rank. */
  readonly witnesses: Witness[];
}

/** Beyond so many groups or resources, catalogs are not made to see whether the changes of a group cancel out. */
const comparedMax = { groups: 2_000, resources: 50_000 } as const;
/** A variable with more new values is a setting of each machine, and counts as one change. */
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
  readonly #allConditions = memoized((crate: Crate) => newConditions(undefined, crate));
  readonly #newConditions = memoized((crate: Crate) => newConditions(this.#crates[0].get(crate.name), crate));
  readonly #compared = { groups: 0, resources: 0 };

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
    const group = changes.length === 0 || this.#isSame(hostname, line) ? null : { changes, witnesses: [] };
    this.#byLines.set(line, byBefore.set(before, group));
    if (group !== null) this.groups.push(group);
    return group;
  }

  /** The number of groups for which catalogs were made, which takes far longer than all else here. */
  get compared(): number {
    return this.#compared.groups;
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
    const isReordered = before === undefined || had.join() !== line.crates.join();
    return changes.length === 0 && isReordered ? [{ name: "the list of crates", variant: "" }] : changes;
  }

  #gainOf(name: string, before: PolicyLine | undefined, line: PolicyLine): readonly Change[] {
    const [old, crate] = this.#crates.map((crates) => crates.get(name));
    if (crate === undefined) return crateChange(name, "added");
    const values = this.#newValues([...(old?.variables ?? []), ...(before?.variables ?? [])], crate, line, false);
    return [
      ...crateChange(name, "added"),
      ...values.map((value) => ({ ...value, partOf: `crate ${name}` })),
      ...metBy(line, crate, this.#allConditions(crate)),
    ];
  }

  #changesIn(name: string, before: PolicyLine, line: PolicyLine): readonly Change[] {
    const [old, crate] = this.#crates.map((crates) => crates.get(name));
    if (old === undefined || crate === undefined) return [];
    const isSame = contentFor(old, before) === contentFor(crate, line);
    const values = this.#newValues([...old.variables, ...before.variables], crate, line, !isSame);
    return isSame
      ? values
      : [...crateChange(name, "changed"), ...values, ...metBy(line, crate, this.#newConditions(crate))];
  }

  /** `withExpanded`: the variables that the publish has put in count too. */
  #newValues(had: PolicyLine["variables"], crate: Crate, line: PolicyLine, withExpanded: boolean): readonly Change[] {
    const oldValues = new Map(had);
    // The resources no longer name the variables that the publish has put in, such as the list of an `each`.
    const isUsed = (variable: string): boolean =>
      this.#namesOf(crate).has(variable) || (withExpanded && crate.expansion?.variables.includes(variable) === true);
    return [...new Map([...crate.variables, ...line.variables])]
      .filter(([variable, value]) => oldValues.get(variable) !== value && isUsed(variable))
      .map(([variable, value]) => ({ name: `${crate.name}: ${variable}`, variant: value }));
  }
}

/** The different conditions on variables of the resources that are new or edited in a crate. */
function newConditions(old: Crate | undefined, crate: Crate): readonly Conditional[] {
  const [before = [], after = []] = [old, crate].map((one) =>
    one?.resources.filter(({ whenValues }) => whenValues?.some((entry) => entry.includes("{{"))),
  );
  const known = new Set(before.map((one) => JSON.stringify(one)));
  const conditions = after.filter((one) => !known.has(JSON.stringify(one))).map(conditionOf);
  return [...new Map(conditions.map((one) => [JSON.stringify(one), one])).values()].slice(0, conditionsMax);
}

/** A change for each of these conditions that the variables of a line do not make false. */
function metBy(line: PolicyLine, crate: Crate, conditions: readonly Conditional[]): readonly Change[] {
  if (conditions.length === 0) return [];
  const values = new Map([...crate.variables, ...line.variables]);
  const met = new Set(conditions.filter((one) => isWantedWith(one, values) !== false).map(({ when = "" }) => when));
  return [...met].map((when) => ({ name: `${crate.name}: when ${when.trim().replace(/\s+/gu, " ")}`, variant: "" }));
}

function cratesOf(live: LivePolicy | null): ReadonlyMap<string, Crate> {
  return new Map(live?.policy.crates.map((crate) => [crate.name, crate]));
}

function crateChange(name: string, variant: string): readonly Change[] {
  return [{ name: `crate ${name}`, variant }];
}

/** Keeps a machine if it is among the `count` best of its group. No other could be chosen. */
export function addWitness({ witnesses }: ChangeGroup, witness: Witness, count: number): void {
  const at = witnesses.findLastIndex((one) => compareWitnesses(one, witness) < 0) + 1;
  if (at === count) return;
  witnesses.splice(at, 0, witness);
  witnesses.length = Math.min(witnesses.length, count);
}

function compareWitnesses(a: Witness, b: Witness): number {
  return a.rank - b.rank || compareText(a.hostname, b.hostname);
}

export interface Canaries {
  /** Each with the names of the changes for which it was chosen. */
  readonly chosen: readonly { readonly hostname: Hostname; readonly changes: readonly string[] }[];
  /** The names of the changes that no canary has. */
  readonly unwitnessed: readonly string[];
}

/** Takes machines by their rank, each if one of its changes has fewer than `count` canaries. The names fit `bytesMax`. */
export function* chooseCanaries(groups: readonly ChangeGroup[], count: number, bytesMax: number): Sliced<Canaries> {
  const variants = new Map<string, Set<string>>();
  const changes = groups.flatMap((group) => group.changes);
  yield* eachInSlices(changes, ({ name, variant }) =>
    variants.set(name, (variants.get(name) ?? new Set<string>()).add(variant)),
  );
  const keyOf = ({ name, variant }: Change): string =>
    (variants.get(name)?.size ?? 0) > variantsMax ? name : `${name}\n${variant}`;
  const ranked = groups
    .flatMap((group) => group.witnesses.map((witness) => ({ witness, group })))
    .sort((a, b) => compareWitnesses(a.witness, b.witness));
  const covered = new Map<string, number>();
  const chosen = new Map<Hostname, readonly string[]>();
  let bytes = 0;
  for (const { witness, group } of ranked) {
    yield;
    const wanting = group.changes.filter((change) => (covered.get(keyOf(change)) ?? 0) < count);
    if (wanting.length === 0 || chosen.has(witness.hostname)) continue;
    bytes += witness.hostname.length + 2;
    if (chosen.size === planLimits.canaries || bytes > bytesMax) break;
    for (const key of group.changes.map(keyOf)) covered.set(key, (covered.get(key) ?? 0) + 1);
    chosen.set(witness.hostname, namesOf(wanting));
  }
  return {
    chosen: [...chosen].map(([hostname, names]) => ({ hostname, changes: names })),
    unwitnessed: namesOf(changes.filter((change) => !covered.has(keyOf(change)))),
  };
}

const namedMax = 10;

function namesOf(changes: readonly Change[]): readonly string[] {
  const all = new Set(changes.map(({ name }) => name));
  const told = changes.filter(({ partOf }) => partOf === undefined || !all.has(partOf));
  return [...new Set(told.map(({ name }) => name))].slice(0, namedMax);
}
