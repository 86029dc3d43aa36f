/** Reads the settings of others, in which a line may override one of the policy. */
import { dirname, resolve } from "node:path/posix";
import { unlessRefused } from "../../../../adapters/os/refused.ts";
import type { Tree } from "../context.ts";
import { linkTarget, readEntry, statusOf } from "./entry.ts";
import { linksMax } from "./file-tree.ts";

const fileBytesMax = 1_048_576;

/** Every warning of a rival line has these words. */
export const rivalText = "which overrides the policy";

/** Follows links. Empty for a file that cannot be read. */
export function settingsText(path: string, tree: Tree): string {
  return unlessRefused(() => textAt(path, tree, linksMax)) ?? "";
}

function textAt(path: string, tree: Tree, linksLeft: number): string {
  const found = tree.within(path, (at) => {
    const status = statusOf(at);
    if (status?.isSymbolicLink() === true && linksLeft > 0) return { target: linkTarget(at) };
    // A dry run does not have the content of a file that a run would fetch.
    return status?.isFile() === true && at.planned?.bytes !== null ? readEntry(at, fileBytesMax).bytes.toString() : "";
  });
  return typeof found === "string" ? found : textAt(resolve(dirname(path), found.target), tree, linksLeft - 1);
}
