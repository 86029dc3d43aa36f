/** Plays the text in the playground's editor as `vigosim run` would, and records the whole run for the picture. */
import { required } from "../../src/core/kernel/assert.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { play, type PlayOptions } from "../play/play.ts";
import { HistoryProbe } from "../report/history-probe.ts";
import { pictureLimits } from "../report/history.ts";
import { reportOf } from "../report/verdict-text.ts";
import { agentCount, checkSums, endOf } from "../scenario/bounds.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { boltNames, loadScenario } from "../scenario/load.ts";
import { mixesReleases } from "../scenario/releases.ts";
import type { SimWorld } from "../world/world.ts";
import { playElsewhere, savedFile, textMax, type Outcome, type Played, type Preview } from "./protocol.ts";
import { standingFaults } from "./standing-faults.ts";

/** A tab that runs out of memory dies with the text in its editor, so it gets this share of the simulator's limits. */
const limitShare = 0.01;
const eventsMax = 400_000;

/** Each further preview is four times as long, so all of them together cost little more than the last. */
const firstPreviewUs = 3_000_000;

type OnProgress = (progress: number | Preview) => void;

class TooLarge extends Error {}

/** Why a browser cannot play this scenario; null if it can, as far as that is known beforehand. */
export function whyUnplayable(scenario: Scenario, text: string): Refusal | null {
  if (mixesReleases(scenario))
    return { code: "RELEASE_UNAVAILABLE", message: "A browser cannot build an earlier release." };
  if (scenario.folders !== undefined)
    return { code: "SCENARIO_INVALID", message: "A browser cannot read a folder of stacks." };
  let message =
    excess("characters", text.length, textMax) ??
    excess("servers", boltNames(scenario).length, pictureLimits.servers) ??
    excess("machines", agentCount(scenario), pictureLimits.machines);
  checkSums(scenario, (_path, complaint) => (message ??= complaint.message), limitShare);
  return message === null ? null : { code: "SCENARIO_LARGE", message };
}

function excess(what: string, count: number, max: number): string | null {
  return count > max ? `The scenario has more than the ${max} ${what} that the playground plays.` : null;
}

export function playText(text: string, onProgress: OnProgress = () => undefined): Outcome {
  const loaded = loadScenario(text, savedFile);
  if (!loaded.ok) return { type: "invalid", problems: loaded.problems };
  const { scenario, warnings } = loaded;
  const refused = (refusal: Refusal): Outcome => ({ type: "refused", refusal: { ...refusal, next: playElsewhere } });
  const refusal = whyUnplayable(scenario, text);
  if (refusal !== null) return refused(refusal);
  try {
    return { type: "played", about: scenario.about ?? "", warnings, ...record(scenario, onProgress) };
  } catch (caught) {
    if (caught instanceof TooLarge) return refused({ code: "SCENARIO_LARGE", message: caught.message });
    throw caught;
  }
}

function record(scenario: Scenario, onProgress: OnProgress): Pick<Played, "report" | "history" | "standing"> {
  const endUs = Math.max(1, endOf(scenario));
  let probe: HistoryProbe | undefined;
  let percent = 0;
  let previewUs = firstPreviewUs;
  const options: PlayOptions = {
    seed: scenario.seed,
    inBytes: false,
    realCrypto: false,
    // A run that keeps no record would stay in memory (kept-runs.ts).
    keepRecords: 1,
    onEvent: (_event, { world }) => requireRoom(world),
    onCheck: (_atUs, { world }) => requireRoom(world),
  };
  const verdict = play(scenario, {
    ...options,
    probeOf: (run) => (probe = new HistoryProbe(run, { first: 0, last: eventsMax })),
    onCheck(atUs, { world }) {
      requireRoom(world);
      const reached = Math.min(99, Math.floor((100 * atUs) / endUs));
      if (reached > percent) onProgress((percent = reached));
      if (probe === undefined || atUs < previewUs) return;
      previewUs = 4 * atUs;
      const soFar = probe.history({ violations: [], simulatedMs: atUs / 1_000, events: world.loop.trace.count() });
      const { name, seed, about = "" } = scenario;
      const history = { ...soFar, untilUs: Math.max(atUs, endUs) };
      onProgress({ type: "preview", about, report: { scenario: name, seed }, history, knownUs: atUs });
    },
  });
  const { violations, standing } = standingFaults(verdict, (other) => play(other, options));
  const history = required(probe, "a run was played without its probe").history({ ...verdict, violations });
  return { report: reportOf(savedFile, verdict, 0), history, standing };
}

/** Clones add servers and machines, and only the run shows how many events it has. */
function requireRoom({ loop, processes, envoys }: SimWorld): void {
  const message =
    excess("events", loop.trace.count(), eventsMax) ??
    excess("servers", processes.length, pictureLimits.servers) ??
    excess("machines", envoys.length, pictureLimits.machines);
  if (message !== null) throw new TooLarge(message);
}
