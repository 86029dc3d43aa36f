/** Marks the crates that the strict rules concern. All others keep their bytes, so their machines see no new policy. */
import { atOnce } from "../../core/kernel/slices.ts";
import type { Crate, PolicyLine } from "../../core/policy/policy.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { carriersOf, lacksMode, rulesFor } from "../../core/policy/strict-rules.ts";
import type { StacksFiles } from "./files.ts";

export function withStrictMarked(
  crates: readonly Crate[],
  lines: readonly PolicyLine[],
  files: StacksFiles,
): readonly Crate[] {
  const carriers = atOnce(carriersOf({ crates, lines }));
  const isBound = (one: Resource): boolean =>
    rulesFor(one, carriers).length > 0 ||
    (lacksMode(one) && one.kind === "file" && one.source !== undefined && files.privacyOf(one.source) === "key");
  return crates.map((crate) => (crate.resources.some(isBound) ? { ...crate, isStrict: true } : crate));
}
