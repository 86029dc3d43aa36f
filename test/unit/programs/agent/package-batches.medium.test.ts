/** Lists of packages, and purging, with the real apt in a folder. */
import { expect, test } from "vitest";
import type { PackageResource } from "../../../../src/core/policy/resource.ts";
import { a } from "../../../support/apply-catalog.ts";
import { AptMachine, hasApt } from "../../../support/apt-machine.ts";

const list = (names: string, says: Partial<PackageResource> = {}) =>
  names.split(" ").map((name) => a("package", { name, together: true, ...says }));

function machineWith(packages: Record<string, string>) {
  const machine = new AptMachine(packages);
  const calls: string[] = [];
  machine.onRun = (words) => {
    const at = words.findIndex((word) => ["install", "remove", "purge"].includes(word));
    if (at > 0 && !words.includes("-s"))
      calls.push(
        words
          .slice(at)
          .filter((word) => !word.startsWith("-"))
          .join(" "),
      );
  };
  return { machine, calls };
}

test.skipIf(!hasApt)("a list takes one call of apt, and each package has its outcome", async () => {
  const { machine, calls } = machineWith({ "shop 1.0": "Depends: lib", "lib 1.0": "", "old 1.0": "", "till 1.0": "" });
  machine.apt("install", "old");
  const refreshed = a("command", { refreshOnly: true });
  const all = [
    ...list("shop old"),
    ...list("lib", { notify: ["command command"] }),
    ...list("till", { hold: true }),
    refreshed,
  ];
  const told = ["changed: installed", "ok", "changed: installed", "changed: installed; put on hold"];
  expect((await machine.apply(all, true)).slice(0, 4)).toEqual(told);
  expect(await machine.apply(all)).toEqual([...told, "changed: ran"]);
  expect(await machine.apply(all)).toEqual(all.map(() => "ok"));
  const gone = list("lib old shop", { ensure: "absent" });
  expect(await machine.apply(gone)).toEqual(gone.map(() => "changed: removed, it was 1.0"));
  expect({ calls, installed: machine.installed() }).toEqual({
    calls: ["install shop lib till", "remove lib old shop"],
    installed: "till 1.0",
  });
});

test.skipIf(!hasApt)(
  "a package that cannot be had fails alone, and one whose dependency failed stays out",
  async () => {
    const { machine, calls } = machineWith({
      "aa 1.0": "",
      "bb 1.0": "",
      "cc 1.0": "",
      "dd 1.0": "",
      "bad 1.0": "Depends: none",
    });
    const codes = async (...all: Parameters<typeof machine.apply>[0]) =>
      (await machine.apply(all)).map((told) => /^\w+(: [A-Z_]{5,})?/u.exec(told)?.[0]);
    expect(await codes(...list("typo aa"), ...list("cc", { dependsOn: ["package typo"] }), ...list("bb"))).toEqual([
      "failed: PACKAGE_UNKNOWN",
      "changed",
      "skipped",
      "changed",
    ]);
    expect(await codes(...list("cc bad dd"))).toEqual(["changed", "failed: PACKAGE_FAILED", "changed"]);
    expect(calls).toEqual(["install aa bb", "install cc", "install dd"]);
  },
);

test.skipIf(!hasApt)("a purge takes the configuration files, also of a package that was removed before", async () => {
  const { machine } = machineWith({ "aa 1.0": "", "bb 1.0": "" });
  machine.apt("install", "aa", "bb");
  machine.leaveSettingsOf("bb");
  const purged = ["aa", "bb"].map((name) => a("package", { name, ensure: "absent", purge: true }));
  expect(await machine.apply([a("package", { name: "bb", ensure: "absent" })])).toEqual(["ok"]);
  for (const dryRun of [true, false])
    expect(await machine.apply(purged, dryRun)).toEqual(purged.map(() => "changed: purged, it was 1.0"));
  expect(await machine.apply(purged)).toEqual(["ok", "ok"]);
});
