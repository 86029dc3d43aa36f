/** The steps of scenario files about what belongs to one server: its license and its backups. */
import { z } from "zod";
import { toMs } from "../../../src/core/kernel/time.ts";
import type { BoltConfig } from "../../../src/core/rooms/context.ts";
import { simLicense } from "../../world/licenses.ts";
import { name, span } from "../fields.ts";
import { on, simulatedStep, stepKind } from "./step.ts";

/** The server.yaml and the license in each backup, by the name of the image of its disk. */
const keptConfigs = (): Map<string, BoltConfig> => new Map();

/** Backups share no name with the images of the fault `keep-image`, or with those of another server. */
const imageOf = (bolt: string, backup: string): string => `backup ${backup} of ${bolt}`;

export const serverSteps = [
  simulatedStep("install-license", {
    about: "A server gets another license in place of its own, and reloads.",
    fields: {
      bolt: name("The server."),
      nodes: z.number().int().min(1).max(10_000_000).default(1_000_000).describe("How many envoys it allows."),
      ends: span("1s", "36500d").prefault("3650d").describe("When it ends, counted from the beginning."),
      file: z
        .enum(["genuine", "absent", "damaged", "forged", "foreign"])
        .default("genuine")
        .describe("Without one the free tier counts. Only a hostile server uses a forged or foreign one."),
    },
    answers: ["reconfigured"],
    notReal: "real servers of a testbed keep the license that they began with",
    play: ({ bolt, id, nodes, ends, file }, simulator) => {
      const flaw = file === "forged" || file === "foreign" ? { flaw: file } : {};
      const whole = simLicense(bolt, { nodes, endsMs: toMs(ends), ...flaw }, simulator.world.signatures);
      const license = whole.slice(0, file === "absent" ? 0 : file === "damaged" ? -2 : whole.length);
      simulator.installLicense(bolt, id, license);
    },
  }),
  stepKind("explain-license", {
    about: "An operator asks what counts against a server's license.",
    fields: { on },
    answers: ["licence"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "licence" }, command: ["license", "explain"] }),
  }),
  simulatedStep("backup", {
    about: "An operator backs a server up: its database, its server.yaml and its license.",
    fields: { bolt: name("The server."), as: name("The name of the backup.") },
    notReal: "use the fault keep-image",
    play: ({ at, bolt, as }, simulator) => {
      simulator.state(keptConfigs).set(imageOf(bolt, as), simulator.server(bolt).config);
      simulator.cause({ at, fault: "keep-image", bolt, as: imageOf(bolt, as) });
    },
  }),
  simulatedStep("restore", {
    about: "An operator stops a server, restores a backup of it, and starts it.",
    fields: {
      bolt: name("The server."),
      backup: name("The name of the backup."),
      keep_config: z.boolean().default(false).describe("Keeps the server.yaml that is there."),
    },
    answers: ["restored", "no backup"],
    notReal: "use the fault old-image",
    play: ({ at, id, bolt, backup, keep_config: keepsConfig }, simulator) => {
      const image = imageOf(bolt, backup);
      const kept = simulator.state(keptConfigs).get(image);
      if (kept === undefined) return simulator.recordAnswer(id, "no backup");
      const server = simulator.server(bolt);
      // The machine stays where it is.
      const { addresses } = server.config;
      server.config = keepsConfig ? { ...server.config, license: kept.license } : { ...kept, addresses };
      simulator.cause({ at, fault: "old-image", bolt, image });
      simulator.recordAnswer(id, "restored");
    },
  }),
] as const;
