/** Finds and checks the commit of `config publish` or `propose`, and the commits that ride along with `--now`. */
import { join } from "node:path";
import { Refused } from "../../../adapters/os/refused.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { waives } from "../../../core/protocol/overrides.ts";
import { hasRoomForCommit } from "../../../core/protocol/version-comment.ts";
import { ownStacks } from "../authors/live.ts";
import { wouldBeRefused, type PublishOptions } from "../policy/publish-output.ts";
import { localConfig } from "../server/local-server.ts";
import { refusalIn, type Session } from "../session.ts";
import { Checkout, checkoutOf, type NoCommit } from "./checkout.ts";
import { askVersions, commitHistory } from "./commit-history.ts";
import { whyDiverged, withMerge } from "./divergence.ts";
import { liveNumber } from "./queue-moves.ts";

/** The checkout of the folder that will be published. Without --stacks, that is ./stacks only if authors are on. */
export async function publishedCheckout(session: Session, { stacks }: PublishOptions): Promise<Checkout | NoCommit> {
  const { host, options } = session;
  const { folder, isServers } = ownStacks(session, stacks);
  const own = checkoutOf(host, folder);
  if (stacks !== undefined || isServers) return own;
  const servers =
    options.server === undefined
      ? checkoutOf(host, join(localConfig(options, host).dataDir, "stacks"))
      : { why: "it is the server's own stacks/", next: "name your checkout with --stacks DIR", isInGit: false };
  const matters = [own, servers].some((one) => one instanceof Checkout || one.isInGit);
  const authors = matters ? await session.ask("authors", {}).catch(refusalIn) : null;
  return authors !== null && "isOn" in authors && authors.isOn ? own : servers;
}

/** The options with the folder's commit, if it has one. Throws `Refused` if the folder lacks the live commit. */
export async function withCommit(session: Session, typed: PublishOptions): Promise<PublishOptions> {
  const found = await publishedCheckout(session, typed);
  const head = found instanceof Checkout ? found : found.head;
  const isRecorded = found instanceof Checkout && hasRoomForCommit(typed.message, found.commit);
  const options =
    head === undefined || typed.force === true ? typed : await afterLiveCommit(session, typed, head, isRecorded);
  const without = (why: string): PublishOptions => {
    if (session.isTable) session.note(`No git commit is recorded for this folder: ${why}.`);
    return options;
  };
  if (!(found instanceof Checkout)) return found.isInGit ? without(found.why) : options;
  await noteRiders(session, options, found);
  if (!isRecorded) return without("the message leaves no room for it");
  return { ...options, git: { ...options.git, commit: found.commit } };
}

/**
 * The options name the version that was compared with, so that the server refuses the publish if another one has come. A dry
 * run does so only if no commit `isRecorded`, since nothing else then tells the server that the folder is a checkout.
 */
async function afterLiveCommit(
  session: Session,
  options: PublishOptions,
  head: Checkout,
  isRecorded: boolean,
): Promise<PublishOptions> {
  const history = commitHistory(await askVersions(session));
  const diverged = history.newest === undefined ? null : await whyDiverged(head, history.newest, false);
  if (diverged !== null && !waives(options, diverged.code)) {
    if (!options.dryRun) throw new Refused(diverged);
    session.note(`Warning: ${wouldBeRefused(diverged)}`);
  }
  const merging = await withMerge(options, head, history);
  return options.dryRun && isRecorded ? merging : { ...merging, git: { afterVersion: liveNumber(history) } };
}

/** The server names the unfinished versions. Only git knows the earlier commits that have no version of their own. */
export async function noteRiders(session: Session, { now }: PublishOptions, checkout: Checkout): Promise<void> {
  const answer = now === true && session.isTable ? await session.ask("config-history", {}).catch(refusalIn) : null;
  if (answer === null || "code" in answer) return;
  const { done, unfinished } = commitHistory(answer.versions);
  const named = new Set([checkout, ...unfinished].map(({ commit }) => commit));
  const commits = done === undefined ? [] : checkout.log(done.commit, checkout.commit);
  for (const { commit, subject, author } of commits.filter((one) => !named.has(one.commit)).reverse())
    session.note(`rides along: commit ${shortId(commit)} "${subject}", by ${author}`);
}
