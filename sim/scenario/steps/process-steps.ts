/** The steps of scenario files that change how a server runs: its intervals, and whether it records its inputs. */
import { name, span } from "../fields.ts";
import { simulatedStep } from "./step.ts";

export const processSteps = [
  simulatedStep("set-intervals", {
    about: "The intervals in server.yaml are changed and reloaded, or put back if the reload is refused.",
    fields: {
      bolt: name("The server."),
      tier1: span("200ms", "1h").optional().describe("Interval of heartbeats."),
      tier2: span("200ms", "24h").optional().describe("Interval of audits."),
    },
    answers: ["reconfigured"],
    notReal: "Real servers of a testbed keep the intervals that they began with.",
    play: ({ bolt, id, tier1, tier2 }, simulator) => {
      const { tier1Us, tier2Us } = simulator.server(bolt).config;
      simulator.setIntervals(bolt, id, { tier1Us: tier1 ?? tier1Us, tier2Us: tier2 ?? tier2Us });
    },
  }),
  simulatedStep("record", {
    about: "A server records its inputs from its next start on, as with --record. They are replayed at the end.",
    fields: { bolt: name("The server.") },
    notReal: "Start vigosrv with --record, and use vigosim replay.",
    play: ({ bolt }, simulator) => simulator.world.recordings.begin(bolt),
  }),
] as const;
