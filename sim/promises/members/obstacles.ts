/**
 * Checks the obstacles that a bolt reports (P2): machines that it cannot hand over, and bolts that did not answer.
 * Other judges ask less of a bolt that names one, so the obstacle has to be real.
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { areInTouch, stateOf, type BoltView, type BoltViews } from "./bolt-views.ts";

/** The refusals of a hand-over that have their cause in the state of the two bolts, and not in the machine. */
const ofBolts =
  /^(?:BUSY|REMEMBERING|POLICY_BEHIND|STANDBY_AWAITED|STORAGE_\w+|TARGET_(?:UNAVAILABLE|DRAINING|FENCED))$/u;

/** Whether this reason for not handing a machine to the bolt `to` is untrue, once all is quiet. */
export function isPretext({ world }: Scene, source: BoltView, to: BoltId, why: string): boolean {
  const target = world.byId(to);
  if (target === undefined || !ofBolts.test(why) || !areInTouch(world, source.server, target)) return false;
  return stateOf(source, to) === "active" && target.status()?.policy?.row === source.status.policy?.row;
}

export function absenceJudge(scene: Scene, views: BoltViews): Judge {
  const { world } = scene;
  const isAtHand = (a: SimProcess, b: SimProcess): boolean =>
    [a, b].every(({ config }) => config.policyAccept === null) && areInTouch(world, a, b);
  const atHand = new WeakMap<SentRequest, readonly SimProcess[]>();
  return {
    onRequest(sent) {
      if (views.isSmallWorld())
        atHand.set(
          sent,
          world.processes.filter((other) => isAtHand(sent.to, other)),
        );
    },
    onAnswer(sent, answer) {
      const { to, sentUs, request } = sent;
      const absent = absentIn(answer);
      if (absent === null) return;
      const isCalm = world.calm.holds({ fromUs: sentUs, toUs: world.loop.nowUs }, "links");
      if (!scene.judges("P2 an answer leaves out no bolt that is in reach", isCalm) || absent.length === 0) return;
      const list = views.of(to)?.list;
      for (const text of absent) {
        const [seat, namesake] = list?.named(text) ?? [];
        const other = namesake === undefined ? atHand.get(sent)?.find(({ id }) => id === seat?.id) : undefined;
        if (other !== undefined && isAtHand(to, other) && views.of(other)?.list === list)
          scene.fail("P2", to, `answers ${request.type} without ${other.name}, which is well and in reach`);
      }
    },
  };
}

/** The names or keys of the bolts that an answer says it has not reached. Lists and pushes have judges of their own. */
function absentIn(answer: AdminAnswer): readonly string[] | null {
  switch (answer.type) {
    case "taken-out":
    case "token-list":
    case "token-envoys":
      return answer.missing;
    case "token-revoked":
      return answer.unheard ?? [];
    case "where":
      return answer.where.missing;
    case "pause-ordered":
      return answer.missing.flatMap(({ bolt, why }) => (why === "clock" ? [] : bolt));
    default:
      return null;
  }
}
