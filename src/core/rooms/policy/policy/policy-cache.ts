/**
 * The policy that was decoded and validated last. A publish or a fetch needs it in several steps, and reading a large
 * one keeps check-ins waiting. It is no part of an image: a bolt does the same without it.
 */
import { groupInSlices } from "../../../fleet-model/policy-state.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import { atOnce, type Sliced } from "../../../kernel/slices.ts";
import { decodeInSlices } from "../../../policy/codec.ts";
import { tableOf } from "../../../policy/line-table.ts";
import type { Policy } from "../../../policy/policy.ts";
import { policyFault } from "../../../policy/validity.ts";
import { weighInSlices } from "../../../policy/weight.ts";
import { positionOf } from "../../../authors/position.ts";
import { bodyDigestInSlices, fitsRelease } from "../../../authors/release.ts";

export class PolicyCache {
  #last: { readonly tree: string; readonly read: Policy | Malformed } | null = null;

  /** `tree`: the digest of the bytes. */
  read(tree: string, bytes: Uint8Array): Policy | Malformed {
    return atOnce(this.readInSlices(tree, bytes));
  }

  *readInSlices(tree: string, bytes: Uint8Array): Sliced<Policy | Malformed> {
    if (this.#last?.tree === tree) return this.#last.read;
    const read = yield* validInSlices(bytes);
    yield;
    if (!(read instanceof Malformed)) {
      tableOf(read.lines);
      yield* groupInSlices(read.lines);
    }
    this.#last = { tree, read };
    return read;
  }
}

/** The policy, or why it must not be served. */
export function validPolicy(bytes: Uint8Array): Policy | Malformed {
  return atOnce(validInSlices(bytes));
}

export function* validInSlices(bytes: Uint8Array): Sliced<Policy | Malformed> {
  const policy = yield* decodeInSlices(bytes);
  if (policy instanceof Malformed) return policy;
  yield;
  // The weights and the digest are kept for the checks below.
  yield* weighInSlices(policy);
  if (policy.signing !== undefined) yield* bodyDigestInSlices(null, policy);
  const isWhole = policy.signing === undefined || (positionOf(policy.signing) !== null && fitsRelease(policy));
  const fault = isWhole ? policyFault(policy) : "its signatures are not those of this policy";
  return fault === null ? policy : new Malformed(fault);
}
