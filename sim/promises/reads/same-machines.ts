/**
 * Checks machines that no bolt serves (P5; QU-120). At rest a list has those that enrolled and never checked in, and
 * says when they and the moving ones were last heard. Counts, the numbers on pages and in metrics, the seats of a
 * license, and the preview and waves of a publish are its rows.
 */
import { listedByBolt } from "../../../src/adapters/status/unserved-json.ts";
import { isEnrolling } from "../../../src/core/fleet-model/record.ts";
import { allEnvoys, firstPageRequest, type EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit } from "../../invariants/oracle.ts";
import { takeOutsOf, type Evidence } from "./fleet-truth.ts";
import { judgeListsAtRest } from "./lists-at-rest.ts";
import { boltsOf } from "../machines/key-history.ts";
import { encodePolicy } from "../../../src/core/policy/codec.ts";
import { policySaying } from "../../scenario/publish.ts";

const everyRow = firstPageRequest("local");
const askedMax = 3;
/** A bolt that crashes loses the check-ins of so long. */
const unstoredUs = 600_000_000;
const slackMs = 11_000;

export function judgeSameMachines(evidence: Evidence, audit: Audit): void {
  const { scene, calm } = evidence;
  const { world } = scene;
  const restUs = 3 * Math.max(0, ...audit.members.map(({ config }) => config.checkinUs)) + 4 * calm.heartbeatUs;
  const isPlain = !scene.struck.excuses("twin", world.processes);
  const isCalm = audit.quietUs > restUs && calm.holdsSince(world.loop.nowUs, "links");
  if (!scene.judges("P5 every count covers the same machines", isPlain && isCalm)) return;
  judgeListsAtRest(evidence, audit, restUs);
  for (const server of audit.members.slice(0, askedMax)) {
    const answer = audit.ask(server, everyRow);
    if (answer?.type !== "envoys") continue;
    if (!scene.judges("P5 a list at rest is whole", answer.next === null && answer.complete)) continue;
    judgeEnrolled(evidence, server, answer.envoys, restUs);
    for (const row of answer.envoys) judgeLastSeen(evidence, server, row);
    // Copies of a key, or of a disk from before a move, are known to be counted twice.
    if (!scene.judges("P5 no machine was copied", !scene.struck.excuses("agent image", world.envoys))) continue;
    const changedUs = world.loop.nowUs - restUs;
    const machines = [...evidence.scene.machines.known.values()];
    const isStill = !machines.some(
      ({ enrolledUs, sessions }) => Math.max(enrolledUs, sessions.at(-1)?.fromUs ?? 0) >= changedUs,
    );
    if (!scene.judges("P5 no machine has just moved", isStill)) continue;
    judgeSums(evidence, server, answer.envoys);
    judgeAnswers(evidence, audit, server, answer.envoys);
  }
}

function judgeAnswers({ scene, calm }: Evidence, audit: Audit, server: SimProcess, rows: readonly EnvoyReport[]): void {
  const sinceUs = scene.world.loop.nowUs - 4 * calm.heartbeatUs;
  const byState = server.status()?.machines?.total;
  const counts = audit.ask(server, { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null });
  const byRun = audit.ask(server, { ...everyRow, sort: "last-run" });
  const policy = encodePolicy(policySaying("a change for every machine"));
  const order = {
    type: "config-publish",
    policy,
    comment: "",
    dryRun: true,
    withMachines: true,
    staging: "staged",
  } as const;
  const shown = audit.ask(server, order);
  const preview = shown?.type === "published" ? shown : undefined;
  const again = audit.ask(server, everyRow);
  // A preview asks the other bolts, which may have forgotten a machine since their last heartbeat.
  const hasLostOne = scene.world.envoys.some(({ departures }) => departures.hasAnySince(sinceUs));
  const isSame = again?.type === "envoys" && again.envoys.length === rows.length && !hasLostOne;
  if (!scene.judges("P5 counts, previews and waves cover the listed machines", isSame)) return;
  const hostnames = new Set(rows.map(({ hostname }) => hostname)).size;
  const answers = [
    ["its status", byState, rows.length],
    ["a count", counts?.type === "envoy-counts" ? counts.total : undefined, rows.length],
    ["a list by last run", byRun?.type === "envoys" ? byRun.envoys.length : undefined, rows.length],
    ["the preview of a publish", preview?.machines?.of, hostnames],
    ["the waves of a publish", preview?.rollout?.waves.reduce((sum, { machines }) => sum + machines, 0), rows.length],
  ] as const;
  const wrong = answers.flatMap(([what, count, due]) => ((count ?? due) === due ? [] : `${count} in ${what}`));
  if (wrong.length > 0) scene.fail("P5", server, `lists ${rows.length} machines, and has ${wrong.join(", ")}`);
}

function judgeEnrolled(evidence: Evidence, server: SimProcess, rows: readonly EnvoyReport[], restUs: number): void {
  const { scene } = evidence;
  const { nowUs } = scene.world.loop;
  for (const bolt of [server.id, ...(server.outline()?.links ?? [])]) {
    for (const { record } of scene.world.byId(bolt)?.disk.saved().envoys ?? []) {
      const machine = scene.machines.known.get(record.envoy);
      if (!isEnrolling(record.state) || machine === undefined || machine.seenUs > nowUs - restUs) continue;
      const isKept = takeOutsOf(evidence, machine, { fromUs: 0, toUs: nowUs }).length === 0;
      if (isKept && !rows.some(({ envoy }) => envoy === record.envoy))
        scene.fail("P5", server, `does not list ${record.hostname}, which has enrolled and never checked in`);
    }
  }
}

function judgeLastSeen({ scene, calm }: Evidence, server: SimProcess, row: EnvoyReport): void {
  const machine = scene.machines.known.get(row.envoy);
  if (machine === undefined || row.unserved !== undefined || (row.moving === undefined && machine.sessions.length > 0))
    return;
  const { processes, loop } = scene.world;
  const areAllThere = processes.every((one) => one.genesis() === null || one.outline()?.phase === "member");
  if (!scene.judges("P5 the bolts remember a machine", areAllThere && !scene.history.hasRewoundSince(machine.knownUs)))
    return;
  const isBlurred =
    scene.struck.excuses("agent image", [machine.agent]) ||
    scene.struck.excuses("clock", [server, { id: row.bolt }, ...boltsOf(machine)]);
  if (!scene.judges("P5 no clock or image blurs when a machine was last heard", !isBlurred)) return;
  const heardUs = Math.max(machine.enrolledUs, machine.sessions.at(-1)?.toUs ?? 0);
  const isExact = calm.isClear({ fromUs: machine.knownUs, toUs: loop.nowUs }, "servers");
  const clocksAt = (atUs: number): number[] => processes.map(({ clock }) => clock.wallMs(Math.max(0, atUs)));
  const least =
    Math.min(...clocksAt(isExact && machine.sessions.length > 0 ? heardUs : heardUs - unstoredUs)) - slackMs;
  const most = Math.max(...clocksAt(isExact ? machine.seenUs : loop.nowUs)) + slackMs;
  const shown = row.offlineSinceMs ?? null;
  if (shown === null ? isExact : shown < least || shown > most)
    scene.fail("P5", server, `does not say when ${row.hostname}, which no bolt serves, was last heard`);
}

function judgeSums(evidence: Evidence, server: SimProcess, rows: readonly EnvoyReport[]): void {
  const { scene } = evidence;
  const status = server.status();
  const license = server.license();
  // The last heartbeat of a bolt that is silent and not declared dead may be newer than the copy of its fleet.
  if (status === null) return;
  const areHeard = !status.bolts.some(({ linkUp, marks }) => linkUp === false && !marks.includes("fenced"));
  if (!evidence.scene.judges("P5 no living bolt is silent", areHeard)) return;
  const listed = listedByBolt(status);
  const rowsAt = (bolt: string): number => rows.filter((row) => row.bolt === bolt).length;
  for (const bolt of new Set([...listed.keys(), ...rows.map((row) => row.bolt)])) {
    const counted = listed.get(bolt)?.counters.envoys ?? 0;
    if (counted !== rowsAt(bolt))
      scene.fail("P5", server, `counts ${counted} machines at a bolt, and lists ${rowsAt(bolt)}`);
  }
  if (license === null || status.mode !== "spanner") return;
  const isCapped = license.bolts.some(({ bolt, limit }) => bolt !== server.id && rowsAt(bolt) > limit);
  const hasLostBolt =
    rows.some(({ unserved }) => unserved !== undefined) ||
    status.unserved !== undefined ||
    status.bolts.some(({ linkUp }) => linkUp === false);
  const seats = license.counted + license.expected;
  const counted = rows.filter((row) => license.mode !== "local" || row.bolt === server.id);
  // A machine that has signed off holds no seat. A bolt may have missed that in a move, or lost it in a crash.
  const left = counted.filter(({ envoy }) => scene.world.envoyById(envoy)?.hasSignedOff());
  const due =
    counted.length - left.filter(({ envoy, bolt }) => scene.world.envoyById(envoy)?.hasSignedOff(bolt)).length;
  const isRight = seats <= due && seats >= counted.length - left.length;
  const mayBeLost = seats > due && seats <= counted.length && scene.world.calm.had("server");
  const mayDiffer = mayBeLost || (license.mode !== "local" && (isCapped || hasLostBolt));
  if (!scene.judges("P6 a license can count every listed machine", !mayDiffer) || isRight) return;
  scene.fail("P6", server, `counts ${seats} seats against its license, and lists ${due} machines`);
}
