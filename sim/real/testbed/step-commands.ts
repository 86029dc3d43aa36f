/** The steps that are one command of vigocli, as an operator would type it. */
import { assertNever } from "../../../src/core/kernel/assert.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { Step } from "../../scenario/steps.ts";
import { wordOf } from "../../world/order-words.ts";
import type { Order } from "./orders.ts";

type Others = "start" | "grow" | "admit" | "invite" | "join" | "revoke" | "leave" | "claim" | "set-sync" | "mark";
export type CommandStep = Exclude<Step, { do: Others | "repoint" | "enrol" | "rename" | "edit" | "compare-answers" }>;

export interface Command extends Order {
  readonly args: readonly string[];
}

export interface CommandContext {
  keyOf(bolt: string): string;
  readonly recoveryFile: string;
}

export function orderOf(request: AdminRequest["type"], success: AdminAnswer["type"], step?: string): Order {
  return { name: wordOf(request), success: wordOf(success), step };
}

export function commandOf(step: CommandStep, ctx: CommandContext): Command {
  const [request, success, args] = partsOf(step, ctx);
  return { ...orderOf(request, success, step.id), args };
}

type Parts = readonly [request: AdminRequest["type"], success: AdminAnswer["type"], args: readonly string[]];

/** A command that changes something. Values stand after `--` or `=`, so none is taken for an option. */
export function typed(
  command: string,
  options: Readonly<Record<string, string | number | boolean | undefined>>,
  ...operands: string[]
): string[] {
  const given = Object.entries(options).filter(([, value]) => value !== undefined && value !== false);
  const flags = given.map(([name, value]) => (value === true ? `--${name}` : `--${name}=${String(value)}`));
  return [...command.split(" "), "--yes", ...flags, "--", ...operands];
}

function partsOf(step: CommandStep, ctx: CommandContext): Parts {
  const key = (bolt: string): string => ctx.keyOf(bolt);
  switch (step.do) {
    case "found":
      return ["init", "founded", typed("spanner init", {})];
    case "remove": {
      const recovery = { "recovery-key-file": step.recovery ? ctx.recoveryFile : undefined };
      return ["remove", "removed", typed("spanner bolt remove", recovery, key(step.bolt))];
    }
    case "reassign":
      return [
        "reassign",
        "reassigned",
        typed("spanner bolt reassign", { from: key(step.from), to: key(step.to) }, step.envoy),
      ];
    case "take-out":
      return ["take-out", "taken-out", typed(step.replace ? "envoys replace" : "envoys remove", {}, step.envoy)];
    case "admit-envoy":
      return ["envoy-admit", "envoy-admitted", typed("envoys admit", {}, step.envoy)];
    case "pin":
      if (step.to === undefined) return ["pin", "pinned", typed("spanner unpin", {}, step.hostname)];
      return ["pin", "pinned", typed("spanner pin", { to: key(step.to) }, step.hostname)];
    case "takeover":
      return ["takeover", "fenced", typed("spanner bolt drain", { dead: true }, key(step.bolt))];
    case "promote": {
      const primary = step.bolt === undefined ? [] : [key(step.bolt)];
      return ["promote", "promoted", typed("server promote", { "without-copy": step.without_copy }, ...primary)];
    }
    case "reseed":
      return ["peer-reseed", "peer-reseeding", typed("peer reseed", {})];
    case "return":
      return ["return", "returned", typed("spanner bolt return", {}, key(step.bolt))];
    case "rebalance":
      return ["rebalance", "rebalance", typed("spanner rebalance", { rate: step.rate })];
    case "drain":
      return [
        "drain",
        "drain",
        typed("spanner bolt drain", { rate: step.rate, to: step.to && key(step.to) }, key(step.bolt)),
      ];
    case "drain-order": {
      const command = step.order === "activate" ? "activate" : `drain-${step.order}`;
      return ["drain", "drain", typed(`spanner bolt ${command}`, {}, key(step.bolt))];
    }
    case "push":
      if (step.bolt !== undefined) return ["push", "pushed", typed("spanner bolt push", {}, key(step.bolt))];
      return ["push", "pushed", typed("envoys push", { pattern: step.envoys ?? "*" })];
    case "publish":
      return [
        "config-publish",
        "published",
        typed("config publish", { force: true, message: step.says.slice(0, 100) }),
      ];
    case "rollback":
      return [
        "config-rollback",
        "published",
        typed("config rollback", { "no-push": step.push === false }, step.version),
      ];
    case "list-envoys":
      return ["envoys", "envoys", ["envoys", "list", `--source=${step.source}`]];
    case "verify":
      return ["verify", "verify", ["spanner", "status", "--verify"]];
    default:
      return assertNever(step);
  }
}
