/**
 * Says which machines a new policy changes, in groups of machines that change alike: the same resources are added,
 * changed or removed, and the same variables get the same new values.
 *
 * Machines that go from one line to another are compared once. In a policy with very many different lines the work is
 * bounded: beyond `comparedMax` resources, machines are counted with others whose crates and changed values are equal.
 */
import { compareText, firstTexts } from "../kernel/collections.ts";
import { atOnce, eachInSlices, type Sliced } from "../kernel/slices.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { editionsOnLines } from "./edition-change.ts";
import { editionChangeName, withoutEdition } from "./edition.ts";
import { unescapeBraces } from "./fill.ts";
import { tableOf } from "./line-table.ts";
import { contentFor, cratesByName, lineResources } from "./live.ts";
import type { Crate, Policy, PolicyLine } from "./policy.ts";
import type { Resource } from "./resource.ts";
import { secrecyOf, type Secrecy } from "./secrecy.ts";
import { hiddenText } from "./secrets.ts";
import { shownValue } from "./variable-value.ts";
import { declarationId } from "./conditions/selection.ts";
import { isMadeName } from "./crate-notes.ts";
import { rulesFor } from "./strict-rules.ts";

export interface ChangeGroup {
  readonly machines: number;
  /** The first of them. */
  readonly hostnames: readonly Hostname[];
  /** Such as `changed file /etc/motd` or `port: 8443`, without secrets. `more` counts those that are left out. */
  readonly changes: readonly string[];
  readonly more: number;
}

export interface ChangingMachines {
  readonly count: number;
  /** All machines that are known. */
  readonly of: number;
  /** The largest groups; their machines may be fewer than `count`. */
  readonly groups: readonly ChangeGroup[];
  /** Set if not all machines were compared resource by resource, so that `count` may be too high. */
  readonly isEstimate?: boolean;
}

export const groupLimits = { groups: 20, hostnames: 5, changes: 10, characters: 120, comparedMax: 40_000 } as const;

/** Machines that go from one line to another. Either is undefined where no line matches. */
interface Move {
  /** `alike` has, by crates and changed values, what the last comparison with this policy found. */
  readonly old: Side & { readonly alike: Map<string, readonly string[]> };
  readonly from: PolicyLine | undefined;
  readonly to: PolicyLine | undefined;
  readonly hostnames: Hostname[];
}

/** A policy with its crates by name. */
interface Side {
  readonly policy: Policy;
  readonly crates: ReadonlyMap<string, Crate>;
}

/** Machines, and the policy that they have; null before the first. During a rollout there are two of these. */
export interface Holding {
  readonly policy: Policy | null;
  /** They keep a later version than the live one, or a rival of it, whose content is not compared. */
  readonly isAhead?: boolean;
  readonly hostnames: readonly Hostname[];
}

export function changingMachines(holdings: readonly Holding[], after: Policy, comparedMax?: number): ChangingMachines {
  return atOnce(changingMachinesInSlices(holdings, after, comparedMax));
}

export function* changingMachinesInSlices(
  holdings: readonly Holding[],
  after: Policy,
  comparedMax: number = groupLimits.comparedMax,
): Sliced<ChangingMachines> {
  const next = sideOf(after);
  const secrecy = secrecyOf([...holdings.flatMap(({ policy }) => policy ?? []), after]);
  const groups = new Map<string, { readonly changes: readonly string[]; readonly moves: Move[] }>();
  let left = comparedMax;
  let isEstimate = false;
  const touched: Move[][] = [];
  for (const holding of holdings) if (holding.isAhead !== true) touched.push(yield* touchedMoves(holding, next));
  for (const move of touched.flat()) {
    yield;
    const { old, from, to } = move;
    const values = newValues(move, next, secrecy);
    const kind = JSON.stringify([from?.crates, to?.crates, values]);
    isEstimate ||= left <= 0;
    if (left > 0) {
      const editions = editionsOnLines(old.policy, from, after, to).map(
        (one) => `changed crate ${editionChangeName(...one)}`,
      );
      const had = resourcesOf(old, from, editions.length > 0);
      yield;
      const gets = resourcesOf(next, to, editions.length > 0);
      left -= had.size + gets.size;
      old.alike.set(kind, [...editions, ...resourceChanges(had, gets)]);
    }
    const resources = old.alike.get(kind) ?? ["not compared: there are too many different entries"];
    if (resources.length === 0) continue;
    const changes = [...values, ...resources];
    const key = changes.join("\n");
    const group = groups.get(key) ?? { changes, moves: [] };
    group.moves.push(move);
    groups.set(key, group);
  }
  const all: { changes: readonly string[]; machines: number; names: Hostname[] }[] = [];
  for (const { changes, moves } of groups.values()) {
    let names: Hostname[] = [];
    let machines = 0;
    yield* eachInSlices(moves, ({ hostnames }) => {
      machines += hostnames.length;
      names = firstTexts(names.concat(hostnames), groupLimits.hostnames);
    });
    all.push({ changes, machines, names });
    yield;
  }
  for (const { isAhead, hostnames } of holdings) {
    if (isAhead !== true || hostnames.length === 0) continue;
    const changes = ["replaced the other version that they keep"];
    all.push({ changes, machines: hostnames.length, names: firstTexts(hostnames, groupLimits.hostnames) });
  }
  all.sort((a, b) => b.machines - a.machines || compareText(a.names[0] ?? "", b.names[0] ?? ""));
  return {
    count: all.reduce((sum, { machines }) => sum + machines, 0),
    of: holdings.reduce((sum, { hostnames }) => sum + hostnames.length, 0),
    groups: all.slice(0, groupLimits.groups).map(({ changes, machines, names }) => ({
      machines,
      hostnames: names,
      changes: changes.slice(0, groupLimits.changes).map((text) => shortened(secrecy.mask(text))),
      more: Math.max(0, changes.length - groupLimits.changes),
    })),
    ...(isEstimate ? { isEstimate } : {}),
  };
}

function sideOf(policy: Policy): Side {
  return { policy, crates: cratesByName(policy.crates) };
}

function isEqual(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** The moves with an edited line or crate. Those of most machines come first, so that they are compared exactly. */
function* touchedMoves({ policy, hostnames }: Holding, next: Side): Sliced<Move[]> {
  const old = { ...sideOf(policy ?? { lines: [], crates: [], sources: [] }), alike: new Map() };
  const withNewValues = new Set(
    [...next.crates].flatMap(([name, { variables }]) =>
      isEqual(old.crates.get(name)?.variables, variables) ? [] : name,
    ),
  );
  const contentOf = ({ crates }: Side, name: string, line: PolicyLine | undefined): string | undefined => {
    const crate = crates.get(name);
    return crate && line && contentFor(crate, line);
  };
  const oldLines = tableOf(old.policy.lines);
  const newLines = tableOf(next.policy.lines);
  const moves = new Map<PolicyLine | undefined, Map<PolicyLine | undefined, Move>>();
  yield* eachInSlices(hostnames, (hostname) => {
    const from = oldLines.find(hostname);
    const to = newLines.find(hostname);
    const byTarget = moves.get(from) ?? new Map<PolicyLine | undefined, Move>();
    const move = byTarget.get(to);
    if (move === undefined) moves.set(from, byTarget.set(to, { old, from, to, hostnames: [hostname] }));
    else move.hostnames.push(hostname);
  });
  const isTouched = ({ from, to }: Move): boolean =>
    !isEqual([from?.crates, from?.variables], [to?.crates, to?.variables]) ||
    to?.crates.some((name) => withNewValues.has(name) || contentOf(old, name, from) !== contentOf(next, name, to)) ===
      true;
  const touched: Move[] = [];
  for (const byTarget of moves.values()) {
    for (const move of byTarget.values()) if (isTouched(move)) touched.push(move);
    yield;
  }
  return touched.sort((a, b) => b.hostnames.length - a.hostnames.length);
}

/** `port: 8443` for each variable that the machines had with another value. */
function newValues({ old, from, to }: Move, next: Side, { isSecret }: Secrecy): string[] {
  const texts = (to?.crates ?? []).flatMap((crate) => {
    if (from?.crates.includes(crate) !== true) return [];
    const had = new Map([...(old.crates.get(crate)?.variables ?? []), ...from.variables]);
    const gets = new Map([...(next.crates.get(crate)?.variables ?? []), ...(to?.variables ?? [])]);
    return [...gets]
      .filter(([name, value]) => (had.get(name) ?? value) !== value && !isMadeName(name))
      .map(([name, value]) => `${name}: ${isSecret(name) ? hiddenText : unescapeBraces(shownValue(value))}`);
  });
  return [...new Set(texts)];
}

/** By id, what a line gives, in the order of a run. */
function resourcesOf(
  { policy, crates }: Side,
  line: PolicyLine | undefined,
  ignoresEdition: boolean,
): ReadonlyMap<string, string> {
  const sorted = line === undefined ? null : lineResources(policy, line);
  const isStrict = line?.crates.some((name) => crates.get(name)?.isStrict === true) === true;
  const resources = sorted?.ok === true ? sorted.resources : [];
  const textOf = (one: Resource): string =>
    JSON.stringify([ignoresEdition ? withoutEdition(one) : one, isStrict ? rulesFor(one) : []]);
  return new Map(resources.map((one) => [declarationId(one), textOf(one)]));
}

function resourceChanges(had: ReadonlyMap<string, string>, gets: ReadonlyMap<string, string>): string[] {
  const changes = [
    ...[...gets].flatMap(([id, text]) => (had.get(id) === text ? [] : `${had.has(id) ? "changed" : "added"} ${id}`)),
    ...[...had.keys()].flatMap((id) => (gets.has(id) ? [] : `removed ${id}`)),
  ];
  return changes.length > 0 || isEqual([...had.keys()], [...gets.keys()]) ? changes : ["changed order of resources"];
}

function shortened(text: string): string {
  return text.length > groupLimits.characters ? `${text.slice(0, groupLimits.characters)}...` : text;
}
