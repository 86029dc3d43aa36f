/** The warning of the check `patterns`: server.yaml has other patterns than are in force, or differs in the rest. */
import { quoted } from "../../core/kernel/text.ts";
import { claimedNamesOf, isSameNames } from "../../core/roster/rest.ts";
import { reloadCommand, type Finding } from "../status/finding.ts";

export const notInUseTitle = "The patterns in server.yaml are NOT in use";

/** Both claims are `claimTexts`. */
export interface ComparedClaims {
  readonly spannerId: string;
  readonly written: readonly string[];
  readonly inForce: readonly string[];
  /** Whether reloads and starts keep the claim in force, as they do after a succession or a restore. */
  readonly isKept: boolean;
}

export function claimFindings({ spannerId, written, inForce, isKept }: ComparedClaims): Finding[] {
  if (isSameNames(written, inForce)) return [];
  const listed = (texts: readonly string[]): string => texts.join(", ") || "none";
  const differ = `server.yaml has ${listed(written)}, but in force is ${listed(inForce)}`;
  const prepare = `vigocli spanner prepare --spanner-id ${quoted(spannerId)}`;
  const says = isKept ? `${differ}, which has stayed through a succession or a restore` : differ;
  const next = isKept
    ? `to keep that, run \`${prepare}\`; to give it up, add ${optionsFor(written)}. Then run ${reloadCommand}`
    : `to claim what server.yaml has, run ${reloadCommand}. To keep what is in force, first run ${prepare} ${optionsFor(inForce)}`;
  return [{ check: "patterns", result: "warning", title: notInUseTitle, says, next }];
}

function optionsFor(claim: readonly string[]): string {
  const { patterns, takesRest } = claimedNamesOf(claim);
  return `--patterns ${patterns.length === 0 ? "''" : quoted(patterns.join())} --${takesRest ? "" : "no-"}take-rest`;
}
