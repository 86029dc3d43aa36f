/** The filters that edition 2 adds to Liquid, or gives its meaning of tests. The new ones are named as in Ansible. */
import type { Context } from "liquidjs";
import { isMap, keyOf, listOf, singleValue } from "./template-exact.ts";
import { wholeNumber } from "./template-numbers.ts";
import { compareSides, truthIn } from "./template-tests.ts";
import { isScalar } from "./template-values.ts";

type OwnFilter = (ctx: Context, value: unknown, ...args: unknown[]) => unknown;

export const secondFilters: Readonly<Record<string, OwnFilter>> = {
  indent: (ctx, value, width = 4, withFirst = false) => {
    const lines = textOf(value, "indent").split("\n");
    const count = Math.max(0, wholeNumber(width, "indent"));
    ctx.memoryLimit.use(count * lines.length);
    const isIndented = (line: string, at: number): boolean => line !== "" && (at > 0 || truthIn(withFirst, ctx));
    return lines.map((line, at) => (isIndented(line, at) ? " ".repeat(count) + line : line)).join("\n");
  },
  quote: (_ctx, value) => (Array.isArray(value) ? value.map(shellWord) : shellWord(value)),
  basename: (_ctx, value) => textOf(value, "basename").split("/").at(-1),
  dirname: (_ctx, value) => {
    const path = textOf(value, "dirname");
    return path.slice(0, Math.max(path.lastIndexOf("/"), Number(path.startsWith("/"))));
  },
  bool: (ctx, value) => truthIn(value, ctx),
  ternary: (ctx, value, ...choices) => {
    if (choices.length !== 2) throw new Error('ternary needs two values, as in ternary: "on", "off"');
    return choices[truthIn(value, ctx) ? 0 : 1];
  },
  keys: (_ctx, value) => entriesOf(value, "keys").map(([key]) => key),
  values: (_ctx, value) => entriesOf(value, "values").map(([, inner]) => inner),
  combine: (_ctx, ...maps) => Object.fromEntries(maps.flatMap((map) => entriesOf(map, "combine"))),
  flatten: (_ctx, value) => listOf(value).flat(Infinity),
  difference: (ctx, value, others) =>
    listOf(value).filter((item) => !compareSides("contains", { value: listOf(others) }, { value: item }, ctx)),
  where: (ctx, value, ...args) => listOf(value).filter((item) => fits(item, args, ctx)),
  reject: (ctx, value, ...args) => listOf(value).filter((item) => !fits(item, args, ctx)),
  yaml: (_ctx, value) => yamlLines(value).join("\n"),
};

function textOf(value: unknown, name: string): string {
  const single = singleValue(value, name);
  return isScalar(single) ? String(single) : "";
}

function shellWord(value: unknown): string {
  return `'${textOf(value, "quote").replaceAll("'", String.raw`'\''`)}'`;
}

function entriesOf(value: unknown, name: string): [string, unknown][] {
  if (!isMap(value)) throw new Error(`${name} needs a map here`);
  return Object.entries(value);
}

function fits(item: unknown, [key, ...wanted]: readonly unknown[], ctx: Context): boolean {
  const value = keyOf(isMap(item) ? item : null, key, ctx);
  return wanted.length === 0 ? truthIn(value, ctx) : compareSides("==", { value }, { value: wanted[0] }, ctx);
}

function hasParts(value: unknown): value is object {
  return typeof value === "object" && value !== null && Object.keys(value).length > 0;
}

/** Single values are written as in JSON, which every version of YAML reads alike. */
function yamlLines(value: unknown): string[] {
  if (!hasParts(value)) return [JSON.stringify(value ?? null)];
  if (Array.isArray(value))
    return value.flatMap((item) => yamlLines(item).map((line, at) => (at === 0 ? "- " : "  ") + line));
  return Object.entries(value).flatMap(([key, inner]) => {
    const name = /^(?!(?:y|n|yes|no|on|off|true|false|null)$)[a-z_][\w.-]*$/iu.test(key) ? key : JSON.stringify(key);
    const lines = yamlLines(inner);
    return hasParts(inner) ? [`${name}:`, ...lines.map((line) => `  ${line}`)] : `${name}: ${lines.join()}`;
  });
}
