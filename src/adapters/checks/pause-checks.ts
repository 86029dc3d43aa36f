/** The checks `freeze` and `hold`. They warn while one is in force, so that none is forgotten. */
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import { countText } from "../wording/amount-text.ts";
import { pauseText, pauseWord } from "../wording/pause-text.ts";

const namedMax = 3;

export function pauseFindings({ pauses }: StatusJson): Finding[] {
  if (pauses === undefined) return [];
  const finding = (check: "freeze" | "hold", count: number, title: string, next: string): Finding[] => {
    const named = pauses.first.filter(({ kind }) => (kind === "freeze") === (check === "freeze")).slice(0, namedMax);
    const more = count > named.length ? [countText(count - named.length, `more ${check}`)] : [];
    const says = [...named.map(namedText), ...more].join("; ");
    return count === 0 ? [] : [{ check, result: "warning", title, says, next }];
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

/** A machine that has not confirmed its hold may still make runs. */
function namedText(pause: Parameters<typeof pauseText>[0]): string {
  return pause.state === "unconfirmed" ? `${pauseWord(pause)}: ${pauseText(pause)}` : pauseText(pause);
}
