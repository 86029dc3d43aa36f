/** The ladder holds in this tree, and the checker sees every way off it. */
import { expect, test } from "vitest";
import { ladderFindings } from "./ladder.ts";
import { loadProject } from "./source.ts";

const importing = (path: string, specifier: string): string[] =>
  ladderFindings([{ path, text: `/** x */\nimport type { x } from "${specifier}";\n` }]);

test("TI-1 T59 imports of this tree point only down the ladder", () => {
  expect(ladderFindings(loadProject())).toEqual([]);
});

test("TI-1 an import that climbs is found, with file, line and target", () => {
  const [found] = importing("src/core/kernel/a.ts", "../bolt/bolt.ts");
  expect(found).toContain("src/core/bolt stands above src/core/kernel");
  expect(found).toContain("src/core/kernel/a.ts:2 imports src/core/bolt/bolt.ts");
});

test.each([
  ["folders on one rung", "src/core/rooms/spanner/gossip/a.ts", "../journal/b.ts", "one rung"],
  ["two transports", "transports/grpc/a.ts", "../udp-multicast/b.ts", "one rung"],
  ["server and sim/real", "src/programs/server/a.ts", "../../../sim/real/b.ts", "stands above"],
  ["src and sim", "src/programs/admin-api/a.ts", "../../../sim/loop/loop.ts", "nothing in src imports sim"],
  ["cli and transports", "src/programs/cli/a.ts", "../../../transports/grpc/b.ts", "only what composes"],
  ["sim and SQLite", "sim/world/a.ts", "../../src/adapters/sqlite/store.ts", "no real disk"],
  ["sim and sim/real", "sim/world/a.ts", "../real/b.ts", "stands above"],
  ["the world and its oracles", "sim/world/a.ts", "../invariants/b.ts", "stands above"],
  ["the library and the command line", "sim/library/a.ts", "../cli/b.ts", "one rung"],
  ["a new folder of sim", "sim/cli/a.ts", "../elsewhere/b.ts", "in no folder"],
  ["a folder that is not on the ladder", "src/core/kernel/a.ts", "../elsewhere/b.ts", "in no folder"],
])("TI-1 the checker refuses: %s", (_what, path, specifier, why) => {
  expect(importing(path, specifier)).toEqual([expect.stringContaining(why)]);
});

test.each([
  ["down", "src/core/bolt/a.ts", "../kernel/b.ts"],
  ["within a folder", "src/core/bolt/a.ts", "./b.ts"],
  ["server and transports", "src/programs/server/a.ts", "../../../transports/grpc/b.ts"],
  ["agent's composing file", "src/programs/agent/main.ts", "../../../transports/grpc/b.ts"],
  ["sim and the store in memory", "sim/world/a.ts", "../../src/adapters/store/memory.ts"],
  ["sim/real and the operating system", "sim/real/a.ts", "../../src/adapters/os/b.ts"],
  ["sim/real and the server", "sim/real/a.ts", "../../src/programs/server/b.ts"],
])("TI-1 the checker allows: %s", (_what, path, specifier) => {
  expect(importing(path, specifier)).toEqual([]);
});

test("TI-1 exports from, dynamic imports and import types count as imports", () => {
  const text =
    '/** x */\nexport { x } from "../bolt/a.ts";\ntype T = import("../bolt/b.ts").T;\nimport("../bolt/c.ts");\n';
  expect(ladderFindings([{ path: "src/core/kernel/a.ts", text }])).toHaveLength(3);
});
