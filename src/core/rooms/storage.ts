/** Refusals because of a failed disk or an absent standby, and the loss of a database: the same for every room. */
import type { Refusal } from "../kernel/refusal.ts";
import type { StoreFailure } from "../protocol/durable.ts";
import { wallText } from "../kernel/time.ts";
import type { World } from "./context.ts";

/** The refusal that any write would get now; null while writes are possible. */
export function whyNoWrites(world: World): Refusal | null {
  return world.storeFailed === null ? whyStandbyAwaited(world) : storageRefusal(world.storeFailed);
}

/** The refusal of new writes while earlier ones wait for the standby (SB-6). */
export function whyStandbyAwaited({ copy }: Pick<World, "copy">): Refusal | null {
  const sinceMs = copy?.sending?.stalledSinceMs ?? null;
  if (sinceMs === null) return null;
  return {
    code: "STANDBY_AWAITED",
    message:
      "New writes are refused. With `peers.sync: one`, " +
      `earlier writes have waited for the standby since ${wallText(sinceMs)}.`,
    next:
      "check the standby with `vigocli peer status`. " +
      "To continue without the standby, set peers.sync to none in server.yaml and reload vigosrv",
    retryAfterS: 5,
  };
}

/** The refusal of an order that changed nothing, because the disk takes no writes. */
export function storageRefusal(why: StoreFailure): Refusal {
  return {
    code: "STORAGE_READONLY",
    message: `Nothing was changed: the disk takes no writes (${why}).`,
    next: "check the server's data_dir with `df -h` and `findmnt`. The server resumes once the disk is writable",
  };
}

/** Whether the failed write certainly left nothing on disk. */
export function isCleanFailure(why: StoreFailure): boolean {
  return why === "full" || why === "read-only";
}

/** The refusal after a failed write. */
export function failedWrite(why: StoreFailure): Refusal {
  if (isCleanFailure(why)) return storageRefusal(why);
  return {
    code: "STORAGE_UNCERTAIN",
    message: `The write may or may not be on disk (${why}). The outcome will be known once the disk works again.`,
    next: "run `vigocli doctor` on the server. Once its disk is writable, check whether the change was made",
  };
}

/** The refusal of an order that takes several writes, of which one has failed and an earlier one may be on disk. */
export function failedLaterWrite(why: StoreFailure): Refusal {
  return {
    code: "STORAGE_UNCERTAIN",
    message: `A part of the change may be on disk, but the disk then took no more writes (${why}).`,
    next: "run `vigocli doctor` on the server. Once its disk is writable, repeat the command",
  };
}

/** What this server belonged to before it lost its database; undefined while it has one. */
export function lostBelonging({ config, roster }: Pick<World, "config" | "roster">): World["config"]["former"] {
  return roster.size() === 0 ? config.former : undefined;
}
