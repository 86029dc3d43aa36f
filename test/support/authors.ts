/** Authors whose keys are in memory, and the lists and policies that they sign. */
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import type { Author, AuthorList } from "../../src/core/authors/list.ts";
import { servedRelease } from "../../src/core/authors/served-release.ts";
import { signedData, sshFields } from "../../src/core/authors/ssh-signature.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { concat } from "../../src/core/kernel/bytes.ts";
import { sha256 } from "../../src/core/kernel/digest.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { LivePolicy, type Catalog } from "../../src/core/policy/live.ts";
import type { Crate, Policy } from "../../src/core/policy/policy.ts";
import type { Resource } from "../../src/core/policy/resource.ts";
import type { SignedText, Signing } from "../../src/core/policy/signing.ts";
import { draftOf, type Draft } from "../../src/programs/cli/authors/draft.ts";
import { listAfter } from "../../src/programs/cli/authors/list-changes.ts";

const scheme = createEd25519();
export const [web1, db1] = ["web1.example.com", "db1.example.com"] as [Hostname, Hostname];

export interface TestAuthor extends Author {
  readonly sign: (bytes: Uint8Array, namespace: string) => Uint8Array;
}

/** With `flags` a FIDO key that reports them. */
export function author(name: string, seed = name, flags?: number): TestAuthor {
  const pair = scheme.generate(sha256(encodeUtf8(seed)));
  const type = flags === undefined ? "ssh-ed25519" : "sk-ssh-ed25519@openssh.com";
  const blob = sshFields(type, pair.publicKey, ...(flags === undefined ? [] : ["ssh:"]));
  const tail = Uint8Array.from(flags === undefined ? [] : [flags, 0, 0, 0, 7]);
  const sign = (bytes: Uint8Array, namespace: string): Uint8Array => {
    const data = signedData(bytes, namespace, "sha512");
    const signed = flags === undefined ? data : concat(sha256(encodeUtf8("ssh:")), tail, sha256(data));
    const proof = concat(sshFields(type, scheme.sign(pair, signed)), tail);
    return concat(encodeUtf8("SSHSIG\0\0\0\u0001"), sshFields(blob, namespace, "", "sha512", proof));
  };
  return { name, key: `${type} ${Buffer.from(blob).toString("base64")}`, sign };
}

export const anna = author("anna");
export const bob = author("bob");
export const spare = author("spare");
export const eve = author("eve");

export function signed(bytes: Uint8Array, namespace: string, by: readonly TestAuthor[]): SignedText {
  return { bytes, signatures: by.map(({ sign }) => sign(bytes, namespace)) };
}

export function listOf(before: readonly AuthorList[], authors: readonly Author[], by = [anna], need = 1): AuthorList {
  const list = listAfter(before, { need, authors });
  return { ...list, ...signed(list.bytes, "vigo-authors", by) };
}

export const firstList = listOf([], [anna, spare]);

export const motd = {
  kind: "file",
  path: "/motd",
  ensure: "present",
  content: "",
  mode: null,
  owner: null,
  group: null,
  dependsOn: [],
  notify: [],
} as const;

/** /motd says this on web machines, and something else on db machines. */
export function policySaying(says: string, ...more: readonly Resource[]): Policy {
  const crate = (name: string): Crate => ({
    name,
    variables: [],
    resources: [{ ...motd, content: `${name} ${says}` }, ...more],
  });
  const names = ["db", "web"];
  return {
    lines: names.map((name) => ({ match: `${name}*`, crates: [name], variables: [] })),
    crates: names.map(crate),
    sources: [],
  };
}

interface Terms {
  readonly lists?: readonly AuthorList[];
  readonly by?: readonly TestAuthor[];
  readonly namespace?: string;
  readonly policy?: Policy;
}

/** The release of this number, whose policy says the number. */
export function released(
  number: number,
  { lists = [firstList], by = [anna], namespace = "vigo-release", policy }: Terms = {},
): Draft {
  const draft = draftOf(policy ?? policySaying(String(number)), lists, number);
  const { release } = draft.signing;
  return {
    ...draft,
    signing: { ...draft.signing, release: release === null ? null : signed(release.bytes, namespace, by) },
  };
}

export interface Offer {
  readonly signing: Signing;
  readonly catalog: Catalog | null;
}

/** What a bolt would send to this machine. */
export function offerOf(policy: Draft, hostname = web1): Offer {
  const live = new LivePolicy(policy, 1, "");
  return {
    signing: required(servedRelease(live)?.offer(hostname), "it is not signed"),
    catalog: live.catalogFor(hostname),
  };
}
