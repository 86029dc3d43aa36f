/**
 * Checks the list of tokens after an incident (P6): a token stays in the list although its maker is dead, has left or
 * was removed. It is then cancelled, unless the maker's standby had taken over.
 */
import type { SignedEnrollmentToken } from "../../../src/core/fleet-model/statement.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";
import { askedBy, mayBeCut, mayHaveForgotten, type GroundTruth, type Question } from "./ground-truth.ts";

export interface MadeToken {
  readonly signed: SignedEnrollmentToken;
  readonly order: SentRequest;
  /** The bolts that were in touch with its maker when it was made. */
  readonly contacts: readonly SimProcess[];
}

/** Among so many servers, each keeps the tokens of all others. */
const allKeepMax = 4;
/** The time for a token to reach the disks of other bolts. */
const keptUs = 5_000_000;

function ordersOf({ history }: Scene, types: RegExp): SentRequest[] {
  return history.requests.filter(
    (sent) => types.test(sent.request.type) && !isDryRun(sent.request) && outcomeOf(sent) !== "refused",
  );
}

/** Whether all was calm while the token was made and passed on. */
function isMadeInCalm(scene: Scene, { sentUs, answeredUs }: SentRequest): boolean {
  const span = { fromUs: sentUs, toUs: (answeredUs ?? sentUs) + keptUs };
  return scene.judges("P6 a token outlives its maker", scene.world.calm.holds(span, "servers"));
}

/** Whether a bolt that has answered the question was told of the token, and it has not expired. */
export function mustOutliveMaker(
  truth: GroundTruth,
  token: MadeToken,
  question: Question,
  missing: readonly string[],
): boolean {
  const { scene, clocks } = truth;
  const { order, contacts, signed } = token;
  const knownUs = (order.answeredUs ?? Infinity) + keptUs;
  // In a larger spanner, the bolts that have answered may not be among the token's keepers.
  if (scene.world.processes.length > allKeepMax) return false;
  // The token may still have been on its way to them.
  if (knownUs > question.sentUs) return false;
  // A cut may have voided the admission of its maker.
  if (mayBeCut(scene)) return false;
  // A bolt drops a token once it has expired by its own clock, which may be the fastest.
  if (signed.message.expiresMs <= clocks.latestOfAllMs()) return false;
  // A crash or a partition may have kept it from the keepers' disks.
  if (!isMadeInCalm(scene, order)) return false;
  // The bolt that is asked lists only the tokens of the spanner that it is in now.
  if (question.to.status()?.genesis !== signed.message.genesis) return false;
  // On an older disk it may know neither the token nor its maker.
  if (mayHaveForgotten(scene, question.to, 0)) return false;
  // The maker or a keeper may have been out of the spanner before the token was passed on.
  if (ordersOf(scene, /^(?:remove|leave)/u).some(({ sentUs }) => sentUs < knownUs)) return false;
  const answered = askedBy(scene, question, missing);
  // A maker that answers has not been outlived.
  if (answered.includes(order.to)) return false;
  // A maker that has forgotten the token gets it back only a moment after its start, and answers without it until then.
  if (mayHaveForgotten(scene, order.to, 0)) return false;
  return answered.some((one) => contacts.includes(one) && !mayHaveForgotten(scene, one, 0));
}

/** Whether its maker has a standby, and some bolt may have been declared dead. */
export function mayBeInherited(scene: Scene, { order }: Pick<MadeToken, "order">): boolean {
  const hasStandby = (order.to.config.peers?.standby ?? null) !== null;
  return hasStandby && ordersOf(scene, /^(?:promote|takeover)$/u).length > 0;
}

/** Whether the standby that is asked had the token when it was promoted, a while before its maker was removed. */
export function isSurelyInherited(scene: Scene, { order, contacts }: MadeToken, { to }: Question): boolean {
  const [promotion, removal, ...others] = ordersOf(scene, /^(?:promote|takeover|return|leave|remove.*)$/u);
  if (promotion?.answer?.type !== "promoted" || promotion.answer.target !== order.to.id || promotion.to !== to)
    return false;
  const isInTime =
    isMadeInCalm(scene, order) &&
    order.sentUs < promotion.sentUs &&
    (promotion.answeredUs ?? Infinity) + keptUs < (removal?.sentUs ?? 0);
  const isSpared = scene.history.events.every(
    (one) => !("fault" in one && "bolt" in one) || one.bolt === order.to.name,
  );
  return isInTime && isSpared && others.length === 0 && contacts.includes(to) && !order.to.isUp() && !mayBeCut(scene);
}
