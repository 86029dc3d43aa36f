/**
 * Prints the types of scenarios and of a status for users of the library, from their JSON Schemas. The types that zod
 * infers would need zod, which an installation lacks, and they have no descriptions.
 */
import { z } from "zod";
import { allTopics } from "../../../sim/fuzz/topics.ts";
import { expectationSchema, stateSchema } from "../../../sim/scenario/expectation-forms.ts";
import { faultSchema } from "../../../sim/scenario/fault-forms.ts";
import { scenarioSchema } from "../../../sim/scenario/grammar.ts";
import { stepSchema } from "../../../sim/scenario/steps.ts";
import { statusSchema } from "../../adapters/status/status-json.ts";

export const libraryTypesFile = "sim/library/gen/schemas.ts";

/** The part of JSON Schema that decides a type. */
interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly propertyNames?: Schema;
  readonly additionalProperties?: Schema | false;
}

const declared = {
  Scenario: scenarioSchema.describe("The content of a scenario file."),
  Step: stepSchema.describe("What an operator does."),
  Fault: faultSchema.describe("Something that breaks."),
  Expectation: expectationSchema.describe("A state, and when it has to hold."),
  State: stateSchema.describe("Something that is true or false at each moment of a run."),
  Topic: z.enum(allTopics).describe("What happens in random scenarios."),
  Status: statusSchema.describe("What `vigocli spanner status -o json` prints."),
};

export function libraryTypesSource(): string {
  const schemas = Object.entries(declared).map(([name, schema]) => {
    // zod types its result as any JSON Schema, and this is the part that it writes.
    return { name, schema: z.toJSONSchema(schema, { io: "input" }) as Schema };
  });
  const names = new Map(schemas.map(({ name, schema }) => [keyOf(schema), name]));
  const types = schemas.map(({ name, schema }) => {
    const type = new Printer(names, schema.$defs ?? {}).spelled(schema, "");
    return `${comment(schema).trim()}\nexport type ${name} = ${type};\n`;
  });
  const head = "/** The types of scenarios and of a status. `npm run generate` writes this file. */\n";
  return [head, ...types].join("\n").replaceAll(" \n", "\n");
}

/** Equal for a union and its use in another schema. */
function keyOf({ anyOf, oneOf, $defs: _, ...rest }: Schema): string {
  return JSON.stringify(anyOf ?? oneOf ?? rest);
}

function comment({ description }: Schema): string {
  return description === undefined ? "" : `/** ${description.replaceAll("*/", "*\\/")} */ `;
}

class Printer {
  readonly #names: ReadonlyMap<string, string>;
  readonly #definitions: Readonly<Record<string, Schema>>;

  constructor(names: ReadonlyMap<string, string>, definitions: Readonly<Record<string, Schema>>) {
    this.#names = names;
    this.#definitions = definitions;
  }

  /** The type itself, also if it has a name. */
  spelled(schema: Schema, indent: string): string {
    const { $ref, type, items = {} } = schema;
    const forms = schema.anyOf ?? schema.oneOf;
    if ($ref !== undefined) return this.#type(this.#definitions[$ref.replace("#/$defs/", "")] ?? {}, indent);
    if (forms !== undefined) return this.#union(forms, indent);
    if ("const" in schema) return JSON.stringify(schema.const);
    if (schema.enum !== undefined) return schema.enum.map((word) => JSON.stringify(word)).join(" | ");
    if (type === "array") return `ReadonlyArray<${this.#type(items, indent)}>`;
    if (type === "object") return this.#object(schema, indent);
    return [type ?? "unknown"].flat().join(" | ").replace("integer", "number");
  }

  #type(schema: Schema, indent: string): string {
    return this.#names.get(keyOf(schema)) ?? this.spelled(schema, indent);
  }

  /** The fields that all forms have alike are written once. */
  #union(forms: readonly Schema[], indent: string): string {
    const [first] = forms;
    if (first === undefined || forms.some(({ properties }) => properties === undefined))
      return [...new Set(forms.map((form) => this.#type(form, indent)))].join(" | ");
    const lineOf = (form: Schema, name: string): string => this.#field(form, name, "");
    const shared = Object.keys(first.properties ?? {}).filter((name) =>
      forms.every((form) => lineOf(form, name) === lineOf(first, name)),
    );
    const inner = `${indent}  `;
    const lines = forms.map((form) => {
      const own = Object.keys(form.properties ?? {}).filter((name) => !shared.includes(name));
      return `${inner}| ${this.#fields(form, own, `${inner}  `)}\n`;
    });
    return `${shared.length === 0 ? "" : `${this.#fields(first, shared, indent)} & `}(\n${lines.join("")}${indent})`;
  }

  #object(schema: Schema, indent: string): string {
    const { properties, propertyNames = {}, additionalProperties } = schema;
    if (properties !== undefined) return this.#fields(schema, Object.keys(properties), indent);
    const value = this.#type(additionalProperties || {}, indent);
    return propertyNames.enum === undefined
      ? `{ readonly [name: string]: ${value} }`
      : `{ readonly [Name in ${this.#type(propertyNames, indent)}]?: ${value} }`;
  }

  #fields(schema: Schema, names: readonly string[], indent: string): string {
    const inner = `${indent}  `;
    return `{\n${names.map((name) => `${inner}${this.#field(schema, name, inner)}\n`).join("")}${indent}}`;
  }

  /** A field with one word, which tells the forms of a union apart, gets the description of its form. */
  #field(object: Schema, name: string, indent: string): string {
    const field = object.properties?.[name] ?? {};
    const about = comment(field) || ("const" in field ? comment(object) : "");
    const key = /^[a-z]\w*$/iu.test(name) ? name : JSON.stringify(name);
    return `${about}readonly ${key}${object.required?.includes(name) === true ? "" : "?"}: ${this.#type(field, indent)};`;
  }
}
