/** The verbs for authors, who sign policies on their own machines and send them here with their files, as hex. */
import { z } from "zod";
import { parsePin, pinInvalid } from "../../../core/authors/release.ts";
import { dryRunLimits } from "../../../core/fleet-model/dry-run.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { sha256Hex } from "../../../core/kernel/digest.ts";
import { done, refused } from "../../../core/kernel/refusal.ts";
import { decodeSigning } from "../../../core/policy/codec.ts";
import { policyInvalid } from "../../../core/rooms/policy/policy/refusals.ts";
import { refusedJson } from "../refusal-json.ts";
import { answer, serverVerb, verb } from "../verb.ts";
import { bytesOfHex } from "../words.ts";
import { dryRun, noInput } from "./fields.ts";
import {
  after,
  bodyBytes,
  gitInputs,
  hasAuthors,
  overlapRefusal,
  despite,
  leaveBehind,
  message,
  on,
  publishedSchema,
  push,
  remotePublishOff,
  staging,
  targetOf,
} from "./policy.ts";
import { joinComment } from "../../../core/protocol/version-comment.ts";

const authorsSchema = answer("authors", { isOn: z.boolean(), signing: z.string().nullable() });

const policy = z.string().describe("The encoded policy with its signatures, as hex.");

export const authorVerbs = {
  authors: verb({
    route: "GET /authors",
    role: "viewer",
    about: "The lists of authors and the live release.",
    input: noInput,
    output: authorsSchema,
    request: () => ({ type: "authors" }),
  }),
  "authors-init": verb({
    route: "POST /authors/init",
    role: "owner",
    about: "Turns authors on.",
    input: z.strictObject({ policy, message, dryRun, after }),
    secretInputs: ["policy"],
    bodyBytes,
    output: publishedSchema,
    request: ({ policy, message: comment, ...rest }) => ({
      type: "config-publish",
      policy: bytesOfHex(policy),
      comment,
      sent: "first",
      ...rest,
    }),
  }),
  "authors-reset": verb({
    route: "POST /authors/reset",
    role: "owner",
    about: "Makes this bolt follow another list of authors.",
    input: z.strictObject({ pin: z.string().max(100).describe("As vigocli authors shows it."), dryRun }),
    output: authorsSchema,
    request: (input) => {
      const pin = parsePin(input.pin);
      return pin === null ? refused(pinInvalid(input.pin)) : { type: "authors-reset", pin, dryRun: input.dryRun };
    },
  }),
  "config-upload": serverVerb({
    route: "POST /config/files",
    role: "publisher",
    about: "Stores a file for a policy that will be sent.",
    input: z.strictObject({
      bytes: z.string().describe("The file, as hex."),
      isBase64: z.boolean().optional().describe("It is base64 instead, which is a third shorter."),
    }),
    secretInputs: ["bytes"],
    journal: "first",
    bodyBytes,
    output: answer("uploaded", { digest: z.string() }),
    answer: async (input, parts) => {
      if (parts.allowsRemotePublish?.() !== true && !(await hasAuthors(parts))) return refusedJson(remotePublishOff);
      const bytes = Buffer.from(input.bytes, input.isBase64 === true ? "base64" : "hex");
      // Callers cannot ask for a dry run; the server makes one for the journal entry.
      const stored = "dryRun" in input ? done(sha256Hex(bytes)) : await parts.policyFiles.upload(bytes);
      return stored.ok ? { answer: "uploaded" as const, digest: stored.value } : refusedJson(stored.refusal);
    },
  }),
  "config-release": verb({
    route: "POST /config/release",
    role: "publisher",
    about: "Publishes or proposes a signed policy.",
    input: z.strictObject({
      policy,
      message,
      dryRun,
      leaveBehind,
      on,
      after,
      despite,
      staging,
      ...gitInputs,
      aborts: z.int().positive().optional().describe("For the audit log: the version whose rollout it aborts."),
      onSigning: z
        .string()
        .max(2 * dryRunLimits.signingBytes)
        .optional()
        .describe("What authors have signed for `on`, as hex."),
      isProposal: z.boolean().default(false).describe("It may lack signatures, and then waits for them."),
      stacks: z
        .enum(["checked", "forced"])
        .optional()
        .describe("It comes from a folder; forced: as `force` of a publish."),
      pastHalt: z
        .boolean()
        .optional()
        .describe(
          "Without `stacks`: although it has the changes of a halted version, or takes machines back after a restore.",
        ),
      rollback: z
        .strictObject({ to: z.int().positive().describe("The number of the version that it repeats."), push })
        .optional()
        .describe("It is a rollback."),
    }),
    secretInputs: ["policy", "onSigning"],
    bodyBytes,
    output: publishedSchema,
    request: async (
      { policy, message: text, commit, on: machine, onSigning: signed, isProposal, aborts: _, ...rest },
      tools,
    ) => {
      const overlap = rest.stacks === undefined ? null : overlapRefusal(tools);
      if (overlap !== null) return refused(overlap);
      const target = await targetOf(machine, rest.dryRun, tools);
      if (!target.ok) return target;
      const onSigning = signed === undefined ? undefined : decodeSigning(bytesOfHex(signed));
      if (onSigning instanceof Malformed) return refused(policyInvalid("the signatures of the dry run cannot be read"));
      const comment = joinComment(text, commit);
      const sent = isProposal ? "proposal" : "release";
      return { type: "config-publish", policy: bytesOfHex(policy), comment, sent, onSigning, ...rest, ...target.value };
    },
  }),
};
