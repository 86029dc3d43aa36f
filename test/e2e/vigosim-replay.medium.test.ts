/** `vigosim replay` as its users run it. */
import { expect, test } from "vitest";
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Recorder } from "../../src/core/driver/recorder.ts";
import { loadScenario } from "../../sim/scenario/load.ts";
import { play } from "../../sim/play/play.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

const root = join(import.meta.dirname, "..", "..");
const program = programs.vigosim;

/** A folder as vigosrv --record leaves it, of b1 in a short story with real keys. */
function recording(segmentBytes: number): string {
  const folder = join(tempFolder(), "recording");
  mkdirSync(folder);
  const file = join(root, "scenarios", "admission", "found-and-join.yaml");
  const loaded = loadScenario(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const segments: string[] = [];
  const sink = {
    begin: (line: string) => void segments.push(`${line}\n`),
    append: (line: string) => void segments.push(`${segments.pop() ?? ""}${line}\n`),
  };
  const ignored = { begin: (): void => undefined, append: (): void => undefined };
  const recorderOf = (bolt: string): Recorder => new Recorder(bolt === "b1" ? sink : ignored, segmentBytes);
  play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: true, keepRecords: 0, recorderOf });
  segments.forEach((text, at) => writeFileSync(join(folder, `${String(at + 1).padStart(8, "0")}.rec`), text));
  return folder;
}

function replayed(folder: string): { readonly code: number | null; readonly stdout: string; readonly stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, "replay", folder], { encoding: "utf8" });
  return { code: status, stdout, stderr };
}

test("HO-6 the same: exit 0, and how much of it", () => {
  const one = replayed(recording(10_000_000));
  expect(one.stdout).toMatch(/^same {2}\d+ steps in 1 segment\n$/u);
  const many = replayed(recording(20_000));
  expect(many.stdout).toMatch(/^same {2}\d+ steps in (?:[2-9]|\d\d) segments\n$/u);
  expect(one.code).toBe(0);
  expect(many.code).toBe(0);
});

test("HO-6 a later segment with another image: exit 1, the line, the place and both sides", () => {
  const folder = recording(20_000);
  const second = join(folder, readdirSync(folder).sort()[1] ?? "");
  const text = readFileSync(second, "utf8");
  writeFileSync(second, text.replace('"phase":"member"', '"phase":"left\\u001b[2J"'));
  const { code, stdout } = replayed(folder);
  expect(code).toBe(1);
  expect(stdout).toMatch(/^DIVERGED at line \d+: the segment begins with another state than the earlier/u);
  expect(stdout).toContain("  at:       world.phase\n");
  expect(stdout).toContain('  replayed: "member"\n');
  expect(stdout).not.toContain("\u001b");
});

test("what is no recording: exit 2, and how to make one", () => {
  const folder = recording(10_000_000);
  const [file = ""] = readdirSync(folder);
  writeFileSync(join(folder, file), '{"segment":2,"at":1,"image":{}}\n');
  const damaged = replayed(folder);
  expect({ code: damaged.code, stdout: damaged.stdout }).toEqual({ code: 2, stdout: "" });
  expect(damaged.stderr).toContain("RECORDING_UNREADABLE: Line 1:");
  writeFileSync(join(folder, file), '{"segment":5,"at":1,"image":{}}\n');
  expect(replayed(folder).stderr).toContain("of another version. Next: git checkout 91571c5, then vigosim replay");
  const missing = replayed(join(folder, "none"));
  expect(missing.code).toBe(2);
  expect(missing.stderr.startsWith("RECORDING_MISSING")).toBe(true);
});
