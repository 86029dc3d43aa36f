/** The steps of scenario files about what belongs to one server: its license and its backups. */
import { z } from "zod";
import type { SignatureScheme } from "../../../src/core/driver/keys.ts";
import { toMs } from "../../../src/core/kernel/time.ts";
import type { BoltConfig } from "../../../src/core/rooms/context.ts";
import { parseLicense, tiers } from "../../../src/core/rooms/fleet/license/terms.ts";
import { epochMs } from "../../world/clock.ts";
import { chooseLicense, licenseFiles, nodesOf, simLicense, simLicenseText } from "../../world/licenses.ts";
import { name, span } from "../fields.ts";
import { on, simulatedStep, stepKind } from "./step.ts";

/** The server.yaml and the license in each backup, by the name of the image of its disk. */
const keptConfigs = (): Map<string, BoltConfig> => new Map();

/** Backups share no name with the images of the fault `keep-image`, or with those of another server. */
const imageOf = (bolt: string, backup: string): string => `backup ${backup} of ${bolt}`;

/** The texts of all license files of a server, by the one that is in force. */
const keptFolders = (): WeakMap<Uint8Array, readonly string[]> => new WeakMap();

/** The license that a server began with, as one that is bound to it. */
function boundAgain(bolt: string, file: Uint8Array, signatures: SignatureScheme): string[] {
  const parsed = parseLicense(file);
  if (!parsed.ok) return [];
  const { nodes, expiresMs } = parsed.value;
  return [simLicenseText(bolt, { nodes, endsMs: expiresMs - epochMs, file: "genuine" }, signatures)];
}

export const serverSteps = [
  simulatedStep("install-license", {
    about: "A server gets another license, chooses among those that it has, and reloads.",
    fields: {
      bolt: name("The server."),
      nodes: z.number().int().min(1).max(10_000_000).default(1_000_000).describe("How many envoys it allows."),
      spare: z
        .number()
        .int()
        .min(0)
        .max(1_000)
        .optional()
        .describe("In place of `nodes`: so many more than are counted."),
      ends: span("1s", "36500d").prefault("3650d").describe("When it ends, counted from the beginning."),
      tier: z.enum(tiers).default("commercial").describe("Its tier."),
      file: z.enum(licenseFiles).default("genuine").describe("How the file arrives, or what is wrong with it."),
      alone: z.boolean().default(false).describe("The other licenses of the server are deleted."),
      unchecked: z.boolean().default(false).describe("The server is hostile, and runs on a forged license."),
    },
    answers: ["reconfigured"],
    notReal: "real servers of a testbed keep the license that they began with",
    play: (step, simulator) => {
      const { bolt, id, tier, file } = step;
      const nodes = nodesOf(step, simulator.server(bolt).license());
      const { signatures, loop } = simulator.world;
      const { config, clock } = simulator.server(bolt);
      const terms = { nodes, endsMs: toMs(step.ends), tier };
      const folders = simulator.state(keptFolders);
      const former = folders.get(config.license) ?? boundAgain(bolt, config.license, signatures);
      const folder = [...(step.alone ? [] : former), simLicenseText(bolt, { ...terms, file }, signatures)];
      const chosen = chooseLicense(
        folder,
        { name: bolt, mode: config.mode, nowMs: clock.wallMs(loop.nowUs) },
        signatures,
      );
      const forged = step.unchecked ? simLicense(bolt, { ...terms, file: "forged" }, signatures) : null;
      const license = forged ?? (chosen.ok ? (chosen.value.license?.file ?? new Uint8Array(0)) : null);
      // The operator puts the files back as they were when the reload is refused.
      if (license === null) return simulator.recordAnswer(id, "LICENSE_REFUSED");
      folders.set(license, step.unchecked ? [] : folder);
      simulator.installLicense(bolt, id, license);
    },
  }),
  stepKind("explain-license", {
    about: "An operator asks what counts against a server's license.",
    fields: { on },
    answers: ["license"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "licence" }, command: ["license", "explain"] }),
  }),
  simulatedStep("trust-clock", {
    about: "An operator confirms the clock of a server, which revokes or renews what it has made in the future.",
    fields: { bolt: name("The server.") },
    notReal: "real servers share the clock of their machine",
    play: ({ bolt }, simulator) => {
      const server = simulator.server(bolt);
      const clockMs = server.clock.wallMs(simulator.world.loop.nowUs);
      simulator.ask(bolt, undefined, { type: "made-in-future", clockMs });
      if (server.isUp()) server.run((driver) => driver.onWall(true));
    },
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
      keep_config: z
        .boolean()
        .default(false)
        .describe(
          "Keeps the server.yaml that is there, as vigocli does if that is valid. Otherwise it counts as lost.",
        ),
      data_lost: z
        .boolean()
        .default(false)
        .describe(
          "The present data cannot be read, so the restore does not keep their removals, revocations and freezes.",
        ),
    },
    answers: ["restored", "no backup"],
    notReal: "use the fault old-image",
    play: ({ at, id, bolt, backup, keep_config: keepsConfig, data_lost: isLost }, simulator) => {
      const image = imageOf(bolt, backup);
      const kept = simulator.state(keptConfigs).get(image);
      if (kept === undefined) return simulator.recordAnswer(id, "no backup");
      const server = simulator.server(bolt);
      // The machine stays where it is.
      const { addresses } = server.config;
      const config = keepsConfig ? { ...server.config, license: kept.license } : { ...kept, addresses };
      const isRecorded = config.mode === "spanner" && (!keepsConfig || server.wasMember());
      server.config = isRecorded ? { ...config, isClaimEdited: false } : config;
      simulator.cause({ at, fault: "old-image", bolt, image, notice: true, keeps_removals: !isLost });
      simulator.recordAnswer(id, "restored");
    },
  }),
] as const;
