/**
 * `config publish`, `propose` and `rollback` while authors are on. Each finds the policy to sign (in the user's folder,
 * in an old version, or in a proposal), checks it, and passes it to release.ts.
 */
import { readStacksFolder } from "../../../adapters/compiler/folder.ts";
import { tolerantly } from "../../../adapters/compiler/stacks.ts";
import { stacksReader } from "../../../adapters/compiler/pull.ts";
import { withWarnings } from "../../../adapters/compiler/rollout.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { isUnderWay } from "../../../adapters/status/rollout-text.ts";
import { signersOf, followsOnly } from "../../../core/authors/list.ts";
import { releaseOf } from "../../../core/authors/release.ts";
import { comesAfter } from "../../../core/authors/position.ts";
import { equalBytes } from "../../../core/kernel/bytes.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { unsigned, withPlan } from "../../../core/policy/codec.ts";
import { onlyNamesEditions } from "../../../core/policy/edition-change.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import { planChanged } from "../../../core/protocol/policy.ts";
import { isStuck } from "../../../core/protocol/rollouts.ts";
import { versionIsLive, versionUnreadable } from "../../../core/rooms/policy/policy/refusals.ts";
import { showPublished, type Published, type PublishOptions } from "../policy/publish-output.ts";
import { badUsage, type Session } from "../session.ts";
import { draftOf, type Draft } from "./draft.ts";
import { requireReadyForList } from "./list-changes.ts";
import {
  fetchLive,
  fetchVersion,
  ownStacks,
  readOwnStacks,
  withAuthors,
  type Fetched,
  type SignedVersion,
} from "./live.ts";
import { bodyDigest, isOwnPolicy, release } from "./release.ts";

/** The policy with a new, unsigned release. Its number is the time, and always above that of the live release. */
function nextDraft({ host }: Session, policy: Policy, { lists, position }: SignedVersion): Draft {
  return draftOf(policy, lists, Math.max(host.nowMs(), position.number + 1));
}

/** Signs and publishes the user's stacks/. If that equals the live policy, it only reports that nothing changes. */
export async function publishFolder(
  session: Session,
  given: PublishOptions,
  isProposal: boolean,
): Promise<Published | null> {
  const live = withAuthors(await fetchLive(session));
  const options = given.isRestaging === true ? { ...given, tree: bodyDigest(live.policy) } : given;
  const path = ownStacks(session, options.stacks).folder;
  const { policy: written, warned } = readOwnStacks(path);
  // Authors sign the plan too, so that of --staged is added before the signing.
  const planned = options.staged === true ? withPlan(written) : written;
  const body = unsigned(live.policy);
  const policy = onlyNamesEditions(planned, body) ? body : planned;
  const folder = stacksReader(path);
  const { versions, isDisputed = false } = await session.ask("config-history", {});
  const row = versions.find(({ isLive }) => isLive);
  // An unchanged policy is still released again if the newest version was refused, or if the bolt has lost files of the
  // live one: a new release mends both.
  const isWhole = row?.tree === live.tree && row.lacks === undefined && versions.at(-1)?.refusedFor === null;
  // It also settles a conflict with other versions.
  const isSound = isWhole && !isDisputed;
  if (
    bodyDigest(policy) !== bodyDigest(live.policy) ||
    options.on !== undefined ||
    options.git?.again === true ||
    !isSound ||
    (await needsNewRollout(session, options, policy))
  )
    return release(session, { live, draft: nextDraft(session, policy, live), options, folder, warned, isProposal });
  const { version, tree } = live;
  if (!bodyDigest(policy).startsWith(options.tree ?? ""))
    throw new Refused(planChanged("the files have changed since"));
  const { dryRun } = options;
  // This fetches nothing. It tells the bolt that the folder holds the live version, as after a pull.
  if (!dryRun) await session.ask("config-pull", { filled: tree });
  const same: Published = { version, tree, row: row.row, isNew: false, unseen: null, changes: [], more: 0, dryRun };
  return showPublished(session, withWarnings(same, warned));
}

/** Whether the live policy is published again, for --now, for other canaries, or to leave frozen machines out. */
async function needsNewRollout(session: Session, { now }: PublishOptions, { plan }: Policy): Promise<boolean> {
  const rollout = plan === undefined ? null : (await session.ask("rollout-status", {})).rollout;
  if (rollout === null || !isUnderWay(rollout)) return false;
  return now === true || isStuck(rollout);
}

/** Signs the policy of an old version again, and publishes it as a new version. */
export async function rollBack(session: Session, options: PublishOptions, named: string): Promise<Published | null> {
  const live = withAuthors(await fetchLive(session));
  if ((options.aborts ?? live.version) !== live.version)
    throw new Refused(planChanged(`version ${live.version} was published since`));
  const old = await fetchVersion(session, named);
  const isLive = live.unseen === null && bodyDigest(old.policy) === bodyDigest(live.policy);
  if (isLive && (await session.ask("config-history", {})).isDisputed !== true)
    throw new Refused(versionIsLive(old.version));
  // Its signatures vouch for the old version only if they are complete, and made under today's list or a predecessor.
  const isOurs = old.position?.missing === 0 && live.position.lists.includes(old.position.list);
  requireVouched(session, old, isOurs ? releaseSigners(old, live) : [], options, true);
  const message = options.message === "" ? `back to version ${old.version}` : options.message;
  const draft = nextDraft(session, old.policy, live);
  const rollback = { to: old.version, push: options.push !== false };
  return release(session, { live, draft, options: { ...options, message }, rollback });
}

/** Adds a signature to a proposal. */
export async function publishProposal(
  session: Session,
  options: PublishOptions,
  named: string,
): Promise<Published | null> {
  const live = withAuthors(await fetchLive(session, true));
  const proposal = await fetchVersion(session, named);
  const { version, position, policy, lists } = proposal;
  const { signing } = policy;
  const list = lists.at(-1);
  if (signing === undefined || list === undefined || position === null || position.missing === 0)
    throw badUsage(
      "This version is not waiting for a signature.",
      named,
      `vigocli config history; to go back to it: vigocli config rollback ${version}`,
    );
  if (options.staged === true && policy.plan === undefined)
    throw badUsage("Authors sign the plan too, and this proposal has none.", named, "vigocli config propose --staged");
  if (live.version > version || !comesAfter(position, live.position)) {
    const refusal = planChanged(`version ${live.version} was published after this proposal`);
    throw new Refused({ ...refusal, next: "run `vigocli config pull`, then make the change and publish it again" });
  }
  // The author reads the policy but signs the release, and machines obey the release, so the two have to agree.
  if (signing.release !== null && !equalBytes(signing.release.bytes, releaseOf(policy, signing.salt, position)))
    throw new Refused(versionUnreadable(version, "its release names other catalogs than its policy gives"));
  const changesList = list.hash !== live.list.hash;
  if (changesList) {
    if (!followsOnly(lists, live.position.lists))
      throw new Refused(versionUnreadable(version, "its list of authors would also count in another fleet"));
    await requireReadyForList(session, options, live);
  }
  // A change of the list must keep the live policy. If it does not, the signatures on the list vouch for nothing.
  const keepsPolicy = bodyDigest(policy) === bodyDigest(live.policy);
  const listSigners = keepsPolicy ? signersOf(list, "vigo-authors", live.list) : [];
  requireVouched(session, proposal, changesList ? listSigners : releaseSigners(proposal, live), options, !changesList);
  const { versions } = await session.ask("config-history", {});
  const proposed = versions.find(({ tree }) => tree === proposal.tree);
  const message = options.message || (proposed?.comment ?? "");
  const draft = { ...policy, signing: changesList ? signing : { ...signing, lists: live.lists } };
  const git = proposed?.commit === undefined ? {} : { git: { commit: proposed.commit } };
  return release(session, { live, draft, options: { ...options, ...git, message }, rollback: proposed?.rollback });
}

/** The current authors who have signed the release of this version. */
function releaseSigners({ policy }: Fetched, live: SignedVersion): string[] {
  const text = policy.signing?.release ?? null;
  return text === null ? [] : signersOf(text, "vigo-release", live.list);
}

/**
 * Prints who signed a version that the bolt sent. If the user is about to sign it without reading it, something other
 * than the bolt has to vouch for it: a current author's signature, the user's own stacks/, or its digest in --tree.
 * Throws `Refused` otherwise.
 */
function requireVouched(
  session: Session,
  sent: Fetched,
  signers: readonly string[],
  options: PublishOptions,
  comparesWithStacks: boolean,
): void {
  const { version, policy, position } = sent;
  const own = comparesWithStacks ? tolerantly(readStacksFolder(ownStacks(session, options.stacks).folder)) : null;
  const isOwn = own?.ok === true && isOwnPolicy(own.policy, policy);
  const when = position === null || position.number === 0 ? "" : ` at ${wallText(position.number)}`;
  const who = signers.length === 0 ? "none of the current authors" : `${signers.join(" and ")}${when}`;
  const stacks = own?.ok === true ? ` Your own stacks/ says ${isOwn ? "the same" : "something else"}.` : "";
  session.note(`Version ${version} was signed by ${who}.${stacks}`);
  // Nobody reads before signing with --yes, nor in a dry run with --on, which is signed for that one machine.
  const isUnread = options.dryRun ? options.on !== undefined : session.options.yes === true;
  // A short digest does not count, because a bolt could find another policy that matches it.
  const isNamed = comparesWithStacks && (options.tree?.length ?? 0) >= 32;
  if (!isUnread || signers.length > 0 || isOwn || isNamed) return;
  const message = `The bolt's copy of version ${version} cannot be verified, so you must review it before signing.`;
  const next =
    "repeat the command on a terminal without --yes, or review it with --dry-run and add --tree with the full digest";
  throw new Refused({ code: "CONFIRMATION_NEEDED", message, next });
}
