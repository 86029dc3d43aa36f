/**
 * The steps of scenario files that concern envoys: enrolling, placing and listing them, failing over to a standby, and
 * their policy. Each step declares its fields, the answers that expectations can ask for, and how it is played. An
 * order has two forms: `request` goes to a simulated bolt, and `command` is typed into vigocli on a real one.
 */
import { z } from "zod";
import type { PushSelection } from "../../../src/core/protocol/push.ts";
import { name, names, span, syncMode } from "../fields.ts";
import { policyContaining, stacksContaining } from "../publish.ts";
import { listRequest, typed } from "./operator.ts";
import { keyOrNull, on, stepKind } from "./step.ts";

const hosts = z.string().max(300).describe("Hostnames of agents, as a pattern.");

/** A hostname with its number filled in. */
export function numbered(hostname: string, number: number | string): string {
  return hostname.replaceAll("{n}", String(number));
}

export const fleetSteps = [
  stepKind("enrol", {
    about: "New agents start and enroll, with a token of the bolt that they ask.",
    fields: {
      on: names("The bolt that makes the token and is asked first; several take turns."),
      envoys: z.number().int().min(1).max(100_000).default(1).describe("How many agents start at each."),
      hostname: z.string().max(300).describe("The hostname of each; {n} counts from 1, {name} is the bolt's name."),
      apart: span("0s", "1h").prefault("1s").describe("The time between one bolt and the next."),
      voucher: z
        .string()
        .max(300)
        .optional()
        .describe("Hostnames the token lets in, a pattern; `hostname` unless given."),
      beside: name("The bolt whose side of the network the agents are on; `on` unless given.").optional(),
    },
    answers: ["voucher"],
    play: (step, operator) => {
      const enrollAt = (bolt: string): void => {
        const hostname = step.hostname.replaceAll("{name}", bolt);
        operator.createToken(bolt, step.voucher ?? numbered(hostname, "*"), step.envoys, {
          id: step.id,
          onResult: (token) => {
            for (let number = 1; number <= step.envoys; number++)
              token.enroll(numbered(hostname, number), step.beside ?? bolt);
          },
        });
      };
      for (const [at, bolt] of step.on.entries()) {
        if (at === 0) enrollAt(bolt);
        else operator.after(at * step.apart, () => enrollAt(bolt));
      }
    },
  }),
  stepKind("rename", {
    about: "Agents are stopped, ask for other hostnames as `vigo rename` does, and are started again.",
    fields: {
      on: name("The bolt that makes the token."),
      envoys: hosts,
      to: z.string().max(300).describe("The new hostname of each; {n} counts from 1."),
      voucher: z.string().max(300).optional().describe("Hostnames the token is for, a pattern; `to` unless given."),
    },
    answers: ["voucher"],
    play: (step, operator) => {
      const machines = operator.machines(step.envoys);
      operator.createToken(step.on, step.voucher ?? numbered(step.to, "*"), Math.max(1, machines.length), {
        id: step.id,
        onResult: (token) => machines.forEach((machine, at) => token.rename(machine, numbered(step.to, at + 1))),
      });
    },
  }),
  stepKind("reassign", {
    about: "An operator hands an envoy over.",
    fields: {
      on,
      envoy: z.string().max(300).describe("Its hostname."),
      from: name("The bolt that serves it."),
      to: name("The bolt that is to serve it."),
    },
    answers: ["reassigned"],
    play: (step, operator) => {
      const from = operator.keyOf(step.from);
      const to = operator.keyOf(step.to);
      operator.give(step.on, step.id, {
        request: { type: "reassign", envoy: step.envoy, from, to, dryRun: false },
        command: typed("spanner bolt reassign", { from, to }, step.envoy),
      });
    },
  }),
  stepKind("take-out", {
    about: "An operator takes an envoy out of the fleet.",
    fields: {
      on,
      envoy: z.string().max(300).describe("Its hostname."),
      replace: z.boolean().default(false).describe("Another key is to come in its place."),
    },
    answers: ["taken-out"],
    play: (step, operator) => {
      const kind = step.replace ? "replace" : "remove";
      operator.give(step.on, step.id, {
        request: { type: "take-out", envoy: step.envoy, kind, dryRun: false },
        command: typed(`envoys ${kind}`, {}, step.envoy),
      });
    },
  }),
  stepKind("admit-envoy", {
    about: "An operator admits a machine that the last fleet of its removed bolt lacks.",
    fields: {
      on,
      envoy: z.string().max(300).describe("Its hostname."),
    },
    answers: ["envoy-admitted"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "envoy-admit", envoy: step.envoy, dryRun: false },
        command: typed("envoys admit", {}, step.envoy),
      }),
  }),
  stepKind("pin", {
    about: "An operator says which bolt a hostname belongs to.",
    fields: {
      on,
      hostname: z.string().max(300).describe("The hostname."),
      to: name("The bolt it belongs to; patterns decide again unless given.").optional(),
    },
    answers: ["pinned"],
    play: (step, operator) => {
      const to = keyOrNull(operator, step.to);
      operator.give(step.on, step.id, {
        request: { type: "pin", hostname: step.hostname, to, dryRun: false },
        command: typed(to === null ? "spanner unpin" : "spanner pin", { to }, step.hostname),
      });
    },
  }),
  stepKind("takeover", {
    about: "An operator says that a bolt is dead; its envoys may be adopted when their agents ask.",
    fields: {
      on,
      bolt: name("The bolt that is dead."),
    },
    answers: ["fenced"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      operator.give(step.on, step.id, {
        request: { type: "takeover", bolt, dryRun: false },
        command: typed("spanner bolt drain", { dead: true }, bolt),
      });
    },
  }),
  stepKind("promote", {
    about: "A standby takes over from its primary.",
    fields: {
      on: name("The standby."),
      bolt: name("The primary, if it stands by for several.").optional(),
      without_copy: z.boolean().default(false).describe("Goes on although it has no whole copy."),
    },
    answers: ["promoted"],
    play: (step, operator) => {
      const bolt = keyOrNull(operator, step.bolt);
      operator.give(step.on, step.id, {
        request: { type: "promote", bolt, withoutCopy: step.without_copy, dryRun: false },
        command: typed("server promote", { "without-copy": step.without_copy }, ...(bolt === null ? [] : [bolt])),
      });
    },
  }),
  stepKind("reseed", {
    about: "The standby's copy is replaced by a new one, whatever it has.",
    fields: { on: name("The primary.") },
    answers: ["peer-reseeding"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "peer-reseed", dryRun: false },
        command: typed("peer reseed", {}),
      }),
  }),
  stepKind("set-sync", {
    about: "peers.sync in server.yaml is changed, and reloaded.",
    fields: {
      bolt: name("The primary."),
      sync: syncMode,
    },
    answers: ["reconfigured"],
    play: (step, operator) => operator.reload(step.bolt, step.id, { sync: step.sync }),
  }),
  stepKind("return", {
    about: "An operator says that a fenced bolt is back.",
    fields: {
      on,
      bolt: name("The bolt that is back."),
    },
    answers: ["returned"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      operator.give(step.on, step.id, {
        request: { type: "return", bolt, dryRun: false },
        command: typed("spanner bolt return", {}, bolt),
      });
    },
  }),
  stepKind("rebalance", {
    about: "Every bolt hands over the envoys that routing would place elsewhere.",
    fields: {
      on,
      rate: z.number().int().min(1).max(1_000).default(50).describe("How many hand-overs each bolt begins per second."),
    },
    answers: ["rebalance"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "rebalance", request: { type: "rebalance", perS: step.rate, dryRun: false } },
        command: typed("spanner rebalance", { rate: step.rate }),
      }),
  }),
  stepKind("drain", {
    about: "A bolt hands all its envoys over.",
    fields: {
      on,
      bolt: name("The bolt that is emptied."),
      to: name("The bolt that gets them; each goes where it belongs unless given.").optional(),
      rate: z.number().int().min(1).max(1_000).default(50).describe("How many hand-overs begin per second."),
    },
    answers: ["drain"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      const to = keyOrNull(operator, step.to);
      operator.give(step.on, step.id, {
        request: { type: "drain", bolt, to, request: { type: "start", to: null, perS: step.rate, dryRun: false } },
        command: typed("spanner bolt drain", { rate: step.rate, to }, bolt),
      });
    },
  }),
  stepKind("drain-order", {
    about: "A drain is paused, resumed or ended.",
    fields: {
      on,
      bolt: name("The bolt that is drained."),
      order: z.enum(["pause", "resume", "cancel", "activate"]).describe("The order to the drain."),
    },
    answers: ["drain"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      operator.give(step.on, step.id, {
        request: { type: "drain", bolt, to: null, request: { type: step.order, dryRun: false } },
        command: typed(`spanner bolt ${step.order === "activate" ? "activate" : `drain-${step.order}`}`, {}, bolt),
      });
    },
  }),
  stepKind("list-envoys", {
    about: "Somebody asks for all envoys.",
    fields: {
      on,
      source: z.enum(["local", "fanout"]).default("fanout").describe("From its copies, or by asking every bolt."),
    },
    answers: ["envoys", "partial"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: listRequest(null, step.source),
        command: ["envoys", "list", `--source=${step.source}`],
      }),
  }),
  stepKind("compare-answers", {
    about: "Every member is asked for all envoys at one vector, both ways; the answers have to agree.",
    fields: {
      on: name("The bolt that gives the vector."),
      source: z.enum(["local", "fanout"]).default("local").describe("How that bolt gets the vector."),
    },
    answers: ["equal", "alone", "differ"],
    play: (step, operator) => operator.compareAnswers(step.on, step.id, step.source),
  }),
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
    about: "A bolt publishes a policy.",
    fields: {
      on,
      says: z.string().min(1).max(200).describe("A text that distinguishes it from other policies."),
    },
    answers: ["published"],
    play: (step, operator) => {
      const comment = step.says.slice(0, 100);
      operator.give(step.on, step.id, {
        request: { type: "config-publish", policy: policyContaining(step.says), comment, dryRun: false },
        command: typed("config publish", { force: true, message: comment }),
        stacks: stacksContaining(step.says),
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
  stepKind("verify", {
    about: "The rosters of all reachable bolts are compared.",
    fields: { on },
    answers: ["verify"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "verify" },
        command: ["spanner", "status", "--verify"],
      }),
  }),
] as const;
