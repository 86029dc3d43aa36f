/** The verbs about journals: inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import { done, type Outcome } from "../../core/kernel/refusal.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { journalLimits } from "../../core/protocol/journal.ts";
import { target, type Verb } from "./words.ts";

const moment = z.coerce.number().int().min(0).nullable().default(null);
const word = z.string().min(1).max(128).nullable().default(null);

const page = {
  bolt: target,
  kind: z.enum(["order", "event"]).nullable().default(null).describe("What was ordered, or what bolts noticed."),
  verb: word.describe("Only this verb or event, such as drain."),
  sinceMs: moment.describe("At this moment or later, in ms since 1970."),
  beforeMs: moment.describe("Before this moment."),
  order: z.enum(["newest", "oldest"]).default("newest").describe("Which entries come first."),
  cursor: z
    .string()
    .max(40_000)
    .nullable()
    .default(null)
    .describe("`next` of an answer; with order oldest also `follow`."),
  limit: z.coerce.number().int().min(1).max(journalLimits.page).default(100),
};

export const journalInputs = {
  events: z.strictObject(page),
  "audit-log": z.strictObject({
    ...page,
    actor: word.describe("Only orders given under this name."),
    result: word.describe("Only orders that ended so: done, partial, or the code of a refusal."),
  }),
  "audit-verify": z.strictObject({
    bolt: target,
    sinceMs: moment.describe("Passes over breaks from before this moment."),
  }),
} as const;

type JournalVerb = keyof typeof journalInputs;
type InputOf<Name extends JournalVerb> = z.output<(typeof journalInputs)[Name]>;

export const journalVerbs: { readonly [Name in JournalVerb]: Verb } = {
  events: { method: "GET", path: "/events", role: "viewer", about: "What all bolts noticed; for owners, orders too." },
  "audit-log": { method: "GET", path: "/audit", role: "owner", about: "The journals of all bolts: who ordered what." },
  "audit-verify": {
    method: "GET",
    path: "/audit/verify",
    role: "owner",
    about: "Reads all journals and checks their chains.",
  },
};

export const journalRequests: { readonly [Name in JournalVerb]: (input: InputOf<Name>) => Outcome<AdminRequest> } = {
  events: (input) => listRequest({ ...input, actor: null, result: null }),
  "audit-log": listRequest,
  "audit-verify": (input) => done({ type: "journal-verify", ...input }),
};

function listRequest({ order, ...filter }: InputOf<"audit-log">): Outcome<AdminRequest> {
  return done({ type: "journal-list", ...filter, isForward: order === "oldest" });
}
