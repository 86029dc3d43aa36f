/** Finds comments of Jinja that would stay in a file, and `envoy.arch` in the place of `envoy.architecture`. */
import { textsOf } from "../../../core/kernel/text.ts";
import { namesIn, unescapeBraces } from "../../../core/policy/fill.ts";
import { isAbsent } from "../../../core/policy/merge.ts";
import type { Resource } from "../../../core/policy/resource.ts";
import type { Remark, Reviewer } from "./reviewer.ts";

/** Matches a comment of Jinja, `{# ... #}`, but neither `${#list[@]}` of the shell nor `{#NAME}` of Zabbix. */
export const jinjaComment: RegExp = /(?<!\$)\{#(?:(?!\{#)[^]){0,2000}?#\}/u;
export const verbatim: RegExp = /\{%-?\s*(raw|comment)\s*-?%\}[^]*?\{%-?\s*end\1\s*-?%\}/gu;

/** The remark quotes nothing, since the file may be private. */
const comments: Reviewer = {
  concerns: (written) => textsOf(written).some((text) => text.includes("{#")),
  review: (resource, { entry }) => {
    const isTemplate = resource.kind === "file" && resource.template !== undefined;
    const key = resource.kind === "line" ? "line" : "source" in entry ? "source" : "content";
    // The publish has taken {% raw %} out of a field by now.
    const text = isTemplate ? unescapeBraces(resource.content) : entry[key];
    if (typeof text !== "string" || entry["template"] === false || isAbsent(resource)) return [];
    const message =
      "{# ... #} is no comment in Liquid, and stays in the file. Write {% # ... %} for a comment, or put it between " +
      "{% raw %} and {% endraw %} if it is to stay.";
    return jinjaComment.test(text.replace(verbatim, "")) ? [{ message, field: [key], isMistake: true }] : [];
  },
};

/** Whether a resource uses `envoy.arch` and never mentions x64, so that its author may expect amd64 or x86_64. */
function mayMistakeArch(resource: Resource): boolean {
  const texts = textsOf(resource);
  return texts.flatMap(namesIn).includes("envoy.arch") && !texts.some((text) => text.includes("x64"));
}

/** A download of Node.js is named by `envoy.arch`, so that is a mistake only beside the words of Debian or uname. */
function archRemark(resource: Resource): Remark {
  const message =
    "envoy.arch is x64 on the machines that Debian calls amd64 and uname x86_64. For Debian's names, " +
    "write envoy.architecture. If x64 is meant, write that word in the resource, as in a comment of its file.";
  const ofOthers = /amd64|x86_64|aarch64|\[arch=|^Architectures:|\.deb\b/mu;
  return { message, isMistake: resource.kind === "apt_repository" || ofOthers.test(textsOf(resource).join("\n")) };
}

export const templateReviewers: readonly Reviewer[] = [
  comments,
  { concerns: mayMistakeArch, review: (resource) => (mayMistakeArch(resource) ? [archRemark(resource)] : []) },
];
