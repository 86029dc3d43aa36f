/** A folder that the last release has published, with real programs of that release and of today. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { node, restart, said, startAgent } from "./neighbors.ts";
import { programsOf, type Programs } from "./releases.ts";

const before = programsOf(lastReleaseCommit);

/** The last release finds no difference between the editions here, though there is one. */
const crate = `variables: {tls: yes}
resources:
  - file: /says
    template: true
    content: '{% if envoy.codename == "jammy" and tls == true %}tls{% else %}plain{% endif %}'
`;

test("PO-140 PO-141 a crate without an edition keeps its meaning over the upgrade, until it names edition 2", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east"], remotePublish: true });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const run = ({ vigocli }: Programs, line: string): string => {
    const words = [vigocli, "--config", east.configFile, ...line.split(" ")];
    const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
    return stdout + stderr;
  };
  const stacks = join(east.dataDir, "stacks");
  const write = (head: string): void => writeFileSync(join(stacks, "configcrates/web.vgo"), head + crate);
  const refusal = /EDITION_NEEDED.*configcrates\/web\.vgo.*`edition: 1`.*`edition: 2`/su;
  await restart(east, before);
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [web]}\n');
  write("");
  for (const line of ["spanner init", "config publish --yes"])
    node(before.vigocli, "--config", east.configFile, ...line.split(" "));
  const pulled = tempFolder();
  run(before, `config pull --stacks ${pulled}`);
  expect(run(programs, `config publish --yes --stacks ${pulled}`)).toMatch(refusal);

  await restart(east, programs);
  const machine = await startAgent(east, "web1", programs.vigo);
  mkdirSync(join(machine.root, "etc"), { recursive: true });
  writeFileSync(join(machine.root, "etc/os-release"), "ID=ubuntu\nVERSION_ID=22.04\nVERSION_CODENAME=jammy\n");
  await expect.poll(() => said(machine)).toBe("plain");
  for (const build of [before, programs]) expect(run(build, "config publish --yes")).toMatch(refusal);
  run(programs, "config pull");
  expect(readFileSync(join(stacks, "configcrates/web.vgo"), "utf8")).toBe(`edition: 1\n${crate}`);
  expect(run(programs, "config publish --yes -o json")).toMatch(/"version": 1,.*"isNew": false/su);

  write("edition: 2\n");
  const preview = run(programs, "config publish --dry-run");
  expect(preview).toContain("changed crate web: from edition 1 to edition 2\n");
  expect(preview).not.toMatch(/\/says|envoy\.edition/u);
  run(before, "config publish --yes");
  await expect.poll(() => said(machine)).toBe("tls");
});
