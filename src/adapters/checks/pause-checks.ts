/** The checks `freeze` and `hold`. They warn while one is in force, so that none is forgotten. */
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import { countText } from "../wording/amount-text.ts";
import { pauseText } from "../wording/pause-text.ts";

const namedMax = 3;

export function pauseFindings({ pauses }: StatusJson): Finding[] {
  if (pauses === undefined) return [];
  const finding = (check: "freeze" | "hold", count: number, title: string, next: string): Finding[] => {
    const named = pauses.first.filter(({ kind }) => (kind === "freeze") === (check === "freeze")).slice(0, namedMax);
    const more = count > named.length ? [countText(count - named.length, `more ${check}`)] : [];
    const says = [...named.map(pauseText), ...more].join("; ");
    return count === 0 ? [] : [{ check, result: "warning", title, says, next }];
  };
  return [
    ...finding(
      "freeze",
      pauses.freezes,
      "Frozen machines get no new version",
      "to list freezes, run vigocli config freezes. To end one, run vigocli config unfreeze",
    ),
    ...finding(
      "hold",
      pauses.holds,
      "Held machines make no runs",
      "to list holds, run vigocli envoys holds. To end one, run vigocli envoys release HOST",
    ),
  ];
}
