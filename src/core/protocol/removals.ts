/**
 * The messages by which bolts make their removal logs equal, and how a page of that log is stored. A page's id is the
 * hash of its bytes. Pages are sorted into buckets by their ids, and each bucket has a digest.
 */
import { base64Decode } from "@bufbuild/protobuf/wire";
import type { RemovalPage } from "../fleet-model/removal-page.ts";
import { concat } from "../kernel/bytes.ts";
import type { EnvoyId, RowId } from "../kernel/id.ts";
import { settingPrefixes } from "../kernel/stored-settings.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { Unconfirmed } from "./confirmation.ts";

export const removalLimits = {
  buckets: 64,
  /** Ids in one request. A caller that has more in a bucket is sent some pages that it has. */
  held: 3_000,
  /** Pages in one reply, and their bytes. */
  pages: 64,
  replyBytes: 61_440,
  /** Undone removals that an answer names. */
  listed: 1_000,
  /** Machines that one request removes, and how many at once. Two such requests together do not fill a stream with calls. */
  envoys: 100,
  envoysAtOnce: 25,
} as const;

export interface BucketDigest {
  readonly bucket: number;
  readonly digest: string;
}

export type RemovalPeerRequest =
  /** Compares logs. If they differ the called bolt compares in turn, unless this call `isReturned` for that reason. */
  | { readonly type: "removal-digests"; readonly digest: string; readonly isReturned: boolean }
  /** Requests the pages of a bucket whose ids are above `after` and not in `held`. */
  | {
      readonly type: "removal-pages";
      readonly bucket: number;
      readonly after: string;
      readonly held: readonly string[];
    }
  /** Brings a page that an operator waits for; the reply is `accepted` once it is on disk. */
  | { readonly type: "removal-offer"; readonly page: RemovalPage };

export type RemovalPeerReply =
  /** `buckets` is empty if the logs are equal. `isChecked`: the called bolt has caught up since its own start. */
  | { readonly type: "removal-digests"; readonly buckets: readonly BucketDigest[]; readonly isChecked: boolean }
  /** `next` is the `after` of the following request; empty at the end of the bucket. */
  | { readonly type: "removal-pages"; readonly pages: readonly RemovalPage[]; readonly next: string };

/** A removal after a cut. `isNameTaken`: another key has the hostname, so the machine stays out. */
export interface UndoneRemoval {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly isNameTaken: boolean;
}

/**
 * Undoes the removals that were ordered at a removed bolt after the newest row of `cut`. With `sinceMs` that time
 * decides instead. A dry run does not need the bolt to be removed.
 */
export interface UndoRemovals {
  readonly type: "removals-undo";
  readonly bolt: string;
  readonly cut: readonly RowId[];
  readonly sinceMs: number | null;
  readonly dryRun: boolean;
}

/** `envoys` has the first of `count`, beginning with those that stay out. */
export interface RemovalsUndone {
  readonly type: "removals-undone";
  readonly unconfirmed?: Unconfirmed;
  readonly count: number;
  readonly envoys: readonly UndoneRemoval[];
  readonly dryRun: boolean;
}

const signatureBytes = 64;

/** The write that stores a page. `slot` is its number at this bolt, which a longer version takes over. */
export function pageSetting(
  slot: number,
  { payload, signature }: RemovalPage,
): { readonly type: "setting"; readonly name: string; readonly value: string } {
  return { type: "setting", name: `${settingPrefixes.removals}${slot}`, value: concat(signature, payload).toBase64() };
}

/** The slot of the page in a setting of this name; null for any other setting. */
export function pageSlotOf(name: string): number | null {
  return name.startsWith(settingPrefixes.removals) ? Number(name.slice(settingPrefixes.removals.length)) : null;
}

/** The page in the bytes that the value of its setting encodes. */
export function storedPage(bytes: Uint8Array): RemovalPage {
  return { payload: bytes.subarray(signatureBytes), signature: bytes.subarray(0, signatureBytes) };
}

/** The part of the state at a start that has the pages. */
export interface SavedSettings {
  readonly settings: ReadonlyMap<string, string>;
  /** Pages by their slots that the store has decoded already. They are not among `settings`. */
  readonly removalPages?: ReadonlyMap<number, RemovalPage>;
}

/** The stored pages by their slots, in the order of those. */
export function savedPages({ settings, removalPages }: SavedSettings): Map<number, RemovalPage> {
  const pages = [...(removalPages ?? [])];
  for (const [name, value] of settings) {
    const slot = pageSlotOf(name);
    if (slot !== null) pages.push([slot, storedPage(base64Decode(value))]);
  }
  return new Map(pages.sort(([a], [b]) => a - b));
}
