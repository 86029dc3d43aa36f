/**
 * After a succession or a restore, the claim in force need not be the one in server.yaml, and it stays until that one
 * is edited (GR-10). `bolt/claim.json` has what server.yaml said then, so that an edit shows also if it is made while the
 * server is stopped. Other servers have no such file. It lies beside the key, with which it is retired.
 */
import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { claimTexts, isSameNames } from "../../core/roster/rest.ts";
import { loadText, saveFile, secretFileMode } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import type { ServerConfig } from "./server-config.ts";

/** The claim as server.yaml has it. */
export type WrittenClaim = Pick<ServerConfig, "patterns" | "takesRest" | "declinesRest">;

const recordSchema = z.object({
  /** Null after an edit, so that an edit back to the first claim counts too. */
  unedited: z.object({ claim: z.array(z.string()), declinesRest: z.boolean() }).nullable(),
});

const limitBytes = 262_144;

function recordPath(dataDir: string): string {
  return join(dataDir, "bolt", "claim.json");
}

/** Undefined if there is no record, or it cannot be read. Adding `take_rest: false` is an edit. */
export function isClaimEdited(dataDir: string, written: WrittenClaim): boolean | undefined {
  try {
    const unedited = recordSchema.safeParse(JSON.parse(loadText(recordPath(dataDir), limitBytes) ?? "")).data?.unedited;
    if (unedited === undefined) return undefined;
    if (unedited === null || !isSameNames(unedited.claim, claimTexts(written))) return true;
    return written.declinesRest === true && !unedited.declinesRest;
  } catch (caught) {
    if (caught instanceof Refused || caught instanceof SyntaxError) return undefined;
    throw caught;
  }
}

/** Records the claim that counts as unedited; with null, every claim counts as an edit. Throws `Refused`. */
export function recordUnedited(dataDir: string, written: WrittenClaim | null): void {
  const unedited = written && { claim: claimTexts(written), declinesRest: written.declinesRest === true };
  const path = recordPath(dataDir);
  const owner = statSync(dirname(path), { throwIfNoEntry: false });
  saveFile(path, Buffer.from(`${JSON.stringify({ unedited })}\n`), secretFileMode, owner);
}
