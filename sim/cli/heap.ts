/** Scenarios whose run takes more memory than this process may use (SM-25). */
import { getHeapStatistics } from "node:v8";
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { quoted } from "../../src/core/kernel/text.ts";
import { agentsStartedBy } from "../scenario/bounds.ts";
import type { Scenario } from "../scenario/grammar.ts";
import type { ScenarioFile } from "./files.ts";

const mebibyte = 1_048_576;

/** The least that an agent takes; one that is served for long takes ten times as much. */
const agentBytes = 1_500;
/** From here on a run gets a thread, whose end for want of memory the process survives. */
const manyAgents = 50_000;

/** Whether it may run out of memory, as far as its file tells. */
export function isLarge(scenario: Scenario): boolean {
  const cloned = scenario.steps.filter((step) => "fault" in step && step.fault === "agent-clone").length;
  return agentCount(scenario) * (1 + cloned) >= manyAgents;
}

export function outOfMemory(): Refusal {
  const hereMb = heapLimitMb();
  const message = `A run took more than the ${hereMb} MiB of memory that this process may use.`;
  const next = `use fewer agents, or the same command after NODE_OPTIONS=--max-old-space-size=${2 * hereMb}`;
  return { code: "SCENARIO_LARGE", message, next };
}

function agentCount({ steps }: Scenario): number {
  return steps.reduce((sum, step) => sum + agentsStartedBy(step), 0);
}

function heapLimitMb(): number {
  return Math.floor(getHeapStatistics().heap_size_limit / mebibyte);
}

/** A refusal that names the command with enough memory; null when the scenario fits. */
export function tooLarge(scenario: Scenario, command: string): Refusal | null {
  const { name, heap = 0 } = scenario;
  const needsMb = Math.ceil(Math.max(heap, agentCount(scenario) * agentBytes) / mebibyte);
  const hereMb = heapLimitMb();
  if (needsMb <= hereMb) return null;
  const message = `Left out: it takes at least ${needsMb} MiB of memory, and this process may use ${hereMb} MiB.`;
  const next = `NODE_OPTIONS=--max-old-space-size=${needsMb} ${command}`;
  return { code: "SCENARIO_LARGE", message, value: name, next };
}

/**
 * The scenarios that fit into memory. The others are refused on stderr; null when one of those was named itself and not
 * just its folder, or when none fits.
 */
export function fittingFiles(files: readonly ScenarioFile[], asked: readonly string[]): readonly ScenarioFile[] | null {
  const fitting = files.filter(({ file, scenario }) => {
    const refusal = tooLarge(scenario, `vigosim run ${quoted(file)}`);
    if (refusal !== null) process.stderr.write(refusalText(refusal));
    return refusal === null;
  });
  const isNamed = files.some((file) => !fitting.includes(file) && asked.includes(file.file));
  return isNamed || (fitting.length === 0 && files.length > 0) ? null : fitting;
}
