/**
 * Checks a machine whose first run fails (P3): its agent repeats it as the manual says, and then keeps to its interval.
 */
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Publications } from "./publications.ts";
import { signedPauseUs } from "./timeouts.ts";

const pausesUs = [5_000_000, 10_000_000, 20_000_000, 40_000_000];
/** Timers are rounded to milliseconds. */
const slackUs = 5_000;

/** The runs of one process, from a failed first run to the first regular one after its repeats. */
interface Series {
  readonly life: number;
  runs: number;
  hasFailed: boolean;
  /** The last moment for the next run to begin; Infinity if no repeat is owed. */
  repeatByUs: number;
  /** When the last run ended after which no repeat is allowed, and the interval at that time. */
  over: { readonly atUs: number; readonly intervalUs: number } | null;
}

export class FirstRuns implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #series = new Map<SimEnvoy, Series>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  onRun(agent: SimEnvoy, { error, counts, trigger }: AppliedRun): void {
    const hasFailed = error !== null || counts.failed > 0;
    const series = this.#seriesOf(agent);
    if (series === undefined) {
      const isFirst = agent.work?.last === null && agent.work.queue.length === 0;
      if (hasFailed && isFirst)
        this.#series.set(agent, { life: agent.life(), runs: 0, hasFailed, repeatByUs: Infinity, over: null });
      return;
    }
    series.hasFailed = hasFailed;
    if (series.over === null) return;
    this.#series.delete(agent);
    const restUs = Math.min(series.over.intervalUs, agent.interval ?? 0) / 2;
    if (trigger === "interval" && this.#scene.world.loop.nowUs < series.over.atUs + restUs - slackUs)
      this.#scene.fail("P3", null, `${agent.hostname} repeats its first run once too often`);
  }

  onAgent(agent: SimEnvoy, act: AgentAct): void {
    const series = act === "applies" || act === "has applied" ? this.#seriesOf(agent) : undefined;
    if (series === undefined) return;
    series.repeatByUs = Infinity;
    if (act === "applies") return;
    const { nowUs } = this.#scene.world.loop;
    const pauseUs = pausesUs[series.runs++];
    if (pauseUs !== undefined && series.hasFailed && agent.work?.guard === undefined)
      series.repeatByUs = nowUs + pauseUs;
    else series.over = { atUs: nowUs, intervalUs: agent.interval ?? 0 };
  }

  check(): void {
    for (const [agent, { life, repeatByUs }] of this.#series) {
      const pauseUs = this.#publications.hasAuthors() || agent.authors !== null ? signedPauseUs : 0;
      if (life !== agent.life() || !agent.work?.policy?.catalog) this.#series.delete(agent);
      else if (this.#scene.world.loop.nowUs > Math.max(repeatByUs + pauseUs, agent.freeFromUs()) + slackUs)
        this.#scene.fail("P3", null, `${agent.hostname} does not repeat its failed first run in time`);
    }
  }

  #seriesOf(agent: SimEnvoy): Series | undefined {
    const series = this.#series.get(agent);
    return series?.life === agent.life() ? series : undefined;
  }
}
