/**
 * Judges an upgrade of liquidjs. stored-results.jsonl has what release 0.7.0 makes of some templates. No result
 * may change: where the library comes to differ, define that part in template-stable.ts.
 *
 * Its first line has values of `v`. Each other line has a template, the names that it uses, and its results in the three
 * renderings, of which one that repeats the one before is null. A template without `v` has one result in each.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { renderMany, Template, TemplateFault } from "../../../../src/adapters/template/template.ts";
import { packValue, type VariableValue } from "../../../../src/core/policy/variable-value.ts";

type Row = readonly [text: string, ...results: unknown[]];

const [values, ...rows] = readFileSync(join(import.meta.dirname, "stored-results.jsonl"), "utf8")
  .trimEnd()
  .split("\n")
  .map((line): unknown => JSON.parse(line)) as [VariableValue[], ...Row[]];

/** Of a fault, its column and first words. */
function outcomeOf(work: () => string): string {
  try {
    return work();
  } catch (caught) {
    if (!(caught instanceof TemplateFault)) throw caught;
    return `!${caught.place.column} ${caught.message.slice(0, 24)}`;
  }
}

function rowOf(text: string): Row {
  const uses = outcomeOf(() =>
    new Template(text, "second")
      .uses()
      .map(({ path, column, isOwn }) => `${path.join(".")}${isOwn ? "=" : "@"}${column}`)
      .join(" "),
  );
  const results = (["first", "exact", "second"] as const).map((rendering) =>
    (/\bv\b/u.test(text) ? values : [""]).map((value) =>
      outcomeOf(() => new Template(text, rendering).render([["v", packValue(value)]])),
    ),
  );
  return [text, uses, ...results.map((one, at) => (one.join("\0") === results[at - 1]?.join("\0") ? null : one))];
}

test("RS-39 every tag, filter and operator gives what it gave in release 0.7.0", () => {
  expect(renderMany(600_000, () => rows.map(([text]) => rowOf(text)))).toEqual(rows);
});
