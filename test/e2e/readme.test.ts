/** Each command of the README, at its smallest size. The medium and large tests try their options and mistakes. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { programs } from "../support/run-program.ts";
import { root } from "../support/run-vigosim.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { processesOf } from "../support/trial-processes.ts";

/** Runs a command line in the folder, and returns its output if it succeeds. */
function typed(cwd: string, line: string): string {
  const [name, ...words] = line.replaceAll("scenarios/", `${root}/scenarios/`).split(" ");
  const program = programs[name as keyof typeof programs];
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...words], { cwd, encoding: "utf8" });
  expect(status, `${line}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

test("the scenario of the README is the one that vigosim writes, and passes, also with random faults", () => {
  const folder = tempFolder();
  typed(folder, "vigosim new first.yaml");
  const steps = (file: string) => readFileSync(file, "utf8").match(/(?<=^ {2}- )\{.*\}/gmu);
  expect(steps(join(folder, "first.yaml"))).toEqual(steps(join(root, "README.md")));
  expect(typed(folder, "vigosim run first.yaml --report report.html")).toMatch(/^pass +my first scenario/u);
  expect(readFileSync(join(folder, "report.html"), "utf8")).toContain("my first scenario");
  expect(typed(folder, "vigosim fuzz first.yaml --seeds 1..1 --jobs 1")).toMatch(/^pass /u);
});

test("vigosim fuzzes convergence, explores histories, sweeps and writes the playground", () => {
  const folder = tempFolder();
  expect(typed(folder, "vigosim fuzz --about convergence --seeds 1..1 --jobs 1")).toMatch(/^pass /u);
  expect(JSON.parse(typed(folder, "vigosim explore --depth 1 --jobs 1 -o json"))).toMatchObject({ ok: true });
  const sweep = "vigosim sweep scenarios/sweeps/spread.yaml --set loss=0%,40% --set bolts=3 --seeds 1..1 --jobs 1";
  expect(typed(folder, sweep)).toMatch(/^ *0% .*\n *40% /mu);
  typed(folder, "vigosim playground --out playground.html");
  expect(readFileSync(join(folder, "playground.html"), "utf8")).toContain("<title>vigosim playground</title>");
});

test("vigolicense issues a license that it finds valid", () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "a.pub"), typed(folder, "vigolicense keygen --out a.key"));
  const terms = "--customer Example --tier free --nodes 5 --expires 365d --fingerprint any";
  typed(folder, `vigolicense issue --authority a.key ${terms} --out a.lic`);
  expect(typed(folder, "vigolicense inspect a.lic --authority a.pub")).toContain("This license is valid.");
});

test("npm start -- --once shows the spanner and its machines, and leaves nobody behind", () => {
  const { status, stdout, stderr } = spawnSync("npm", ["start", "--", "--once"], { cwd: root, encoding: "utf8" });
  const output = stdout + stderr;
  expect(status, output).toBe(0);
  for (const served of ["web1.east.example.com  east ", "web1.west.example.com  west ", "db1.north.example.com  north"])
    expect(output).toMatch(new RegExp(`${served} +converged  none   online`, "u"));
  expect(processesOf(output)).toEqual([]);
});
