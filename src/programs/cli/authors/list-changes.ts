/**
 * The commands that change the list of authors: add, remove, need, off and merge. Each signs a new list, and signs the
 * live policy again under that list (AU-7, AU-17).
 */
import { keyFingerprint } from "../../../adapters/os/authorized-key.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { wayBackOf } from "../../../adapters/status/rollout-text.ts";
import {
  lineage,
  listBytes,
  listFault,
  parseList,
  signersOf,
  type Author,
  type AuthorList,
  type ListTerms,
} from "../../../core/authors/list.ts";
import { relationOf } from "../../../core/authors/position.ts";
import { required } from "../../../core/kernel/assert.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import { versionNotHere } from "../../../core/protocol/policy.ts";
import type { PublishOptions } from "../policy/publish-output.ts";
import { badUsage, type Session } from "../session.ts";
import { draftOf, newSalt } from "./draft.ts";
import { fetchLive, fetchVersion, withAuthors, type SignedVersion } from "./live.ts";
import { release } from "./release.ts";
import { publicKeyIn } from "./ssh-keygen.ts";
import { requireFollowers } from "./machines.ts";

type Terms = Pick<ListTerms, "need" | "authors">;
export type Change = (session: Session, options: PublishOptions, args: readonly string[]) => Promise<void>;

/**
 * The unsigned list that succeeds the lists `before`. A first list names random bytes as its predecessor, so that no
 * two fleets have the same one (AU-6).
 */
export function listAfter(before: readonly AuthorList[], { need, authors }: Terms): AuthorList {
  const fault = listFault({ need, authors });
  if (fault !== null) {
    const next = "to see the list, run `vigocli authors`. To add an author, run vigocli authors add NAME KEY.pub";
    throw new Refused({ code: "AUTHORS_INVALID", message: `The list of authors would be invalid: ${fault}.`, next });
  }
  const after = before.length === 0 ? [toHex(newSalt())] : before.map(({ hash }) => hash);
  const number = Math.max(0, ...before.map((one) => one.number)) + 1;
  return required(
    parseList({ bytes: listBytes({ number, after, need, authors }), signatures: [] }) ?? undefined,
    "a new list cannot be read",
  );
}

/** A new list is published with the live policy, and a new version begins without the halts of the one before. */
export async function requireNoHalt(session: Session, { plan }: Policy): Promise<void> {
  const rollout = plan === undefined ? null : (await session.ask("rollout-status", {})).rollout;
  if (rollout?.state !== "halted") return;
  const steps = [wayBackOf(rollout) ?? [], "run `vigocli rollout resume`"].flat();
  throw new Refused({
    code: "ROLLOUT_UNDECIDED",
    message: `The rollout of version ${rollout.version} is halted, and a change of authors would start it again.`,
    next: `${steps.join(" or ")}, then repeat this command`,
  });
}

/** Throws `Refused` if a new list must not become live now. Each author who signs it checks that anew. */
export async function requireReadyForList(
  session: Session,
  options: PublishOptions,
  live: SignedVersion,
): Promise<void> {
  // A newer version has not reached this bolt. Signing the older policy again would undo that version.
  if (live.unseen !== null && options.force !== true) {
    const next = "try again in a moment. If the version never arrives, add --force";
    throw new Refused({ ...versionNotHere(live.unseen), next });
  }
  await requireNoHalt(session, live.policy);
}

/** Publishes the live policy again under the last of `lists`, which is the new one. `summary` goes into the history. */
async function signList(
  session: Session,
  options: PublishOptions,
  live: SignedVersion,
  lists: readonly AuthorList[],
  summary: string,
): Promise<void> {
  await requireReadyForList(session, options, live);
  if (options.force !== true) await requireFollowers(session, lists);
  const draft = draftOf(live.policy, lists, session.host.nowMs());
  await release(session, { live, draft, options: { ...options, message: options.message || `authors: ${summary}` } });
}

async function change(
  session: Session,
  options: PublishOptions,
  summary: string,
  terms: (live: SignedVersion) => Terms,
): Promise<void> {
  const live = withAuthors(await fetchLive(session));
  await signList(session, options, live, [...live.lists, listAfter([live.list], terms(live))], summary);
}

export const add: Change = (session, options, [name = "", file = ""]) => {
  const author = { name, key: publicKeyIn(session.host, file) };
  return change(session, options, `add ${name}`, ({ list }) => ({ ...list, authors: [...list.authors, author] }));
};

export const remove: Change = (session, options, [named = ""]) =>
  change(session, options, `remove ${named}`, ({ list, position, version }) => {
    const gone = list.authors.filter(({ name, key }) => name === named || keyFingerprint(key) === named);
    if (gone.length === 0) {
      const message = "No author has this name, and no key this fingerprint.";
      throw new Refused({ code: "AUTHOR_UNKNOWN", message, value: named, next: "vigocli authors" });
    }
    if (gone.some(({ name }) => position.signers.includes(name)))
      session.note(
        `${named} signed the live policy, which stays live. After a key theft, review vigocli config diff ${version}.`,
      );
    return { ...list, authors: list.authors.filter((one) => !gone.includes(one)) };
  });

export const need: Change = (session, options, [count = ""]) => {
  if (!/^[1-9]\d?$/u.test(count))
    throw badUsage("The number of signatures is 1 or more.", count, "vigocli authors need 2, or vigocli authors off");
  return change(session, options, `need ${count}`, ({ list }) => ({ ...list, need: Number(count) }));
};

export const off: Change = (session, options) => change(session, options, "off", () => ({ need: 0, authors: [] }));

/** Joins the live list with one that was changed at the same time at another bolt, as during a network split. */
export const merge: Change = async (session, options) => {
  const live = withAuthors(await fetchLive(session, true));
  const { versions } = await session.ask("config-history", {});
  // "beside" describes a list that has a common predecessor with the live one, while neither descends from the other.
  const beside = versions.findLast(({ signatures }) => signatures?.state === "beside");
  const other = beside === undefined ? null : await fetchVersion(session, beside.row ?? String(beside.version));
  const theirs = other?.lists.at(-1);
  if (
    theirs === undefined ||
    other?.position?.missing !== 0 ||
    relationOf(other.position, live.position) !== "beside"
  ) {
    const message = "This bolt knows of no conflicting list of authors.";
    throw new Refused({ code: "NOTHING_TO_MERGE", message, next: "once the bolts are connected, run vigocli authors" });
  }
  const here = lineage(live.lists);
  const there = lineage(other.lists);
  const common = here.findLast(({ hash }) => there.some((one) => one.hash === hash));
  const lists = [...new Map([...there, ...here].map((one) => [one.hash, one])).values()].sort(
    (a, b) => a.number - b.number,
  );
  session.note(`The policy of version ${live.version} stays; that of the other list is in vigocli config history.`);
  const next = listAfter([live.list, theirs], mergedTerms(live.list, theirs, common?.authors ?? []));
  await signList(session, options, live, [...lists, next], "merge");
};

/**
 * The authors after a merge; `common` are those of the last list that both sides share. An author whom either side
 * removed stays out. An author whom one side added comes in, if one of the remaining authors signed that side's list.
 */
export function mergedTerms(ours: AuthorList, theirs: AuthorList, common: readonly Author[]): Terms {
  if (theirs.need === 0) return ours;
  const has = (authors: readonly Author[], { key }: Author): boolean => authors.some((one) => one.key === key);
  const kept = ours.authors.filter((one) => has(theirs.authors, one));
  const added = [ours, theirs]
    .filter((list) => signersOf(list, "vigo-authors", { ...list, authors: kept }).length > 0)
    .flatMap(({ authors }) => authors.filter((one) => !has(kept, one) && !has(common, one)));
  const authors = [...kept, ...added];
  const terms = { need: Math.max(ours.need, theirs.need), authors };
  // Both sides together may have removed too many authors for a valid list. Then our side's terms stay.
  return listFault(terms) === null ? terms : ours;
}
