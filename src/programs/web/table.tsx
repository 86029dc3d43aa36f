/** Short tables, and sections that show one live answer. */
import type { ComponentChildren, JSX } from "preact";
import type { Live } from "./live.ts";
import { Headings, Part, Trouble, Waiting } from "./parts.tsx";

/** `kind`: classes of its cells, `num` for numbers, `mid` for what phones leave out. */
export type Column<Row> = readonly [title: string, cell: (row: Row) => ComponentChildren, kind?: string];

/** The first column names the row. */
export function Table<Row>(props: {
  rows: readonly Row[];
  columns: readonly Column<Row>[];
  empty?: string;
}): JSX.Element | null {
  const { rows, columns, empty } = props;
  if (rows.length === 0) return empty === undefined ? null : <p class="muted">{empty}</p>;
  return (
    <table class="list">
      <Headings of={Object.fromEntries(columns.map(([title, , kind = ""]) => [title, kind]))} />
      <tbody>
        {rows.map((row, place) => (
          <tr key={place}>
            {columns.map(([title, cell, kind], at) =>
              at === 0 ? (
                <th key={title} scope="row">
                  {cell(row)}
                </th>
              ) : (
                <td key={title} class={kind}>
                  {cell(row)}
                </td>
              ),
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Section<Value>(props: {
  title: string;
  of: Live<Value>;
  children: (value: Value) => ComponentChildren;
}): JSX.Element {
  const { title, of, children } = props;
  const current = of.value.value;
  return (
    <Part title={title}>
      <Trouble about={of} />
      {current === null ? <Waiting columns={3} about={of} /> : children(current)}
    </Part>
  );
}

/** The bolts that an answer lacks. */
export function Silent({ names }: { names: readonly string[] }): JSX.Element | null {
  return names.length === 0 ? null : <p class="state gone">{names.join(", ")} did not respond.</p>;
}
