/** Warns of likely mistakes in templates and in their use of facts. Each may be intended, so none stops a publish. */
import { textsOf } from "../../../core/kernel/text.ts";
import { namesIn, unescapeBraces } from "../../../core/policy/fill.ts";
import type { Resource } from "../../../core/policy/resource.ts";
import type { Remark, Reviewer } from "./reviewer.ts";

/** Matches a comment of Jinja, `{# ... #}`, but neither `${#list[@]}` of the shell nor `{#NAME}` of Zabbix. */
export const jinjaComment: RegExp = /(?<!\$)\{#(?:(?!\{#)[^]){0,2000}?#\}/u;
export const verbatim: RegExp = /\{%-?\s*(raw|comment)\s*-?%\}[^]*?\{%-?\s*end\1\s*-?%\}/gu;

/** Warns of a comment of Jinja in a template. The remark quotes nothing, since the file may be private. */
function commentRemarks(resource: Resource): Remark[] {
  if (resource.kind !== "file" || resource.template === undefined || !resource.content.includes("{#")) return [];
  if (!jinjaComment.test(unescapeBraces(resource.content).replace(verbatim, ""))) return [];
  const message =
    "{# ... #} is no comment in Liquid, and stays in the file. Write {% # ... %} for a comment, or put it between " +
    "{% raw %} and {% endraw %} if it is to stay.";
  return [{ message, field: [resource.source === undefined ? "content" : "source"] }];
}

/** Whether a resource uses `envoy.arch` and never mentions x64, so that its author may expect amd64 or x86_64. */
function mayMistakeArch(resource: Resource): boolean {
  const texts = textsOf(resource);
  return texts.flatMap(namesIn).includes("envoy.arch") && !texts.some((text) => text.includes("x64"));
}

const archRemark: Remark = {
  message:
    "envoy.arch is x64 on the machines that Debian calls amd64 and uname x86_64. For Debian's names, " +
    "write envoy.architecture.",
};

export const templateReviewers: readonly Reviewer[] = [
  { concerns: (written) => commentRemarks(written).length > 0, review: commentRemarks },
  { concerns: mayMistakeArch, review: (resource) => (mayMistakeArch(resource) ? [archRemark] : []) },
];
