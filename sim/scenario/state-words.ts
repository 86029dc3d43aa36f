/** Finds checks, codes and texts in a state that can never match, so that `never` would pass whatever happens. */
import { boltChecks, checkName, machineChecks, serverChecks } from "../../src/adapters/status/check-names.ts";
import type { Complaint } from "../../src/adapters/yaml/problem.ts";
import { errorCatalog } from "../../src/core/kernel/errors/catalog.ts";
import type { State } from "./expectation-forms.ts";
import { unknown } from "./unknown-name.ts";

const machineCheck = new RegExp(`^(?:${machineChecks.join("|")}) \\S+$`, "u");

export function isCode(answer: string): boolean {
  return /^[A-Z_]+$/u.test(answer);
}

/** The complaint about a state whose check does not exist for these bolts; else null. */
function unknownCheck(state: State, bolts: readonly string[]): Complaint | null {
  if (!("check" in state) || machineCheck.test(state.check)) return null;
  const known = [
    ...serverChecks.map(checkName),
    ...boltChecks.flatMap((check) => bolts.map((bolt) => `${check} ${bolt}`)),
  ];
  if (known.includes(checkName(state.check))) return null;
  return { ...unknown("check", state.check, known), message: "There is no such check." };
}

/** `names` has all that the scenario's bolts and policies are ever called. */
export function checkWords(
  state: State,
  names: { readonly bolts: readonly string[]; readonly policies: readonly string[] },
  complain: (field: string, complaint: Complaint) => void,
): void {
  const complaint = unknownCheck(state, names.bolts);
  if (complaint !== null) complain("check", complaint);
  if ("applied" in state && !names.policies.includes(state.applied))
    complain("applied", unknown("policy", state.applied, names.policies));
  const answers = "refused" in state ? state.refused : "answer" in state ? state.is : [];
  const code = answers.find((one) => isCode(one) && !Object.hasOwn(errorCatalog, one));
  if (code === undefined) return;
  const message = "No refusal has this code.";
  complain("refused" in state ? "refused" : "is", { ...unknown("code", code, Object.keys(errorCatalog)), message });
}
