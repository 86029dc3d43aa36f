/**
 * Makes the bytes of a publish from those that were given: with the default plan for `--staged`, and with the lists of
 * authors that an unsigned policy has to carry. A large policy is also read and compared with the served ones here, in
 * slices, so that the steps of publish.ts find all that in caches.
 */
import { Malformed } from "../../../kernel/bytes.ts";
import type { Sliced } from "../../../kernel/slices.ts";
import { decodeInSlices, encodeInSlices, signingIn, unsigned, withPlan } from "../../../policy/codec.ts";
import { allChangesInSlices } from "../../../policy/difference.ts";
import { editionsInSlices } from "../../../policy/edition-change.ts";
import { newSecrets } from "../../../policy/former-secrets.ts";
import { mayLeaveInSlices } from "../../../policy/leaving.ts";
import { policyDigest } from "../../../policy/live.ts";
import type { Policy } from "../../../policy/policy.ts";
import type { PolicyWorld } from "../world.ts";
import type { PolicyCache } from "./policy-cache.ts";
import type { PublishRequest } from "./state.ts";

type Served = Pick<PolicyWorld, "policy" | "rollout">;

/**
 * An unsigned publish or rollback loses old signatures. If authors were turned off, it gets the lists that say so,
 * because machines and bolts that were away still need them (AU-17).
 */
export function* bytesToPublish(request: PublishRequest, { policy: live }: Served): Sliced<Uint8Array> {
  const { bytes, staging, sent } = request;
  const lists = live?.policy.signing?.release === null ? live.policy.signing : null;
  const isSigned = signingIn(bytes) !== null;
  const changesLists = sent === undefined && (lists !== null || isSigned);
  const mayLackPlan = staging === "staged" && !isSigned;
  if (!changesLists && !mayLackPlan) return bytes;
  const given = yield* decodeInSlices(bytes);
  if (given instanceof Malformed) return bytes;
  const planned = mayLackPlan ? withPlan(given) : given;
  const policy = !changesLists ? planned : lists === null ? unsigned(planned) : { ...planned, signing: lists };
  return policy === given ? bytes : yield* encodeInSlices(policy);
}

/** Like `bytesToPublish`, and fills the caches. */
export function* prepareLarge(cache: PolicyCache, request: PublishRequest, served: Served): Sliced<Uint8Array> {
  const bytes = yield* bytesToPublish(request, served);
  const policy = yield* cache.readInSlices(policyDigest(bytes), bytes);
  if (!(policy instanceof Malformed)) yield* compareWithServed(policy, served);
  return bytes;
}

function* compareWithServed(policy: Policy, { policy: live, rollout }: Served): Sliced<void> {
  for (const one of live === null ? [] : [live.policy, policy]) yield* editionsInSlices(null, one);
  if (live !== null) yield* mayLeaveInSlices(live.policy, policy);
  yield* newSecrets(live?.policy ?? null, policy);
  const base = rollout === null ? live : rollout.base;
  if (base !== null && policy.plan !== undefined) yield* allChangesInSlices(base.policy, policy);
}
