/** A policy that has the agent's own service restarted, under a real systemd. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { leavingFileName } from "../../src/programs/agent/state-dir.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { scriptArguments } from "../support/joined-code.ts";
import { policyFolder } from "../support/policy-folder.ts";
import { cli, programs } from "../support/run-program.ts";
import { SystemdMachine, canRunSystemd } from "../support/systemd-machine.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"], multicast: "off", checkin: "1s" });
const timeout = 120_000;

async function publish(resources: readonly object[]): Promise<void> {
  const stacks = join(server("east").dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [own]}\n');
  writeFileSync(join(stacks, "configcrates", "own.vgo"), JSON.stringify({ resources }));
  expect(await cli(server("east"), ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
}

test.skipIf(!canRunSystemd)("a run that has its agent restarted ends first, is told, and does it once", async () => {
  const folder = tempFolder();
  const agent = new TrialAgent("web1.east.example.com");
  await agent.enrollHere(await tokenOf(server("east"), agent.hostname), timeout);
  const machine = await SystemdMachine.start();
  const log = join(folder, "log");
  const start = `${process.execPath} ${programs.vigo} run --log-format json --state ${agent.state}`;
  const service = `ExecStart=${start}\nStandardError=append:${log}\nKillMode=process\n`;
  const unit = `[Unit]\nDefaultDependencies=no\n[Service]\n${service}`;
  machine.ask("sh", "-c", 'echo "$0" > /etc/systemd/system/keeper.service', unit);
  machine.ask("systemctl", "start", "keeper");

  /** What the log says, as `running` for each start and the number of changes for each run. */
  const story = (): string => {
    const lines = existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : [];
    const told = lines.map((line) => JSON.parse(line) as { readonly msg: string; readonly changed?: number });
    return told.flatMap(({ msg, changed }) => (msg === "running" ? [msg] : (changed?.toString() ?? []))).join(" ");
  };
  /** It is at rest when a run after the restart has changed nothing. */
  const rests = (wanted: RegExp): Promise<void> => expect.poll(story, { timeout }).toMatch(wanted);
  const file = (name: string, more: object = {}): object => ({ file: join(folder, name), content: "x", ...more });

  await publish([file("a", { notify: ["service keeper.service"] }), { service: "keeper.service" }, file("b")]);
  await rests(/^running 3 running 0/u);
  expect(existsSync(join(folder, "b"))).toBe(true);

  const restart = {
    command: "restart",
    run: `systemctl restart keeper; echo done; touch ${folder}/e`,
    refresh_only: true,
  };
  await publish([file("c", { notify: ["command restart"] }), restart, file("d")]);
  await rests(/^running 3 running 0[ 0]* 3 running 0/u);
  expect(["d", "e"].map((name) => existsSync(join(folder, name)))).toEqual([true, true]);

  const { runs } = expectAnswer(await server("east").ask("runs", { envoy: agent.hostname }), "runs");
  expect(runs.filter(({ counts }) => counts.changed === 3)).toHaveLength(2);

  // Without its bolt, a `vigo leave` interrupts a run and fails. The same process goes on, and still owes the restart.
  const leaving = join(agent.state, leavingFileName);
  await publish([
    { command: "drift", run: "rm f", only_if: "mv go going", cwd: folder },
    file("f", { notify: ["service keeper.service"] }),
    { service: "keeper.service" },
    { command: "leave", run: `touch ${leaving}; sleep 1`, only_if: "rm going", cwd: folder },
  ]);
  await rests(/ 2 running 0[ 0]*$/u);
  const before = readFileSync(log, "utf8").length;
  const logs = (text: string) => expect.poll(() => readFileSync(log, "utf8").slice(before), { timeout }).toMatch(text);
  await server("east").end();
  await logs("no answer");
  const mainPid = () => machine.ask("systemctl", "show", "--value", "--property=MainPID", "keeper");
  const pid = mainPid();
  writeFileSync(join(folder, "go"), "");
  await logs("resting after vigo leave");
  expect(mainPid()).toBe(pid);
  rmSync(leaving);
  server("east").start();
  await expect.poll(mainPid, { timeout }).not.toBe(pid);
});

test.skipIf(!canRunSystemd)("a restart stays owed if systemctl fails, unless the agent is being stopped", async () => {
  const machine = await SystemdMachine.start();
  const told = join(tempFolder(), "told");
  const urlOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);
  const program = `const { a, applyIn, refreshesInMemory } = await import(${urlOf("../support/apply-catalog.ts")});
    const { createProgramRunner } = await import(${urlOf("../../src/programs/agent/resources/commands/program.ts")});
    for (const isStopped of [false, true]) {
      const shutdown = new AbortController();
      const run = async (words, how) => {
        // The stop comes during the step's first program. A restart that is asked for after it would undo the stop.
        if (shutdown.signal.aborted) console.log("after the stop:", ...words);
        if (isStopped && steps.length > 0) shutdown.abort();
        if (!words.includes("--no-block")) return createProgramRunner(null)(words, how);
        console.log(words.at(-4));
        return { type: "signal", signal: "SIGTERM", output: "" };
      };
      const refreshes = refreshesInMemory(["service keeper"]);
      const steps = [];
      const options = { run, refreshes, shutdown: shutdown.signal, defer: (step) => steps.push(step) };
      await applyIn(null, [a("service", { name: "keeper" })], options);
      console.log(await steps[0]().then(() => "done", () => "failed"), JSON.stringify(refreshes.ids()));
    }`;
  const unit = ["Type=oneshot", "DefaultDependencies=no", `StandardOutput=file:${told}`].flatMap((one) => ["-p", one]);
  machine.ask(
    "systemd-run",
    "--quiet",
    "--same-dir",
    "--unit=keeper",
    ...unit,
    process.execPath,
    ...scriptArguments(program),
  );
  expect(readFileSync(told, "utf8")).toBe('try-restart\nfailed ["service keeper"]\ntry-restart\ndone []\n');
});

test.skipIf(!canRunSystemd)("an upgrade of the package starts no stopped agent, unlike an installation", async () => {
  const machine = await SystemdMachine.start();
  const sh = (line: string): string => machine.ask("sh", "-ec", line).trim();
  const unit = "[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=sleep 600\n[Install]\nWantedBy=multi-user.target";
  sh(`echo '${unit}' > /etc/systemd/system/keeper.service; systemctl enable keeper`);
  const scripts = ["units.sh", "vigo/steps.sh"].map((name) => `. ${process.cwd()}/src/packaging/debian/${name}`);
  // The other parts of the script would change this machine.
  const inert = ["install", "chmod", "adopt_units", "adopt_links", "enable_unit", "remove_bootstrapped"];
  const stubs = [...inert.map((name) => `${name}() { :; }`), "stray_process() { false; }"];
  const after = (step: string): string => {
    // An empty root stands for a machine without the policy-rc.d of containers.
    const places = `export DPKG_ROOT=${tempFolder()}; upgrading=$DPKG_ROOT/mark`;
    sh(["name=keeper", ...scripts, ...stubs, places, `preinst ${step}; postinst`].join("\n"));
    return sh("systemctl show --value --property=MainPID keeper");
  };
  expect(after("upgrade")).toBe("0");
  const first = after("install");
  expect(new Set(["0", first, after("upgrade")]).size).toBe(3);
  sh("systemctl kill -s KILL keeper; until systemctl --quiet is-failed keeper; do sleep 0.1; done");
  expect(after("upgrade")).not.toBe("0");
});

test("a command makes the same modes under any umask of the agent", () => {
  const root = tempFolder();
  const folder = policyFolder([{ command: "c", run: "mkdir made" }]);
  const words = [process.execPath, programs.vigo, "apply", folder, "--hostname", "web1", "--root", root, "--yes"];
  execFileSync("sh", ["-c", 'umask 077; exec "$@"', "sh", ...words], { stdio: "pipe" });
  expect(statSync(join(root, "made")).mode & 0o777).toBe(0o755);
});
