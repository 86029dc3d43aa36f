/** Lets a fault of one bolt name several. It is read as one fault for each, so nothing else has to know of such lists. */
import type { Path } from "../../src/adapters/yaml/problem.ts";
import { faultForms } from "./fault-forms.ts";

/** A fault that gives something a name, or has two parties, cannot be repeated as it is. */
const listable: ReadonlySet<unknown> = new Set(
  faultForms.flatMap(({ shape }) =>
    "bolt" in shape && !["as", "from", "to", "image"].some((field) => field in shape) ? shape.fault.value : [],
  ),
);
const boltsMax = 1_000;

export interface Expanded {
  readonly content: unknown;
  /** Translates a path in `content` to the place in what was written. */
  readonly asWritten: (path: Path) => Path;
}

/** Takes the content of a scenario before it is validated. */
export function withOneBoltEach(content: unknown): Expanded {
  const { steps } = Object(content) as { readonly steps?: unknown };
  if (!Array.isArray(steps)) return { content, asWritten: (path) => path };
  const single = steps.flatMap((step: unknown, at): { step: unknown; at: number; field: Path }[] => {
    const { bolt, bolts, ...rest } = Object(step) as Record<string, unknown>;
    const field = bolt === undefined ? "bolts" : "bolt";
    const given = bolts === undefined ? bolt : bolt === undefined && [bolts].flat();
    if (!listable.has(rest["fault"]) || !Array.isArray(given) || given.length === 0 || given.length > boltsMax)
      return [{ step, at, field: ["bolt"] }];
    const isList = Array.isArray(bolt ?? bolts);
    return [...new Set<unknown>(given)].map((one) => ({
      step: { ...rest, bolt: one },
      at,
      field: isList ? [field, given.indexOf(one)] : [field],
    }));
  });
  return {
    content: { ...(content as object), steps: single.map(({ step }) => step) },
    asWritten(path) {
      const [top, index, key, ...rest] = path;
      const origin = top === "steps" && typeof index === "number" ? single[index] : undefined;
      if (origin === undefined) return path;
      return ["steps", origin.at, ...(key === "bolt" ? origin.field : key === undefined ? [] : [key]), ...rest];
    },
  };
}

/** The JSON Schema of scenarios with these lists, for editors. */
export function schemaWithBoltLists(schema: object): object {
  return JSON.parse(JSON.stringify(schema), (_, value: unknown) => {
    const { properties, required } = Object(value) as {
      readonly properties?: Readonly<Record<string, { readonly const?: unknown; readonly description?: string }>>;
      readonly required?: readonly string[];
    };
    const one = properties?.["bolt"];
    if (one === undefined || !listable.has(properties?.["fault"]?.const)) return value;
    const some = { description: one.description, anyOf: [one, { type: "array", items: one, minItems: 1 }] };
    return {
      ...(value as object),
      properties: { ...properties, bolt: some, bolts: some },
      required: required?.filter((field) => field !== "bolt"),
      oneOf: [{ required: ["bolt"] }, { required: ["bolts"] }],
    };
  }) as object;
}
