/** Says how Liquid writes what a refused template has written as Jinja does. */
import type { TemplateFault } from "./template.ts";
import { secondFilters } from "./template-filters.ts";

const filterNames: ReadonlyMap<string, string> = new Map([
  ["upper", "upcase"],
  ["lower", "downcase"],
  ["length", "size"],
  ["count", "size"],
  ["trim", "strip"],
  ["unique", "uniq"],
  ["int", "floor"],
  ["d", "default"],
  ["to_json", "json"],
  ["tojson", "json"],
  ["to_nice_json", "json: 2"],
  ["to_yaml", "yaml"],
  ["to_nice_yaml", "yaml"],
  ["urlencode", "url_encode"],
  ["b64encode", "base64_encode"],
  ["selectattr", "where"],
  ["rejectattr", "reject"],
]);

const ofPairs = "A loop over a map is {% for pair in map %}, with pair[0] as the key and pair[1] as the value.";
const incomplete = /^a value or an operator is missing/u;

/** `tag` is tested on the text from the place of the fault to the end of its tag. */
const habits: readonly { readonly fault: RegExp; readonly tag?: RegExp; readonly advice: string }[] = [
  {
    fault: /^invalid range/u,
    advice: "Liquid has no functions or parentheses; use a variable or a secret.",
  },
  { fault: /^expected ":" after filter/u, advice: 'Arguments follow a colon, as in {{ names | join: "," }}.' },
  {
    fault: /^expected "\|" before filter/u,
    advice: 'Liquid computes by filters, as in {{ n | times: 2 | append: "M" }}.',
  },
  { fault: /^undefined filter: dict2items/u, advice: "`each` takes a map as it is, and so does {% for %}." },
  { fault: /^tag "set" not found/u, advice: "Write {% assign name = value %}." },
  { fault: /^illegal tag/u, tag: /\bfor \w+ ?,/u, advice: ofPairs },
  { fault: /^(?!item\.)\w+\.(?:key|value) has no value/u, advice: ofPairs },
  { fault: incomplete, tag: /^\{\{.* if /u, advice: "Write {% if test %}a{% else %}b{% endif %}." },
  { fault: incomplete, tag: / is /u, advice: "Liquid has no `is`; {% if map.key %} is false for a missing key." },
  { fault: incomplete, tag: / in /u, advice: "For `a in list`, write `list contains a`." },
];

/** One sentence; undefined where no habit explains the fault. */
export function jinjaAdvice({ message }: TemplateFault, restOfTag: string): string | undefined {
  const name = /^undefined filter: (\w+)/u.exec(message)?.[1] ?? "";
  if (Object.hasOwn(secondFilters, name)) return "Write `edition: 2` at the top of the crate to have it.";
  const filter = filterNames.get(name);
  if (filter !== undefined) return `In Liquid, write ${filter}.`;
  return habits.find(({ fault, tag }) => fault.test(message) && (tag?.test(restOfTag) ?? true))?.advice;
}
