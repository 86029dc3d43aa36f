/** A policy on its way to being signed: its release is made, keys are chosen, and their signatures are added. */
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

export type Draft = Policy & { readonly signing: Signing };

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

/** The policy with a release under the last of the lists, which nobody has signed yet. */
export function draftOf(policy: Policy, all: readonly AuthorList[], number: number): Draft {
  const lists = all.slice(-signingLimits.lists);
  const last = required(all.at(-1), "a release needs a list");
  if (last.need === 0) return { ...policy, signing: { lists, release: null, salt: new Uint8Array(0) } };
  const size = policy.lines.reduce((sum, { match }) => sum + match.length + 66, 200);
  if (size > signingLimits.releaseBytes) {
    const message = `These lines make a release of ${size} bytes; at most ${signingLimits.releaseBytes} are signed.`;
    throw new Refused({ code: "CONFIG_INVALID", message, next: "let one pattern stand for machines that are alike" });
  }
  const salt = newSalt();
  const bytes = releaseOf(policy, salt, { list: last.hash, number });
  if (parseHead(bytes) !== null) return { ...policy, signing: { lists, release: { bytes, signatures: [] }, salt } };
  const message = "The live release has the highest number there is; they begin anew with each list of authors.";
  throw new Refused({ code: "AUTHORS_INVALID", message, next: "vigocli authors remove, with whoever signed it" });
}

/** The newest list, then the release if there is one. */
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

/** The signatures that all these duties would still lack, summed up, once these keys have signed. */
export function lacking(duties: readonly Duty[], keys: readonly OwnKey[]): number {
  const lacks = ({ text, namespace }: Duty, list: AuthorList): number => {
    const added = namesOf(list.authors.filter((author) => keys.some(({ key }) => key === author.key)));
    return Math.max(0, list.need - new Set([...signersOf(text, namespace, list), ...added]).size);
  };
  return duties.flatMap((duty) => duty.lists.map((list) => lacks(duty, list))).reduce((sum, one) => sum + one, 0);
}

/** The named keys that count; without any named, the one of the usual keys that helps most. */
export function signersFor(host: CliHost, files: readonly string[], duties: readonly Duty[]): Signer[] {
  const named = namedKeys(host, files);
  const usual = named.length > 0 ? [] : usualKeys(host).sort((a, b) => lacking(duties, [a]) - lacking(duties, [b]));
  const authors = duties.flatMap(({ lists }) => lists).flatMap((list) => list.authors);
  const signers: Signer[] = [];
  for (const own of [...named, ...usual.slice(0, 1)]) {
    const name = authors.find(({ key }) => key === own.key)?.name;
    if (name === undefined && named.length > 0)
      throw noAuthor(duties, `The key ${keyFingerprint(own.key) ?? ""} is no author's`);
    if (name !== undefined && lacking(duties, [...signers, own]) < lacking(duties, signers))
      signers.push({ ...own, name });
  }
  return signers;
}

export function noAuthor(duties: readonly Duty[], cause = "None of your keys adds a signature that counts"): Refused {
  const authors = duties.flatMap(({ lists }) => lists).flatMap((list) => list.authors);
  const open = namesOf(authors.filter(({ key }) => lacking(duties, [{ key, file: null }]) < lacking(duties, [])));
  const message = `${cause}; this can be signed by ${open.join(", ")}.`;
  return new Refused({ code: "AUTHOR_NEEDED", message, next: "ssh-add such a key, or name it with --key FILE" });
}

/** With the signatures of those who are still needed; any that count for nothing go. */
export function signDuty(host: CliHost, duty: Duty, signers: readonly Signer[]): SignedText {
  const { bytes, signatures } = duty.text;
  const keys = duty.lists.flatMap(({ authors }) => authors.map(({ key }) => key));
  const byKey = new Map(signatures.map((one) => [signingKey(one, bytes, duty.namespace, keys), one]));
  byKey.delete(null);
  for (const [at, signer] of signers.entries()) {
    if (lacking([duty], signers.slice(0, at + 1)) < lacking([duty], signers.slice(0, at)))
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
