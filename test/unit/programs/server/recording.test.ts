/** Recordings on disk. */
import { readFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openRecording } from "../../../../src/programs/server/recording.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("each segment is a file of its own, and the oldest make room", () => {
  const folder = join(tempFolder(), "recording");
  const sink = openRecording(folder, () => undefined);
  for (let segment = 1; segment <= 10; segment++) {
    sink.begin(`head ${segment}`);
    sink.append(`step ${segment}`);
  }
  const names = readdirSync(folder).sort();
  expect(names).toEqual(Array.from({ length: 8 }, (_, at) => `${String(at + 3).padStart(8, "0")}.rec`));
  expect(readFileSync(join(folder, "00000010.rec"), "utf8")).toBe("head 10\nstep 10\n");
});

test("a disk that fails ends the recording, which is said once, and nothing else", () => {
  const folder = join(tempFolder(), "recording");
  const told: string[] = [];
  const sink = openRecording(folder, (why) => told.push(why));
  sink.begin("head");
  rmSync(folder, { recursive: true });
  sink.append("step");
  sink.append("another step");
  sink.begin("another head");
  expect(told).toHaveLength(1);
  expect(told[0]).toContain("ENOENT");
});
