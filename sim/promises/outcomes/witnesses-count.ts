/** Checks that no promotion succeeds after a witness has answered that it is linked to the primary (O4). */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";

/** An order to promote, the questions that its bolt has asked for it, and the links that the answers name. */
interface Promotion {
  readonly server: SimProcess;
  readonly epoch: number;
  readonly call: number;
  readonly questions: readonly number[];
  readonly linked: Set<BoltId>;
}

export function witnessesCount(scene: Scene): Judge {
  if (Object.values(scene.scenario.bolts.each).every(({ peers }) => peers === undefined)) return {};
  const open = new Set<Promotion>();
  return {
    onInput: (server, input, effects) => {
      if (input.type === "request" && "admin" in input.request && input.request.admin.type === "promote") {
        const questions = effects.flatMap((effect) => (effect.type === "call" ? effect.call : []));
        open.add({ server, epoch: server.epoch(), call: input.call, questions, linked: new Set() });
      }
      for (const promotion of open) {
        const { epoch, call, questions, linked } = promotion;
        if (promotion.server !== server || epoch !== server.epoch()) continue;
        const reply =
          input.type === "reply" && questions.includes(input.call) && input.outcome.ok && input.outcome.reply;
        if (reply !== false && reply.type === "peer-view")
          for (const { id, linkUp } of reply.view.bolts) if (linkUp) linked.add(id);
        for (const effect of effects) {
          if (effect.type !== "respond" || effect.call !== call) continue;
          open.delete(promotion);
          const { answer } = effect;
          if (answer.type === "promoted" && linked.has(answer.target))
            scene.fail("O4", server, "is promoted although a bolt has answered that it is linked to the primary");
        }
      }
    },
  };
}
