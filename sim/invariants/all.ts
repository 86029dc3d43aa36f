/** Lists the invariants that every run must keep (I1 to I25). Those of a pair of servers are in copies.ts. */
import { Admissions } from "./admissions.ts";
import { Ages } from "./ages.ts";
import { Answers } from "./answers.ts";
import { bounds } from "./bounds.ts";
import { Counts } from "./counts.ts";
import type { Facts } from "./facts.ts";
import { finalState } from "./final-state.ts";
import { Fleets } from "./fleets.ts";
import { handOvers } from "./hand-overs.ts";
import { IdleBolts } from "./idle-bolts.ts";
import { Inquiries } from "./inquiries.ts";
import { keptOrders } from "./kept-orders.ts";
import { leavers } from "./leavers.ts";
import { Logs } from "./logs.ts";
import type { Oracle, Stage } from "./oracle.ts";
import { Owners } from "./owners.ts";
import { Placements } from "./placements.ts";
import { policies } from "./policies.ts";
import { Recoveries } from "./recoveries.ts";
import { replays } from "./replays.ts";
import { Restarts } from "./restarts.ts";
import { Resting } from "./resting.ts";
import { RollbackPushes } from "./rollback-pushes.ts";
import { Rosters } from "./roster-checks.ts";
import { secrets } from "./secrets.ts";
import { selfChecks } from "./self-checks.ts";
import { Service } from "./service.ts";
import { Settled } from "./settled.ts";
import { Spreading } from "./spreading.ts";

/** They see each event in this order. Causes come before their effects, because reports name the first violation. */
export function invariantsOf(stage: Stage, facts: Facts): Oracle[] {
  return [
    new Logs(stage),
    new Admissions(stage),
    new Restarts(stage),
    selfChecks(stage),
    new Spreading(stage),
    new Inquiries(stage),
    new Resting(stage),
    new Recoveries(stage),
    keptOrders(stage, facts),
    new Settled(stage, facts),
    leavers(stage),
    new Owners(stage),
    new Fleets(stage),
    new IdleBolts(stage),
    bounds(stage),
    new Answers(stage),
    finalState(stage),
    new Ages(stage),
    new Rosters(stage, facts),
    new RollbackPushes(stage),
    new Placements(stage, facts),
    policies(stage, facts),
    new Counts(stage, facts),
    handOvers(stage, facts),
    new Service(stage),
    secrets(stage, facts),
    replays(stage),
  ];
}
