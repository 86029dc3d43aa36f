/** The verbs that upgrade agents: inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import { upgradeLimits } from "../../core/fleet-model/upgrade.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { fromHex } from "../../core/kernel/hex.ts";
import { envoyIdOf } from "../../core/kernel/id.ts";
import { done, refused, type Outcome } from "../../core/kernel/refusal.ts";
import { parseHostname } from "../../core/pattern/hostname.ts";
import { decodeSigning } from "../../core/policy/codec.ts";
import type { UpgradeRequest } from "../../core/protocol/upgrades.ts";
import { bolt, dryRun, hex, type Verb } from "./words.ts";

export const upgradeInputs = {
  upgrades: z.strictObject({ bolt }),
  "envoy-upgrade": z.strictObject({
    bolt,
    key: hex(32).describe("Of an envoy that this bolt serves."),
    envoy: z.string().max(253).describe("Its hostname."),
    signing: z
      .string()
      .max(2 * upgradeLimits.signingBytes)
      .regex(/^(?:[0-9a-f]{2})+$/u, "This is what authors have signed, in hex.")
      .optional(),
    dryRun,
  }),
} as const;

type Inputs = typeof upgradeInputs;

const path = "/spanner/bolts/{bolt}/upgrades";

export const upgradeVerbs: Readonly<Record<keyof Inputs, Verb>> = {
  upgrades: { method: "GET", path, role: "operator", about: "How the latest upgrades of a bolt's agents went." },
  "envoy-upgrade": {
    method: "POST",
    path,
    role: "publisher",
    secretInputs: ["signing"],
    about: "One agent begins to upgrade itself to the version of its bolt.",
  },
};

export const upgradeRequests: {
  readonly [Name in keyof Inputs]: (input: z.output<Inputs[Name]>) => Outcome<UpgradeRequest>;
} = {
  upgrades: (input) => done({ type: "upgrades", bolt: input.bolt, order: null }),
  "envoy-upgrade": (input) => {
    const hostname = parseHostname(input.envoy);
    if (!hostname.ok) return hostname;
    const signing = input.signing === undefined ? undefined : decodeSigning(fromHex(input.signing));
    if (signing instanceof Malformed)
      return refused({ code: "REQUEST_INVALID", message: "The signatures cannot be read.", value: signing.message });
    const order = { envoy: envoyIdOf(fromHex(input.key)), hostname: hostname.value, signing, dryRun: input.dryRun };
    return done({ type: "upgrades", bolt: input.bolt, order });
  },
};

export type UpgradesJson = {
  readonly answer: "upgrades";
  readonly version: string;
  readonly upgrades: readonly {
    readonly envoy: string;
    readonly state: "started" | "upgraded" | "failed" | "skipped";
    readonly why: string;
  }[];
};
