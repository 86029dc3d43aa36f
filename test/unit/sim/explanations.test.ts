/** The declarations of the known limitations agree with the oracles and the manual. */
import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { headlineOf, limitations } from "../../../sim/invariants/limitations/all.ts";
import { ordinary } from "../../../sim/invariants/limitations/ordinary.ts";
import { oracleNames } from "../../../sim/invariants/violation.ts";

test("SM-101 a limitation names only oracles and pages that exist", () => {
  const all = Object.values(limitations);
  expect(all.flatMap(({ oracles }) => oracles).filter((id) => !oracleNames.has(id))).toEqual([]);
  expect(all.flatMap(({ pages = [] }) => pages).filter((page) => !existsSync(page))).toEqual([]);
});

test("SM-101 no limitation has the title of another, or the name of an oracle as its id", () => {
  const titles = Object.values(limitations).map(({ title }) => title);
  expect(new Set(titles).size).toBe(titles.length);
  expect([...oracleNames.values()].filter((name) => name in limitations)).toEqual([]);
});

test("SM-101 the manual has the ordinary limitations, with their titles and checks", () => {
  const [, ...entries] = readFileSync("docs/reference/known-limitations.md", "utf8").split(/^### /mu);
  const written = entries.map((entry) => {
    const [, id, headline] = /^(\S+)\n\n\*\*(.+?)\*\*/u.exec(entry) ?? [];
    const checks = /^Shown by .*/mu.exec(entry)?.[0] ?? "";
    return [id, headline, Array.from(checks.matchAll(/`(.+?)`/gu), ([, check]) => check)];
  });
  expect(written).toEqual(Object.entries(ordinary).map(([id, one]) => [id, headlineOf(one), one.shownBy]));
});
