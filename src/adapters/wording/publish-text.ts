/** The changes of a version and what became of it, in the words of the terminal and the pages. */
import { editionChangeName } from "../../core/policy/edition.ts";
import type { PolicyChange } from "../../core/policy/difference.ts";
import type { ListedVersion, Published, Setback } from "../../core/protocol/policy.ts";
import { countText, shortId } from "./amount-text.ts";
import { publisherText } from "./explanation-text.ts";

export function changeName({ what, name, isDefault, edition }: Omit<PolicyChange, "of">): string {
  if (edition !== undefined) return editionChangeName(name, edition);
  if (isDefault !== true) return name;
  return what === "removed"
    ? "the waves of the previous version (this one is not staged)"
    : "the default waves of --staged";
}

const setbackTexts: Readonly<Record<Setback, string>> = {
  halted: "its rollout was halted",
  withdrawn: "an abort or a rollback has withdrawn it",
};

/** The warning before a rollback to a version that had setbacks; null for any other publish. */
export function setbackWarning({ rollback, setbacks }: Pick<Published, "rollback" | "setbacks">): string | null {
  if (rollback === undefined || setbacks === undefined) return null;
  return `Version ${rollback.to} may be a bad one: ${setbacks.map((one) => setbackTexts[one]).join(", and ")}.`;
}

type Listed = Pick<ListedVersion, "version" | "comment" | "commit" | "authorName"> & { readonly by?: string | null };

/** `version 12 "new TLS settings" (commit 4f2a9c01de)` */
export function versionText({ version, comment, commit }: Omit<Listed, "authorName">): string {
  return `version ${version}${comment === "" ? "" : ` "${comment}"`}${commit === undefined ? "" : ` (commit ${shortId(commit)})`}`;
}

/** A line for each version that a publish withdraws, or takes past its waves. */
export function otherVersionLines(published: {
  readonly withdraws?: readonly Listed[];
  readonly withdrawsOlder?: number;
  readonly ridesAlong?: readonly Listed[];
}): (readonly [label: string, text: string])[] {
  const lines = (label: string, versions: readonly Listed[] = []) =>
    versions.map((one) => [label, `${versionText(one)}, by ${publisherText(one)}`] as const);
  const { withdrawsOlder } = published;
  const older =
    withdrawsOlder === undefined ? [] : [["withdraws", countText(withdrawsOlder, "older version")] as const];
  return [...older, ...lines("withdraws", published.withdraws), ...lines("rides along", published.ridesAlong)];
}
