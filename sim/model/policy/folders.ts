/**
 * P2 for a publish from stacks/ that is not forced: it never undoes a version that came from elsewhere since the
 * server's last publish or pull, or brings back what a rollback has withdrawn. Where neither can be, it passes.
 */
import { policyDigest } from "../../../src/core/policy/live.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun, outcomeOf, type SentRequest } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Publication, Publications } from "./publications.ts";

export class Folders implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const { request, to } = sent;
    const publications = this.#publications;
    const served = publications.servedBefore.get(sent);
    if (!served) return;
    if (answer.type === "pulled" && request.type === "config-pull") {
      const isLive = request.report.tree === served.tree;
      if ((answer.isLive || request.wantsLive) && !isLive)
        this.#scene.fail("P2", to, "takes an old pull for the live version");
    }
    if (request.type !== "config-publish" || request.stacks !== "checked" || publications.hasAuthors()) return;
    const tree = policyDigest(request.policy);
    const others = publications.all.filter((one) => one.sent !== sent);
    const isHeldBack =
      answer.type === "published" ? Boolean(answer.preview?.elsewhere) : outcomeOf(sent) !== "confirmed";
    const isBehind = answer.type === "refused" ? answer.refusal.code === "STACKS_BEHIND" : isHeldBack;
    if (isBehind && this.#hasAll(sent, served, others))
      this.#scene.fail("P2", to, "calls a folder behind that has all versions");
    if (isHeldBack || tree === served.tree) return;
    const [live, other] = publications.behind(served);
    if (live === undefined || other !== undefined) return;
    if (this.#withdraws(live, tree, others))
      this.#scene.fail("P2", to, "publishes again what a rollback has withdrawn");
    // The folder may also be the same as a version that is on its way to this bolt.
    const mayBeNewest = others.some((one) => one.tree === tree && !live.follows.has(one));
    if (mayBeNewest || served.row === null || publications.mayBeCut(live)) return;
    const hasRollbacks = others.some(({ answer: one }) => one === null || one.rollback !== undefined);
    const isUnseen = live.sent.to.id !== to.id && this.#lastFilledUs(to, sent) < live.sent.sentUs;
    if (isUnseen && !hasRollbacks && !this.#isRestored(to))
      this.#scene.fail("P2", to, `undoes version ${served.version}, which its folder lacks`);
  }

  /** Whether this is a rollback, the last of all publications, and has taken back just the one with this tree. */
  #withdraws(live: Publication, tree: string, others: readonly Publication[]): boolean {
    const { servedBefore } = this.#publications;
    const withdrawn = others.find(({ answer }) => answer?.tree === tree && answer.rollback === undefined);
    if (withdrawn === undefined || others.at(-1) !== live || live.answer?.rollback === undefined) return false;
    const good = servedBefore.get(withdrawn.sent);
    const bad = servedBefore.get(live.sent);
    const isBad =
      bad?.tree === tree && bad.row === withdrawn.answer?.row && (bad.row === null) === (live.answer.row === null);
    return (
      isBad && good?.tree === live.tree && good.version === live.answer.rollback.to && bad.version === good.version + 1
    );
  }

  /** Whether all versions were published here, or before a pull of the live one, and none is a rollback. */
  #hasAll(sent: SentRequest, served: ServedPolicy, others: readonly Publication[]): boolean {
    const { to } = sent;
    if (!this.#publications.areAllKnown() || others.some(({ answer }) => answer?.rollback !== undefined)) return false;
    const isPulled = this.#scene.history.requests.some(
      (one) =>
        one.to === to &&
        one.answer?.type === "pulled" &&
        one.answer.isLive &&
        !isDryRun(one.request) &&
        one.answer.tree === served.tree &&
        (one.answeredUs ?? Infinity) < sent.sentUs &&
        others.every((other) => other.sent.sentUs < one.sentUs),
    );
    const [live] = this.#publications.behind(served);
    const isOneLine = live !== undefined && others.every((one) => one === live || live.follows.has(one));
    return others.every((one) => one.sent.to === to) || (isPulled && isOneLine);
  }

  /** The last moment at which the server's folder may have been published or pulled, other than by this request. */
  #lastFilledUs(server: SimProcess, except: SentRequest): number {
    const filling = this.#scene.history.requests.filter((one) => {
      const isFilling = one.request.type === "config-pull" || one.request.type === "config-publish";
      return (
        one.to.id === server.id && one !== except && isFilling && !isDryRun(one.request) && outcomeOf(one) !== "refused"
      );
    });
    return Math.max(0, ...filling.map(({ answeredUs }) => answeredUs ?? Infinity));
  }

  #isRestored(server: SimProcess): boolean {
    return this.#scene.history.rewinds.some((one) => one.server === server);
  }
}
