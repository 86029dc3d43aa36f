/**
 * Signs and publishes a policy. A signature cannot be taken back, because it counts wherever it turns up. So every step
 * that can refuse the version comes before the signing:
 *
 *   dry run at the bolt --> changes, computed here --> confirmation --> upload of files --> signing --> publish
 */
import { randomInt } from "node:crypto";
import type { FileReader } from "../../../adapters/compiler/pull.ts";
import { withWarnings, type FolderWarnings } from "../../../adapters/compiler/rollout.ts";
import { keyFingerprint } from "../../../adapters/os/authorized-key.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import { lineage, parseLists, type AuthorList } from "../../../core/authors/list.ts";
import { pinText, releaseBytes, saltedHash, treeHash } from "../../../core/authors/release.ts";
import { positionOf } from "../../../core/authors/position.ts";
import { required } from "../../../core/kernel/assert.ts";
import { sha256 } from "../../../core/kernel/digest.ts";
import { isHostname } from "../../../core/pattern/hostname.ts";
import { changingMachines } from "../../../core/policy/change-groups.ts";
import { changedTexts } from "../../../core/policy/changed-texts.ts";
import { encodePolicy, encodeSigning, unsigned } from "../../../core/policy/codec.ts";
import { policyDifference } from "../../../core/policy/difference.ts";
import { onlyNamesEditions } from "../../../core/policy/edition-change.ts";
import { LivePolicy, policyDigest } from "../../../core/policy/live.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import { planChanged } from "../../../core/protocol/policy.ts";
import type { Rollback } from "../../../core/roster/row.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import { sendFiles } from "../policy/folder-publish.ts";
import { serverReader } from "../policy/policy-diff.ts";
import {
  confirmPublish,
  showDryRun,
  showPublished,
  deliveryOf,
  type Published,
  type PublishOptions,
} from "../policy/publish-output.ts";
import { badUsage, refusalIn, type Session } from "../session.ts";
import {
  dutiesOf,
  missingSignatures,
  newSalt,
  noAuthor,
  signDraft,
  signDuty,
  signersFor,
  type Draft,
  type Duty,
  type Signer,
} from "./draft.ts";
import { requireEditions, withAuthors, type Fetched } from "./live.ts";
import { remember } from "./memory.ts";
import { askAllEnvoys } from "../envoys/envoy-filter.ts";

/** What to publish, and in place of which live version. */
export interface ReleaseOrder {
  readonly live: Fetched;
  readonly draft: Draft;
  readonly options: PublishOptions;
  /** Reads files from the user's folder, if the draft comes from there. */
  readonly folder?: FileReader;
  /** The warnings about that folder. */
  readonly warned?: FolderWarnings;
  /** Leave a signature out even if the user could give all of them, so that the version stays a proposal. */
  readonly isProposal?: boolean;
  readonly rollback?: Rollback | undefined;
}

/** The digest of a policy without its lists, release and signatures. */
export function bodyDigest(policy: Policy): string {
  return policyDigest(encodePolicy(unsigned(policy)));
}

/** Whether a version is what the user's own folder gives. */
export function isOwnPolicy(own: Policy, version: Policy): boolean {
  // Stored by 0.6.0: versions without strict crates.
  const unmarked = { ...own, crates: own.crates.map(({ isStrict: _, ...crate }) => crate) };
  return [own, unmarked].some(
    (one) => bodyDigest(one) === bodyDigest(version) || onlyNamesEditions(one, unsigned(version)),
  );
}

/** Takes the draft through the steps above. If signatures are still missing at the end, it becomes a proposal. */
export async function release(session: Session, order: ReleaseOrder): Promise<Published | null> {
  const { live, draft, options, folder, rollback } = order;
  // The author must not depend on the bolt for this either.
  if (rollback === undefined) requireEditions(live.policy, draft);
  const duties = dutiesOf(draft.signing);
  const signers = options.dryRun ? [] : chooseSigners(session, order, duties);
  // For a draft from the user's folder, the bolt checks that it undoes no version that the folder lacks, unless forced.
  const stacks = folder === undefined ? undefined : options.force === true ? "forced" : "checked";
  const { message, leaveBehind, aborts } = options;
  const delivery = await deliveryOf(session, options);
  const input = {
    message,
    leaveBehind,
    aborts,
    after: live.tree,
    stacks,
    pastHalt: options.force,
    ...delivery,
  } as const;
  // Sends a policy to the bolt. The list of changes in its answer is replaced by one computed here, because the author
  // must not depend on the bolt to learn what is being signed.
  const send = async (policy: Policy, more: object): Promise<Published> => {
    const known = { ...input, policy: toHex(encodePolicy(policy)), ...more };
    const newer = rollback === undefined ? undefined : { rollback };
    const answer = await session.ask("config-release", { ...known, ...options.git, ...newer });
    return withWarnings({ ...answer, ...policyDifference(live.policy, draft) }, order.warned ?? {});
  };
  // --tree takes the digest without signatures, because that of the whole policy changes with each signature.
  const tree = bodyDigest(draft);
  if (!tree.startsWith(options.tree ?? "")) throw new Refused(planChanged("the files have changed since"));
  const checked = await send(draft, { dryRun: true, ...(await signedDryRun(session, order)) });
  const preview = {
    after: live.tree,
    elsewhere: null,
    lacking: [],
    ...checked.preview,
    texts: changedTexts(live.policy, draft),
  };
  const planned = { ...checked, tree, preview, ...(await machinesOf(session, order)) };
  const readFile: FileReader = async (file) => (await folder?.(file)) ?? serverReader(session)(file);
  const lists = parseLists(draft.signing.lists);
  const changes = listChanges(live.lists.at(-1), lists.at(-1));
  const frozen = changes.length === 0 ? [] : freezeWarnings(checked).map((text) => ["warning", text] as const);
  const authors = [...changes, ...mergeWarnings(live.lists, lists), ...frozen];
  if (options.dryRun) return showDryRun(session, planned, readFile, [...authors, ["for --tree", tree]]);
  const isProposal = missingSignatures(duties, signers) > 0;
  const names = signers.map(({ name }) => name).join(" and ");
  const action = signers.length === 0 ? "Propose" : `Sign as ${names} and ${isProposal ? "propose" : "publish"}`;
  // A proposal reaches no machine, so what stands against a publish is for its last signer to decide.
  const { refusal: _, ...proposed } = preview;
  await confirmPublish(session, isProposal ? { ...planned, preview: proposed } : planned, readFile, action, authors);
  await sendFiles(session, draft, preview.lacking, readFile);
  const signed = signDraft(session.host, draft, signers);
  return showSigned(session, await send(signed, { isProposal }), signed, authors);
}

/** The user's keys to sign with. For a proposal the last key is left out if they would complete the signatures. */
function chooseSigners({ host }: Session, { options, isProposal }: ReleaseOrder, duties: readonly Duty[]): Signer[] {
  const signers = signersFor(host, options.key, duties);
  if (isProposal === true) return missingSignatures(duties, signers) > 0 ? signers : signers.slice(0, -1);
  if (signers.length === 0) throw noAuthor(duties);
  if (options.isRestaging === true && missingSignatures(duties, signers) > 0)
    throw noAuthor(duties, "A new release needs another signature");
  return signers;
}

/** Prints the outcome, and remembers the version if it has all its signatures. */
export function showSigned(
  session: Session,
  published: Published,
  { signing }: Draft,
  facts: readonly HeadingLine[],
): Published | null {
  const position = required(positionOf(signing) ?? undefined, "what was signed cannot be read");
  const { signers: by, missing, isOn } = position;
  if (missing === 0) remember(session, position, signing.lists);
  return showPublished(session, published, facts, {
    by,
    missing,
    pin: missing === 0 && isOn ? pinText(position) : null,
  });
}

/** The lines that show how the list of authors changes; none when it stays. */
export function listChanges(before: AuthorList | undefined, after: AuthorList | undefined): HeadingLine[] {
  if (after === undefined || before?.hash === after.hash) return [];
  if (after.need === 0) return [["authors", "off: anyone who controls a bolt can again decide what its machines run"]];
  const old = keyNames(before);
  const next = keyNames(after);
  return [
    ["authors", `list ${after.number}, ${countText(after.need, "signature")} needed`],
    ...next.filter((one) => !old.includes(one)).map((one) => ["new key", one] as const),
    ...old.filter((one) => !next.includes(one)).map((one) => ["no longer", one] as const),
  ];
}

/** What any change of the list of authors means while a freeze is in force. */
export function freezeWarnings({ pauses }: Published): string[] {
  if ((pauses?.freezes ?? 0) === 0) return [];
  return [
    "after this change of authors, new machines under a freeze get no policy until it ends, and frozen ones " +
      "trust the same keys as before. To mend both, run `vigocli config unfreeze ID`, and freeze again once they have this version",
  ];
}

function keyNames(list: AuthorList | undefined): string[] {
  return (list?.authors ?? []).map(({ name, key }) => `${name} ${keyFingerprint(key) ?? ""}`);
}

/** If the last of `lists` merges the live list with another, the changes of that other list which it drops. */
function mergeWarnings(live: readonly AuthorList[], lists: readonly AuthorList[]): HeadingLine[] {
  const isOurs = ({ hash }: AuthorList): boolean => live.some((one) => one.hash === hash);
  const merged = lists.at(-1);
  const before = lists.filter(({ hash }) => merged?.after.includes(hash) === true);
  const theirs = before.find((one) => !isOurs(one));
  if (merged === undefined || theirs === undefined || !before.some(isOurs)) return [];
  if (theirs.need === 0) return [["warning", "authors stay on, although the other list has turned them off"]];
  const common = keyNames(lineage(lists.slice(0, lists.indexOf(theirs) + 1)).findLast(isOurs));
  const there = keyNames(theirs);
  const next = keyNames(merged);
  const kept = next.filter((one) => common.includes(one) && !there.includes(one));
  const dropped = there.filter((one) => !common.includes(one) && !next.includes(one));
  return [
    ...kept.map((one) => `${one} stays, although the other list has removed this key`),
    ...dropped.map((one) => `${one} is left out, although the other list has added this key`),
    ...(theirs.need > merged.need ? [`the other list needs ${countText(theirs.need, "signature")}`] : []),
  ].map((text) => ["warning", text]);
}

/** Found here and not by the bolt, like the changes themselves. Left out where nobody reads it. */
async function machinesOf(
  session: Session,
  { live, draft, options }: ReleaseOrder,
): Promise<Pick<Published, "machines">> {
  if (!options.dryRun && session.options.yes === true) return {};
  const listed = await askAllEnvoys(session, { source: "local" }).catch(refusalIn);
  if ("code" in listed) return {};
  const holdings = [false, true].map((isAhead) => {
    const own = listed.envoys.filter(({ policyVersion }) => policyVersion > live.version === isAhead);
    return { policy: live.policy, isAhead, hostnames: own.map(({ hostname }) => hostname).filter(isHostname) };
  });
  return { machines: { ...changingMachines(holdings, draft), uncounted: listed.missing } };
}

/**
 * The inputs for --on. A dry run on a machine executes the commands that guard its resources, so it needs as many
 * signatures as a release (AU-11).
 */
async function signedDryRun(
  session: Session,
  { live, draft, options: { on, key } }: ReleaseOrder,
): Promise<{ on?: string; onSigning?: string }> {
  if (on === undefined) return {};
  const hostname = (await session.ask("where", { envoy: on })).where.found?.hostname;
  // The request goes out unsigned, and the bolt's refusal explains that the machine is unknown.
  if (hostname === undefined) return { on };
  if (!isHostname(hostname) || !`${hostname}.`.startsWith(`${on.toLowerCase()}.`))
    throw badUsage("A dry run is signed for a hostname, so --on must be a hostname.", on, "vigocli envoys list");
  const { list, position } = withAuthors(live);
  const salt = newSalt();
  const catalog = new LivePolicy(draft, 0, "").catalogFor(hostname)?.bytes ?? new Uint8Array(0);
  const nowMs = session.host.nowMs();
  // A signed dry run has a number, usually the time, and a machine accepts each number once. If the live release's
  // number is ahead of this clock, a random step above it keeps two dry runs from using the same one.
  const number = nowMs > position.number ? nowMs : position.number + randomInt(1, 2 ** 20);
  const lines = [{ match: hostname, hash: saltedHash(salt, sha256(catalog)) }];
  const bytes = releaseBytes({ list: list.hash, number }, treeHash(newSalt(), draft), lines);
  const duty: Duty = { text: { bytes, signatures: [] }, namespace: "vigo-dry-run", lists: [list] };
  const signers = signersFor(session.host, key, [duty]);
  if (missingSignatures([duty], signers) > 0)
    throw noAuthor(
      [duty],
      `A dry run on a machine runs its guards, and takes the keys of ${countText(list.need, "author")}`,
    );
  return {
    on: hostname,
    onSigning: toHex(encodeSigning({ lists: [], release: signDuty(session.host, duty, signers), salt })),
  };
}
