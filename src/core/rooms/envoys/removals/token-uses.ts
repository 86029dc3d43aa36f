/**
 * Counts the uses of an enrollment token at this bolt (EN-2). The records of envoys name their tokens, but a restore
 * loses records, so uses are also written into the removal log, which peers give back. Of a token for many machines
 * only the last use is logged.
 */
import { enrollmentTokenId, type SignedEnrollmentToken } from "../../../fleet-model/statement.ts";
import { placementOf, type EnvoyRecord } from "../../../fleet-model/record.ts";
import type { TokenUse } from "../../../fleet-model/removal-page.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { World } from "../../context.ts";
import type { EnvoysRoom } from "../state.ts";
import { append } from "./log-writer.ts";
import type { KnownRemoval } from "./removal-log.ts";

type Enrollment = Pick<TokenUse, "envoy" | "fence">;
type Ending = Pick<KnownRemoval, "kind" | "last"> & Partial<Pick<KnownRemoval, "undoneBy">>;

/** Every use of a token is logged if it has at most this many. */
const loggedUsesMax = 100;

/** The uses of a token that are spent at this bolt. */
export function usesHere(room: EnvoysRoom, token: SignedEnrollmentToken, world: World): number {
  const id = enrollmentTokenId(token);
  const { count } = token.message;
  const forgotten = forgottenUses(room, id, world);
  return forgotten > 0 && count > loggedUsesMax ? count : forgotten + room.ledger.usesOf(id) + room.writing.usesOf(id);
}

/**
 * Whether this key has a use of the token that a restore or a failover has left without a record here. Its agent may
 * never have got the answer, so that use is still its own, unless it was removed since.
 */
export function hasForgottenUse(room: EnvoysRoom, token: SignedEnrollmentToken, envoy: EnvoyId, world: World): boolean {
  if (world.self === null || token.message.count > loggedUsesMax) return false;
  const partners = [...room.pair.walks.keys(), world.roster.view().standbys.get(world.self) ?? []].flat();
  const bolts = room.ledger.get(envoy) === undefined ? [world.self, ...partners] : [world.self];
  const logged = bolts.flatMap((bolt) => room.ledger.log.usesOf(enrollmentTokenId(token), bolt));
  return logged.some((use) => use.envoy === envoy && isForgotten(room, use) && removalsAfter(room, use).length === 0);
}

/** The number of logged uses that no record counts, and that no `envoys replace` has given back. */
export function forgottenUses(room: EnvoysRoom, token: string, { self }: World): number {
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
export function usesAtPrimary(room: EnvoysRoom, token: string, primary: BoltId): number {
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
export function usesAtStandby(room: EnvoysRoom, token: string, { roster, self }: World): number {
  const view = roster.view();
  const standby = self === null ? undefined : view.standbys.get(self);
  if (standby === undefined || room.pair.walks.has(standby)) return 0;
  const isOnlyStandby = view.byId.get(standby)?.patterns.length === 0;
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
export function logUse(room: EnvoysRoom, token: SignedEnrollmentToken, record: EnvoyRecord, world: World): void {
  const { count } = token.message;
  if (count > loggedUsesMax && usesHere(room, token, world) < count) return;
  append(room, { type: "use", token: enrollmentTokenId(token), envoy: record.envoy, fence: placementOf(record).fence });
}
