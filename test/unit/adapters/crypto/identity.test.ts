/** The identity over restarts and damage. */
import { readFileSync, readdirSync, rmSync, statSync, writeFileSync, chmodSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createEd25519 } from "../../../../src/adapters/crypto/ed25519.ts";
import { hasIdentity, identityPath, openIdentity } from "../../../../src/adapters/crypto/identity.ts";
import { openMasterKey } from "../../../../src/adapters/os/secrets.ts";
import { refusalOf } from "../../../support/refusal-of.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const signatures = createEd25519();

function newMachine(): { readonly dataDir: string; readonly masterKey: Uint8Array } {
  const dataDir = tempFolder();
  return { dataDir, masterKey: openMasterKey(dataDir).bytes };
}

test("SY-4 the identity is made at first boot, works, and is the same after a restart", () => {
  const { dataDir, masterKey } = newMachine();
  const made = openIdentity(dataDir, masterKey, signatures);
  expect(made.wasMade).toBe(true);
  const bytes = Uint8Array.of(1, 2);
  expect(signatures.verify(made.key.publicKey, bytes, signatures.sign(made.key, bytes))).toBe(true);
  expect(openIdentity(dataDir, masterKey, signatures)).toEqual({ key: made.key, wasMade: false, warning: null });
});

test("SY-4 T50 two machines have two identities, and no file holds the seed in the clear", () => {
  const one = newMachine();
  const two = newMachine();
  const key = openIdentity(one.dataDir, one.masterKey, signatures).key;
  expect(openIdentity(two.dataDir, two.masterKey, signatures).key.publicKey).not.toEqual(key.publicKey);
  const folder = join(one.dataDir, "bolt");
  const names = readdirSync(folder);
  expect(names).toEqual(["identity.wrapped", "identity.wrapped.previous"]);
  for (const name of names) {
    const content = readFileSync(join(folder, name));
    expect(content.includes(Buffer.from(key.seed))).toBe(false);
    expect(content.includes(Buffer.from(key.seed).toString("hex"))).toBe(false);
    expect(statSync(join(folder, name)).mode & 0o777).toBe(0o600);
  }
  expect(statSync(folder).mode & 0o777).toBe(0o700);
});

test("T51 a spoilt identity comes back from its copy, says so once, and both are sound again", () => {
  const { dataDir, masterKey } = newMachine();
  const { key } = openIdentity(dataDir, masterKey, signatures);
  for (const spoilt of [identityPath(dataDir), `${identityPath(dataDir)}.previous`]) {
    writeFileSync(spoilt, "spoilt");
    const again = openIdentity(dataDir, masterKey, signatures);
    expect(again.key).toEqual(key);
    expect(again.warning === null).toBe(spoilt.endsWith(".previous"));
    expect(openIdentity(dataDir, masterKey, signatures).warning).toBeNull();
    const copies = [identityPath(dataDir), `${identityPath(dataDir)}.previous`].map((path) => readFileSync(path));
    expect(copies[0]).toEqual(copies[1]);
  }
});

test("SY-4 with both copies spoilt, or another machine's master key, no new identity is made", () => {
  const { dataDir, masterKey } = newMachine();
  openIdentity(dataDir, masterKey, signatures);
  const refusal = refusalOf(() => openIdentity(dataDir, new Uint8Array(32), signatures));
  expect(refusal.code).toBe("IDENTITY_CORRUPT");
  expect(refusal.next).toContain("backup");
  for (const name of readdirSync(join(dataDir, "bolt"))) writeFileSync(join(dataDir, "bolt", name), "spoilt");
  expect(refusalOf(() => openIdentity(dataDir, masterKey, signatures)).code).toBe("IDENTITY_CORRUPT");
});

test("SY-4 the public key stored beside a wrapped seed cannot be exchanged", () => {
  const { dataDir, masterKey } = newMachine();
  const mine = openIdentity(dataDir, masterKey, signatures).key;
  const other = openIdentity(tempFolder(), masterKey, signatures).key;
  const swapped = { generate: () => ({ publicKey: other.publicKey, seed: mine.seed }) };
  expect(refusalOf(() => openIdentity(dataDir, masterKey, swapped)).code).toBe("IDENTITY_CORRUPT");
});

test("a crash between the two copies of the first key leaves one key", () => {
  const { dataDir, masterKey } = newMachine();
  expect(hasIdentity(dataDir)).toBe(false);
  const { key } = openIdentity(dataDir, masterKey, signatures);
  for (const lost of [identityPath(dataDir), `${identityPath(dataDir)}.previous`]) {
    rmSync(lost);
    expect(hasIdentity(dataDir)).toBe(true);
    expect(openIdentity(dataDir, masterKey, signatures).key).toEqual(key);
  }
});

test("SY-5 T50 an identity that others may read is refused", () => {
  const { dataDir, masterKey } = newMachine();
  openIdentity(dataDir, masterKey, signatures);
  chmodSync(identityPath(dataDir), 0o644);
  expect(refusalOf(() => openIdentity(dataDir, masterKey, signatures)).code).toBe("SECRET_MODE");
});
