/**
 * The authors of a bolt. It follows lists and releases as an agent does, and never goes back; while authors are on it
 * serves the highest release that is fully signed, whatever the order of rows (AU-4, AU-15).
 */
import type { Pin } from "../../authors/release.ts";
import {
  comesAfter,
  pinned,
  relationOf,
  standingOf,
  type Standing,
  type VersionStanding,
} from "../../authors/standing.ts";
import { Malformed } from "../../kernel/bytes.ts";
import type { Refusal } from "../../kernel/refusal.ts";
import { decodePolicy, encodePolicy, signingIn, unsigned, encodeSigning } from "../../policy/codec.ts";
import type { Policy } from "../../policy/policy.ts";
import type { SavedState, Write } from "../../protocol/durable.ts";
import { authorNeeded, planChanged, authorsOff, type SignatureReport } from "../../protocol/policy.ts";
import type { CallId, World } from "../context.ts";
import type { PolicyVersion } from "./history.ts";
import * as refusals from "./refusals.ts";
import type { AuthorsState, PolicyContext, PublishRequest, PolicyRoom } from "./state.ts";
import { PolicyCache } from "./policy-cache.ts";

const setting = "authors";
/** Proposals in a row. More would push the live version out of those that a new bolt fetches. */
const proposalsMax = { unsigned: 8, signed: 16 } as const;

/** With the signed versions that would lead on, and must not. */
export function initialAuthors({
  policies,
  settings,
}: Pick<SavedState, "policies" | "settings">): Pick<PolicyRoom, "authors" | "unservable"> {
  // Only this file writes it, into a checksummed record.
  const authors = { held: JSON.parse(settings.get(setting) ?? "null") as Standing | null, versions: new Map() };
  const room = { authors, unservable: new Map<string, string>() };
  for (const { digest, bytes } of policies) learnSigning({ ...room, cache: new PolicyCache() }, digest, bytes);
  return room;
}

/** A bolt does not follow a release whose policy it cannot serve: it could serve none of the older ones then. */
export function learnSigning(
  room: Pick<PolicyRoom, "authors" | "unservable" | "cache">,
  tree: string,
  bytes: Uint8Array,
): void {
  const signing = signingIn(bytes);
  const standing = signing === null ? null : standingOf(signing);
  if (standing === null) return;
  const { held, versions } = room.authors;
  const isPassed = standing.missing > 0 || (held !== null && ["same", "older"].includes(relationOf(standing, held)));
  const policy = isPassed ? null : room.cache.read(tree, bytes);
  if (policy instanceof Malformed) room.unservable.set(tree, policy.message);
  else versions.set(tree, standing);
}

/** Goes through the versions on disk in the order of their rows. True when that led anywhere. */
export function advance(authors: AuthorsState, stored: readonly PolicyVersion[]): boolean {
  const before = authors.held;
  const signed = stored.flatMap(({ tree }) => authors.versions.get(tree) ?? []).filter(({ missing }) => missing === 0);
  for (const [at, one] of signed.entries()) {
    const { held } = authors;
    const relation = held === null ? "newer" : relationOf(one, held);
    const isAfterOff = held?.isOn === false && at > signed.findLastIndex(({ list }) => list === held.list);
    if (relation === "newer" || (isAfterOff && relation !== "older")) authors.held = one;
  }
  return authors.held !== before;
}

export function followAuthors(authors: AuthorsState, stored: readonly PolicyVersion[], ctx: PolicyContext): void {
  const before = authors.held?.list;
  if (!advance(authors, stored) || authors.held === null) return;
  const { list, isOn } = authors.held;
  if (list !== before) ctx.note({ what: "authors-changed", detail: isOn ? `list ${list}` : "authors are off" });
  if (ctx.world.storeFailed === null) ctx.store([standingWrite(authors.held)], [], null);
}

function standingWrite({ list, number, id, isOn, lists }: Standing): Write {
  return { type: "setting", name: setting, value: JSON.stringify({ list, number, id, isOn, lists }) };
}

/** The lists and the release that this bolt serves, without the seed. */
export function tellAuthors({ held }: AuthorsState, call: CallId, ctx: PolicyContext): void {
  const served = ctx.world.policy?.policy.signing;
  const signing = served === undefined ? null : encodeSigning({ ...served, salt: new Uint8Array(0) });
  ctx.respond(call, { type: "authors", isOn: held?.isOn === true, signing });
}

/** An owner names the list that counts here from now on. Machines do not follow that (AU-21). */
export function resetAuthors(
  authors: AuthorsState,
  call: CallId,
  { pin, dryRun }: { readonly pin: Pin; readonly dryRun: boolean },
  ctx: PolicyContext,
): void {
  if (dryRun) return tellAuthors(authors, call, ctx);
  const held = pinned(pin);
  ctx.store([standingWrite(held)], [], { type: "authors-reset", forCall: call, call, held });
}

/** Whether the authors of this bolt let it serve a version that it holds. */
export function mayServe({ held, versions }: AuthorsState, tree: string): boolean {
  const one = versions.get(tree);
  if (one === undefined) return held?.isOn !== true;
  return one.missing === 0 && held !== null && relationOf(one, held) === "same";
}

/** Nothing for a version without signatures while none are needed. */
export function signatureReport({ held, versions }: AuthorsState, tree: string): SignatureReport | undefined {
  const one = versions.get(tree);
  if (one === undefined) return held?.isOn === true ? { state: "unsigned", by: [], missing: 0 } : undefined;
  return { state: stateOf(one, held), by: one.signers, missing: one.missing };
}

function stateOf(one: VersionStanding, held: Standing | null): SignatureReport["state"] {
  if (one.missing > 0) return held === null || comesAfter(one, held) ? "waiting" : "closed";
  const relation = held === null ? "same" : relationOf(one, held);
  return relation === "beside" || relation === "foreign" ? relation : "signed";
}

/**
 * While authors are off, a version carries the lists that say so: machines and bolts that were away still need them
 * (AU-17). An old version comes back without its signatures.
 */
export function withOwnLists(bytes: Uint8Array, { policy: live }: World): Uint8Array {
  const signing = live?.policy.signing?.release === null ? live.policy.signing : null;
  if (signing === null && signingIn(bytes) === null) return bytes;
  const policy = decodePolicy(bytes);
  if (policy instanceof Malformed) return bytes;
  return encodePolicy(signing === null ? unsigned(policy) : { ...policy, signing });
}

/** Why no machine would follow this publish; null when they would, or it is a proposal or a preview. */
export function whyNotSigned(
  { held, versions }: AuthorsState,
  { signing }: Policy,
  { sent, dryRun }: PublishRequest,
  accepted: readonly PolicyVersion[],
): Refusal | null {
  if (sent === undefined) return held?.isOn === true ? authorNeeded : null;
  if (held?.isOn !== true && sent !== "first") return authorsOff;
  if (dryRun) return null;
  const one = signing === undefined ? null : standingOf(signing);
  if (one === null) return authorNeeded;
  if (held?.isOn !== true) {
    if (held?.lists.includes(one.list) === true) return planChanged("authors were turned off since");
    return one.missing === 0 ? null : authorNeeded;
  }
  if (!comesAfter(one, held)) {
    const isForeign = relationOf(one, held) === "foreign";
    return isForeign ? authorNeeded : planChanged("another release or list of authors is live by now");
  }
  if (one.missing === 0) return null;
  if (sent !== "proposal") return authorNeeded;
  const waiting = accepted.length - 1 - accepted.findLastIndex(({ tree }) => (versions.get(tree)?.missing ?? 0) === 0);
  const isSigned = one.list === held.list && one.signers.length > 0;
  return waiting < proposalsMax[isSigned ? "signed" : "unsigned"] ? null : refusals.tooManyProposals(waiting);
}
