/** The three parts of the core stay apart in this tree, and the checker sees each way across. */
import { expect, test } from "vitest";
import { partFindings, parts, viewsIn } from "./parts.ts";
import { loadProject, loadSources, loadText } from "./source.ts";

const declaring = loadSources(["src/core/rooms"], ["context.ts", "policy-world.ts"]);
const findingsFor = (path: string, text: string): string[] =>
  partFindings([...declaring, { path: `src/core/rooms/${path}`, text }]);

test("TI-28 the rooms of this tree use only their own part and lower ones", () => {
  expect(new Set(declaring.flatMap(viewsIn).map(([, part]) => part))).toEqual(new Set(["spanner", "fleet", "policy"]));
  expect(partFindings(loadProject())).toEqual([]);
});

test.each([
  ["gossip/a.ts", "ctx.world.unfitCanaries();", "the spanner must not use the policy"],
  ["gossip/a.ts", "world.machines.fleets();", "reads machines"],
  ["journal/a.ts", "const { license } = ctx.world;", "reads license"],
  ["journal/a.ts", "function f({ waits: own }: World) {}", "reads waits"],
  ["journal/a.ts", "function f({ world: { duplicates } }: Context) {}", "reads duplicates"],
  ["membership/a.ts", "this.#world.fleetHead();", "reads fleetHead"],
  ["envoys/check-in/a.ts", 'import { stampOf } from "../../stamps.ts";', "the fleet must not use the policy"],
  ["query/a.ts", 'import type { PolicyWorld } from "../policy-world.ts";', "imports src/core/rooms/policy-world.ts"],
  ["storage.ts", "world.license.report();", "the shared files must not use the fleet"],
  ["delivery/a.ts", 'import { serve } from "../envoys/check-in/check-in.ts";', "only types of envoys"],
  ["delivery/a.ts", 'import type { Scene } from "../rollouts/rollout.ts";', "only types of envoys"],
  ["billing/a.ts", "", "is in none"],
])("TI-28 the checker objects to %s with %s", (path, text, why) => {
  expect(findingsFor(path, text)).toEqual([expect.stringContaining(why)]);
});

test.each([
  ["gossip/a.ts", "ctx.world.fleetHead();"],
  ["membership/a.ts", "world.machines.leftBy(bolt);"],
  ["gossip/a.ts", "world.restore.isBehind(); room.machines.size;"],
  ["rollouts/a.ts", "world.machines.fleets(); world.pauses();"],
  ["delivery/a.ts", 'import type { Ledger } from "../envoys/records/ledger.ts";'],
])("TI-28 the checker allows %s with %s", (path, text) => {
  expect(findingsFor(path, text)).toEqual([]);
});

test("TI-28 the picture of the architecture names the rooms of each part, and its size within a tenth", () => {
  const picture = loadText("docs/contributing/architecture.md").split("\n");
  const sources = loadSources(["src/core/rooms"], [".ts"]);
  for (const [part, names] of Object.entries(parts)) {
    const line = picture.find((one) => one.startsWith(`| ${part.toUpperCase()} `)) ?? "";
    for (const room of names.filter((name) => !name.endsWith(".ts"))) expect(line, part).toContain(room);
    const own = sources.filter(({ path }) => names.some((name) => `${path}/`.startsWith(`src/core/rooms/${name}/`)));
    const lines = own.reduce((sum, { text }) => sum + text.split("\n").length - 1, 0);
    const drawn = Number(/([\d,]+) \|$/u.exec(line)?.[1]?.replace(",", ""));
    expect(Math.abs(drawn / lines - 1), `${part} has ${lines} lines`).toBeLessThan(0.1);
  }
});
