/**
 * Prepares a policy for signing and signs it: builds its release (the text that authors sign, with the hash of each
 * catalog), chooses among the user's SSH keys, and adds their signatures.
 */
import { randomBytes } from "node:crypto";
import { keyFingerprint } from "../../../adapters/os/authorized-key.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { namesOf, parseLists, signersOf, type AuthorList } from "../../../core/authors/list.ts";
import { parseHead, releaseOf } from "../../../core/authors/release.ts";
import { signingKey, type Namespace } from "../../../core/authors/ssh-signature.ts";
import { required } from "../../../core/kernel/assert.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import { signingLimits, type SignedText, type Signing } from "../../../core/policy/signing.ts";
import type { CliHost } from "../host.ts";
import { namedKeys, sign, usualKeys, type OwnKey } from "./ssh-keygen.ts";

/** A policy with its lists of authors and its release. Signatures may still be missing. */
export type Draft = Policy & { readonly signing: Signing };

/** A key of the user, with the name that it has in the list of authors. */
export interface Signer extends OwnKey {
  readonly name: string;
}

/** A text that enough authors of each of these lists have to sign. */
export interface Duty {
  readonly text: SignedText;
  readonly namespace: Namespace;
  readonly lists: readonly AuthorList[];
}

export function newSalt(): Uint8Array {
  return new Uint8Array(randomBytes(signingLimits.saltBytes));
}

/**
 * Adds an unsigned release with this number to the policy. The last of the lists names the authors who have to sign it;
 * if that list turns authors off, there is no release.
 */
export function draftOf(policy: Policy, all: readonly AuthorList[], number: number): Draft {
  const lists = all.slice(-signingLimits.lists);
  const last = required(all.at(-1), "a release needs a list");
  if (last.need === 0) return { ...policy, signing: { lists, release: null, salt: new Uint8Array(0) } };
  // An upper bound: each line has its pattern and 66 more bytes (a hash of 64 hex digits and two separators), and the
  // head has under 200 bytes.
  const size = policy.lines.reduce((sum, { match }) => sum + match.length + 66, 200);
  if (size > signingLimits.releaseBytes) {
    const message = `These lines make a release of ${size} bytes; at most ${signingLimits.releaseBytes} are signed.`;
    throw new Refused({ code: "CONFIG_INVALID", message, next: "use one pattern for similar machines" });
  }
  const salt = newSalt();
  const bytes = releaseOf(policy, salt, { list: last.hash, number });
  if (parseHead(bytes) !== null) return { ...policy, signing: { lists, release: { bytes, signatures: [] }, salt } };
  const message = "The live release has the highest possible number. Numbering restarts with a new list of authors.";
  throw new Refused({ code: "AUTHORS_INVALID", message, next: "remove its signer with vigocli authors remove" });
}

/**
 * The texts that have to be signed: the newest list of authors, and the release if there is one. A list needs
 * signatures from its own authors and from those of the lists that it replaces.
 */
export function dutiesOf({ lists: texts, release }: Signing): readonly [Duty, Duty] | readonly [Duty] {
  const lists = parseLists(texts);
  const last = required(lists.at(-1), "a draft has no list");
  const ofList = {
    text: last,
    namespace: "vigo-authors",
    lists: [...lists.filter(({ hash }) => last.after.includes(hash)), last],
  } as const;
  return release === null ? [ofList] : [ofList, { text: release, namespace: "vigo-release", lists: [last] }];
}

/** How many signatures these duties would still need in all, after these keys have signed. */
export function missingSignatures(duties: readonly Duty[], keys: readonly OwnKey[]): number {
  const missingFor = ({ text, namespace }: Duty, list: AuthorList): number => {
    const added = namesOf(list.authors.filter((author) => keys.some(({ key }) => key === author.key)));
    return Math.max(0, list.need - new Set([...signersOf(text, namespace, list), ...added]).size);
  };
  return duties.flatMap((duty) => duty.lists.map((list) => missingFor(duty, list))).reduce((sum, one) => sum + one, 0);
}

/**
 * The keys to sign with: each key of --key or VIGO_AUTHOR_KEY that adds a needed signature. If none is named, the one
 * key of the ssh-agent or ~/.ssh that adds the most. Throws `Refused` when a named key belongs to no author.
 */
export function signersFor(host: CliHost, files: readonly string[], duties: readonly Duty[]): Signer[] {
  const named = namedKeys(host, files);
  const usual =
    named.length > 0
      ? []
      : usualKeys(host).sort((a, b) => missingSignatures(duties, [a]) - missingSignatures(duties, [b]));
  const authors = duties.flatMap(({ lists }) => lists).flatMap((list) => list.authors);
  const signers: Signer[] = [];
  for (const own of [...named, ...usual.slice(0, 1)]) {
    const name = authors.find(({ key }) => key === own.key)?.name;
    if (name === undefined && named.length > 0)
      throw noAuthor(duties, `The key ${keyFingerprint(own.key) ?? ""} belongs to no author`);
    if (name !== undefined && missingSignatures(duties, [...signers, own]) < missingSignatures(duties, signers))
      signers.push({ ...own, name });
  }
  return signers;
}

/** The refusal for a user who cannot sign. It names the authors whose signatures are still needed. */
export function noAuthor(duties: readonly Duty[], cause = "None of your keys adds a signature that counts"): Refused {
  const authors = duties.flatMap(({ lists }) => lists).flatMap((list) => list.authors);
  const open = namesOf(
    authors.filter(({ key }) => missingSignatures(duties, [{ key, file: null }]) < missingSignatures(duties, [])),
  );
  const message = `${cause}; this can be signed by ${open.join(", ")}.`;
  return new Refused({ code: "AUTHOR_NEEDED", message, next: "ssh-add such a key, or name it with --key FILE" });
}

/** Signs the text with each signer who is still needed. Earlier signatures stay if they are valid and by an author. */
export function signDuty(host: CliHost, duty: Duty, signers: readonly Signer[]): SignedText {
  const { bytes, signatures } = duty.text;
  const keys = duty.lists.flatMap(({ authors }) => authors.map(({ key }) => key));
  // signingKey gives null for a signature that is invalid or not by an author, so deleting that entry drops them all.
  const byKey = new Map(signatures.map((one) => [signingKey(one, bytes, duty.namespace, keys), one]));
  byKey.delete(null);
  for (const [at, signer] of signers.entries()) {
    if (missingSignatures([duty], signers.slice(0, at + 1)) < missingSignatures([duty], signers.slice(0, at)))
      byKey.set(signer.key, sign(host, signer, bytes, duty.namespace));
  }
  return { bytes, signatures: [...byKey.values()] };
}

export function signDraft(host: CliHost, draft: Draft, signers: readonly Signer[]): Draft {
  const [ofList, ofRelease] = dutiesOf(draft.signing);
  const lists = draft.signing.lists.with(-1, signDuty(host, ofList, signers));
  const release = ofRelease === undefined ? null : signDuty(host, ofRelease, signers);
  return { ...draft, signing: { ...draft.signing, lists, release } };
}
