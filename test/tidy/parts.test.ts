/**
 * The three parts of the core stay apart (TI-28). The ladder refuses an import from a higher part, and a room's world
 * and events have the types of its own part, so the compiler refuses a read or an event that is not listed.
 */
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { ladderFindings } from "./ladder.ts";
import { loadSources, loadText } from "./source.ts";

const rooms = "src/core/rooms";

test.each([
  ["spanner/gossip/a.ts", "../../fleet/world.ts"],
  ["fleet/envoys/check-in/a.ts", "../../../policy/stamps.ts"],
  ["fleet/query/a.ts", "../../policy/events.ts"],
  ["storage.ts", "./spanner/world.ts"],
  ["policy/pauses/a.ts", "../../restore/state.ts"],
])("TI-28 %s may not import %s", (path, target) => {
  const text = `import type { A } from "${target}";`;
  expect(ladderFindings([{ path: `${rooms}/${path}`, text }])).toEqual([expect.stringContaining("stands above")]);
});

test.each(["spanner", "fleet", "policy"])(
  "TI-28 the picture of the architecture names the rooms of the %s, and its size within a tenth",
  (part) => {
    const picture = loadText("docs/contributing/architecture.md").split("\n");
    const line = picture.find((one) => one.startsWith(`| ${part}/ `)) ?? "";
    for (const room of readdirSync(`${rooms}/${part}`)) if (!room.endsWith(".ts")) expect(line).toContain(room);
    const lines = loadSources([`${rooms}/${part}`], [".ts"]).reduce(
      (sum, { text }) => sum + text.split("\n").length,
      0,
    );
    const drawn = Number(/([\d,]+) \|$/u.exec(line)?.[1]?.replace(",", ""));
    expect(Math.abs(drawn / lines - 1), `${part} has ${lines} lines`).toBeLessThan(0.1);
  },
);
