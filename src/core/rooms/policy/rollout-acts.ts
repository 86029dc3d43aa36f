/** What the acts about a version mean together: which halts stand, who is excused, and whether it has finished. */
import type { RecordedAct, Version } from "../../fleet-model/rollout.ts";
import { sha256 } from "../../kernel/digest.ts";
import { rowIdOf, type BoltId, type EnvoyId, type RowId } from "../../kernel/id.ts";
import { cover } from "../../kernel/coverage.ts";
import { encodeUtf8 } from "../../kernel/utf8.ts";
import type { Hostname } from "../../pattern/hostname.ts";
import { haltCauseOf, type HaltCause } from "../../protocol/halt-cause.ts";
import { shortKey, type Act, type Halt } from "../../roster/rollout-rows.ts";
import { accepts } from "../accepted-bolts.ts";
import type { World } from "../context.ts";
import type { PolicyWorld } from "./world.ts";
import { invariant } from "../../kernel/assert.ts";

export type RecordedHalt = RecordedAct & { readonly act: Halt; readonly cause: HaltCause };

export interface Orders {
  /** The halts that stand, oldest first, each without the machines for which it has lapsed. */
  readonly halts: readonly RecordedHalt[];
  /** The machines of the halts that were resumed, each with the number of those halts. */
  readonly excused: ReadonlyMap<EnvoyId, number>;
  readonly excusedNames: ReadonlySet<Hostname>;
  /** The same by `shortKey`, as reports name them. */
  readonly excusedKeys: ReadonlySet<string>;
  /** The bolts that the rollout goes on without. */
  readonly skipped: ReadonlySet<BoltId>;
  readonly isFinished: boolean;
  /** The bolts that have written a finish, whether it counts here or not. */
  readonly finishers: readonly BoltId[];
  /** The orders that do not count here because of `policy.accept`, and that no accepted bolt has repeated. */
  readonly ignored: { readonly endsHalt: boolean; readonly skips: readonly BoltId[] };
}

/** The name of a version in acts and reports: its row, or on a standalone server a digest in the place of one. */
export function keyOf({ row, version, tree, wallMs }: Version): RowId {
  return row ?? madeUpId(`${version} ${tree} ${wallMs}`);
}

export function madeUpId(text: string): RowId {
  return rowIdOf(sha256(encodeUtf8(text)));
}

/** Whether all machines get this version: it was immediate, or its rollout has finished. */
export function isDone(version: Version, world: PolicyWorld): boolean {
  return version.stage === undefined || ordersOf(version, world).isFinished;
}

export function ordersOf(version: Version, world: PolicyWorld): Orders {
  return ordersIn(actsOf(version, world), world);
}

/**
 * Folds the acts about one version. Stopping is safe, so any member may halt. Acts that let the version go further
 * count only from bolts that this one accepts (WV-112), except that a bolt may end its own halt.
 *
 *   act      counts from                         effect
 *   halt     any member                          stands until it is resumed or has lapsed
 *   resume   accepted, or the halt's author      ends the halts that it names, and excuses their machines
 *   lapse    accepted, or the halt's author      takes machines out of a halt for silence, and excuses nobody
 *   skip     accepted                            the rollout goes on without that bolt
 *   finish   accepted                            `isFinished`, while no halt stands
 */
export function ordersIn(acts: readonly RecordedAct[], world: World): Orders {
  // Halts are collected first, so that a resume or lapse finds its halt wherever the two stand in `acts`.
  const halts = acts.flatMap<RecordedHalt>((one) =>
    one.act.type === "halt" ? { ...one, act: one.act, cause: haltCauseOf(one.act) } : [],
  );
  const haltsById = new Map(halts.map((halt) => [halt.id, halt]));
  const standing = new Map(haltsById);
  // This is a set, so a halt that two bolts resume counts once in `excused`.
  const resumed = new Set<Halt>();
  const skipped = new Set<BoltId>();
  let hasFinish = false;
  for (const { author, act } of acts) {
    // An act without an `author` is a standalone server's own.
    const isAccepted = author === null || accepts(world, author);
    const mayEnd = (id: RowId): boolean => isAccepted || haltsById.get(id)?.author === author;
    if (act.type === "finish") hasFinish ||= isAccepted;
    if (act.type === "skip" && isAccepted) skipped.add(act.bolt);
    if (act.type === "lapse" && mayEnd(act.halt)) lapse(standing, act.halt, new Set(act.envoys));
    for (const id of act.type === "resume" ? act.halts.filter(mayEnd) : []) {
      standing.delete(id);
      // The halt is taken as written: in `standing`, whom it excuses would depend on whether a lapse came first.
      const halt = haltsById.get(id);
      if (halt !== undefined) resumed.add(halt.act);
    }
  }
  // `standing` and `resumed` are disjoint parts of `haltsById`. The rest has lapsed.
  invariant(standing.size + resumed.size <= haltsById.size, "a halt stands although it was resumed");
  if (hasFinish && standing.size > 0) cover("a finish of a rollout met a halt");
  const machines = [...resumed].flatMap((halt) => halt.machines);
  const excused = new Map<EnvoyId, number>();
  for (const { envoy } of machines) excused.set(envoy, (excused.get(envoy) ?? 0) + 1);
  return {
    halts: [...standing.values()],
    // WV-110: a resume excuses the machines of the halts that it names.
    excused,
    excusedNames: new Set(machines.map(({ hostname }) => hostname)),
    excusedKeys: new Set(machines.map(({ envoy }) => shortKey(envoy))),
    skipped,
    // WV-111: no finish counts while a halt stands.
    isFinished: hasFinish && standing.size === 0,
    finishers: acts.flatMap(({ author, act }) => (act.type === "finish" ? (author ?? []) : [])),
    // Every act that counts has had its effect, so one that would still change something was not accepted.
    ignored: {
      endsHalt: acts.some(({ act }) => wouldEnd(act, standing)),
      skips: acts.flatMap(({ act }) => (act.type === "skip" && !skipped.has(act.bolt) ? act.bolt : [])),
    },
  };
}

function wouldEnd(act: Act, standing: ReadonlyMap<RowId, RecordedHalt>): boolean {
  if (act.type === "resume") return act.halts.some((id) => standing.has(id));
  return (
    act.type === "lapse" &&
    standing.get(act.halt)?.act.machines.some(({ envoy }) => act.envoys.includes(envoy)) === true
  );
}

/** A lapse of one of this bolt's halts that only another bolt has written. All bolts accept it from this one. */
export function unrepeatedLapse(version: Version, world: PolicyWorld): Act | null {
  const acts = actsOf(version, world);
  const own = acts.filter(({ author }) => author === world.self);
  for (const { author, act } of acts) {
    if (act.type !== "lapse" || author === null || !accepts(world, author) || !own.some(({ id }) => id === act.halt))
      continue;
    const said = new Set(
      own.flatMap(({ act: mine }) => (mine.type === "lapse" && mine.halt === act.halt ? mine.envoys : [])),
    );
    if (!act.envoys.every((envoy) => said.has(envoy))) return act;
  }
  return null;
}

function lapse(standing: Map<RowId, RecordedHalt>, id: RowId, heard: ReadonlySet<EnvoyId>): void {
  const halt = standing.get(id);
  if (halt?.act.why !== "silent") return;
  const machines = halt.act.machines.filter(({ envoy }) => !heard.has(envoy));
  if (machines.length === 0) standing.delete(id);
  else standing.set(id, { ...halt, act: { ...halt.act, machines } });
}

function actsOf(version: Version, world: PolicyWorld): readonly RecordedAct[] {
  const of = keyOf(version);
  if (version.row === null) return world.standaloneActs().filter((one) => one.of === of);
  const view = world.roster.view();
  const acts = world.roster.index.actsOf(of).flatMap(({ message: { id, origin: author, wallMs, body } }) => {
    const counts = body.kind === "rollout" && view.byId.has(author) && view.counts(id);
    return counts ? [{ id, of, author, wallMs, act: body.act }] : [];
  });
  const act = version.stage?.halt ?? null;
  return act === null ? acts : [{ id: of, of, author: version.author, wallMs: version.wallMs, act }, ...acts];
}
