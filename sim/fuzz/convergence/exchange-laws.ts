/**
 * Judges the exchange between the rosters that the bolts of a history end with (RO-11 to RO-14). It has to make them equal
 * soon and cheaply: in a running spanner a slow or wasteful exchange hides behind the next one.
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { closureOf } from "../../../src/core/roster/ancestry.ts";
import { answerFetch, answerReconcile, exchangeLimits, fetchMissing } from "../../../src/core/roster/exchange.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import type { SignedRow } from "../../../src/core/roster/row.ts";
import type { Finding } from "../../invariants/oracle.ts";
import { keyOfName } from "./bodies.ts";
import { difference, differenceText } from "./difference.ts";
import { exchange } from "./exchange-runner.ts";
import type { History, Meeting } from "./history.ts";
import { isMemberIn, meet, type Party } from "./meeting.ts";
import { idsOf } from "./readings.ts";
import { historyBolts, type BoltName } from "./steps.ts";
import { vectorOf } from "../../../src/core/roster/vector.ts";

/** Each removal that comes to light may change which rows count, and so need a further exchange. */
const roundsMax = 8;

export function brokenExchange(history: History): Finding | undefined {
  for (const { asker, responder } of history.meetings) {
    const text = meet(partyOf(asker), partyOf(responder)).why;
    if (text !== undefined) return ["I12", `${text}; ${asker[0]} met ${responder[0]}`];
  }
  // A small page has room for the largest row, and in a quarter of it for the heads of any log.
  const heads = Object.values(history.holdings).flatMap((one) => one.authors().map((key) => one.heads(key).length));
  const smallBytes = Math.max(600 + 300 * Math.max(...heads), ...history.rows.map(({ bytes }) => 3 * bytes.length));
  const meetings = [
    ["a", "b", exchangeLimits.pageBytes],
    ["c", "b", exchangeLimits.pageBytes],
    ["d", "a", smallBytes],
  ] as const;
  for (const [asker, responder, limitBytes] of meetings) {
    const text =
      whyMembersApart(rosterOf(history, asker), rosterOf(history, responder), limitBytes) ??
      whyUneven(rosterOf(history, asker), rosterOf(history, responder), limitBytes);
    if (text !== undefined) return ["I12", `${text}; ${asker} asked ${responder}, in pages of ${limitBytes} bytes`];
  }
  const text = whyWaiting(rosterOf(history, "b"), rosterOf(history, "a"));
  return text === undefined ? undefined : ["I12", `${text}; b got the last row of a`];
}

function partyOf([bolt, rows]: Meeting["asker"]): Party {
  return { id: keyOfName(bolt), roster: Roster.restore({ rows, profiles: [], waiting: [] }) };
}

/**
 * The bolts of a history write on when they are no members. So their rosters are put into the hands of keys that are
 * members in both, and of others if an exchange shows that those are out.
 */
function whyMembersApart(one: Roster, other: Roster, limitBytes: number): string | undefined {
  const common = (): BoltId[] => one.view().members.flatMap(({ id }) => (isMemberIn(other, id) ? id : []));
  for (let round = 0; round < roundsMax; round++) {
    const [oldest, next = oldest] = common();
    if (oldest === undefined || next === undefined) break;
    const text = meet({ id: oldest, roster: one }, { id: next, roster: other }, { limitBytes }).why;
    if (text !== undefined || [oldest, next].every((id) => common().includes(id))) return text;
  }
  return undefined;
}

/**
 * Whether the recovery key depends on a row that no exchange passes on, because it was cut off and no counting row
 * descends from it. A new key can cut off the LEAVE that made its author the oldest bolt, for example.
 */
function hasHiddenReplacement(roster: Roster): boolean {
  const { recoveryKeys, countingHeads } = roster.view();
  const exchanged = closureOf(roster.index, [...countingHeads.values()].flat());
  const rows = roster.index.all().filter(({ message }) => exchanged.has(message.id));
  return difference(Roster.restore({ rows, profiles: [], waiting: [] }).view().recoveryKeys, recoveryKeys) !== null;
}

/** Neighbors hold different halves of the profiles. */
function rosterOf({ holdings, profiles }: History, bolt: BoltName): Roster {
  const some = profiles.filter((_, at) => (at + historyBolts.indexOf(bolt)) % 2 === 0);
  return Roster.restore({ rows: holdings[bolt].all(), profiles: some, waiting: [] });
}

function whyUneven(asker: Roster, responder: Roster, limitBytes: number): string | undefined {
  const both = Roster.restore({ rows: [...asker.index.all(), ...responder.index.all()], profiles: [], waiting: [] });
  const isPlain = limitBytes === exchangeLimits.pageBytes && [asker, responder, both].every(isPlainRoster);
  const lacked = lackedBy(asker, both).length + lackedBy(responder, both).length;
  // A profile may come before the row that admits its bolt, and then needs a second exchange.
  const knowsAll = [...asker.profiles(), ...responder.profiles()].every(({ message }) =>
    [asker, responder].every((one) => one.view().byId.has(message.origin)),
  );
  const rounds = isPlain ? (knowsAll ? 1 : 2) : roundsMax;
  const isOneSided = both.size() === Math.max(asker.size(), responder.size());
  const { rows, fetches, staleOffers } = exchange(asker, responder, limitBytes);
  if (staleOffers > 0) return "an exchange offers a profile that is no news";
  if (isPlain && isOneSided && fetches > 0) return "an exchange needs a fetch although only one side lacks rows";
  for (let round = 1; round < rounds && asker.digest() !== responder.digest(); round++)
    if (round % 2 === 0) exchange(asker, responder, limitBytes);
    else exchange(responder, asker, limitBytes);
  const found = difference(summaryOf(asker), summaryOf(responder));
  // Exchanges alone cannot even that out. It takes a VOUCH, and `whyMembersApart` has demanded the outcome.
  if (found !== null && [asker, responder].some(hasHiddenReplacement)) return undefined;
  if (found !== null)
    return `two rosters differ after ${rounds === 1 ? "an exchange" : `${rounds} exchanges`}; ${differenceText("vector", found)}`;
  if (isPlain && rows > lacked)
    return `an exchange sends rows that are there already; it sent ${rows}, and ${lacked} were lacking`;
  // Without the digest the vectors are compared, as when a third bolt has changed something else.
  const reply = answerReconcile(responder, { vector: vectorOf(asker), digest: "" }, limitBytes);
  const needless = Object.entries(reply).find(([, list]) => Array.isArray(list) && list.length > 0);
  if (needless !== undefined) return `a roster answers an equal vector with a list of ${needless[0]}`;
  const { content } = exchange(asker, responder, limitBytes);
  return content === 0 ? undefined : `equal rosters send each other rows or profiles; they sent ${content} bytes`;
}

function summaryOf(roster: Roster): object {
  return {
    heads: roster.view().countingHeads,
    profiles: new Map(vectorOf(roster).profiles.map(({ author, stamp }) => [author, stamp])),
  };
}

/** Whether all rows count and no log is forked, so that the heads tell exactly what it holds. */
function isPlainRoster(roster: Roster): boolean {
  const { index } = roster;
  const isWhole = ({ message: { id, body } }: SignedRow): boolean => roster.view().counts(id) && body.kind !== "remove";
  return index.all().every(isWhole) && index.authors().every((key) => index.heads(key).length === 1);
}

function lackedBy(roster: Roster, other: Roster): SignedRow[] {
  return other.index.all().filter(({ message }) => roster.get(message.id) === undefined);
}

/** A pushed row that has to wait leads to fetches, each of which brings all that it asks for. */
function whyWaiting(receiver: Roster, sender: Roster): string | undefined {
  receiver.merge(sender.index.all().slice(-1));
  for (let left = sender.size(); left > 0; left--) {
    const request = fetchMissing(receiver);
    if (request === undefined) break;
    if (receiver.waitingCount() === 0) return "a roster fetches rows while none waits";
    receiver.merge(answerFetch(sender, request, Infinity).rows);
  }
  const waiting = idsOf(receiver.waitingRows());
  return waiting.length === 0 ? undefined : `rows still wait after their fetches; they are ${waiting.join(", ")}`;
}
