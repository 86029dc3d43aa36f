/** Packages where lists are outdated, sources fail, dpkg was interrupted, or another program is at work. */
import { execFileSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { PackageResource } from "../../../../src/core/policy/resource.ts";
import { Refused } from "../../../../src/adapters/os/refused.ts";
import { Apt } from "../../../../src/programs/agent/resources/packages/apt.ts";
import { a, refreshesInMemory, resultsIn } from "../../../support/apply-catalog.ts";
import { AptMachine, foreignArchitecture, hasApt, nativeArchitecture } from "../../../support/apt-machine.ts";

const wanted = (name: string): PackageResource => a("package", { name });
const installed = "changed: installed";
const nowhere = "deb [trusted=yes] copy:/var/empty/no-such-source ./\n";

/** How often the lists were fetched since. */
function countUpdates(machine: AptMachine): () => number {
  let count = 0;
  machine.onRun = (words) => void (count += words.at(-1) === "update" && !words.includes("--print-uris") ? 1 : 0);
  return () => count;
}

test.skipIf(!hasApt)("a version that its source has replaced is looked for again in new lists", async () => {
  const machine = new AptMachine({ "tool 1.0": "Depends: lib", "lib 1.0": "", "other 1.0": "", "late 1.0": "" });
  const updates = countUpdates(machine);
  // As after a security update of what it depends on.
  machine.withdraw("lib 1.0");
  machine.offer("lib 1.1", "");
  expect(await machine.apply([wanted("tool"), wanted("other")])).toEqual([installed, installed]);
  expect({ installed: machine.installed(), updates: updates() }).toEqual({
    installed: "lib 1.1, other 1.0, tool 1.0",
    updates: 1,
  });
  machine.withdraw("late 1.0");
  expect((await machine.apply([wanted("late")]))[0]).toMatch(/^failed: PACKAGE_UNKNOWN: /);
});

test.skipIf(!hasApt)("lists that explain why apt cannot do it are fetched again", async () => {
  const machine = new AptMachine({ "lib 2.0": "", "lib-dev 1.0": "Depends: lib (= 1.0)" });
  machine.offer("lib-dev 2.0", "Depends: lib (= 2.0)");
  const [foreseen] = await machine.apply([wanted("lib-dev")], true);
  expect(foreseen).toMatch(/^unknown: a run fetches the lists of packages anew; .*apt-get cannot do it: .*lib-dev/);
  expect(await machine.apply([wanted("lib-dev")])).toEqual([installed]);
  expect(machine.installed()).toBe("lib 2.0, lib-dev 2.0");
});

test.skipIf(!hasApt)("a package on hold is left at its version, and apt's reason is told", async () => {
  const machine = new AptMachine({ "db 1.0": "", "db 2.0": "" });
  const updates = countUpdates(machine);
  machine.apt("install", "db=1.0");
  execFileSync("apt-mark", ["hold", "db"], { env: { ...process.env, ...machine.env }, stdio: "pipe" });
  const [told] = await machine.apply([a("package", { name: "db", version: "2.0" })]);
  expect(told).toMatch(/^failed: PACKAGE_FAILED: .*; next: apt-mark showhold\n.*Held packages /su);
  expect({ installed: machine.installed(), updates: updates() }).toEqual({ installed: "db 1.0", updates: 0 });
});

test.skipIf(!hasApt)("a source that does not answer keeps back no package of the others, and is told", async () => {
  const machine = new AptMachine({ "tool 1.0": "" });
  const updates = countUpdates(machine);
  machine.offer("late 1.0", "");
  writeFileSync(machine.path("etc/apt/sources.list.d/vendor.list"), nowhere);
  const told = await machine.apply([wanted("late"), wanted("tool"), wanted("vendor-tool"), wanted("vendor-lib")]);
  expect(told.slice(0, 2)).toEqual([installed, installed]);
  for (const one of told.slice(2)) {
    expect(one).toMatch(/^failed: PACKAGE_SOURCES: .*\(vendor-(tool|lib)\); next: apt-get update\n.*no-such-source/su);
  }
  expect(updates()).toBe(1);
});

test.skipIf(!hasApt)("a source that a run has added counts in that run, also for what others offer", async () => {
  const vendor = new AptMachine({ "vendor-tool 2.0": "", "web 2.0": "" });
  const machine = new AptMachine({ "web 1.0": "" });
  machine.offer("first 1.0", "");
  const source = a("file", { path: machine.path("etc/apt/sources.list.d/vendor.list"), content: vendor.source });
  const told = await machine.apply([wanted("first"), source, wanted("web"), wanted("vendor-tool")]);
  expect(told).toEqual([installed, expect.stringMatching(/^changed: new file, /), installed, installed]);
  expect(machine.installed()).toBe("first 1.0, vendor-tool 2.0, web 2.0");
});

test.skipIf(!hasApt)("whatever dpkg left half done is finished before another package comes", async () => {
  const machine = new AptMachine({ "slow 1.0": "", "tool 1.0": "", "shop 1.0": "Depends: lib", "lib 1.0": "" });
  machine.unpack("slow 1.0");
  // With an entry in this journal apt refuses everything.
  writeFileSync(machine.path("var/lib/dpkg/updates/0001"), "");
  expect(await machine.apply([wanted("tool")])).toEqual([installed]);
  expect(machine.installed()).toBe("slow 1.0, tool 1.0");
  expect(existsSync(machine.path("var/lib/dpkg/updates/0001"))).toBe(false);
  // Interrupted before it had what it depends on, which dpkg alone cannot bring.
  machine.unpack("shop 1.0");
  expect(await machine.apply([a("package", { name: "tool", ensure: "absent" })])).toEqual([
    "changed: removed, it was 1.0",
  ]);
  expect(machine.installed()).toBe("lib 1.0, shop 1.0, slow 1.0");
});

const locks = ["lib/apt/lists/lock", "cache/apt/archives/lock", "lib/dpkg/lock-frontend", "lib/dpkg/lock"];
test.skipIf(!hasApt).each(locks)("another program that holds %s is waited for", async (name) => {
  const machine = new AptMachine({});
  machine.offer("tool 1.0", "");
  const release = await machine.lock(`var/${name}`);
  const tried = new Set<string>();
  machine.onRun = (words) => {
    const isChange = words[0] === "dpkg" || ["update", "install"].some((word) => words.includes(word));
    const isQuestion = words.includes("-s") || words.includes("--print-uris");
    // It lets go only once it was in the way.
    if (isChange && !isQuestion && tried.has(words.join(" "))) release();
    tried.add(words.join(" "));
  };
  expect(await machine.apply([wanted("tool")])).toEqual([installed]);
  expect(machine.installed()).toBe("tool 1.0");
});

test.skipIf(!hasApt)("a run waits so long and no longer, and says who is in the way", async () => {
  const machine = new AptMachine({ "tool 1.0": "" });
  await machine.lock("var/lib/dpkg/lock-frontend");
  const apt = new Apt(machine.run, { waitS: 1 });
  for (const words of [["dpkg", "--configure", "-a"] as const, ["apt-get", "-y", "install", "tool"] as const]) {
    const caught = await apt.change(words).catch((error: unknown) => error);
    const { code, next } = caught instanceof Refused ? caught.refusal : { code: String(caught) };
    expect(`${code}, next: ${next}`).toMatch(/^PACKAGE_LOCKED, next: ps -fp \d+$/);
  }
});

test.skipIf(!hasApt)("a name means what it means to apt", async () => {
  const own = nativeArchitecture();
  const other = foreignArchitecture;
  const same = "Multi-Arch: same";
  const machine = new AptMachine({
    [`lib 1.0 ${own}`]: same,
    [`lib 1.0 ${other}`]: same,
    [`old 1.0 ${other}`]: "",
    "exim 4.9": "Provides: mta",
  });
  machine.apt("install", `lib:${other}`, "old");
  expect(await machine.apply([wanted("lib"), wanted("old")])).toEqual([installed, "ok"]);
  expect(await machine.apply([wanted("lib")])).toEqual(["ok"]);
  expect(machine.installed()).toContain(`lib:${own} 1.0`);
  expect((await machine.apply([wanted("mta")], true))[0]).toMatch(/^failed: PACKAGE_VIRTUAL: .*exim/u);
});

test.skipIf(!hasApt)("a hold keeps others away, and not the policy", async () => {
  const machine = new AptMachine({ "db 1.0": "", "db 2.0": "" });
  const held = (version: string): PackageResource[] => [a("package", { name: "db", version, hold: true })];
  expect(await machine.apply(held("1.0"))).toEqual(["changed: 1.0; put on hold"]);
  expect((await machine.apply(held("3.0")))[0]).toMatch(/^failed: PACKAGE_UNKNOWN/u);
  machine.apt("upgrade");
  for (const isDry of [true, false]) expect(await machine.apply(held("2.0"), isDry)).toEqual(["changed: 1.0 -> 2.0"]);
  expect(await machine.apply(held("2.0"))).toEqual(["ok"]);
  await machine.apply([a("package", { name: "db", ensure: "absent", hold: false })]);
  expect(machine.installed()).toBe("");
});

test.skipIf(!hasApt)("a provider will do for a virtual package, and not for a real one", async () => {
  const machine = new AptMachine({ "exim 4.9": "Provides: mail, post, mta (= 1)", "mail 1.0": "", "post 1.0": "" });
  const all = ["exim", "mta", "mail"].map(wanted);
  expect((await machine.apply(all, true))[1]).toMatch(/^unknown/u);
  expect(await machine.apply(all)).toEqual([installed, "ok", installed]);
  for (const [name, told] of [
    ["mta", /^changed: fetched/u],
    ["post", /^changed: installed/u],
  ] as const) {
    execFileSync("find", [machine.path("/var/lib/apt/lists"), "!", "-type", "d", "-delete"]);
    expect((await machine.apply([wanted(name)]))[0]).toMatch(told);
    expect(await machine.apply([wanted(name)])).toEqual(["ok"]);
  }
});

test.skipIf(!hasApt)("a package that dpkg cannot finish fails itself and what needs it, and no other", async () => {
  const machine = new AptMachine({ "bad 1.0": "", "tool 1.0": "", "shop 1.0": "Depends: bad" });
  machine.unpack("bad 1.0");
  writeFileSync(machine.path("var/lib/dpkg/info/bad.postinst"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
  const failed: unknown = expect.stringMatching(/^failed: PACKAGE_FAILED/u);
  expect(await machine.apply([wanted("tool"), wanted("bad")])).toEqual([
    "changed: installed; dpkg cannot finish bad",
    failed,
  ]);
  expect(await machine.apply([a("package", { name: "tool", ensure: "absent" }), wanted("shop")])).toEqual([
    "changed: removed, it was 1.0; dpkg cannot finish bad",
    failed,
  ]);
});

test.skipIf(!hasApt)("RS-3 what a package notifies is refreshed though apt fails after it has come", async () => {
  const machine = new AptMachine(
    { "tool 1.0": "" },
    'DPkg::Post-Invoke { "touch $DPKG_ADMINDIR/updates/0001; false"; };',
  );
  const restart = a("command", { name: "restart", run: "true", refreshOnly: true });
  const { run } = machine;
  const refreshes = refreshesInMemory();
  const catalog = [a("package", { name: "tool", notify: ["command restart"] }), restart];
  const first = await resultsIn(null, catalog, { run, refreshes });
  expect(first[0]).toBe("failed PACKAGE_FAILED");
  expect(machine.installed()).toBe("tool 1.0");
  machine.dpkg("--configure", "-a");
  const second = await resultsIn(null, catalog, { run, refreshes });
  expect([first[1], second[1]].filter((result) => result === "changed")).toHaveLength(1);
});
