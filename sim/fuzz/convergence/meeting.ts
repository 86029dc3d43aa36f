/**
 * Judges a meeting of two members: they exchange rows and vouch until nothing moves. If they can still talk then, they
 * have to agree, and a bolt that joins later has to get the same.
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import { draftVouch } from "../../../src/core/roster/vouch.ts";
import { disagreement, stillDiffers } from "../../invariants/agreement.ts";
import { exchange } from "./exchange-runner.ts";
import { signedRow } from "./history.ts";
import { routedHostnames } from "./steps.ts";

/** A roster, and the bolt that holds it. */
export interface Party {
  readonly id: BoltId;
  readonly roster: Roster;
}

interface MeetingOptions {
  readonly limitBytes?: number;
  /** Is asked after the first exchange. True ends the meeting, because one from that state was judged before. */
  readonly isJudged?: () => boolean;
}

interface Outcome {
  /** What the two still differ in, if anything. */
  readonly why?: string | undefined;
  /** Whether the meeting came to its end without a new row, so that it does not matter who holds the rosters. */
  readonly isGeneral?: boolean;
}

/** Each removal that comes to light may change which rows count, and so need a further exchange. */
const turnsMax = 24;

export function isMemberIn(roster: Roster, id: BoltId): boolean {
  return roster.view().byId.get(id)?.standing.status === "member";
}

/** The first begins. Their rosters are changed. */
export function meet(one: Party, other: Party, { limitBytes, isJudged }: MeetingOptions = {}): Outcome {
  const canTalk = (): boolean =>
    [one, other].every(({ roster }) => isMemberIn(roster, one.id) && isMemberIn(roster, other.id));
  if (!canTalk()) return {};
  let isGeneral = true;
  for (let turn = 0, quiet = 0; quiet < 2; turn++) {
    if (turn === turnsMax) return { why: `a member's ${stillDiffers} or grows after ${turnsMax} exchanges` };
    const [asker, responder] = turn % 2 === 0 ? [one, other] : [other, one];
    const hasMoved = moves(asker.roster, responder.roster, limitBytes);
    if ((turn === 0 && isJudged?.() === true) || !canTalk()) return {};
    const vouch = draftVouch(asker.roster, asker.id, 1, 0);
    if (vouch !== null) asker.roster.merge([signedRow(vouch.header, vouch.body)]);
    isGeneral &&= vouch === null;
    quiet = hasMoved || vouch !== null ? 0 : quiet + 1;
  }
  const why = textOf("a member's", "that of its peer", one.roster, other.roster);
  return { why: why ?? whyJoinerDiffers(one.roster, limitBytes), isGeneral };
}

/**
 * The joiner begins with the founding alone. The ancestors of a real admission could only bring it more. The two ask in
 * turn, as members do: a bolt that holds an undone removal asks for no rows of its target, and has to be offered them.
 */
function whyJoinerDiffers(member: Roster, limitBytes?: number): string | undefined {
  const joiner = Roster.restore({ rows: member.index.all().slice(0, 1), profiles: [], waiting: [] });
  for (let turn = 0; turn < turnsMax && joiner.digest() !== member.digest(); turn++)
    if (turn % 2 === 0) exchange(joiner, member, limitBytes);
    else exchange(member, joiner, limitBytes);
  return textOf("a later joiner's", "that of a member", joiner, member);
}

/** Runs an exchange, and returns whether it has changed either roster. */
function moves(asker: Roster, responder: Roster, limitBytes?: number): boolean {
  if (asker.digest() === responder.digest()) return false;
  const size = asker.size() + responder.size();
  const digests = [asker.digest(), responder.digest()];
  exchange(asker, responder, limitBytes);
  return asker.size() + responder.size() > size || asker.digest() !== digests[0] || responder.digest() !== digests[1];
}

function textOf(whose: string, which: string, one: Roster, other: Roster): string | undefined {
  const found = disagreement(one, other, routedHostnames);
  if (found === null) return undefined;
  return `${whose} ${stillDiffers} from ${which} in its ${found.part}; it has ${found.ours}, and the other ${found.theirs}`;
}
