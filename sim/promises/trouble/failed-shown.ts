/**
 * Checks ephemeral machines that fail and go (P10; EP-111). Once such a machine is forgotten, its bolt and all its
 * fellows warn of it. No bolt counts a machine that ran well, that was never forgotten, or that is back.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { tokenPatternOf } from "../../../src/core/pattern/ephemeral.ts";
import { failedGroupLimits } from "../../../src/core/protocol/failed-groups.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";

interface Machine {
  readonly envoy: SimEnvoy;
  readonly pattern: string;
  /** The last run that a bolt has acknowledged; null once the machine has turned to a bolt that may not know it. */
  last: { readonly by: SimProcess; readonly atUs: number; readonly hasFailed: boolean } | null;
  askedUs: number;
  /** By server, when it first served the machine after forgetting it. */
  readonly backUs: Map<SimProcess, number>;
}

const check = "failed machines";
/** The warning lasts at least an hour, by a clock that may drift. */
const lastsUs = 3_000_000_000;

export class FailedShown {
  readonly #scene: Scene;
  /** The machines that have ever reported a failed run. */
  readonly #machines = new Map<string, Machine>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** A bolt may store a run and crash before it answers, so this is noted when the agent asks. */
  onAgent(envoy: SimEnvoy, message: AgentRequest | AgentReply | undefined): void {
    if (message?.type !== "report" || !envoy.isEphemeral) return;
    const { pattern } = envoy.enrollment.token.message;
    const known = this.#machines.get(envoy.id);
    if (known !== undefined) known.last = null;
    else if (hasFailed(message))
      this.#machines.set(envoy.id, { envoy, pattern, last: null, askedUs: 0, backUs: new Map() });
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const machine = this.#machines.get(envoy.id);
    if (machine === undefined) return;
    const { nowUs } = this.#scene.world.loop;
    const forgottenUs = envoy.departures.forgottenUs(by.id);
    machine.askedUs = nowUs;
    if (machine.last?.by !== by || forgottenUs >= machine.last.atUs) machine.last = null;
    if (request.type === "report" && reply.type === "noted" && reply.last === request.run.number)
      machine.last = { by, atUs: nowUs, hasFailed: hasFailed(request) };
    if (reply.type === "same" && forgottenUs > (machine.backUs.get(by) ?? -1)) machine.backUs.set(by, nowUs);
  }

  judge(look: Look): void {
    const shown = new Map(look.status.failedAndGone?.map((one) => [tokenPatternOf(one.last.hostname), one.machines]));
    if (shown.size === 0) expectNoCheck(look, check);
    else expectCheck(look, check, "machines have failed and are gone");
    if (
      shown.size + this.#machines.size === 0 ||
      !look.environment.judgesAtRest("P10 machines that failed and went show")
    )
      return;
    const all = [...this.#machines.values()];
    const patterns = new Set([...shown.keys(), ...all.map(({ pattern }) => pattern)]);
    for (const pattern of patterns) {
      const group = all.filter((one) => one.pattern === pattern);
      const count = shown.get(pattern) ?? 0;
      const most = group.flatMap((one) => this.#scene.world.processes.filter((by) => mayCount(look, one, by))).length;
      const due = patterns.size > failedGroupLimits.groups ? 0 : group.filter((one) => this.#isDue(look, one)).length;
      const text = `shows ${count} machines of ${pattern} as failed and gone`;
      look.expect(count <= most, () => `${text}, and at most ${most} are`);
      // A machine that comes back leaves a gap in a full list.
      const back = group.filter(({ backUs }) => backUs.size > 0).length;
      look.expect(count >= Math.min(due, failedGroupLimits.machines - back), () => `${text}, and ${due} are`);
    }
  }

  #isDue(look: Look, { envoy, last, askedUs }: Machine): boolean {
    const { server, environment } = look;
    if (last?.hasFailed !== true || envoy.bannedUs !== Infinity) return false;
    const { by, atUs } = last;
    const forgottenUs = envoy.departures.forgottenUs(by.id);
    if (forgottenUs < askedUs || !hasSpread(look, forgottenUs) || environment.nowUs - forgottenUs > lastsUs)
      return false;
    return (
      (by === server || environment.fellowOf(server, by.id)?.peer === by) &&
      environment.calm.wasLeftAlone(by.name, { fromUs: forgottenUs, toUs: forgottenUs + 1_000_000 }) &&
      !environment.calm.had("move", { fromUs: atUs, toUs: forgottenUs }) &&
      !environment.mayHaveTwoHistories(by.id, server.id) &&
      !environment.struck.excuses("clock", [by])
    );
  }
}

function hasFailed({ run }: Extract<AgentRequest, { type: "report" }>): boolean {
  return run.error !== null || run.counts.failed > 0;
}

/** Whether all bolts have had the time to hear of what happened then. */
function hasSpread({ environment }: Look, atUs: number): boolean {
  return environment.nowUs - atUs > environment.heartbeatUs() + 10_000_000;
}

function mayCount(look: Look, { envoy, last, backUs }: Machine, by: SimProcess): boolean {
  const forgottenUs = envoy.departures.forgottenUs(by.id);
  if (forgottenUs < 0) return false;
  if (look.environment.mayHaveTwoHistories(by.id)) return true;
  const wellUs = last?.by === by && !last.hasFailed ? last.atUs : Infinity;
  const returnedUs = backUs.get(by) ?? -1;
  return !hasSpread(look, Math.min(wellUs, returnedUs > forgottenUs ? returnedUs : Infinity));
}
