/**
 * The member marker, `bolt/member.json`, says which spanner the key beside it belongs to, and how to reach the other
 * members. It outlives `db/`, so a server can distinguish a lost database from a first start (AD-28). It lies in the
 * key's folder because that is backed up, restored and retired as a whole, also by earlier releases, which ignore the
 * file.
 */
import { join } from "node:path";
import { z } from "zod";
import { fromHex } from "../../core/kernel/hex.ts";
import { boltIdOf, rowIdOf } from "../../core/kernel/id.ts";
import { loadText, saveFile, secretFileMode } from "../os/files.ts";
import { Refused } from "../os/refused.ts";

const hex = z.string().regex(/^[0-9a-f]{64}$/u);
const key = hex.transform((text) => boltIdOf(fromHex(text)));
const markerSchema = z.object({
  key,
  genesis: hex.transform((text) => rowIdOf(fromHex(text))),
  /** What the server last was to the spanner: its only member, one of several members, or a member no more. */
  was: z.enum(["alone", "member", "out"]),
  revoked: z.array(hex).readonly(),
  /** Some of the other members. */
  others: z.array(z.object({ key, api: z.array(z.string()).readonly(), pin: hex })).readonly(),
  /** Whether the server has lost its database at some time since it got this key. */
  hasLostDatabase: z.boolean(),
});
export type MemberMarker = z.output<typeof markerSchema>;

const limitBytes = 262_144;

function markerPath(dataDir: string): string {
  return join(dataDir, "bolt", "member.json");
}

/** Null when the file is missing or damaged; a server with a database then writes it anew. */
export function loadMemberMarker(dataDir: string): MemberMarker | null {
  try {
    return markerSchema.safeParse(JSON.parse(loadText(markerPath(dataDir), limitBytes) ?? "")).data ?? null;
  } catch (caught) {
    const isDenied = caught instanceof Refused && caught.refusal.code === "STORAGE_DENIED";
    if (caught instanceof SyntaxError || (caught instanceof Refused && !isDenied)) return null;
    throw caught;
  }
}

/** Throws `Refused` with the codes of storage. */
export function saveMemberMarker(dataDir: string, marker: MemberMarker): void {
  saveFile(markerPath(dataDir), Buffer.from(`${JSON.stringify(marker)}\n`), secretFileMode);
}
