/**
 * Gives new entries the SELinux labels of their paths. They are made under temporary names, so they would keep the label
 * of their folder. A file that replaces another has the label of that one (RS-31), and is left alone.
 */
import { lstatSync } from "node:fs";
import { quoted } from "../../../../core/kernel/text.ts";
import { requireSuccess } from "../commands/program-result.ts";
import type { ResourceContext } from "../context.ts";
import type { Resource } from "../../../../core/policy/resource.ts";
import { pathOf } from "../../../../core/policy/subject.ts";

/** Those of these paths that have no label to pass on to what is written there; none where SELinux is off. */
export function unlabeled(entries: readonly { readonly path: string }[], ctx: ResourceContext): readonly string[] {
  if (!ctx.hasSelinux) return [];
  return entries.flatMap(({ path }) => {
    try {
      return lstatSync(`${ctx.tree.root ?? ""}${path}`).isSymbolicLink() ? path : [];
    } catch {
      return path;
    }
  });
}

/** Skips paths that are missing. Throws `Refused` (LABEL_FAILED). */
export async function restoreLabels(paths: readonly string[], isDeep: boolean, ctx: ResourceContext): Promise<void> {
  const last = paths.at(-1);
  if (last === undefined) return;
  const real = paths.map((path) => `${ctx.tree.root ?? ""}${path}`);
  const result = await ctx.run(["restorecon", isDeep ? "-iR" : "-i", "--", ...real], { timeoutS: 600 });
  const next = result.type === "not-started" ? "install the package policycoreutils" : `restorecon -v ${quoted(last)}`;
  requireSuccess(result, "LABEL_FAILED", "It is written, but restorecon has not set its SELinux label", last, next);
}

/** Labels the resource's own path, if it has one, and all that an archive has below it. */
export async function labelOwn(resource: Resource, ctx: ResourceContext): Promise<void> {
  const path = pathOf(resource);
  if (path !== null) await restoreLabels([path], resource.kind === "archive", ctx);
}
