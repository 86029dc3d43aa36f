/**
 * Decides what a served agent is sent of the policy, and whether its guard goes on. Nothing is changed or sent here;
 * delivery.ts makes the reply.
 *
 * The version that is due is the live one, unless a rollout, a freeze or a hold says otherwise. Then the first of these
 * cases that applies decides:
 *
 *   1. none is due, or the agent holds a later one or a rival (PO-150)   nothing
 *   2. it has the catalog, the stamp and the release of that version      nothing
 *   3. the version has authors                                           what their signatures allow (signed-reply.ts)
 *   4. it has the catalog                                                the stamp
 *   5. otherwise                                                         the catalog and the stamp
 *
 * An agent that could not read the catalog keeps the one it has, and its stamp too (SK-4).
 */
import { servedRelease, type ServedRelease } from "../../../authors/served-release.ts";
import { levelOfAgent, type GuardTerms, type ServedReply } from "../../../fleet-model/agent.ts";
import { unlessPaused, type Paused } from "../../../fleet-model/pauses.ts";
import type { CheckInDetails, Offer, Version } from "../../../fleet-model/rollout.ts";
import { invariant } from "../../../kernel/assert.ts";
import type { LivePolicy } from "../../../policy/live.ts";
import { guardGoesOn, guardLimits } from "../../../policy/plan.ts";
import type { Stage } from "../../../roster/rollout-rows.ts";
import type { PolicyWorld } from "../world.ts";
import { isDone } from "../rollout-acts.ts";
import { conditionIn, stampOf, readStamp } from "../stamps.ts";
import type { CheckedInEnvoy } from "../../fleet/envoys/records/presence.ts";
import { lacksRelease } from "./signed-reply.ts";
import type { Deciders } from "./state.ts";

/** The check-in of a served agent, with what the rooms know of its machine. */
export interface Visit {
  /** `seen.fingerprint` is what the live version gives the machine, and `details.fingerprint` what the machine holds. */
  readonly seen: CheckedInEnvoy;
  readonly details: CheckInDetails;
  readonly isAhead: boolean;
  readonly paused: Paused | null;
  /** Null without a rollout. */
  readonly offer: Offer | null;
}

interface OfVersion {
  readonly policy: LivePolicy;
  /** The fingerprint of the catalog that the agent is to hold after the reply. */
  readonly fingerprint: string;
  readonly given: Pick<ServedReply, "mark">;
}

export type Delivery =
  | { readonly type: "nothing" }
  | ({ readonly type: "stamp" | "catalog" } & OfVersion)
  | ({ readonly type: "signed"; readonly release: ServedRelease } & OfVersion);

/** One object for all check-ins, so that deciding the usual one allocates nothing. */
const nothing: Delivery = { type: "nothing" };

export function decideDelivery(visit: Visit, world: PolicyWorld): Delivery {
  const { seen, details, isAhead, offer } = visit;
  const policy = versionDue(visit, world) ?? frozenDue(visit, world);
  if (policy === null || isAhead) return nothing;
  const isReadable = policy.levelFor(seen.hostname) <= levelOfAgent(details.software);
  const wanted = policy === world.policy ? seen.fingerprint : policy.fingerprintFor(seen.hostname);
  const fingerprint = isReadable ? wanted : details.fingerprint;
  const isSame = fingerprint === details.fingerprint;
  // An older agent shows no stamp, and is sent none.
  const stamp = isReadable && details.mark !== undefined ? (offer?.mark ?? stampOf(policy, world)) : undefined;
  const lacksStamp = stamp !== undefined && stamp !== details.mark;
  const release = servedRelease(policy);
  if (isSame && !lacksStamp && (release === null || !lacksRelease(release, details.software))) return nothing;
  invariant(wanted === policy.fingerprintFor(seen.hostname), "the fingerprint on record is not of the live version");
  const version = { policy, fingerprint, given: stamp === undefined ? {} : { mark: stamp } };
  return release === null
    ? { type: isSame ? "stamp" : "catalog", ...version }
    : { type: "signed", release, ...version };
}

/** Null if the machine keeps what it has. */
function versionDue({ offer, paused, isAhead }: Visit, { policy: live }: PolicyWorld): LivePolicy | null {
  if (offer === null) return unlessPaused(live, paused);
  // WV-114: a bolt that crashed after such a reply would not know whom it has given the candidate.
  invariant(offer.step !== "record", "a check-in is answered before its watch is on disk");
  invariant((offer.policy === live) === (offer.step === "give"), "the step of an offer does not fit its version");
  // The rollouts room has noted the offered version as given.
  invariant(!isAhead || offer.policy === null, "a version is offered to a machine that is ahead");
  return offer.policy;
}

/** For a frozen machine without a policy, the version of its freeze once others have replaced that. */
function frozenDue({ paused, details, isAhead }: Visit, world: PolicyWorld): LivePolicy | null {
  const frozen = paused?.but ?? null;
  if (frozen === null || isAhead || frozen === world.policy || frozen === world.rollout?.base) return null;
  // It may be without a catalog because a later version, which it got ahead of the freeze, has no line for it.
  return (readStamp(details.mark ?? "", world)?.version ?? 0) > frozen.version ? null : frozen;
}

/** Undefined ends the guard of the machine, once that has run its catalog and connected again. */
export function decideGuard(visit: Visit, policy: Deciders["policy"], world: PolicyWorld): GuardTerms | undefined {
  const { seen, details, isAhead, offer } = visit;
  // A frozen version is finished, and a guard could only take a new machine back to nothing.
  if (frozenDue(visit, world) !== null) return undefined;
  // During a rollout, a catalog without a guard is that of the base, which may have had waves itself.
  const base = offer?.policy && world.rollout?.base;
  if (offer !== null) return offer.guard ?? (base ? lateGuard(base, visit, policy, world) : undefined);
  // The machine may come with the candidate of a rollout that this bolt has yet to hear of.
  if (isAhead || world.policy === null) return conditionIn(details.mark ?? "") === undefined ? undefined : guardGoesOn;
  if (seen.fingerprint === details.fingerprint) return undefined;
  // A paused machine with another catalog than the live one needs its guard if that is because of an abort.
  return versionDue(visit, world) === null ? guardGoesOn : lateGuard(world.policy, visit, policy, world);
}

/** WV-134: no wave has tried a version on a machine that gets it after the finish. A new one has nothing to go back to. */
function lateGuard(
  given: LivePolicy,
  { seen, details }: Visit,
  policy: Deciders["policy"],
  world: PolicyWorld,
): GuardTerms | undefined {
  const { fingerprint, mark: stamp = "" } = details;
  if (fingerprint === "" || fingerprint === given.fingerprintFor(seen.hostname)) return undefined;
  const held = readStamp(stamp, world)?.version ?? 0;
  // A machine that goes back to the base of a rollout has had that before. The live version may have a rival's number.
  const since = given === world.policy ? Math.min(held, given.version - 1) : held;
  const stage = stageSince(since, given, policy.history(world), world);
  if (stage === undefined) return undefined;
  return {
    silenceMs: given.policy.plan?.guardMs ?? guardLimits.usualMs,
    base: held <= (stage.base?.version ?? 0) ? fingerprint : "",
    isLate: true,
  };
}

/**
 * The stage of the newest finished version after the one with this number, up to the given one. It looks no further back
 * than a rollback, or than a given version that has skipped its own plan with --now.
 */
function stageSince(
  since: number,
  { version, digest, policy }: LivePolicy,
  history: readonly Version[],
  world: PolicyWorld,
): Stage | undefined {
  for (let at = history.findLastIndex((one) => one.version === version && one.tree === digest); ; at--) {
    const one = history[at];
    if (one === undefined || one.version <= since) return undefined;
    if (one.stage !== undefined && isDone(one, world)) return one.stage;
    const isNow = policy.plan !== undefined && one.tree === digest && history[at - 1]?.tree !== digest;
    if (one.rollback !== undefined || isNow) return undefined;
  }
}
