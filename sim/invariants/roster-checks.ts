/**
 * Invariants of every view at every moment: a token admits at most one key (I3), no member is named by a counting
 * REMOVE or LEAVE (I4), equal sets have equal digests and sets only grow (I6). Uses the roster's rows and view, never
 * reports; other tests compare the view with a slow reference (VI rules).
 */
import { memoized } from "../../src/core/kernel/collections.ts";
import { hashText, mix32 } from "../../src/core/kernel/random.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import { profileHash, type SignedProfile } from "../../src/core/roster/profile.ts";
import type { Row } from "../../src/core/roster/row.ts";
import type { RosterView } from "../../src/core/roster/view.ts";

/** A finding of a check: the oracle and a sentence. */
export type Finding = readonly [oracle: string, text: string];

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
