/**
 * Makes the preview of a publish, with the changed texts. Refuses a publish that differs from the preview that its
 * operator confirmed, or that would undo other versions (PO-25 to PO-27, PO-30).
 */
import type { Refusal } from "../../../kernel/refusal.ts";
import type { ChangedText } from "../../../policy/changed-texts.ts";
import { filesOf } from "../../../policy/file-source.ts";
import type { Policy } from "../../../policy/policy.ts";
import { planChanged, stacksBehind, type Elsewhere, type Preview } from "../../../protocol/policy.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { publishingBusy, versionOvertaken } from "./refusals.ts";
import { publishedElsewhere } from "./stacks-base.ts";
import type { PolicyRoom, PublishRequest } from "./state.ts";
import { countingVersions } from "./versions.ts";
import { returningOf } from "./withdrawn-check.ts";

export function previewOf(
  room: PolicyRoom,
  policy: Policy,
  request: PublishRequest,
  {
    isLive,
    texts,
    obstacle,
  }: { readonly isLive: boolean; readonly texts: readonly ChangedText[]; readonly obstacle: Refusal | null },
  world: PolicyWorld,
): Preview {
  const digests = new Set(filesOf(policy).map(({ digest }) => digest));
  return {
    after: world.policy?.digest ?? "",
    texts,
    elsewhere: isLive ? null : undoneBy(room, request, world),
    ...(obstacle && { refusal: obstacle }),
    lacking: [...digests].filter((digest) => !room.files.held.has(digest)),
  };
}

/** The rollback or the version from elsewhere that a publish from stacks/ would undo; null when there is none. */
function undoneBy(room: PolicyRoom, request: PublishRequest, world: PolicyWorld): Elsewhere | null {
  const returning = returningOf(room, request, world);
  return returning ?? (request.stacks === "checked" ? publishedElsewhere(room, request, world) : null);
}

/**
 * Refuses a publish if things have changed since its preview. `request.tree` is the digest of the policy that the
 * operator saw, and `request.after` that of the policy which was live then.
 */
export function whyNotAsMeant(
  room: PolicyRoom,
  tree: string,
  request: PublishRequest,
  world: PolicyWorld,
): Refusal | null {
  if (!tree.startsWith(request.tree ?? "")) return planChanged("the files have changed, so nothing was published");
  const live = world.policy?.digest ?? "";
  const isChanging = room.publishing.size > 0 || room.loading !== null;
  if (request.after !== undefined && (request.after !== live || isChanging))
    return planChanged("another version has arrived, so nothing was published");
  // The versions that a rollback withdraws are known only once it is in the history, so a checked publish waits.
  const isRollingBack = [...room.publishing.values()].some(({ rollback }) => rollback !== undefined);
  return isRollingBack && request.stacks === "checked" ? publishingBusy : null;
}

/** Refuses a publish that was decided on before another version came, or while one is being written (PO-120). */
export function whyNotItsTurn(room: PolicyRoom, { afterVersion }: PublishRequest, world: World): Refusal | null {
  if (afterVersion === undefined) return null;
  const live = countingVersions(room, world).at(-1)?.version ?? 0;
  if (live !== afterVersion) return versionOvertaken(afterVersion, live);
  return room.publishing.size > 0 || room.loading !== null ? publishingBusy : null;
}

/** Refuses a publish from a stacks/ folder that is out of date. The newest policy passes, but not past its own halt. */
export function whyFolderOutdated(
  room: PolicyRoom,
  tree: string,
  request: PublishRequest,
  world: PolicyWorld,
): Refusal | null {
  const isNewest = countingVersions(room, world).at(-1)?.tree === tree;
  const elsewhere = undoneBy(room, request, world);
  if (isNewest && elsewhere?.halted === undefined) return null;
  return elsewhere === null ? null : stacksBehind(elsewhere);
}
