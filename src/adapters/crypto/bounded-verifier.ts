/**
 * Checks the signatures of messages from the network, and limits the processor time that a sender can use up with them
 * (SE-4). Two things are slow: a signature that Node's fast check refuses, because a library in JavaScript then checks
 * it again (ed25519.ts), and a public key that is seen for the first time.
 *
 * Beyond a limit the verifier throws `VerificationDeferred`, and the decoder drops the whole message, because an
 * unchecked part must not count as invalid. The message is fetched again like a lost one.
 *
 * New keys are limited only for strangers, the senders that are on no roster. Members may rightly bring thousands of
 * keys at once when a bolt joins or returns.
 */
import { VerificationDeferred } from "../../core/kernel/bytes.ts";
import type { Verifier } from "../../core/wire/signatures.ts";
import { secondUs } from "../../core/kernel/time.ts";
import { createEd25519, type SignatureCounts } from "./ed25519.ts";

/** A slow check takes 1.4 ms, so these limits per second spend at most 7 % of a core. */
const slowPerKey = 10;
const slowInAll = 50;
/** A new key takes up to 2 ms: so strangers may cost a second once, and then 13 % of a core. */
const strangeKeysAtOnce = 512;
const strangeKeysPerSecond = 64;

export interface BoundedVerifier extends Verifier {
  /** The verifier for senders that are on no roster. It also defers new keys beyond their limit. */
  readonly strangers: Verifier;
  counts(): SignatureCounts;
}

/** `now`: monotonic microseconds. */
export function createBoundedVerifier(now: () => number): BoundedVerifier {
  const signatures = createEd25519({ slowPerKey, slowInAll, now });
  const known: Verifier = {
    acceptsKey: (publicKey) => signatures.acceptsKey(publicKey),
    verify(publicKey, bytes, signature) {
      const verdict = signatures.judge(publicKey, bytes, signature);
      if (verdict === "deferred") throw new VerificationDeferred();
      return verdict === "valid";
    },
  };
  let keysLeft = strangeKeysAtOnce;
  let countedAt = now();
  const admitKey = (publicKey: Uint8Array): void => {
    if (signatures.remembersKey(publicKey)) return;
    const at = now();
    keysLeft = Math.min(strangeKeysAtOnce, keysLeft + ((at - countedAt) / secondUs) * strangeKeysPerSecond);
    countedAt = at;
    if (keysLeft < 1) throw new VerificationDeferred();
    keysLeft--;
  };
  const strangers: Verifier = {
    acceptsKey(publicKey) {
      admitKey(publicKey);
      return known.acceptsKey(publicKey);
    },
    verify(publicKey, bytes, signature) {
      admitKey(publicKey);
      return known.verify(publicKey, bytes, signature);
    },
  };
  return { ...known, strangers, counts: () => signatures.counts() };
}
