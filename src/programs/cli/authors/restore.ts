/**
 * `authors restore` gives a server that has lost its data the lists of authors that vigocli remembers, and publishes
 * the user's stacks/ under them. Machines need no reset, because they follow those lists already.
 */
import { stacksReader } from "../../../adapters/compiler/pull.ts";
import { withWarnings } from "../../../adapters/compiler/rollout.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { pinText } from "../../../core/authors/release.ts";
import { relationOf } from "../../../core/authors/position.ts";
import { required } from "../../../core/kernel/assert.ts";
import { encodePolicy } from "../../../core/policy/codec.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import { reaches, showPublished, type PublishOptions } from "../policy/publish-output.ts";
import type { Session } from "../session.ts";
import { draftOf, dutiesOf, missingSignatures, noAuthor, signersFor } from "./draft.ts";
import { fetchVersion, ownStacks, readOwnStacks, requireEditions, type Fetched } from "./live.ts";
import { newestKnown, rememberedLists } from "./memory.ts";
import { release } from "./release.ts";
import { awaitBriefly } from "../brief-waits.ts";

export async function restore(session: Session, options: PublishOptions): Promise<void> {
  const known = newestKnown(session);
  const lists = known?.isOn === true ? rememberedLists(session, known.list) : [];
  if (known === null || lists.length === 0) {
    const next =
      "run this command on an author's machine. " +
      "If the server has a new address, first run vigocli authors trust PIN";
    throw new Refused({ code: "AUTHORS_OFF", message: "vigocli holds no list of authors for this server.", next });
  }
  let live = await fetchVersion(session);
  const relation = live.position === null ? "foreign" : relationOf(live.position, known);
  // There is something to restore only if the bolt has no list, an unrelated one ("foreign"), or an older release.
  if (relation !== "foreign" && relation !== "older") {
    const message = "This bolt still has its list of authors; there is nothing to restore.";
    throw new Refused({ code: "AUTHORS_ON", message, next: "vigocli authors" });
  }
  const { folder } = ownStacks(session, options.stacks);
  const { policy, warned } = readOwnStacks(folder);
  requireEditions(live.policy, policy);
  const draft = draftOf(policy, lists, Math.max(session.host.nowMs(), known.number + 1));
  if (options.dryRun) {
    const planned = await session.ask("authors-init", { policy: toHex(encodePolicy(draft)), dryRun: true });
    return void showPublished(session, withWarnings(planned, warned));
  }
  const duties = dutiesOf(draft.signing);
  if (missingSignatures(duties, signersFor(session.host, options.key, duties)) > 0)
    throw noAuthor(duties, "A restore needs all required signatures in one command");
  if (relation === "foreign" || live.position?.isOn !== true) {
    await session.confirm("Make this bolt follow the authors that vigocli knows?", false, reaches);
    await session.ask("authors-reset", { pin: pinText(known) });
    live = await liveAfterReset(session);
  }
  const message = options.message || "authors: restore";
  // This is the recovery after a stolen server, and the reset may have been made already, so nothing may refuse it now.
  const now = policy.plan === undefined && ({ now: true } as const);
  const forced = { force: true, despite: ["BOLT_CUT_OFF"], ...now } as const;
  await release(session, {
    live,
    draft,
    options: { ...options, message, ...forced },
    folder: stacksReader(folder),
    warned,
  });
}

/** If a cut has undone a release that vigocli never saw, the reset lets the bolt load and serve an earlier one. */
async function liveAfterReset(session: Session): Promise<Fetched> {
  let live: Fetched | undefined;
  await awaitBriefly(session, async () => {
    live = await fetchVersion(session);
    return live.unseen === null;
  });
  return required(live, "a brief wait has not asked at all");
}
