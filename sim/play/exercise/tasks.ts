/** The steps of an exercise: what the operator orders in each, and the result that he has to see. */
import { firstPageRequest, type EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import { acceptsFrom } from "../../promises/policy/last-word.ts";
import { enrolledAs } from "../../promises/repaired/spanner.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { ExerciseFailed, type Exercise } from "./exercise.ts";
import { fingerprintFor } from "../../promises/policy/catalog-twin.ts";

/** Of a large spanner, so many members are asked for their lists. */
const askedMax = 5;

export function list(exercise: Exercise): void {
  const { spanner } = exercise;
  for (const server of spanner.members.slice(0, askedMax)) {
    for (const source of ["local", "fanout"] as const) {
      exercise.await(() => {
        const why = spanner.whyWrong(rowsAt(exercise, server, source));
        return why && `the ${source} list of ${server.name} ${why}`;
      });
    }
  }
}

function rowsAt(exercise: Exercise, server: SimProcess, source: "local" | "fanout"): EnvoyReport[] {
  const rows: EnvoyReport[] = [];
  for (let cursor: string | null = null; ;) {
    const answer = exercise.ask(server, { ...firstPageRequest(source), cursor });
    if (answer.type !== "envoys") throw new ExerciseFailed(`${server.name} gives no list of its machines`);
    if (!answer.complete && exercise.isWhole()) throw new ExerciseFailed(`${server.name} gives an incomplete list`);
    rows.push(...answer.envoys);
    if (answer.next === null) return rows;
    cursor = answer.next;
  }
}

/** The scenario may have given the bolts any patterns, so the hostname is pinned: to the bolt that is away, if one is. */
export function enroll(exercise: Exercise): void {
  const { spanner } = exercise;
  const { envoys } = spanner.scene.world;
  const hostname = `new${envoys.length}.exercise.test`;
  const on = exercise.anyMember();
  if (spanner.members.every(({ config }) => config.mode === "spanner"))
    exercise.order({ do: "pin", on, hostname, to: exercise.away?.name ?? exercise.anyMember() });
  exercise.awaitEqualRosters();
  exercise.order({ do: "enroll", on, hostname });
  awaitEach(exercise, envoys.slice(-1), "is not served", (envoy) => spanner.serverOf(envoy) !== undefined);
}

export function publish(exercise: Exercise, at?: SimProcess, onPublished?: () => void): void {
  const { members } = exercise.spanner;
  const publisher = at ?? exercise.inTurn(bestPublishers(members, members));
  if (publisher === undefined) return;
  const says = `exercise ${exercise.spanner.scene.history.events.length}`;
  const version = { on: publisher.name, says, lines: [{ match: "*" }] };
  const tried = exercise.inTurn(exercise.spanner.machines());
  if (tried !== undefined) exercise.play({ do: "try-policy", ...version, envoys: tried.hostname });
  const answer = exercise.order({ do: "publish-crates", ...version, now: true });
  onPublished?.();
  const tree = answer?.type === "published" ? answer.tree : null;
  exercise.await(() => {
    const behind = members.find((one) => acceptsFrom(one, publisher) && one.status()?.policy?.tree !== tree);
    return behind === undefined ? null : `${behind.name} does not serve the version of ${publisher.name}`;
  });
}

/** The servers whose versions all members accept, or all of `servers` if there are none. */
export function bestPublishers(servers: readonly SimProcess[], members: readonly SimProcess[]): readonly SimProcess[] {
  const accepted = servers.filter((server) => members.every((member) => acceptsFrom(member, server)));
  return accepted.length > 0 ? accepted : servers;
}

export function push(exercise: Exercise): void {
  const { spanner } = exercise;
  const machines = spanner.machines();
  exercise.order({ do: "push", on: exercise.anyMember() });
  awaitEach(exercise, machines, "does not apply the version of its bolt", (envoy) => {
    const server = spanner.serverOf(envoy);
    if (server === undefined) return false;
    if (server.config.policyAccept !== null || spanner.distrusts(envoy)) return true;
    const policy = server.servedPolicy();
    return policy === null || [null, envoy.machine.fingerprint].includes(fingerprintFor(policy, enrolledAs(envoy)));
  });
}

export function remove(exercise: Exercise, envoy = exercise.inTurn(exercise.spanner.machines())): void {
  const { spanner } = exercise;
  if (envoy === undefined) return;
  exercise.order({ do: "take-out", on: exercise.anyMember(), envoy: envoy.id });
  spanner.removed.add(envoy);
  awaitEach(exercise, [envoy], "is not told of its removal", ({ saved }) => saved?.isRemoved === true);
}

export function awaitEach(
  exercise: Exercise,
  machines: readonly SimEnvoy[],
  fault: string,
  isDone: (envoy: SimEnvoy) => boolean,
): void {
  exercise.await(() => {
    const late = machines.find((envoy) => !isDone(envoy));
    return late === undefined
      ? null
      : `${enrolledAs(late)} ${fault}${late.refusal === null ? "" : `, and gets ${late.refusal}`}`;
  });
}
