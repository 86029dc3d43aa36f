/** `config publish`, `propose` and `rollback` while authors are on: where the policy to be signed comes from. */
import { readStacksFolder } from "../../../adapters/config/stacks-folder.ts";
import { stacksReader } from "../../../adapters/config/stacks-pull.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { signersOf, followsOnly } from "../../../core/authors/list.ts";
import { releaseOf } from "../../../core/authors/release.ts";
import { comesAfter } from "../../../core/authors/standing.ts";
import { equalBytes } from "../../../core/kernel/bytes.ts";
import { wallText } from "../../../core/kernel/time.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import { planChanged } from "../../../core/protocol/policy.ts";
import { versionIsLive, versionUnreadable } from "../../../core/rooms/policy/refusals.ts";
import { showPublished, type PublishOptions } from "../policy/publish-output.ts";
import { answerOf, badUsage, type Session } from "../session.ts";
import { draftOf, type Draft } from "./draft.ts";
import {
  fetchLive,
  fetchVersion,
  ownStacks,
  readOwnStacks,
  withAuthors,
  type Fetched,
  type SignedVersion,
} from "./live.ts";
import { bodyDigest, release } from "./release.ts";

function nextDraft({ host }: Session, policy: Policy, { lists, standing }: SignedVersion): Draft {
  return draftOf(policy, lists, Math.max(host.nowMs(), standing.number + 1));
}

export async function publishFolder(session: Session, options: PublishOptions, isProposal: boolean): Promise<void> {
  const live = withAuthors(await fetchLive(session));
  const path = ownStacks(session, options.stacks).folder;
  const { policy, warned } = readOwnStacks(path);
  const folder = stacksReader(path);
  const { versions } = answerOf(await session.ask("config-history", {}), "policy-history");
  const row = versions.find(({ isLive }) => isLive);
  // A new release also supersedes what was refused, and brings back files that the bolt has lost.
  const isSound = row?.tree === live.tree && row.lacks === undefined && versions.at(-1)?.refusedFor === null;
  if (bodyDigest(policy) !== bodyDigest(live.policy) || options.on !== undefined || !isSound)
    return release(session, { live, draft: nextDraft(session, policy, live), options, folder, warned, isProposal });
  const { version, tree } = live;
  if (!bodyDigest(policy).startsWith(options.tree ?? ""))
    throw new Refused(planChanged("the files have changed since"));
  const { dryRun } = options;
  if (!dryRun) await session.ask("config-pull", { filled: tree });
  showPublished(session, {
    answer: "published",
    version,
    tree,
    row: row.row,
    isNew: false,
    unseen: null,
    changes: [],
    more: 0,
    dryRun,
    ...warned,
  });
}

export async function rollBack(session: Session, options: PublishOptions, named: string): Promise<void> {
  const live = withAuthors(await fetchLive(session));
  const old = await fetchVersion(session, named);
  if (bodyDigest(old.policy) === bodyDigest(live.policy)) throw new Refused(versionIsLive(old.version));
  const isOurs = old.standing?.missing === 0 && live.standing.lists.includes(old.standing.list);
  vouch(session, old, isOurs ? releaseSigners(old, live) : [], options, true);
  const message = options.message === "" ? `back to version ${old.version}` : options.message;
  const draft = nextDraft(session, old.policy, live);
  const rollback = { to: old.version, push: options.push !== false };
  await release(session, { live, draft, options: { ...options, message }, rollback });
}

/** Adds a signature to a proposal. */
export async function publishProposal(session: Session, options: PublishOptions, named: string): Promise<void> {
  const live = withAuthors(await fetchLive(session, true));
  const proposal = await fetchVersion(session, named);
  const { version, standing, policy, lists } = proposal;
  const { signing } = policy;
  const list = lists.at(-1);
  if (signing === undefined || list === undefined || standing === null || standing.missing === 0)
    throw badUsage(
      "This version waits for no signature.",
      named,
      `vigocli config history; to go back to it: vigocli config rollback ${version}`,
    );
  if (live.version > version || !comesAfter(standing, live.standing)) {
    const refusal = planChanged(`version ${live.version} has come since it was proposed`);
    throw new Refused({ ...refusal, next: "vigocli config pull, then make the change and publish it again" });
  }
  // Machines go by the release, and the author reads the policy.
  if (signing.release !== null && !equalBytes(signing.release.bytes, releaseOf(policy, signing.salt, standing)))
    throw new Refused(versionUnreadable(version, "its release names other catalogs than its policy gives"));
  const isOfList = list.hash !== live.list.hash;
  if (isOfList && !followsOnly(lists, live.standing.lists))
    throw new Refused(versionUnreadable(version, "its list of authors would also count in another fleet"));
  // No change of the list brings another policy with it.
  const isKept = bodyDigest(policy) === bodyDigest(live.policy);
  const ofList = isKept ? signersOf(list, "vigo-authors", live.list) : [];
  vouch(session, proposal, isOfList ? ofList : releaseSigners(proposal, live), options, !isOfList);
  const { versions } = answerOf(await session.ask("config-history", {}), "policy-history");
  const proposed = versions.find(({ tree }) => tree === proposal.tree);
  const message = options.message || (proposed?.comment ?? "");
  const draft = { ...policy, signing: isOfList ? signing : { ...signing, lists: live.lists } };
  await release(session, { live, draft, options: { ...options, message }, rollback: proposed?.rollback });
}

/** Those of today's authors who have signed it. */
function releaseSigners({ policy }: Fetched, live: SignedVersion): string[] {
  const text = policy.signing?.release ?? null;
  return text === null ? [] : signersOf(text, "vigo-release", live.list);
}

/** Says who stands for a version that the bolt has sent. What only the bolt stands for is not signed unread. */
function vouch(
  session: Session,
  sent: Fetched,
  signers: readonly string[],
  options: PublishOptions,
  isOfStacks: boolean,
): void {
  const { version, policy, standing } = sent;
  const own = isOfStacks ? readStacksFolder(ownStacks(session, options.stacks).folder) : null;
  const isOwn = own?.ok === true && bodyDigest(own.policy) === bodyDigest(policy);
  const when = standing === null || standing.number === 0 ? "" : ` at ${wallText(standing.number)}`;
  const who = signers.length === 0 ? "none of today's authors" : `${signers.join(" and ")}${when}`;
  const stacks = own?.ok === true ? ` Your own stacks/ says ${isOwn ? "the same" : "something else"}.` : "";
  session.note(`Version ${version} was signed by ${who}.${stacks}`);
  const isUnread = options.dryRun ? options.on !== undefined : session.options.yes === true;
  // A bolt could find another policy for a short digest.
  const isNamed = isOfStacks && (options.tree?.length ?? 0) >= 32;
  if (!isUnread || signers.length > 0 || isOwn || isNamed) return;
  const message = `Only the bolt says that this is version ${version}, so it is not signed unread.`;
  const next =
    "the same command on a terminal without --yes; or read its --dry-run, and add --tree with the whole digest";
  throw new Refused({ code: "CONFIRMATION_NEEDED", message, next });
}
