/**
 * Checks an agent by itself against the table in its manual (P3): when it asks and when it applies after a start, and
 * that it goes on applying while no bolt answers.
 */
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Judge, Scene } from "../judge.ts";

/** So long an agent waits for an answer before it applies its stored policy. */
const answerUs = 5_000_000;
/** Until a bolt has named another. */
const defaultIntervalUs = 300_000_000;
/** While policies are signed, one catalog runs no more often. */
const signedPauseUs = 30_000_000;
/** Timers are rounded to milliseconds. */
const slackUs = 5_000;

interface Life {
  /** Whether a run has begun and not ended, in this process or an earlier one. */
  isInRun: boolean;
  /** The last moment for its first request, and when that came. */
  askByUs: number;
  askedUs: number | null;
  isAnswered: boolean;
  /** The last moment for its next run, unless a bolt answers before. */
  applyByUs: number;
  /** Whether its first run is due without an answer. */
  isOnItsOwn: boolean;
}

export function agentStartsJudge(scene: Scene): Judge {
  const lives = new Map<SimEnvoy, Life>();
  const fail = (agent: SimEnvoy, text: string): void => scene.fail("P3", null, `${agent.hostname} ${text}`);

  const begin = (agent: SimEnvoy, isInRun: boolean, isEnrolled: boolean): void => {
    if (scene.machines.of(agent) === undefined) return;
    const tenthUs = (agent.interval ?? defaultIntervalUs) / 10;
    const spanUs = isInRun || agent.spreadMs === null ? tenthUs : 1_000 * agent.spreadMs;
    const askByUs = scene.world.loop.nowUs + spanUs;
    const isOnItsOwn = isEnrolled && !isInRun;
    lives.set(agent, { isInRun, askByUs, askedUs: null, isAnswered: false, applyByUs: Infinity, isOnItsOwn });
  };

  const onAsks = (agent: SimEnvoy, life: Life, nowUs: number): void => {
    if (life.askedUs === null) {
      if (nowUs > life.askByUs + slackUs) fail(agent, "asks its bolt too late after a start");
      life.askedUs = nowUs;
      // A hold has an agent ask at once, which does not bring its first run forward.
      if (life.isOnItsOwn) life.applyByUs = (agent.heldUntilUs < 0 ? nowUs : life.askByUs) + answerUs;
    }
    if (nowUs > Math.max(life.applyByUs, agent.freeFromUs()) + slackUs && agent.work?.policy?.catalog)
      fail(agent, "does not apply its stored policy while no bolt answers");
  };

  const onApplies = (agent: SimEnvoy, life: Life, nowUs: number): void => {
    // The version that its guard takes back may be why no bolt answers.
    if (agent.work?.guard?.phase === "undoing") life.isAnswered ||= life.isInRun;
    if (!life.isAnswered && life.isInRun) fail(agent, "has died during a run, and applies before a bolt has answered");
    else if (!life.isAnswered && nowUs < (life.askedUs ?? Infinity) + answerUs - slackUs)
      fail(agent, "applies its stored policy before its bolt could answer");
    life.isInRun = true;
    life.applyByUs = Infinity;
  };

  const onAgent = (agent: SimEnvoy, act: AgentAct): void => {
    const life = lives.get(agent);
    const { nowUs } = scene.world.loop;
    if (act === "is restored") return begin(agent, agent.unfinished > 0, false);
    if (act === "starts" || act === "starts to enroll") return begin(agent, life?.isInRun === true, act === "starts");
    if (life === undefined) return;
    if (act === "asks") return onAsks(agent, life, nowUs);
    if (act === "applies") return onApplies(agent, life, nowUs);
    if (act === "has applied") {
      life.isInRun = false;
      life.applyByUs = nowUs + Math.max(1.5 * (agent.interval ?? defaultIntervalUs), signedPauseUs);
    } else if (act === "is answered") {
      life.isAnswered = true;
      life.applyByUs = Infinity;
    }
  };

  return { onAgent };
}
