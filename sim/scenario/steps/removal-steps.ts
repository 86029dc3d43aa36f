/** The steps of scenario files about the removal log. */
import { name, span } from "../fields.ts";
import { hosts, on, simulatedStep } from "./step.ts";
import { toMs } from "../../../src/core/kernel/time.ts";

export const removalSteps = [
  simulatedStep("undo-removals", {
    about: "The removals of machines that were ordered at a removed bolt after a cut are undone, as `--cut` does.",
    fields: {
      on,
      bolt: name("The removed bolt."),
      cut: name("A mark; removals after it are undone."),
      within: span("0s", "36500d").optional().describe("Undoes those of this last span of time instead."),
    },
    answers: ["removals-undone"],
    notReal: "No command tells the last row of a bolt.",
    play: (step, simulator) => {
      const bookmark = simulator.bookmarks.get(step.cut);
      const nowMs = simulator.server(step.on).clock.wallMs(simulator.world.loop.nowUs);
      const sinceMs = step.within === undefined ? null : Math.max(0, Math.floor(nowMs - toMs(step.within)));
      const order = {
        bolt: simulator.keyOf(step.bolt),
        cut: bookmark === undefined ? [] : [bookmark],
        sinceMs,
        dryRun: false,
      };
      simulator.ask(step.on, step.id, { type: "removals-undo", ...order });
    },
  }),
  simulatedStep("ban", {
    about: "An operator shuts out an ephemeral machine for good, by its name: the first one that matches.",
    fields: { on, envoys: hosts },
    answers: ["banned"],
    notReal: "Only the simulator plays ephemeral machines.",
    play: (step, simulator) => {
      const hostname = simulator.machines(step.envoys)[0]?.hostname ?? step.envoys;
      simulator.ask(step.on, step.id, { type: "envoy-ban", name: hostname, dryRun: false });
    },
  }),
] as const;
