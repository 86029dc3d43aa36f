/**
 * Decides whether a publish goes out in waves, and if so drafts its STAGE row and the preview of its waves. Canaries are
 * chosen here, once for the whole spanner: one for each bolt would strike every region's only database at once.
 */
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import { isFailing } from "../../../fleet-model/run.ts";
import { firstTexts } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import { toMs } from "../../../kernel/time.ts";
import { eachInSlices, sliceEnds, type Sliced } from "../../../kernel/slices.ts";
import { addCandidate, ChangeGroups, chooseCanaries, type Canaries } from "../../../policy/canaries.ts";
import { allChanges } from "../../../policy/difference.ts";
import { irreversibleChanges } from "../../../policy/irreversible.ts";
import { LivePolicy } from "../../../policy/live.ts";
import { bakeOf, sharePlace, toleratedIn, waveFinder, wholeShare, type Plan } from "../../../policy/plan.ts";
import type { Policy } from "../../../policy/policy.ts";
import type { FileSource } from "../../../policy/resource.ts";
import type { LeftBehind, PublishOptions } from "../../../protocol/policy.ts";
import type { AfterHalt, RolloutPreview } from "../../../protocol/rollouts.ts";
import { nameOf } from "../../../roster/names.ts";
import { rolloutRowLimits, shortKey, type Stage } from "../../../roster/rollout-rows.ts";
import type { PausesView } from "../../../protocol/pauses.ts";
import { isVacant } from "../../who-counts.ts";
import type { PolicyWorld } from "../world.ts";
import { lastDeparted } from "../../spanner/gone-bolts.ts";
import { isDone } from "../rollout-acts.ts";
import { nextBase } from "./base.ts";
import { baseLackOf } from "./base-lack.ts";
import { canaryRank, earlierRollouts, type EarlierRollouts } from "./canary-ranks.ts";
import { rollbackTarget } from "./history.ts";
import { listedHistory } from "./past-versions.ts";
import * as refusals from "./refusals.ts";
import type { Census, PolicyRoom, PublishRequest, Survey } from "./state.ts";
import { invariant } from "../../../kernel/assert.ts";
import { listedBy } from "./census.ts";

/** The hostnames that a preview shows of each wave. */
const namedMax = 10;

/** The version that this bolt gives to machines outside a rollout's waves. */
function servedBase({ rollout, policy }: PolicyWorld): LivePolicy | null {
  return rollout === null ? policy : rollout.base;
}

/** The content of the base of a rollout that began now. Without it, every machine counts as changed, as in the rollout. */
export function surveyedBase(room: PolicyRoom, world: PolicyWorld): LivePolicy | null {
  const tree = nextBase(room, world)?.tree;
  return [world.rollout?.base, world.policy].find((one) => one?.digest === tree) ?? null;
}

/** The plan that a publish follows; null if it is immediate. Going back does not repeat the gates (WV-113). */
export function planOf(
  room: PolicyRoom,
  policy: Policy,
  tree: string,
  request: PublishRequest,
  world: PolicyWorld,
): Plan | null {
  if (policy.plan === undefined || request.staging === "now") return null;
  const { rollback } = request;
  const target = rollbackTarget(listedHistory(room, world), rollback?.to, tree);
  if (rollback !== undefined && (target === undefined || isDone(target, world))) return null;
  const base = servedBase(world);
  return base !== null && allChanges(base.policy, policy).length === 0 ? null : policy.plan;
}

/** Whether publishing the live bytes makes a new version: on request, to skip its plan, or to get past what holds it. */
export function isRestaged({ staging, again }: PublishOptions, world: PolicyWorld): boolean {
  return again === true || (world.rollout !== null && (staging === "now" || world.isRolloutStuck()));
}

export interface Staging {
  readonly stage: Stage;
  readonly preview: RolloutPreview;
}

/** What the other bolts have answered. `takers` can read the policy, and accept this bolt. */
export interface Answers {
  readonly census: Census | undefined;
  readonly takers: readonly BoltId[];
  readonly behind: LeftBehind | null;
}

/** The policy that is to go in waves. */
interface Drafted {
  readonly tree: string;
  readonly files: readonly FileSource[];
}

/** A machine that the policy changes, with the wave that it has unless it is a canary. */
type Changed = Pick<FleetRow, "hostname" | "status" | "reachability"> & {
  readonly wave: number;
  readonly isPaused: boolean;
};

export function draftStaging(
  room: PolicyRoom,
  survey: Survey,
  { tree, files }: Drafted,
  answers: Answers,
  world: PolicyWorld,
): Outcome<Staging> {
  if (world.rollout?.staged.isLoading === true) return refused(refusals.publishingBusy);
  const { members } = world.roster.view();
  const takers = new Set([world.self, ...answers.takers]);
  const leftOut = members.filter(({ id }) => !takers.has(id)).map(({ id }) => id);
  const { changed, paused, unchanged, canaries, waves, irreversible, hasBudgets, afterHalt } = survey;
  const names = canaries.chosen.map(({ hostname }) => hostname);
  if (changed > 0 && paused === changed) return refused(refusals.allPaused);
  if (names.length === 0 && canaries.unwitnessed.length > 0) return refused(refusals.noCanary(changed));
  const base = nextBase(room, world);
  // The publish stores its own policy and files, which may be what the base lacks.
  const supplied = new Set(files.map(({ digest }) => digest));
  const lacksBase = base?.tree !== tree && baseLackOf(room, base, world, supplied) !== null;
  const frozen = world
    .pauses()
    .freezes()
    .slice(0, rolloutRowLimits.frozen)
    .map(({ id }) => id);
  const stage: Stage = {
    kind: "stage",
    tree,
    base: base && { version: base.version, tree: base.tree },
    canaries: names,
    leftOut: [...leftOut, ...lastDeparted(world)].map(shortKey),
    sizes: waves.map(({ machines }) => machines),
    halt: null,
    ...(frozen.length > 0 && { frozen }),
  };
  const preview: RolloutPreview = {
    base: base?.version ?? null,
    ...(lacksBase && { lacksBase }),
    hasBudgets,
    ...(afterHalt && { afterHalt }),
    waves,
    canaries: canaries.chosen,
    unwitnessed: canaries.unwitnessed,
    irreversible,
    unchanged,
    leftOut: leftOut.flatMap((id) => (isVacant(id, world) ? [] : nameOf(world, id))).toSorted(),
  };
  return done({ stage, preview });
}

/** What a survey reads of the world. Nothing in it changes. */
interface Surveyed {
  readonly base: LivePolicy | null;
  /** The rows of each bolt, in parts. */
  readonly bolts: readonly {
    /** It can read the policy and accepts this bolt, so it will give the version to its machines. */
    readonly isTaker: boolean;
    readonly parts: readonly (readonly FleetRow[])[];
  }[];
  readonly earlier: EarlierRollouts;
  /** The hostnames whose agents cannot read the policy. */
  readonly tooOld: ReadonlySet<string>;
  readonly pauses: Pick<PausesView, "isPaused">;
  readonly checkinMs: number;
}

/** Takes a snapshot of the world now, and returns the work. */
export function surveyOf(
  room: PolicyRoom,
  plan: Plan,
  policy: Policy,
  { census, takers, behind }: Answers,
  world: PolicyWorld,
): Sliced<Survey> {
  return survey(plan, policy, {
    base: surveyedBase(room, world),
    bolts: listedBy(census, world).map(({ bolt: id, tree }) => ({
      isTaker: id === world.self || takers.includes(id),
      parts: tree?.chunks.map(({ rows }) => rows) ?? [],
    })),
    earlier: earlierRollouts(room, world),
    tooOld: new Set(behind?.machines),
    pauses: world.pauses(),
    checkinMs: toMs(world.config.checkinUs),
  });
}

/**
 * Sorts the machines of all bolts into waves, and chooses the canaries. Each row counts once, in `unchanged` or
 * in `changed`. `halters` and the canaries are among `changed`, and every canary counts in `waves[0]`.
 */
export function* survey(
  plan: Plan,
  policy: Policy,
  { base, bolts, earlier, tooOld, pauses, checkinMs }: Surveyed,
): Sliced<Survey> {
  const firstWave = plan.waves[0]?.machines;
  const groups = new ChangeGroups(base, new LivePolicy(policy, 0, ""));
  // The canaries are not known yet. `wavesOf` moves them out of the waves that they get here.
  const waveOf = waveFinder(plan, []);
  const changed: Changed[] = [];
  const halters: Changed[] = [];
  const isSliceEnd = sliceEnds();
  let unchanged = 0;
  for (const { isTaker, parts } of bolts) {
    for (const row of parts.flat()) {
      const { envoy, hostname, status, reachability } = row;
      const { compared } = groups;
      const group = groups.groupOf(hostname);
      // If `groups.compared` has risen, `groupOf` has built catalogs, which is work enough for one slice.
      if (isSliceEnd() || groups.compared > compared) yield;
      if (group === null) {
        unchanged++;
        continue;
      }
      const place = sharePlace(hostname);
      const wave = waveOf(hostname, place);
      const isPaused = pauses.isPaused(row);
      const machine = { hostname, status, reachability, wave, isPaused };
      changed.push(machine);
      // Such a machine counts in its wave, but would not run the version now. As a canary it would stall the rollout.
      if (reachability !== "online" || isPaused || !isTaker || tooOld.has(hostname)) continue;
      if (earlier.halters.has(envoy)) halters.push(machine);
      const rank = canaryRank(row, wave, earlier);
      // `place < wholeShare`, so it only breaks ties within a `rank`, and does so alike for every version.
      if (firstWave?.type === "canaries" && rank !== null)
        addCandidate(group, { hostname, rank: rank * wholeShare + place }, firstWave.count);
    }
  }
  const canaries =
    firstWave?.type === "canaries"
      ? yield* chooseCanaries(groups.groups, firstWave.count, rolloutRowLimits.namesBytes)
      : { chosen: [], unwitnessed: [] };
  const waves = yield* wavesOf(plan, canaries, changed, checkinMs);
  invariant(canaries.chosen.length <= (waves[0]?.machines ?? 0), "a canary is not counted in the first wave");
  const resources = yield* irreversibleChanges(base?.policy ?? null, policy, groups.origins);
  const irreversible = { resources: resources.slice(0, namedMax), count: resources.length };
  const paused = changed.filter(({ isPaused }) => isPaused).length;
  const hasBudgets = plan.tolerate.hasBudgets === true;
  const afterHalt = earlier.halted === null ? null : { version: earlier.halted, ...goingFirst(halters, canaries) };
  return { canaries, waves, irreversible, hasBudgets, afterHalt, changed: changed.length, paused, unchanged };
}

/** Of the machines that have halted a version, one that has recovered waits for its own wave (rollouts/hurt.ts). */
function goingFirst(halters: readonly Changed[], { chosen }: Canaries): Omit<AfterHalt, "version"> {
  const named = new Set(chosen.map(({ hostname }) => hostname));
  const hostnames = halters
    .filter(({ hostname, wave, status }) => wave === 0 || named.has(hostname) || isFailing(status))
    .map(({ hostname }) => hostname);
  return { machines: hostnames.length, hostnames: firstTexts(hostnames, namedMax) };
}

function* wavesOf(
  plan: Plan,
  { chosen }: Canaries,
  changed: readonly Changed[],
  checkinMs: number,
): Sliced<RolloutPreview["waves"]> {
  const named = new Set(chosen.map(({ hostname }) => hostname));
  const members = plan.waves.map((): Changed[] => []);
  yield* eachInSlices(changed, (machine) => members[named.has(machine.hostname) ? 0 : machine.wave]?.push(machine));
  const waves: RolloutPreview["waves"][number][] = [];
  for (const [at, { machines: selects }] of plan.waves.entries()) {
    yield;
    const own = members[at] ?? [];
    const online = own.filter(({ reachability }) => reachability === "online");
    const paused = online.filter(({ isPaused }) => isPaused).length;
    waves.push({
      selects,
      bakeMs: bakeOf(plan, at, checkinMs),
      machines: own.length,
      tolerated: toleratedIn(plan, at, own.length),
      hostnames: firstTexts(
        own.map(({ hostname }) => hostname),
        namedMax,
      ),
      off: own.length - online.length,
      failing: online.filter(({ status, isPaused }) => isFailing(status) && !isPaused).length,
      ...(paused > 0 && { paused }),
    });
  }
  return waves;
}
