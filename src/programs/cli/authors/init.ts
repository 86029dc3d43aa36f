/**
 * `authors init` turns signed policies on. It makes the first list of authors, with the user's key and a spare key, and
 * signs the live policy under it. With --anew it replaces a list whose keys are all lost.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { readStacksFolder } from "../../../adapters/compiler/folder.ts";
import { tolerantly } from "../../../adapters/compiler/stacks.ts";
import { keyFingerprint } from "../../../adapters/os/authorized-key.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { sshFields } from "../../../core/authors/ssh-signature.ts";
import { relationOf } from "../../../core/authors/position.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { changedTexts } from "../../../core/policy/changed-texts.ts";
import { encodePolicy } from "../../../core/policy/codec.ts";
import { versionNotHere } from "../../../core/protocol/policy.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import { diffText, serverReader } from "../policy/policy-diff.ts";
import { showPublished, reaches, type Published, type PublishOptions } from "../policy/publish-output.ts";
import type { Session } from "../session.ts";
import { draftOf, newSalt, signDraft, type Draft } from "./draft.ts";
import { listAfter, requireNoHalt } from "./list-changes.ts";
import { fetchLive, fetchVersion, ownStacks, type Fetched } from "./live.ts";
import { countMachines, groupText } from "./machines.ts";
import { freezeWarnings, isOwnPolicy, listChanges, showSigned } from "./release.ts";
import { makeKey, namedKeys, noKey, publicKeyIn, usualKeys } from "./ssh-keygen.ts";
import { isLoopback } from "../server/local-server.ts";
import { newestKnown, remoteServer } from "./memory.ts";

export interface InitOptions extends PublishOptions {
  readonly name?: string;
  readonly spare?: string;
  readonly keyHere?: true;
  readonly anew?: true;
}

export async function init(session: Session, options: InitOptions): Promise<void> {
  const { host } = session;
  const { live, isOn } = await startingPoint(session, options);
  const own = namedKeys(host, options.key)[0] ?? usualKeys(host)[0];
  if (own === undefined) throw noKey();
  const name = options.name ?? (host.environment["SUDO_USER"] ?? host.environment["USER"] ?? "admin").toLowerCase();
  const spare = spareOf(session, options);
  // If authors were on once and then turned off, the new list succeeds the old ones. With --anew it starts afresh.
  const earlier = isOn ? [] : live.lists;
  const listWith = (key: string) =>
    listAfter(earlier.slice(-1), {
      need: 1,
      authors: [
        { name, key: own.key },
        { name: "spare", key },
      ],
    });
  const send = async (draft: Draft, dryRun: boolean): Promise<Published> => {
    const input = {
      policy: toHex(encodePolicy(draft)),
      message: options.message || "authors: on",
      after: live.tree,
      dryRun,
    };
    return session.ask("authors-init", input);
  };
  // The dry run uses a made-up spare key, so that no key file is written before the user has confirmed.
  const madeUpKey = `ssh-ed25519 ${Buffer.from(sshFields("ssh-ed25519", newSalt())).toString("base64")}`;
  const planned = await send(draftOf(live.policy, [...earlier, listWith(spare.key ?? madeUpKey)], host.nowMs()), true);
  session.note(`Author: ${name}, ${keyFingerprint(own.key) ?? ""}, from ${own.file ?? "your ssh-agent"}`);
  session.note(`Spare key: ${spare.key === null ? `${spare.path}, to be made` : (keyFingerprint(spare.key) ?? "")}`);
  await noteEffects(session, live, planned, options);
  for (const text of freezeWarnings(planned)) session.note(`Warning: ${text}.`);
  if (options.dryRun) return void showPublished(session, planned);
  const question = isOn
    ? "No machine follows the new list until root resets it there. Replace the authors?"
    : "From then on every change of policy needs the key of an author. Turn on?";
  await session.confirm(question, false, reaches);
  const list = listWith(spare.key ?? makeSpare(session, spare.path));
  const signed = signDraft(host, draftOf(live.policy, [...earlier, list], host.nowMs()), [{ ...own, name }]);
  // With --anew no former author has signed the new list, so the bolt first has to be told to follow it.
  if (isOn) await session.ask("authors-reset", { pin: `${list.hash}:0` });
  showSigned(session, await send(signed, false), signed, listChanges(undefined, list));
  session.note(
    isOn
      ? "Next, run `vigocli authors reset --authors PIN` on every other bolt, " +
          "and `vigo authors reset --authors PIN` on every machine."
      : "Authors are on. Machines receive the list at their next check-in. To check, run vigocli authors",
  );
}

/** Fetches the live policy and finds out whether authors are on. Throws `Refused` where init must not go on. */
async function startingPoint(session: Session, options: InitOptions): Promise<{ live: Fetched; isOn: boolean }> {
  const { keyHere, anew, dryRun } = options;
  const reported = await session.ask("authors", {});
  const live = await (anew === true || reported.isOn ? fetchVersion(session) : fetchLive(session));
  // Authors also count as on if the last list in the policy says so. Otherwise a bolt could claim that authors are off
  // and get the new list signed as the successor of the real one, which machines would then follow.
  const isOn = reported.isOn || (live.lists.at(-1)?.need ?? 0) > 0;
  if (isOn && anew !== true) {
    const next =
      "to add an author, run `vigocli authors add NAME KEY.pub`. " +
      "If all keys are lost, run vigocli authors init --anew";
    throw new Refused({ code: "AUTHORS_ON", message: "Policies are already signed by authors.", next });
  }
  const server = remoteServer(session);
  if ((server === null || isLoopback(server)) && keyHere !== true) {
    const message =
      "This seems to be the server itself: whoever takes it over could use its keys, or a forwarded ssh-agent.";
    const next =
      "run `vigocli login` on your own machine and repeat the command there. " +
      "To continue here, add --key-here, which still protects against a stolen TLS key";
    throw new Refused({ code: "KEY_ON_SERVER", message, next });
  }
  if (live.unseen !== null && anew !== true) throw new Refused(versionNotHere(live.unseen));
  await requireNoHalt(session, live.policy);
  if (!dryRun && session.options.yes === true) requireKnownPolicy(session, live, options);
  return { live, isOn };
}

/**
 * With --yes nobody reads the policy before it is signed. That is allowed only if it is empty, if the former authors
 * signed it, or if it equals the user's own stacks/ (AU-19).
 */
function requireKnownPolicy(session: Session, { policy, position }: Fetched, { stacks }: InitOptions): void {
  const known = newestKnown(session);
  const isSigned =
    position?.isOn === true &&
    position.missing === 0 &&
    known?.isOn === true &&
    ["same", "newer"].includes(relationOf(position, known));
  if (isSigned || policy.lines.length === 0) return;
  const own = tolerantly(readStacksFolder(ownStacks(session, stacks).folder));
  if (own.ok && isOwnPolicy(own.policy, policy)) return;
  const message = "The live policy that the bolt sent cannot be verified, so you must review it before signing.";
  const next =
    "repeat the command on a terminal without --yes, " +
    "or first fetch the policy for review with vigocli config pull --stacks stacks";
  throw new Refused({ code: "CONFIRMATION_NEEDED", message, next });
}

/** The spare key of --spare. Without that option `key` is null, and a new key is to be made at `path`. */
function spareOf({ host }: Session, { spare }: InitOptions): { readonly key: string | null; readonly path: string } {
  const path = resolve(host.workingFolder, "vigo-spare-key");
  if (spare !== undefined) return { key: publicKeyIn(host, spare), path };
  if (!existsSync(path) && !existsSync(`${path}.pub`)) return { key: null, path };
  const next = `move it away, or use it: --spare ${quoted(`${path}.pub`)}`;
  throw new Refused({ code: "FILE_EXISTS", message: "A spare key is here already.", value: path, next });
}

function makeSpare(session: Session, path: string): string {
  const passphrase = session.host.canConfirm
    ? "Choose its passphrase."
    : "It has no passphrase; ssh-keygen -p sets one.";
  session.note(`Put ${path} where you keep the recovery key. ${passphrase}`);
  return makeKey(session.host, path);
}

/**
 * Says what turning authors on will do. The policy is signed as the bolt serves it, so this shows how it differs from
 * the user's own stacks/. It also names the bolts and machines that may be too old for signatures.
 */
async function noteEffects(
  session: Session,
  live: Fetched,
  { behind }: Published,
  { stacks }: InitOptions,
): Promise<void> {
  const own = tolerantly(readStacksFolder(ownStacks(session, stacks).folder));
  const signed = `Version ${live.version} is signed as this bolt serves it`;
  if (live.tree === "") session.note("Nothing was published yet, so the first release gives no machine anything.");
  else if (!own.ok) session.note(`${signed}; to read it first: vigocli config pull --stacks stacks`);
  else if (isOwnPolicy(own.policy, live.policy)) session.note(`${signed}; your own stacks/ says the same.`);
  else
    session.complain(
      `${signed}, unlike yours:\n${await diffText(changedTexts(own.policy, live.policy), serverReader(session))}`,
    );
  const { tooOld, unknown } = await countMachines(session, null);
  const silent = behind?.unknown ?? [];
  session.note(
    `All bolts carry signed policies${silent.length === 0 ? "" : `, but ${silent.join(", ")} did not answer`}.`,
  );
  session.note(`Machines: ${groupText(tooOld, "too old to check them")}, ${groupText(unknown, "not checked in yet")}.`);
}
