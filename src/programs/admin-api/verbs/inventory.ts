/** The verb that lists machines with their crates and facts, a page at a time. Inventories are written from it. */
import { z } from "zod";
import { Refused } from "../../../adapters/os/refused.ts";
import { envoySchema } from "../../../adapters/status/envoy-json.ts";
import { duration } from "../../../adapters/yaml/amounts.ts";
import { invariant } from "../../../core/kernel/assert.ts";
import { toMs } from "../../../core/kernel/time.ts";
import { isEphemeral } from "../../../core/pattern/ephemeral.ts";
import { rangeRefusal } from "../../../core/pattern/number-range.ts";
import { crateName } from "../../../core/policy/validity.ts";
import { firstPageRequest, type EnvoySource } from "../../../core/protocol/envoys.ts";
import type { AskBolt } from "../server-parts.ts";
import { answer, serverVerb, type CoreAnswer } from "../verb.ts";
import { choiceOf, filters, yesNo } from "./envoys.ts";
import { cursor, maybe } from "./fields.ts";

/** Which machines an inventory has. */
export const inventoryChoice = z.strictObject({
  ...filters,
  crate: maybe(z.string().regex(crateName, "This is the name of one crate, such as nginx.")).describe(
    "Only the machines that get this crate.",
  ),
  maxAge: maybe(duration({ min: "1s", max: "30d" })).describe("A bolt whose copy here is older counts as missing."),
  partial: yesNo.default("false").describe("With true, a missing bolt is no reason to refuse."),
});
const pageInput = inventoryChoice.extend({ cursor });

const hostSchema = envoySchema
  .pick({ envoy: true, hostname: true, boltName: true, status: true, reachability: true, facts: true })
  .extend({
    crates: z.array(z.string()).describe("As `config explain` names them."),
    isEphemeral: z.boolean(),
    isUnserved: z.boolean().describe("Its bolt is silent or gone, so this is its last known state."),
  });

export const inventoryVerbs = {
  inventory: serverVerb({
    route: "GET /inventory",
    role: "viewer",
    about:
      "A page of the machines of all bolts with their crates, by this bolt's copies. It may be empty and not the last.",
    input: pageInput,
    output: answer("inventory", {
      hosts: z.array(hostSchema),
      missing: z.array(z.string()).describe("The bolts without a copy that is new enough; empty unless `partial`."),
      away: z.array(z.string()).describe("The silent or former bolts whose last known machines were looked at."),
      next: z.string().nullable().describe("The cursor of the next page; null after the last."),
    }),
    answer: async (input, { ask }, { actor }) => {
      const { envoys, bolts, next } = await pageOf(input, actor.name, ask);
      const missing = missingAmong(bolts, input);
      const given = await ask(actor.name, { type: "config-crates", hostnames: envoys.map(({ hostname }) => hostname) });
      if (given.type === "refused") throw new Refused(given.refusal);
      invariant(given.type === "policy-crates", "a request for crates has another answer");
      const hosts = envoys.flatMap((one, at) => {
        const { envoy, hostname, boltName, status, reachability, facts } = one;
        const crates = given.crates[at] ?? [];
        if (input.crate !== null && !crates.includes(input.crate)) return [];
        const flags = { isEphemeral: isEphemeral(one), isUnserved: one.unserved !== undefined };
        return { envoy, hostname, boltName, status, reachability, ...(facts && { facts }), crates, ...flags };
      });
      const away = new Set(envoys.flatMap(({ unserved, boltName }) => (unserved === undefined ? [] : boltName)));
      return { answer: "inventory" as const, hosts, missing, away: [...away], next };
    },
  }),
};

async function pageOf(input: z.output<typeof pageInput>, user: string, ask: AskBolt): Promise<CoreAnswer<"envoys">> {
  const badRange = rangeRefusal(input.hostname === null ? [] : [input.hostname]);
  if (badRange !== null) throw new Refused(badRange);
  const page = await ask(user, {
    ...firstPageRequest("local"),
    ...choiceOf({ ...input, at: null }),
    cursor: input.cursor,
    omitsDisplaced: true,
  });
  if (page.type === "refused") throw new Refused(page.refusal);
  invariant(page.type === "envoys", "a request for envoys has another answer");
  return page;
}

/** Throws `Refused` if there are any, unless a partial inventory will do (FA-107). */
function missingAmong(bolts: readonly EnvoySource[], { maxAge, partial }: z.output<typeof inventoryChoice>): string[] {
  const isTooOld = ({ ageMs, isFinal }: EnvoySource): boolean =>
    maxAge !== null && isFinal !== true && (ageMs ?? 0) > toMs(maxAge);
  const names = bolts.filter((one) => one.source === "missing" || isTooOld(one)).map(({ name }) => name);
  if (names.length === 0 || partial === "true") return names;
  throw new Refused({
    code: "ANSWERS_MISSING",
    message: `There is no whole inventory, because this server has no ${maxAge === null ? "" : "recent "}list of the machines of ${names.join(", ")}.`,
    next: "ask another bolt, or accept what is known here with --partial (in a URL, partial=true)",
  });
}
