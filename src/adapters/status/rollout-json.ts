/** The JSON of a rollout: as a publish foresees it, in a bolt's status, and in full. Waves are numbered from 1. */
import { z } from "zod";
import { canaryStates, missingReasons } from "../../core/protocol/rollouts.ts";
import { troubles } from "../../core/roster/rollout-rows.ts";
import { strings, type Json } from "./json.ts";

const plannedWave = {
  selects: z.discriminatedUnion("type", [
    z.object({ type: z.literal("canaries"), count: z.number().describe("For each crate or value that changes.") }),
    z.object({ type: z.literal("match"), patterns: strings }),
    z.object({ type: z.literal("share"), basisPoints: z.number().describe("10,000 are all machines.") }),
    z.object({ type: z.literal("rest") }),
  ]),
  bakeMs: z.number(),
  machines: z.number().describe("Those in it that the version changes, as counted at the publish."),
  tolerated: z.number().describe("How many of them may fail without a halt."),
};

const base = z.number().nullable().describe("The version that machines keep until their wave; null before the first.");
const leftOut = strings.describe(
  "The bolts that have been away since the publish, or have been skipped. Their machines go with the last wave.",
);
const paused = z.number().exactOptional().describe("Frozen or held; left out without any.");

export const rolloutPreviewSchema = z
  .object({
    base,
    lacksBase: z
      .boolean()
      .exactOptional()
      .describe("Set if this server lacks the version `base` or a file of it, and so would refuse an abort."),
    hasBudgets: z.boolean().describe("False for a strict plan."),
    afterHalt: z
      .object({
        version: z.number().describe("The newest halted version since `base`."),
        machines: z.number().describe("The machines named in halts that get this version before all others."),
        hostnames: strings.describe("The first ten."),
      })
      .exactOptional()
      .describe("Set if a version since `base` has a halt that was not resumed."),
    waves: z.array(
      z.object({
        ...plannedWave,
        hostnames: strings.describe("The first ten."),
        off: z.number(),
        failing: z.number(),
        paused,
      }),
    ),
    canaries: z.array(z.object({ hostname: z.string(), changes: strings.describe("The first that it stands for.") })),
    irreversible: z
      .object({ resources: strings, count: z.number() })
      .describe("The changed resources that no guard or abort can take back: the first ten, and their number."),
    unwitnessed: strings.describe(
      "The first changes that no canary has, because no machine that can be judged gets them.",
    ),
    unchanged: z.number().describe("The machines that the version does not change."),
    leftOut,
  })
  .meta({ id: "RolloutPreview", description: "What a publish in waves will do, or has begun." });
export type RolloutPreviewJson = Json<typeof rolloutPreviewSchema>;

const haltSchema = z
  .object({
    why: z.enum([...troubles, "order"]),
    bolt: z.string(),
    by: z.string().exactOptional().describe("In the status of a rollout: who ordered it, if a journal says so."),
    wallMs: z.number(),
    wave: z.number(),
    hostnames: strings.describe("The first ten; none for an order."),
    machines: z.number(),
    detail: z.string().describe("The first failure of the first machine, or the operator's reason; may be empty."),
  })
  .meta({ id: "Halt" });
export type HaltJson = Json<typeof haltSchema>;

const brief = {
  version: z.number(),
  isWithdrawn: z.literal(true).exactOptional().describe("It had finished, and a rollback has withdrawn its version."),
  base,
  lacksBase: z
    .boolean()
    .exactOptional()
    .describe("Set while this server lacks the version `base` or a file of it, and so refuses an abort."),
  isFetchingBase: z
    .boolean()
    .exactOptional()
    .describe("Set beside `lacksBase` until a fetch has failed. From then on, the history has `baseLack`."),
  state: z
    .enum(["running", "halted", "finished", "aborted", "superseded"])
    .describe("`superseded`: a later version came before it had finished. `aborted`: that version is a rollback."),
  wave: z.number().describe("The first wave that has not passed, or the last one."),
  waveCount: z.number(),
  startedMs: z.number(),
  halts: z.array(haltSchema).describe("The first twenty that stand, oldest first."),
  heldBy: strings.describe(
    "The first bolts that have to pass the wave, and cannot be reached or do not report this version.",
  ),
  isCutOff: z
    .boolean()
    .exactOptional()
    .describe("Set while this bolt would refuse a skip or a staged publish with BOLT_CUT_OFF."),
  unfitCanaries: strings.describe("Canaries that cannot test the version. A new publish chooses others."),
  frozenBy: strings.exactOptional().describe("The freezes that came after the publish, while it waits for them."),
  frozenOn: strings
    .exactOptional()
    .describe("Up to ten other bolts on which a freeze holds the rollout. That freeze need not be in frozenBy."),
  disputedOn: strings.exactOptional().describe("Up to ten bolts whose machines hold it by keeping a rival version."),
  ignoredOn: strings
    .exactOptional()
    .describe(
      "Up to ten other bolts that hold the rollout because their policy.accept makes them ignore a skip or the end of a halt.",
    ),
  blockedOn: strings
    .exactOptional()
    .describe("Up to ten bolts that hold the rollout because they cannot write, or lack a file."),
  fetchingOn: strings
    .exactOptional()
    .describe(
      "Up to ten bolts that it waits for while they or their machines fetch source files. That needs no action.",
    ),
  overdue: strings
    .exactOptional()
    .describe("The first machines whose run of it does not end or is not reported, or whose retry is late."),
  pause: z
    .object({
      why: z
        .enum(["failed", "silent", "hurt"])
        .describe(
          "Too many machines have failed lately or are silent, or those that an earlier version hurt go first.",
        ),
      machines: z.number().describe("The number of those machines at all bolts."),
      hostnames: strings.describe("The first ten of the answering bolt."),
      isForLosses: z
        .boolean()
        .exactOptional()
        .describe(
          "Set beside `silent` if they are ephemeral, at any bolt, and others of their roles have to bake first.",
        ),
    })
    .exactOptional()
    .describe("Set while a running rollout gives no further machine the version. It goes on or halts by itself."),
};

export const rolloutBriefSchema = z.object(brief).meta({ id: "RolloutBrief" });
export type RolloutBriefJson = Json<typeof rolloutBriefSchema>;

const waveSchema = z
  .object({
    ...plannedWave,
    given: z.number().describe("The machines that were given the version."),
    applied: z.number().describe("Those that have run it."),
    healthy: z.number().describe("Those that were heard healthy after the bake."),
    failed: z.number().describe("Includes those whose failure is too recent to halt the rollout, or has just passed."),
    silent: z.number().describe("Includes those within the budget for silence."),
    off: z.number().describe("Left out: offline before they were given it."),
    failingBefore: z
      .number()
      .describe("Left out: they failed before, and their bolt does not know in which resources."),
    paused,
    state: z.enum(["not begun", "running", "halted", "passed"]),
    passedMs: z.number().nullable(),
  })
  .meta({ id: "Wave" });
export type WaveJson = Json<typeof waveSchema>;

export const commitSchema = z.string().exactOptional().describe("The git commit that the version was published from.");

export const rolloutSchema = z
  .object({
    ...brief,
    row: z.string().nullable().describe("Null on a standalone server."),
    baseRow: z.string().exactOptional().describe("The row of the base while the rollout is under way, if it has one."),
    comment: z.string(),
    commit: commitSchema,
    bolt: z.string().describe("The bolt that published it."),
    by: z.string().nullable().exactOptional().describe("The person who did; null if no journal that can be read says."),
    waves: z.array(waveSchema).describe("Empty once a later version is served."),
    canaries: z.array(z.object({ hostname: z.string(), state: z.enum(canaryStates) })),
    waitingFor: strings.describe("The bolts that have yet to pass the wave."),
    leftOut,
    returned: strings
      .exactOptional()
      .describe("The bolts that were away at the publish and are awaited again. Their machines go with the last wave."),
    keeping: z.number().describe("The machines that it changes, and that have not been given it."),
    takenBack: strings
      .exactOptional()
      .describe("Those named in `halts` that have taken the version back by themselves."),
    substitutes: z
      .array(z.object({ lost: z.string(), substitute: z.string() }))
      .exactOptional()
      .describe(
        "The first ephemeral machines whose place another has taken. `canaries` has the substitute of a canary.",
      ),
    went: z.number().exactOptional().describe("The ephemeral machines that have gone while they had the version."),
    withoutFirstBoot: strings
      .exactOptional()
      .describe("The first ten roles of ephemeral machines in which the version has set up no new machine."),
    checkinMs: z.number().describe("The check-in interval of the answering bolt."),
    expectedEndMs: z
      .number()
      .exactOptional()
      .describe(
        "When it will finish if nothing goes wrong. Left out while it is halted, held, or paused for failures or silence.",
      ),
    missing: z
      .object({
        machines: z.number(),
        first: z
          .array(z.object({ hostname: z.string(), why: z.enum(missingReasons) }))
          .describe("The first ten for each reason."),
      })
      .exactOptional()
      .describe("The machines that it changes, and that lacked it or were not known to be well on it at the finish."),
    unlistedOn: strings
      .exactOptional()
      .describe("The bolts whose machines `missing` does not cover: they do not answer, or missed the rollout."),
  })
  .meta({ id: "Rollout", description: "How far a version has got on its way through the waves." });
export type RolloutJson = Json<typeof rolloutSchema>;
