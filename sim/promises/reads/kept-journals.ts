/**
 * Checks journals after an incident (P9): a confirmed order can be read although its bolt is dead, has left, was
 * removed or was restored, or the answer names the journal that lacks it. Naming is enough only if no keeper can be
 * expected to have the entry.
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { JournalEntry, JournalListRequest, JournalOrder } from "../../../src/core/protocol/journal.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun } from "../history.ts";
import type { Evidence } from "./fleet-truth.ts";
import { lastOf, type ReadingOf, type Walk } from "./readings.ts";

/** A bolt tells its witnesses within a second; the rest is for them to store it. */
export const witnessedUs = 2_000_000;
/** Among so many servers, each keeps the journals of all others. */
const allKeepMax = 4;

export type Page = ReadingOf<"journal-list", "journal-entries">;

/** An entry that a journal has to have. `result` is null when it may be any. */
export interface Due {
  readonly server: SimProcess;
  readonly verb: string;
  readonly actor: JournalOrder["actor"];
  /** Unknown for an order that another bolt has relayed. */
  readonly input?: JournalOrder["input"];
  readonly via: BoltId | null;
  readonly result: string | null;
  readonly row: string | null;
  /** It was stored between these moments: those of the order and of its answer. */
  readonly sentUs: number;
  readonly atUs: number;
  readonly epoch: number;
  /** The peers that its bolt could tell. */
  readonly linked: readonly BoltId[];
  /** The entry on its disk, if it was found there at once. */
  readonly entry: (JournalEntry & { readonly hash: string }) | null;
  /** The bolts that must have it however they fare, by the answer or by `sync: one`. */
  readonly handedTo: readonly BoltId[];
}

/** The orders that a search for another verb finds too, by the manual of the audit log. */
export const alsoFound: Readonly<Record<string, readonly string[]>> = {
  drain: ["takeover"],
  remove: ["remove-signed"],
  push: ["envoys-push", "bolt-push"],
  publish: ["config-publish", "config-release"],
  "config-publish": ["config-release"],
  rollback: ["config-rollback", "rollout-abort"],
  rollout: ["rollout-halt", "rollout-resume", "rollout-skip", "rollout-abort"],
  freeze: ["config-freeze", "config-unfreeze"],
  hold: ["envoy-hold", "envoy-release"],
};

export function fitsRequest(
  { kind, verb, actor, result, sinceMs, beforeMs }: JournalListRequest,
  entry: JournalEntry,
): boolean {
  const isInTime = entry.wallMs >= (sinceMs ?? 0) && entry.wallMs < (beforeMs ?? Infinity);
  const isOfActor = actor === null || actor === entry.actor?.name;
  return (
    isInTime &&
    isOfActor &&
    (kind ?? entry.kind) === entry.kind &&
    (verb === null || verb === entry.verb || alsoFound[verb]?.includes(entry.verb) === true) &&
    (result ?? entry.result) === entry.result
  );
}

export function judgeSurvivors(
  evidence: Evidence,
  walk: Walk<Page>,
  orders: readonly Due[],
  isTampered: (server: SimProcess) => boolean,
): void {
  const { scene, calm } = evidence;
  const [first] = walk;
  const { request, server: asked, members, fromUs } = first;
  const isOfAll = request.bolt === null && request.envoy === undefined && request.about === undefined;
  if (!isOfAll || lastOf(walk).answer.next !== null || !members.includes(asked.id)) return;
  const listed = new Set(walk.flatMap(({ answer }) => answer.entries.map(({ hash }) => hash)));
  const isLive = ({ id }: SimProcess): boolean =>
    walk.every(({ answer }) => answer.bolts.some(({ bolt, source }) => bolt === id && source === "live"));
  for (const due of orders) {
    const { server, entry, atUs } = due;
    if (entry === null || atUs >= fromUs || listed.has(entry.hash) || !fitsRequest(request, entry)) continue;
    if (!scene.judges("P9 a journal has one author", !scene.world.hasTwin(server.id))) continue;
    const fail = (text: string): void => scene.fail("P9", asked, `a list of entries ${text} ${server.name}`);
    const keepers = scene.world.processes.filter((one) => isLive(one) && mustKeep(evidence, one, due, first));
    if (isLive(server)) {
      // Other judges look at a journal that is read itself, unless it has lost the entry.
      if (!scene.history.hasForgotten(server, atUs, fromUs)) continue;
      if (!scene.judges("P9 a journal is not tampered with", !isTampered(server))) continue;
      const areKept = keepers.length > 0 && hasSettled(evidence, server, first);
      if (scene.judges("P9 a peer has kept lost entries", areKept, "journal-entries-lost", [server]))
        fail("lacks an order that a restore took from");
    } else if (keepers.length > 0 && isOfOneLife(evidence, server, isTampered)) {
      fail(`lacks an order that ${keepers[0]?.name} has witnessed of`);
    } else if (due.linked.includes(asked.id) && !wasRewound(evidence, asked)) {
      const isNamed = ({ answer }: Page): boolean =>
        [...answer.bolts, ...answer.copies].some(({ bolt }) => bolt === server.id);
      // A link does not show that the asked bolt could store the admission of its peer.
      const isUnknown = !members.includes(server.id) && calm.had(/^disk-/u, { fromUs: atUs, toUs: fromUs });
      if (
        scene.judges("P9 the asked bolt knows its linked peer", !isUnknown) &&
        !walk.some(isNamed) &&
        asked.status()?.genesis === server.status()?.genesis
      )
        fail("says nothing of");
    }
  }
}

function wasRewound({ scene }: Evidence, server: SimProcess): boolean {
  return scene.history.hasRewoundSince(0, [server]);
}

/** Of several lives of a journal, a list has those that one keeper has. */
function isOfOneLife(evidence: Evidence, server: SimProcess, isTampered: (server: SimProcess) => boolean): boolean {
  return !wasRewound(evidence, server) && (!isTampered(server) || evidence.scene.world.processes.length <= 2);
}

/** Whether a bolt was restored once, has written since, and its keepers have had time to compare. */
function hasSettled({ scene, calm }: Evidence, server: SimProcess, reading: Page): boolean {
  const isOnce = scene.history.rewinds.length === 1 && server.config.peers === undefined;
  const [rewind] = scene.history.rewinds;
  const hasWritten = reading.answer.entries.some(
    ({ bolt, wallMs }) => bolt === server.id && wallMs > server.clock.wallMs(rewind?.atUs ?? 0),
  );
  const isUndisturbed =
    !scene.struck.excuses("clock", [server]) &&
    calm.isClear({ fromUs: (rewind?.atUs ?? 0) + 1, toUs: Infinity }, "servers");
  return isOnce && hasWritten && isUndisturbed && calm.holds(reading, "members");
}

/** Whether this server was given the entry, and has lost nothing since. */
function mustKeep(evidence: Evidence, keeper: SimProcess, due: Due, reading: Page): boolean {
  const { scene, calm } = evidence;
  const { server, atUs, linked, handedTo } = due;
  const sinceStart = { fromUs: 0, toUs: reading.toUs };
  if (
    wasRewound(evidence, keeper) ||
    scene.world.hasTwin(keeper.id) ||
    scene.struck.excuses("disk", [keeper, server], sinceStart)
  )
    return false;
  // A server whose writes wait for its standby keeps nothing meanwhile.
  if (keeper.config.peers?.sync === "one" && keeper.config.peers.standby !== null) return false;
  const orders = scene.history.requests.filter(({ request }) => !isDryRun(request));
  if (orders.some(({ to, request, sentUs }) => to === keeper && request.type === "join" && sentUs > atUs)) return false;
  if (handedTo.includes(keeper.id)) {
    const isPromotion = ({ to, answer, answeredUs }: (typeof orders)[number]): boolean =>
      to === keeper && answer?.type === "promoted" && (answeredUs ?? Infinity) + witnessedUs < reading.fromUs;
    const isInCharge = !server.isUp() && server.epoch() <= due.epoch + 1 && orders.some(isPromotion);
    if (due.verb === "leave" || (isInCharge && calm.wasLeftAlone(keeper.name, reading))) return true;
  }
  const span = { fromUs: atUs - 10_000_000, toUs: atUs + witnessedUs + 8 * calm.latencyUs };
  const isEnded = orders.some(({ request, sentUs }) => /^(?:remove|leave)/u.test(request.type) && sentUs <= span.toUs);
  const isKeeper = scene.world.processes.length <= allKeepMax && linked.includes(keeper.id);
  return isKeeper && !isEnded && span.toUs < reading.fromUs && calm.isClear(span, "servers");
}
