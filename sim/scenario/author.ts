/** What an author's vigocli does in a simulated run: it reads the live policy, writes a release, and has it signed. */
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { decodePolicy, encodePolicy, unsigned } from "../../src/core/policy/codec.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import type { SignedText, Signing } from "../../src/core/policy/signing.ts";
import type { PublishOptions } from "../../src/core/protocol/policy.ts";
import { authorOf, authorsOf, type KeyName, type WrittenList } from "../world/authors.ts";
import type { Simulator } from "./steps/operator.ts";

/** Who signs. All but `enough` are one author short, and have a signature that must not count in his place. */
export const signings = ["enough", "one-short", "stranger", "twice", "untouched"] as const;
export type Signed = (typeof signings)[number];

export function signersFor({ keys, need, number }: WrittenList, signed: Signed): KeyName[] {
  const all = keys.filter((key, at) => keys.findIndex((other) => authorOf(other) === authorOf(key)) === at);
  // Different lists are signed by different ones of their authors.
  const inTurn = number % 2 === 0 ? all.toReversed() : all;
  if (signed === "enough") return inTurn.slice(0, need);
  const tooFew = all.filter((key) => key !== "dan").slice(0, Math.max(0, need - 1));
  const again = tooFew.slice(0, 1).map((key) => (key === "anna" ? "anna-2" : key));
  const instead: Record<typeof signed, KeyName[]> = {
    "one-short": [],
    stranger: ["eve"],
    twice: again,
    untouched: ["dan-untouched"],
  };
  return [...tooFew, ...instead[signed]];
}

/** Reads a version, or the live one. `then` gets null when none is served, and is not called after a refusal. */
export function fetchPolicy(
  operator: Simulator,
  { on, id }: { readonly on: string; readonly id?: string | undefined },
  version: string | null,
  then: (policy: Policy | null) => void,
): void {
  operator.ask(on, id, { type: "config-export", version }, (answer) => {
    if (answer.type !== "policy-export") return;
    const policy = answer.bytes === null ? null : decodePolicy(answer.bytes);
    if (!(policy instanceof Malformed)) then(policy);
  });
}

/** The list under which a policy is signed; undefined while authors are off. */
export function listInForce({ world }: Simulator, policy: Policy | null): WrittenList | undefined {
  const list = authorsOf(world).listOf(policy?.signing?.lists.at(-1));
  return list?.need === 0 ? undefined : list;
}

/** The policy with a release under the last of the lists. Like vigocli, it numbers the release by the clock. */
export function released(
  { world }: Simulator,
  policy: Policy,
  lists: readonly SignedText[],
  signed: Signed,
  namespace: "vigo-release" | "vigo-dry-run" = "vigo-release",
): Policy & { readonly signing: Signing } {
  const authors = authorsOf(world);
  const list = authors.listOf(lists.at(-1));
  if (list === undefined || list.need === 0)
    return { ...policy, signing: { lists, release: null, salt: new Uint8Array(0) } };
  const { release, salt } = authors.writeRelease(unsigned(policy), list, Math.floor(world.loop.nowUs / 1_000) + 1);
  return { ...policy, signing: { lists, release: authors.sign(release, namespace, signersFor(list, signed)), salt } };
}

/** Sends a signed policy. The author remembers the pin of a release that the bolt confirms. */
export function sendSigned(
  operator: Simulator,
  { on, id }: { readonly on: string; readonly id?: string | undefined },
  policy: Policy,
  options: Omit<PublishOptions, "dryRun">,
): void {
  operator.ask(
    on,
    id,
    { type: "config-publish", policy: encodePolicy(policy), dryRun: false, ...options },
    (answer) => {
      const authors = authorsOf(operator.world);
      const state = authors.stateOf(policy.signing);
      if (answer.type !== "published" || answer.dryRun || state?.isWhole !== true || state.release === null) return;
      authors.pin = { list: state.list.hash, number: state.release.number };
    },
  );
}
