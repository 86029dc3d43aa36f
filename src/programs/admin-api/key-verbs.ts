/** The verbs that end a theft: their inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import { Malformed } from "../../core/kernel/bytes.ts";
import { inDomain } from "../../core/kernel/digest.ts";
import { fromHex } from "../../core/kernel/hex.ts";
import { idBytes, type BoltId } from "../../core/kernel/id.ts";
import { done, refused, type Outcome } from "../../core/kernel/refusal.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { replacementBytes, replacementDomain } from "../../core/roster/row-codec.ts";
import { rowLimits } from "../../core/roster/row.ts";
import { checkRow } from "../../core/wire/rows.ts";
import type { Verifier } from "../../core/wire/signatures.ts";
import { bolt, cut, dryRun, envoy, hex, key, rowId, type Verb } from "./words.ts";

export const keyInputs = {
  "recovery-show": z.strictObject({}),
  "recovery-replace": z.strictObject({
    genesis: rowId,
    by: key.describe("The oldest bolt."),
    former: key.describe("The public half of the recovery key."),
    key: key.describe("The public half of the new one."),
    cut: z.array(rowId).max(rowLimits.cutHeads).describe("As GET /spanner/recovery tells it."),
    consent: hex(64).nullable().describe("The signature of the former key; null when that is lost."),
    dryRun,
  }),
  "remove-draft": z.strictObject({ bolt, cut, recoveryKey: key.describe("Its public half."), dryRun }),
  "remove-signed": z.strictObject({
    payload: z
      .string()
      .max(2 * rowLimits.rowBytes)
      .regex(/^(?:[0-9a-f]{2})+$/u, "This is a draft, in hex."),
    signature: hex(64),
    dryRun,
  }),
  "envoy-admit": z.strictObject({
    envoy,
    hostname: z.string().max(253).optional().describe("Only under this hostname."),
    dryRun,
  }),
  "token-envoys": z.strictObject({
    token: z.string().regex(/^[0-9a-f]{8,64}$/u, "This is the id of a token, or eight or more digits that begin it."),
    after: hex(32).optional().describe("For the next page."),
  }),
} as const;

type KeyVerb = keyof typeof keyInputs;

export const keyVerbs: { readonly [Name in KeyVerb]: Verb } = {
  "recovery-show": {
    method: "GET",
    path: "/spanner/recovery",
    role: "viewer",
    about: "The public recovery key, and former ones.",
  },
  "recovery-replace": {
    method: "POST",
    path: "/spanner/recovery",
    role: "owner",
    secretInputs: ["consent"],
    about: "Replaces the recovery key.",
  },
  "remove-draft": {
    method: "POST",
    path: "/spanner/bolts/{bolt}/remove/draft",
    role: "owner",
    about: "Drafts a removal for the recovery key to sign.",
  },
  "remove-signed": {
    method: "POST",
    path: "/spanner/removals",
    secretInputs: ["payload", "signature"],
    role: "owner",
    about: "Removes a bolt by a draft that the recovery key has signed.",
  },
  "envoy-admit": {
    method: "POST",
    path: "/envoys/{envoy}/admit",
    role: "enroller",
    about: "Lets a machine of a removed bolt in that its last fleet lacks.",
  },
  "token-envoys": {
    method: "GET",
    path: "/envoys/tokens/{token}/envoys",
    role: "enroller",
    about: "The envoys that came by a token.",
  },
};

type RequestBuilders = {
  readonly [Name in KeyVerb]: (
    input: z.output<(typeof keyInputs)[Name]>,
    tools: { readonly signatures: Verifier },
  ) => Outcome<AdminRequest>;
};

export const keyRequests: RequestBuilders = {
  "recovery-show": () => done({ type: "recovery-show" }),
  "recovery-replace": (input, { signatures }) => {
    const consent = input.consent === null ? null : fromHex(input.consent);
    const signed = inDomain(replacementDomain, replacementBytes(input.genesis, input.by, input));
    if (consent !== null && !signatures.verify(idBytes(input.former), signed, consent))
      return rejected("The consent is not the signature of the former recovery key.");
    return weakRecoveryKey(input.key, signatures) ?? done({ type: "recovery-replace", ...input, consent });
  },
  "remove-draft": ({ recoveryKey: publicKey, ...input }) =>
    done({ type: "remove", ...input, recovery: { publicKey, seed: null } }),
  "remove-signed": (input, { signatures }) => {
    const row = checkRow({ payload: fromHex(input.payload), signature: fromHex(input.signature) }, signatures);
    if (row instanceof Malformed) return rejected(`This is no signed removal: ${row.message}.`);
    return done({ type: "remove-signed", row, dryRun: input.dryRun });
  },
  "envoy-admit": (input) => done({ type: "envoy-admit", ...input }),
  "token-envoys": ({ token, after = "" }) => done({ type: "token-envoys", token, after }),
};

/** The refusal of a key under which no signature may be believed. */
export function weakRecoveryKey(publicKey: BoltId, signatures: Verifier): Outcome<never> | null {
  return signatures.acceptsKey(idBytes(publicKey)) ? null : rejected("The new recovery key is no sound Ed25519 key.");
}

function rejected(message: string): Outcome<never> {
  return refused({ code: "KEY_REJECTED", message, next: "let vigocli make and use the recovery key" });
}
