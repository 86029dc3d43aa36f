/** Checks that freezes and holds show (P10). Once all is quiet, a bolt lists those in force, and `doctor` warns of them. */
import type { SimProcess } from "../../world/process.ts";
import { checksOf } from "../../world/doctor.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { serverOf, spareUs } from "../policy/timeouts.ts";
import type { Begun, Orders } from "./orders.ts";
import type { OwnHolds } from "./own-holds.ts";

/** The servers that the audit asks. */
const askedMax = 8;
/** The check-in intervals in which every machine has told its bolt of its holds. */
const quietIntervals = 2;
/** A machine's own hold with less time left may end while the audit asks. */
const leastLeftMs = 60_000;

export function pausesShownJudge(scene: Scene, orders: Orders, ownHolds: OwnHolds): Judge {
  /** Whether the server has to know of a pause, although the answer to its order may have named the server as missing. */
  function hasSpreadTo(server: SimProcess, begun: Begun, audit: Audit): boolean {
    const { to: maker } = begun.sent;
    const isEndless = begun.pause.untilMs === null;
    const wasMadeInSpanner = begun.heard.get(maker) !== null;
    return isEndless && wasMadeInSpanner && areFellows(server, maker, audit) && orders.binds(maker, begun);
  }

  function judgeOrdered(server: SimProcess, listed: ReadonlySet<string>, audit: Audit): void {
    for (const begun of orders.begun.values()) {
      const { id, kind } = begun.pause;
      const hasSpread = hasSpreadTo(server, begun, audit);
      if (!listed.has(id) && (hasSpread || orders.binds(server, begun)))
        scene.fail("P10", server, `does not list the ${kind} ${id}`);
      if (listed.has(id) && kind === "freeze" && orders.whyOver(server, begun) !== null)
        scene.fail("P10", server, `lists the freeze ${id}, which is over`);
    }
  }

  function judgeOwnHolds(server: SimProcess, listed: ReadonlySet<string>, audit: Audit): void {
    for (const [envoy, { untilMs }] of ownHolds.shown) {
      const [own] = envoy.holdFiles.own?.pauses ?? [];
      const home = serverOf(scene, envoy);
      // The hold is lifted, or nobody serves the machine.
      if (own === undefined || home === undefined) continue;
      const lasts = untilMs > home.wallMs() + leastLeftMs;
      if (lasts && areFellows(server, home, audit) && !listed.has(own.id))
        scene.fail("P10", server, `does not list the own hold of ${envoy.hostname}`);
    }
  }

  return {
    audit(audit) {
      const hadTime = spareUs(audit) >= quietIntervals * scene.scenario.bolts.checkin;
      if (!scene.judges("P10 a freeze had time to show", hadTime)) return;
      for (const server of audit.running.slice(0, askedMax)) {
        const answer = audit.ask(server, { type: "pauses" });
        if (answer?.type !== "pauses") continue;
        const listed = new Set(answer.pauses.map(({ id }) => id));
        judgeOrdered(server, listed, audit);
        judgeOwnHolds(server, listed, audit);
        const warned = new Set(checksOf(server).flatMap(({ check, result }) => (result === "ok" ? [] : check)));
        if (warned.has("freeze") !== answer.pauses.some(({ kind }) => kind === "freeze"))
          scene.fail("P10", server, "has a check freeze that differs from its list");
        if (warned.has("hold") !== answer.pauses.some(({ kind }) => kind !== "freeze"))
          scene.fail("P10", server, "has a check hold that differs from its list");
      }
    },
  };
}

/** Whether the two are one server, or members with the same roster. */
function areFellows(server: SimProcess, other: SimProcess, { members }: Audit): boolean {
  if (other === server) return true;
  return members.includes(server) && members.includes(other) && other.status()?.digest === server.status()?.digest;
}
