/** Lists, releases and signatures: what counts, and what does not. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { followLists, judgeCatalog } from "../../../../src/core/authors/judge.ts";
import { listFault, parseList, signersOf, followsOnly } from "../../../../src/core/authors/list.ts";
import { parseLines, releaseOf } from "../../../../src/core/authors/release.ts";
import { signingKey } from "../../../../src/core/authors/ssh-signature.ts";
import { concat, Malformed } from "../../../../src/core/kernel/bytes.ts";
import { sha256Hex } from "../../../../src/core/kernel/digest.ts";
import { encodeUtf8 } from "../../../../src/core/kernel/utf8.ts";
import { decodePolicy, decodeSigning, encodePolicy, encodeSigning } from "../../../../src/core/policy/codec.ts";
import { mergedTerms } from "../../../../src/programs/cli/authors/list-changes.ts";
import { armored } from "../../../../src/programs/cli/authors/ssh-keygen.ts";
import {
  anna,
  author,
  bob,
  db1,
  eve,
  firstList,
  listOf,
  offerOf,
  policySaying,
  released,
  signed,
  spare,
  web1,
} from "../../../support/authors.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const text = encodeUtf8("text");
const trust = { list: firstList.hash, number: 0, id: "", terms: firstList };

test("AU-1 a policy gives the release that it has always given", () => {
  const bytes = releaseOf(policySaying("hello"), new Uint8Array(32), { list: "0".repeat(64), number: 1 });
  expect(sha256Hex(bytes, 32)).toBe("c78f963d32c31c26d801e3035f5d6a90");
});

test("AU-9 a security key counts when it was touched, and ssh-keygen agrees", () => {
  const touched = author("a", "a", 1);
  const untouched = author("a", "a", 0);
  const signature = touched.sign(text, "vigo-release");
  expect(signingKey(signature, text, "vigo-release", [touched.key])).toBe(touched.key);
  expect(signingKey(signature, text, "vigo-dry-run", [touched.key])).toBeNull();
  expect(signingKey(untouched.sign(text, "vigo-release"), text, "vigo-release", [touched.key])).toBeNull();
  const cwd = tempFolder();
  writeFileSync(join(cwd, "allowed"), `a ${touched.key}\n`);
  writeFileSync(join(cwd, "sig"), armored(signature));
  const args = "-Y verify -f allowed -I a -n vigo-release -s sig".split(" ");
  expect(spawnSync("ssh-keygen", args, { cwd, input: text }).status).toBe(0);
});

test("AU-8 names count, a key stands once, and one author may be lost", () => {
  const token = author("anna", "token");
  const list = listOf([], [anna, token, bob, spare], [anna, bob], 2);
  const names = [
    [anna, anna],
    [anna, token],
    [token, bob, eve],
  ].map((by) => signersOf(signed(text, "vigo-release", by), "vigo-release", list));
  expect(names).toEqual([["anna"], ["anna"], ["anna", "bob"]]);
  expect(listFault({ need: 1, authors: [anna, author("bob", "anna", 1)] })).toBe("anna has this key already");
  expect(listFault({ need: 2, authors: [anna, token, bob] })).toContain("it takes 3 authors");
  expect(listFault({ need: 1, authors: [anna, { ...bob, name: "b\nneed 0" }] })).toContain("a name has");
  for (const more of ["\n", " ", "need 0\n", `author bob ${bob.key} comment\n`])
    expect(parseList({ bytes: concat(firstList.bytes, encodeUtf8(more)), signatures: [] })).toBeNull();
});

test("AU-5 PO-1 with any byte changed a release gives nothing, and a signed policy has one encoding", async () => {
  const policy = released(1);
  const { signing, catalog } = offerOf(policy);
  const offer = encodeSigning({ ...signing, lists: [] });
  const whole = encodePolicy(policy);
  const isTaken = (bytes: Uint8Array): boolean => {
    const read = decodeSigning(bytes);
    if (read instanceof Malformed) return false;
    return typeof judgeCatalog(trust, { signing: read, catalog: catalog?.bytes ?? null, hostname: web1 }) !== "string";
  };
  expect(isTaken(offer)).toBe(true);
  const property = fc.property(fc.nat(), fc.integer({ min: 1, max: 255 }), (at, bits) => {
    const changed = (bytes: Uint8Array): Uint8Array =>
      bytes.map((byte, place) => (place === at % bytes.length ? byte ^ bits : byte));
    expect(isTaken(changed(offer))).toBe(false);
    const read = decodePolicy(changed(whole));
    if (!(read instanceof Malformed)) expect(sha256Hex(encodePolicy(read))).toBe(sha256Hex(changed(whole)));
  });
  await fc.assert(property);
});

test("AU-10 equal catalogs have other hashes, and a machine gets no salt but its own", () => {
  const plain = policySaying("");
  const policy = released(1, { policy: { ...plain, lines: plain.lines.map((line) => ({ ...line, crates: ["db"] })) } });
  const hashes = parseLines(policy.signing.release?.bytes ?? text)?.map(({ hash }) => hash);
  expect(new Set(hashes).size).toBe(2);
  const sent = Buffer.from(encodeSigning(offerOf(policy).signing));
  for (const salt of [policy.signing.salt, offerOf(policy, db1).signing.salt])
    expect(sent.includes(Buffer.from(salt))).toBe(false);
});

test("AU-7 a list counts when authors of the old and of the new one have signed it", () => {
  const taken = [[anna], [bob], [anna, bob]].map((by) => followLists(trust, [listOf([firstList], [bob, eve], by)]));
  expect(taken.map((one) => one?.terms?.number)).toEqual([1, 1, 2]);
});

test("both sides follow a merge, which brings back nobody and lets in nobody of a removed author", () => {
  const ours = listOf([firstList], [anna, spare, bob]);
  const theirs = listOf([firstList], [anna, eve]);
  const { authors } = mergedTerms(ours, theirs, firstList.authors);
  expect(authors.map(({ name }) => name)).toEqual(["anna", "bob", "eve"]);
  const merged = listOf([ours, theirs], authors);
  for (const side of [ours, theirs])
    expect(followLists(followLists(trust, [side]), [firstList, ours, theirs, merged])?.list).toBe(merged.hash);
  const cleaned = listOf([firstList], [spare, bob], [spare]);
  const stolen = listOf([firstList], [anna, spare, eve]);
  expect(mergedTerms(cleaned, stolen, firstList.authors).authors).toEqual(cleaned.authors);
});

test("AU-6 a proposed list that would also follow the list of another fleet is not signed", () => {
  const ours = listOf([firstList], [anna, bob]);
  const theirs = listOf([firstList], [anna, eve]);
  const production = listOf([], [anna, spare]);
  const isOurs = (other: typeof ours): boolean =>
    followsOnly([firstList, ours, other, listOf([ours, other], [anna, bob], [])], [firstList.hash, ours.hash]);
  expect(isOurs(theirs)).toBe(true);
  expect(isOurs(production)).toBe(false);
});
