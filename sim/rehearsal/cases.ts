/**
 * The cases of a rehearsal, each a scenario of its own: the steps of a spanner, then the policy that is live, and then
 * the new version with its plan. That version is good or does harm, and one bolt may be cut off with its machines.
 */
import { dirname, resolve } from "node:path";
import { Document, visit } from "yaml";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { micros, ofMs, toMs } from "../../src/core/kernel/time.ts";
import { bakeOf, defaultPlan, type Plan } from "../../src/core/policy/plan.ts";
import { endOf } from "../scenario/bounds.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { boltNames } from "../scenario/load.ts";
import type { HarmKind } from "../world/harms.ts";
import { staleIntervals } from "../world/calm.ts";

/** Whether a bolt is cut off long before the publish, or just after it has got the version. */
export const cutMoments = ["before", "during"] as const;

export interface Cut {
  readonly bolt: string;
  readonly when: (typeof cutMoments)[number];
}

export interface Case {
  readonly version: "good" | HarmKind;
  readonly cut: Cut | null;
}

/** What all cases of a rehearsal share. It is plain data, for threads. */
export interface Stage {
  /** The spanner's scenario: its absolute path, what is written there, and what was loaded from it. */
  readonly file: string;
  readonly written: { readonly steps: readonly object[] };
  readonly spanner: Scenario;
  /** Absolute paths of folders. Without `base`, machines begin with the sample policy. */
  readonly stacks: string;
  readonly base: string | undefined;
  /** Null if the folder has none. */
  readonly plan: Plan | null;
  /** The delay of a harm, and the pattern of the machines that it strikes. */
  readonly afterUs: number;
  readonly envoys: string;
  readonly seed: number;
}

/** The moments of a case, µs. */
export interface Timing {
  readonly baseUs: number;
  readonly publishUs: number;
  /** A rollout in which nothing has happened for so long goes no further by itself. */
  readonly stuckUs: number;
}

const minuteUs = 60_000_000;
/** The time in which a version reaches all bolts. */
const spreadUs = 5_000_000;

export function casesOf(harms: readonly HarmKind[], bolts: readonly string[], moments: readonly Cut["when"][]): Case[] {
  const cuts = [null, ...bolts.flatMap((bolt) => moments.map((when) => ({ bolt, when })))];
  return cuts.flatMap((cut) => (["good", ...harms] as const).map((version) => ({ version, cut })));
}

/** Also the name of its file. */
export function caseName({ version, cut }: Case): string {
  return cut === null ? version : `${version}-without-${cut.bolt}-${cut.when}`;
}

export function timingOf({ spanner, plan, afterUs }: Stage): Timing {
  const { checkin, each } = spanner.bolts;
  const staleUs = Math.max(
    ...[spanner.bolts, ...Object.values(each)].flatMap((one) => [
      staleIntervals * (one.tier1 ?? 0),
      one.stale_after ?? 0,
    ]),
  );
  const baseUs = endOf(spanner) - spanner.settle + minuteUs;
  const played = plan ?? defaultPlan;
  const bakeUs = ofMs(Math.max(...played.waves.map((_, wave) => bakeOf(played, wave, toMs(checkin)))));
  return {
    baseUs,
    publishUs: baseUs + settledUs(spanner) + staleUs + minuteUs,
    stuckUs: 2 * bakeUs + 6 * checkin + afterUs + staleUs,
  };
}

/** The time in which every machine has applied and reported a version that was published at once. */
function settledUs({ bolts }: Scenario): number {
  return 2 * bolts.checkin + minuteUs;
}

/** The first bolt that is not cut off. */
export function publisherOf({ spanner }: Stage, { cut }: Case): string {
  return boltNames(spanner).find((name) => name !== cut?.bolt) ?? "b1";
}

/** What is known of a case once it has been played. */
export interface Ending {
  readonly settleUs: number;
  readonly expect: readonly object[];
  /** How the file of the case names the folder with this absolute path. */
  readonly pathOf: (folder: string) => string;
}

/** The scenario of a case as YAML. */
export function caseText(stage: Stage, one: Case, { settleUs, expect, pathOf }: Ending): string {
  const { written, spanner, base, afterUs, envoys, seed } = stage;
  const { version, cut } = one;
  const { baseUs, publishUs } = timingOf(stage);
  const time = (us: number): string => durationText(micros(us));
  const on = publisherOf(stage, one);
  const cutUs = cut?.when === "before" ? baseUs + settledUs(spanner) : publishUs + spreadUs;
  const harm = version === "good" ? undefined : { does: version, after: time(afterUs), envoys };
  const live = base === undefined ? { says: "before" } : { stacks: pathOf(base), now: true };
  const staged = stage.plan === null || undefined;
  const steps = [
    ...written.steps.map((step) =>
      "stacks" in step && "do" in step && step.do === "publish"
        ? { ...step, stacks: pathOf(resolve(dirname(stage.file), spanner.stacks_in ?? ".", String(step.stacks))) }
        : step,
    ),
    { at: time(baseUs), do: "publish", on, ...live },
    {
      at: time(publishUs),
      do: "publish",
      on,
      stacks: pathOf(stage.stacks),
      staged,
      harm,
      ...(cut?.when === "before" && { despite: "BOLT_CUT_OFF" }),
    },
    ...(cut === null ? [] : [{ at: time(cutUs), fault: "isolate", bolts: cut.bolt }]),
  ];
  const name = `rehearsal: ${caseName(one)}`.slice(0, 100);
  const content = {
    ...written,
    name,
    about: undefined,
    stacks_in: undefined,
    seed,
    steps,
    expect,
    settle: time(settleUs),
  };
  const document = new Document(content, { aliasDuplicateObjects: false });
  // Each step has a line of its own, as in files written by hand.
  visit(document, { Map: (_key, node, path) => void (node.flow = path.length > 1) });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
