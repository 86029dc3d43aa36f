/**
 * Decides which signed policy a bolt serves, and which signed publishes it accepts.
 *
 * A signed policy carries a list of authors, and a release that they sign (src/core/authors). The bolt remembers the
 * newest list and release that it has accepted, in `held`. Like an agent, it moves on to newer ones and never goes
 * back. While authors are on, it serves only the version with that release, whatever the order of the rows (AU-4,
 * AU-15). A version that still lacks signatures is a proposal: it is stored, and served to nobody.
 */
import { cover } from "../../../kernel/coverage.ts";
import type { Pin } from "../../../authors/release.ts";
import {
  comesAfter,
  pinned,
  relationOf,
  positionOf,
  type SignedPosition,
  type VersionPosition,
} from "../../../authors/position.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { isFlag, isNumber, isText, listForm, recordForm } from "../../../kernel/json-form.ts";
import { jsonSetting, settingNames } from "../../../kernel/stored-settings.ts";
import { signingIn, encodeSigning } from "../../../policy/codec.ts";
import type { Policy } from "../../../policy/policy.ts";
import type { SavedState, Write } from "../../../protocol/durable.ts";
import { authorNeeded, planChanged, authorsOff, type SignatureReport } from "../../../protocol/policy.ts";
import type { CallId } from "../../context.ts";
import { acceptedOf, historyOf, keptPolicies, type PolicyVersion } from "./history.ts";
import { whyNoWrites } from "../../storage.ts";
import * as refusals from "./refusals.ts";
import type { AuthorsState, PolicyContext, PublishRequest, PolicyRoom } from "./state.ts";
import { PolicyCache } from "./policy-cache.ts";

/** The most proposals in a row. A new bolt fetches only the newest versions, and the live one has to be among them. */
const proposalsMax = { unsigned: 8, signed: 16 } as const;

const standingForm = recordForm<SignedPosition>({
  list: isText,
  number: isNumber,
  id: isText,
  isOn: isFlag,
  lists: listForm(isText),
});

/** The state at a start. `unservable` names the signed policies on disk that are invalid; see `learnSigning`. */
export function initialAuthors({
  policies,
  settings,
}: Pick<SavedState, "policies" | "settings">): Pick<PolicyRoom, "authors" | "unservable"> {
  const authors = { held: jsonSetting(settings, settingNames.authors, standingForm) ?? null, versions: new Map() };
  const room = { authors, unservable: new Map<string, string>() };
  for (const { digest, bytes } of policies) learnSigning({ ...room, cache: new PolicyCache() }, digest, bytes);
  return room;
}

/**
 * Records the signatures of a policy with the digest `tree`. If its release could become the held one, the policy is
 * validated first: a bolt that moved on to a release which it cannot serve could serve none of the older ones either.
 */
export function learnSigning(
  room: Pick<PolicyRoom, "authors" | "unservable" | "cache">,
  tree: string,
  bytes: Uint8Array,
): void {
  const signing = signingIn(bytes);
  const position = signing === null ? null : positionOf(signing);
  if (position === null) return;
  const { held, versions } = room.authors;
  const isBehind = held !== null && ["same", "older"].includes(relationOf(position, held));
  const policy = position.missing > 0 || isBehind ? null : room.cache.read(tree, bytes);
  if (policy instanceof Malformed) room.unservable.set(tree, policy.message);
  else versions.set(tree, position);
}

/**
 * Moves `held` on to the newest fully signed release that follows from it, and returns whether it has changed. `stored`
 * are the versions on disk, in the order of their rows. After authors were turned off, a later version may also begin
 * with an unrelated list.
 */
export function advanceHeld(authors: AuthorsState, stored: readonly PolicyVersion[]): boolean {
  const before = authors.held;
  const signed = stored.flatMap(({ tree }) => authors.versions.get(tree) ?? []).filter(({ missing }) => missing === 0);
  for (const [at, one] of signed.entries()) {
    const { held } = authors;
    const relation = held === null ? "newer" : relationOf(one, held);
    const isAfterOff = held?.isOn === false && at > signed.findLastIndex(({ list }) => list === held.list);
    if (relation === "beside") cover("two lists of authors stood side by side");
    if (relation === "newer" || (isAfterOff && relation !== "older")) authors.held = one;
  }
  return authors.held !== before;
}

/** Advances `held`, stores it, and notifies the operator when the list of authors has changed. */
export function followAuthors(authors: AuthorsState, stored: readonly PolicyVersion[], ctx: PolicyContext): void {
  const before = authors.held?.list;
  if (!advanceHeld(authors, stored) || authors.held === null) return;
  const { list, isOn } = authors.held;
  if (list !== before) ctx.note({ what: "authors-changed", detail: isOn ? `list ${list}` : "authors are off" });
  if (ctx.world.storeFailed === null) ctx.store([standingWrite(authors.held)], [], null);
}

function standingWrite({ list, number, id, isOn, lists }: SignedPosition): Write {
  return { type: "setting", name: settingNames.authors, value: JSON.stringify({ list, number, id, isOn, lists }) };
}

/** Answers with the lists and the release that this bolt serves. The seed of the salts is left out. */
export function answerAuthors({ held }: AuthorsState, call: CallId, ctx: PolicyContext): void {
  const served = ctx.world.policy?.policy.signing;
  const signing = served === undefined ? null : encodeSigning({ ...served, salt: new Uint8Array(0) });
  ctx.respond(call, { type: "authors", isOn: held?.isOn === true, signing });
}

/** `authors reset`: an owner names the list that this bolt trusts from now on. Machines keep their own. */
export function resetAuthors(
  room: PolicyRoom,
  call: CallId,
  { pin, dryRun }: { readonly pin: Pin; readonly dryRun: boolean },
  ctx: PolicyContext,
): void {
  const noWrites = whyNoWrites(ctx.world);
  if (noWrites !== null) return ctx.refuse(call, noWrites);
  const held = pinned(pin);
  if (!dryRun) return ctx.store([standingWrite(held)], [], { type: "authors-reset", forCall: call, call, held });
  // After the reset the bolt follows the stored releases of that list, and one of them may turn authors off.
  const authors = { ...room.authors, held };
  const accepted = acceptedOf(ctx.world, historyOf(ctx.world, room.standaloneHistory));
  const stored = accepted.filter(({ tree }) => room.held.has(tree));
  advanceHeld(authors, stored);
  answerAuthors(authors, call, ctx);
}

/** Whether a stored version may be served: a signed one if it has the held release, another while authors are off. */
export function mayServe({ held, versions }: AuthorsState, tree: string): boolean {
  const one = versions.get(tree);
  if (one === undefined) return held?.isOn !== true;
  return one.missing === 0 && held !== null && relationOf(one, held) === "same";
}

/**
 * Whether a version of `accepted` may be served, now or once it is fetched. One that is too old to be fetched does not
 * count while authors are on: unsigned versions may have pushed it out, and stand after the signed one.
 */
export function mayBeServed(room: PolicyRoom, accepted: readonly PolicyVersion[], { tree }: PolicyVersion): boolean {
  if (room.held.has(tree)) return mayServe(room.authors, tree);
  return room.authors.held?.isOn !== true || accepted.slice(-keptPolicies).some((one) => one.tree === tree);
}

/** The signatures of a version as the history shows them; undefined for an unsigned one while authors are off. */
export function signatureReport({ held, versions }: AuthorsState, tree: string): SignatureReport | undefined {
  const one = versions.get(tree);
  if (one === undefined) return held?.isOn === true ? { state: "unsigned", by: [], missing: 0 } : undefined;
  return { state: stateOf(one, held), by: one.signers, missing: one.missing };
}

/** A proposal is `waiting` while more signatures could make it live, and `closed` once it cannot follow `held`. */
function stateOf(one: VersionPosition, held: SignedPosition | null): SignatureReport["state"] {
  if (one.missing > 0) return held === null || comesAfter(one, held) ? "waiting" : "closed";
  const relation = held === null ? "same" : relationOf(one, held);
  return relation === "beside" || relation === "foreign" ? relation : "signed";
}

/**
 * Refuses a publish whose signatures no machine would accept. A proposal may lack signatures, and those of an author's
 * dry run are not checked. `sent` is undefined unless an author sent the policy.
 */
export function whyNotSigned(
  { held, versions }: AuthorsState,
  { signing }: Policy,
  { sent, dryRun }: PublishRequest,
  accepted: readonly PolicyVersion[],
): Refusal | null {
  if (sent === undefined) return held?.isOn === true ? authorNeeded : null;
  if (held?.isOn !== true && sent !== "first") return authorsOff;
  if (dryRun) return null;
  const one = signing === undefined ? null : positionOf(signing);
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
  // This is the number of proposals at the end of the history. Fewer are allowed if no current author signed this one.
  const waiting = accepted.length - 1 - accepted.findLastIndex(({ tree }) => (versions.get(tree)?.missing ?? 0) === 0);
  const isSigned = one.list === held.list && one.signers.length > 0;
  return waiting < proposalsMax[isSigned ? "signed" : "unsigned"] ? null : refusals.tooManyProposals(waiting);
}

/** Whether a version is neither invalid nor a proposal. */
export function isWhole({ unservable, authors }: PolicyRoom, { tree }: Pick<PolicyVersion, "tree">): boolean {
  return !unservable.has(tree) && (authors.versions.get(tree)?.missing ?? 0) === 0;
}
