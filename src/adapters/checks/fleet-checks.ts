/** The health checks that count the envoys of all bolts: those that are offline, do not converge, or get no policy. */
import type { LeftBehind } from "../../core/protocol/machines.ts";
import { convergenceTitles, ok, type Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import type { VersionState } from "../status/trouble-text.ts";
import { fleetParts, type FleetPart, servingBolts } from "../status/unserved-json.ts";
import { countText, namesText } from "../wording/amount-text.ts";

export interface FleetInputs {
  /** Hostnames of this bolt's envoys that went offline most recently. */
  readonly offline?: readonly string[];
  /** `checks.offline_share`, from 0 to 1. */
  readonly offlineShare?: number;
  readonly leftBehind?: LeftBehind;
}

/** In percent. In a large fleet some machines are always off. */
export const usualOfflinePercent = 5;
/** A small site that has gone dark hides in the share of the fleet. With fewer machines off, it may be chance. */
const darkSite = { share: 0.5, offlineMin: 5 };
const boltsNamed = 5;

/** Checks the envoys of all bolts, by the bolts' last heartbeats, and those of no bolt by their last state. */
export function fleetFindings(status: StatusJson, inputs: FleetInputs): Finding[] {
  const parts = fleetParts(status);
  if (sumOf(parts, "envoys") === 0) return [];
  const caveats = caveatsText(status);
  const convergence = convergenceFinding(parts, status.machines?.pending ?? 0, inputs);
  return [offlineFinding(parts, status, inputs), convergence].map((one) => ({ ...one, says: one.says + caveats }));
}

/** What the sums cannot vouch for: counts that nobody keeps current, and envoys that they leave out. */
function caveatsText(status: StatusJson): string {
  const bolts = servingBolts(status).filter(({ isVacant }) => !isVacant);
  const silent = bolts.filter((bolt) => bolt.marks.includes("stale"));
  const unheard = bolts.flatMap((bolt) => (bolt.ageMs === null ? bolt.name : []));
  const ofUnserved = sumOf(status.unserved ?? [], "envoys");
  const ofSilent = sumOf(silent, "envoys");
  return (
    remarkText("counted as last known", [
      ofUnserved > 0 && countText(ofUnserved, "unserved envoy"),
      ofSilent > 0 && `${countText(ofSilent, "envoy")} of silent bolts (${placesOf(silent, "envoys")})`,
    ]) +
    remarkText("not counted", [
      unheard.length > 0 && `any envoys of ${namesText(unheard.slice(0, boltsNamed), unheard.length)}`,
    ])
  );
}

function remarkText(label: string, items: readonly (string | false)[]): string {
  const given = items.filter((item) => item !== false);
  return given.length === 0 ? "" : `; ${label}: ${given.join(", and ")}`;
}

function offlineFinding(bolts: readonly FleetPart[], status: StatusJson, inputs: FleetInputs): Finding {
  const { signedOff = {}, moving = 0, overdue } = status;
  const { offline = [], offlineShare = usualOfflinePercent / 100 } = inputs;
  const all = countText(sumOf(bolts, "envoys"), "envoy");
  const count = sumOf(bolts, "offline");
  if (count === 0) return ok("fleet", `${all}, none known to be offline`);
  const names = offline.length === 0 ? "" : `; most recent on this server: ${offline.join(", ")}`;
  // A machine that has signed off is missed by nobody, although a rollout may keep it on record.
  const left = new Map(Object.entries(signedOff));
  const missedAt = ({ name, counters }: FleetPart): number => Math.max(0, counters.offline - (left.get(name) ?? 0));
  const silent = bolts.reduce((sum, bolt) => sum + missedAt(bolt), 0);
  // Nor is one missed that has only just begun to move.
  const missed = Math.max(0, silent - (moving - (overdue?.envoys ?? 0)));
  const leavers =
    (silent === count ? "" : `, ${count - silent} of them signed off`) + (moving > 0 ? `, ${moving} moving` : "");
  const says = `${count} of ${all} offline (${placesOf(bolts, "offline")})${leavers}${names}`;
  const isDark = (bolt: FleetPart): boolean =>
    Math.min(missed, missedAt(bolt)) >= darkSite.offlineMin &&
    missedAt(bolt) / bolt.counters.envoys > Math.max(darkSite.share, offlineShare);
  if (missed / sumOf(bolts, "envoys") <= offlineShare && !bolts.some(isDark))
    return { ...ok("fleet", `${says}; that is within checks.offline_share`), count };
  const next = "vigocli envoys list --reachability offline";
  return { check: "fleet", result: "warning", title: "Envoys are offline", says, next, count };
}

/** Unlike a machine that is off, a single one that fails, fights with drift or is left behind needs a person. */
function convergenceFinding(bolts: readonly FleetPart[], pending: number, { leftBehind }: FleetInputs): Finding {
  const check = "convergence";
  const all = countText(sumOf(bolts, "envoys"), "envoy");
  const states = (["failed", "degraded"] as const).filter((state) => sumOf(bolts, state) > 0);
  const parts = states.map((state) => `${sumOf(bolts, state)} ${state} (${placesOf(bolts, state)})`);
  const { count: behind = 0, hostnames = [] } = leftBehind ?? {};
  const troubles = [
    {
      title: convergenceTitles.failing,
      count: sumOf(bolts, "failed") + sumOf(bolts, "degraded"),
      what: `could not apply the policy: ${parts.join(", ")}`,
      next: "vigocli runs failures",
    },
    {
      title: convergenceTitles.diverged,
      count: sumOf(bolts, "diverged"),
      what: `had to change something in each of three or more runs in a row (${placesOf(bolts, "diverged")})`,
      next:
        "run `vigocli envoys list --drift diverged` and `vigocli runs show HOST`. " +
        "Stop what undoes the change, or give a command that always runs a guard",
    },
    {
      title: convergenceTitles.behind,
      count: behind,
      what: `${behind === 1 ? "has" : "have"} lacked the live policy for more than a day: ${namesText(hostnames, behind)}`,
      next:
        "run `vigocli envoys list --pending`. " +
        "See `vigo status` on each machine, or remove those that are gone with `vigocli envoys remove HOST`",
    },
  ].filter(({ count }) => count > 0);
  const [worst] = troubles;
  if (worst !== undefined) {
    const says = troubles.map(({ count, what }) => `${count} of ${all} ${what}`).join("; ");
    return { check, result: "warning", title: worst.title, says, next: worst.next, count: worst.count };
  }
  const waiting =
    pending === 0
      ? ""
      : ` in their last run; ${pending} ${pending === 1 ? "has" : "have"} yet to apply the live policy`;
  return ok(check, `${sumOf(bolts, "converged")} of ${all} converged${waiting}`);
}

/** Such envoys count as converged or as without data, so no other check shows them. */
export function coverageFindings(status: StatusJson, versions: readonly VersionState[] | undefined): Finding[] {
  const { machines } = status;
  const count = machines?.noPolicy ?? (versions === undefined ? 0 : ownWithoutPolicy(status));
  if (count === 0) return [];
  const warning = { check: "policy coverage", result: "warning", title: "Envoys have no policy", count } as const;
  if (machines === undefined) {
    const own = `${countText(count, "envoy")} of this server`;
    const live = versions?.findLast(({ isLive }) => isLive)?.version;
    if (live === undefined)
      return [{ ...warning, says: `no published policy is available for ${own}`, next: "vigocli config publish" }];
    const says = `version ${live} has not arrived here, so there is no policy for ${own}`;
    return [
      {
        ...warning,
        says,
        next: "start a bolt that has this version, or publish it again. For details, run vigocli config status",
      },
    ];
  }
  const { noPolicyHostnames: names } = machines;
  const more = count > names.length ? ` and ${count - names.length} more` : "";
  const says = `no line of the live policy matches ${names.join(", ")}${more}`;
  const next =
    "add a line for these machines to envoys.vgo, and publish. To list them, run vigocli envoys list --no-policy";
  return [{ ...warning, says, next }];
}

/** The envoys of the answering bolt that get no policy: all of them while none is live. */
export function ownWithoutPolicy({ machines, policy, bolts, self }: StatusJson): number {
  if (policy !== null) return machines?.here.noPolicy ?? 0;
  return bolts.find(({ id }) => id === self)?.counters.envoys ?? 0;
}

type Counter = keyof FleetPart["counters"];

function sumOf(bolts: readonly FleetPart[], counter: Counter): number {
  return bolts.reduce((sum, { counters }) => sum + counters[counter], 0);
}

/** Where the counted envoys are, such as "2 at east, 1 at west"; for many bolts only the number of bolts. */
function placesOf(bolts: readonly FleetPart[], counter: Counter): string {
  const places = bolts.flatMap(({ name, counters }) =>
    counters[counter] > 0 ? [`${counters[counter]} at ${name}`] : [],
  );
  return places.length > boltsNamed ? `at ${places.length} bolts` : places.join(", ");
}
