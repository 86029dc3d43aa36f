/** The verb that says what a change of servers would cost. It adds what only the server knows to the bolt's preview. */
import { z } from "zod";
import { strings } from "../../../adapters/status/json.ts";
import { previewWarnings, warningSubjects } from "../../../adapters/wording/preview-text.ts";
import { Bug } from "../../../core/kernel/assert.ts";
import { allows } from "../../../core/protocol/access.ts";
import { endsMembership, serverChanges, takesBoltOut } from "../../../core/protocol/server-changes.ts";
import { refusedJson } from "../refusal-json.ts";
import { answer, serverVerb } from "../verb.ts";
import { accessVerbs } from "./access.ts";
import { bolt, maybe } from "./fields.ts";

const warningSchema = z
  .object({
    about: z.enum(warningSubjects),
    says: z.string(),
    next: z.string().describe("The remedy."),
    names: strings.describe("The first 1,000 of the hostnames, groups, patterns, tokens or versions that it is about."),
  })
  .meta({ id: "ChangeWarning", description: "One thing that a change of servers costs." });

export const previewVerbs = {
  preview: serverVerb({
    route: "GET /spanner/preview",
    role: "viewer",
    about: "What a change of servers would cost. It changes nothing, and does not say whether the change is allowed.",
    input: z.strictObject({
      change: z
        .enum(serverChanges)
        .default("none")
        .describe(
          "`none`: what is wrong already. `takeover`: a bolt is declared dead. `hand-on`: it leaves to a successor.",
        ),
      bolt: maybe(bolt).describe("The bolt that is drained, declared dead or removed; null: this one."),
      patterns: maybe(z.string().max(40_000)).describe(
        "For `prepare` and `reload`: the patterns that this server is to have, with commas between. `(the rest)` stands for the rest.",
      ),
    }),
    output: answer("preview", { warnings: z.array(warningSchema).describe("Empty if the change costs nothing.") }),
    answer: async (input, { ask, tokens }, { actor }) => {
      const { change } = input;
      const list = takesBoltOut(change) ? await ask(actor.name, { type: "token-list" }) : null;
      const patterns = input.patterns?.split(",").filter((pattern) => pattern !== "") ?? null;
      const listed = list?.type === "token-list" ? list.tokens : [];
      const found = await ask(actor.name, { type: "preview", change, bolt: input.bolt, patterns, listed });
      if (found.type === "refused") return refusedJson(found.refusal);
      if (found.type !== "preview") throw new Bug("a preview got another answer");
      const { preview } = found;
      const namesAccess =
        endsMembership(change) && preview.isThisServer && allows(actor.role, accessVerbs["auth-token-list"].role);
      // The admin token was made by nobody, and every server has its own.
      const ending = namesAccess ? tokens.list().filter((one) => one.state === "active" && one.createdMs !== null) : [];
      return { answer: "preview" as const, warnings: previewWarnings(preview, ending) };
    },
  }),
};
