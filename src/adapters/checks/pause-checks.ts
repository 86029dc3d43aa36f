/** The checks `freeze` and `hold`. They warn while one is in force, so that none is forgotten. */
import { plainVersion } from "../../core/kernel/software-version.ts";
import type { Finding } from "../status/finding.ts";
import type { BoltJson, StatusJson } from "../status/status-json.ts";
import { isDead } from "../status/trouble-text.ts";
import { countText } from "../wording/amount-text.ts";
import { pauseText, pauseWord } from "../wording/pause-text.ts";

const namedMax = 3;

export function pauseFindings({ pauses, bolts }: StatusJson): Finding[] {
  if (pauses === undefined) return [];
  const ignoring = bolts.filter((bolt) => bolt.version?.split("+")[0] === plainVersion && !isDead(bolt));
  const finding = (check: "freeze" | "hold", count: number, title: string, next: string): Finding[] => {
    const named = pauses.first.filter(({ kind }) => (kind === "freeze") === (check === "freeze")).slice(0, namedMax);
    const more = count > named.length ? [countText(count - named.length, `more ${check}`)] : [];
    const says = [...named.map(namedText), ...more].join("; ");
    if (count === 0) return [];
    if (ignoring.length === 0) return [{ check, result: "warning", title, says, next }];
    const ignored = `ignored by ${namesText(ignoring)} (release ${plainVersion})`;
    return [
      {
        check,
        result: "warning",
        title: `Not every bolt enforces ${check}s`,
        says: `${says}; ${ignored}, whose machines still get new versions`,
        next: `upgrade vigosrv on ${namesText(ignoring)}; ${next}`,
      },
    ];
  };
  return [
    ...finding(
      "freeze",
      pauses.freezes,
      "Frozen machines get no new version",
      "to list freezes, run vigocli config freezes. To end one, run vigocli config unfreeze ID",
    ),
    ...finding(
      "hold",
      pauses.holds,
      "Machines are on hold",
      "to list holds, run vigocli envoys holds. To end one, run vigocli envoys release HOST. " +
        "If it was made on the machine, run vigo release there",
    ),
  ];
}

function namesText(bolts: readonly BoltJson[]): string {
  const names = bolts.slice(0, namedMax).map(({ name }) => name);
  return `${names.join(", ")}${bolts.length > namedMax ? ` and ${bolts.length - namedMax} more` : ""}`;
}

/** A machine that has not confirmed its hold may still make runs. */
function namedText(pause: Parameters<typeof pauseText>[0]): string {
  return pause.state === "unconfirmed" ? `${pauseWord(pause)}: ${pauseText(pause)}` : pauseText(pause);
}
