/** What apt removes beside the package that is named: told, and stopped unless someone says that it may go. */
import { expect, test } from "vitest";
import type { PackageResource } from "../../../../src/core/policy/resource.ts";
import { a } from "../../../support/apply-catalog.ts";
import { AptMachine, foreignArchitecture, hasApt, nativeArchitecture } from "../../../support/apt-machine.ts";

const wanted = (name: string, version: string | null = null): PackageResource => a("package", { name, version });
const gone = (name: string): PackageResource => a("package", { name, ensure: "absent" });

test.skipIf(!hasApt)("RS-25 what depends on a package keeps it there, until the policy lets both go", async () => {
  const machine = new AptMachine({ "lib 1.0": "", "shop 1.0": "Depends: lib", "till 2.0": "Depends: shop" });
  machine.apt("install", "till");
  const all = "lib 1.0, shop 1.0, till 2.0";
  for (const dryRun of [true, false]) {
    const [told] = await machine.apply([gone("lib")], dryRun);
    expect(told).toMatch(/^failed: PACKAGE_REMOVES: Apt would also remove packages that the policy does not take away/);
    expect(told).toContain("next: apt-get -s remove lib");
    // A dry run has a line for each.
    const names = dryRun
      ? /\n(shop 1\.0\ntill 2\.0|till 2\.0\nshop 1\.0)$/
      : /Namely: (shop 1\.0, till 2\.0|till 2\.0, shop 1\.0) \(lib\)/;
    expect(told).toMatch(names);
    const [inTurn] = await machine.apply([gone("lib"), gone("till"), wanted("shop")], dryRun);
    expect(inTurn).toMatch(
      /^failed: PACKAGE_REMOVES: Apt would also remove packages that the policy wants.*shop 1\.0/su,
    );
    if (dryRun) expect(machine.installed()).toBe(all);
  }
  machine.apt("install", "till");
  const catalog = [gone("lib"), gone("shop"), gone("till")];
  const removed = /^changed: removed, it was 1\.0([;\n] ?also removes (shop 1\.0|till 2\.0)){2}$/;
  expect((await machine.apply(catalog, true))[0]).toMatch(removed);
  expect(machine.installed()).toBe(all);
  const told = await machine.apply(catalog);
  expect(told[0]).toMatch(removed);
  expect(told.slice(1)).toEqual(["ok", "ok"]);
  expect(machine.installed()).toBe("");
});

/** What a new package declares, what the old one does, and whether the new one replaces the old one as a whole. */
const declared: readonly (readonly [string, string, boolean])[] = [
  ["Conflicts: OLD", "", false],
  ["Conflicts: OLD\nReplaces: OLD", "", true],
  ["Conflicts: MTA\nReplaces: MTA\nProvides: MTA", "Provides: MTA", true],
  ["Conflicts: MTA\nReplaces: MTA (<< 2)", "Provides: MTA", false],
  ["Conflicts: MTA\nReplaces: MTA (<< 2)", "Provides: other, MTA (= 1)", true],
  ["Conflicts: OLD\nReplaces: other, OLD (<< 2)", "", true],
  ["Conflicts: OLD\nReplaces: OLD (<< 1.0)", "", false],
  ["Conflicts: OLD\nReplaces: other, OLD-data", "", false],
  ["Breaks: OLD\nReplaces: OLD", "", true],
  // Some files have moved; the rest of the old package has no successor.
  ["Breaks: OLD (<< 2)\nReplaces: OLD (<< 2)", "", false],
  // It has to go for another reason than the one that is declared.
  ["Depends: rival\nReplaces: OLD", "", false],
];
test.skipIf(!hasApt)("RS-25 a package goes when one that conflicts with it declares that it replaces it", async () => {
  const packages: Record<string, string> = { "rival 1.0": `Conflicts: old-${declared.length - 1}` };
  for (const [at, [fields, old]] of declared.entries()) {
    const named = (text: string): string => text.replaceAll("OLD", `old-${at}`).replaceAll("MTA", `mta-${at}`);
    packages[`new-${at} 1.0`] = named(fields);
    packages[`old-${at} 1.0`] = named(old);
  }
  const machine = new AptMachine(packages);
  machine.apt("install", ...declared.map((_, at) => `old-${at}`));
  const told = await machine.apply(
    declared.map((_, at) => wanted(`new-${at}`)),
    true,
  );
  for (const [at, [fields, old, replaces]] of declared.entries()) {
    const says = replaces ? `installed\nalso removes old-${at} 1.0` : `\nold-${at} 1.0`;
    expect([fields, old, told[at]]).toEqual([fields, old, expect.stringContaining(says)]);
  }
  const catalog = [wanted("new-0"), gone("old-0"), wanted("new-1")];
  const done = (at: number): string => `changed: installed; also removes old-${at} 1.0`;
  expect(await machine.apply(catalog)).toEqual([done(0), "ok", done(1)]);
  expect(machine.installed()).toMatch(/^new-0 1.0, new-1 1.0, old-10 1.0, old-2 1.0, /);
});

test.skipIf(!hasApt)("RS-25 two that replace each other and are both wanted come to rest", async () => {
  const fields = "Conflicts: mta\nReplaces: mta\nProvides: mta";
  const machine = new AptMachine({ "one 1.0": fields, "two 1.0": fields, "alerts 1.0": "Depends: one" });
  const catalog = [wanted("one"), wanted("two")];
  for (const first of ["changed: installed", "ok"]) {
    const told = await machine.apply(catalog);
    expect(told[0]).toBe(first);
    expect(told[1]).toMatch(/^failed: PACKAGE_REMOVES: .* packages that the policy wants .* Namely: one 1\.0 /);
    expect(machine.installed()).toBe("one 1.0");
  }
  // What needs the one that is replaced is not replaced itself.
  machine.apt("install", "alerts");
  expect((await machine.apply([wanted("two")]))[0]).toContain("Namely: alerts 1.0 ");
});

test.skipIf(!hasApt)("RS-25 all parts of what is replaced go with it, and nothing that needs them", async () => {
  const fields = "Conflicts: mta\nReplaces: mta\nProvides: mta";
  const machine = new AptMachine({
    "exim 1.0": "Depends: exim-daemon, exim-config",
    "exim-daemon 1.0": `Source: exim\n${fields}\nDepends: exim-config`,
    "exim-config 1.0": "Source: exim (0.9)\nConflicts: postfix",
    "alerts 1.0": "Depends: exim",
    "postfix 1.0": fields,
  });
  machine.apt("install", "alerts");
  expect((await machine.apply([wanted("postfix")]))[0]).toMatch(/^failed: PACKAGE_REMOVES: .* Namely: alerts 1\.0 \(/);
  machine.apt("remove", "alerts");
  expect((await machine.apply([wanted("postfix"), wanted("exim-config")]))[0]).toContain("Namely: exim-config 1.0 ");
  expect((await machine.apply([wanted("postfix")]))[0]).toMatch(/^changed: installed(; also removes exim\S* 1\.0){3}$/);
  expect(machine.installed()).toBe("postfix 1.0");
});

test.skipIf(!hasApt)("RS-25 another version that drives others out is refused, up and down", async () => {
  const machine = new AptMachine({ "db 1.0": "", "db 2.0": "", "db 3.0": "", "shop 1.0": "Depends: db (= 2.0)" });
  machine.apt("install", "db=2.0", "shop");
  for (const version of ["1.0", "3.0"]) {
    expect((await machine.apply([wanted("db", version)]))[0]).toMatch(/^failed: PACKAGE_REMOVES: .* Namely: shop 1/);
  }
  expect(machine.installed()).toBe("db 2.0, shop 1.0");
  expect(await machine.apply([wanted("db", "3.0"), gone("shop")])).toEqual([
    "changed: 2.0 -> 3.0; also removes shop 1.0",
    "ok",
  ]);
});

test.skipIf(!hasApt)("RS-25 a name means a package for every architecture, or for the one it names", async () => {
  const own = nativeArchitecture();
  const other = foreignArchitecture;
  const both = "Multi-Arch: same";
  const packages = { [`lib 1.0 ${own}`]: both, [`lib 1.0 ${other}`]: both, [`app 1.0 ${other}`]: "Depends: lib" };
  const machine = new AptMachine(packages);
  machine.apt("install", "lib", `app:${other}`);
  expect((await machine.apply([gone("lib")]))[0]).toContain(`Namely: app:${other} 1.0 `);
  expect(await machine.apply([gone(`lib:${own}`)])).toEqual(["changed: removed, it was 1.0"]);
  expect(machine.installed()).toBe(`app:${other} 1.0, lib:${other} 1.0`);
  const told = `changed: removed, it was 1.0; also removes app:${other} 1.0`;
  expect(await machine.apply([gone("lib"), gone(`app:${other}`)])).toEqual([told, "ok"]);
  expect(machine.installed()).toBe("");
});

test.skipIf(!hasApt)("RS-25 apt removes no more than it foretold, whatever was installed meanwhile", async () => {
  const machine = new AptMachine({ "lib 1.0": "", "shop 1.0": "Depends: lib", "till 1.0": "Depends: lib" });
  machine.apt("install", "shop");
  let asked = 0;
  machine.onRun = (words) => {
    if (words[0] === "apt-get" && ++asked === 2) machine.apt("install", "till");
  };
  const [told] = await machine.apply([gone("lib"), gone("shop")]);
  expect(told).toMatch(/^failed: PACKAGE_REMOVES: Packages changed meanwhile, and apt would now also remove till; /);
  expect(machine.installed()).toContain("till 1.0");
});

test.skipIf(!hasApt)("RS-25 what nothing needs any more stays, and so do essential packages", async () => {
  const settings = 'APT::Get::AutomaticRemove "true";';
  const machine = new AptMachine({ "lib 1.0": "", "shop 1.0": "Depends: lib", "base 1.0": "Essential: yes" }, settings);
  machine.apt("install", "shop", "base");
  expect(await machine.apply([gone("shop")])).toEqual(["changed: removed, it was 1.0"]);
  expect((await machine.apply([gone("base")], true))[0]).toMatch(/^failed: PACKAGE_FAILED: .*[Ee]ssential/su);
  expect(machine.installed()).toBe("base 1.0, lib 1.0");
});

test.skipIf(!hasApt)("another apt that is half way through is waited for, not taken for a broken machine", async () => {
  const machine = new AptMachine({ "lib 1.0": "", "shop 1.0": "Depends: lib", "till 1.0": "" });
  machine.apt("install", "shop");
  machine.dpkg("--force-depends", "--remove", "lib");
  // Apt waits in this question; the other one is done when it answers.
  machine.onRun = (words) => {
    if (words.includes("check")) machine.apt("install", "-f");
  };
  expect(await machine.apply([wanted("till")])).toEqual(["changed: installed"]);
  expect(machine.installed()).toBe("lib 1.0, shop 1.0, till 1.0");
});

test.skipIf(!hasApt)("RS-25 what dpkg left half done is finished, and takes no other package with it", async () => {
  const machine = new AptMachine({ "lib 1.0": "", "shop 1.0": "Depends: lib" });
  machine.apt("install", "lib");
  machine.unpack("shop 1.0");
  expect((await machine.apply([gone("lib")]))[0]).toMatch(/^failed: PACKAGE_REMOVES: .* Namely: shop 1/);
  expect(await machine.apply([wanted("shop")])).toEqual(["changed: 1.0 (broken) -> installed"]);
  machine.unpack("lib 1.0");
  expect((await machine.apply([gone("lib")]))[0]).toMatch(/^failed: PACKAGE_REMOVES: .* Namely: shop 1/);
  expect(machine.installed()).toBe("lib 1.0, shop 1.0");
});

test.skipIf(!hasApt)("RS-25 a resource lets others go by name, and none that the policy wants", async () => {
  const machine = new AptMachine({ "lib 1.0": "", "shop 1.0": "Depends: lib", "till 1.0": "Depends: shop" });
  machine.apt("install", "till");
  const letting = (...mayRemove: readonly string[]): PackageResource => ({ ...gone("lib"), mayRemove });
  expect((await machine.apply([letting("shop")]))[0]).toMatch(/^failed: PACKAGE_REMOVES: .*Namely: till 1\.0 \(lib\)/);
  expect((await machine.apply([letting("shop", "till"), wanted("till")]))[0]).toMatch(
    /^failed: PACKAGE_REMOVES: .* that the policy wants .*Namely: till 1\.0 \(lib\)/,
  );
  expect(machine.installed()).toBe("lib 1.0, shop 1.0, till 1.0");
  const [told] = await machine.apply([letting("shop", "till")]);
  expect(told).toMatch(/^changed: removed, it was 1\.0(; also removes (shop|till) 1\.0){2}$/);
  expect(machine.installed()).toBe("");
});
