/**
 * Checks each roster whenever it changes. An invite admits at most one key (I3), no member is named by a counting REMOVE
 * or LEAVE (I4), equal sets of rows have equal digests, and a set only grows (I6). The checks use the roster's rows and
 * view, never reports; other tests compare the view with a slow reference (VI rules).
 */
import { memoized } from "../../src/core/kernel/collections.ts";
import { hashText, mix32 } from "../../src/core/kernel/random.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import { profileHash, type SignedProfile } from "../../src/core/roster/profile.ts";
import type { Row } from "../../src/core/roster/row.ts";
import type { RosterView } from "../../src/core/roster/view.ts";
import type { Facts } from "./facts.ts";
import { report, type Finding, type Oracle, type Round, type Stage } from "./oracle.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import type { SimProcess } from "../world/process.ts";
import { repeatFindings } from "./bounds.ts";

/** The number of rows above which sets are compared at periodic checks only, not after every step. */
const largeRoster = 1_000;

/** A roster as it was after the last step of its bolt. A new process has another epoch. */
interface Seen {
  readonly epoch: number;
  readonly genesis: RowId | null;
  readonly size: number;
  readonly digest: string;
}

export class Rosters implements Oracle {
  readonly #stage: Stage;
  readonly #facts: Facts;
  /** The digest of each set of rows that a roster has held, by `setName`, and the bolt that held it first. */
  readonly #digests = new Map<string, { readonly digest: string; readonly bolt: string }>();
  readonly #seen = new Map<SimProcess, Seen>();
  /** The servers whose roster has changed since their last periodic check. */
  readonly #changed = new Set<SimProcess>();

  constructor(stage: Stage, facts: Facts) {
    this.#stage = stage;
    this.#facts = facts;
  }

  /** Checks a roster if it has changed, or its process has restarted. */
  onTouched(server: SimProcess): void {
    const roster = server.bolt()?.roster;
    if (roster === undefined) return;
    const seen = this.#seen.get(server);
    const epoch = server.epoch();
    if (seen?.epoch === epoch && seen.size === roster.size() && seen.digest === roster.digest()) return;
    const { genesis, byId, fenced } = roster.view();
    if (seen?.epoch === epoch && seen.size > roster.size()) {
      // A server that moves to another spanner gives up the rows of its own.
      const hasMoved = genesis !== null && seen.genesis !== null && seen.genesis !== genesis;
      if (this.#stage.judges("I6 a server stays in its spanner", !hasMoved))
        this.#stage.fail("I6", server, `a roster shrank from ${seen.size} to ${roster.size()} rows`);
    }
    this.#seen.set(server, { epoch, genesis, size: roster.size(), digest: roster.digest() });
    this.#changed.add(server);
    if (byId.get(server.id)?.standing.status === "removed") this.#facts.everRemoved.add(server);
    for (const id of fenced.keys()) this.#facts.everFenced.add(id);
    // A set that another bolt held first was checked there, and is checked here at the next periodic check.
    if (roster.size() > largeRoster || this.#compareSet(server, roster)) this.#checkView(server, roster);
  }

  check({ active }: Round): void {
    for (const server of active) {
      const roster = server.bolt()?.roster;
      if (roster === undefined || !this.#changed.delete(server)) continue;
      if (roster.size() > largeRoster) this.#compareSet(server, roster);
      this.#checkView(server, roster);
      report(this.#stage, server, repeatFindings(roster, server.id));
    }
  }

  atEnd(): void {
    for (const server of this.#stage.world.processes) {
      const roster = server.bolt()?.roster;
      if (roster === undefined) continue;
      this.#compareSet(server, roster);
      this.#checkView(server, roster);
    }
  }

  #checkView(server: SimProcess, roster: Roster): void {
    report(this.#stage, server, [...tokenFindings(roster.view()), ...memberFindings(roster)]);
  }

  /** I6: equal sets of rows have equal digests. Returns true when no bolt had this set before. */
  #compareSet(server: SimProcess, roster: Roster): boolean {
    const name = setName(roster);
    const digest = roster.digest();
    const before = this.#digests.get(name);
    if (before === undefined) this.#digests.set(name, { digest, bolt: server.name });
    else if (before.digest !== digest)
      this.#stage.fail("I6", server, `one set of rows has two digests; ${before.bolt} had the other`);
    return before === undefined;
  }
}

/** I3: the counting ADMITs of an invite are all for one key. */
export function tokenFindings(view: RosterView): Finding[] {
  const found: Finding[] = [];
  for (const token of view.invites.values()) {
    const keys = new Set(token.admits.filter(({ counts }) => counts).map(({ key }) => key));
    if (keys.size > 1) found.push(["I3", `${token.mint} admits ${keys.size} keys; ${[...keys].join(", ")}`]);
  }
  return found;
}

/** I4: nobody is a member against a REMOVE by an elder or the recovery key, or after its own LEAVE. */
export function memberFindings(roster: Roster): Finding[] {
  const view = roster.view();
  const found: Finding[] = [];
  for (const member of view.members) {
    for (const { message } of roster.index.removesOf(member.id)) {
      const author = view.byId.get(message.origin);
      const isElder = author === undefined ? message.origin === view.recoveryKey : author.order < member.order;
      if (isElder && view.counts(message.id)) {
        found.push(["I4", `${member.name} is a member in spite of ${message.id}`]);
      }
    }
    const leave = roster.ofAuthor(member.id).find(({ message }) => message.body.kind === "leave");
    if (leave !== undefined && view.counts(leave.message.id))
      found.push(["I4", `${member.name} is a member, although it has left`]);
  }
  return found;
}

const wordOfRow = memoized(({ id }: Row) => hashText(id));
const wordOfProfile = memoized((profile: SignedProfile) => hashText(profileHash(profile)));

/** A hash of the set of rows and profiles in a roster, computed independently of the roster's own digest. */
export function setName(roster: Roster): string {
  let low = 0;
  let high = 0;
  for (const { message } of roster.index.all()) {
    const word = wordOfRow(message);
    low = (low + word) | 0;
    high ^= mix32(word, 0x2545f491, 0x6c8e9cf5);
  }
  for (const profile of roster.profiles()) {
    const word = wordOfProfile(profile);
    low = (low + word) | 0;
    high ^= mix32(word, 0x2545f491, 0x6c8e9cf5);
  }
  return `${roster.size()} ${low >>> 0} ${high >>> 0}`;
}
