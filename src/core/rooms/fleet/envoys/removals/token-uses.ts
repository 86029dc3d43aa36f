/**
 * Counts the uses of an enrollment token, at this bolt and in total (EN-2). The records of envoys name their tokens,
 * but a restore loses records and a bolt may be away, so uses are also written into the removal log, which all bolts
 * keep. Of a token for many machines only the last use is logged.
 */
import { enrollmentTokenId, isTotal, type SignedEnrollmentToken } from "../../../../fleet-model/statement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { TokenUse } from "../../../../fleet-model/removal-page.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import type { EnrollmentRequest } from "../../../../protocol/peer.ts";
import type { NameStandby } from "../../../../roster/row.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { World } from "../../../context.ts";
import type { EnvoysRoom, Tally } from "../state.ts";
import { append } from "./log-writer.ts";
import type { KnownRemoval } from "./removal-log.ts";

type Token = { readonly id: string; readonly count: number };
type Enrollment = Pick<TokenUse, "envoy" | "fence">;
type Ending = Pick<KnownRemoval, "kind" | "last"> & Partial<Pick<KnownRemoval, "undoneBy">>;

/** Every use of a token is logged if it has at most this many. */
export const loggedUsesMax = 100;

export const noTally: Tally = { uses: new Map(), reserved: 0 };

/**
 * The uses of a token at all bolts: the machines in the log, and those that this bolt, its copies and the bolts in
 * `told` have beyond what they have logged. A machine that has had to enroll at two bolts counts once.
 */
export function totalUses(room: EnvoysRoom, token: Token, told: ReadonlyMap<BoltId, number>, world: World): number {
  const { self, links, roster } = world;
  const { members, namings } = roster.view();
  const counts = new Map(told);
  if (self !== null) counts.set(self, usesHere(room, token, world));
  for (const primary of room.pair.walks.keys())
    if (!counts.has(primary)) counts.set(primary, usesAtPrimary(room, token.id, primary));
  const logged = room.ledger.log.allUsesOf(token.id).filter((use) => !isGivenBack(room, use));
  // What a bolt tells includes the uses of its absent partner.
  const countedBy = (writer: BoltId): BoltId => {
    const partner = counts.has(writer) ? undefined : speakerOf(namings.get(writer));
    return partner === undefined || partner === self ? writer : partner;
  };
  let total = machinesIn(logged);
  for (const [bolt, uses] of counts)
    total += Math.max(0, uses - machinesIn(logged.filter(({ writer }) => countedBy(writer) === bolt)));
  if (token.count <= loggedUsesMax || logged.length === 0) return total;
  // Its last use is logged, and only all bolts together can tell that `envoys replace` has given one back since.
  const counters = [...members.map(({ id }) => id), ...logged.map(({ writer }) => writer)];
  return counters.every((bolt) => bolt === self || links.has(bolt)) ? total : Math.max(total, token.count);
}

/** Only one partner names the uses of an absent bolt: its standby, or if it has none, its first primary. */
export function speakerOf(naming: NameStandby | undefined): BoltId | undefined {
  return naming?.standby ?? naming?.primaries[0];
}

/** The uses that count against a token, as far as this bolt knows without asking another. */
export function knownUses(
  room: EnvoysRoom,
  token: Token & { readonly isTotal?: true | undefined },
  world: World,
): number {
  return token.isTotal ? totalUses(room, token, noTally.uses, world) : spentUses(room, token, world);
}

/** The uses of a token at this bolt and at its partners. Without a choice of partners, all of them count. */
export function spentUses(
  room: EnvoysRoom,
  token: Token,
  world: World,
  isCounted: (partner: BoltId) => boolean = () => true,
): number {
  return usesHere(room, token, world) + usesAtPartners(room, token.id, world, isCounted);
}

/** The part of those uses that the chosen partners have allowed. */
export function usesAtPartners(
  room: EnvoysRoom,
  token: string,
  world: World,
  isCounted: (partner: BoltId) => boolean,
): number {
  const partners = partnersOf(room, world).filter(isCounted);
  return partners.reduce((sum, bolt) => sum + usesAtPartner(room, token, bolt, world), 0);
}

/** The bolts whose uses count here too: the primaries that this bolt replaces, and its standbys. */
function partnersOf(room: EnvoysRoom, world: World): BoltId[] {
  const candidates = new Set([...room.pair.walks.keys(), ...world.roster.view().namings.keys()]);
  return [...candidates].filter((bolt) => replaces(room, bolt, world) || isOwnStandby(bolt, world));
}

/** Whether this bolt serves in place of that one. Without a copy, it still has the log of a dead primary. */
export function replaces({ pair }: EnvoysRoom, primary: BoltId, { roster, self }: World): boolean {
  const { fenced, standbys } = roster.view();
  return pair.walks.has(primary) || (fenced.has(primary) && standbys.get(primary) === self);
}

/** Whether that bolt is the standby of this one, or was until it left or was removed. */
function isOwnStandby(bolt: BoltId, { roster, self }: World): boolean {
  if (self === null) return false;
  const view = roster.view();
  if (hasDeparted(view, bolt)) return view.namings.get(bolt)?.primaries.includes(self) === true;
  return view.standbys.get(self) === bolt;
}

function usesAtPartner(room: EnvoysRoom, token: string, bolt: BoltId, world: World): number {
  return replaces(room, bolt, world) ? usesAtPrimary(room, token, bolt) : usesAtStandby(room, token, bolt, world);
}

/** The uses of a token that this bolt has allowed itself. */
function usesHere(room: EnvoysRoom, { id, count }: Token, world: World): number {
  const forgotten = forgottenUses(room, id, world);
  return forgotten > 0 && count > loggedUsesMax ? count : forgotten + room.ledger.usesOf(id) + room.writing.usesOf(id);
}

/**
 * Whether this key has a use of the token that a restore, a failover or the loss of a bolt has left without a record
 * here. Its agent may never have got the answer, so that use is still its own, unless it was removed since.
 */
export function hasForgottenUse(
  room: EnvoysRoom,
  { token, envoy, isRename }: EnrollmentRequest,
  world: World,
): boolean {
  if (token.message.count > loggedUsesMax) return false;
  const isAway = (bolt: BoltId): boolean => isTotal(token.message) && isRename !== true && !world.links.has(bolt);
  const partners = partnersOf(room, world);
  const logged = room.ledger.log.allUsesOf(enrollmentTokenId(token)).filter(({ writer }) => {
    return (
      writer === world.self || (room.ledger.get(envoy) === undefined && (partners.includes(writer) || isAway(writer)))
    );
  });
  return logged.some((use) => use.envoy === envoy && isForgotten(room, use) && removalsAfter(room, use).length === 0);
}

/** The number of logged uses that no record counts, and that no `envoys replace` has given back. */
function forgottenUses(room: EnvoysRoom, token: string, { self }: World): number {
  const logged = self === null ? [] : room.ledger.log.usesOf(token, self);
  return machinesIn(logged.filter((use) => isForgotten(room, use)));
}

function isForgotten(room: EnvoysRoom, use: TokenUse): boolean {
  const { token, envoy } = use;
  if (countsUse(room.ledger.get(envoy)?.record, token) || countsUse(room.writing.get(envoy), token)) return false;
  return !isGivenBack(room, use);
}

/** Only the removal that ended the enrollment decides. A later `envoys replace` is about a later one. */
function isGivenBack(room: EnvoysRoom, use: Enrollment): boolean {
  const removals = removalsAfter(room, use).filter(
    ({ kind, undoneBy = [] }) => kind === "replace" || undoneBy.length === 0,
  );
  const first = removals.reduce((lowest, { last }) => Math.min(lowest, last.fence), Infinity);
  return removals.some(({ kind, last }) => kind === "replace" && last.fence === first);
}

/** The uses of a token at a primary that this bolt replaces: those in its copy, and those that it has logged. */
function usesAtPrimary(room: EnvoysRoom, token: string, primary: BoltId): number {
  const copied = room.pair.walks.get(primary)?.uses?.get(token) ?? [];
  if (copied.length > loggedUsesMax) return copied.length;
  const lasting = copied.filter((use) => !isGivenBack(room, use));
  const logged = room.ledger.log
    .usesOf(token, primary)
    .filter((use) => isForgotten(room, use) && !lasting.some(({ envoy }) => envoy === use.envoy));
  return lasting.length + machinesIn(logged);
}

/**
 * The uses of a token that this bolt's standby has allowed in its place. Of a standby with patterns of its own, only
 * those count whose machines have come here.
 */
function usesAtStandby(room: EnvoysRoom, token: string, standby: BoltId, { roster }: World): number {
  const member = roster.view().byId.get(standby);
  const isOnlyStandby = member?.patterns.length === 0 && member.rest === null;
  const logged = room.ledger.log.usesOf(token, standby).filter((use) => isForgotten(room, use));
  return machinesIn(logged.filter(({ envoy }) => isOnlyStandby || room.ledger.get(envoy) !== undefined));
}

function machinesIn(uses: readonly Enrollment[]): number {
  return new Set(uses.map(({ envoy }) => envoy)).size;
}

/**
 * A removal has a higher fence than the enrollments before it, and at most that of those after it. One that an earlier
 * release ordered may have the same fence, and shows only in the tombstone.
 */
function removalsAfter({ ledger }: EnvoysRoom, { envoy, fence }: Enrollment): readonly Ending[] {
  const state = ledger.get(envoy)?.record.state;
  const logged = ledger.log
    .removalsOf(envoy)
    .filter(({ last, isFinal }) => (isFinal ? last.fence > fence : last.fence >= fence));
  return state?.type === "removed" && state.last.fence >= fence ? [...logged, state] : logged;
}

function countsUse(record: EnvoyRecord | undefined, token: string): boolean {
  return record?.token === token || record?.earlierTokens?.includes(token) === true;
}

/** Logs the use of a token by a record that has just been given to `writeRecord`. */
export function logUse(
  room: EnvoysRoom,
  token: SignedEnrollmentToken,
  record: EnvoyRecord,
  world: World,
  tally: Tally = noTally,
): void {
  const { count } = token.message;
  const id = enrollmentTokenId(token);
  const spent = (): number =>
    isTotal(token.message) ? totalUses(room, { id, count }, tally.uses, world) : usesHere(room, { id, count }, world);
  if (count > loggedUsesMax && spent() < count) return;
  append(room, { type: "use", token: id, envoy: record.envoy, fence: placementOf(record).fence });
}
