/** Forms of output, selection of rows, refusals, colors, ages, redrawing, exit codes. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { receivedCode } from "../../../../src/core/kernel/refusal.ts";
import { errorOf } from "../../../../src/core/kernel/errors/catalog.ts";
import { ageText, countText, shortId } from "../../../../src/adapters/wording/amount-text.ts";
import { paintFor } from "../../../../src/adapters/terminal/colors.ts";
import {
  outputFormats,
  jsonText,
  listingText,
  yamlText,
  refusalJson,
  type OutputFormat,
} from "../../../../src/adapters/terminal/output-formats.ts";
import { select, type Listing } from "../../../../src/adapters/terminal/listing.ts";
import { redrawOn, writeOnChange } from "../../../../src/adapters/terminal/redraw.ts";
import { refusalText } from "../../../../src/adapters/terminal/refusal-text.ts";

interface Row {
  readonly name: string;
  readonly ageMs: number | null;
  readonly note: string;
}

const rows: readonly Row[] = [
  { name: "b", ageMs: 12_000, note: "stale, link down" },
  { name: "c", ageMs: null, note: "never heard" },
  { name: "a", ageMs: 350, note: "" },
];

function listing(of: readonly Row[] = rows): Listing<Row> {
  return {
    rows: of,
    columns: [
      { name: "NAME", of: ({ name }) => name },
      { name: "LAST AGE", of: ({ ageMs }) => ageText(ageMs), sortKey: ({ ageMs }) => ageMs },
      { name: "NOTE", of: ({ note }) => note, wide: true, tone: () => "bad" },
    ],
    nameOf: ({ name }) => name,
    json: (bolts) => ({ bolts }),
    heading: [["mode", "spanner"]],
  };
}

const plain = paintFor("never", { isTerminal: false, environment: {} });

function shown(format: OutputFormat, of = listing(), headers = true): string {
  return listingText(of, { format, headers, paint: plain });
}

test("a table has the heading, the header and a line for each row; wide columns only with wide", () => {
  expect(shown("table")).toBe("mode: spanner\n\nNAME  LAST AGE\nb     12 s\nc     -\na     350 ms\n");
  expect(shown("wide")).toContain("NAME  LAST AGE  NOTE\nb     12 s      stale, link down\n");
});

test("without headers only rows remain", () => {
  expect(shown("table", listing(), false)).toBe("b  12 s\nc  -\na  350 ms\n");
});

test("JSON and YAML hold the whole value, jsonl one row a line, name one name a line", () => {
  expect(JSON.parse(shown("json"))).toEqual({ bolts: rows });
  expect(parse(shown("yaml"))).toEqual({ bolts: rows });
  expect(
    shown("jsonl")
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as unknown),
  ).toEqual(rows);
  expect(shown("name")).toBe("b\nc\na\n");
});

function selected(sortBy: string | undefined, ...filters: string[]): string {
  const found = select(listing(), { sortBy, filters });
  return found.ok ? found.value.rows.map(({ name }) => name).join("") : found.refusal.code;
}

test("ages sort as numbers with unknown ones last, text as text, and a minus turns the order", () => {
  expect(selected("last-age")).toBe("abc");
  expect(selected("name")).toBe("abc");
  expect(selected("-NAME")).toBe("cba");
});

test("a filter takes the whole text or one of the words it lists, and several must all hold", () => {
  expect(selected(undefined, "note=stale")).toBe("b");
  expect(selected(undefined, "note=link down", "name=B")).toBe("b");
  expect(selected(undefined, "note=stale", "name=a")).toBe("");
});

test("filters change JSON as they change the table", () => {
  const found = select(listing(), { filters: ["name=a"] });
  if (!found.ok) throw new Error(found.refusal.message);
  expect(JSON.parse(shown("json", found.value))).toEqual({ bolts: [rows[2]] });
});

test("an unknown field is refused with the fields there are and the one that was meant", () => {
  const found = select(listing(), { sortBy: "nmae", filters: [] });
  if (found.ok) throw new Error("it was taken");
  expect(found.refusal).toMatchObject({ code: "BAD_USAGE", value: "nmae", next: "one of name, last-age, note" });
  expect(found.refusal.message).toContain("Did you mean name?");
  expect(selected(undefined, "name")).toBe("BAD_USAGE");
});

const evil = 'x\u001b[2J\u202e\u0007\u009b\nnext "line" \u2028 end';

test("CN-3 T31 no form lets a control character through, and JSON and YAML read back the same", () => {
  const hostile = listing([{ name: evil, ageMs: 1, note: evil }]);
  for (const format of outputFormats) {
    // eslint-disable-next-line no-control-regex -- control characters are what this looks for
    expect(shown(format, hostile)).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u2028-\u202e]/u);
  }
  expect(JSON.parse(jsonText({ [evil]: evil }))).toEqual({ [evil]: evil });
  expect(parse(yamlText({ [evil]: [evil, "plain", 5, null] }))).toEqual({ [evil]: [evil, "plain", 5, null] });
});

test("a refusal is one line: code, sentence, escaped value, next", () => {
  const refusal = {
    code: "BOLT_UNKNOWN",
    message: "No bolt has this name",
    value: 'e"\u001b',
    next: "vigocli spanner bolt list",
  } as const;
  expect(refusalText(refusal, plain)).toBe(
    'BOLT_UNKNOWN: No bolt has this name. Value: "e\\"\\u001b". Next: vigocli spanner bolt list\n',
  );
  expect(JSON.parse(refusalJson(refusal))).toEqual({ error: refusal });
  expect(JSON.parse(refusalJson({ code: "BUSY", message: "Later." }))).toEqual({
    error: { code: "BUSY", message: "Later.", value: null, next: null },
  });
});

test.each([
  ["1 of 16 checks failed: peer east.", "peer east", false],
  ['Version 2 ("fix") would be undone.', "fix", false],
  ["This server (east) has no standby.", "east", false],
  ["The nearest name is east-1.", "east", true],
  ["The nearest name is east.example.com.", "east", true],
  ["This is not a number.", "a", true],
  ["This is not a number.", "", true],
])("after %j, the value %j is printed: %s", (message, value, isPrinted) => {
  expect(refusalText({ code: "BUSY", message, value }).includes(`Value: "${value}".`)).toBe(isPrinted);
});

test("a refusal without advice gets the usual step of its code, and its own advice stands alone", () => {
  const told = (advice: object, code = "BUSY"): string =>
    refusalText({ code: receivedCode(code), message: "Too much.", ...advice });
  expect(told({})).toMatch(/^BUSY: Too much. Next: try again in a few seconds.*\n$/u);
  expect(told({ next: "wait" })).toBe("BUSY: Too much. Next: wait\n");
  expect(told({ retryAfterS: 3 })).toBe("BUSY: Too much. Try again in 3 s.\n");
  expect(told({}, "constructor")).toBe("constructor: Too much.\n");
});

/** What a terminal shows after all that was written to it: lines, and the few escapes that redrawing needs. */
function screenAfter(written: string, columns: number): string[] {
  const lines = [""];
  let row = 0;
  let column = 0;
  for (const [part] of written.replaceAll("\u001b[", "^[").matchAll(/\^\[\d*[A-K]|\n|[^\n]/gu)) {
    const count = Number(/\d+/u.exec(part)?.[0] ?? "1");
    if (part === "\n") [row, column] = [row + 1, 0];
    else if (part.endsWith("A") && part.length > 1) row = Math.max(0, row - count);
    else if (part.endsWith("B") && part.length > 1) row += count;
    else if (part.endsWith("G") && part.length > 1) column = 0;
    else if (part === "^[2K") lines[row] = "";
    else if (part === "^[K") lines[row] = (lines[row] ?? "").slice(0, column);
    else {
      if (part.length > 1) throw new Error(`an escape that this screen does not know: ${JSON.stringify(part)}`);
      if (column === columns) [row, column] = [row + 1, 0];
      lines[row] = (lines[row] ?? "").slice(0, column) + part;
      column++;
    }
    while (lines.length <= row) lines.push("");
  }
  return lines;
}

test("a terminal is redrawn in place, also when lines are wider and texts higher than it", async () => {
  let written = "";
  const size = { columns: 10, rows: 4 };
  const show = await redrawOn({ write: (text) => void (written += text), size: () => size });
  show("a\nb\n", "same");
  expect(screenAfter(written, 10)).toEqual(["a", "b", ""]);
  show("a\nc\n", "same");
  expect(screenAfter(written, 10)).toEqual(["a", "c", ""]);
  show("0123456789wide\nd\n", "same");
  expect(screenAfter(written, 10)).toEqual(["0123456789", "wide", "d", ""]);
  show("e\n", "same");
  expect(screenAfter(written, 10).filter((line) => line !== "")).toEqual(["e"]);
  show("1\n2\n3\n4\n5\n", "same");
  show("1\n2\n3\n4\n6\n", "same");
  expect(screenAfter(written, 10).filter((line) => line !== "")).toEqual(["3", "4", "6"]);
});

test("elsewhere a text is written again only when something changed", () => {
  let written = "";
  const show = writeOnChange((text) => (written += text));
  show("age 1\n", "x");
  show("age 2\n", "x");
  show("age 3\n", "y");
  expect(written).toBe("age 1\n\nage 3\n");
});

test("CN-6 codes of refusals lead to exit codes, and what is unknown has failed", () => {
  const codes = ["UNREACHABLE", "PATTERN_INVALID", "ANSWERS_MISSING", "LICENSE_REFUSED", "TIMEOUT", "TOKEN_SPENT"];
  expect(codes.map((code) => errorOf(receivedCode(code)).exit)).toEqual([1, 2, 3, 4, 5, 6]);
  expect(
    ["BOLT_UNKNOWN", "BOLT_AMBIGUOUS", "ANSWER_INVALID", "toString"].map((code) => errorOf(receivedCode(code)).exit),
  ).toEqual([2, 2, 1, 1]);
});

test("color is for terminals, not with NO_COLOR, and always and never win", () => {
  const isColored = (wish: "auto" | "always" | "never", isTerminal: boolean, environment = {}): boolean =>
    paintFor(wish, { isTerminal, environment })("bad", "x") !== "x";
  expect(isColored("auto", true)).toBe(true);
  expect(isColored("auto", false)).toBe(false);
  expect(isColored("auto", true, { NO_COLOR: "1" })).toBe(false);
  expect(isColored("always", false, { NO_COLOR: "1" })).toBe(true);
  expect(isColored("never", true)).toBe(false);
});

test("an age is a number and its unit, rounded down", () => {
  const ages = [0, 350, 999, 1_000, 12_900, 119_999, 120_000, 185_000, 7_200_000, 172_800_000, 400_000_000, -5];
  const texts = ["0 ms", "350 ms", "999 ms", "1 s", "12 s", "119 s", "2 min", "3 min", "2 h", "2 d", "4 d", "0 ms"];
  expect(ages.map(ageText)).toEqual(texts);
  expect(ageText(null)).toBe("-");
  expect(shortId("0123456789abcdef")).toBe("0123456789");
  expect(shortId(null)).toBe("-");
});

test("of one thing the word is singular", () => {
  expect([0, 1, 2].map((count) => countText(count, "row"))).toEqual(["0 rows", "1 row", "2 rows"]);
});
