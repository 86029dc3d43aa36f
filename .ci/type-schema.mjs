/**
 * The JSON Schema of TypeScript types, for what programs print: the same types that the compiler holds the code to.
 * Knows what such types are made of: literals, text, numbers, arrays, tuples, objects, records and unions of them.
 */
import { join } from "node:path";
import ts from "typescript";
import { textFieldOf } from "../src/adapters/terminal/moments.ts";
import { root } from "./ready.mjs";

const draft = "https://json-schema.org/draft/2020-12/schema";

/** One definition for each command of vigocli, and `error` for what any of them says when it is refused. */
export function vigocliJsonSchema() {
  const reader = readerOf("cli", "verb-outputs.ts");
  const $defs = { ...reader.propertiesOf("VerbOutputs"), error: reader.named("ErrorOutput") };
  return { $schema: draft, title: "What vigocli prints with -o json, by command", $defs };
}

/** Of `vigo status`. */
export function vigoJsonSchema() {
  const status = readerOf("agent", "status.ts").named("AgentStatus");
  return { $schema: draft, title: "What vigo status prints with -o json", ...status };
}

/** Reads the types that a file of the source exports. */
function readerOf(...path) {
  const file = join(root, "src", "programs", ...path);
  const { config } = ts.readConfigFile(join(root, "tsconfig.base.json"), (name) => ts.sys.readFile(name));
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  const program = ts.createProgram([file], { ...options, composite: false, incremental: false, noEmit: true });
  return new Reader(program.getTypeChecker(), program.getSourceFile(file));
}

class Reader {
  constructor(checker, place) {
    this.checker = checker;
    this.place = place;
    this.exported = checker.getExportsOfModule(checker.getSymbolAtLocation(place));
  }

  typeOf(name) {
    return this.checker.getDeclaredTypeOfSymbol(this.exported.find((symbol) => symbol.name === name));
  }

  named(name) {
    return this.schemaOf(this.typeOf(name));
  }

  propertiesOf(name) {
    const { checker, place } = this;
    const properties = checker.getPropertiesOfType(this.typeOf(name));
    return Object.fromEntries(
      properties.map((one) => [one.name, this.schemaOf(checker.getTypeOfSymbolAtLocation(one, place))]),
    );
  }

  schemaOf(type) {
    const { checker } = this;
    if (type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) return {};
    if (type.isUnion()) return this.unionOf(type.types);
    if (type.isStringLiteral() || type.isNumberLiteral()) return { const: type.value };
    if (type.flags & ts.TypeFlags.BooleanLiteral) return { const: type.intrinsicName === "true" };
    if (type.flags & ts.TypeFlags.Null) return { type: "null" };
    if (type.flags & ts.TypeFlags.StringLike) return { type: "string" };
    if (type.flags & ts.TypeFlags.NumberLike) return { type: "number" };
    // A brand is known to the compiler alone.
    const plain = type.isIntersection() ? type.types.find((one) => !(one.flags & ts.TypeFlags.Object)) : undefined;
    if (plain !== undefined) return this.schemaOf(plain);
    if (checker.isTupleType(type)) {
      const items = checker.getTypeArguments(type).map((one) => this.schemaOf(one));
      return { type: "array", prefixItems: items, minItems: items.length, maxItems: items.length };
    }
    if (checker.isArrayType(type)) return { type: "array", items: this.schemaOf(checker.getTypeArguments(type)[0]) };
    if (type.flags & ts.TypeFlags.Object || type.isIntersection()) return this.objectOf(type);
    throw new Error(`no JSON is of the type ${checker.typeToString(type)}`);
  }

  unionOf(types) {
    const given = types.filter((one) => !(one.flags & ts.TypeFlags.Undefined));
    const isLiteral = (one) => one.isStringLiteral() || one.isNumberLiteral();
    const literals = given.filter(isLiteral).map(({ value }) => value);
    // The codes of refusals are an open set: another release may send any.
    if (literals.includes("a code of another release")) return { type: "string" };
    const isBoolean = given.filter((one) => one.flags & ts.TypeFlags.BooleanLiteral).length === 2;
    const others = given.filter((one) => !isLiteral(one) && !(isBoolean && one.flags & ts.TypeFlags.BooleanLiteral));
    const schemas = [
      ...(literals.length > 0 ? [{ enum: literals }] : []),
      ...(isBoolean ? [{ type: "boolean" }] : []),
      ...others.map((one) => this.schemaOf(one)),
    ];
    return schemas.length === 1 ? schemas[0] : { anyOf: schemas };
  }

  objectOf(type) {
    const { checker, place } = this;
    const properties = {};
    const required = [];
    for (const property of checker.getPropertiesOfType(type)) {
      const schema = this.schemaOf(checker.getTypeOfSymbolAtLocation(property, place));
      const about = ts.displayPartsToString(property.getDocumentationComment(checker)).replace(/\s+/g, " ").trim();
      properties[property.name] = about === "" ? schema : { description: about, ...schema };
      if (!(property.flags & ts.SymbolFlags.Optional)) required.push(property.name);
      const beside = textFieldOf(property.name);
      if (beside !== undefined) properties[beside] ??= { type: ["string", "null"], format: "date-time" };
    }
    const record = checker.getIndexTypeOfType(type, ts.IndexKind.String);
    return {
      type: "object",
      properties,
      required,
      additionalProperties: record === undefined ? false : this.schemaOf(record),
    };
  }
}
