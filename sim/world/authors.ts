/**
 * The authors of a simulated world: their SSH keys, and a notebook of every list and release that was written and of
 * who has signed what. Judges read the notebook, and so know what is signed without verifying a signature.
 */
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { listBytes } from "../../src/core/authors/list.ts";
import { releaseOf, type Pin } from "../../src/core/authors/release.ts";
import { signedData, sshFields, type Namespace } from "../../src/core/authors/ssh-signature.ts";
import { concat } from "../../src/core/kernel/bytes.ts";
import { sha256, sha256Hex } from "../../src/core/kernel/digest.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import type { SignedText, Signing } from "../../src/core/policy/signing.ts";

/** `anna-2` is a second key of anna. Dan's is a security key. */
export const authorKeys = ["anna", "anna-2", "bob", "carol", "dan", "erin"] as const;
/** Eve and mallory are strangers, and `dan-untouched` is dan's key while nobody touches it. */
export type KeyName = (typeof authorKeys)[number] | "eve" | "mallory" | "dan-untouched";

export interface WrittenList {
  readonly hash: string;
  readonly number: number;
  readonly need: number;
  readonly keys: readonly KeyName[];
  readonly after: readonly WrittenList[];
}

export interface WrittenRelease {
  readonly id: string;
  readonly list: WrittenList;
  readonly number: number;
  readonly policy: Policy;
}

/** What a signed policy says, and whether it carries all the signatures that it needs. */
export interface SignedState {
  readonly list: WrittenList;
  /** Null when the list turns authors off. */
  readonly release: WrittenRelease | null;
  readonly isWhole: boolean;
}

interface Key {
  readonly text: string;
  sign(bytes: Uint8Array, namespace: Namespace): Uint8Array;
}

const keys = new Map<KeyName, Key>();

function keyOf(name: KeyName): Key {
  const known = keys.get(name);
  if (known !== undefined) return known;
  const scheme = createEd25519();
  const isFido = authorOf(name) === "dan";
  const pair = scheme.generate(sha256(encodeUtf8(isFido ? "dan" : name)));
  const type = isFido ? "sk-ssh-ed25519@openssh.com" : "ssh-ed25519";
  const blob = sshFields(type, pair.publicKey, ...(isFido ? ["ssh:"] : []));
  // A security key also signs its flags, of which 1 means touched, and a counter.
  const tail = Uint8Array.from(isFido ? [name === "dan" ? 1 : 0, 0, 0, 0, 7] : []);
  const key: Key = {
    text: `${type} ${blob.toBase64()}`,
    sign(bytes, namespace) {
      const data = signedData(bytes, namespace, "sha512");
      const signed = isFido ? concat(sha256(encodeUtf8("ssh:")), tail, sha256(data)) : data;
      const proof = concat(sshFields(type, scheme.sign(pair, signed)), tail);
      return concat(encodeUtf8("SSHSIG\0\0\0\u0001"), sshFields(blob, namespace, "", "sha512", proof));
    },
  };
  keys.set(name, key);
  return key;
}

export function authorOf(key: KeyName): string {
  return key.replace(/-.*/u, "");
}

/** Whether as many different authors of the list are among these keys as it needs. */
function areEnough(signers: readonly KeyName[], { keys: listed, need }: WrittenList): boolean {
  return new Set(signers.filter((key) => listed.includes(key)).map(authorOf)).size >= need;
}

export class SimAuthors {
  readonly lists = new Map<string, WrittenList>();
  readonly releases = new Map<string, WrittenRelease>();
  /** The pin of the last release that a bolt has confirmed, as its author remembers it. */
  pin: Pin | null = null;
  /** Every signature that was made, by its bytes. */
  readonly #signatures = new Map<string, { readonly key: KeyName; readonly what: string }>();

  /** A list without predecessors begins a fleet of its own. */
  writeList(after: readonly WrittenList[], listed: readonly KeyName[], need: number): SignedText {
    const number = Math.max(0, ...after.map((one) => one.number)) + 1;
    const hashes = after.length > 0 ? after.map(({ hash }) => hash) : [sha256Hex(encodeUtf8(`${this.lists.size}`))];
    const authors = listed.map((key) => ({ name: authorOf(key), key: keyOf(key).text }));
    const bytes = listBytes({ number, after: hashes, need, authors });
    const hash = sha256Hex(bytes);
    // Two authors may write the same list.
    if (!this.lists.has(hash)) this.lists.set(hash, { hash, number, need, keys: listed, after });
    return { bytes, signatures: [] };
  }

  /** A release that nobody has signed yet, and the seed of its salts. */
  writeRelease(policy: Policy, list: WrittenList, number: number): { release: SignedText; salt: Uint8Array } {
    const salt = sha256(encodeUtf8(`salt ${this.releases.size}`));
    const bytes = releaseOf(policy, salt, { list: list.hash, number });
    const id = sha256Hex(bytes);
    this.releases.set(id, { id, list, number, policy });
    return { release: { bytes, signatures: [] }, salt };
  }

  sign({ bytes, signatures }: SignedText, namespace: Namespace, by: readonly KeyName[]): SignedText {
    const what = `${namespace} ${sha256Hex(bytes)}`;
    const added = by.map((key) => {
      const signature = keyOf(key).sign(bytes, namespace);
      this.#signatures.set(toHex(signature), { key, what });
      return signature;
    });
    return { bytes, signatures: [...signatures, ...added] };
  }

  listOf(text: SignedText | undefined): WrittenList | undefined {
    return text === undefined ? undefined : this.lists.get(sha256Hex(text.bytes));
  }

  /** The keys whose signatures this copy of a text carries. */
  signersOf({ bytes, signatures }: SignedText, namespace: Namespace): KeyName[] {
    const what = `${namespace} ${sha256Hex(bytes)}`;
    const made = signatures.flatMap((one) => this.#signatures.get(toHex(one)) ?? []);
    return made.flatMap((one) => (one.what === what ? one.key : []));
  }

  carriesEnough(text: SignedText, namespace: Namespace, list: WrittenList): boolean {
    return areEnough(this.signersOf(text, namespace), list);
  }

  /** Whether enough authors of the list have signed the text with this digest, on whatever copy. */
  wasSigned(digest: string, namespace: Namespace, list: WrittenList): boolean {
    const what = `${namespace} ${digest}`;
    return areEnough(
      [...this.#signatures.values()].flatMap((one) => (one.what === what ? one.key : [])),
      list,
    );
  }

  /** Whether the list is the one with this hash, or follows it by changes that were signed under old and new list. */
  descends(list: WrittenList, from: string): boolean {
    const isSigned = (under: WrittenList): boolean => this.wasSigned(list.hash, "vigo-authors", under);
    return list.hash === from || list.after.some((one) => isSigned(one) && isSigned(list) && this.descends(one, from));
  }

  /** Null for a policy without lists, or with texts that these authors have not written. */
  stateOf(signing: Signing | null | undefined): SignedState | null {
    const text = signing?.lists.at(-1);
    const list = this.listOf(text);
    if (text === undefined || list === undefined) return null;
    const signed = signing?.release ?? null;
    const release = signed === null ? null : this.releases.get(sha256Hex(signed.bytes));
    if (release === undefined) return null;
    const hasList = [list, ...list.after].every((under) => this.carriesEnough(text, "vigo-authors", under));
    return { list, release, isWhole: hasList && (signed === null || this.carriesEnough(signed, "vigo-release", list)) };
  }
}

const ofWorlds = new WeakMap<object, SimAuthors>();

export function authorsOf(world: object): SimAuthors {
  return ofWorlds.getOrInsertComputed(world, () => new SimAuthors());
}
