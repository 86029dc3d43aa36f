/**
 * The work of bolts has a budget. Many bugs harm nothing that an oracle judges, and only add or drop messages, commits or
 * wake-ups. This counts those by kind over some written scenarios, and compares the sums with a table.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { openScenarios, shippedFolder } from "../../../sim/host/files.ts";
import { beginPlay } from "../../../sim/play/play.ts";
import type { Effect } from "../../../src/core/bolt/machine.ts";

const table = join(import.meta.dirname, "work-budget.yaml");
const renewal = "VIGO_RENEW=1 npm test -- work-budget";

/** Other seeds move a sum by less than this, so a change that only shifts the timing passes. */
const toleranceOf = (budget: number): number => 0.05 * budget + 2 * Math.sqrt(budget) + 1;

function kindOf(effect: Effect): string | null {
  if (effect.type === "call") return `call ${effect.request.type}`;
  if (effect.type === "tell" || effect.type === "multicast") return `${effect.type} ${effect.message.type}`;
  if (effect.type === "store") return `commit ${(effect.drafts[0] ?? effect.writes[0])?.type ?? "nothing"}`;
  if (effect.type === "load") return `read ${effect.query.type}`;
  return effect.type === "beacon" || effect.type === "push" ? effect.type : null;
}

function countWork(): Record<string, number> {
  const counts: Record<string, number> = {};
  const count = (kind: string | null) => kind !== null && (counts[kind] = (counts[kind] ?? 0) + 1);
  const { files } = openScenarios(["gallery", "outcomes"].map((name) => join(shippedFolder(), name)));
  for (const { scenario } of files) {
    const options = { seed: scenario.seed, inBytes: false, realCrypto: false, keepRecords: 0, skipsAudit: true };
    const playing = beginPlay(scenario, options);
    const wakesFor = new Map<object, string | undefined>();
    playing.run.checker.add([
      {
        onInput(server, input, effects) {
          if (input.type === "due") count(`wake ${wakesFor.get(server) ?? "first"}`);
          if (input.type === "request" && "agent" in input.request) count(`agent ${input.request.agent.type}`);
          for (const effect of effects) count(kindOf(effect));
          wakesFor.set(server, server.bolt()?.deadline()?.why);
        },
      },
    ]);
    playing.finish();
  }
  return counts;
}

test("no kind of message, commit or wake-up has changed by much", () => {
  const counts = countWork();
  if (process.env["VIGO_RENEW"] === "1")
    writeFileSync(table, `# Written by ${renewal}\n${stringify(counts, { sortMapEntries: true })}`);
  const budgets = parse(readFileSync(table, "utf8")) as Record<string, number>;
  const changes = Object.keys({ ...budgets, ...counts }).flatMap((kind) => {
    const budget = budgets[kind] ?? 0;
    const found = counts[kind] ?? 0;
    return Math.abs(found - budget) > toleranceOf(budget) ? `${kind}: ${budget} -> ${found}` : [];
  });
  expect(changes, `If you meant these changes, run ${renewal}`).toEqual([]);
});
