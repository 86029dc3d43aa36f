/** The verbs that read the journals of all bolts: the orders that were given, and the events that bolts noticed. */
import { z } from "zod";
import { strings, type Json } from "../../../adapters/status/json.ts";
import { done, type Outcome } from "../../../core/kernel/refusal.ts";
import type { AdminRequest } from "../../../core/protocol/admin.ts";
import { envoyMatches } from "../../../core/protocol/journal-search.ts";
import { journalLimits, type EntryReport } from "../../../core/protocol/journal.ts";
import { actorSchema } from "../access/access-json.ts";
import { soughtEnvoy } from "../questions/sought-envoy.ts";
import type { RequestTools } from "../server-parts.ts";
import { answer, verb, type CoreAnswer } from "../verb.ts";
import { sourceJson } from "../../../adapters/status/envoy-json.ts";
import { bolt, cursor, envoy, maybe, moment, sources } from "./fields.ts";

const kind = z.enum(["order", "event"]);

export const entrySchema = z
  .object({
    id: z.string().describe("The beginning of the bolt's key, and `seq`; if superseded, the beginning of `hash` too."),
    superseded: z.literal(true).exactOptional().describe("A witness kept it, and a restore or a rewrite took it out."),
    bolt: z.string(),
    boltName: z.string(),
    seq: z.number(),
    wallMs: z.number(),
    time: z.string().describe("RFC 3339."),
    kind,
    verb: z.string(),
    actor: actorSchema.nullable(),
    via: z.string().nullable().describe("The bolt that relayed the order."),
    viaName: z.string().nullable(),
    input: z.record(z.string(), z.string()),
    result: z.string().nullable().describe("`done`, `partial`, or the code of a refusal; null for an event."),
    row: z.string().nullable(),
    about: z.string().nullable().describe("The bolt that an event is about."),
    aboutName: z.string().nullable(),
    detail: z.string(),
    names: z
      .array(z.object({ key: z.string(), name: z.string() }))
      .exactOptional()
      .describe("The bolts and machines whose keys stand in `input` or `detail`, by their present names."),
    matchedBy: z.enum(envoyMatches).exactOptional().describe("In a search for a machine: how the entry concerns it."),
    previous: z.string(),
    hash: z.string().describe("SHA-256 of `text`."),
    text: z.string().describe("The entry as it is stored."),
  })
  .meta({ id: "Entry" });
export type EntryJson = Json<typeof entrySchema>;

const breakSchema = z.object({
  fault: z.enum(["shortened", "rewritten", "gap", "damaged"]),
  seq: z.number(),
  wallMs: z.number(),
  witness: z.string().nullable(),
});

const verdictSchema = z
  .object({
    bolt: z.string(),
    name: z.string(),
    state: z.enum(["intact", "broken", "missing"]),
    why: z.string().nullable(),
    entries: z.number(),
    head: z.object({ seq: z.number(), hash: z.string() }).nullable(),
    witnesses: z.array(z.object({ name: z.string(), seq: z.number() })),
    breaks: z.array(breakSchema),
  })
  .meta({ id: "Verdict", description: "Whether the chain of one bolt's journal is intact." });
export type VerdictJson = Json<typeof verdictSchema>;

const copySchema = z
  .object({
    bolt: z.string(),
    name: z.string(),
    standing: z.enum(["member", "left", "removed", "orphaned"]),
    kept: z
      .object({ by: z.string(), from: z.number(), to: z.number(), asOfMs: z.number() })
      .nullable()
      .describe("The entries that the bolt `by` keeps. What was written after `asOfMs` is not known."),
    isSuperseded: z.boolean().describe("The journal has lost these entries, by a restore or a rewrite."),
    missing: z
      .array(z.object({ from: z.number(), to: z.number().nullable() }))
      .describe("The entries that are known to be missing; `to` is null if their number is not known."),
  })
  .meta({ id: "JournalCopy", description: "What other bolts keep of a journal." });
const copies = z.array(copySchema).describe("Every former bolt, and every member of which another bolt gave entries.");

const entriesSchema = answer("journal", {
  entries: z.array(entrySchema),
  next: z.string().nullable(),
  follow: z.string(),
  ...sources,
  withoutJournal: strings,
  copies,
  ordersHidden: z.boolean().exactOptional().describe("Set when the caller's role may not read orders."),
  notes: strings.exactOptional().describe("Sentences about what the search leaves out, or why it found nothing."),
});
export type EntriesJson = Json<typeof entriesSchema>;

const word = maybe(z.string().min(1).max(128));

const eventsInput = z.strictObject({
  bolt: maybe(bolt).describe("Only the journal of this bolt."),
  about: maybe(bolt).describe("Only what was done to this bolt or noticed about it, in any journal."),
  envoy: maybe(envoy).describe("Only what concerns this machine: its hostname, short name, earlier name or key."),
  kind: maybe(kind).describe("What was ordered, or what bolts noticed."),
  verb: word.describe("Only this verb or event. Some find several: drain finds takeover too."),
  sinceMs: maybe(moment).describe("At this moment or later, in ms since 1970."),
  beforeMs: maybe(moment).describe("Before this moment."),
  order: z.enum(["newest", "oldest"]).default("newest").describe("Which entries come first."),
  cursor: cursor.describe("`next` of an answer; with order oldest also `follow`."),
  limit: z.coerce
    .number()
    .int()
    .min(1)
    .max(journalLimits.answer)
    .default(100)
    .describe("Beyond 200, a page may be short although more follow."),
});

const auditInput = eventsInput.extend({
  actor: word.describe("Only orders given under this name."),
  result: word.describe("Only orders that ended so: done, partial, or the code of a refusal."),
});

export const journalVerbs = {
  events: verb({
    route: "GET /events",
    role: "viewer",
    about: "What all bolts noticed; for owners, orders too.",
    input: eventsInput,
    output: entriesSchema,
    request: (input, tools) => listRequest({ ...input, actor: null, result: null }, tools),
    from: "journal-entries",
    json: entriesJson,
  }),
  "audit-log": verb({
    route: "GET /audit",
    role: "owner",
    about: "The journals of all bolts: who ordered what.",
    input: auditInput,
    output: entriesSchema,
    request: listRequest,
    from: "journal-entries",
    json: entriesJson,
  }),
  "audit-verify": verb({
    route: "GET /audit/verify",
    role: "owner",
    about: "Reads all journals and checks their chains.",
    input: z.strictObject({
      bolt: maybe(bolt),
      sinceMs: maybe(moment).describe("Ignores breaks from before this moment."),
    }),
    output: answer("journal-verified", {
      intact: z.boolean(),
      complete: z.boolean(),
      journals: z.array(verdictSchema),
      copies,
    }),
    request: (input) => ({ type: "journal-verify", ...input }),
    json: ({ intact, complete, journals, copies }) => ({ intact, complete, journals, copies }),
  }),
};

async function listRequest(input: z.output<typeof auditInput>, { ask }: RequestTools): Promise<Outcome<AdminRequest>> {
  const { order, envoy: machine, about, ...filter } = input;
  const sought = machine === null ? done(undefined) : await soughtEnvoy(machine, ask);
  if (!sought.ok) return sought;
  const subjects = { envoy: sought.value, about: about ?? undefined };
  return done({ type: "journal-list", ...filter, ...subjects, isForward: order === "oldest" });
}

function entriesJson(page: CoreAnswer<"journal-entries">): Omit<EntriesJson, "answer"> {
  const { next, follow, complete, withoutJournal } = page;
  const entries = page.entries.map(entryJson);
  return { entries, next, follow, complete, bolts: page.bolts.map(sourceJson), withoutJournal, copies: page.copies };
}

export function entryJson(entry: EntryReport): EntryJson {
  return {
    id: `${entry.bolt.slice(0, 12)}:${entry.seq}${entry.superseded ? `:${entry.hash.slice(0, 8)}` : ""}`,
    time: new Date(entry.wallMs).toISOString(),
    ...entry,
    input: Object.fromEntries(entry.input),
  };
}
