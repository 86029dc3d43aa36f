/** Rows of a live list stay where they were shown until somebody sorts them anew. */
import { signal } from "@preact/signals";
import { expect, test } from "vitest";
import { order } from "../../../../src/programs/web/order.ts";

interface Row {
  readonly id: string;
  readonly failed: number;
}

test("news changes rows where they stand, and says how many would stand elsewhere", () => {
  const rowsOf = (text: string): Row[] => [...text].map((id, at) => ({ id, failed: at }));
  const value = signal<{ readonly rows: readonly Row[] } | null>(null);
  let asked = 0;
  const source = { value, atMs: signal(0), trouble: signal(null), again: () => void asked++ };
  const list = order(source, "rows", ({ id }: Row) => id);
  const shown = (): string => (list.value.value?.rows ?? []).map(({ id }) => id).join("");
  expect({ shown: shown(), value: list.movedRows.value }).toEqual({ shown: "", value: 0 });
  value.value = { rows: rowsOf("abcdef") };
  expect({ shown: shown(), value: list.movedRows.value }).toEqual({ shown: "abcdef", value: 0 });
  value.value = { rows: rowsOf("fabcde") };
  expect({ shown: shown(), value: list.movedRows.value }).toEqual({ shown: "abcdef", value: 1 });
  expect(list.value.value?.rows.at(-1)).toEqual({ id: "f", failed: 0 });
  value.value = { rows: rowsOf("xfaycd") };
  expect({ shown: shown(), value: list.movedRows.value }).toEqual({ shown: "xaycdf", value: 1 });
  list.again();
  expect({ shown: shown(), value: list.movedRows.value, asked }).toEqual({ shown: "xfaycd", value: 0, asked: 1 });
});
