/**
 * The JSON Schemas of what vigocli and `vigo status` print with `-o json` (CL-17). They are made from the types
 * of the source, so a field has one declaration, and its description comes from there too.
 *
 * Each file of vigocli that has commands exports an interface `Outputs`, with one property for each command.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { textFieldOf } from "../../adapters/terminal/moments.ts";
import { invariant, required } from "../../core/kernel/assert.ts";
import { compareText } from "../../core/kernel/collections.ts";

/** The part of JSON Schema that types need. */
interface Schema {
  readonly description?: string;
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly const?: string | number | boolean;
  readonly enum?: readonly (string | number)[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly prefixItems?: readonly Schema[];
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly properties?: Schemas;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | false;
}
type Schemas = Readonly<Record<string, Schema>>;

const draft = "https://json-schema.org/draft/2020-12/schema";

/**
 * The text of docs/schemas/vigocli.schema.json; `root` is the checkout. `$defs` has a definition for each command,
 * `error` for refusals, and under capitalized names the objects that occur more than once.
 */
export function vigocliSchemaText(root: string): string {
  const folder = join(root, "src", "programs", "cli");
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));
  const paths = files.map((name) => join(folder, name));
  const commands = exportedSchemas(root, paths, "Outputs").flatMap(({ properties = {} }) => Object.entries(properties));
  const outputs = Object.fromEntries(commands.sort(([a], [b]) => compareText(a, b)));
  invariant(Object.keys(outputs).length === commands.length, "two files declare the output of one command");
  return textOf({ title: "What vigocli prints with -o json, by command", $defs: withSharedParts(outputs) });
}

/** The text of docs/schemas/vigo.schema.json; `root` is the checkout. */
export function vigoSchemaText(root: string): string {
  const [status] = exportedSchemas(root, [join(root, "src", "programs", "agent", "status.ts")], "AgentStatus");
  return textOf({ title: "What vigo status prints with -o json", ...required(status, "AgentStatus is missing") });
}

function textOf(schema: object): string {
  return `${JSON.stringify({ $schema: draft, ...schema }, null, 2)}\n`;
}

/** The schemas of the types that these files export under this name. */
function exportedSchemas(root: string, paths: readonly string[], name: string): Schema[] {
  const base = ts.readJsonConfigFile(join(root, "tsconfig.base.json"), (path) => ts.sys.readFile(path));
  const { options } = ts.parseJsonSourceFileConfigFileContent(base, { ...ts.sys, readDirectory: () => [] }, root);
  const program = ts.createProgram(paths, { ...options, types: ["node"], composite: false, noEmit: true });
  const checker = program.getTypeChecker();
  return paths.flatMap((path) => {
    const module = checker.getSymbolAtLocation(required(program.getSourceFile(path), "a source cannot be read"));
    const symbol = module && checker.tryGetMemberInModuleExports(name, module);
    return symbol === undefined ? [] : schemaOf(checker.getDeclaredTypeOfSymbol(symbol), checker);
  });
}

/** Knows literals, strings, numbers, arrays, tuples, objects, records and unions of them; throws for other types. */
function schemaOf(type: ts.Type, checker: ts.TypeChecker): Schema {
  if (type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) return {};
  if (type.isUnion()) return unionOf(type.types, checker);
  if (type.isStringLiteral() || type.isNumberLiteral()) return { const: type.value };
  if (type.flags & ts.TypeFlags.BooleanLiteral) return { const: checker.typeToString(type) === "true" };
  if (type.flags & ts.TypeFlags.Null) return { type: "null" };
  if (type.flags & ts.TypeFlags.StringLike) return { type: "string" };
  if (type.flags & ts.TypeFlags.NumberLike) return { type: "number" };
  // A branded string or number is a plain one in JSON.
  const plain = type.isIntersection() ? type.types.find((one) => !(one.flags & ts.TypeFlags.Object)) : undefined;
  if (plain !== undefined) return schemaOf(plain, checker);
  if (checker.isTupleType(type) || checker.isArrayType(type)) {
    // Tuples and arrays are references to generic types.
    const items = checker.getTypeArguments(type as ts.TypeReference).map((one) => schemaOf(one, checker));
    if (checker.isArrayType(type)) return { type: "array", items: items[0] ?? {} };
    return { type: "array", prefixItems: items, minItems: items.length, maxItems: items.length };
  }
  if (type.flags & ts.TypeFlags.Object || type.isIntersection()) return objectOf(type, checker);
  throw new Error(`JSON cannot hold the type ${checker.typeToString(type)}`);
}

function unionOf(types: readonly ts.Type[], checker: ts.TypeChecker): Schema {
  const schemas = types.filter((one) => !(one.flags & ts.TypeFlags.Undefined)).map((one) => schemaOf(one, checker));
  const literals = schemas.flatMap(({ const: value }) => (typeof value === "boolean" ? [] : (value ?? [])));
  // The codes of refusals are an open set, because another release may send any. Their type is recognized by this
  // placeholder among its members.
  if (literals.includes("a code of another release")) return { type: "string" };
  const booleans = schemas.filter((one) => typeof one.const === "boolean");
  const anyOf = [
    ...(literals.length > 0 ? [{ enum: literals }] : []),
    ...(booleans.length === 2 ? [{ type: "boolean" }] : booleans),
    ...schemas.filter((one) => one.const === undefined),
  ];
  return anyOf.length === 1 ? (anyOf[0] ?? {}) : { anyOf };
}

function objectOf(type: ts.Type, checker: ts.TypeChecker): Schema {
  const properties: Record<string, Schema> = {};
  const needed: string[] = [];
  for (const property of checker.getPropertiesOfType(type)) {
    const schema = schemaOf(checker.getTypeOfSymbol(property), checker);
    const description = descriptionOf(property, checker);
    properties[property.name] = description === "" ? schema : { description, ...schema };
    if (!(property.flags & ts.SymbolFlags.Optional)) needed.push(property.name);
    // vigocli adds a date as text beside each time in milliseconds, such as `startedAt` beside `startedMs`.
    const textField = textFieldOf(property.name);
    if (textField !== undefined) properties[textField] ??= { type: ["string", "null"], format: "date-time" };
  }
  const record = checker.getIndexTypeOfType(type, ts.IndexKind.String);
  const additionalProperties = record === undefined ? false : schemaOf(record, checker);
  return { type: "object", properties, required: needed, additionalProperties };
}

/** The text in `.describe()` for a field of a zod schema, else the doc comment; empty without either. */
function descriptionOf(property: ts.Symbol, checker: ts.TypeChecker): string {
  let chain = property.declarations?.find(ts.isPropertyAssignment)?.initializer;
  while (chain !== undefined && ts.isCallExpression(chain) && ts.isPropertyAccessExpression(chain.expression)) {
    const [text] = chain.arguments;
    if (chain.expression.name.text === "describe" && text && ts.isStringLiteralLike(text)) return text.text;
    chain = chain.expression.expression;
  }
  return ts.displayPartsToString(property.getDocumentationComment(checker)).replace(/\s+/gu, " ").trim();
}

/**
 * The definitions with each object that occurs more than once replaced by a `$ref`, followed by those objects. An
 * object is named after the field where it first occurs, and after the fields around that while the name is taken.
 */
function withSharedParts(outputs: Schemas): Schemas {
  // The first pass counts how often each schema occurs. Schemas that differ only in their description count as one.
  const keyOf = (schema: Schema): string => JSON.stringify({ ...schema, description: undefined });
  const counts = new Map<string, number>();
  const count = (schema: Schema): Schema => {
    const before = counts.get(keyOf(schema)) ?? 0;
    counts.set(keyOf(schema), before + 1);
    // The parts of a repeated object are written only once.
    return before > 0 && schema.type === "object" ? schema : mapParts(schema, count);
  };
  Object.values(outputs).forEach(count);

  // The second pass moves the repeated objects to `shared`. `path` is the command and the fields that lead to a schema.
  const names = new Map<string, string>();
  const shared: Record<string, Schema> = {};
  const share = (schema: Schema, path: readonly string[]): Schema => {
    const shareParts = (whole: Schema): Schema => mapParts(whole, (part, ...field) => share(part, [...path, ...field]));
    const key = keyOf(schema);
    if (schema.type !== "object" || counts.get(key) === 1) return shareParts(schema);
    const { description, ...object } = schema;
    const name = names.get(key) ?? freeName(path, [...names.values()]);
    if (!names.has(key)) {
      names.set(key, name);
      shared[name] = shareParts(object);
    }
    return { ...(description === undefined ? {} : { description }), $ref: `#/$defs/${name}` };
  };
  return { ...mapValues(outputs, (schema, command) => share(schema, [command])), ...shared };
}

/** The schema with each direct part changed; `field` is given for properties. */
function mapParts(schema: Schema, change: (part: Schema, ...field: readonly string[]) => Schema): Schema {
  const { anyOf, items, properties, additionalProperties } = schema;
  return {
    ...schema,
    ...(anyOf && { anyOf: anyOf.map((one) => change(one)) }),
    ...(items && { items: change(items) }),
    ...(properties && { properties: mapValues(properties, change) }),
    ...(additionalProperties && { additionalProperties: change(additionalProperties) }),
  };
}

function mapValues(schemas: Schemas, change: (schema: Schema, name: string) => Schema): Schemas {
  return Object.fromEntries(Object.entries(schemas).map(([name, schema]) => [name, change(schema, name)]));
}

/** For the path `envoys list`, `bolts`: `Bolts`, else `EnvoysListBolts`, else that with a number. */
function freeName(path: readonly string[], taken: readonly string[]): string {
  for (let length = 1; ; length++) {
    const words = path.slice(-length).join(" ");
    const name = words.replace(/(?:^|\W)(\w)/gu, (_match, letter: string) => letter.toUpperCase());
    const numbered = length > path.length ? `${name}${length - path.length + 1}` : name;
    if (!taken.includes(numbered)) return numbered;
  }
}
