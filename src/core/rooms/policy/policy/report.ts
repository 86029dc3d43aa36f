/**
 * What a publish tells its operator: the changes, the machines that they reach, and the waves. All of it is worked out
 * from a snapshot of the policies and fleets, so the work may take many slices while the bolt goes on.
 */
import type { Sliced } from "../../../kernel/slices.ts";
import { changedTextsInSlices, previewBounds } from "../../../policy/changed-texts.ts";
import { allChangesInSlices, policyDifference } from "../../../policy/difference.ts";
import { planFit } from "../../../policy/plan-review.ts";
import type { Plan } from "../../../policy/plan.ts";
import type { Policy } from "../../../policy/policy.ts";
import { carriedChanges } from "../../../policy/returning.ts";
import { toMs } from "../../../kernel/time.ts";
import type { PolicyWorld } from "../world.ts";
import {
  aheadOf,
  fleetsOf,
  leavingReport,
  machinesOf,
  machinesReport,
  unmatchedReport,
  type Fleets,
} from "./census.ts";
import { surveyedBase, surveyOf, type Answers } from "./staging.ts";
import type { FleetFields, PolicyRoom, PublishReport, PublishRequest } from "./state.ts";
import { unableReport } from "./unable.ts";

/** Identifies what a report was made for. A report of another moment is made anew. */
export function momentOf(room: PolicyRoom, plan: Plan | null, world: PolicyWorld): string {
  const { policy, rollout, roster } = world;
  const members = roster.view().members.map(({ id }) => id);
  const freezes = plan === null ? null : world.pauses().freezes();
  const base = plan && surveyedBase(room, world);
  return JSON.stringify([policy?.digest, rollout?.staged, base?.digest, members, freezes?.map(({ id }) => id)]);
}

/** Takes the snapshot now, and returns the work. `plan` is the one that the publish follows. */
export function reportOf(
  room: PolicyRoom,
  policy: Policy,
  plan: Plan | null,
  request: PublishRequest,
  answers: Answers,
  world: PolicyWorld,
): Sliced<PublishReport> {
  const live = world.policy?.policy ?? null;
  const wanted = {
    leaving: live !== null && answers.census !== undefined,
    unmatched: !policy.lines.some(({ match }) => match === "*"),
    planFit: request.stacks !== undefined && policy.plan !== undefined,
    machines: request.withMachines === true,
  };
  const loss = world.restore.openLoss();
  const fleets = Object.values(wanted).includes(true) || loss !== null ? fleetsOf(answers.census, world) : null;
  const fields = fleets && fleetFields(policy, request, wanted, fleets, toMs(world.config.checkinUs));
  const unable = unableReport(policy, world);
  // An author's vigocli compares the texts itself.
  const texts = request.dryRun && request.sent === undefined ? changedTextsInSlices(live, policy, previewBounds) : null;
  const survey = plan && surveyOf(room, plan, policy, answers, world);
  const skipsWaves = policy.plan === undefined && request.staging !== "now" && request.rollback === undefined;
  const rollout = skipsWaves ? world.rollout : null;
  return (function* () {
    yield* allChangesInSlices(live, policy);
    const undone = loss && fleets ? (yield* aheadOf(fleets, policy)).changing : [];
    return {
      difference: { ...policyDifference(live, policy), ...(fields && (yield* fields)), ...(unable && (yield* unable)) },
      texts: texts === null ? [] : yield* texts,
      survey: survey && (yield* survey),
      carried: rollout && live ? yield* carriedChanges(rollout.base?.policy ?? null, live, policy) : [],
      undone,
    };
  })();
}

function* fleetFields(
  policy: Policy,
  { rollback }: PublishRequest,
  wanted: Readonly<Record<Exclude<keyof FleetFields, "unable">, boolean>>,
  fleets: Fleets,
  checkinMs: number,
): Sliced<FleetFields> {
  const counted = yield* machinesOf(fleets);
  const { plan } = policy;
  return {
    ...(wanted.leaving && (yield* leavingReport(counted, policy, rollback !== undefined))),
    ...(wanted.unmatched && (yield* unmatchedReport(counted, policy))),
    ...(wanted.planFit && plan && { planFit: yield* planFit(plan, checkinMs, counted.hostnames) }),
    ...(wanted.machines && { machines: yield* machinesReport(counted, policy) }),
  };
}
