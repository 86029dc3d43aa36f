/** Each state in which a power cut can leave dpkg, with real apt and dpkg in a folder. */
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { a, refreshesInMemory, resultsIn } from "../support/apply-catalog.ts";
import { AptMachine, hasApt } from "../support/apt-machine.ts";

const shop = a("package", { name: "shop" });
const noShop = a("package", { name: "shop", ensure: "absent" });
const halfUnpacked = "install reinstreq half-installed";

function leave(machine: AptMachine, name: string, status: string): void {
  const path = machine.path("var/lib/dpkg/status");
  writeFileSync(
    path,
    readFileSync(path, "utf8").replace(new RegExp(`(Package: ${name}\nStatus: ).*`, "u"), `$1${status}`),
  );
}

function statesOn(machine: AptMachine): ReadonlySet<string> {
  return new Set(readFileSync(machine.path("var/lib/dpkg/status"), "utf8").match(/(?<=^Status: \S+ ).*/gmu));
}

test.skipIf(!hasApt).each([
  ["shop", halfUnpacked, shop, "lib 1.0, shop 1.0"],
  ["shop", halfUnpacked, noShop, "lib 1.0"],
  ["shop", "install reinstreq half-configured", shop, "lib 1.0, shop 1.0"],
  ["shop", "install reinstreq unpacked", noShop, "lib 1.0"],
  ["shop", "deinstall ok half-installed", shop, "lib 1.0, shop 1.0"],
  ["shop", "deinstall ok half-installed", noShop, "lib 1.0"],
  ["lib", halfUnpacked, shop, "lib 1.0, shop 1.0"],
])("AG-22 %s is left as %s, and one run puts it right (%#)", async (name, status, resource, installed) => {
  const machine = new AptMachine({ "shop 1.0": "Depends: lib", "lib 1.0": "" });
  machine.apt("install", name);
  leave(machine, name, status);
  expect(await machine.apply([resource])).toEqual([expect.stringMatching(/^changed/u)]);
  expect(machine.installed()).toEqual(installed);
  expect(statesOn(machine)).toEqual(new Set(["ok installed"]));
});

test.skipIf(!hasApt)("AG-22 a change that was cut off when its own package was done is finished too", async () => {
  const machine = new AptMachine({ "shop 1.0": "Depends: lib", "lib 1.0": "" });
  const { run } = machine;
  const refreshes = refreshesInMemory();
  let owed: readonly string[] = [];
  machine.onRun = () => (owed = refreshes.ids());
  await resultsIn(null, [shop], { run, refreshes });
  machine.onRun = () => undefined;
  const journal = machine.path("var/lib/dpkg/updates");
  for (const cut of [
    () => writeFileSync(`${journal}/0001`, ""),
    () => leave(machine, "lib", "install ok triggers-pending\nTriggers-Pending: index"),
  ]) {
    cut();
    // Unless the agent was cut off itself, this may be another program at work.
    expect(await resultsIn(null, [shop], { run, refreshes })).toEqual(["ok"]);
    refreshes.save(owed);
    expect(await resultsIn(null, [shop], { run, refreshes })).toEqual(["changed"]);
    expect(readdirSync(journal)).toEqual([]);
    expect(statesOn(machine)).toEqual(new Set(["ok installed"]));
    expect(refreshes.ids()).toEqual([]);
  }
  refreshes.save(owed);
  expect(await resultsIn(null, [shop], { run, refreshes })).toEqual(["ok"]);
});
