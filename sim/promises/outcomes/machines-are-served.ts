/**
 * While no link or running server is hindered, a running machine is served every two check-in intervals and a minute:
 *
 * O8: by its own bolt, whichever other servers are down.
 * O9: by another bolt, once its own is down and has been declared dead or replaced by its standby.
 * O10: by some bolt while all run, whatever operators move, drain or switch over.
 */
import { isServed } from "../../../src/core/fleet-model/agent.ts";
import type { Span } from "../../world/calm.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { followedMax } from "../machines/record.ts";

/** After these faults a machine may not know where its bolt is, or not trust it. */
const estranging = /^(?:move|new-tls-key|certificate-ends|take-address|swap-addresses|agent-damage|agent-old-image)$/u;

export function machinesAreServed(scene: Scene): Judge {
  const { world, history } = scene;
  /** Since when each machine has run without trouble of its own. */
  const steady = new Map<SimEnvoy, { readonly life: number; readonly sinceUs: number }>();
  /** Those that were last told that they are not to be served. Other judges see that this is true. */
  const refused = new Set<SimEnvoy>();

  const isTakenOver = (envoy: SimEnvoy, owner: SimProcess, { fromUs }: Span): boolean => {
    const orders = history.requests.filter(
      (sent) => /^(?:promote|takeover|return|drain)$/u.test(sent.request.type) && !isDryRun(sent.request),
    );
    const { answer, answeredUs, to } = orders.findLast((sent) => outcomeOf(sent) !== "refused") ?? {};
    const isDead = (answer?.type === "promoted" || answer?.type === "fenced") && answer.target === owner.id;
    const knowsIt = envoy.saved?.fallback?.message.endpoints.some(({ bolt }) => bolt === to?.id) === true;
    const canAdopt = (one: SimProcess): boolean =>
      one.isUp() && one.config.policyAccept === null && one.config.peers?.standby !== owner.name;
    const areAble = world.processes.every((one) => one === owner || canAdopt(one));
    return isDead && (answeredUs ?? Infinity) < fromUs && knowsIt && areAble;
  };

  const judge = (envoy: SimEnvoy, span: Span): void => {
    const id = envoy.placement()?.owner;
    const owner = id === undefined ? undefined : world.byId(id);
    if (owner === undefined || refused.has(envoy) || envoy.isUnconfirmed) return;
    const isOut = history.requests.some(({ request }) => /^(?:leave|remove|remove-signed)$/u.test(request.type));
    const isKnown = !isOut && !history.events.some((one) => "fault" in one && estranging.test(one.fault));
    const isWhole = history.rewinds.length === 0 && !world.calm.had(/^(?:clone|thief|flood|disk-rot|agent-clone)$/u);
    if (!scene.judges("any: a machine is not served", isKnown && isWhole && world.calm.isClear(span, "links"))) return;
    const fail = (promise: "O8" | "O9" | "O10", when: string): void =>
      scene.fail(promise, owner, `has a machine that nobody serves ${when}; ${envoy.hostname}`);
    const { by, epoch } = scene.machines.of(envoy)?.service ?? {};
    if (!world.calm.had("outage", span)) fail("O10", "although all servers run");
    else if (owner.isServing() && by === owner && epoch === owner.epoch()) fail("O8", "while another server is down");
    else if (!owner.isUp() && isTakenOver(envoy, owner, span)) fail("O9", "after it was taken over");
  };

  return {
    onBoltReply: (envoy, _by, _request, reply) => {
      if (reply.type === "refused") refused.add(envoy);
      else if (isServed(reply)) refused.delete(envoy);
    },
    check: () => {
      const { nowUs } = world.loop;
      const longestUs = Math.max(...world.processes.map(({ config }) => config.checkinUs));
      const span = { fromUs: nowUs - 2 * longestUs - 60_000_000, toUs: nowUs };
      for (const envoy of world.envoys.slice(0, followedMax)) {
        if (!envoy.isHealthy() || envoy.lostAnswerType !== null || steady.get(envoy)?.life !== envoy.life())
          steady.set(envoy, { life: envoy.life(), sinceUs: nowUs });
        const sinceUs = Math.max(steady.get(envoy)?.sinceUs ?? nowUs, 1_000 * (envoy.servedMs ?? Infinity));
        if (sinceUs >= span.fromUs) continue;
        steady.delete(envoy);
        judge(envoy, span);
      }
    },
  };
}
