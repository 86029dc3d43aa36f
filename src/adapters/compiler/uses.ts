/**
 * Finds the names that variables and templates use. From these, expand.ts can tell which resources depend on the values
 * of a line.
 */
import { memoizedByText } from "../../core/kernel/collections.ts";
import { unescapeBraces } from "../../core/policy/fill.ts";
import type { Variables } from "../../core/policy/policy.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { Template, TemplateFault } from "../template/template.ts";
import type { Reader } from "./values.ts";

/** For each variable that is not plain everywhere, the names that its values use, and whether any of them is computed. */
export type Uses = ReadonlyMap<string, { readonly names: ReadonlySet<string>; readonly isComputed: boolean }>;

export function usesIn(owners: readonly { readonly variables: Variables }[], read: Reader): Uses {
  const uses = new Map<string, { readonly names: Set<string>; isComputed: boolean }>();
  for (const { variables } of owners) {
    for (const [name, value] of variables) {
      const { names, isPlain, isComputed } = read(name, value);
      if (isPlain) continue;
      const all = uses.getOrInsertComputed(name, () => ({ names: new Set(), isComputed }));
      all.isComputed ||= isComputed;
      for (const used of names) all.names.add(used);
    }
  }
  return uses;
}

/** A template that is sound in both editions uses the same names in each. templates.ts reports a faulty one. */
export const namesInTemplate: (text: string) => readonly string[] = memoizedByText(1_000, (text) => {
  for (const rendering of ["exact", "second"] as const) {
    try {
      return [...new Set(new Template(unescapeBraces(text), rendering).uses().map(({ path }) => path.join(".")))];
    } catch (caught) {
      if (!(caught instanceof TemplateFault)) throw caught;
    }
  }
  return [];
});

export function namesOfTemplate(resource: Resource): readonly string[] {
  return resource.kind === "file" && resource.template !== undefined ? namesInTemplate(resource.content) : [];
}
