/**
 * `last-seen.json` in the data directory keeps what a server last saw of its spanner: which bolt claims which patterns,
 * so that server.yaml can be checked while the server is down; since when bolts are drained; which were heard by
 * multicast; and which warnings about envoys have no end in the journal yet. Only checks read the file, so a lost or
 * damaged one counts as empty.
 */
import { join } from "node:path";
import { z } from "zod";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { parsePattern } from "../../core/pattern/glob.ts";
import { overlap } from "../../core/pattern/overlap.ts";
import { claimTexts, restPattern, restRefusal } from "../../core/roster/rest.ts";
import { loadText } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import type { StatusJson } from "../status/status-json.ts";

const patterns = z.array(z.string()).readonly();
const lastSeen = z.object({
  claims: z
    .object({
      own: patterns,
      others: z.array(z.object({ name: z.string(), patterns })),
    })
    .nullable(),
  drains: z.record(z.string(), z.object({ sinceMs: z.number(), incarnation: z.number().nullable() })),
  multicastPeers: z.array(z.string()).optional(),
  unended: z.array(z.string()).optional(),
});

export type LastSeen = z.output<typeof lastSeen>;
/** The `claimTexts` of this bolt and of the other active ones. */
export type Claims = NonNullable<LastSeen["claims"]>;

const limitBytes = 32 * 1_024 * 1_024;
const nothing: LastSeen = { claims: null, drains: {} };
const inactiveMarks: ReadonlySet<string> = new Set(["draining", "leaving", "orphaned", "fenced"]);

export function lastSeenPath(dataDir: string): string {
  return join(dataDir, "last-seen.json");
}

export function loadLastSeen(dataDir: string): LastSeen {
  try {
    return lastSeen.safeParse(JSON.parse(loadText(lastSeenPath(dataDir), limitBytes) ?? "")).data ?? nothing;
  } catch (caught) {
    if (caught instanceof Refused || caught instanceof SyntaxError) return nothing;
    throw caught;
  }
}

/** Null for a server that is no member of a spanner. */
export function claimsOf({ phase, self, bolts }: StatusJson): Claims | null {
  const own = bolts.find(({ id }) => id === self);
  if (phase !== "member" || own === undefined) return null;
  const others = bolts.filter((bolt) => bolt !== own && !bolt.marks.some((mark) => inactiveMarks.has(mark)));
  return {
    own: claimTexts(own),
    others: others.map((bolt) => ({ name: bolt.name, patterns: claimTexts(bolt) })),
  };
}

/** A refusal for each of these `claimTexts` that is new and cannot be claimed. Those that are claimed already pass. */
export function overlapsOf(wanted: readonly string[], { own, others }: Claims): (Refusal & { value: string })[] {
  return wanted
    .filter((value) => !own.includes(value))
    .flatMap((value) => {
      if (value === restPattern.text) {
        const refusal = restRefusal(others.find((other) => other.patterns.includes(value))?.name);
        return refusal === null ? [] : [{ ...refusal, value }];
      }
      const pattern = parsePattern(value);
      for (const { name, patterns: claimed } of others) {
        for (const text of claimed) {
          const other = parsePattern(text);
          const witness = pattern.ok && other.ok ? overlap(pattern.value, other.value) : undefined;
          if (witness === undefined) continue;
          const message = `Pattern "${value}" of this server and pattern "${text}" of ${name} both match "${witness}".`;
          const next = `change spanner.patterns here or on ${name}. For details, run vigocli spanner route explain ${witness}`;
          return [{ code: "PATTERN_OVERLAP", message, value, next }];
        }
      }
      return [];
    });
}
