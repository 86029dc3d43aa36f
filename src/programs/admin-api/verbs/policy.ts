/** The verbs that publish the fleet's policy from stacks/, show its versions, and fetch them back. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { z } from "zod";
import { refusalSchema, strings, type Json } from "../../../adapters/status/json.ts";
import { commitSchema, rolloutPreviewSchema } from "../../../adapters/status/rollout-json.ts";
import { aheadSchema, fetchingSchema, policySchema, rivalsSchema } from "../../../adapters/status/status-json.ts";
import { Bug } from "../../../core/kernel/assert.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { done, refused, type Outcome, type Refusal } from "../../../core/kernel/refusal.ts";
import type { Sliced } from "../../../core/kernel/slices.ts";
import { policyDigest } from "../../../core/policy/live.ts";
import { policyLimits } from "../../../core/policy/policy.ts";
import type { AdminRequest } from "../../../core/protocol/admin.ts";
import { authorNeeded, nothingPublished, versionNotHere, type DryRunTarget } from "../../../core/protocol/policy.ts";
import { overrides } from "../../../core/protocol/overrides.ts";
import { validInSlices } from "../../../core/rooms/policy/policy/policy-cache.ts";
import { versionUnreadable } from "../../../core/rooms/policy/policy/refusals.ts";
import { rowLimits } from "../../../core/roster/row.ts";
import { lineDiffs } from "../questions/line-diffs.ts";
import { findMachine } from "../questions/named-machine.ts";
import type { RequestTools, Warned } from "../server-parts.ts";
import { answer, serverVerb, verb } from "../verb.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import { bytesOfHex } from "../words.ts";
import { askedBolt, cursor, dryRun, noInput, unconfirmed } from "./fields.ts";
import { pausesBriefSchema } from "../../../adapters/status/pause-json.ts";
import { commitPattern, joinComment } from "../../../core/protocol/version-comment.ts";
import { keptPolicies } from "../../../core/rooms/policy/policy/history.ts";

const changeSchema = z
  .object({
    what: z.enum(["added", "removed", "changed"]),
    of: z.enum(["line", "crate", "resource", "file", "rendering", "plan"]),
    name: z.string().describe("A pattern, the name of a crate, `crate: resource`, or a path below stacks/."),
    isDefault: z
      .boolean()
      .exactOptional()
      .describe("Set for the plan that `staged` has supplied, which is in no file."),
    edition: z.literal([1, 2]).exactOptional().describe("Set for a crate that had the other edition before."),
  })
  .meta({ id: "Change", description: "One difference between two versions of the policy." });

const rollbackSchema = z.object({
  to: z.number().describe("The version that the rollback goes back to."),
  push: z.boolean().describe("Whether the machines that it changes are pushed."),
});

const setbacks = z.array(z.enum(["halted", "withdrawn"])).exactOptional();

const signaturesSchema = z.object({
  state: z
    .enum(["signed", "unsigned", "waiting", "closed", "beside", "foreign"])
    .describe(
      "`waiting`: a proposal. `closed`: a proposal that was published or overtaken. `beside`, `foreign`: signed under a list of authors that this bolt does not follow.",
    ),
  by: strings,
  missing: z.number().describe("How many more authors have to sign, at least."),
});

const listed = {
  row: z.string().nullable().describe("Null on a standalone server."),
  author: z.string().nullable(),
  authorName: z.string().nullable(),
  by: z
    .string()
    .nullable()
    .exactOptional()
    .describe("The person who published it; null if no journal that can be read has the order."),
  version: z.number(),
  tree: z.string(),
  comment: z.string(),
  commit: commitSchema,
  wallMs: z.number(),
};
const listedSchema = z.object(listed).meta({ id: "ListedVersion" });
export type ListedVersionJson = Json<typeof listedSchema>;

const versionSchema = z
  .object({
    ...listed,
    isUnfinished: z.literal(true).exactOptional().describe("It was published in waves, and has not passed them all."),
    rollback: rollbackSchema.exactOptional(),
    setbacks: setbacks.describe("A halt of its rollout stands, or an abort or a rollback has withdrawn it."),
    isLive: z.boolean().describe("It is the last of the versions that this bolt accepts and may serve."),
    isRival: z
      .boolean()
      .exactOptional()
      .describe("It and the live version were published without knowledge of each other."),
    isUndecided: z.literal(true).exactOptional().describe("It is a rival against which nobody has decided."),
    isHeld: z.boolean().describe("Its bytes and files are here, so one can go back to it."),
    refusedFor: z.string().nullable().describe("Why no bolt may serve it; null if one may, or it was not read here."),
    isMissing: z
      .boolean()
      .exactOptional()
      .describe(
        "Only for the live version, when no bolt has supplied it. This bolt then serves an earlier one, or none.",
      ),
    lacks: z
      .object({
        files: z.number(),
        first: z.string(),
        why: z.string().nullable().describe("Why the first is missing; null while it is being fetched."),
        heldBytes: z.number().exactOptional().describe("How much of the version's files is here, parts included."),
        totalBytes: z.number().exactOptional().describe("The size of all files of the version."),
      })
      .exactOptional()
      .describe("Only for the live version, when some of its files are not here."),
    baseLack: z
      .object({
        version: z.number(),
        file: z.string().nullable().describe("A file that is missing; null if the whole version is."),
      })
      .exactOptional()
      .describe("Only for the live version, when no bolt has supplied the base of its rollout, or a file of the base."),
    signatures: signaturesSchema.exactOptional().describe("Only if it is held here, and there are or were authors."),
  })
  .meta({ id: "Version", description: "One published version of the policy." });

const undoneSchema = z.object({
  version: z.number(),
  bolt: z.string(),
  comment: z.string(),
  withdrew: z
    .object({
      version: z.number(),
      earlier: z.array(z.number()).exactOptional().describe("The versions before it that were withdrawn with it."),
      by: z.string().nullable(),
      changes: strings,
      more: z.number(),
    })
    .exactOptional()
    .describe("For a rollback: the version that it withdrew, the person if known, and the changes that would return."),
  halted: z
    .object({ changes: strings, more: z.number() })
    .exactOptional()
    .describe("Its rollout is halted, and the publish would take these of its changes to further machines."),
  isAfterBackup: z.boolean().exactOptional().describe("It came after the backup that this server was restored from."),
  from: z
    .enum(["remote", "own"])
    .exactOptional()
    .describe("It was published at this server, from a folder on another machine or from the server's own."),
});

const previewSchema = z
  .object({
    after: z.string().describe("The digest of the policy that it was compared with; empty without one."),
    texts: z
      .array(
        changeSchema.extend({
          before: z.string(),
          after: z.string(),
          isPrivate: z.boolean().exactOptional().describe("A file whose lines are not to be shown."),
        }),
      )
      .describe("Without secrets; a file is given by its digest and size."),
    elsewhere: undoneSchema.nullable().describe("A version that the publish would undo, so it needs a pull or force."),
    refusal: refusalSchema.exactOptional().describe("Why else the publish would be refused."),
    lacking: strings.describe("The digests of its files that the bolt does not have."),
  })
  .meta({ id: "Preview" });

const machineDryRunSchema = z
  .object({
    envoy: z.string(),
    hostname: z.string(),
    bolt: z.string(),
    isMatched: z.boolean().describe("Whether a line of the policy is for this machine."),
    counts: z.object({
      ok: z.number(),
      changed: z.number(),
      unknown: z.number().describe("Resources that depend on something that only a run shows."),
      failed: z.number(),
      skipped: z.number(),
    }),
    outcomes: z
      .array(
        z.object({ id: z.string(), result: z.enum(["changed", "unknown", "failed", "skipped"]), detail: z.string() }),
      )
      .describe("All that are not ok, in the order of the run, but for `more` of them."),
    more: z.number(),
    error: z.string().nullable().describe("Why not all resources were looked at."),
  })
  .meta({ id: "MachineDryRun", description: "What a policy would do on one machine, as its agent finds." });
export type MachineDryRunJson = Json<typeof machineDryRunSchema>;

const leavingSchema = z
  .object({
    count: z.number().describe("How many different resources leave."),
    machines: z.number(),
    resources: z
      .array(z.object({ resource: z.string(), machines: z.number(), removeWith: z.string() }))
      .describe("The 200 that most machines have, each with the line of a crate that would remove it."),
  })
  .meta({ id: "Leaving" });

const behindSchema = z.object({
  bolts: strings,
  machines: strings,
  unheard: strings.exactOptional().describe("Machines not heard since the start of their bolt, so perhaps too old."),
  more: z.boolean(),
  unknown: strings.describe("The bolts that did not answer."),
});

const changingSchema = z
  .object({
    count: z.number(),
    of: z.number().describe("All machines that are known."),
    groups: z
      .array(
        z.object({
          machines: z.number(),
          hostnames: strings.describe("The first five."),
          changes: strings.describe("The first ten, such as `changed file /etc/motd` or `port: 8443`."),
          more: z.number(),
        }),
      )
      .describe("The 20 largest groups of machines that change alike."),
    isEstimate: z.boolean().exactOptional().describe("Not all were compared, so `count` may be too high."),
    uncounted: strings.describe("Bolts whose machines are not known here."),
  })
  .meta({ id: "ChangingMachines" });

export const publishedSchema = answer("published", {
  version: z.number(),
  row: z.string().nullable(),
  tree: z.string(),
  author: z.string().nullable().exactOptional().describe("Only from a standalone server, for a new version."),
  comment: z.string().exactOptional().describe("Only from a standalone server, for a new version."),
  wallMs: z.number().exactOptional().describe("Only from a standalone server, for a new version."),
  isNew: z.boolean(),
  unseen: z.number().nullable().describe("A version that is live and not here yet, so it was not compared with."),
  unheard: z
    .number()
    .exactOptional()
    .describe("Machines that have not checked in at this server since its start, and would keep a later version."),
  notAt: strings
    .exactOptional()
    .describe("Set while only this server has the version: the others, which are all vacant."),
  dryRun: z.boolean(),
  warnings: strings.exactOptional().describe("What may be a mistake in the files, each with its place."),
  on: machineDryRunSchema.exactOptional().describe("Only in a dry run that names a machine."),
  preview: previewSchema.exactOptional().describe("Only in a dry run."),
  rollback: rollbackSchema.exactOptional(),
  setbacks: setbacks.describe("Those of the version that a rollback goes back to; left out without any."),
  changes: z.array(changeSchema),
  more: z.number(),
  displaced: z
    .array(z.number())
    .exactOptional()
    .describe("Versions whose files give way to those of this one, so that one cannot go back to them."),
  leaving: z
    .object({
      stays: leavingSchema.describe("Resources that stay on the machines."),
      jobs: leavingSchema.describe("Cron jobs, which go after an hour."),
      uncounted: strings.describe("Bolts whose machines are not known here."),
    })
    .exactOptional()
    .describe("What leaves the policy of machines; left out if nothing does."),
  unable: z
    .array(
      z.object({
        system: z.string(),
        needs: z.string().describe("What they lack, for people."),
        count: z.number(),
        hostnames: strings.describe("The first."),
        resourceCount: z.number(),
        resources: strings.describe("The first of those that would fail."),
      }),
    )
    .exactOptional()
    .describe("Machines that cannot apply some of their resources, by system and cause; left out without any."),
  unmatched: z
    .object({
      count: z.number(),
      losing: z.number().describe("Those that the version before has a line for."),
      hostnames: strings.describe("The first, beginning with those."),
    })
    .exactOptional()
    .describe("The machines that no line of this version matches; left out without any."),
  machines: changingSchema.exactOptional().describe("Only in a dry run: the machines that it changes."),
  rollout: rolloutPreviewSchema.exactOptional().describe("Left out if all machines get the version at once."),
  overtakes: z
    .number()
    .exactOptional()
    .describe("A version whose rollout is unfinished, and whose changes this one gives to all machines at once."),
  ridesAlong: z.array(listedSchema).exactOptional().describe("Beside `overtakes`: all unfinished versions."),
  withdraws: z.array(listedSchema).exactOptional().describe("The versions that a rollback or an abort withdraws."),
  withdrawsOlder: z.number().exactOptional().describe("How many older ones it withdraws too, which are not listed."),
  commit: commitSchema,
  pauses: pausesBriefSchema.exactOptional().describe("The freezes and holds whose machines do not get it yet."),
  planFit: z
    .object({ checkinMs: z.number(), idlePatterns: strings.describe("Patterns of waves that take no machine.") })
    .exactOptional()
    .describe("For a folder with a plan: what its `warnings` are made from."),
  behind: behindSchema
    .exactOptional()
    .describe("The bolts and machines that are too old to read the policy, and keep the one before."),
  rivals: rivalsSchema.exactOptional().describe("Set if another version was published beside this one."),
  unconfirmed,
});

const machineSchema = z.object({
  hostname: z.string(),
  envoy: z.string().nullable().describe("Its key; null unless a bolt has it on record."),
  state: z
    .enum(["enrolled", "expected", "removed", "not enrolled", "unknown"])
    .describe("`expected`: it has not checked in at its bolt. `unknown`: a bolt that may have it did not answer."),
});

const diffSchema = changeSchema.extend({
  lines: strings.describe("Each begins with +, - or a space. @ stands for equal lines, and \\ begins a remark."),
  more: z.number().describe("How many lines are left out at the end."),
});

const lineSchema = z.object({
  layers: strings.exactOptional().describe("The layers that it was made of."),
  number: z.number().describe("Its place among the entries of envoys.d and then envoys.vgo, from 1."),
  match: z.string(),
});

const layer = z.string().exactOptional().describe("The layer of envoys.vgo that gave it, such as role=web.");

const explainedSchema = answer("policy-explained", {
  machine: machineSchema,
  version: z.number().nullable().describe("The version that is explained; null if this bolt serves none."),
  unseen: z.number().nullable().describe("A later version that is not here yet."),
  isMatched: z.boolean().describe("Whether a line of the policy is for this machine."),
  withheld: z.number().exactOptional().describe("The version that a freeze or hold keeps from the machine."),
  waitsFor: z
    .object({ version: z.number(), wave: z.number() })
    .exactOptional()
    .describe(
      "The version of a rollout that the machine has yet to get, and its wave. All else is of the version before.",
    ),
  line: lineSchema.nullable().describe("The first line that matches."),
  otherLines: z.array(lineSchema).describe("Later lines that match too; if none matches, those that come closest."),
  crates: z.array(
    z.object({
      name: z.string(),
      layer,
      resources: z.number(),
      variables: z.array(
        z.object({ name: z.string(), value: z.string(), from: z.enum(["line", "shared", "crate"]), layer }),
      ),
      requiredBy: strings.exactOptional().describe("The crates of the line that require this one."),
      conditions: z
        .array(
          z.object({
            resource: z.string(),
            when: z.string().describe("Its condition, with the values of the variables."),
            state: z.enum(["holds", "left-out", "by-facts"]).describe("With by-facts, the machine decides."),
          }),
        )
        .exactOptional()
        .describe("Its resources that have a condition; at most 500 in all crates."),
    }),
  ),
  more: z.number().describe("How many variables are left out."),
  hidden: z.string().exactOptional().describe("What the caller's role may not read, as a sentence."),
});

const anyMachine = z.string().min(1).max(253).describe("A hostname, enrolled or not, or an envoy's short name or key.");

export const digest = z.string().regex(/^[0-9a-f]{64}$/u, "A digest has 64 hex digits.");
export const message = z
  .string()
  .max(rowLimits.commentBytes)
  .refine((text) => Buffer.byteLength(text) <= rowLimits.commentBytes, `At most ${rowLimits.commentBytes} bytes.`)
  .default("")
  .describe("What the history says of it.");
export const leaveBehind = z
  .boolean()
  .default(false)
  .describe("Publish although bolts are too old to read it: they and their machines keep the policy before.");
export const despite = z
  .array(z.enum(overrides))
  .max(overrides.length)
  .optional()
  .describe(
    "The codes of refusals to waive. Halts stay in force. Commits are compared by vigocli, so their codes are only logged.",
  );
export const on = z
  .string()
  .min(1)
  .max(253)
  .optional()
  .describe("With dryRun: hostname or key of a machine whose agent is asked what it would change there.");
export const after = z
  .string()
  .max(64)
  .optional()
  .describe("`preview.after` of a dry run; refused when another version has come since.");
/** What a publish from a git checkout adds. */
export const gitInputs = {
  commit: z
    .string()
    .regex(commitPattern, "A commit has 40 or 64 hex digits.")
    .optional()
    .describe("The git commit of the files. It is recorded if the message leaves 15 bytes more than its length free."),
  afterVersion: z
    .int()
    .nonnegative()
    .optional()
    .describe(
      "Refuse with VERSION_OVERTAKEN unless this version is live; 0 stands for none. Like `commit`, it marks a checkout, which must undo no version without a commit.",
    ),
  again: z.boolean().optional().describe("Make a new version even if the same policy is live."),
  reinstates: z
    .array(z.int().positive())
    .max(keptPolicies)
    .optional()
    .describe("Withdrawn versions whose changes may come back without force."),
};
export const push = z.boolean().default(true).describe("Ask the machines that it changes to apply it now.");

export const staging = z
  .enum(["staged", "now"])
  .optional()
  .describe("`staged`: in waves, also without rollout.vgo. `now`: to all machines at once, in spite of a plan.");
const rollbackStaging = staging
  .refine((how) => how !== "staged", "a rollback cannot be staged")
  .describe("Only `now`: at once, also to a version whose rollout did not finish.");
/** For a verb that takes a policy or a file as hex. A limit in its schema would quote the policy in a complaint. */
export const bodyBytes = 2 * policyLimits.bytes + 16_384;

const version = z.string().min(1).max(64).describe("Its number, or the beginning of its row.");
const tree = z
  .string()
  .regex(/^[0-9a-f]{8,64}$/u, "A digest has 8 to 64 hex digits.")
  .optional()
  .describe("The digest from a dry run, or its beginning; another policy is refused with PLAN_CHANGED.");
const force = z
  .boolean()
  .default(false)
  .describe("Publish although that undoes a rollback, a halt, or a version that stacks/ of this server does not know.");

const pullInput = z.strictObject({
  version: version.optional(),
  filled: digest.optional().describe("The caller has filled a folder of its own from the policy with this digest."),
  isRemote: z.boolean().optional().describe("With `filled`: that folder is published without authors, as `policy`."),
  dryRun,
});

export const policyVerbs = {
  "config-publish": verb({
    route: "POST /config/publish",
    role: "publisher",
    about: "Publishes what stacks/ of this server says, or a policy that is sent.",
    input: z.strictObject({
      message,
      dryRun,
      leaveBehind,
      on,
      tree,
      after,
      force,
      despite,
      staging,
      ...gitInputs,
      policy: z.string().optional().describe("An encoded policy, as hex; needs policy.remote_publish in server.yaml."),
      folder: z.string().max(300).optional().describe("With `policy`: where it was read, for the audit log."),
    }),
    secretInputs: ["policy"],
    bodyBytes,
    output: publishedSchema,
    request: async ({ message: text, commit, on: machine, force, policy: sent, folder: _, ...rest }, tools) => {
      const overlap = overlapRefusal(tools);
      if (overlap !== null) return refused(overlap);
      const target = await targetOf(machine, rest.dryRun, tools);
      if (!target.ok) return target;
      const read = await policyToPublish(sent, rest.dryRun, tools);
      if (!read.ok) return (await hasAuthors(tools)) ? refused(authorNeeded) : read;
      const stacks = force ? "forced" : "checked";
      const request = {
        type: "config-publish",
        policy: read.value,
        comment: joinComment(text, commit),
        stacks,
        isRemote: sent !== undefined,
        withMachines: rest.dryRun,
        ...rest,
        ...target.value,
      } as const;
      return { ...done(request), warnings: read.warnings, planFile: read.planFile };
    },
  }),
  "config-rollback": verb({
    route: "POST /config/rollback",
    role: "publisher",
    about: "Publishes an old version again, and pushes the machines that it changes.",
    input: z.strictObject({ version, message, dryRun, leaveBehind, on, tree, after, push, staging: rollbackStaging }),
    output: publishedSchema,
    request: async ({ message: comment, on: machine, ...rest }, tools) => {
      const target = await targetOf(machine, rest.dryRun, tools);
      return target.ok
        ? { type: "config-rollback", comment, withMachines: rest.dryRun, ...rest, ...target.value }
        : target;
    },
  }),
  "config-history": verb({
    route: "GET /config/history",
    role: "viewer",
    about: "The versions that were published, in pages from the newest to the oldest.",
    input: z.strictObject({ cursor }),
    output: answer("policy-history", {
      versions: z.array(versionSchema),
      older: z.number(),
      next: z.string().exactOptional().describe("The cursor of the page with the older versions, if there are any."),
      isDisputed: z
        .literal(true)
        .exactOptional()
        .describe("Another version may displace the live one. Publishing the live policy again settles that."),
      rivals: rivalsSchema.exactOptional(),
    }),
    request: (input) => ({ type: "config-history", ...(input.cursor !== null && { cursor: input.cursor }) }),
  }),
  "config-diff": verb({
    route: "GET /config/history/{version}",
    role: "publisher",
    about: "What a version changed, in lines: as a whole, or for one machine.",
    input: z.strictObject({ version, envoy: anyMachine.optional() }),
    output: answer("policy-changes", {
      version: versionSchema,
      before: z.number().nullable().describe("The version that it was compared with; null for the first one."),
      changes: z.array(changeSchema),
      more: z.number(),
      diffs: z.array(diffSchema).exactOptional().describe("The lines of each change, without secrets."),
      machine: machineSchema
        .extend({ lineBefore: z.string().nullable(), lineAfter: z.string().nullable() })
        .exactOptional()
        .describe("With `envoy`: the machine, and the pattern of its line in each version."),
    }),
    request: async ({ version: named, envoy }, { ask }) => {
      const found = envoy === undefined ? done(null) : await findMachine(envoy, ask);
      return found.ok ? { type: "config-diff", version: named, machine: found.value?.machine } : found;
    },
    json: ({ texts, ...changes }) => ({ ...changes, diffs: lineDiffs(texts) }),
  }),
  "config-explain": verb({
    route: "GET /config/envoys/{envoy}",
    role: "viewer",
    about: "Which crates a machine gets, and why. Names are for operators, values for publishers.",
    input: z.strictObject({ envoy: anyMachine }),
    output: explainedSchema,
    request: async ({ envoy }, { ask }) => {
      const found = await findMachine(envoy, ask);
      return found.ok ? { type: "config-explain", machine: found.value.machine } : found;
    },
  }),
  "config-status": verb({
    route: "GET /config/status",
    role: "viewer",
    about: "The version that each bolt serves.",
    input: noInput,
    output: answer("policy-status", {
      live: policySchema.nullable().describe("The live version by this bolt; null before anything was published."),
      ahead: aheadSchema.exactOptional(),
      rivals: rivalsSchema.exactOptional(),
      isPassingOn: z.literal(true).exactOptional().describe("A publish at this bolt waits for another to fetch it."),
      bolts: z.array(
        z.object({
          ...askedBolt,
          serves: policySchema.nullable(),
          fetching: fetchingSchema.exactOptional(),
        }),
      ),
      vacant: strings.exactOptional().describe("The bolts that are off and not missed; left out without any."),
      complete: z.boolean(),
    }),
    request: () => ({ type: "config-status" }),
  }),
  "config-export": verb({
    // It hands out secrets. As a POST it is journaled, and pages cannot ask for it.
    route: "POST /config/export",
    role: "publisher",
    about: "The bytes of a version, secrets included; the live one by default.",
    input: z.strictObject({ version: version.optional() }),
    output: answer("policy-export", {
      version: z.number(),
      bytes: z.string().nullable().describe("As hex; null if nothing is served."),
      unseen: z.number().nullable().describe("A later version that is not here yet."),
    }),
    request: (input) => ({ type: "config-export", version: input.version ?? null }),
  }),
  "config-file": serverVerb({
    route: "GET /config/files/{digest}",
    role: "publisher",
    about: "A file that a policy names.",
    input: z.strictObject({
      digest,
      path: z.string().max(4_096).default("").describe("Where it is in stacks/, if it is not published."),
    }),
    // The file may be secret.
    journal: "always",
    output: answer("policy-file", { bytes: z.string().nullable().describe("As hex; null if this bolt lacks it.") }),
    answer: async (input, { policyFiles }) => {
      const bytes = await policyFiles.read(input);
      return { answer: "policy-file" as const, bytes: bytes && toHex(bytes) };
    },
  }),
  "config-pull": verb({
    route: "POST /config/pull",
    role: "publisher",
    about: "Fills stacks/ of this server from a version.",
    input: pullInput,
    journal: "first",
    output: answer("pulled", {
      version: z.number(),
      tree: z.string(),
      isLive: z.boolean(),
      folder: z.string(),
      written: strings,
      removed: strings,
      keptIn: z.string().nullable().describe("The folder with the replaced and removed files; null without any."),
      dryRun: z.boolean(),
    }),
    request: pull,
  }),
};

/**
 * Writes the files of a published version into this server's stacks/, unless the caller has filled a folder of its own
 * (`filled`). Returns the request that tells the bolt which version the folder is based on.
 */
async function pull(input: z.output<typeof pullInput>, tools: RequestTools): Promise<Outcome<AdminRequest>> {
  const found = await tools.ask("local admin", { type: "config-export", version: input.version ?? null });
  if (found.type === "refused") return refused(found.refusal);
  if (found.type !== "policy-export") throw new Bug(`an export was answered with ${found.type}`);
  if (found.unseen !== null) return refused(versionNotHere(found.unseen));
  if (found.bytes === null) return refused(nothingPublished);
  const read = await betweenEvents(validInSlices(found.bytes));
  if (read instanceof Malformed) return refused(versionUnreadable(found.version, read.message));
  if (read.sources.length === 0) return refused(nothingPublished);
  const untouched = { folder: "", written: [], removed: [], keptIn: null, dryRun: input.dryRun };
  const changes = input.filled === undefined ? await tools.policyFiles.pull(read, input.dryRun) : done(untouched);
  if (!changes.ok) return changes;
  const report = { ...changes.value, version: found.version, tree: input.filled ?? policyDigest(found.bytes) };
  const isRemote = input.filled !== undefined && input.isRemote === true;
  return done({ type: "config-pull", report, wantsLive: input.version === undefined, isRemote });
}

/** Does the work while the server goes on. */
async function betweenEvents<Result>(work: Sliced<Result>): Promise<Result> {
  for (let slice = work.next(); ; slice = work.next()) {
    if (slice.done === true) return slice.value;
    await nextTurn();
  }
}

export const remotePublishOff: Refusal = {
  code: "AUTHORS_OFF",
  message:
    "No policy authors are set up, so this server publishes only its own stacks/ and accepts no policy from another folder.",
  next:
    "set policy.remote_publish: true in the server's server.yaml, and reload vigosrv. " +
    "To publish the server's own stacks/ instead, omit --stacks",
};

/** Stops the publish of a folder. Rollbacks, aborts and changes of authors may be urgent, so they do not ask this. */
export function overlapRefusal({ patternOverlap }: RequestTools): Refusal | null {
  const overlap = patternOverlap?.() ?? null;
  return overlap && { ...overlap, message: `${overlap.message} Nothing is published until server.yaml is corrected.` };
}

/** The policy that the caller has sent, or else that of this server's stacks/. */
async function policyToPublish(
  sent: string | undefined,
  isDryRun: boolean,
  tools: RequestTools,
): Promise<Warned<Uint8Array>> {
  if (sent === undefined) return tools.readStacks(isDryRun);
  return tools.allowsRemotePublish?.() === true ? done(bytesOfHex(sent)) : refused(remotePublishOff);
}

export async function hasAuthors({ ask }: RequestTools): Promise<boolean> {
  const found = await ask("local admin", { type: "authors" });
  return found.type === "authors" && found.isOn;
}

/**
 * A dry run of a publish may name a machine (`on`), whose agent then reports what would change there. This finds that
 * machine, by hostname or key, at whichever bolt serves it.
 */
export async function targetOf(
  value: string | undefined,
  isDry: boolean,
  { ask }: RequestTools,
): Promise<Outcome<{ readonly on?: DryRunTarget }>> {
  if (value === undefined) return done({});
  if (!isDry) {
    const why = "A machine is named in a dry run only: a policy is published to all machines or to none.";
    return refused({ code: "REQUEST_INVALID", message: why, value, next: "the same request with dryRun" });
  }
  const located = await ask("local admin", { type: "where", envoy: value });
  if (located.type === "refused") return refused(located.refusal);
  if (located.type !== "where") throw new Bug(`where was answered with ${located.type}`);
  const { found, missing } = located.where;
  const next = "vigocli envoys list";
  if (found?.state === "removed")
    return refused({ code: "ENVOY_REMOVED", message: "An operator removed this envoy from the fleet.", value, next });
  if (found !== null) return done({ on: { envoy: found.envoy, hostname: found.hostname, bolt: found.bolt } });
  const others = missing.length === 0 ? "" : `, unless one that did not answer: ${missing.join(", ")}`;
  const code = missing.length === 0 ? "ENVOY_UNKNOWN" : "ANSWERS_MISSING";
  return refused({ code, message: `No bolt has an envoy of this name or key${others}.`, value, next });
}
