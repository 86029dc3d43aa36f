/** Locales: the list in a root, and the real locale-gen on folders of the test's own. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { accountsMachine } from "../../../support/accounts-machine.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const canGenerate = process.geteuid?.() === 0 && existsSync("/usr/sbin/locale-gen");

test("a locale is listed with its character set, under any spelling of it", async () => {
  const root = tempFolder();
  for (const folder of ["etc", "usr/share/i18n"]) mkdirSync(join(root, folder), { recursive: true });
  expect(await resultsIn(root, [a("locale")])).toEqual(["failed LOCALE_UNKNOWN"]);
  writeFileSync(join(root, "usr/share/i18n/SUPPORTED"), "de_DE ISO-8859-1\nen_US.UTF-8 UTF-8\n");
  writeFileSync(join(root, "etc/locale.gen"), "# en_US.UTF-8 UTF-8\nfr_FR ISO-8859-1\n");
  const all = ["en_US.utf8", "en_US.UTF-8", "de_DE", "C.UTF-8", "xx_XX"].map((name) => a("locale", { name }));
  all.push(a("locale", { name: "fr_FR", ensure: "absent" }));
  for (const dryRun of [true, false])
    expect(await resultsIn(root, all, { dryRun })).toEqual([
      "changed",
      "ok",
      "changed",
      "ok",
      "failed LOCALE_UNKNOWN",
      "changed",
    ]);
  expect(readFileSync(join(root, "etc/locale.gen"), "utf8")).toBe(
    "# en_US.UTF-8 UTF-8\n# fr_FR ISO-8859-1\nen_US.UTF-8 UTF-8\nde_DE ISO-8859-1\n",
  );
});

test.skipIf(!canGenerate)("a locale is generated, and the guard puts the list back", async () => {
  const machine = await accountsMachine();
  machine.sh("mount -t tmpfs none /usr/lib/locale; echo '# none' > /etc/locale.gen");
  const german = a("locale", { name: "de_DE" });
  await machine.guarded("keep", german);
  expect(await machine.run(german)).toEqual(["ok"]);
  expect(machine.sh("LC_ALL=de_DE locale decimal_point")).toBe(",");
  await machine.guarded("undo");
  expect(machine.sh("cat /etc/locale.gen")).toBe("# none");
  machine.sh("rm /usr/lib/locale/*; echo 'de_DE ISO-8859-1' > /etc/locale.gen");
  expect(await machine.run(german)).toEqual(["changed"]);
  expect(await machine.run({ ...german, ensure: "absent" })).toEqual(["changed"]);
  expect(machine.sh("LC_ALL=C locale -a")).not.toContain("de_DE");
});

test.skipIf(!canGenerate)("the guard generates a locale again that its version has removed", async () => {
  const machine = await accountsMachine();
  machine.sh("mount -t tmpfs none /usr/lib/locale; echo 'de_DE ISO-8859-1' > /etc/locale.gen; locale-gen");
  await machine.guarded("keep", a("locale", { name: "de_DE", ensure: "absent" }));
  await machine.guarded("undo");
  expect(machine.sh("LC_ALL=C locale -a")).toContain("de_DE");
});
