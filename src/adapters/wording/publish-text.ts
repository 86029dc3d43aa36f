/** The changes of a version and what became of it, in the words of the terminal and the pages. */
import type { PolicyChange } from "../../core/policy/difference.ts";
import type { Published, Setback } from "../../core/protocol/policy.ts";

export function changeName({ what, name, isDefault }: Pick<PolicyChange, "what" | "name" | "isDefault">): string {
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
