/**
 * A machine with real systemd, apt and agent loses all its processes in the midst of a run, and is started anew.
 * VIGO_POWER_CUTS says how often (2), VIGO_POWER_CUT_SEED at which moments (1).
 */
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { Random } from "../../src/core/kernel/random.ts";
import { eventually } from "../../src/programs/trial/trial.ts";
import { hasApt } from "../support/apt-machine.ts";
import { MachineDisk } from "../support/machine-disk.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { offerShop, shopFacts, shopResources } from "../support/shop-machine.ts";
import { canRunSystemd, type SystemdMachine } from "../support/systemd-machine.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const cuts = Number(process.env["VIGO_POWER_CUTS"] ?? 2);
const seed = Number(process.env["VIGO_POWER_CUT_SEED"] ?? 1);
const server = sharedFleet({ names: ["east"], interval: "10s", multicast: "off", checkin: "1s" });
const hostname = "shop.east.example.com";
const logFile = "/var/log/vigo";

interface LoggedRun {
  readonly policyVersion?: number;
  readonly changed: number;
  readonly failed: number;
  readonly tookMs: number;
}

async function installAgent(disk: MachineDisk, machine: SystemdMachine): Promise<void> {
  cpSync(join(import.meta.dirname, "../../.build/run"), disk.path("/srv/run"), { recursive: true });
  cpSync(process.execPath, disk.path("/srv/node"));
  chmodSync(disk.path("/var/lib/vigo"), 0o700);
  disk.write("/srv/package.json", '{"type": "module"}');
  const vigo = ["/srv/node", "/srv/run/src/programs/agent/main.js"];
  const service = `ExecStart=${vigo.join(" ")} run --log-format json
StandardError=append:${logFile}\nKillMode=process`;
  disk.write("/etc/systemd/system/vigo.service", `[Service]\n${service}\n[Install]\nWantedBy=multi-user.target\n`);
  machine.ask(
    ...vigo,
    "enroll",
    "--no-next",
    "--hostname",
    hostname,
    "--token",
    await tokenOf(server("east"), hostname),
  );
  machine.ask("systemctl", "enable", "--quiet", "--now", "vigo");
}

/** Resolves when the machine has begun to apply it. The version of the policy is the number of the round. */
async function publish(round: number, disk: MachineDisk): Promise<void> {
  const stacks = join(server("east").dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [shop]}\n');
  writeFileSync(join(stacks, "configcrates", "shop.vgo"), JSON.stringify({ resources: shopResources(round) }));
  expect(await cli(server("east"), ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
  const hasBegun = (): Promise<boolean> => Promise.resolve(existsSync(disk.path(`/srv/begun-${round}`)));
  await eventually(hasBegun, waitTimeoutMs, () => logOf(disk), 20);
}

function logOf(disk: MachineDisk): string {
  return existsSync(disk.path(logFile)) ? readFileSync(disk.path(logFile), "utf8") : "";
}

function runsOf(round: number, disk: MachineDisk): readonly LoggedRun[] {
  const lines = logOf(disk).split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as LoggedRun).filter(({ policyVersion }) => policyVersion === round);
}

/** One run puts everything right, the next one changes nothing, and the machine itself says that this is true. */
async function expectConverged(round: number, disk: MachineDisk, machine: SystemdMachine): Promise<void> {
  const story = (): string => `${readFileSync(disk.path("/var/log/dpkg.log"), "utf8").slice(-3_000)}${logOf(disk)}`;
  await eventually(() => Promise.resolve(runsOf(round, disk).length >= 2), waitTimeoutMs, story);
  expect(runsOf(round, disk).slice(0, 2), story()).toMatchObject([{ failed: 0 }, { failed: 0, changed: 0 }]);
  for (const [question, answer] of Object.entries(shopFacts(round))) {
    const said = machine.ask("env", "LC_ALL=C", "sh", "-c", `exec 2>&1; ${question}; true`);
    expect(said, `${question}\n${story()}`).toBe(answer);
  }
}

test.skipIf(!canRunSystemd || !hasApt)(
  "AG-22 a machine that is switched off at any moment of a run converges by itself",
  async () => {
    expect(cuts, "VIGO_POWER_CUTS").toBeGreaterThan(0);
    const disk = new MachineDisk();
    offerShop(disk);
    let machine = await disk.boot();
    await installAgent(disk, machine);
    await publish(1, disk);
    await expectConverged(1, disk, machine);
    let runMs = runsOf(1, disk)[0]?.tookMs ?? 0;
    const random = new Random({ seed, counter: 0 });
    for (let round = 2, made = 0; made < cuts; round++) {
      await publish(round, disk);
      await setTimeout(random.below(runMs));
      await machine.switchOff();
      // A cut after the end of the run is not counted, and tells how long runs take by now.
      const [whole] = runsOf(round, disk);
      if (whole === undefined) made++;
      else runMs = whole.tookMs;
      rmSync(disk.path(logFile));
      machine = await disk.boot();
      await expectConverged(round, disk, machine);
    }
  },
  (cuts + 1) * waitTimeoutMs,
);
