/** From a release to today's programs and back, as docs/operating/upgrading.md says it, with real processes. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { managedFile, writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { cli, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import type { Programs } from "./spanner.ts";

/** Starts the server from these programs, whether or not it was running. */
export async function restart(server: TrialServer, { vigosrv }: Programs): Promise<void> {
  await server.end();
  server.start([], vigosrv);
  await server.ready();
}

/** What a program prints; throws if it fails. */
export function node(...args: readonly string[]): string {
  return execFileSync(process.execPath, args, { encoding: "utf8", stdio: "pipe" });
}

/** `hasAgentTable` says whether a bolt of the release sends the versions of its agents to other bolts. */
export async function goUpAndBack(before: Programs, { hasAgentTable = true } = {}): Promise<void> {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], checkin: "2s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  await Promise.all(fleet.servers.map((server) => restart(server, before)));
  await foundTrial(fleet.servers);
  const machines = ["east", "west"].map((name) => new TrialMachine(`db1.${name}.example.com`, tempFolder()));
  for (const machine of machines) {
    const { hostname, root } = machine;
    node(before.vigo, "enroll", "--token", await tokenOf(east, hostname), "--hostname", hostname, "--root", root);
    onTestFinished(() => machine.signal("SIGKILL"));
  }
  const crate = join(writeTrialStacks(east.dataDir, 1), "configcrates", "welcome.vgo");
  // Those of east and the agent of west; those of west, the agent of east, and the vigocli that is used at east.
  const stages = [
    [before, before],
    [programs, before],
    [programs, programs],
    [before, programs],
    [before, before],
  ] as const;
  for (const [at, stage] of stages.entries()) {
    for (const side of [0, 1] as const) {
      if (stages[at - 1]?.[side] === stage[side]) continue;
      if (at > 0) await restart(side === 0 ? east : west, stage[side]);
      await machines[1 - side]?.end();
      machines[1 - side]?.start(["run"], stage[side].vigo);
    }
    writeFileSync(crate, readFileSync(crate, "utf8").replace(/greeting: .*/u, `greeting: Stage ${at}`));
    node(stage[1].vigocli, "--config", east.configFile, "config", "publish", "--yes");
    const envoys = [stage[1], stage[0]].map(({ vigo }) => ({
      status: "converged",
      policyVersion: at + 1,
      agent: { version: node(vigo, "--version").trim() },
    }));
    for (const server of fleet.servers) {
      await expect.poll(() => server.ask("envoys", { source: "fanout" }), { interval: 300 }).toMatchObject({ envoys });
    }
    for (const { root } of machines) expect(readFileSync(join(root, managedFile), "utf8")).toContain(`Stage ${at}`);
    if (at === 1) {
      // An older bolt skips the filters that it does not know.
      const applied = { status: "converged,failed", policyState: "applied", source: "fanout" } as const;
      expect(await east.ask("envoys", applied)).toMatchObject({ envoys });
      expect(await east.ask("envoys", { ...applied, policyState: "pending" })).toMatchObject({ envoys: [] });
      const cached = {
        envoys: [envoys[0], { policyState: "applied", agent: hasAgentTable ? envoys[1]?.agent : null }],
      };
      await expect.poll(() => east.ask("envoys", { source: "local" }), { interval: 300 }).toMatchObject(cached);
    }
    if (at === 2)
      await expect.poll(() => east.ask("envoys", { source: "local" }), { interval: 300 }).toMatchObject({ envoys });
    if (at === 1) expect((await cli(east, "envoys upgrade --pattern * --dry-run".split(" "))).code).toBe(0);
  }
  for (const { hostname } of machines) node(before.vigocli, "--config", west.configFile, "runs", "show", hostname, "1");
  node(before.vigocli, "--config", west.configFile, "audit", "verify");
}
