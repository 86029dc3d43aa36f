/**
 * The policy that was decoded and validated last. A publish or a fetch needs it in several steps, and reading a large
 * one keeps check-ins waiting. It is no part of an image: a bolt does the same without it.
 */
import { Malformed } from "../../kernel/bytes.ts";
import { decodePolicy } from "../../policy/codec.ts";
import type { Policy } from "../../policy/policy.ts";
import { policyFault } from "../../policy/validity.ts";
import { standingOf } from "../../authors/standing.ts";
import { fitsRelease } from "../../authors/release.ts";

export class PolicyCache {
  #last: { readonly tree: string; readonly read: Policy | Malformed } | null = null;

  /** `tree`: the digest of the bytes. */
  read(tree: string, bytes: Uint8Array): Policy | Malformed {
    if (this.#last?.tree !== tree) this.#last = { tree, read: validPolicy(bytes) };
    return this.#last.read;
  }
}

/** The policy, or why it must not be served. */
export function validPolicy(bytes: Uint8Array): Policy | Malformed {
  const policy = decodePolicy(bytes);
  if (policy instanceof Malformed) return policy;
  const isWhole = policy.signing === undefined || (standingOf(policy.signing) !== null && fitsRelease(policy));
  const fault = isWhole ? policyFault(policy) : "its signatures are not those of this policy";
  return fault === null ? policy : new Malformed(fault);
}
