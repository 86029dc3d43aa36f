/**
 * The verbs that found a spanner and change its members. The core handles secrets, such as the key of an invite, only
 * in opaque boxes. So secrets in an input are put into a box here, and those in an answer are taken out here.
 */
import { z } from "zod";
import { strings, type Json } from "../../../adapters/status/json.ts";
import { duration } from "../../../adapters/yaml/amounts.ts";
import { isLinkLocal } from "../../../adapters/yaml/ip-address.ts";
import { boxSecret, drawKey, openSecret } from "../../../core/driver/keys.ts";
import { fromHex } from "../../../core/kernel/hex.ts";
import { refused, type Refusal } from "../../../core/kernel/refusal.ts";
import { toMs } from "../../../core/kernel/time.ts";
import { decodeBundle, encodeBundle } from "../../../core/wire/bundle.ts";
import { answer, verb } from "../verb.ts";
import { bolt, createdBy, cut, dryRun, hex, key, maybe, noInput, rowId, writtenRow, unconfirmed } from "./fields.ts";
import { removedSchema, weakRecoveryKey } from "./recovery.ts";
import { boundSchema } from "./refusal.ts";
import { fromMail } from "../../../adapters/input/mail.ts";

const inviteSchema = z
  .object({
    id: z.string(),
    minter: z.string(),
    minterName: z.string(),
    mode: z.enum(["bearer", "key-bound"]),
    state: z.enum(["open", "spent", "revoked", "expired", "void"]),
    mintedMs: z.number(),
    expiresMs: z.number(),
    boundTo: boundSchema.nullable(),
    admitted: z.string().nullable(),
  })
  .meta({ id: "Invite" });
export type InviteJson = Json<typeof inviteSchema>;

const bundleSchema = z
  .object({
    genesis: z.string(),
    spannerId: z.string(),
    mint: z.string(),
    minter: z.string(),
    tokenKey: z.string(),
    expiresMs: z.number(),
    pin: z.string().describe("SHA-256 of the public key of the minter's API certificate, as hex."),
    addresses: strings.describe("The minter's https URLs."),
  })
  .meta({ id: "Bundle", description: "What an invite says, without its secret." });

const invitesSchema = answer("invites", { invites: z.array(inviteSchema.extend({ createdBy })) });

const invite = z.string().min(1).max(64).describe("An invite: its id or the beginning of it.");

export const memberVerbs = {
  init: verb({
    route: "POST /spanner/init",
    role: "owner",
    givesLastingAccess: true,
    about: "Founds a spanner.",
    input: z.strictObject({
      recoveryKey: key.optional().describe("Its public half; without it the server makes one."),
      dryRun,
    }),
    output: answer("founded", {
      genesis: z.string().nullable(),
      recoveryKey: z.string().nullable(),
      recoverySeed: z.string().nullable().describe("The recovery key that the server made; it is shown this once."),
      dryRun: z.boolean(),
    }),
    request: ({ recoveryKey, dryRun }, { signatures }) => {
      if (recoveryKey === undefined) return { type: "init", dryRun };
      return weakRecoveryKey(recoveryKey, signatures) ?? { type: "init", recoveryKey, dryRun };
    },
    json: (founded) => ({ ...founded, recoverySeed: founded.recoverySeed && openSecret(founded.recoverySeed) }),
  }),
  invite: verb({
    route: "POST /spanner/invites",
    role: "owner",
    givesLastingAccess: true,
    about: "Mints an invite; the answer holds its text.",
    input: z.strictObject({
      ttl: duration({ min: "1m", max: "30d" }).prefault("24h").describe("How long it may be used."),
      bound: maybe(
        z.strictObject({
          key: key.describe("The joiner's key, from vigocli spanner identity."),
          name: z.string().min(1).max(63).describe("The joiner's name."),
          patterns: z.array(z.string().max(253)).max(64).describe("The joiner's patterns."),
        }),
      ).describe("Binds the invite to one key; null: whoever carries it."),
      dryRun,
    }),
    output: answer("invited", {
      invite: inviteSchema.nullable(),
      bundle: bundleSchema.nullable(),
      code: z.string().nullable().describe("The text of the invite, with its secret."),
      dryRun: z.boolean(),
    }),
    request: ({ ttl, bound, dryRun }) => ({ type: "invite", ttlMs: toMs(ttl), bound, dryRun }),
    json: ({ bundle, tokenSeed, ...rest }) => ({
      ...rest,
      bundle,
      code: bundle && tokenSeed && encodeBundle({ bundle, tokenSeed: openSecret(tokenSeed) }),
    }),
  }),
  "invite-list": verb({
    route: "GET /spanner/invites",
    role: "owner",
    about: "All invites known here.",
    input: noInput,
    output: invitesSchema,
    request: () => ({ type: "invite-list" }),
  }),
  "invite-show": verb({
    route: "GET /spanner/invites/{invite}",
    role: "owner",
    about: "One invite.",
    input: z.strictObject({ invite }),
    output: invitesSchema,
    request: (input) => ({ type: "invite-show", ...input }),
  }),
  "invite-revoke": verb({
    route: "POST /spanner/invites/{invite}/revoke",
    role: "owner",
    about: "Withdraws an invite. Its state is `spent` if a server has joined with it all the same.",
    input: z.strictObject({ invite, dryRun }),
    output: answer("revoked", { invite: inviteSchema, dryRun: z.boolean(), unconfirmed }),
    request: (input) => ({ type: "invite-revoke", ...input }),
  }),
  join: verb({
    route: "POST /spanner/join",
    role: "owner",
    givesLastingAccess: true,
    about: "Joins a spanner with an invite.",
    input: z.strictObject({
      code: z.string().max(16_384).describe("The invite, as vigocli spanner bolt invite printed it."),
      from: z
        .array(z.string().max(300))
        .max(16)
        .default([])
        .describe("URLs of members; those in the invite by default."),
      allowAddress: z.boolean().default(false).describe("Also asks link-local addresses."),
      dryRun,
    }),
    secretInputs: ["code"],
    output: answer("joined", {
      bolt: z.string(),
      sponsor: z.string().nullable(),
      admit: z.string().nullable(),
      dryRun: z.boolean(),
    }),
    request: ({ code, from, allowAddress, dryRun }) => {
      const read = decodeBundle(fromMail(code));
      if (!read.ok) return read;
      const refusal = joinUrlRefusal(from, allowAddress);
      if (refusal !== null) return refused(refusal);
      const { bundle } = read.value;
      const tokenSeed = boxSecret("token key", read.value.tokenSeed);
      const urls = from.length === 0 ? bundle.addresses : from;
      return { type: "join", bundle, tokenSeed, from: urls, linkLocal: allowAddress, dryRun };
    },
  }),
  leave: verb({
    route: "POST /spanner/leave",
    role: "owner",
    about: "Leaves the spanner for good.",
    input: z.strictObject({
      successor: maybe(z.strictObject({ key, consent: hex(64).describe("From spanner consent on the successor.") })),
      dryRun,
    }),
    output: answer("left", {
      ...writtenRow,
      journalKeptBy: z.array(z.string()).exactOptional().describe("The bolts that have taken this one's journal."),
      unconfirmed,
    }),
    request: ({ successor, dryRun }) => ({
      type: "leave",
      successor: successor && { key: successor.key, consent: fromHex(successor.consent) },
      dryRun,
    }),
  }),
  consent: verb({
    route: "POST /spanner/consent",
    role: "owner",
    about: "Consents to succeed a leaver.",
    input: z.strictObject({ genesis: rowId, leaver: key }),
    output: answer("consent", { key: z.string(), consent: z.string() }),
    request: (input) => ({ type: "consent", ...input }),
  }),
  remove: verb({
    route: "POST /spanner/bolts/{bolt}/remove",
    role: "owner",
    about: "Removes a bolt for good.",
    input: z.strictObject({
      bolt,
      cut,
      recoverySeed: maybe(hex(32)).describe("The recovery key itself; a draft of the removal spares sending it."),
      dryRun,
    }),
    secretInputs: ["recoverySeed"],
    output: removedSchema,
    request: ({ bolt, cut, recoverySeed, dryRun }, { signatures }) => {
      const drawn = recoverySeed === null ? null : drawKey(signatures, fromHex(recoverySeed), "recovery key");
      const recovery = drawn && { publicKey: drawn.publicKey, seed: drawn.secret };
      return { type: "remove", bolt, cut, recovery, dryRun };
    },
  }),
  repoint: verb({
    route: "POST /spanner/bolts/{bolt}/repoint",
    role: "owner",
    about: "Notes another address of a bolt here.",
    input: z.strictObject({ bolt, address: z.string().max(300).describe("host:port of its gRPC port."), dryRun }),
    output: answer("repointed", { bolt: z.string(), address: z.string(), dryRun: z.boolean() }),
    request: (input) => ({ type: "repoint", ...input }),
  }),
};

/**
 * The refusal of the first bad URL of a join, or null (T9): https, no credentials, and by default no link-local
 * address. Names that resolve to such addresses are refused at the lookup.
 */
export function joinUrlRefusal(urls: readonly string[], linkLocal: boolean): Refusal | null {
  for (const text of urls) {
    const url = URL.parse(text);
    const isPlain = url?.protocol === "https:" && url.username === "" && url.password === "";
    if (!isPlain) {
      return refusal(
        "A member's address must be an https URL without user and password.",
        text,
        "--from https://HOST:8443",
      );
    }
    if (!linkLocal && isLinkLocal(url.hostname.replace(/^\[|\]$/gu, ""))) {
      return refusal("Link-local addresses are refused by default.", text, "the same command with --allow-address");
    }
  }
  return null;
}

function refusal(message: string, value: string, next: string): Refusal {
  return { code: "ADDRESS_REFUSED", message, value, next };
}
