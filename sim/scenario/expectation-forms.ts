/**
 * The expectations of a scenario: a state, and the moments at which it has to hold.
 *
 *   always / never: at every check         within T after heal: T after the last fault, and at the end
 *   finally: at the end                    sometimes: at some check         at: at that moment
 *
 * `from` and `until` limit the checks of always, never and sometimes. A bound on a figure stands among them, and is
 * judged at the end.
 */
import { z } from "zod";
import { parseDuration } from "../../src/adapters/yaml/units.ts";
import type { Micros } from "../../src/core/kernel/time.ts";
import { allMarks } from "../../src/core/protocol/status.ts";
import { noteTexts } from "../../src/core/rooms/context.ts";
import { boundFields, withLimit, type Bound } from "../figures/bounds.ts";
import { copyStates } from "./observed.ts";
import { moment, name, names } from "./fields.ts";
import { loadStateForms } from "./load-forms.ts";
import { machineStateForms } from "./machine-state-forms.ts";

const on = name("The bolt whose view is checked.");
const bolt = name("The bolt.");

const mark = z.enum(allMarks);
const counter = z.enum(["envoys", "converged", "degraded", "failed", "noData", "changed", "diverged", "offline"]);

/** States of the whole spanner. */
export const spannerStates = [
  "all rosters equal",
  "everyone sees everyone fresh",
  "every link is up",
  "no alarm anywhere",
  "nothing contested",
  "nothing undone",
  "nothing pending",
  "every envoy served",
  "one policy everywhere",
] as const;

export const stateForms = [
  z.strictObject({
    that: z
      .enum(spannerStates)
      .describe("A state of all members that are up. With several servers, it needs two such members."),
  }),
  z.strictObject({
    members: names("All members, in every member's view."),
    on: name("Only this member's view counts, as when there are several spanners.").optional(),
  }),
  z.strictObject({
    bolt,
    is: z
      .enum(["standalone", "unadmitted", "founding", "joining", "member", "orphaned", "leaving", "left", "removed"])
      .describe("The phase of the server."),
  }),
  z.strictObject({ bolt, up: z.boolean().describe("Whether its process runs.") }),
  z.strictObject({ bolt, joined: z.boolean().describe("Whether its last join admitted it.") }),
  z.strictObject({
    bolt,
    refused: z.array(z.string()).min(1).describe("Its last join was refused with one of these codes."),
  }),
  z.strictObject({
    answer: name("A step with this id."),
    is: z.array(z.string()).min(1).describe("Its answer is one of these words or refusal codes."),
    confirmed: z
      .boolean()
      .optional()
      .describe(
        "False: other bolts have not confirmed the order, or its version has a rival, so vigocli exits with 3.",
      ),
  }),
  z.strictObject({
    token: name("An invite."),
    admits: z
      .union([z.enum(["nobody", "one", "at most one"]), names("exactly these")])
      .describe("The keys that it has admitted, in all views together."),
  }),
  z.strictObject({
    on,
    sees: bolt,
    marked: z.array(mark).optional().describe("With all these marks."),
    not: z.array(mark).optional().describe("With none of these marks."),
    by: z.enum(["multicast", "stream", "relay", "none"]).optional().describe("How its heartbeats come."),
  }),
  z.strictObject({
    on,
    check: z.string().describe("A check of doctor, such as database, certificate or copy of b1."),
    is: z.enum(["ok", "warning", "failed"]).describe("Its worst result; a check that is not listed is ok."),
  }),
  z.strictObject({ on, isolated: z.boolean().describe("Whether it hears nobody.") }),
  z.strictObject({ on, multicast: z.enum(["works", "does not work"]) }),
  z.strictObject({ on, owner_of: z.string().describe("A hostname."), is: z.string().describe("A bolt, or nobody.") }),
  z.strictObject({ on, contested: z.boolean().describe("Whether some claim loses hostnames to an older one.") }),
  z.strictObject({ on, alarm: z.enum(["twin-rows", "fork", "many-rows"]).describe("An alarm it shows.") }),
  z.strictObject({ on, undone: z.boolean().describe("Whether it lists acknowledged statements as undone.") }),
  z.strictObject({ on, foreign: z.boolean().describe("Whether it heard another spanner of the same spanner_id.") }),
  z.strictObject({ on, evidence: z.boolean().describe("Whether it kept evidence of something odd.") }),
  z.strictObject({
    invite: name("An invite."),
    on,
    is: z.enum(["open", "spent", "revoked", "expired", "void"]).describe("Its state there."),
  }),
  z.strictObject({
    envoy: z.string().describe("A hostname."),
    served_by: name("The bolt whose record is the placement that the agent holds, or nobody."),
  }),
  z.strictObject({
    envoy: z.string().describe("A hostname."),
    refused: z.array(z.string()).min(1).describe("Its last answer was a refusal with one of these codes."),
  }),
  z.strictObject({
    on,
    busiest_second: z.number().int().min(0).describe("The most check-ins that it may have served in one second."),
    since: moment.prefault("0s").describe("Earlier seconds do not count."),
  }),
  z.strictObject({
    on,
    holds_of: name("Another bolt."),
    envoys: z.number().int().min(0).describe("How many of the other bolt's envoys it knows of."),
  }),
  z.strictObject({
    on,
    rows_of: name("A bolt."),
    at_most: z.number().int().min(0).describe("The most rows by that bolt that it may hold."),
  }),
  z.strictObject({
    envoy: z.string().describe("A hostname."),
    status: z.enum(["no-data", "converged", "degraded", "failed"]).optional().describe("Its last outcome."),
    drift: z.enum(["none", "changed", "diverged"]).optional().describe("The drift that its last runs show."),
    offline: z.boolean().optional().describe("Whether it has been silent for too long."),
    runs: z.number().int().min(0).max(100).optional().describe("How many runs of it are on its bolt's disk."),
  }),
  z.strictObject({
    on,
    counts: z
      .partialRecord(counter, z.number().int().min(0))
      .describe("Its counters of its own envoys; counters that are not named may have any value."),
  }),
  z.strictObject({
    on,
    copy_of: name("Its primary."),
    is: z.enum(copyStates).describe("The state of its copy of the primary; current is at most a second behind."),
  }),
  z.strictObject({ on, serves: z.number().int().min(0).describe("How many envoys it counts as its own.") }),
  z.strictObject({ on, counted: z.number().int().min(0).describe("How many envoys count against its license.") }),
  z.strictObject({
    on,
    license: z.enum(["within", "warning", "grace", "blocked"]).describe("The stage of its license."),
  }),
  z.strictObject({ on, gives: z.string().describe("The stacks or says of the policy that its agents get, or none.") }),
  z.strictObject({
    envoy: z.string().describe("A hostname."),
    applied: z.string().describe("The text of the sample policy that is on the machine, or none."),
  }),
  z.strictObject({
    on,
    rivals: z.number().int().min(0).describe("How many versions its check policy conflict warns of."),
  }),
  z.strictObject({
    on,
    machines_ahead: z.number().int().min(0).describe("How many of its machines keep a later version than it serves."),
  }),
  z.strictObject({
    on,
    rollout: z
      .enum(["none", "running", "halted", "finished", "aborted", "superseded"])
      .describe("The state of the newest rollout, as `rollout status` has it."),
    wave: z.int().min(1).optional().describe("The first wave that has not passed, or the last one."),
  }),
  ...loadStateForms,
  z.strictObject({ noted: z.enum(noteTexts).describe("A note that some bolt has logged.") }),
  ...machineStateForms,
] as const;

export const stateSchema = z.union(stateForms);
export type State = z.infer<typeof stateSchema>;

/** `30s after heal`, counted from the end of the last fault. */
const afterHeal: z.ZodType<Micros, string> = z.string().transform((text, context) => {
  const parsed = parseDuration(/^(\S+) after heal$/u.exec(text)?.[1] ?? "");
  if (parsed !== undefined) return parsed;
  context.addIssue({
    code: "custom",
    message: "This is a duration and the words `after heal`, such as 30s after heal.",
  });
  return z.NEVER;
});

const period = {
  from: moment.optional().describe("Earlier checks do not count."),
  until: moment.optional().describe("Later checks do not count."),
};

const lasting = {
  despite_faults: z.boolean().optional().describe("It also has to hold when `vigosim fuzz FILE` adds random faults."),
};

/** The moments at which a state has to hold. */
export const expectationForms = [
  z.strictObject({ always: stateSchema, ...period, ...lasting }),
  z.strictObject({ never: stateSchema, ...period, ...lasting }),
  z.strictObject({ sometimes: stateSchema, ...period, ...lasting }),
  z.strictObject({ finally: stateSchema, ...lasting }),
  z.strictObject({ at: moment, expect: stateSchema, ...lasting }),
  z.strictObject({ within: afterHeal, expect: stateSchema, ...lasting }),
] as const;

export const expectationSchema = z.union([
  ...expectationForms,
  z.strictObject({ ...boundFields, ...lasting }).transform(withLimit),
]);
export type Expectation = z.infer<typeof expectationSchema>;
export type StateExpectation = Exclude<Expectation, Bound>;
