/** The texts of a resource on a machine, in which harms and expectations look for words. */
import { textsOf } from "../../src/core/kernel/text.ts";
import { filesOf } from "../../src/core/policy/file-source.ts";
import type { FileSource, Resource } from "../../src/core/policy/resource.ts";
import type { Facts } from "../../src/core/policy/facts.ts";
import { renderedFor } from "../world/rendering.ts";
import type { Folders } from "./publish.ts";

/** Of a file its content, and of any other resource all fields. */
export function textsOn(resource: Resource, hostname: string, folders: Folders, facts?: Facts): readonly string[] {
  const rendered = renderedFor(resource, hostname, facts);
  if (rendered?.kind !== "file") return textsOf(rendered);
  const { source, template, content } = rendered;
  return [source === undefined || template !== undefined ? content : sourceText(source, folders)];
}

function sourceText({ path, digest }: FileSource, folders: Folders): string {
  const holder = [...(folders?.values() ?? [])].find(({ policy }) =>
    filesOf(policy).some((one) => one.path === path && one.digest === digest),
  );
  return new TextDecoder().decode(holder?.files.get(path));
}
