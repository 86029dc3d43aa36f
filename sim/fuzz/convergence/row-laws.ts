/**
 * Judges single rows: what is written reads back the same (RO-3), a row in a wrong place is refused (RO-7, RO-8), and
 * one that changes nothing costs no cache.
 */
import { required } from "../../../src/core/kernel/assert.ts";
import { decodeProfile } from "../../../src/core/roster/profile.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import type { RowHeader } from "../../../src/core/roster/row.ts";
import type { Finding } from "../../invariants/oracle.ts";
import { keyOfName } from "./bodies.ts";
import { difference, differenceText } from "./difference.ts";
import { signedRow, type History } from "./history.ts";

export function brokenForm(history: History): Finding | undefined {
  for (const one of history.written) {
    const found =
      "row" in one
        ? difference(one.row.message, one.meant)
        : difference(decodeProfile(one.profile.bytes), one.profile.message);
    if (found !== null)
      return ["I6", `what was written reads back as something else; ${differenceText(one.name, found)}`];
  }
  const roster = Roster.restore({ rows: history.rows, profiles: history.profiles, waiting: [] });
  return unrefused(roster, history) ?? unkept(roster);
}

/** Rooms tell by identity that nothing has changed, so a row that bears on nothing must leave these as they are. */
function unkept(roster: Roster): Finding | undefined {
  const partsOf = (): [string, unknown][] => {
    const { admitted, members, byId, policies, pins, namings, standbys } = roster.view();
    const pauses = roster.index.pauses();
    return Object.entries({
      admitted,
      members,
      byId,
      policies,
      pins,
      namings,
      standbys,
      pauses,
      routing: roster.routing(),
    });
  };
  const before = new Map(partsOf());
  roster.merge([signedRow(roster.nextHeader(keyOfName("a"), 1, 1), { kind: "return", takeovers: [] })]);
  before.set("view", roster.view());
  const renewed = [...partsOf(), ["view", roster.view()] as const].find(([name, part]) => before.get(name) !== part);
  return renewed && ["I6", `a roster computes its ${renewed[0]} anew although nothing has changed for that`];
}

/** Offers flawed rows after the last one, each when another row waits for it. */
function unrefused(roster: Roster, { rows, genesis }: History): Finding | undefined {
  const last = required(rows.at(-1), "a history has no founding").message;
  const next = { ...last, genesis, prev: last.id, seen: last.id, seq: last.seq + 1, rank: last.rank + 1 };
  const body = { kind: "claim", patterns: [] } as const;
  const flaws: Record<string, Partial<RowHeader>> = {
    "a wrong rank": { rank: next.rank + 1 },
    "a gap in its log": { seq: next.seq + 1 },
    "a stranger as its author": { origin: keyOfName("stranger"), seq: 1 },
    "another spanner": { genesis: "f".repeat(64) as typeof genesis },
  };
  for (const [flaw, fields] of Object.entries(flaws)) {
    const flawed = signedRow({ ...next, ...fields }, body);
    const child = signedRow({ ...next, seen: flawed.message.id }, body);
    roster.merge([child, signedRow({ ...next, seen: child.message.id }, body)]);
    const { refused, merged, waiting } = roster.merge([flawed]);
    const found = difference(
      { merged: merged.length, refused: refused.length, waiting },
      { merged: 0, refused: 3, waiting: 0 },
    );
    if (found === null) continue;
    return [
      "I6",
      `a row with ${flaw} is not refused with two that wait for it; after ${last.id}, ${differenceText("merge()", found)}`,
    ];
  }
  return undefined;
}
