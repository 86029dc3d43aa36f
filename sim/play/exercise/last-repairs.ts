/**
 * What the manual tells an operator to do about all that a run has left standing. The end of the run is judged before
 * this, so no repair hides a fault. Servers and machines that are off stay off.
 */
import { checksOf } from "../../world/doctor.ts";
import { epochMs } from "../../world/clock.ts";
import { isDryRun, outcomeOf } from "../../promises/history.ts";
import type { Scene } from "../../promises/judge.ts";
import type { SimProcess } from "../../world/process.ts";
import { enrolledAs } from "../../promises/repaired/spanner.ts";
import type { Exercise } from "./exercise.ts";
import { authorsOf, type WrittenList } from "../../world/authors.ts";
import { bestPublishers, publish, remove } from "./tasks.ts";
import { repairMember } from "../../scenario/steps/repair-steps.ts";
import { simOperator } from "../sim-operator.ts";
import { noPeers } from "../../../src/core/protocol/pair.ts";
import { claimTexts } from "../../../src/core/roster/rest.ts";
import { problemsOf } from "../../../src/adapters/status/finding.ts";

export function repairAll(exercise: Exercise): void {
  const { members, scene } = exercise.spanner;
  for (const server of members) setClock(exercise, server);
  mendMachines(exercise);
  for (const server of members) withdrawClaims(exercise, server);
  for (const server of members) raiseJournal(exercise, server);
  // The step `repair` leaves the servers of a standalone pair as they are.
  for (const server of members) {
    const status = server.status();
    if (status?.phase === "standalone") repairMember(server, status, true, simOperator(exercise.run));
  }
  exercise.play({ do: "repair", activate: true });
  exercise.awaitEqualRosters();
  const before = members.length;
  exercise.spanner.addReturned();
  for (const server of members.slice(before)) setClock(exercise, server);
  // What a bolt that has joined again brings with it, such as a journal that has gone back, takes a moment to show.
  if (members.length > before) exercise.wait(2 * scene.world.calm.heartbeatUs);
  // The patterns of a drained or dead bolt count again.
  for (const server of members) withdrawClaims(exercise, server);
  mendPolicy(exercise);
  removeNamesakes(exercise);
  for (const server of members) followChecks(exercise, server);
  exercise.awaitEqualRosters();
  scene.world.calm.declareRepaired();
}

function setClock(exercise: Exercise, server: SimProcess): void {
  const bolt = server.name;
  const behindMs = epochMs + Math.floor(exercise.spanner.scene.world.loop.nowUs / 1_000) - server.wallMs();
  if (Math.abs(behindMs) < 1_000) return;
  exercise.play({ fault: "clock-drift", bolt, ppm: 0 });
  exercise.play({ fault: "clock-jump", bolt, by: `${behindMs}ms` });
  if (server.isUp()) server.run((driver) => driver.onWall());
}

function mendMachines(exercise: Exercise): void {
  const { world, history } = exercise.spanner.scene;
  for (const event of history.events)
    if ("fault" in event && event.fault === "resource-fails")
      for (const { machine } of world.envoys) machine.repairResource(event.resource);
  if (world.envoys.some(({ holdFiles }) => holdFiles.own !== null)) exercise.play({ do: "vigo-release", envoys: "*" });
  // No step can name a machine whose hostname a later one has asked for.
  for (const envoy of world.envoys) if (envoy.holdFiles.own !== null) envoy.holdHere(null);
}

/** A bolt whose patterns overlap those of another, or look wrong, gets some of its own. */
function withdrawClaims(exercise: Exercise, server: SimProcess): void {
  const { contested = [], bolts = [] } = server.status() ?? {};
  const inUse = claimTexts(bolts.find(({ id }) => id === server.id) ?? { patterns: [] });
  const isRefused =
    server.config.mode === "spanner" && inUse.toSorted().join() !== claimTexts(server.config).toSorted().join();
  const isOdd = warningsOf(server).includes(`patterns of ${server.config.name}`);
  if (isRefused || isOdd || contested.some(({ loser }) => loser === server.id))
    exercise.play({ do: "claim", bolt: server.name, patterns: [`only.${server.name}.test`] });
}

/** With a tiny `peers.journal`, every burst of writes makes the standby start over. */
function raiseJournal(exercise: Exercise, server: SimProcess): void {
  const { peers } = server.config;
  if (peers === undefined || peers.journalBytes >= noPeers.journalBytes) return;
  server.config = { ...server.config, peers: { ...peers, journalBytes: noPeers.journalBytes } };
  exercise.play({ do: "set-sync", bolt: server.name, sync: peers.sync });
}

/** Replaces a version that may do harm, and brings bolts that trust different lists of authors under one. */
function mendPolicy(exercise: Exercise): void {
  const { members, scene } = exercise.spanner;
  const listAt = (server: SimProcess): WrittenList | undefined =>
    authorsOf(scene.world).listOf(server.servedPolicy()?.signing?.lists.at(-1));
  // An owner whose new list was pinned, and whose release of it was refused, repeats the command.
  const stuck = members.find((one) => lacksRelease(one, scene));
  if (stuck !== undefined) beginListAnew(exercise, stuck);
  const signs = (server: SimProcess): boolean => (listAt(server)?.need ?? 0) > 0;
  // If only bolts without a list are accepted by all, one of them has to have a list before it can publish for the others.
  const publishers = bestPublishers(members, members);
  if (publishers[0] !== undefined && members.some(signs) && !publishers.some(signs))
    beginListAnew(exercise, publishers[0]);
  const [signer] = bestPublishers(members.filter(signs), members);
  // `policy.accept` has kept a later list from the signer. No reset takes the other bolts back to the one that it replaced.
  const earlierLists = members.flatMap((one) => one.servedPolicy()?.signing?.lists.slice(0, -1) ?? []);
  if (signer !== undefined && earlierLists.some((list) => authorsOf(scene.world).listOf(list) === listAt(signer)))
    beginListAnew(exercise, signer);
  const others = signer === undefined ? [] : members.filter((one) => listAt(one) !== listAt(signer));
  if (others.length > 0)
    publish(exercise, signer, () => others.forEach(({ name: on }) => exercise.play({ do: "reset-authors", on })));
  else if (scene.world.harms.all.length > 0) publish(exercise);
}

function beginListAnew(exercise: Exercise, server: SimProcess): void {
  const { scene } = exercise.spanner;
  exercise.order({ do: "set-authors", on: server.name, keys: ["anna", "bob"], need: 1, anew: true });
  exercise.await(() => (lacksRelease(server, scene) ? `${server.name} does not serve its new list of authors` : null));
}

/** Whether the last list that was pinned at this server is in none of the releases that it serves. */
function lacksRelease(server: SimProcess, { world, history }: Scene): boolean {
  const { request } =
    history.requests.findLast(
      (sent) =>
        sent.to === server &&
        sent.request.type === "authors-reset" &&
        outcomeOf(sent) !== "refused" &&
        !isDryRun(sent.request),
    ) ?? {};
  const served = server.servedPolicy()?.signing?.lists ?? [];
  return (
    request?.type === "authors-reset" && !served.some((one) => authorsOf(world).listOf(one)?.hash === request.pin.list)
  );
}

/** Of two machines with one hostname, one that is served stays. */
function removeNamesakes(exercise: Exercise): void {
  const { spanner } = exercise;
  const kept = new Set<string>();
  for (const envoy of [...spanner.machines(), ...spanner.absentMachines()]) {
    if (envoy.saved?.isRemoved !== false) continue;
    if (kept.has(enrolledAs(envoy))) {
      if (spanner.serverOf(envoy) !== undefined) remove(exercise, envoy);
      // One that is not served may be on no record.
      else exercise.play({ do: "take-out", on: exercise.anyMember(), envoy: envoy.id });
    }
    kept.add(enrolledAs(envoy));
  }
}

function followChecks(exercise: Exercise, server: SimProcess): void {
  const { name: on } = server;
  const warns = (check: RegExp): boolean => warningsOf(server).some((one) => check.test(one));
  if ((server.license()?.nodes ?? 0) < 1_000_000 || warns(/^licen/u))
    exercise.order({ do: "install-license", bolt: on, alone: true });
  // A server whose clock was ahead at its first start has stored that time.
  if (warns(/^time$/u)) exercise.play({ do: "trust-clock", bolt: on });
  if (warns(/^freeze$/u)) exercise.play({ do: "unfreeze", on });
  if (warns(/^hold$/u))
    for (const envoy of exercise.spanner.scene.world.envoys)
      exercise.play({ do: "release", on, envoy: enrolledAs(envoy) });
  if (warns(/^journal of /u)) acceptBreaks(exercise, server);
}

/** Plays `audit verify`, and then again with the `--since` that its error names. */
function acceptBreaks(exercise: Exercise, server: SimProcess): void {
  const answer = exercise.ask(server, { type: "journal-verify", bolt: null, sinceMs: null });
  const breaks = answer.type === "journal-verified" ? answer.journals.flatMap((journal) => journal.breaks) : [];
  const sinceMs = 1 + Math.max(server.wallMs(), ...breaks.map(({ wallMs }) => wallMs ?? 0));
  exercise.ask(server, { type: "journal-verify", bolt: null, sinceMs });
}

function warningsOf(server: SimProcess): string[] {
  return problemsOf(checksOf(server)).map(({ check }) => check);
}
