/** The verbs of the recovery key, which can remove any bolt, such as a stolen one. */
import { z } from "zod";
import { strings } from "../../../adapters/status/json.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { inDomain } from "../../../core/kernel/digest.ts";
import { fromHex } from "../../../core/kernel/hex.ts";
import { idBytes, type BoltId } from "../../../core/kernel/id.ts";
import { refused, type Outcome } from "../../../core/kernel/refusal.ts";
import { replacementBytes, replacementDomain } from "../../../core/roster/row-codec.ts";
import { rowLimits } from "../../../core/roster/row.ts";
import { checkRow } from "../../../core/wire/rows.ts";
import type { Verifier } from "../../../core/wire/signatures.ts";
import { answer, verb } from "../verb.ts";
import { bolt, cut, dryRun, hex, key, noInput, rowId, writtenRow, unconfirmed } from "./fields.ts";

const cutPreviewSchema = z.object({
  bolts: z
    .array(
      z.object({
        bolt: z.string(),
        name: z.string(),
        isThisServer: z.boolean(),
        keptBy: z.string().nullable().describe("The earliest cut that keeps its admission."),
      }),
    )
    .readonly()
    .describe("The other bolts that lose their admission."),
  membersLeft: z.number(),
  statements: z
    .array(z.object({ row: z.string(), signedMs: z.number(), says: z.string() }))
    .readonly()
    .describe("The oldest 100 of the rows that lose their effect."),
  statementCount: z.number(),
});

export const removedSchema = answer("removed", {
  target: z.string(),
  by: z.string().nullable(),
  cut: strings,
  notAsked: strings,
  waiting: z
    .number()
    .nullable()
    .describe("The machines that it leaves without a bolt; null if no list of them is held."),
  preview: cutPreviewSchema.exactOptional().describe("What the given cut undoes; only in a dry run."),
  ...writtenRow,
  unconfirmed,
});

const formerKeySchema = z.object({
  key: z.string(),
  by: z.string(),
  byName: z.string(),
  replacedMs: z.number(),
  undoCut: z.string().nullable().describe("The cut with which this key can still remove `by`; null if it is void."),
});

export const recoveryVerbs = {
  "recovery-show": verb({
    route: "GET /spanner/recovery",
    role: "viewer",
    about: "The public recovery key, and former ones.",
    input: noInput,
    output: answer("recovery", {
      genesis: z.string(),
      key: z.string().describe("The public half."),
      cut: strings.describe("The last rows that the key has signed."),
      oldest: z.object({ bolt: z.string(), name: z.string() }).nullable().describe("The bolt that may replace it."),
      former: z.array(formerKeySchema),
    }),
    request: () => ({ type: "recovery-show" }),
  }),
  "recovery-replace": verb({
    route: "POST /spanner/recovery",
    role: "owner",
    givesLastingAccess: true,
    about: "Replaces the recovery key.",
    input: z.strictObject({
      genesis: rowId,
      by: key.describe("The oldest bolt."),
      former: key.describe("The public half of the recovery key."),
      key: key.describe("The public half of the new one."),
      cut: z.array(rowId).max(rowLimits.cutHeads).describe("`cut` of GET /spanner/recovery."),
      consent: hex(64).nullable().describe("The signature of the former key; null when that is lost."),
      dryRun,
    }),
    secretInputs: ["consent"],
    output: answer("recovery-replaced", { key: z.string(), ...writtenRow, unconfirmed }),
    request: (input, { signatures }) => {
      const consent = input.consent === null ? null : fromHex(input.consent);
      const signed = inDomain(replacementDomain, replacementBytes(input.genesis, input.by, input));
      if (consent !== null && !signatures.verify(idBytes(input.former), signed, consent))
        return rejected("The consent is not the signature of the former recovery key.");
      return weakRecoveryKey(input.key, signatures) ?? { type: "recovery-replace", ...input, consent };
    },
  }),
  "remove-draft": verb({
    route: "POST /spanner/bolts/{bolt}/remove/draft",
    role: "owner",
    about: "Drafts a removal for the recovery key to sign; a dry run is answered like that of a removal.",
    input: z.strictObject({ bolt, cut, recoveryKey: key.describe("Its public half."), dryRun }),
    output: z.union([answer("removal-draft", { payload: z.string(), notAsked: strings }), removedSchema]),
    request: ({ recoveryKey, ...input }) => ({
      type: "remove",
      ...input,
      recovery: { publicKey: recoveryKey, seed: null },
    }),
  }),
  "remove-signed": verb({
    route: "POST /spanner/removals",
    role: "owner",
    about: "Removes a bolt by a draft that the recovery key has signed.",
    input: z.strictObject({
      payload: z
        .string()
        .max(2 * rowLimits.rowBytes)
        .regex(/^(?:[0-9a-f]{2})+$/u, "This is a draft, in hex."),
      signature: hex(64),
      dryRun,
    }),
    secretInputs: ["payload", "signature"],
    output: removedSchema,
    request: ({ payload, signature, dryRun }, { signatures }) => {
      const row = checkRow({ payload: fromHex(payload), signature: fromHex(signature) }, signatures);
      if (row instanceof Malformed) return rejected(`This is no signed removal: ${row.message}.`);
      return { type: "remove-signed", row, dryRun };
    },
  }),
};

/** Refuses a key whose signatures would prove nothing; null for a sound key. */
export function weakRecoveryKey(publicKey: BoltId, signatures: Verifier): Outcome<never> | null {
  return signatures.acceptsKey(idBytes(publicKey)) ? null : rejected("The new recovery key is no sound Ed25519 key.");
}

function rejected(message: string): Outcome<never> {
  return refused({ code: "KEY_REJECTED", message, next: "let vigocli make and use the recovery key" });
}
