/** The steps of an exercise in which a bolt is emptied, switched off, and brought back. */
import { noPeers } from "../../../src/core/protocol/pair.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Exercise } from "./exercise.ts";
import { awaitEach } from "./tasks.ts";

/** The machines leave a bolt, which is then activated, and those that belong there return. */
export function drain(exercise: Exercise): void {
  const server = empty(exercise, exercise.spanner.members);
  if (server !== undefined) activate(exercise, server);
}

/** A bolt is switched off as soon as it is drained. The steps up to `back` have to go as if it were there. */
export function away(exercise: Exercise): void {
  const { spanner } = exercise;
  const { members } = spanner;
  // After a clock was set back, a machine that is off may seem to be from before all other bolts, and is waited for.
  if (spanner.absentMachines().length > 0 && spanner.scene.struck.excuses("set clock", members)) return;
  const holdsUpWrites = ({ id }: SimProcess): boolean =>
    members.some((one) => (one.config.peers ?? noPeers).sync === "one" && one.status()?.standbys?.[one.id] === id);
  const server =
    exercise.away === null
      ? empty(
          exercise,
          members.filter((one) => !holdsUpWrites(one)),
        )
      : undefined;
  if (server === undefined) return;
  const request = { type: "drain", bolt: server.id, to: null, request: { type: "status" } } as const;
  exercise.await(() => {
    const answer = exercise.ask(server, request);
    return answer.type === "drain" && answer.report.state === "drained" ? null : `${server.name} is never drained`;
  });
  exercise.play({ fault: exercise.inTurn(["stop", "power-cut"] as const) ?? "stop", bolt: server.name });
  exercise.await(() => (server.isUp() ? `${server.name} does not stop` : null), 10_000);
  exercise.away = server;
  members.splice(members.indexOf(server), 1);
}

export function back(exercise: Exercise): void {
  const server = exercise.away;
  if (server === null) return;
  server.start();
  exercise.away = null;
  exercise.spanner.members.push(server);
  exercise.awaitEqualRosters();
  activate(exercise, server);
}

/** Drains one of these bolts that has machines. Returns it once other bolts serve them. */
function empty(exercise: Exercise, among: readonly SimProcess[]): SimProcess | undefined {
  const { spanner } = exercise;
  const machinesOf = (server: SimProcess): SimEnvoy[] =>
    spanner.machines().filter((one) => spanner.serverOf(one) === server);
  const server = exercise.inTurn(among.filter((one) => machinesOf(one).length > 0));
  // `policy.accept` keeps machines from moving.
  const canMove = spanner.members.length > 1 && spanner.members.every(({ config }) => config.policyAccept === null);
  if (!spanner.scene.judges("P11 a drain", canMove) || server === undefined) return undefined;
  const { name: bolt } = server;
  const machines = machinesOf(server);
  exercise.order({ do: "drain", on: exercise.anyMember(), bolt });
  awaitEach(exercise, machines, `does not leave ${bolt}`, (envoy) => (spanner.serverOf(envoy) ?? server) !== server);
  return server;
}

function activate(exercise: Exercise, server: SimProcess): void {
  const { name: bolt } = server;
  exercise.order({ do: "drain-order", on: exercise.anyMember(), bolt, order: "activate" });
  // The bolt answers before it has stored its new profile, so the rosters may be equal and still show the drain.
  exercise.await(() => {
    const unaware = exercise.spanner.members.find((one) => showsDrain(one, server));
    return unaware === undefined ? null : `${unaware.name} does not hear that ${bolt} is active`;
  });
  exercise.awaitEqualRosters();
  exercise.order({ do: "rebalance", on: exercise.anyMember() });
}

function showsDrain(at: SimProcess, drained: SimProcess): boolean {
  const shown = at.status()?.bolts.find(({ id }) => id === drained.id);
  return shown?.marks.some((mark) => mark.startsWith("drain")) === true;
}
