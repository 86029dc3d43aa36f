/**
 * Reviews templates, and plain files that look like one, before a publish. Each may be intended, so these only warn.
 */
import { textsOf } from "../../core/kernel/text.ts";
import { namesIn, unescapeBraces } from "../../core/policy/fill.ts";
import type { Resource } from "../../core/policy/resource.ts";
import type { StacksFiles } from "./stacks-files.ts";
import type { Remark, Reviewer } from "./stacks-reviewer.ts";

const tag = /\{%-?\s*(?:if|unless|case|for|assign|capture|set|include|raw|comment|#)\s(?:[^%\n]|%(?!\})){0,500}%\}/u;
/** Neither `${#list[@]}` of the shell nor `{#NAME}` of Zabbix is one. */
const jinjaComment = /(?<!\$)\{#(?:(?!\{#)[^]){0,2000}?#\}/u;
const verbatim = /\{%-?\s*(raw|comment)\s*-?%\}[^]*?\{%-?\s*end\1\s*-?%\}/gu;

function isTemplate(resource: Resource): boolean {
  return resource.kind === "file" && resource.template !== undefined;
}

/** The text that a resource writes to a file, and the key of YAML that gives it. */
function writtenBy(resource: Resource, files: StacksFiles): { readonly text: string; readonly key: string } {
  if (resource.kind === "line") return { text: resource.line, key: "line" };
  if (resource.kind !== "file") return { text: "", key: "" };
  const { content, source, template } = resource;
  if (source === undefined) return { text: content, key: "content" };
  return { text: template === undefined ? files.textOf(source) : content, key: "source" };
}

function mayHaveBraces(resource: Resource): boolean {
  if ((resource.kind !== "file" && resource.kind !== "line") || resource.ensure === "absent") return false;
  return "source" in resource || textsOf(resource).some((text) => /\{[%#]/u.test(text));
}

/** The remarks quote nothing, since the file may be private. */
function braceRemarks(resource: Resource, files: StacksFiles): Remark[] {
  const { text, key } = writtenBy(resource, files);
  const remark = (message: string): Remark[] => [{ message, field: [key] }];
  if (isTemplate(resource)) {
    if (!jinjaComment.test(unescapeBraces(text).replace(verbatim, ""))) return [];
    return remark(
      "{# ... #} is no comment in Liquid, and stays in the file. Write {% # ... %} for a comment, or put it between " +
        "{% raw %} and {% endraw %} if it is to stay.",
    );
  }
  if (!tag.test(text) && !jinjaComment.test(text)) return [];
  return remark(
    "This has a tag or a comment of a template, which is written to the machine as it is. Only a file with " +
      "`template: true` is rendered; there, text that is to stay stands between {% raw %} and {% endraw %}.",
  );
}

/** A resource that mentions x64 shows that its author knows the values of `envoy.arch`. */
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
  { concerns: mayHaveBraces, review: (_resource, { written, files }) => braceRemarks(written, files) },
  { concerns: mayMistakeArch, review: (resource) => (mayMistakeArch(resource) ? [archRemark] : []) },
];
