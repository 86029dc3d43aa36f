/** Bolts of whole stories are recorded as vigosrv --record would, in small segments, and replayed. */
import { expect, test } from "vitest";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Bolt, type BoltImage } from "../../../src/core/bolt/bolt.ts";
import { Recorder } from "../../../src/core/driver/recorder.ts";
import { replay } from "../../../src/core/driver/replay.ts";
import { createStandInSignatures } from "../../../src/adapters/crypto/stand-in.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { play, standInSalt } from "../../../sim/play/play.ts";

const scenarios = join(import.meta.dirname, "..", "..", "..", "scenarios");

/** Lines of the recording of each bolt, over all its starts. */
function recorded(file: string): ReadonlyMap<string, string[]> {
  const loaded = loadScenario(readFileSync(join(scenarios, file), "utf8"), file);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const lines = new Map<string, string[]>();
  const recorderOf = (bolt: string): Recorder => {
    const own = lines.get(bolt) ?? [];
    lines.set(bolt, own);
    const append = (line: string): void => void own.push(line);
    return new Recorder({ begin: append, append }, 20_000);
  };
  play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0, recorderOf });
  return lines;
}

test("HO-6 BO-6 each segment leads to the image the next begins with, though oracles look at bolts in between", () => {
  const files = [
    "admission/minter-restarted",
    "gossip/cloned-identity",
    "roster/removal-with-a-cut",
    "gossip/clocks",
    "fleet/reassign",
    "fleet/enroll-at-the-wrong-bolt",
  ];
  const signatures = createStandInSignatures(standInSalt);
  let bolts = 0;
  let segments = 0;
  for (const file of files) {
    for (const [bolt, lines] of recorded(`${file}.yaml`)) {
      const replayed = replay(lines, (image) => Bolt.restore(image as BoltImage), signatures);
      expect(replayed, `${bolt} of ${file}`).toMatchObject({ type: "same" });
      bolts++;
      segments += replayed.type === "same" ? replayed.segments : 0;
    }
  }
  expect(segments).toBeGreaterThan(5 * bolts);
});
