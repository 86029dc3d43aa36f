/**
 * Checks a publish from stacks/ that is not forced (P2): it never undoes a version that came from elsewhere since the
 * server's last publish or pull, or one that is newer than its backup, and brings back nothing that a rollback has
 * withdrawn. Where none of that can be, it passes.
 */
import { policyDigest } from "../../../src/core/policy/live.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import { policyText } from "../../scenario/publish.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { described, type Publication, type Publications } from "./publications.ts";
import { lineUpTo, withdrawnIn } from "./withdrawals-twin.ts";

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
    const isHalted = answer.type === "published" && answer.preview?.elsewhere?.halted !== undefined;
    const isBehind = answer.type === "refused" ? answer.refusal.code === "STACKS_BEHIND" : isHeldBack && !isHalted;
    if (isBehind && this.#hasAll(sent, tree, served, others))
      this.#scene.fail("P2", to, "calls a folder behind that has all versions");
    // With `--staged`, the bolt adds a plan to the folder.
    if (tree === served.tree || (answer.type === "published" && answer.tree === served.tree)) return;
    const [live, other] = publications.behind(served);
    if (live === undefined || !this.#scene.judges("P2 the live version is known", other === undefined)) return;
    const withdrawn = this.#withdrawnBy(live, others, to).find((one) => this.#saysOf(one.tree) === this.#saysOf(tree));
    if (withdrawn !== undefined && !isHeldBack)
      this.#scene.fail("P2", to, `publishes again what a rollback has withdrawn, ${described([withdrawn])}`, "safety");
    // The folder may also be the same as a version that is on its way to this bolt, or a rollback may be.
    const mayCome = others.filter((one) => !live.follows.has(one));
    const isOne = !mayCome.some((one) => one.tree === tree || one.answer === null || one.answer.rollback !== undefined);
    if (!this.#scene.judges("P2 no version like the folder is on its way", isOne)) return;
    const counts = !publications.mayBeCut(live) && !this.#hasTakenCopyBack(to);
    if (served.row === null || !this.#scene.judges("P2 a folder's base still counts", counts)) return;
    const folder = this.#scene.history.hasRewoundSince(0, [to]) ? "a restored folder" : "a folder";
    const isOld = this.#lastFilledUs(to, sent) < live.sent.sentUs;
    if (this.#scene.judges(`P2 ${folder} undoes no version that it lacks`, isOld) && !isHeldBack)
      this.#scene.fail("P2", to, `undoes version ${served.version}, which its folder lacks`, "safety");
  }

  /** The withdrawn versions of this server whose text no later version has. */
  #withdrawnBy(live: Publication, others: readonly Publication[], server: SimProcess): Publication[] {
    const line = lineUpTo(this.#publications, live, others, server);
    const isLast = (one: Publication): boolean =>
      line.find(({ tree }) => this.#saysOf(tree) === this.#saysOf(one.tree)) === one;
    return withdrawnIn(line).filter((one) => one.sent.to === server && isLast(one));
  }

  /** The text that tells a scenario's policy from others. */
  #saysOf(tree: string | null): string {
    return policyText(this.#publications.contentOf(tree));
  }

  /** Whether a policy has a text of its own, and is otherwise what each rollback has gone back to. */
  #isCorrected(tree: string, others: readonly Publication[]): boolean {
    const restOf = (one: string | null): string => {
      const { lines, crates } = this.#publications.contentOf(one) ?? {};
      return JSON.stringify([lines, crates?.slice(1)]);
    };
    const rollbacks = others.filter(({ sent, answer }) => answer !== null && sent.request.type !== "config-publish");
    const isNew = others.every((one) => this.#saysOf(one.tree) !== this.#saysOf(tree));
    return rollbacks.every((one) => isNew && restOf(one.tree) === restOf(tree));
  }

  /** Whether all versions were published here, or before a pull of the live one, and nothing withdrawn returns. */
  #hasAll(sent: SentRequest, tree: string, served: ServedPolicy, others: readonly Publication[]): boolean {
    const { to } = sent;
    if (!this.#publications.areAllKnown() || !this.#isCorrected(tree, others)) return false;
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

  /**
   * The last moment at which the server's folder may have been published or pulled, other than by this request. A
   * restore brings the folder of its backup, and the loss of the database leaves the folder as it is.
   */
  #lastFilledUs(server: SimProcess, except: SentRequest): number {
    const { history } = this.#scene;
    const wipes = history.rewinds.filter((one) => one.server === server && one.toUs === 0);
    const isKept = (atUs: number): boolean =>
      !history.hasForgotten(server, atUs) || wipes.some((one) => one.atUs >= atUs);
    const filling = history.requests.filter((one) => {
      const isFilling = one.request.type === "config-pull" || one.request.type === "config-publish";
      const isOwn = one.to.id === server.id && one !== except && isKept(one.sentUs);
      return isOwn && isFilling && !isDryRun(one.request) && outcomeOf(one) !== "refused";
    });
    return Math.max(0, ...filling.map(({ answeredUs }) => answeredUs ?? Infinity));
  }

  /** Whether a restored primary has its standby's database. Only a real start tells that one the age of stacks/. */
  #hasTakenCopyBack(server: SimProcess): boolean {
    const rewinds = this.#scene.history.rewinds.filter((one) => one.server === server);
    return rewinds.some(({ toUs }) => toUs > 0) && server.disk.restores > rewinds.length;
  }
}
