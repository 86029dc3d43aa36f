/** The SQL of the store, as node:sqlite is given it. */
import { expect, test } from "vitest";
import { envoyIdOf } from "../../../../src/core/kernel/id.ts";
import type { Connection } from "../../../../src/adapters/sqlite/connection.ts";
import { loadRuns } from "../../../../src/adapters/sqlite/runs.ts";
import { queries, statements } from "../../../../src/adapters/sqlite/schema.ts";

/** `?1`, `:name`, `@name`, `$name`: node:sqlite wants an object for these, and its releases differ in which. */
const named = /\?\d|[:@$]\w/u;

test("no statement numbers or names the places of its values", () => {
  const all = [...Object.values(statements), ...Object.values(queries), queryOfRuns()];
  expect(all.filter((sql) => named.test(sql))).toEqual([]);
  expect(["envoy = ?1", "envoy = :envoy", "envoy = @envoy", "envoy = $envoy"].every((sql) => named.test(sql))).toBe(
    true,
  );
});

/** The one statement that is put together: with every clause that it can have. */
function queryOfRuns(): string {
  const asked: string[] = [];
  const statement = { run: () => undefined, all: () => [], iterate: () => [] };
  const connection: Connection = {
    exec: () => undefined,
    close: () => undefined,
    prepare: (sql) => (asked.push(sql), statement),
  };
  const envoy = envoyIdOf(new Uint8Array(32));
  const after = { startedMs: 1, envoy, number: 1 };
  const bounds = { sinceMs: 0, beforeMs: 2, after, limit: 10, outcomes: true };
  loadRuns(connection, { type: "runs", envoy, number: 1, status: "converged", ...bounds });
  expect(asked).toHaveLength(2);
  return asked.join();
}
