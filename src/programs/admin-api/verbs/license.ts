/** The verbs about the license of this server. */
import { z } from "zod";
import type { Json } from "../../../adapters/status/json.ts";
import { licenseUseSchema } from "../../../adapters/status/status-json.ts";
import { wallMs } from "../../../adapters/os/clock.ts";
import { invariant } from "../../../core/kernel/assert.ts";
import { futureKinds } from "../../../core/protocol/future.ts";
import { refusedJson } from "../refusal-json.ts";
import { answer, serverVerb, verb } from "../verb.ts";
import { noInput } from "./fields.ts";

const shareSchema = z.object({
  bolt: z.string(),
  name: z.string(),
  envoys: z.number().describe("As that bolt counts them."),
  ageMs: z.number().nullable().describe("The age of that count; null if the bolt was never heard."),
  limit: z.number().describe("The limit of its own license; no more than that is counted for it."),
  weighed: z.number(),
  why: z.string().describe("One sentence."),
});

const licenseSchema = z
  .object({
    mode: z.enum(["local", "aggregate"]),
    id: z.string().nullable().describe("Null: the built-in free tier."),
    ...licenseUseSchema.shape,
    expected: z.number().describe("Further seats, of envoys that have just enrolled, are moving or lost their bolt."),
    bolts: z.array(shareSchema),
    nowMs: z.number().describe("The time that the license was judged by."),
    clockMs: z.number().describe("What the clock of this bolt shows."),
  })
  .meta({ id: "License" });
export type LicenseJson = Json<typeof licenseSchema>;

export const licenseVerbs = {
  licence: verb({
    route: "GET /license",
    role: "viewer",
    about: "What counts against the license of this bolt, by bolt.",
    input: noInput,
    output: answer("licence", { licence: licenseSchema, limits: z.record(z.string(), z.number()).exactOptional() }),
    request: () => ({ type: "licence" }),
  }),
  "made-in-future": serverVerb({
    route: "GET /clock/future",
    role: "owner",
    about: "The tokens, invites, freezes and holds that this server has made at a later time than its clock shows.",
    input: noInput,
    output: answer("made-in-future", {
      made: z.array(z.object({ kind: z.enum(futureKinds), id: z.string(), name: z.string() })),
    }),
    answer: async (_input, { ask, tokens }, { actor }) => {
      const clockMs = wallMs();
      const found = await ask(actor.name, { type: "made-in-future", clockMs });
      if (found.type === "refused") return refusedJson(found.refusal);
      invariant(found.type === "made-in-future", "a question about the future got another answer");
      return { answer: "made-in-future" as const, made: [...tokens.madeInFuture(clockMs), ...found.made] };
    },
  }),
  "license-fingerprint": serverVerb({
    route: "GET /license/fingerprint",
    role: "viewer",
    about: "The fingerprint of this machine, which its licenses are bound to.",
    input: noInput,
    output: answer("license-fingerprint", { fingerprint: z.string() }),
    answer: (_input, { web }) => {
      const fingerprint = web.fingerprint();
      if (fingerprint !== null) return { answer: "license-fingerprint", fingerprint };
      const message = "The machine has no machine id, which its fingerprint needs.";
      return refusedJson({ code: "FINGERPRINT_INCOMPLETE", message, next: "vigocli license fingerprint" });
    },
  }),
};
