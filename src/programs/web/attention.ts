/** What of a status needs a person: the worst first, each with why and what to do. */
import { countText } from "../../adapters/terminal/amount-text.ts";
import { shapesByUrgency } from "../../adapters/terminal/bolt-state.ts";
import type { Shape } from "../../adapters/terminal/bolt-state.ts";
import type { Finding } from "../../adapters/terminal/finding.ts";
import type { BoltJson, StatusJson } from "../../adapters/terminal/status-json.ts";

export interface Notice {
  readonly shape: Shape;
  readonly title: string;
  readonly text: string;
  /** The key of the bolt that it is about. */
  readonly bolt?: string | undefined;
  readonly link: { readonly to: string; readonly text: string } | null;
}

export function noticesOf(status: StatusJson, envoys: readonly Notice[] = []): readonly Notice[] {
  const notices = [...(status.findings ?? []).flatMap(findingNotice), ...envoys];
  return notices.sort((a, b) => shapesByUrgency.indexOf(a.shape) - shapesByUrgency.indexOf(b.shape));
}

/** Envoys that are not well, by state; which resources fail stands below on the same page. */
export function envoyNotices({ failed, degraded }: BoltJson["counters"]): readonly Notice[] {
  const states = [
    ["fail", failed, "failed", "No resource succeeded in the last run.", "status=failed"],
    ["warn", degraded, "degraded", "Some resources failed in the last run.", "status=degraded"],
  ] as const;
  return states.flatMap(([shape, count, word, text, filter]) => {
    const link = { to: `/envoys?${filter}`, text: count === 1 ? "View envoy" : "View envoys" };
    return count === 0 ? [] : [{ shape, title: `${countText(count, "envoy")} ${word}`, text, link }];
  });
}

/** The page of a bolt. */
export function boltPath({ id }: Pick<BoltJson, "id">): string {
  return `/spanner/bolts/${id}`;
}

const links: Readonly<Record<string, Notice["link"]>> = {
  licence: { to: "/license", text: "View license" },
  policy: { to: "/policy", text: "View policy" },
  phase: { to: "/spanner", text: "View next steps" },
  fleet: { to: "/envoys?reachability=offline", text: "View envoys" },
};
const shapes: Readonly<Record<Finding["result"], Shape>> = { failed: "fail", warning: "warn", ok: "moves" };

/** One that is ok has a title while something is under way, such as a drain. */
function findingNotice({ check, result, title, says, next, bolt }: Finding): readonly Notice[] {
  if (result === "ok" && title === undefined) return [];
  const link = bolt === undefined ? (links[check] ?? null) : { to: boltPath({ id: bolt }), text: "View bolt" };
  return [
    { shape: shapes[result], title: title ?? check, text: `${says.replace(/\.$/u, "")}. Next: ${next}`, link, bolt },
  ];
}
