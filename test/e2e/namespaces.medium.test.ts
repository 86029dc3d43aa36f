/** Three servers on three machines of their own network: cut off and healed, over real interfaces. */
import { expect, test } from "vitest";
import { eventually } from "../../src/programs/trial/trial.ts";
import { foundSpanner, Site } from "../support/namespace-site.ts";
import { Network } from "../support/namespaces.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { tempFolder } from "../support/temp-folder.ts";

function sees(site: Site, name: string): readonly string[] {
  return site.status?.bolts.find((report) => report.name === name)?.marks ?? ["unknown"];
}

test("GS-7 three machines: multicast between them, one cut off, told so on both sides, healed", async () => {
  const network = new Network(3);
  const folder = tempFolder();
  const [east, west, north] = ["east", "west", "north"].map((name, at) => {
    const machine = network.machines[at];
    if (machine === undefined) throw new Error("a machine for each");
    return new Site(name, machine, folder, "{tier1_interval: 500ms, tier2_interval: 5s}");
  }) as [Site, Site, Site];
  const sites = [east, west, north];
  await foundSpanner([east, west, north], folder);
  const logs = (): string => sites.map((site) => site.log()).join("\n");
  const becomes = (isSo: () => boolean, why: () => string): Promise<void> =>
    eventually(() => Promise.resolve(isSo()), waitTimeoutMs, why);
  for (const site of sites) site.watch();
  const isWhole = (): boolean =>
    sites.every(({ status }) => {
      const others = status?.bolts.filter(({ id, marks }) => id !== status.self && marks.length === 0) ?? [];
      return others.length === 2 && others.every(({ heardBy }) => heardBy === "multicast");
    });
  await becomes(isWhole, logs);

  network.plug(north.machine, false);
  const isCutOff = (): boolean => ["stale", "link down"].every((mark) => sees(east, "north").includes(mark));
  await becomes(isCutOff, () => `never stale and link down: ${sees(east, "north").join()}`);
  await expect.poll(() => [isCutOff(), sees(east, "west")]).toEqual([true, []]);
  await becomes(
    () => north.status?.isolated === true,
    () => "never isolated",
  );

  network.plug(north.machine, true);
  await becomes(isWhole, logs);
  await becomes(() => new Set(sites.map(({ status }) => status?.digest)).size === 1, logs);
});
