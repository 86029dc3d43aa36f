/** The operators' steps of scenarios: a schema for each, whose descriptions `vigosim faults` and editors show. */
import { z } from "zod";
import { moment, name, names, span, syncMode } from "./fields.ts";

const at = moment.describe("When, counted from the beginning.");
const id = name("A name for expectations to ask for its answer.").optional();
const patterns = z.array(z.string().max(253)).max(64).describe("Hostname patterns.");

const hosts = z.string().max(300).describe("Hostnames of agents, as a pattern.");

const form = <Verb extends string, Shape extends z.core.$ZodLooseShape>(
  verb: Verb,
  about: string,
  shape: Shape,
): z.ZodObject<{ at: typeof at; id: typeof id; do: z.ZodLiteral<Verb> } & Shape, z.core.$strict> =>
  z.strictObject({ at, id, do: z.literal(verb), ...shape }).describe(about);

export const stepForms = [
  form("start", "Servers that are down start.", { bolts: names("The servers.") }),
  form("found", "A server founds the spanner; its recovery key is kept for remove.", { on: name("The server.") }),
  form("grow", "server.yaml of a standalone server says spanner mode from now on, and it is restarted.", {
    bolt: name("The server."),
  }),
  form("admit", "Each gets an invite of its own and joins with it, one after the other.", {
    bolts: names("The servers that join."),
    by: name("The bolt that invites."),
  }),
  form("invite", "A bolt mints an invite.", {
    on: name("The bolt that mints."),
    as: name("The name of the invite in other steps."),
    ttl: span("1m", "30d").prefault("24h").describe("How long it may be used."),
    for: name("Binds it to the key of this bolt, its name and its patterns.").optional(),
  }),
  form("join", "A server joins with an invite.", {
    bolt: name("The server that joins."),
    with: name("The invite."),
    via: names("The bolts that it asks, in this order; the minter unless given.").optional(),
    retry: span("1s", "1h").optional().describe("Asks again after so long while the answer settles nothing."),
  }),
  form("revoke", "An invite is withdrawn.", { on: name("The minter."), invite: name("The invite.") }),
  form("leave", "A bolt leaves for good.", {
    bolt: name("The bolt that leaves."),
    successor: name("A server that never was a member and takes its place.").optional(),
  }),
  form("remove", "A bolt is removed by another.", {
    on: name("The bolt that gets the request."),
    bolt: name("The bolt to remove."),
    cut: name("A mark: what the target wrote after it counts no more.").optional(),
    recovery: z.boolean().default(false).describe("Signs with the recovery key printed at found."),
  }),
  form("mark", "The last row of a bolt is remembered, for a cut.", {
    bolt: name("The author of the row."),
    as: name("The name of the mark."),
  }),
  form("claim", "A bolt changes its patterns, as a reload would.", { bolt: name("The bolt."), patterns }),
  form("repoint", "One more address of a bolt is noted.", {
    on: name("The bolt that notes it."),
    bolt: name("The bolt with that address."),
    to: z.string().max(300).describe("host:port."),
  }),
  form("enrol", "Agents start that want in, with a token of the bolt that is asked.", {
    on: names("The bolt that makes the token and is asked first; of several each does, one after the other."),
    envoys: z.number().int().min(1).max(100_000).default(1).describe("How many agents start at each."),
    hostname: z.string().max(300).describe("Of each; {n} counts from 1, {name} stands for the bolt's name."),
    apart: span("0s", "1h").prefault("1s").describe("From one bolt to the next."),
    voucher: z
      .string()
      .max(300)
      .optional()
      .describe("Hostnames the token lets in, a pattern; `hostname` unless given."),
    beside: name("The bolt whose side of the network the agents are on; `on` unless given.").optional(),
  }),
  form("rename", "Agents are stopped, ask for other hostnames as `vigo rename` does, and are started again.", {
    on: name("The bolt that makes the token."),
    envoys: hosts,
    to: z.string().max(300).describe("The new hostname of each; {n} counts from 1."),
    voucher: z.string().max(300).optional().describe("Hostnames the token is for, a pattern; `to` unless given."),
  }),
  form("reassign", "An operator hands an envoy over.", {
    on: name("The bolt that gets the request."),
    envoy: z.string().max(300).describe("Its hostname."),
    from: name("The bolt that serves it."),
    to: name("The bolt that shall."),
  }),
  form("take-out", "An operator takes an envoy out of the fleet.", {
    on: name("The bolt that gets the request."),
    envoy: z.string().max(300).describe("Its hostname."),
    replace: z.boolean().default(false).describe("Another key is to come in its place."),
  }),
  form("admit-envoy", "An operator admits a machine that the last fleet of its removed bolt lacks.", {
    on: name("The bolt that gets the request."),
    envoy: z.string().max(300).describe("Its hostname."),
  }),
  form("pin", "An operator says which bolt a hostname belongs to.", {
    on: name("The bolt that gets the request."),
    hostname: z.string().max(300).describe("The hostname."),
    to: name("The bolt it belongs to; patterns decide again unless given.").optional(),
  }),
  form("takeover", "An operator says that a bolt is dead; its envoys may be adopted when their agents ask.", {
    on: name("The bolt that gets the request."),
    bolt: name("The bolt that is dead."),
  }),
  form("promote", "A standby takes over from its primary.", {
    on: name("The standby."),
    bolt: name("The primary, if it stands by for several.").optional(),
    without_copy: z.boolean().default(false).describe("Goes on although it has no whole copy."),
  }),
  form("reseed", "The standby's copy is replaced by a new one, whatever it has.", { on: name("The primary.") }),
  form("set-sync", "peers.sync in server.yaml is changed, and reloaded.", {
    bolt: name("The primary."),
    sync: syncMode,
  }),
  form("return", "An operator says that a fenced bolt is back.", {
    on: name("The bolt that gets the request."),
    bolt: name("The bolt that is back."),
  }),
  form("rebalance", "Every bolt hands over the envoys that routing would place elsewhere.", {
    on: name("The bolt that gets the request."),
    rate: z.number().int().min(1).max(1_000).default(50).describe("Hand-overs that each begins a second."),
  }),
  form("drain", "A bolt hands all its envoys over.", {
    on: name("The bolt that gets the request."),
    bolt: name("The bolt that is emptied."),
    to: name("To this bolt; to each where it belongs unless given.").optional(),
    rate: z.number().int().min(1).max(1_000).default(50).describe("Hand-overs begun a second."),
  }),
  form("drain-order", "A drain is paused, resumed or ended.", {
    on: name("The bolt that gets the request."),
    bolt: name("The bolt that is drained."),
    order: z.enum(["pause", "resume", "cancel", "activate"]).describe("The order to the drain."),
  }),
  form("list-envoys", "Somebody asks for all envoys.", {
    on: name("The bolt that gets the request."),
    source: z.enum(["local", "fanout"]).default("fanout").describe("From what it holds, or by asking every bolt."),
  }),
  form("compare-answers", "Every member is asked for all envoys at one vector, both ways; the answers have to agree.", {
    on: name("The bolt that gives the vector."),
    source: z.enum(["local", "fanout"]).default("local").describe("How that one came by it."),
  }),
  form("edit", "Somebody changes things on machines that a policy manages.", {
    envoys: hosts,
    resource: z.string().max(512).optional().describe("Its id, such as `file /etc/scenario`; all unless given."),
  }),
  form("push", "An operator wants envoys to check in and to apply now.", {
    on: name("The bolt that gets the request."),
    bolt: name("All envoys of this bolt.").optional(),
    envoys: hosts.optional(),
  }),
  form("publish", "A bolt publishes a policy.", {
    on: name("The bolt that gets the request."),
    says: z.string().min(1).max(200).describe("A word that tells it from other policies."),
  }),
  form("rollback", "An old version of the policy is published again, and pushed.", {
    on: name("The bolt that gets the request."),
    version: z.union([z.string().max(64), z.int().positive().transform(String)]).describe("Its number."),
    push: z.boolean().optional().describe("With false, machines get it at their next check-in."),
  }),
  form("verify", "The rosters of all reachable bolts are compared.", { on: name("The bolt that gets the request.") }),
] as const;

export const stepSchema = z.discriminatedUnion("do", stepForms);
export type Step = z.infer<typeof stepSchema>;
