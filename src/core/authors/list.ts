/**
 * A list of authors names the SSH keys that may sign policies, and how many authors have to. This file writes and
 * parses lists, counts signatures, and decides whether one list is a valid successor of another (AU-6 to AU-8).
 *
 *   vigo authors 1
 *   number 2
 *   after SHA-256 of a list before it; random in the first; several after a merge
 *   need 1
 *   author anna ssh-ed25519 AAAA...
 */
import { sha256Hex } from "../kernel/digest.ts";
import { toHex } from "../kernel/hex.ts";
import { decodeUtf8, encodeUtf8 } from "../kernel/utf8.ts";
import { signingLimits, type SignedText } from "../policy/signing.ts";
import { parseSshKey, signingKey, type Namespace } from "./ssh-signature.ts";

/** A name may have several keys. */
export interface Author {
  readonly name: string;
  readonly key: string;
}

export interface ListTerms {
  readonly number: number;
  readonly after: readonly string[];
  /** How many names have to sign; 0 turns authors off. */
  readonly need: number;
  readonly authors: readonly Author[];
}

export interface AuthorList extends ListTerms, SignedText {
  readonly hash: string;
}

/** A new list is signed under the old one and under itself, so one text must have room for twice `need` signatures. */
const needMax = signingLimits.signatures / 2;
const form = /^vigo authors 1\nnumber ([1-9]\d{0,8})\n((?:after [0-9a-f]{64}\n)+)need (\d)\n((?:author .+\n)*)$/u;

export function listBytes({ number, after, need, authors }: ListTerms): Uint8Array {
  const head = ["vigo authors 1", `number ${number}`, ...after.map((hash) => `after ${hash}`), `need ${need}`];
  return encodeUtf8(`${[...head, ...authors.map(({ name, key }) => `author ${name} ${key}`)].join("\n")}\n`);
}

/** Null for anything but a valid list as `listBytes` writes it. */
export function parseList({ bytes, signatures }: SignedText): AuthorList | null {
  const [, number, after = "", need, lines = ""] = form.exec(decodeUtf8(bytes) ?? "") ?? [];
  if (number === undefined) return null;
  const authors = (lines.match(/.+/gu) ?? []).map((line) => {
    const [, name = "", ...key] = line.split(" ");
    return { name, key: key.join(" ") };
  });
  const terms = { number: Number(number), after: [...(after.match(/\w{64}/gu) ?? [])], need: Number(need), authors };
  return listFault(terms) === null ? { ...terms, bytes, signatures, hash: sha256Hex(bytes) } : null;
}

export function parseLists(lists: readonly SignedText[]): AuthorList[] {
  return lists.flatMap((one) => parseList(one) ?? []);
}

/** Why a list with these terms is invalid; null when it is valid. */
export function listFault({ need, authors }: Pick<ListTerms, "need" | "authors">): string | null {
  if (authors.length > signingLimits.keys) return `a list has at most ${signingLimits.keys} keys`;
  if (need > needMax) return `at most ${needMax} signatures can be needed`;
  const owners = new Map<string, string>();
  for (const { name, key } of authors) {
    if (!/^[a-z0-9][a-z0-9._@-]{0,63}$/u.test(name)) return "a name has up to 64 of a-z, 0-9, ., _, @ and -";
    const point = parseSshKey(key)?.point;
    if (point === undefined) return `the key of ${name} is no Ed25519 key`;
    const owner = owners.get(toHex(point));
    if (owner !== undefined) return `${owner} has this key already`;
    owners.set(toHex(point), name);
  }
  if (need === 0 || namesOf(authors).length > need) return null;
  return `it takes ${need + 1} authors where ${need} must sign, so that one lost key locks nobody out`;
}

export function namesOf(authors: readonly Author[]): string[] {
  return [...new Set(authors.map(({ name }) => name))];
}

/** The authors of the list who have signed the text, each once. */
export function signersOf({ bytes, signatures }: SignedText, namespace: Namespace, { authors }: ListTerms): string[] {
  const keys = authors.map(({ key }) => key);
  const used = new Set(signatures.map((one) => signingKey(one, bytes, namespace, keys)));
  return namesOf(authors.filter(({ key }) => used.has(key)));
}

/** How many more authors of the list have to sign the text. */
export function shortfall(text: SignedText, namespace: Namespace, list: ListTerms): number {
  return Math.max(0, list.need - signersOf(text, namespace, list).length);
}

/** Whether `next` names `list` as a predecessor, and enough authors of both have signed it. */
export function follows(next: AuthorList, list: AuthorList): boolean {
  if (!next.after.includes(list.hash) || next.number <= list.number) return false;
  return shortfall(next, "vigo-authors", list) + shortfall(next, "vigo-authors", next) === 0;
}

/** The last of the lists and its ancestors among them, in their order. Only validly signed successions count. */
export function lineage(lists: readonly AuthorList[]): AuthorList[] {
  const found = lists.slice(-1);
  for (const list of lists.slice(0, -1).reverse()) if (found.some((next) => follows(next, list))) found.unshift(list);
  return found;
}

/**
 * Whether each predecessor that the last list names is one of the `known` lists, or descends from one. An author checks
 * this before signing, because the signature counts under every predecessor, even under one of another fleet.
 */
export function followsOnly(lists: readonly AuthorList[], known: readonly string[]): boolean {
  const upTo = (hash: string): AuthorList[] => lists.slice(0, lists.findIndex((one) => one.hash === hash) + 1);
  return (lists.at(-1)?.after ?? []).every((hash) => lineage(upTo(hash)).some((one) => known.includes(one.hash)));
}
