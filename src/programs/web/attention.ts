/** The notices in a status that need a person: the worst first, each with its cause and what to do. */
import { shapesByUrgency, type Shape } from "../../adapters/status/bolt-state.ts";
import type { CheckName } from "../../adapters/status/check-names.ts";
import { convergenceTitles, type Finding } from "../../adapters/status/finding.ts";
import type { BoltJson, StatusJson } from "../../adapters/status/status-json.ts";

export interface Notice {
  readonly shape: Shape;
  readonly title: string;
  readonly text: string;
  /** The key of the bolt that it is about. */
  readonly bolt?: string | undefined;
  readonly link: { readonly to: string; readonly text: string } | null;
}

export function noticesOf({ findings = [] }: StatusJson): readonly Notice[] {
  const notices = findings.flatMap(findingNotice);
  return notices.sort((a, b) => shapesByUrgency.indexOf(a.shape) - shapesByUrgency.indexOf(b.shape));
}

/** The page of a bolt. */
export function boltPath({ id }: Pick<BoltJson, "id">): string {
  return `/spanner/bolts/${id}`;
}

/** By the name of a check, the link of its notice. */
const links: Readonly<Partial<Record<CheckName, Notice["link"]>>> = {
  convergence: { to: "/envoys?status=failed,degraded", text: "View envoys" },
  "failed machines": { to: "/runs/failing", text: "View failures" },
  "policy coverage": { to: "/envoys?policyState=no-policy", text: "View envoys" },
  "access tokens": { to: "/access", text: "View tokens" },
  "enrollment tokens": { to: "/enrollment", text: "View tokens" },
  enrollments: { to: "/enrollment", text: "View machines" },
  unconfirmed: { to: "/enrollment", text: "View machines" },
  unserved: { to: "/enrollment", text: "View machines" },
  licence: { to: "/license", text: "View license" },
  policy: { to: "/policy", text: "View policy" },
  rollout: { to: "/policy", text: "View rollout" },
  freeze: { to: "/policy", text: "View freezes" },
  hold: { to: "/policy", text: "View holds" },
  phase: { to: "/spanner", text: "View next steps" },
  fleet: { to: "/envoys?reachability=offline", text: "View envoys" },
};
/** These go first, where a check has several troubles. */
const linksByTitle = new Map<string | undefined, Notice["link"]>([
  [convergenceTitles.diverged, { to: "/envoys?drift=diverged", text: "View envoys" }],
  [convergenceTitles.behind, { to: "/envoys?policyState=pending", text: "View envoys" }],
]);
const shapes: Readonly<Record<Finding["result"], Shape>> = { failed: "fail", warning: "warn", ok: "moves" };

/** A finding that is ok has a title only while something is under way, such as a drain. */
function findingNotice({ check, result, title, says, next, bolt }: Finding): readonly Notice[] {
  if (result === "ok" && title === undefined) return [];
  const link =
    bolt === undefined
      ? (linksByTitle.get(title) ?? links[check] ?? null)
      : { to: boltPath({ id: bolt }), text: "View bolt" };
  return [
    { shape: shapes[result], title: title ?? check, text: `${says.replace(/\.$/u, "")}. Next: ${next}`, link, bolt },
  ];
}
