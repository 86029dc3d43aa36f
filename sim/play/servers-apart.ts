/** Finds the servers that a known limitation keeps from agreeing with the others. Their final state is not judged. */
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import type { Row } from "../../src/core/roster/row.ts";
import { isStandalone, type RosterView } from "../../src/core/roster/view.ts";
import type { Checker } from "../invariants/checker.ts";
import type { SimProcess } from "../world/process.ts";

/**
 * Of running servers that reach each other, those that stay apart until an operator stops them. With a removed
 * bolt go all that still take it for a member. Those that are no members go too, since they may wait for one of these.
 */
export function serversApart(running: readonly SimProcess[], checker: Checker): SimProcess[] {
  const members = running.filter((one) => one.outline()?.phase === "member");
  const unbelieving = members.filter((one) => isRemovedByStranger(one, members));
  const cutOff = members.filter((one) => isBeyondUnknownCut(one, members));
  const removed = [...unbelieving, ...cutOff];
  const standalone = running.filter((one) => isStandaloneAgain(one, members));
  checker.judges("I12 a removed bolt knows its remover", unbelieving.length === 0, "remover-unknown", unbelieving);
  checker.judges("I12 a removed bolt knows the cut", cutOff.length === 0, "cut-unknown", cutOff);
  checker.judges(
    "I12 no bolt was restored to standalone",
    standalone.length === 0,
    "restored-to-standalone",
    standalone,
  );
  if (removed.length + standalone.length === 0) return [];
  const sidesWithRemoved = (server: SimProcess): boolean =>
    removed.some(({ id }) => server.bolt()?.roster.view().byId.get(id)?.standing.status === "member");
  return running.filter((one) => !members.includes(one) || standalone.includes(one) || sidesWithRemoved(one));
}

/** Whether a restored server is standalone, or has founded anew, while its former spanner has it as a member. */
function isStandaloneAgain(server: SimProcess, members: readonly SimProcess[]): boolean {
  const own = server.bolt()?.roster.view();
  if (server.disk.restores === 0 || own === undefined) return false;
  const isFounder = own.byId.get(server.id)?.sponsor === server.id;
  return members.some((other) => {
    const view = other === server ? undefined : other.bolt()?.roster.view();
    return view?.byId.has(server.id) === true && (isStandalone(own) || (isFounder && view.genesis !== own.genesis));
  });
}

/**
 * Whether a member has this server as out by a removal whose signer the server does not know as a member, and nobody
 * can show it why that signer may remove it.
 */
function isRemovedByStranger(server: SimProcess, members: readonly SimProcess[]): boolean {
  const own = server.bolt()?.roster.view();
  return members.some((other) => {
    const roster = other.bolt()?.roster;
    if (own === undefined || roster?.view().genesis !== own.genesis) return false;
    const row = removalIn(roster, server.id);
    if (row === undefined || row.origin === own.recoveryKey) return false;
    if (own.byId.get(row.origin)?.standing.status === "member") return false;
    return !canBeShownGrounds(server, members) || standsAgainst(own, row.origin, roster.view());
  });
}

/** The REMOVE that has removed this key, or has undone its admission. */
function removalIn(roster: Roster, key: BoltId): Row | undefined {
  const standing = roster.view().byId.get(key)?.standing;
  const cause = standing?.status === "removed" ? standing.row : roster.view().orphans.get(key)?.why.row;
  const row = cause === undefined || cause === null ? undefined : roster.get(cause)?.message;
  return row?.body.kind === "remove" ? row : undefined;
}

/** Whether the server dials a member that does not list it. */
function canBeShownGrounds(server: SimProcess, members: readonly SimProcess[]): boolean {
  const own = server.bolt()?.roster.view();
  const shows = (other: SimProcess): boolean => {
    const view = other.bolt()?.roster.view();
    const isDialled = own?.byId.get(other.id)?.standing.status === "member" && view?.genesis === own.genesis;
    return isDialled && view.byId.get(server.id)?.standing.status !== "member";
  };
  return members.some(shows);
}

/** Whether a view has the signer as out, or has a key as out by a row that does not count in the other view. */
function standsAgainst(own: RosterView, signer: BoltId, other: RosterView): boolean {
  if (own.byId.has(signer) || own.orphans.has(signer) || own.recoveryKeys.has(signer)) return true;
  if ([...own.recoveryKeys.keys()].some((key) => !other.recoveryKeys.has(key))) return true;
  return own.admitted.some(({ standing }) => "row" in standing && !other.counts(standing.row));
}

/**
 * Whether a member has removed a sponsor of this server, does not list it, and cuts at a row that it lacks and that
 * nobody can show it: one that is no membership row, or follows another row that it lacks.
 */
function isBeyondUnknownCut(server: SimProcess, members: readonly SimProcess[]): boolean {
  const own = server.bolt()?.roster;
  if (own === undefined || own.waitingCount() === 0) return false;
  const sponsors = new Set([server.id]);
  for (const id of sponsors) sponsors.add(own.view().byId.get(id)?.sponsor ?? id);
  sponsors.delete(server.id);
  const isHidden = (head: Row | undefined): boolean =>
    head === undefined ||
    !["admit", "leave", "remove", "recovery"].includes(head.body.kind) ||
    !own.index.has(head.prev ?? head.id);
  return own.waitingRows().some(({ message: { id, body } }) => {
    if (body.kind !== "remove" || !sponsors.has(body.target)) return false;
    const lacking = body.cut.filter((row) => !own.index.has(row));
    return members.some((other) => {
      const roster = other.bolt()?.roster;
      if (roster?.view().counts(id) !== true || roster.view().byId.has(server.id)) return false;
      return lacking.some((row) => isHidden(roster.get(row)?.message) || !canBeShownGrounds(server, members));
    });
  });
}
