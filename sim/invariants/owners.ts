/**
 * Checks that equal rosters give a hostname the same owner, and that a plain scan of all pins and claims gives that
 * owner too (I7). The hostnames to probe are made from the patterns of the roster, so that every claim is covered, and
 * from names that nearly match them.
 */
import { memoizedByText } from "../../src/core/kernel/collections.ts";
import { matches, parsePattern, type Pattern } from "../../src/core/pattern/glob.ts";
import { isHostname, type Hostname } from "../../src/core/pattern/hostname.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import { compareRows } from "../../src/core/roster/row.ts";
import type { Age } from "../../src/core/roster/view.ts";
import { report, type End, type Finding, type Oracle, type Round, type Stage } from "./oracle.ts";
import { fewOf } from "../world/names.ts";
import type { SimProcess } from "../world/process.ts";

interface Claim {
  /** The bolt that gets its hostnames, if any does. */
  readonly bolt: BoltId | undefined;
  readonly age: Age;
  readonly pattern: Pattern;
}

/** The owners that one bolt gives to the probed hostnames. */
interface Routes {
  readonly server: SimProcess;
  readonly probes: readonly Hostname[];
  readonly owners: readonly (BoltId | undefined)[];
}

/** The most hostnames that are probed for each distinct roster, at the end and in a thorough round. */
const finalProbes = 10_000;
const periodicProbes = 200;
/** The number of names that are made from each pattern; enough for `?` to stand for every letter once. */
const rounds = 26;

/** For each round a name that the pattern matches, and two that are nearly the same. */
const namesByRound = memoizedByText(256, (pattern) =>
  Array.from({ length: rounds }, (_, round) => {
    const match = filled(pattern, round);
    return [match, `${match}x`, `a.${match}`].filter(isHostname);
  }),
);

export class Owners implements Oracle {
  readonly #stage: Stage;
  /** The routing table of each server at the last thorough round. Only changed tables are compared again. */
  #routings: readonly unknown[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  check({ isThorough }: Round): void {
    if (!isThorough) return;
    const { processes } = this.#stage.world;
    const routings = processes.map((server) => server.bolt()?.roster.routing());
    const changed = processes.filter((_, at) => routings[at] !== this.#routings[at]);
    this.#checkAmong(changed, periodicProbes);
    this.#routings = routings;
  }

  atEnd({ sides }: End): void {
    for (const { servers } of sides) this.#checkAmong(servers, finalProbes);
  }

  /** The first server with each roster is compared with a scan, and the others with that server. */
  #checkAmong(servers: readonly SimProcess[], most: number): void {
    const firsts = new Map<string, Routes>();
    for (const server of servers) {
      const roster = server.bolt()?.roster;
      if (roster === undefined || roster.view().genesis === null) continue;
      const first = firsts.get(roster.digest());
      const probes = first?.probes ?? probesOf(roster, most);
      const routes = { server, probes, owners: ownersOf(roster, probes) };
      if (first === undefined) {
        report(this.#stage, server, scanFindings(roster, probes, routes.owners));
        firsts.set(roster.digest(), routes);
      } else this.#compare(routes, first, roster);
    }
  }

  #compare({ server, probes, owners }: Routes, first: Routes, roster: Roster): void {
    const differing = probes.filter((_, at) => owners[at] !== first.owners[at]);
    if (differing.length === 0) return;
    const which = differing.every((one) => roster.view().pins.has(one)) ? "pinned hostnames" : "hostnames";
    const text = `owns other ${which} than ${first.server.name} with an equal roster; ${fewOf(differing)}`;
    this.#stage.fail("I7", server, text);
  }
}

/** Hostnames to probe, at most `most`. */
export function probesOf(roster: Roster, most: number): Hostname[] {
  const pinned = roster.index.pins().flatMap(({ message: { body } }) => (body.kind === "pin" ? [body.hostname] : []));
  const texts = roster.view().admitted.flatMap(({ patterns }) => patterns.map(({ pattern }) => pattern));
  const probes = new Set<Hostname>(pinned.slice(0, Math.ceil(most / 2)));
  const names = texts.slice(0, most).map(namesByRound);
  for (let round = 0; probes.size < most && round < rounds; round++) {
    for (const ofPattern of names) {
      for (const name of ofPattern[round] ?? []) if (probes.size < most) probes.add(name);
    }
  }
  return [...probes];
}

/** The owner of each of these names. */
export function ownersOf(roster: Roster, probes: readonly Hostname[]): readonly (BoltId | undefined)[] {
  const routing = roster.routing();
  return probes.map((name) => routing.route(name)?.owner.bolt);
}

/** Findings about owners that differ from a plain scan of all claims. */
export function scanFindings(
  roster: Roster,
  probes: readonly Hostname[],
  owners = ownersOf(roster, probes),
): Finding[] {
  const claims = claimsOf(roster);
  const rests = restsOf(roster);
  const pins = pinsOf(roster);
  const found: Finding[] = [];
  probes.forEach((name, at) => {
    const owner = owners[at];
    const matching = claims.filter(({ pattern }) => matches(pattern, name));
    const scanned = pins.get(name) ?? (matching.length > 0 ? matching : rests).find(({ bolt }) => bolt)?.bolt;
    if (owner === scanned) return;
    found.push(["I7", `says that ${name} belongs to ${owner ?? "nobody"}, a scan says ${scanned ?? "nobody"}`]);
  });
  return found;
}

/** The bolt that gets each pinned hostname, by the last counting PIN of that hostname. */
function pinsOf(roster: Roster): ReadonlyMap<Hostname, BoltId> {
  const takers = takersOf(roster);
  const byId = new Map(roster.view().admitted.map((member) => [member.id, member]));
  const pins = new Map<Hostname, BoltId>();
  const successors = new Map<BoltId, BoltId>();
  for (const { id, admittedBy } of byId.values()) {
    const row = roster.get(admittedBy)?.message;
    if (row?.body.kind === "leave") successors.set(row.origin, id);
  }
  for (const { message } of roster.index.pins()) {
    const { body, id } = message;
    if (body.kind !== "pin" || !roster.view().counts(id)) continue;
    let bolt = body.bolt;
    // A pin of a bolt that left passes to its successor, even if that bolt is removed later.
    for (let heir = bolt; heir !== null;) {
      heir = successors.get(heir) ?? null;
      bolt = heir ?? bolt;
    }
    const taker = bolt === null ? undefined : takers.get(bolt);
    if (taker === undefined) pins.delete(body.hostname);
    else pins.set(body.hostname, taker);
  }
  return pins;
}

/** The bolt that gets each member's hostnames: the member while it is active, else its active standby (SB-14). */
function takersOf(roster: Roster): ReadonlyMap<BoltId, BoltId> {
  const { members, fenced, namings } = roster.view();
  const ids = members.map(({ id }) => id);
  const active = new Set(
    ids.filter((id) => !fenced.has(id) && (roster.profile(id)?.message.state ?? "active") === "active"),
  );
  const takers = new Map<BoltId, BoltId>();
  for (const id of ids) {
    const standby = namings.get(id)?.standby ?? id;
    if (active.has(id)) takers.set(id, id);
    else if (active.has(standby) && namings.get(standby)?.primaries.includes(id) === true) takers.set(id, standby);
  }
  return takers;
}

/** The claims to the rest, oldest first. */
function restsOf(roster: Roster): Omit<Claim, "pattern">[] {
  const takers = takersOf(roster);
  const claims = roster.view().members.flatMap(({ id, rest }) => (rest ? { bolt: takers.get(id), age: rest } : []));
  return claims.sort((a, b) => compareRows(a.age, b.age));
}

/** The claims of members, oldest first. Claims of equal age keep the order in which their bolt lists them. */
function claimsOf(roster: Roster): Claim[] {
  const takers = takersOf(roster);
  const claims = roster.view().members.flatMap(({ id, patterns }) =>
    patterns.flatMap(({ pattern, age }): Claim[] => {
      const parsed = parsePattern(pattern);
      return parsed.ok ? [{ bolt: takers.get(id), age, pattern: parsed.value }] : [];
    }),
  );
  return claims.sort((a, b) => compareRows(a.age, b.age));
}

/** A name that the pattern matches, another one each round. */
function filled(pattern: string, round: number): string {
  let stars = 0;
  return pattern
    .replaceAll(/\[([^\]])[^\]]*\]/gu, "$1")
    .replaceAll("?", () => String.fromCharCode("a".charCodeAt(0) + round))
    .replaceAll("*", () => `h${round * 7 + stars++}`);
}
