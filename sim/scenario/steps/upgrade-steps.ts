/** The steps of scenario files that install versions and releases of servers and agents, and upgrade agents. */
import { z } from "zod";
import { programsBytes } from "../../../src/core/authors/programs.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import { after, type Micros } from "../../../src/core/kernel/time.ts";
import { parseHostname } from "../../../src/core/pattern/hostname.ts";
import type { Signing } from "../../../src/core/policy/signing.ts";
import { lastRelease } from "../../../src/core/kernel/oldest-peer.ts";
import { earlierField, type ReleaseName } from "../../world/release-names.ts";
import { AgentInstallation, archiveOf, upgradeFates } from "../../world/agent-upgrade.ts";
import { authorsOf } from "../../world/authors.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import { name, names, span } from "../fields.ts";
import type { Simulator } from "./operator.ts";
import { hosts, on, simulatedStep } from "./step.ts";

const notReal = "Real processes all run one version.";
const version = z
  .string()
  .regex(/^\d{1,4}\.\d{1,4}\.\d{1,4}(?:\+\d{1,14})?$/u, "A version is like 0.2.0 or 0.2.0+20260101120000.")
  .describe("Such as 0.2.0.");

const installing = {
  bolts: names("The servers. One that runs is stopped, and started again.").optional(),
  envoys: hosts.optional(),
  takes: span("1ms", "1d").prefault("1s").describe("How long a server is down for it."),
};

export const signatures = [
  "rightly",
  "by too few",
  "for other machines",
  "for another program",
  "under another list",
] as const;

export const upgradeSteps = [
  simulatedStep("install-servers", {
    about: "Servers get another version, with its archive of the agent. Those that run are restarted.",
    fields: { bolts: names("The servers."), version },
    notReal,
    play: (step, simulator) => {
      for (const server of step.bolts.map((one) => simulator.server(one))) {
        server.config = { ...server.config, softwareVersion: step.version };
        if (server.isUp() && !server.isPaused()) server.restart();
      }
    },
  }),
  simulatedStep("install-agents", {
    about: "Agents get another version by hand, in place of 0.1.0. Those that run are restarted.",
    fields: {
      envoys: hosts,
      version,
      upgrade: z.enum(upgradeFates).default("works").describe("How their upgrades go."),
      trial: span("0s", "10m").prefault("2s").describe("How long the first run of a new agent takes."),
    },
    notReal,
    play: (step, simulator) => {
      for (const machine of simulator.machines(step.envoys)) {
        machine.installation = new AgentInstallation(step.version, step.upgrade, step.trial);
        restartIfUp(machine);
      }
    },
  }),
  simulatedStep("upgrade", {
    about:
      "Servers and agents of an earlier release get the current build. With `on`, an operator orders the upgrade of each of these agents instead, all at once.",
    fields: {
      ...installing,
      all: z.boolean().optional().describe("All servers and agents at once, and the machines that enroll later."),
      on: on.optional(),
      bolt: name("The bolt that is to upgrade them; the owner of each unless given.").optional(),
      named: z.string().max(253).optional().describe("The hostname in the order; that of each unless given."),
      signed: z.enum(signatures).optional().describe("How the authors of each machine sign it; not unless given."),
    },
    answers: ["upgrades"],
    notReal,
    play: (step, simulator) => {
      if (step.on === undefined) return install("current", step, simulator);
      for (const machine of simulator.machines(step.envoys ?? "")) {
        const receipt = machine.saved?.receipt.message;
        const hostname = parseHostname(step.named ?? receipt?.hostname ?? "");
        if (receipt === undefined || !hostname.ok) continue;
        const bolt = step.bolt === undefined ? receipt.placement.owner : simulator.keyOf(step.bolt);
        const offered = simulator.world.byId(bolt)?.config.softwareVersion ?? "";
        const signing = step.signed && signingFor(machine, receipt.hostname, offered, step.signed, simulator);
        const order = { envoy: machine.id, hostname: hostname.value, signing, dryRun: false };
        simulator.ask(step.on, step.id, { type: "upgrades", bolt, order });
      }
    },
  }),
  simulatedStep("downgrade", {
    about: "Servers and agents go back to the last release, on the same data.",
    fields: {
      ...installing,
      release: earlierField
        .optional()
        .describe("That release. A later build then refuses the scenario, and does not take another."),
    },
    notReal,
    play: (step, simulator) => install(lastRelease, step, simulator),
  }),
  simulatedStep("list-upgrades", {
    about: "Somebody asks how the upgrades of a bolt's agents have gone.",
    fields: { on, bolt: name("The bolt that upgrades them.") },
    answers: ["upgrades"],
    notReal,
    play: (step, simulator) => simulator.ask(step.on, step.id, { type: "upgrades", bolt: step.bolt, order: null }),
  }),
] as const;

type Installing = z.output<z.ZodObject<typeof installing>> & {
  readonly at: Micros;
  readonly all?: boolean | undefined;
  readonly dry_run?: unknown;
};

/** Those that have the release already are left alone, and those that are down stay so. */
function install(release: ReleaseName, step: Installing, simulator: Simulator): void {
  if (step.dry_run === true) return;
  const { at, all = false, takes } = step;
  const { bolts = [], envoys } = all ? { bolts: simulator.world.processes.map((one) => one.name), envoys: "*" } : step;
  const installer = required(simulator.world.installer, "a step changes a release in a run that mixes none");
  if (all) installer.upgradeNewcomers();
  for (const bolt of bolts) {
    const server = simulator.server(bolt);
    if (installer.installServer(server, release) && server.isUp())
      simulator.cause({ at, fault: "stop", bolt, until: after(at, takes) });
  }
  for (const machine of envoys === undefined ? [] : simulator.machines(envoys)) {
    if (installer.installAgent(machine, release) && machine.isUp())
      simulator.cause({ at, fault: "agent-restart", envoys: machine.hostname });
  }
  // No pattern finds a machine whose hostname a later one has too.
  for (const machine of all ? simulator.world.envoys : []) {
    if (installer.installAgent(machine, release)) restartIfUp(machine);
  }
}

function restartIfUp(machine: SimEnvoy): void {
  if (!machine.isUp()) return;
  machine.crash();
  machine.start();
}

/** Undefined for a machine without authors. */
function signingFor(
  machine: SimEnvoy,
  hostname: string,
  offered: string,
  how: (typeof signatures)[number],
  { world }: Simulator,
): Signing | undefined {
  const authors = authorsOf(world);
  const list = authors.lists.get(machine.authors?.trust.list ?? "");
  if (list === undefined) return undefined;
  const bytes = programsBytes(
    how === "under another list" ? sha256Hex(new Uint8Array(1)) : list.hash,
    how === "for other machines" ? `not-${hostname}` : hostname,
    [archiveOf(how === "for another program" ? "another" : offered).digest],
  );
  const keys = how === "by too few" ? list.keys.slice(0, list.need - 1) : list.keys;
  return { lists: [], release: authors.sign({ bytes, signatures: [] }, "vigo-upgrade", keys), salt: new Uint8Array(0) };
}
