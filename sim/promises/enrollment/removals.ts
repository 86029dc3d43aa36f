/**
 * Checks removals of machines (P2): one that was taken out is not served until it enrolls anew, and no other is told
 * that it is out. The answers to `envoys remove`, `replace` and `admit` name the machine that was meant.
 */
import { envoyTakenOut } from "../../../src/core/fleet-model/agent.ts";
import { compareHeights } from "../../../src/core/fleet-model/placement.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import type { RemovalsUndone } from "../../../src/core/protocol/removals.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import { askedBy, heardBy, mayBeCut, mayHaveForgotten, type GroundTruth } from "./ground-truth.ts";
import { Lapses } from "./lapses.ts";
import { isNamed, type Admission, type Applicant } from "./applicants.ts";

export class Removals {
  readonly #truth: GroundTruth;
  /** The last admission of each machine that has enrolled anew. */
  readonly #comebacks = new Map<Applicant, Admission>();

  readonly #undoings: SentRequest[] = [];
  /** The machines whose only removal an operator has undone, with that order. */
  readonly #undone = new Map<Applicant, SentRequest>();
  readonly #lapses: Lapses;

  constructor(truth: GroundTruth) {
    this.#truth = truth;
    this.#lapses = new Lapses(truth);
  }

  onRequest(sent: SentRequest): void {
    if (sent.request.type !== "removals-undo" || sent.request.dryRun) return;
    this.#undoings.push(sent);
    this.#lapses.onUndoing(sent);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const { scene, applicants } = this.#truth;
    const { request, to } = sent;
    this.#lapses.onAnswer(sent, answer);
    if (answer.type === "removals-undone") return this.#judgeUndoing(sent, answer);
    if (request.type !== "take-out") return;
    if (answer.type === "refused") return this.#judgeRefusal(sent, request.envoy, answer.refusal);
    const machine = answer.type === "taken-out" ? applicants.get(answer.envoy) : undefined;
    if (answer.type !== "taken-out" || machine === undefined) return;
    if (!isNamed(machine, request.envoy) || answer.kind !== request.kind || answer.dryRun !== request.dryRun)
      scene.fail(
        "P2",
        to,
        `was to ${request.kind} ${request.envoy}, and says ${answer.kind} of ${answer.hostname}`,
        "safety",
      );
    const asked = askedBy(scene, sent, answer.missing);
    const twin = this.#servedUnder(request.envoy, sent, asked).find(({ envoy }) => envoy.id !== answer.envoy);
    if (twin !== undefined) scene.fail("P6", to, `takes one of two keys out by the name ${request.envoy}`);
    // An enrollment at the same time may have come after the removal.
    const mayBeBack = machine.mayHaveEnrolledUs >= sent.sentUs && machine.key.lastAnswer?.request.again === true;
    // A bolt whose disk has failed passes the order on, and forgets it at its next start.
    const knowers = [to, ...asked].filter((one) => one !== to || to.status()?.storeFailed === null);
    if (!request.dryRun && !mayBeBack) this.#follow(machine, sent, knowers);
  }

  /** A machine may be removed more than once. The entry that counts is one that ends the placements which it has now. */
  #follow(machine: Applicant, order: SentRequest, told: readonly SimProcess[]): void {
    const { original: envoy, lastAnswer: last } = machine.key;
    const held = [envoy.placement(), last?.reply.type === "enrolled" ? last.reply.assignment.message.placement : null];
    const news = this.#truth.knowledge.tell({
      text: `the removal of ${envoy.hostname}`,
      subject: envoy.id,
      isEntry: (entry) =>
        entry.type === "removal" && held.every((one) => one === null || compareHeights(entry.last, one) >= 0),
      told,
      ...(told.includes(order.to) && { writer: order.to }),
    });
    machine.removal = { order, news };
  }

  onServed(machine: Applicant, by: SimProcess): void {
    const { envoy, removal } = machine;
    if (removal === null) return;
    const { scene, knowledge } = this.#truth;
    const hasHeard = knowledge.binds(by, removal.news);
    const ignorance = hasHeard ? undefined : knowledge.ignoranceOf([removal.news]);
    if (!scene.judges("P2 a bolt has heard of a removal", hasHeard, ignorance, [by, envoy])) {
      // It may have compared its removals during a stream that carried no heartbeat, and this one came later.
      const restoredUs = scene.history.rewinds.findLast(({ server }) => server === by)?.atUs ?? -1;
      if (restoredUs > removal.order.sentUs && servesBlindly(scene, by, restoredUs))
        scene.fail("P2", by, `serves ${envoy.hostname} without any news, and does not say so`);
      return;
    }
    const undoings = this.#undoings.filter(
      (sent) => mayUndo(scene, sent, envoy.id, removal.order) && !this.#lapses.hasLapsed(sent, machine, by),
    );
    if (undoings.length === 0)
      scene.fail("P2", by, `serves ${envoy.hostname}, which an operator has taken out`, "safety");
    else
      scene.judges(
        "P2 no cut has undone a removal",
        undoings.some((sent) => isAimedAt(sent, removal.order)),
        "removal-undone-by-cut",
        [by, envoy],
      );
  }

  /** Called when a bolt tells a machine that it is out. */
  onTurnedAway(machine: Applicant, by: SimProcess): void {
    if (machine.removal !== null || machine.envoy.bannedUs < Infinity) return;
    const { scene, applicants } = this.#truth;
    const orders = applicants.takeOutsOf(machine);
    const [order] = orders;
    if (order === undefined)
      return scene.fail("P2", by, `turns ${machine.envoy.hostname} away, which nobody has taken out`, "safety");
    // Only an order that is over, and that no enrollment has followed, is now seen to have happened.
    const isOver = orders.every(
      (one) => outcomeOf(one) === "uncertain" && (one.answer !== null || one.to.epoch() !== one.epoch),
    );
    if (isOver && machine.mayHaveEnrolledUs < order.sentUs) this.#follow(machine, order, []);
  }

  onAdmission(admission: Admission): void {
    if (admission.request.renames === undefined) this.#comebacks.set(admission.machine, admission);
  }

  /** A machine whose removal was undone, or that has enrolled anew, stays in. */
  audit({ running, members }: Audit): void {
    const { scene, applicants } = this.#truth;
    if (running.length === 0) return;
    for (const [machine, { to, sentUs }] of this.#undone) {
      const { envoy } = machine;
      const isThere = members.some(({ id }) => id === envoy.placement()?.owner) && members.includes(to);
      const isNameShared = applicants.all().some((other) => other !== machine && other.key.asked.has(envoy.hostname));
      const isUndisturbed = !scene.history.hasRewoundSince(sentUs) && applicants.takeOutsOf(machine).length === 1;
      if (envoy.refusal === envoyTakenOut && envoy.isHealthy() && isThere && isUndisturbed && !isNameShared)
        scene.fail("P2", to, `has undone the removal of ${envoy.hostname}, which is still out`, "safety");
    }
    for (const [machine, { sinceUs, owner }] of this.#comebacks) {
      const { envoy } = machine;
      if (envoy.refusal !== envoyTakenOut || !envoy.isHealthy() || owner === null || !running.includes(owner)) continue;
      const orders = applicants.takeOutsOf(machine);
      // The one removal that it has ended was confirmed before it asked.
      const isEnded =
        orders.length === 1 && orders.every(({ answeredUs }) => answeredUs !== null && answeredUs <= sinceUs);
      const isRestored = scene.struck.excuses("agent image", [envoy]);
      const isKept = isEnded && !isRestored && !mayHaveForgotten(scene, owner, sinceUs) && !mayBeCut(scene);
      if (scene.judges("P2 nothing has undone the return of a removed machine", isKept))
        scene.fail("P2", owner, `has enrolled ${envoy.hostname} anew, which is out of the fleet again`, "safety");
    }
  }

  /** The answer lists the machines that were taken out at that bolt, and no others. */
  #judgeUndoing(sent: SentRequest, { envoys, count, dryRun }: RemovalsUndone): void {
    const { scene, applicants } = this.#truth;
    const { request, to, sentUs } = sent;
    if (request.type !== "removals-undo" || count > envoys.length) return;
    for (const machine of applicants.all()) {
      const { envoy, removal } = machine;
      const listed = envoys.find((one) => one.envoy === envoy.id);
      const orders = applicants.takeOutsOf(machine);
      const isChosen = orders.some((order) => isAimedAt(sent, order));
      if (listed !== undefined && !isChosen) {
        const mayBeAlone = orders.some((order) => mayBeSignedAlone(scene, sent, order));
        if (scene.judges("P2 a removal was not signed alone", !mayBeAlone, "removal-undone-by-cut", [to, envoy]))
          scene.fail("P2", to, `undoes a removal of ${envoy.hostname} that is not meant`, "safety");
      }
      const sides = orders.map((order) => sideOfCut(scene, sent, order));
      if (listed !== undefined && isChosen && sides.every((side) => side === "before"))
        scene.fail("P2", to, `undoes the removal of ${envoy.hostname}, which was ordered before the cut`, "safety");
      const isAfter = request.sinceMs === 0 || sides[0] === "after";
      const isDue = isChosen && orders.length === 1 && isAfter && this.#undoings.every((one) => one === sent);
      if (
        listed === undefined &&
        isDue &&
        machine.askingSinceUs === null &&
        removal !== null &&
        this.#truth.knowledge.knows(to, removal.news, sentUs)
      )
        scene.fail("P2", to, `does not undo the removal of ${envoy.hostname}`);
      if (listed?.isNameTaken === false && !dryRun) this.#undone.set(machine, sent);
    }
  }

  /** A machine that is being served is neither unknown nor out already. */
  #judgeRefusal(sent: SentRequest, text: string, { code, message }: Refusal): void {
    const { scene } = this.#truth;
    if (code !== envoyTakenOut && (code !== "ENVOY_UNKNOWN" || message.includes("did not answer"))) return;
    const asked =
      code === envoyTakenOut ? [sent.to, ...heardBy(scene, sent.to, sent.sentUs)] : askedBy(scene, sent, []);
    for (const { envoy } of this.#servedUnder(text, sent, asked))
      scene.fail("P2", sent.to, `answers ${code} for ${envoy.hostname}, which is being served`);
  }

  /** The machines with this hostname or key that one of these bolts surely had on record when the order was sent. */
  #servedUnder(text: string, { sentUs }: SentRequest, bolts: readonly SimProcess[]): Applicant[] {
    const { scene, applicants } = this.#truth;
    return applicants.all().filter((machine) => {
      const { id, saved, servedMs, refusal } = machine.envoy;
      const held = saved?.receipt.message;
      if (held === undefined || (text !== id && text !== held.hostname) || servedMs === null) return false;
      if (machine.envoy.mayBeForgotten()) return false;
      const owner = bolts.find((one) => one.id === held.placement.owner);
      if (owner === undefined || refusal !== null || mayHaveForgotten(scene, owner, 0)) return false;
      const isAsBefore =
        machine.mayHaveEnrolledUs < sentUs && machine.askingSinceUs === null && !applicants.mayBeRenamed(machine);
      return isAsBefore && applicants.takeOutsOf(machine).length === 0;
    });
  }
}

/**
 * Whether a bolt has heard none of its living peers since its start, and no check warns of that. It has not waited for
 * a peer that has joined, or was called back from the dead, since the restore.
 */
function servesBlindly({ history }: GroundTruth["scene"], server: SimProcess, restoredUs: number): boolean {
  const status = server.status();
  const later = history.requests.filter(
    (sent) => (sent.answeredUs ?? Infinity) > restoredUs && outcomeOf(sent) !== "refused",
  );
  const isNew = (peer: string): boolean =>
    later.some(
      ({ request, to }) =>
        (request.type === "join" && to.id === peer) || (request.type === "return" && request.bolt === peer),
    );
  const peers =
    status?.bolts.filter(
      ({ id, marks, isOutOfService }) =>
        id !== server.id && !isOutOfService && !marks.includes("orphaned") && !isNew(id),
    ) ?? [];
  const isAlone = peers.length > 0 && peers.every(({ ageMs, linkUp }) => ageMs === null && linkUp !== true);
  return isAlone && status?.removalsUnchecked !== true;
}

/**
 * A cut with a time also undoes what only the removed bolt has signed. That bolt signs the order of another one if a
 * fault kept that one's entry from it.
 */
function mayBeSignedAlone(
  scene: GroundTruth["scene"],
  { request }: SentRequest,
  { answer, sentUs }: SentRequest,
): boolean {
  if (request.type !== "removals-undo" || request.sinceMs === null) return false;
  const hasReachedAll = answer?.type === "taken-out" && answer.missing.length === 0;
  return !hasReachedAll || scene.history.hasRewoundSince(sentUs);
}

/** Whether a removal was ordered before or after the row at which an undoing cuts; null where that is not known. */
function sideOfCut(
  scene: GroundTruth["scene"],
  { request }: SentRequest,
  removal: SentRequest,
): "before" | "after" | null {
  if (request.type !== "removals-undo" || request.sinceMs !== null || request.cut.length !== 1) return null;
  const pin = scene.history.requests.find(({ answer }) => answer?.type === "pinned" && answer.row === request.cut[0]);
  if (pin?.to !== removal.to || removal.answer?.type !== "taken-out" || mayHaveForgotten(scene, pin.to, 0)) return null;
  if ((removal.answeredUs ?? Infinity) < pin.sentUs) return "before";
  return (pin.answeredUs ?? Infinity) < removal.sentUs ? "after" : null;
}

/** Whether the first order is to undo the removals of the bolt at which the second was given. */
function isAimedAt({ request }: SentRequest, removal: SentRequest): boolean {
  return request.type === "removals-undo" && request.bolt === removal.to.id;
}

/** Whether the first order may have undone the removal of this key by the second. */
function mayUndo(scene: GroundTruth["scene"], undoing: SentRequest, key: EnvoyId, removal: SentRequest): boolean {
  const { answer } = undoing;
  if (!isAimedAt(undoing, removal) && !mayBeSignedAlone(scene, undoing, removal)) return false;
  if (answer?.type !== "removals-undone") return outcomeOf(undoing) === "uncertain";
  return (
    answer.count > answer.envoys.length || answer.envoys.some(({ envoy, isNameTaken }) => envoy === key && !isNameTaken)
  );
}
