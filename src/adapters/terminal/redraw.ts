/**
 * Prints a changing text: on a terminal log-update redraws it in place, within the size of the terminal; other
 * outputs get a new copy after each change.
 */

const ticking = new Set(["ageMs", "rowsAgeMs", "skewMs", "roundTripMs"]);

/** A value as text without ages, clock differences and round trips, which always change. */
export function textWithoutAges(value: unknown): string {
  return JSON.stringify(value, (name, inner: unknown) => (ticking.has(name) ? null : inner)) ?? "";
}

/** Prints the next text. `changeKey`: outside of terminals the text is printed only when this differs. */
export type Show = (text: string, changeKey: string) => void;

/** A terminal: where text goes, and its size at this moment; undefined sizes are taken for 80 by 24. */
export interface Screen {
  readonly write: (text: string) => void;
  readonly size: () => { readonly columns: number | undefined; readonly rows: number | undefined };
}

/** Redraws in place. A text that is higher than the terminal loses its first lines. */
export async function redrawOn({ write, size }: Screen): Promise<Show> {
  // Loaded when something is watched: it takes 0.1 s.
  const { createLogUpdate } = await import("log-update");
  const stream = {
    write: (text: string) => (write(text), true),
    get columns() {
      return size().columns;
    },
    get rows() {
      return size().rows;
    },
  };
  const update = createLogUpdate(stream as NodeJS.WriteStream, { showCursor: true });
  return (text) => update(text);
}

/** Prints a new copy whenever `changeKey` differs. */
export function writeOnChange(write: (text: string) => void): Show {
  let shown: string | undefined;
  let isFirst = true;
  return (text, changeKey) => {
    if (changeKey === shown) return;
    shown = changeKey;
    if (text === "") return;
    write((isFirst ? "" : "\n") + text);
    isFirst = false;
  };
}
