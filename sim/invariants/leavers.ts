/**
 * Checks that in the end a bolt that has left dials nobody, if two of the members that it dials, or all, can confirm its
 * leaving (I23).
 */
import type { SimProcess } from "../world/process.ts";
import { membersAmong } from "./facts.ts";
import { report, type Finding, type Oracle, type Stage } from "./oracle.ts";

export function leavers(stage: Stage): Oracle {
  return {
    atEnd({ sides }) {
      for (const { servers } of sides) {
        const members = membersAmong(servers);
        for (const server of servers) report(stage, server, leaverFindings(server, members));
      }
    },
  };
}

export function leaverFindings(process: SimProcess, members: readonly SimProcess[]): Finding[] {
  const dialled = process.keyring()?.peers ?? [];
  const [observer, second] = members.filter(
    (member) =>
      knowsOfLeave(member, process) &&
      dialled.some(({ bolt, grpc }) => bolt === member.id && grpc.some((one) => one.startsWith(`${member.host}:`))),
  );
  if (observer === undefined || (second === undefined && dialled.length > 1)) return [];
  return [["I23", `has left, and still dials ${observer.name}, which knows that`]];
}

/** Whether the member has the other as out by a LEAVE that both hold, or by a removal that came after it. */
function knowsOfLeave(member: SimProcess, leaver: SimProcess): boolean {
  const roster = member.bolt()?.roster;
  const standing = roster?.view().byId.get(leaver.id)?.standing;
  if (standing === undefined || !("row" in standing)) return false;
  const body = roster?.get(standing.row)?.message.body;
  const rows = body?.kind === "remove" ? body.cut : [standing.row];
  const own = leaver.bolt()?.roster.ofAuthor(leaver.id) ?? [];
  return own.some(({ message }) => message.body.kind === "leave" && rows.includes(message.id));
}
