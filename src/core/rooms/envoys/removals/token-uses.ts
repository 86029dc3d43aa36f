/**
 * Counts the uses of an enrollment token at this bolt (EN-2). The records of envoys name their tokens, but a restore
 * loses records, so uses are also written into the removal log, which peers give back. Of a token for many machines
 * only the last use is logged.
 */
import { enrollmentTokenId, type SignedEnrollmentToken } from "../../../fleet-model/statement.ts";
import { placementOf, type EnvoyRecord } from "../../../fleet-model/record.ts";
import type { TokenUse } from "../../../fleet-model/removal-page.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { World } from "../../context.ts";
import type { EnvoysRoom } from "../state.ts";
import { append } from "./log-writer.ts";
import type { KnownRemoval } from "./removal-log.ts";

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
 * Whether this key has a use of the token here that a restore has left without a record. Its agent may never have got
 * the answer, so that use is still its own, unless it was removed since.
 */
export function hasForgottenUse(room: EnvoysRoom, token: SignedEnrollmentToken, envoy: EnvoyId, world: World): boolean {
  if (world.self === null || token.message.count > loggedUsesMax) return false;
  const logged = room.ledger.log.usesOf(enrollmentTokenId(token), world.self);
  return logged.some((use) => use.envoy === envoy && isForgotten(room, use) && removalsAfter(room, use).length === 0);
}

/** The number of logged uses that no record counts, and that no `envoys replace` has given back. */
export function forgottenUses(room: EnvoysRoom, token: string, { self }: World): number {
  const logged = self === null ? [] : room.ledger.log.usesOf(token, self);
  return new Set(logged.filter((use) => isForgotten(room, use)).map(({ envoy }) => envoy)).size;
}

function isForgotten(room: EnvoysRoom, use: TokenUse): boolean {
  const { token, envoy } = use;
  if (countsUse(room.ledger.get(envoy)?.record, token) || countsUse(room.writing.get(envoy), token)) return false;
  return !removalsAfter(room, use).some(({ kind }) => kind === "replace");
}

/**
 * A removal has a higher fence than the enrollments before it, and at most that of those after it. One that an earlier
 * release ordered may have the same fence, and shows only in the tombstone.
 */
function removalsAfter({ ledger }: EnvoysRoom, { envoy, fence }: TokenUse): readonly Pick<KnownRemoval, "kind">[] {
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
