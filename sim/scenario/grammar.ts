/**
 * The schema of scenario files: bolts, steps and faults, expectations. `load.ts` then checks that every name is
 * defined.
 */
import { z } from "zod";
import { size } from "../../src/adapters/yaml/amounts.ts";
import { tinyLimits } from "../../src/core/protocol/tiny-limits.ts";
import { releaseField } from "../world/release-names.ts";
import { expectationSchema } from "./expectation-forms.ts";
import { faultSchema } from "./fault-forms.ts";
import { costs, habitFields, speed } from "./load-forms.ts";
import { network } from "./network-forms.ts";
import type { Folders } from "./publish.ts";
import { stepSchema } from "./steps.ts";
import { name, names, signedSpan, span, syncMode } from "./fields.ts";
import { keepLimits } from "../../src/core/protocol/kept-versions.ts";
import { schemaWithBoltLists } from "./bolt-lists.ts";

const release = releaseField.optional().describe("The release that it begins with; the current build unless given.");

const settings = {
  patterns: z
    .union([z.string(), z.array(z.string()).max(64)])
    .transform((given) => [given].flat())
    .describe("Hostname patterns; {name} stands for the bolt's name."),
  tier1: span("200ms", "1h").describe("Interval of heartbeats."),
  tier2: span("200ms", "24h").describe("Interval of audits."),
  stale_after: span("500ms", "24h").describe("Age at which a bolt counts as stale."),
  checkin: span("200ms", "24h").describe("How often agents are told to check in."),
  keep: z.int().min(keepLimits.usual).max(keepLimits.most).describe("As policy.keep in server.yaml."),
  multicast: z.boolean().describe("Whether it uses multicast at all."),
  spanner_id: z.string().min(1).max(64).describe("As in server.yaml."),
  license_mode: z.enum(["local", "aggregate"]).describe("Whether own envoys count against the license, or all."),
  nodes: z.number().int().min(1).max(10_000_000).describe("How many envoys its license allows."),
  license_ends: span("1s", "36500d").describe("When its license ends, counted from the beginning."),
};

const peers = z.strictObject({
  standby: name("The bolt that keeps a copy of this one's database.").optional(),
  standby_of: z
    .array(name("a bolt"))
    .max(64)
    .optional()
    .describe("The primaries whose copies it keeps; all that name it as standby unless given."),
  sync: syncMode.default("none"),
  journal: size().prefault("64MiB").describe("How much is kept for a standby that is away."),
});

const file = z.string().min(1).max(4_096).optional();

const own = z.strictObject({
  config: file.describe("A real server.yaml, from which it takes the settings that the scenario does not give."),
  patterns: settings.patterns.optional(),
  take_rest: z.boolean().optional().describe("Whether it also takes the hostnames that no pattern matches."),
  tier1: settings.tier1.optional(),
  tier2: settings.tier2.optional(),
  stale_after: settings.stale_after.optional(),
  multicast: settings.multicast.optional(),
  spanner_id: settings.spanner_id.optional(),
  license_mode: settings.license_mode.optional(),
  nodes: settings.nodes.optional(),
  license_ends: settings.license_ends.optional(),
  accept: z.array(z.string().max(63)).max(64).optional().describe("As policy.accept in server.yaml, by names."),
  keep: settings.keep.optional(),
  standalone: z.boolean().default(false).describe("Starts as a standalone server; see grow."),
  peers: peers.optional().describe("As in server.yaml: standby, standby_of, sync and journal."),
  segment: name("The multicast segment it is in.").optional(),
  clock: signedSpan.optional().describe("How far its wall clock is off at the beginning."),
  drift: z.number().int().min(-100_000).max(100_000).optional().describe("The drift of its clock, in ppm."),
  speed: speed.optional(),
  release,
  down: z.boolean().default(false).describe("Not started at the beginning."),
});

const bolts = z.strictObject({
  count: z.number().int().min(1).max(1_000).describe("Bolts b1, b2, ..."),
  also: names("The names of further servers.").optional(),
  patterns: settings.patterns.prefault("*.{name}.example.com"),
  tier1: settings.tier1.prefault("30s"),
  tier2: settings.tier2.prefault("5m"),
  stale_after: settings.stale_after.optional(),
  checkin: settings.checkin.prefault("5m"),
  forget_after: span("1s", "30d").optional().describe("How long a silent ephemeral machine is kept; 1h unless given."),
  keep: settings.keep.optional(),
  multicast: settings.multicast.default(true),
  spanner_id: settings.spanner_id.default("example"),
  license_mode: settings.license_mode.default("local"),
  nodes: settings.nodes.default(1_000_000),
  license_ends: settings.license_ends.prefault("3650d"),
  speed: speed.optional(),
  costs: costs.optional(),
  tiny: z
    .array(z.enum(tinyLimits))
    .optional()
    .describe("Internal limits that are made tiny, so that a small fleet fills pages and queues."),
  release,
  each: z.record(z.string(), own).default({}).describe("Settings of single bolts."),
});

const agents = z.strictObject({
  release,
  each: z
    .record(z.string().max(300), z.strictObject({ release }))
    .default({})
    .describe("Settings by patterns of hostnames; the first that matches counts."),
  ...habitFields,
});

/** An operator's step or a fault. */
export const eventSchema = z.union([stepSchema, faultSchema]);
export type ScenarioEvent = z.infer<typeof eventSchema>;
export type WithoutMoment<Event> = Event extends unknown ? Omit<Event, "at"> : never;

export const exerciseSteps = [
  "repair",
  "list",
  "enroll",
  "publish",
  "push",
  "drain",
  "away",
  "back",
  "remove",
  "doctor",
] as const;
export type ExerciseStep = (typeof exerciseSteps)[number];

export const scenarioSchema = z.strictObject({
  name: z.string().min(1).max(100).describe("A short title."),
  extends: file.describe("Another scenario file, to whose settings, steps and expectations this one adds."),
  about: z.string().max(2_000).optional().describe("Its purpose."),
  rules: z
    .array(z.string())
    .max(20)
    .default([])
    .describe("The rules of docs/contributing/rules.md without which it fails."),
  catches: name("For contributors: the planted bug with which it fails.").optional(),
  seed: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER).default(1).describe("Unless --seed is given."),
  stacks_in: file.describe("Where the folders of stacks that it publishes lie; beside its file unless given."),
  heap: size().optional().describe("Memory its run takes, when that is more than Node gives a process."),
  bytes: z.boolean().optional().describe("Always plays it as --bytes does, with every message encoded and decoded."),
  bolts,
  agents: agents.optional(),
  network: network.prefault({}),
  steps: z.array(eventSchema).max(10_000).describe("Steps and faults, in any order."),
  expect: z
    .array(expectationSchema)
    .max(1_000)
    .default([])
    .describe("States that have to hold, and bounds on figures."),
  allow_refusals: z
    .boolean()
    .optional()
    .describe("The run may pass although steps are refused or never happen, and without a judged end."),
  settle: span("0s", "30d").prefault("5m").describe("How long everything is left alone after the last step."),
  exercise: z
    .array(z.enum(exerciseSteps))
    .max(50)
    .optional()
    .describe("Steps that an operator takes in turn after the run has settled. Each has to work."),
  pile_up: z
    .boolean()
    .optional()
    .describe("It holds several disasters, so only what must survive those is judged, and the exercise if it can be."),
});

/** `loadScenario` adds the folders that its steps publish. They may hold secrets, so they are never written out. */
export type Scenario = z.infer<typeof scenarioSchema> & { readonly folders?: Folders };

/** For editors: `docs/schemas/scenario.schema.json` is written from it. */
export function scenarioJsonSchema(): object {
  const inheriting = scenarioSchema.extend({
    bolts: bolts.partial({ count: true }).optional(),
    steps: scenarioSchema.shape.steps.optional(),
  });
  const whole = { required: ["bolts", "steps"], properties: { bolts: { type: "object", required: ["count"] } } };
  return {
    ...schemaWithBoltLists(z.toJSONSchema(inheriting, { io: "input" })),
    anyOf: [whole, { required: ["extends"] }],
    title: "A scenario of Vigo Spanner",
  };
}
