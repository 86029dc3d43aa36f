/** The steps of scenario files that decide which bolt serves an envoy, also after a failure. */
import { z } from "zod";
import type { ScanCursor } from "../../../src/core/protocol/copy.ts";
import { moment, name, syncMode } from "../fields.ts";
import { typed, type StepOrder } from "./operator.ts";
import { keyOrNull, on, simulatedStep, stepKind } from "./step.ts";

const hostname = z.string().max(300).describe("The hostname.");
/** The pause of an operator who waits for a drain grows from the first of these to the second. */
const pollUs = { first: 700_000, longest: 10_000_000 };

export const fleetSteps = [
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
  stepKind("pin", {
    about: "An operator says which bolt a hostname belongs to.",
    fields: {
      on,
      hostname,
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
  stepKind("drain-status", {
    about: "Somebody asks how far a drain is.",
    fields: { on, bolt: name("The bolt that is drained.") },
    answers: ["drain"],
    play: (step, operator) => operator.give(step.on, step.id, drainStatus(operator.keyOf(step.bolt))),
  }),
  simulatedStep("switch-off-drained", {
    about: "An operator asks for the status of a drain again and again, and cuts the power as soon as it says drained.",
    fields: {
      on,
      bolt: name("The bolt that is drained."),
      until: moment.describe("When he stops asking, or switches it on again."),
    },
    answers: ["drain", "not drained"],
    notReal: "Steps cannot cut the power of a real process.",
    play: (step, simulator) => {
      const server = simulator.server(step.bolt);
      const leftUs = (): number => step.until - simulator.world.loop.nowUs;
      const poll = (pauseUs: number): void =>
        simulator.ask(step.on, step.id, drainStatus(server.id).request, (answer) => {
          const state = answer.type === "drain" ? answer.report.state : null;
          if (leftUs() <= pauseUs) return simulator.recordAnswer(step.id, "not drained");
          const nextUs = Math.min(Math.round(pauseUs * 1.2), pollUs.longest);
          if (state !== "drained") return simulator.after(pauseUs, () => poll(nextUs));
          simulator.after(0, () => {
            if (!server.isUp() || server.isPaused()) return;
            server.crash(true);
            simulator.after(leftUs(), () => server.start());
          });
        });
      poll(pollUs.first);
    },
  }),
  stepKind("rebalance-order", {
    about: "A rebalance is stopped, or somebody asks how far it is.",
    fields: { on, order: z.enum(["stop", "status"]).describe("The order to the rebalance.") },
    answers: ["rebalance"],
    play: (step, operator) => {
      const request =
        step.order === "stop"
          ? ({ type: "rebalance-stop", dryRun: false } as const)
          : ({ type: "rebalance-status" } as const);
      operator.give(step.on, step.id, {
        request: { type: "rebalance", request },
        command: step.order === "stop" ? typed("spanner rebalance", { stop: true }) : ["spanner", "rebalance-status"],
      });
    },
  }),
  stepKind("explain-route", {
    about: "Somebody asks which bolt a hostname belongs to.",
    fields: { on, hostname },
    answers: ["route"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "route-explain", hostname: step.hostname },
        command: ["spanner", "route", "explain", "--", step.hostname],
      }),
  }),
  stepKind("list-pins", {
    about: "Somebody asks for all pinned hostnames.",
    fields: { on },
    answers: ["pins"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "pins" }, command: ["spanner", "route", "pins"] }),
  }),
  stepKind("where", {
    about: "Somebody asks which bolt serves a machine.",
    fields: { on, hostname },
    answers: ["where"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "where", envoy: step.hostname },
        command: ["spanner", "route", "explain", "--", step.hostname],
      }),
  }),
  simulatedStep("peer-check", {
    about: "The database of a primary is compared with the copy at its standby, page by page.",
    fields: { on: name("The primary.") },
    answers: ["peer-checked"],
    notReal: "vigocli joins the pages into one answer.",
    play: (step, simulator) => {
      const check = (from: ScanCursor | null): void =>
        simulator.ask(step.on, step.id, { type: "peer-check", from }, (answer) => {
          if (answer.type === "peer-checked" && answer.next !== null) simulator.after(1_000, () => check(answer.next));
        });
      check(null);
    },
  }),
] as const;

function drainStatus(bolt: string): StepOrder {
  return {
    request: { type: "drain", bolt, to: null, request: { type: "status" } },
    command: ["spanner", "bolt", "drain-status", bolt],
  };
}
