/** The steps of scenario files that publish policies, and change what is on machines. */
import { z } from "zod";
import { required } from "../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../src/core/policy/codec.ts";
import type { PushSelection } from "../../../src/core/protocol/push.ts";
import { name } from "../fields.ts";
import { declareHarms, harm, needsService } from "../harm.ts";
import { policySaying, sayingId, stacksContaining, stacksOf } from "../publish.ts";
import { fileSets, filesIn } from "../sized-files.ts";
import { planFile, planned, stagingFields, stagingOf } from "../staging.ts";
import { typed } from "./operator.ts";
import { hosts, keyOrNull, on, stepKind } from "./step.ts";

export const policySteps = [
  stepKind("edit", {
    about: "Somebody changes things on machines that a policy manages.",
    fields: {
      envoys: hosts,
      resource: z.string().max(512).optional().describe("Its id, such as `file /etc/scenario`; all unless given."),
    },
    play: (step, operator) =>
      operator.machines(step.envoys).forEach((machine) => operator.edit(machine, step.resource)),
  }),
  stepKind("push", {
    about: "An operator wants envoys to check in and to apply now.",
    fields: {
      on,
      bolt: name("All envoys of this bolt.").optional(),
      envoys: hosts.optional(),
    },
    answers: ["pushed"],
    play: (step, operator) => {
      const bolt = keyOrNull(operator, step.bolt);
      const pattern = step.envoys;
      const choice: PushSelection = pattern === undefined ? { type: "all" } : { type: "pattern", pattern };
      operator.give(step.on, step.id, {
        request: { type: "push", bolt, choice, dryRun: false },
        command:
          bolt === null ? typed("envoys push", { pattern: pattern ?? "*" }) : typed("spanner bolt push", {}, bolt),
      });
    },
  }),
  stepKind("publish", {
    about: "A bolt publishes a policy: that of a folder, or the sample policy.",
    fields: {
      on,
      stacks: z
        .string()
        .min(1)
        .max(1_000)
        .optional()
        .describe("A folder like stacks/, as seen from the scenario's file."),
      says: z
        .string()
        .min(1)
        .max(200)
        .optional()
        .describe("A text that distinguishes it from other sample policies; with stacks, its message."),
      files: fileSets.optional(),
      harm,
      ...stagingFields,
    },
    answers: ["published"],
    play: (step, operator) => {
      const says = step.says ?? step.stacks ?? "";
      const comment = says.slice(0, 100);
      const folder =
        step.stacks === undefined ? null : required(operator.folders?.get(step.stacks), "a folder is unread");
      const sized = filesIn(step.files ?? []);
      const files = folder?.files ?? new Map(sized.map(({ path, bytes }) => [path, bytes]));
      const policy = planned(folder?.policy ?? policySaying(says, needsService(step.harm), sized), step);
      const simulator = operator.simulator?.();
      if (simulator !== undefined) {
        declareHarms(simulator, step, policy, folder === null ? sayingId : undefined);
        for (const [path, bytes] of files) simulator.server(step.on).disk.files.stacks.set(path, bytes);
      }
      operator.give(step.on, step.id, {
        request: { type: "config-publish", policy: encodePolicy(policy), comment, dryRun: false, ...stagingOf(step) },
        command: typed("config publish", {
          force: true,
          message: comment,
          staged: step.staged,
          now: step.now,
          "leave-behind": step.leave_behind,
          despite: step.despite,
        }),
        stacks: {
          ...(folder === null ? { ...stacksContaining(says, sized), ...Object.fromEntries(files) } : stacksOf(folder)),
          ...planFile(step),
        },
      });
    },
  }),
  stepKind("rollback", {
    about: "An old version of the policy is published again, and pushed.",
    fields: {
      on,
      version: z.union([z.string().max(64), z.int().positive().transform(String)]).describe("Its number."),
      push: z.boolean().optional().describe("With false, machines get it at their next check-in."),
    },
    answers: ["published"],
    play: (step, operator) => {
      const push = step.push ?? true;
      operator.give(step.on, step.id, {
        request: { type: "config-rollback", version: step.version, comment: "", push, dryRun: false },
        command: typed("config rollback", { "no-push": !push }, step.version),
      });
    },
  }),
] as const;
