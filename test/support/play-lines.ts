/** Plays a scenario given as lines. Its test judges the answers, so refusals are allowed unless the lines say otherwise. */
import { loadScenario } from "../../sim/scenario/load.ts";
import { play, type PlayOptions, type Verdict } from "../../sim/play/play.ts";

const plain: PlayOptions = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 };

export function playLines(lines: readonly string[], options: Partial<PlayOptions> = {}): Verdict {
  const loaded = loadScenario(`${lines.join("\n")}\n`, "test.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return play({ allow_refusals: true, ...loaded.scenario }, { ...plain, ...options });
}
