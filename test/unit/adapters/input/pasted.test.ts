/** Invites, licenses and keys after their way through mail, chat and editors. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openLicenses, parseLicenseFile } from "../../../../src/adapters/license/license-files.ts";
import { toHex } from "../../../../src/core/kernel/hex.ts";
import { authorityText, parseAuthority } from "../../../../src/core/rooms/fleet/license/authority.ts";
import { findMachineFingerprint, machineFingerprint } from "../../../../src/core/rooms/fleet/license/machine.ts";
import { licenseFile } from "../../../../src/core/rooms/fleet/license/terms.ts";
import { fromCheckedText, toCheckedText } from "../../../../src/core/wire/checked-text.ts";
import { run } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { loadRecoveryKey, makeRecoveryKey } from "../../../../src/programs/cli/members/recovery-key.ts";
import type { CliHost } from "../../../../src/programs/cli/host.ts";
import { fromMail } from "../../../../src/adapters/input/mail.ts";
import { createEd25519 } from "../../../../src/adapters/crypto/ed25519.ts";

const wrapped = (text: string, end = "\n"): string => text.replace(/.{60}/gu, `$&${end}`);
const ways = Object.entries<(text: string) => string>({
  Notepad: (text) => `\ufeff${text.replaceAll("\n", "\r\n")}`,
  "blanks and empty lines": (text) => `\n  ${text.replaceAll("\n", " \n\n").replaceAll(": ", ":\u00a0")}`,
  quotes: (text) => `“${text.trim()}”`,
  "a fence": (text) => `\`\`\`\n${text}\`\`\`\n`,
  "a reply": (text) => wrapped(text).replace(/^/gmu, "> > "),
  "a mail": (text) => `$ cat it.txt\nHere it is: ${wrapped(text)}bye\n-- \nAda, ada@example.com\n`,
  "quoted-printable": (text) => wrapped(text.replaceAll("ü", "=C3=BC"), "=\r\n"),
  "a reply in quoted-printable": (text) => wrapped(text.replaceAll("ü", "=C3=BC"), "=\r\n").replaceAll("\n", "\n> "),
  "invisible characters": (text) => text.replace(/.{9}/gu, "$&\u200b\u00ad"),
});

const kind = { prefix: "vigo1-", domain: "test", noun: "invite", charactersMax: 8_192 };
const content = Uint8Array.from({ length: 256 }, (_, at) => at);
const invite = toCheckedText(kind, content);
const key = content.slice(0, 32);
const machine = machineFingerprint({ machineId: "a", mac: "b", caSpki: "c" });
const terms = { id: "a", customer: "Süd – Ltd", nodes: 5, issuedMs: 0, expiresMs: 1_000, machine };
const file = licenseFile({ ...terms, tier: "commercial" }, key, content.slice(0, 64));
const license = Buffer.from(file).toString();

test.each(ways)("invite, authority, fingerprint and license survive %s", (_name, way) => {
  expect(fromCheckedText(kind, fromMail(way(`${invite}\n`)))).toEqual(content);
  expect(parseAuthority(fromMail(way(authorityText(key))), () => true)).toEqual({ ok: true, value: toHex(key) });
  expect(findMachineFingerprint(fromMail(way(`${machine}\n`)))).toBe(machine);
  expect(parseLicenseFile(Buffer.from(way(license)))).toMatchObject({ value: { file } });
});

test("a customer's name that looks like quoted-printable stays as it is", () => {
  const own = licenseFile({ ...terms, customer: "E=42 Ltd=", tier: "commercial" }, key, content.slice(0, 64));
  const saved = Buffer.from(own).toString().replaceAll("\n", "\r\n");
  expect(parseLicenseFile(Buffer.from(saved))).toMatchObject({ value: { file: own } });
});

test("a bad byte beside a license is refused with its line, unless the file is installed already", () => {
  const saved = Buffer.concat([Buffer.from("Hello,\nGrüße\n", "latin1"), file]);
  expect(parseLicenseFile(saved)).toMatchObject({
    refusal: { message: "Line 2 of the license has bytes that are not UTF-8." },
  });
  const dataDir = tempFolder();
  mkdirSync(join(dataDir, "license"));
  writeFileSync(join(dataDir, "license", "a.lic"), saved);
  const { entries } = openLicenses({
    dataDir,
    signatures: createEd25519(),
    machines: [],
    nowMs: 0,
    mode: "standalone",
  });
  expect(entries).toMatchObject([{ verdict: { ok: true } }]);
});

test("the checksum decides about dashes, and nobody chooses between two texts", () => {
  expect(fromCheckedText(kind, invite.replaceAll("-", "\u2013"))).toEqual(content);
  expect(fromCheckedText(kind, `${invite}\n> ${invite}`)).toEqual(content);
  expect(fromCheckedText(kind, `${invite}\n${toCheckedText(kind, key)}`)).toContain("several");
  expect(fromCheckedText(kind, `"${invite.slice(0, 40)}…"`)).toContain("U+2026 at character 41");
  expect(fromCheckedText(kind, "vigot1-AAAA")).toContain("for agents");
  for (const bytes of [Buffer.from(license + license), Buffer.from(license, "latin1"), file.slice(0, -3)])
    expect(parseLicenseFile(bytes)).toMatchObject({ refusal: { code: "LICENSE_CORRUPT" } });
});

test("a login takes the pin as curl does, and a token in quotes and UTF-16", async () => {
  const tokenFile = join(tempFolder(), "token");
  writeFileSync(tokenFile, '\ufeff"secret"\r\n', "utf16le");
  const pin = `'sha256//${Buffer.from(key).toString("base64")}'`;
  const { targets } = await run(`login HTTPS://bolt.test:8443 --pin ${pin} --token-file ${tokenFile}`);
  expect(targets[0]).toMatchObject({ server: "https://bolt.test:8443", trust: { pin: toHex(key) }, token: "secret" });
});

test("a recovery key is read in quotes, from a mail, and from what init printed", () => {
  const workingFolder = tempFolder();
  for (const text of [
    `"${toHex(key)}" \r\n`,
    wrapped(toHex(key), "=\r\n"),
    `genesis:      ${"ab".repeat(32)}\nrecovery key: ${toHex(key)}\n`,
  ]) {
    writeFileSync(join(workingFolder, "key"), text, { mode: 0o600 });
    expect(loadRecoveryKey("key", { workingFolder } as CliHost).id).toBe(makeRecoveryKey(toHex(key)).id);
  }
});
