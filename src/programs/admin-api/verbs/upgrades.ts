/** The verbs that upgrade agents. */
import { z } from "zod";
import { upgradeLimits } from "../../../core/fleet-model/upgrade.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { fromHex } from "../../../core/kernel/hex.ts";
import { envoyIdOf } from "../../../core/kernel/id.ts";
import { refused } from "../../../core/kernel/refusal.ts";
import { parseHostname } from "../../../core/pattern/hostname.ts";
import { decodeSigning } from "../../../core/policy/codec.ts";
import { answer, verb } from "../verb.ts";
import { bolt, dryRun, hex } from "./fields.ts";

const upgradesSchema = answer("upgrades", {
  version: z.string(),
  upgrades: z.array(
    z.object({ envoy: z.string(), state: z.enum(["started", "upgraded", "failed", "skipped"]), why: z.string() }),
  ),
});

export const upgradeVerbs = {
  upgrades: verb({
    route: "GET /spanner/bolts/{bolt}/upgrades",
    role: "operator",
    about: "How the latest upgrades of a bolt's agents went.",
    input: z.strictObject({ bolt }),
    output: upgradesSchema,
    request: ({ bolt }) => ({ type: "upgrades", bolt, order: null }),
  }),
  "envoy-upgrade": verb({
    route: "POST /spanner/bolts/{bolt}/upgrades",
    role: "publisher",
    about: "One agent begins to upgrade itself to the version of its bolt.",
    input: z.strictObject({
      bolt,
      key: hex(32).describe("The key of an envoy that this bolt serves."),
      envoy: z.string().max(253).describe("Its hostname."),
      signing: z
        .string()
        .max(2 * upgradeLimits.signingBytes)
        .regex(/^(?:[0-9a-f]{2})+$/u, "This is what authors have signed, in hex.")
        .optional(),
      dryRun,
    }),
    secretInputs: ["signing"],
    output: upgradesSchema,
    request: (input) => {
      const hostname = parseHostname(input.envoy);
      if (!hostname.ok) return hostname;
      const signing = input.signing === undefined ? undefined : decodeSigning(fromHex(input.signing));
      if (signing instanceof Malformed)
        return refused({ code: "REQUEST_INVALID", message: "The signatures cannot be read.", value: signing.message });
      const order = { envoy: envoyIdOf(fromHex(input.key)), hostname: hostname.value, signing, dryRun: input.dryRun };
      return { type: "upgrades", bolt: input.bolt, order };
    },
  }),
};
