/** `envoys upgrade` finds the agents that are older than their bolts, has them upgraded, and reports the results. */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { hindranceTexts, whyNotUpgradable } from "../../../core/fleet-model/upgrade.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import {
  attachMutation,
  dryRunFields,
  dryRunLine,
  dryRunNote,
  showReport,
  unanswered,
  withExample,
  type DryRunFields,
  type MutationOptions,
} from "../actions.ts";
import type { UpgradeSigning } from "../authors/upgrade.ts";
import type { CliHost } from "../host.ts";
import { badUsage, type Answer, type Session } from "../session.ts";
import { askUpgrades, Rollout, type Pace, type UpgradeRow } from "./upgrade-rollout.ts";
import { askAllEnvoys } from "./envoy-filter.ts";
import { repeated } from "../../../adapters/input/command-line.ts";

export interface Outputs {
  readonly "envoys upgrade": UpgradeOutput;
}

interface Options extends MutationOptions, UpgradeSigning {
  readonly rate: string;
  readonly maxFailures: string;
}

interface UpgradeOutput extends DryRunFields {
  readonly envoys: readonly UpgradeRow[];
  readonly counts: Readonly<Record<UpgradeRow["state"], number>>;
  /** Bolts that did not answer. */
  readonly missing: readonly string[];
}

const columns: readonly Column<UpgradeRow>[] = [
  { name: "HOSTNAME", of: ({ hostname }) => hostname },
  { name: "BOLT", of: ({ boltName }) => boltName },
  { name: "FROM", of: ({ from }) => from ?? "?" },
  { name: "TO", wide: true, of: ({ to }) => to ?? "?" },
  { name: "RESULT", of: ({ state }) => state, tone: ({ state }) => (state === "failed" ? "bad" : undefined) },
  { name: "WHY", of: ({ why }) => (why === "" ? "-" : why) },
];

export function addEnvoysUpgrade(group: Command, host: CliHost): void {
  const command = group
    .command("upgrade")
    .description("Bring agents to the version of their bolts. Where the new one fails, the old one goes on.")
    .requiredOption("--pattern <pattern>", "the envoys whose hostname matches")
    .option("--rate <rate>", "upgrades to start: 5 or 5/s each second, 5/min each minute", "1/s")
    .option("--max-failures <count>", "start no more once so many have failed", "3")
    .option("--checksums <file>", "with authors: the SHA256SUMS of the release, which they sign")
    .option("--key <file>", "with authors: an SSH key to sign with, may be repeated", repeated);
  withExample(
    command,
    "vigocli envoys upgrade --pattern '*.east.example.com' --dry-run",
    "vigocli envoys upgrade --pattern '*.east.example.com' --rate 10/min --yes",
  );
  attachMutation<Options>(command, host, upgradeAll);
}

async function upgradeAll(session: Session, options: Options): Promise<void> {
  const { dryRun } = options;
  const pace = paceOf(options);
  const { rows, missing } = await plan(session, options.pattern);
  const pending = rows.filter(({ state }) => state === "pending");
  const versions = [...new Set(pending.map(({ to }) => to))].join(" or ");
  const what = pending.length === 0 ? "no agent" : `${countText(pending.length, "agent")} to ${versions}`;
  let refusal: Refusal | null = null;
  if (pending.length > 0 && (!dryRun || options.checksums !== undefined)) {
    // With authors on, an upgrade has to be signed. The keys are checked before the question, and used only after it.
    const sign = await (await import("../authors/upgrade.ts")).prepareSigning(session, options);
    await session.confirm(`Upgrade ${what}?`, dryRun, "This replaces a program on each machine");
    if (!dryRun) refusal = await new Rollout(session, sign?.()).run(pending, pace);
  }
  const counts = { upgraded: 0, failed: 0, skipped: 0, started: 0, pending: 0, current: 0 };
  for (const { state } of rows) counts[state]++;
  const sum = Object.entries(counts).flatMap(([state, count]) => (count === 0 ? [] : `${count} ${state}`));
  const fields = dryRunFields(dryRun, `upgrade ${what}`);
  showReport(session, {
    rows,
    columns,
    heading: dryRunLine(fields),
    footing: [["agents", sum.join(", ")]],
    nameOf: ({ hostname }) => hostname,
    json: (envoys): UpgradeOutput => ({ envoys, counts, missing, ...fields }),
  });
  if (dryRun) session.note(dryRunNote(`upgrade ${what}`));
  else refusal ??= shortfallOf(counts);
  if (refusal !== null) throw new Refused(refusal);
  if (missing.length > 0) throw unanswered(missing);
}

/** The refusal to end with if some agents failed or were not upgraded; null when all are up to date. */
function shortfallOf({ failed, pending, skipped, started }: UpgradeOutput["counts"]): Refusal | null {
  const next = "fix the causes in the WHY column, then repeat the command to upgrade the remaining agents";
  if (failed > 0) {
    const stop = pending === 0 ? "" : `, and the command stopped with ${pending} not started`;
    return { code: "UPGRADE_FAILED", message: `${countText(failed, "upgrade")} failed${stop}.`, next };
  }
  const left = pending + skipped + started;
  return left === 0
    ? null
    : { code: "UPGRADE_INCOMPLETE", message: `The upgrade is incomplete for ${countText(left, "agent")}.`, next };
}

function paceOf({ rate, maxFailures }: Options): Pace {
  const [, count, unit] = /^([1-9]\d{0,3})(?:\/(s|m|min))?$/u.exec(rate) ?? [];
  if (count === undefined) throw badUsage("The rate must be 1 to 9999 per second or minute.", rate, "--rate 10/min");
  if (!/^[1-9]\d{0,6}$/u.test(maxFailures))
    throw badUsage("--max-failures must be a whole number above 0.", maxFailures, "--max-failures 3");
  return { everyMs: ((unit ?? "s") === "s" ? 1_000 : 60_000) / Number(count), maxFailures: Number(maxFailures) };
}

/** A row for each matching envoy, saying whether it is to be upgraded. Each bolt is asked once for its version. */
async function plan(session: Session, pattern: string): Promise<{ rows: UpgradeRow[]; missing: readonly string[] }> {
  const { envoys, missing } = await askAllEnvoys(session, { hostname: pattern, source: "fanout" });
  const rows: UpgradeRow[] = [];
  const bolts = new Map<string, Answer<"upgrades"> | Refusal>();
  for (const envoy of envoys) {
    const bolt = bolts.get(envoy.bolt) ?? (await askUpgrades(session, envoy.bolt));
    if ("code" in bolt && bolt.code === "FORBIDDEN") throw new Refused(bolt);
    bolts.set(envoy.bolt, bolt);
    rows.push(rowOf(envoy, bolt));
  }
  if (rows.length > 0 || missing.length > 0) return { rows, missing };
  const message = "No envoy matches this pattern.";
  throw new Refused({ code: "ENVOY_UNKNOWN", message, value: pattern, next: "vigocli envoys list" });
}

function rowOf(listed: EnvoyJson, owner: Answer<"upgrades"> | Refusal): UpgradeRow {
  const { envoy, hostname, bolt, boltName, agent, reachability } = listed;
  const row = { envoy, hostname, bolt, boltName, from: agent?.version ?? null };
  if ("code" in owner) return { ...row, to: null, state: "skipped", why: owner.message };
  const to = owner.version;
  if (row.from === to) return { ...row, to, state: "current", why: "" };
  if (isHeld(listed)) return { ...row, to, state: "skipped", why: "it is held, and an upgrade needs a run" };
  // `why` is the reason to skip the envoy, or null. It is also null if nothing is known about the agent: the bolt then
  // decides when it gets the order.
  const hindered = agent?.hindrance === undefined ? null : hindranceTexts[agent.hindrance];
  const why = reachability === "offline" ? "it is offline" : agent && (whyNotUpgradable(row.from, to) ?? hindered);
  return { ...row, to, state: why === null ? "pending" : "skipped", why: why ?? "" };
}

function isHeld({ pauses = [] }: EnvoyJson): boolean {
  return pauses.some(({ kind, state }) => kind !== "freeze" && state !== "agent-too-old");
}
