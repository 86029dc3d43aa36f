/** The `package` resource with the real dnf and rpm. */
import { existsSync, rmSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { PackageResource } from "../../../../src/core/policy/resource.ts";
import { Dnf } from "../../../../src/programs/agent/resources/packages/dnf.ts";
import { a, refreshesInMemory } from "../../../support/apply-catalog.ts";
import { DnfMachine, hasDnf } from "../../../support/dnf-machine.ts";

const want = (name: string, more: Partial<PackageResource> = {}): PackageResource => a("package", { name, ...more });
const drop = (name: string, more: Partial<PackageResource> = {}): PackageResource =>
  want(name, { ensure: "absent", ...more });
const listOf = (...names: string[]): PackageResource[] => names.map((name) => want(name, { together: true }));
const like = (pattern: RegExp): unknown => expect.stringMatching(pattern);
const dry = { dryRun: true };
const done = "changed: installed";

describe.skipIf(!hasDnf)("with dnf", () => {
  test("a list is one transaction, provided names count, and a dry run foretells it", async () => {
    const machine = new DnfMachine({
      "NetworkManager 1": "Requires: lib\nRecommends: extra",
      "mod_ssl 1": "",
      "vim-enhanced 1": "Provides: vim, perl(A::B)",
      "lib 1": "",
      "extra 1": "",
    });
    const all = [...listOf("NetworkManager", "mod_ssl", "vim"), want("lib", { version: "1" })];
    expect.soft(await machine.apply([want("lib")], dry)).toEqual([like(/^unknown: a run fetches/u)]);
    machine.sh("dnf makecache");
    const told = [done, done, done, "changed: marked as manually installed"];
    expect.soft(await machine.apply(all, dry)).toEqual(told);
    expect(machine.installed()).toBe("");
    let calls = 0;
    machine.onRun = (words) => void (calls += Number(words.includes("--assumeyes") && !words.includes("mark")));
    expect.soft(await machine.apply(all)).toEqual(told);
    expect.soft(new Set(await machine.apply([...all, want("perl(A::B)")]))).toEqual(new Set(["ok"]));
    expect
      .soft(await machine.apply([drop("perl(A::B)"), want("vim", { hold: true })]))
      .toEqual(["ok", like(/PACKAGE_VIRTUAL/u)]);
    expect({ calls, installed: machine.installed() }).toEqual({
      calls: 1,
      installed: "NetworkManager 1, lib 1, mod_ssl 1, vim-enhanced 1",
    });
  });

  test.each(["False", "True"])(
    "signed lists are read with their own key only, with skip_if_unavailable=%s",
    async (skips) => {
      const machine = new DnfMachine({ "shop 1": "", "lib 1": "" });
      machine.sh(`cd /root; trap 'gpgconf --kill gpg-agent' EXIT
      for who in good other; do gpg --batch --passphrase '' --quick-gen-key $who rsa2048 sign never; gpg -a --export $who > $who; done
      gpg -u good -a --detach-sign rpmbuild/RPMS/repodata/repomd.xml; cp other key
      printf '%s\\n' repo_gpgcheck=1 gpgkey=file:///root/key skip_if_unavailable=${skips} exclude=lib >> /etc/yum.repos.d/own.repo`);
      expect(await machine.apply([want("shop")])).toEqual([like(/PACKAGE_SOURCES/u)]);
      machine.sh("cp /root/good /root/key");
      expect(await machine.apply([want("shop"), want("lib")])).toEqual([done, like(/out of `exclude`/u)]);
    },
  );

  test("versions go up and down, with and without epoch, release and hold", async () => {
    const machine = new DnfMachine({ "db 1.0": "Epoch: 2", "db 2.0": "Epoch: 2" });
    const db = (version: string, more = {}): Promise<string[]> => machine.apply([want("db", { version, ...more })]);
    expect.soft(await db("2.0", { hold: true })).toEqual(["changed: 2.0; put on hold"]);
    expect.soft(await db("2:2.0-1.el9_4", { hold: true })).toEqual(["ok"]);
    expect.soft(await db("1.0")).toEqual([like(/is held/u)]);
    expect.soft(await db("1.0-1.el9_4", { hold: true })).toEqual(["changed: 2:2.0-1.el9_4 -> 1.0-1.el9_4"]);
    machine.sh("dnf -y upgrade");
    expect.soft(await db("1.0", { hold: false })).toEqual(["changed: taken off hold"]);
    expect.soft(await db("1:1.0")).toEqual([like(/PACKAGE_UNKNOWN/u)]);
    machine.put("db-2.0");
    const refreshes = refreshesInMemory(["package db"]);
    expect.soft(await machine.apply([want("db")], { refreshes })).toEqual([like(/two versions/u)]);
    rmSync(machine.path("etc/dnf/plugins/versionlock.list"));
    expect(await db("1.0", { hold: true })).toEqual([like(/python3-dnf-plugin-versionlock/u)]);
  });

  test("RS-25 a removal takes along only what may go, also if more was installed since its plan", async () => {
    const shop = `shop${"-long".repeat(16)}`;
    const settings =
      "%install\nmkdir -p %{buildroot}/etc; echo a >%{buildroot}/etc/lib.conf\n%files\n%config /etc/lib.conf";
    const machine = new DnfMachine({ "lib 1": settings, [`${shop} 1`]: "Requires: lib", "late 1": "Requires: lib" });
    machine.put("lib", shop);
    machine.write("etc/lib.conf", "edited");
    machine.sh("dnf makecache");
    for (const how of [dry, {}])
      expect.soft(await machine.apply([drop("lib")], how)).toEqual([like(/PACKAGE_REMOVES[^]*shop-long/u)]);
    const allowed = drop("lib", { mayRemove: [shop], purge: true });
    expect
      .soft(await machine.apply([want("late"), allowed], dry))
      .toEqual([done, like(/^unknown: dnf cannot resolve/u)]);
    machine.onRun = (words) => (words.includes("--all") ? machine.put("late") : undefined);
    expect.soft(await machine.apply([allowed])).toEqual([like(/^failed[^]*protected[^]*late/u)]);
    machine.onRun = () => undefined;
    expect
      .soft(await machine.apply([drop("late"), allowed]))
      .toEqual([
        "changed: removed, it was 1-1.el9_4",
        `changed: purged, it was 1-1.el9_4; also removes ${shop} 1-1.el9_4`,
      ]);
    expect(machine.installed()).toBe("");
    expect(existsSync(machine.path("etc/lib.conf.rpmsave"))).toBe(false);
  });

  test("RS-25 a conflict needs `may_remove`, and a package that is obsoleted does not", async () => {
    const machine = new DnfMachine({ "old 1": "", "heir 1": "Obsoletes: old < 2", "rival 1": "Conflicts: heir" });
    machine.put("old");
    expect.soft(await machine.apply([want("heir")])).toEqual([`${done}; also removes old 1-1.el9_4`]);
    expect.soft(await machine.apply([want("old"), want("rival")])).toEqual(["ok", like(/PACKAGE_REMOVES/u)]);
    expect
      .soft(await machine.apply([want("rival", { mayRemove: ["heir"] })]))
      .toEqual([`${done}; also removes heir 1-1.el9_4`]);
    machine.write("etc/dnf/dnf.conf", "[main]\nexclude=rival\n");
    expect(await machine.apply([drop("rival")])).toEqual([like(/may exclude/u)]);
  });

  test("a failed script or a wrong name fails its own resource only", async () => {
    const failing = (script: string): string => `Provides: /bin/sh\n%${script}\nexit 1`;
    const machine = new DnfMachine({
      "aa 1": "",
      "bb 1": "",
      "bad 1": failing("post"),
      "alone 1": failing("post"),
      "pre 1": failing("pre"),
    });
    expect
      .soft(await machine.apply([...listOf("aa", "bad"), want("alone"), want("pre"), ...listOf("bb", "typo")]))
      .toEqual([
        done,
        like(/^failed.*sets up bad/u),
        like(/^failed.*sets up alone/u),
        like(/^failed.*dnf failed/u),
        done,
        like(/PACKAGE_UNKNOWN/u),
      ]);
    expect(machine.installed()).toBe("aa 1, alone 1, bad 1, bb 1");
  });

  test("outdated lists are fetched again, a lock is waited for, and a lost repository is named", async () => {
    const machine = new DnfMachine({ "tool 1": "" });
    machine.sh("dnf makecache && rm /root/rpmbuild/RPMS/noarch/*");
    machine.offer({ "tool 2": "" });
    expect.soft(await machine.apply([want("tool")])).toEqual([done]);
    machine.offer({ "late 1": "" });
    const lock = "var/lib/dnf/rpmdb_lock.pid";
    machine.write(lock, String(process.pid));
    await expect
      .soft(new Dnf(machine.run, { waitS: 0, dryRun: false }).change(["remove", "tool"]))
      .rejects.toMatchObject({
        refusal: { code: "PACKAGE_LOCKED", next: `ps -fp ${process.pid}` },
      });
    let tries = 0;
    machine.onRun = (words) =>
      words.includes("--assumeyes") && ++tries === 2 ? rmSync(machine.path(lock)) : undefined;
    expect.soft([await machine.apply([want("late")]), tries]).toEqual([[done], 2]);
    machine.sh("rm -r /root/rpmbuild");
    expect(await machine.apply([want("tool"), want("other")])).toEqual(["ok", like(/PACKAGE_SOURCES/u)]);
  });

  test.skipIf(process.arch !== "x64")("a name means the machine's own architecture unless it has another", async () => {
    const machine = new DnfMachine({ "lib3.1 1 x86_64": "", "lib3.1 1 i686": "" });
    expect
      .soft(await machine.apply([want("lib3.1.i686", { version: "1" }), want("lib3.1")]))
      .toEqual(["changed: 1", done]);
    expect(await machine.apply([drop("lib3.1.i686"), want("lib3.1")])).toEqual([
      like(/^changed: removed[^;]*$/u),
      "ok",
    ]);
  });
});
