/** Plays one case of a rehearsal until its rollout has finished, is halted or is stuck, and says how far it got. */
import { refusalOfProblems } from "../../src/adapters/yaml/problem.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { done, refused, type Outcome, type Refusal } from "../../src/core/kernel/refusal.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import type { AdminAnswer } from "../../src/core/protocol/admin.ts";
import type { RolloutPreview, RolloutStatus } from "../../src/core/protocol/rollouts.ts";
import { loadScenario } from "../scenario/load.ts";
import { playUntil } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { caseText, publisherOf, timingOf, type Case, type Stage } from "./cases.ts";

export interface PlayedWave extends Pick<RolloutPreview["waves"][number], "selects" | "bakeMs" | "machines"> {
  /** Counted from the publish; null if it has not passed. */
  readonly passedAfterMs: number | null;
}

/** Times count from the publish. */
export interface PlayedCase extends Case {
  /** As the bolt that published has it. A rollout that is `held` neither goes on nor is halted there. */
  readonly state: "finished" | "halted" | "held";
  readonly wave: number;
  /** When it finished or was first halted; null if it is held. */
  readonly afterMs: number | null;
  readonly playedMs: number;
  /** All machines, and those whose policy the version changes. */
  readonly machines: number;
  readonly changed: number;
  /** The machines that no bolt has enrolled, which get no version. */
  readonly unenrolled: number;
  /** The machines that have applied the version, and those of them that it harms. */
  readonly reached: number;
  readonly harmed: number;
  readonly waves: readonly PlayedWave[];
  readonly canaries: readonly string[];
  /** The bolts that the rollout still waits for, and those that it went on without. */
  readonly waitingFor: readonly string[];
  readonly leftOut: readonly string[];
}

const answerUs = 60_000_000;

/** Is refused as the publish is. */
export function playCase(stage: Stage, one: Case): Outcome<PlayedCase> {
  const { publishUs } = timingOf(stage);
  const loaded = loadScenario(caseText(stage, one, { settleUs: 0, expect: [], pathOf: String }), stage.file);
  if (!loaded.ok) return refused(refusalOfProblems(loaded.problems));
  const options = { seed: stage.seed, inBytes: false, realCrypto: false, keepRecords: 0 };
  const run = playUntil(loaded.scenario, options, publishUs - 1);
  const { world, model } = run;
  const publisher = run.bolt(publisherOf(stage, one));
  const changed = countChanged(run, required(loaded.scenario.folders?.get(stage.stacks), "a folder is unread").policy);
  const reached = watchReach(run);
  const earlier = model.history.requests.length;
  world.run(publishUs + answerUs);
  const answer = model.history.requests.slice(earlier).find(({ request }) => request.type === "config-publish")?.answer;
  if (answer?.type === "refused") return refused(answer.refusal);
  const preview = answer?.type === "published" ? answer.rollout : undefined;
  if (preview === undefined) return refused(answer?.type === "published" ? sameAsBase : notPublished(publisher));
  playToRest(run, publisher, reached, stage, one);
  const playedMs = Math.ceil((world.loop.nowUs - publishUs) / 1_000);
  const counts = {
    machines: world.envoys.length,
    changed,
    unenrolled: world.envoys.filter(({ saved }) => saved === null).length,
    reached: reached.size,
    harmed: world.envoys.filter(({ machine }) => machine.harmLog().length > 0).length,
  };
  const [broken] = world.bugs;
  if (broken !== undefined) throw broken.bug;
  const status = statusAt(run, publisher);
  const since = (wallMs: number | null | undefined): number | null => (wallMs ? wallMs - status.startedMs : null);
  const state = status.state === "finished" || status.state === "halted" ? status.state : "held";
  const waves = preview.waves.map(({ selects, bakeMs, machines }, at) => {
    return { selects, bakeMs, machines, passedAfterMs: since(status.waves[at]?.passedMs) };
  });
  return done({
    ...one,
    state,
    wave: status.wave,
    afterMs: state === "halted" ? since(status.halts[0]?.wallMs) : (waves.at(-1)?.passedAfterMs ?? null),
    playedMs,
    ...counts,
    waves,
    canaries: preview.canaries.map(({ hostname }) => hostname),
    waitingFor: state === "held" ? status.waitingFor : [],
    leftOut: preview.leftOut,
  });
}

/** The publish counts no machines of a bolt that is cut off. */
function countChanged({ world }: ScenarioRun, policy: Policy): number {
  const live = new LivePolicy(policy, 0, "");
  return world.envoys.filter(({ saved, machine }) => {
    const fingerprint = saved === null ? "" : live.fingerprintFor(saved.receipt.message.hostname);
    return fingerprint !== "" && fingerprint !== machine.fingerprint;
  }).length;
}

/** The set to which each machine is added that applies another catalog than it has now. */
function watchReach({ world }: ScenarioRun): ReadonlySet<SimEnvoy> {
  const before = new Map(world.envoys.map((envoy) => [envoy, envoy.machine.fingerprint]));
  const reached = new Set<SimEnvoy>();
  const { onRun } = world;
  world.onRun = (envoy, run) => {
    onRun?.(envoy, run);
    if (run.fingerprint !== before.get(envoy)) reached.add(envoy);
  };
  return reached;
}

/** It only watches, so that the written scenario has the same events. */
function playToRest(
  { world }: ScenarioRun,
  publisher: SimProcess,
  reached: ReadonlySet<SimEnvoy>,
  stage: Stage,
  { cut }: Case,
): void {
  const { stuckUs } = timingOf(stage);
  const { checkin } = stage.spanner.bolts;
  let last = { text: "", sinceUs: 0 };
  for (;;) {
    const { nowUs } = world.loop;
    const brief = publisher.status()?.rollout;
    const text = `${brief?.state} ${brief?.wave} ${reached.size}`;
    if (text !== last.text) last = { text, sinceUs: nowUs };
    // A bolt that is cut off hears of no halt, and goes on with its wave.
    const isOver = brief === undefined || (brief.state === "halted" && cut?.when !== "during");
    if (nowUs - last.sinceUs >= (isOver ? 2 * checkin : stuckUs)) return;
    world.run(nowUs + checkin);
  }
}

function statusAt({ world }: ScenarioRun, publisher: SimProcess): RolloutStatus {
  const answers: AdminAnswer[] = [];
  world.ask(publisher, { type: "rollout-status" }, (answer) => answers.push(answer));
  world.run(world.loop.nowUs + answerUs);
  const [answer] = answers;
  return required(answer?.type === "rollout" ? answer.rollout : null, "a bolt does not know its own rollout");
}

const sameAsBase = {
  code: "USAGE_INVALID",
  message: "The two folders have the same lines, crates and files, so there is nothing to roll out.",
  next: "name the live policy with --base, or leave that out",
} as const;

function notPublished({ name }: SimProcess): Refusal {
  const message = `The bolt ${name} does not answer the publish at the end of this scenario.`;
  return { code: "USAGE_INVALID", message, next: "take the faults that never end out of the scenario" };
}
