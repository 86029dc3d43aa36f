/**
 * `config publish --queue`. Jobs cannot see each other, so each looks at the history once a second, and the server takes a
 * publish only if the newest version is still the one that its job has seen.
 * This file asks, publishes and prints; queue-moves.ts decides.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import type { RolloutJson } from "../../../adapters/status/rollout-json.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { planChanged } from "../../../core/protocol/policy.ts";
import { hasRoomForCommit } from "../../../core/protocol/version-comment.ts";
import { rowLimits } from "../../../core/roster/row.ts";
import { isServerAway, showOutcome } from "../actions.ts";
import { readOwnStacks } from "../authors/live.ts";
import type { Published, PublishOptions } from "../policy/publish-output.ts";
import { Wait, type Look } from "../rollout/wait.ts";
import {
  isOf,
  noteFinished,
  onlyProposed,
  progressOf,
  rolloutEnded,
  sitOut,
  waitForMachines,
} from "../rollout/waiting.ts";
import { refusalIn, type Session } from "../session.ts";
import { Checkout, checkoutOf } from "./checkout.ts";
import { askVersions, commitHistory, isDone, type CommitHistory, type Version } from "./commit-history.ts";
import { noteRiders, publishedCheckout } from "./own-commit.ts";
import {
  afterRefusal,
  haltShownMs,
  isRerun,
  liveNumber,
  liveRollout,
  nextMove,
  type JobState,
  type Seen,
} from "./queue-moves.ts";
import { carrierOf, reinstatedBy, type Job } from "./queue-place.ts";
import { withMerge } from "./divergence.ts";

export interface Publisher {
  /** Publishes the folder, and prints the outcome. Null after a dry run or a proposal. */
  readonly publish: (options: PublishOptions) => Promise<Published | null>;
  /** Publishes the live version of the folder once more, for other canaries. */
  readonly restage: (options: PublishOptions, live: Pick<Version, "version" | "tree">) => Promise<Published | null>;
}

export async function publishInTurn(session: Session, typed: PublishOptions, publisher: Publisher): Promise<void> {
  const checkout = await publishedCheckout(session, typed);
  if (!(checkout instanceof Checkout)) {
    const message = `--queue publishes a git commit, and the folder is not one: ${checkout.why}.`;
    throw new Refused({ code: "COMMIT_NEEDED", message, next: checkout.next });
  }
  const { commit } = checkout;
  const options = { ...typed, message: shortened(typed.message, commit), git: { commit } };
  await new QueuedJob(session, options, checkout, publisher).run();
}

function shortened(message: string, commit: string): string {
  if (hasRoomForCommit(message, commit)) return message;
  const characters = Array.from(message).slice(0, rowLimits.commentBytes);
  while (!hasRoomForCommit(`${characters.join("")}...`, commit)) characters.pop();
  return `${characters.join("")}...`;
}

/** `carrier` is a finished version with the job's commit, or null if the job is to publish now. */
type Step = Seen & { readonly carrier: Version | null };

class QueuedJob implements Job {
  readonly checkout: Checkout;
  readonly isForced: boolean;
  readonly despite: Job["despite"];
  followed: Job["followed"] = null;
  readonly #session: Session;
  readonly #options: PublishOptions;
  readonly #publisher: Publisher;
  readonly #wait: Wait;
  #state: JobState;

  constructor(session: Session, options: PublishOptions, checkout: Checkout, publisher: Publisher) {
    this.checkout = checkout;
    this.isForced = options.force === true;
    this.despite = options.despite;
    this.#session = session;
    this.#options = options;
    this.#publisher = publisher;
    this.#wait = new Wait(session);
    // This also refuses a folder with mistakes before the job has waited.
    const { plan } = readOwnStacks(checkout.folder).policy;
    const isNow = options.now === true;
    const hasWaves = !isNow && (options.staged === true || plan !== undefined);
    this.#state = { commit: checkout.commit, isNow, hasWaves, hasPublished: false, refused: null };
  }

  async run(): Promise<void> {
    if (this.#options.dryRun) return this.#dryRun();
    let isReplaced = false;
    for (;;) {
      const step = await this.#wait.until("run the same command again", () => this.#look());
      const { carrier, history } = step;
      if (carrier === null) {
        await this.#publish(step);
        continue;
      }
      if (isReplaced && carrier !== history.standing.findLast(isDone))
        throw rolloutEnded(carrier.version, "superseded");
      if (await this.#isDelivered(carrier, step)) return this.#showCarrier(carrier);
      isReplaced = true;
    }
  }

  async #dryRun(): Promise<void> {
    const { history } = await this.#see();
    const carrier = await carrierOf(this, history);
    if (carrier !== null && !isRerun(this.#state, carrier)) return this.#showCarrier(carrier);
    await this.#publisher.publish(await this.#optionsAfter(history));
    if (history.live !== undefined && !isDone(history.live) && this.#options.now !== true)
      this.#session.note(
        `The rollout of version ${history.live.version} is unfinished, so the publish may have to wait.`,
      );
  }

  async #see(): Promise<Seen> {
    const history = commitHistory(await askVersions(this.#session));
    const { rollout } = await this.#session.ask("rollout-status", {});
    return { history, rollout };
  }

  async #look(): Promise<Look<Step>> {
    const seen = await this.#see();
    const carrier = await carrierOf(this, seen.history);
    this.followed = carrier;
    const { stallTimer } = this.#wait;
    const underWay = liveRollout(seen);
    if (underWay !== null) stallTimer.see(underWay);
    const isStopped = stallTimer.hasStopped(haltShownMs) || stallTimer.hasLostCanary();
    const move = nextMove(this.#state, { ...seen, carrier, isStopped, nowMs: this.#session.host.nowMs() });
    const waiting = (progress: string): Look<Step> => ({ progress, isUnpublished: carrier === null });
    switch (move.type) {
      case "publish":
        return { result: { ...seen, carrier: null } };
      case "done":
        return { result: { ...seen, carrier: move.carrier } };
      case "back off":
        return waiting(`The publish will be tried again. ${move.why}`);
      case "await status":
        return waiting(`Waiting for the status of version ${move.live.version}.`);
      case "await turn":
        return waiting(`Waiting for version ${move.live.version}. ${progressOf(move.rollout, stallTimer)}`);
      case "follow":
        return this.#follow(move.live, move.rollout);
    }
  }

  async #follow(live: Version, rollout: RolloutJson): Promise<Look<Step>> {
    if (live.commit === this.checkout.commit)
      await this.#wait.restageIfDue(rollout, () => this.#publisher.restage(this.#options, live));
    const look = sitOut(rollout, this.#wait.stallTimer);
    return { ...look, progress: `Version ${live.version} contains this commit. ${look.progress}` };
  }

  async #publish(seen: Seen): Promise<void> {
    const { host } = this.#session;
    const present = checkoutOf(host, this.checkout.folder);
    if (!(present instanceof Checkout) || present.commit !== this.checkout.commit)
      throw new Refused({
        ...planChanged("the checkout has changed while the job waited"),
        next: "give each job its own clone",
      });
    try {
      this.followed = await this.#publisher.publish(await this.#optionsAfter(seen.history));
    } catch (caught) {
      const failure = { refusal: refusalIn(caught), isAway: isServerAway(caught), nowMs: host.nowMs() };
      const state = afterRefusal(this.#state, seen, failure);
      if (state === null) throw caught;
      this.#state = state;
      return;
    }
    if (this.followed === null) throw new Refused(onlyProposed);
    this.#state = { ...this.#state, hasPublished: true };
  }

  async #optionsAfter(history: CommitHistory): Promise<PublishOptions> {
    const { checkout } = this;
    const { commit } = checkout;
    await noteRiders(this.#session, this.#options, checkout);
    // The wrong commit may have been reverted, so the others come back only in waves.
    const reinstates = this.#state.hasWaves ? await this.#reinstated(history) : [];
    // A commit gets a version even if it changes nothing. Otherwise the late job of a commit that it reverts would publish.
    const again = history.live?.commit !== commit;
    const options = await withMerge(this.#options, checkout, history);
    return { ...options, git: { commit, afterVersion: liveNumber(history), again, reinstates } };
  }

  /** The numbers of the withdrawn versions that may come back. The job's log names them, with the reason. */
  async #reinstated(history: CommitHistory): Promise<number[]> {
    const found = await reinstatedBy(this.checkout, history);
    if (found === null) return [];
    const { reverted, versions } = found;
    const reason = `Commit ${shortId(reverted.commit)} "${reverted.subject}" is reverted`;
    const names = versions.map(({ version, comment }) => `version ${version} "${comment}"`).join(", ");
    if (this.#session.isTable) this.#session.note(`${reason}, so any other withdrawn changes come back: ${names}.`);
    return versions.map(({ version }) => version);
  }

  /** False if the version had no waves, and another one has replaced it before the machines had it. */
  async #isDelivered(carrier: Version, { history: { standing }, rollout }: Seen): Promise<boolean> {
    const since = standing.filter(({ version }) => version >= (rollout?.version ?? 0) && version <= carrier.version);
    const isRolledOut = rollout?.state === "finished" && since[0] !== undefined && isOf(since[0], rollout);
    if (isRolledOut && since.every(({ tree }) => tree === carrier.tree)) noteFinished(this.#session, rollout);
    else if (carrier.isLive) return waitForMachines(this.#wait, carrier);
    else
      this.#session.note(
        `Version ${carrier.version} has finished. For machines that lack it, see vigocli envoys list.`,
      );
    return true;
  }

  /** Stdout has one outcome: that of the job's own publish, or else this one. */
  #showCarrier({ version, row, tree, commit }: Version): void {
    const contains = `${version} contains commit ${shortId(this.checkout.commit)}`;
    if (this.#state.hasPublished) return this.#session.note(`Version ${contains}.`);
    showOutcome(this.#session, {
      would: `publish nothing: version ${contains}`,
      done: `Version ${contains}, so nothing was published.`,
      facts: [
        ["version", String(version)],
        ["tree", shortId(tree)],
      ],
      json: { version, row, tree, commit, isNew: false, unseen: null, changes: [], more: 0 },
      name: String(version),
    });
  }
}
