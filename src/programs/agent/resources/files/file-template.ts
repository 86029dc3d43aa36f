/** Renders the template of a file (RS-38). The library is loaded only on machines that have one. */
import type { FileResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { taggedFact, untagged } from "../../../../core/policy/unknown-facts.ts";
import { factUnknown } from "../unknown-fact.ts";

/**
 * The resource with its content rendered as a template. `template` has the names of the variables; `values` and
 * `notations` are parallel to it. Throws `Refused`: TEMPLATE_FAILED, FACT_UNKNOWN.
 */
export async function rendered({
  template = [],
  values = [],
  notations,
  ...file
}: FileResource): Promise<FileResource> {
  const { renderingOf, Template, TemplateFault } = await import("../../../../adapters/template/template.ts");
  try {
    const content = new Template(file.content, renderingOf(template, notations)).render(
      template.map((name, at) => [name, values[at] ?? "", notations?.[at]]),
    );
    const fact = taggedFact(content);
    if (fact !== undefined) throw factUnknown(file, fact);
    return { ...file, content };
  } catch (caught) {
    if (!(caught instanceof TemplateFault)) throw caught;
    const { line, column } = caught.place;
    const message = `The file is unchanged: its template fails at line ${line}, column ${column}: ${untagged(caught.message)}.`;
    const next = "correct the template, then run vigocli config publish";
    throw new Refused({ code: "TEMPLATE_FAILED", message, value: file.path, next });
  }
}
