/** The gallery, and the commands with which a newcomer finds scenarios, faults and topics. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { topFolder } from "../../sim/host/files.ts";
import { galleryFiles } from "../../sim/host/gallery.ts";

function vigosim(args: string): { status: number | null; stdout: string; stderr: string } {
  const cwd = topFolder();
  return spawnSync(process.execPath, [join(cwd, ".build/run/sim/main.js"), ...args.split(" ")], {
    cwd,
    encoding: "utf8",
  });
}

function inTerminal(command: string): string {
  const words = ["-qec", `"${process.execPath}" .build/run/sim/main.js ${command}`, "/dev/null"];
  return spawnSync("script", words, { cwd: topFolder(), encoding: "utf8" }).stdout.replaceAll("\r", "");
}

test("a script that reads list or faults gets all, and nothing else", () => {
  const { stdout } = vigosim("list");
  expect(stdout).toContain("/standby/");
  expect(stdout.replaceAll(/^.*\.yaml\n {4}.*\n/gmu, "")).toBe("");
  expect(vigosim("faults").stdout).toMatch(/^ {2}partition:/mu);
});

test("each scenario of the gallery says in two sentences what to watch, and fits into an editor", () => {
  expect(galleryFiles()[0]).toMatchObject({ file: "01-partition.yaml", name: "a partition" });
  for (const { file, about, text } of galleryFiles()) {
    expect(about.split(". "), file).toHaveLength(2);
    expect(text, file).not.toMatch(/.{81}/u);
  }
});

test("the gallery passes strictly, without a warning and with its ends judged", () => {
  const { stdout, stderr } = vigosim("run scenarios/gallery --strict");
  expect(stderr + stdout.replaceAll(/^pass .*\n/gmu, "")).toBe(`${galleryFiles().length} passed, 0 failed\n`);
});

test("several seeds end with the median and the worst time to converge", () => {
  const { stdout } = vigosim("run scenarios/gallery/07-lagging-peer.yaml --seeds 1..2");
  expect(stdout).toMatch(/\(median of 2 seeds\), at worst .*\n2 passed, 0 failed\n$/u);
});

test("a single run prints its figures, and has them in JSON", () => {
  const command = "run scenarios/gallery/16-time-to-heal.yaml";
  expect(vigosim(command).stdout).toMatch(
    /^ +spread of writes: .*\n +marked as link down: 3\.0 s [^]*^ +traffic of a bolt: /mu,
  );
  expect(JSON.parse(vigosim(`${command} -o json`).stdout)).toMatchObject({
    runs: [{ figures: { heal: { count: 3, never: 0 }, traffic: { bolts: [{ bolt: "b1" }, {}, {}] } } }],
  });
});

test("list shows the gallery on one screen, and leads to the playground and to the rest", () => {
  const stdout = inTerminal("list");
  expect(stdout).toMatch(/^.*01-partition\.yaml\n {4}a partition\n[^]*vigosim playground[^]* standby, sweeps\n$/u);
  expect(stdout.split("\n").length).toBeLessThan(44);
  expect(vigosim("list load").stdout).toMatch(/^(?:.*\/load\/.*\n {4}.*\n)+$/u);
});

test("faults names all on one screen, and explains those that are asked for", () => {
  const stdout = inTerminal("faults");
  expect(stdout).toMatch(/ found,[^]* partition,/u);
  expect(stdout.split("\n").length).toBeLessThan(50);
  expect(vigosim("faults partition found").stdout.match(/(?<=^ {2})\S+(?=:)/gmu)).toEqual(["found", "partition"]);
  const { status, stderr } = vigosim("faults partiton");
  expect({ status, stderr }).toEqual({
    status: 2,
    stderr: expect.stringMatching(/BAD_USAGE[^]*vigosim faults partition/u) as unknown,
  });
});
