/**
 * Checks that a spanner settles in the end (I12): no bolt is still joining, all members have equal rosters, and
 * none sees another as stale.
 */
import type { SimProcess } from "../world/process.ts";
import { canLink } from "../world/sides.ts";
import { divergenceFindings } from "./agreement.ts";
import { areSevered, leaversOn, membersAmong, type Facts } from "./facts.ts";
import { report, type End, type Oracle, type Stage } from "./oracle.ts";

export class Settled implements Oracle {
  readonly #stage: Stage;
  readonly #facts: Facts;

  constructor(stage: Stage, facts: Facts) {
    this.#stage = stage;
    this.#facts = facts;
  }

  atEnd({ sides }: End): void {
    for (const { servers } of sides) {
      const members = membersAmong(servers);
      for (const server of servers) this.#checkPhase(server, members);
      this.#compare(members);
    }
  }

  /** No bolt is still founding or joining, and a bolt that all others list as a member considers itself one. */
  #checkPhase(server: SimProcess, members: readonly SimProcess[]): void {
    const stage = this.#stage;
    const { phase, genesis } = server.status() ?? { phase: "down", genesis: null };
    if (phase === "joining" || phase === "founding") stage.fail("I12", server, `is still ${phase}`);
    // A joiner without an answer knows nothing until its operator retries.
    if (genesis === null) return;
    // A LEAVE counts only in the spanner in which it was written.
    const others = members.filter((other) => other !== server && (phase !== "left" || other.genesis() === genesis));
    const isListedByAll = others.every((other) => {
      return other.bolt()?.roster.view().byId.get(server.id)?.standing.status === "member";
    });
    if (phase === "member" || others.length === 0 || !isListedByAll) return;
    const isForgotten =
      phase === "left" && this.#facts.forgottenLeavers.has(server.id) && !others.flatMap(leaversOn).includes(server.id);
    if (stage.judges("I12 no restore has lost a LEAVE", !isForgotten, "leave-forgotten", [server]))
      stage.fail("I12", server, `is ${phase}, and all others have it as a member`);
  }

  /** Each side of a spanner whose bolts have removed each other is compared with a member of its own. */
  #compare(members: readonly SimProcess[]): void {
    const firsts: SimProcess[] = [];
    for (const member of members) {
      const others = firsts.filter((other) => other.genesis() === member.genesis());
      const first = others.find((other) => !areSevered(other, member));
      if (others.length > 0)
        this.#stage.judges("I12 members have not removed each other", first !== undefined, "sides-removed-each-other", [
          member,
          ...others,
        ]);
      if (first === undefined) firsts.push(member);
      else report(this.#stage, member, divergenceFindings(member, first));
      this.#checkFreshness(member, members);
    }
  }

  /** Beyond the bolts that can have a stream with each other, a heartbeat may rightly age on its way. */
  #checkFreshness(member: SimProcess, members: readonly SimProcess[]): void {
    const { conditions } = this.#stage.world;
    const near = members.filter((other) => other === member || canLink(member, other, conditions));
    for (const { id, name, marks } of member.status()?.bolts ?? []) {
      const isHealthyMember = near.some((other) => other.id === id && other.genesis() === member.genesis());
      const isStale = marks.includes("stale") || marks.includes("never heard");
      if (isHealthyMember && isStale) this.#stage.fail("I12", member, `still sees ${name} as ${marks.join(", ")}`);
    }
  }
}
