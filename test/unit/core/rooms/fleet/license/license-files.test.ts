/** Installed licenses: every file is reported, and the best is in force. */
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { authorityText } from "../../../../../../src/core/rooms/fleet/license/authority.ts";
import {
  installLicense,
  openLicenses,
  type InstalledLicensesOptions,
} from "../../../../../../src/adapters/license/license-files.ts";
import {
  authorityKey,
  dayMs,
  licenseSignatures,
  noonMs,
  signedFile,
  signedLicense,
  strangerKey,
  thisMachine,
} from "../../../../../support/licenses.ts";
import { tempFolder } from "../../../../../support/temp-folder.ts";

function orderFor(dataDir: string, mode: InstalledLicensesOptions["mode"] = "spanner"): InstalledLicensesOptions {
  return { dataDir, signatures: licenseSignatures, machines: [thisMachine], nowMs: noonMs + dayMs, mode };
}

function installation(): string {
  const dataDir = tempFolder();
  mkdirSync(join(dataDir, "license"));
  writeFileSync(join(dataDir, "license", "authority.pub"), authorityText(authorityKey.publicKey));
  return dataDir;
}

test("without any files a standalone server is free, and spanner mode is refused", () => {
  const dataDir = tempFolder();
  expect(openLicenses(orderFor(dataDir, "standalone"))).toMatchObject({
    authority: null,
    authorityRefusal: null,
    entries: [],
    inForce: { ok: true, value: { tier: "free", nodes: 100 } },
  });
  expect(openLicenses(orderFor(dataDir)).inForce).toMatchObject({ refusal: { code: "LICENSE_REFUSED" } });
});

test("an installed license is in force", () => {
  const dataDir = installation();
  expect(installLicense(dataDir, signedLicense())).toBe("lic-1.lic");
  expect(openLicenses(orderFor(dataDir)).inForce).toMatchObject({ ok: true, value: { nodes: 5_000 } });
  installLicense(dataDir, signedLicense({ nodes: 6_000 }));
  expect(openLicenses(orderFor(dataDir))).toMatchObject({ entries: [{}], inForce: { value: { nodes: 6_000 } } });
});

test("T42 bad files are reported beside the good one, and links are not followed", () => {
  const dataDir = installation();
  const folder = join(dataDir, "license");
  installLicense(dataDir, signedLicense());
  writeFileSync(join(folder, "a-damaged.lic"), "hello");
  writeFileSync(join(folder, "b-foreign.lic"), signedFile({ nodes: 9_999 }, strangerKey));
  writeFileSync(join(folder, "c-large.lic"), "x".repeat(10_000));
  writeFileSync(join(tempFolder(), "outside.lic"), signedFile({ nodes: 9_998 }));
  const outside = join(tempFolder(), "outside.lic");
  writeFileSync(outside, signedFile({ nodes: 9_998 }));
  symlinkSync(outside, join(folder, "d-link.lic"));
  mkdirSync(join(folder, "e-folder.lic"));
  writeFileSync(join(folder, "notes.txt"), "not a license");
  const { entries, inForce } = openLicenses(orderFor(dataDir));
  expect(
    entries.map(({ file, verdict }) => [file, verdict.ok ? verdict.value.canStart : verdict.refusal.code]),
  ).toEqual([
    ["a-damaged.lic", "LICENSE_CORRUPT"],
    ["b-foreign.lic", false],
    ["c-large.lic", "FILE_TOO_LARGE"],
    ["d-link.lic", "LICENSE_CORRUPT"],
    ["e-folder.lic", "LICENSE_CORRUPT"],
    ["lic-1.lic", true],
  ]);
  expect(inForce).toMatchObject({ ok: true, value: { nodes: 5_000 } });
});

test("when the only license is spoilt, that is told and not that there is none", () => {
  const dataDir = installation();
  writeFileSync(join(dataDir, "license", "mine.lic"), "hello");
  expect(openLicenses(orderFor(dataDir)).inForce).toMatchObject({
    refusal: {
      code: "LICENSE_REFUSED",
      message: expect.stringMatching(/^The file license\/mine\.lic is not used\. /u) as string,
    },
  });
});

test("a bad authority.pub is told, and nothing is believed", () => {
  const dataDir = installation();
  installLicense(dataDir, signedLicense());
  writeFileSync(join(dataDir, "license", "authority.pub"), "vigo-authority-1 zz\n");
  chmodSync(join(dataDir, "license", "authority.pub"), 0o644);
  expect(openLicenses(orderFor(dataDir))).toMatchObject({
    authority: null,
    authorityRefusal: { code: "AUTHORITY_CORRUPT" },
    inForce: { ok: false, refusal: { code: "LICENSE_REFUSED" } },
  });
});

test("a renewal is found beside any number of old licenses", () => {
  const dataDir = installation();
  for (let month = 0; month < 70; month++)
    writeFileSync(join(dataDir, "license", `old-${month}.lic`), signedFile({ expiresMs: noonMs + dayMs }));
  installLicense(dataDir, signedLicense({ id: "renewed" }));
  expect(openLicenses(orderFor(dataDir)).inForce).toMatchObject({ value: { license: { id: "renewed" } } });
});
