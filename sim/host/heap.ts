/** Recognizes and refuses scenarios that need more memory than this process may use. */
import { getHeapStatistics } from "node:v8";
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { quoted } from "../../src/core/kernel/text.ts";
import { whyUnavailable } from "../releases/bundle.ts";
import { agentCount } from "../scenario/bounds.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { mixesReleases } from "../scenario/releases.ts";
import type { ScenarioFile } from "./files.ts";

const mebibyte = 1_048_576;

/** The least memory that an agent needs. One that is served for long needs ten times as much. */
const agentBytes = 1_500;
/** A run with this many agents gets a thread, so that the process survives if the run exhausts its memory. */
const manyAgents = 50_000;

/** Whether the scenario may run out of memory, judging by its number of agents. */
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
 * Returns the scenarios that fit into memory and whose releases can be built, and refuses the others on stderr. Returns
 * null when none is left, or when a refused file was named itself rather than through its folder.
 */
export function fittingFiles(files: readonly ScenarioFile[], asked: readonly string[]): readonly ScenarioFile[] | null {
  const fitting = files.filter(({ file, scenario }) => {
    const unavailable = mixesReleases(scenario) ? whyUnavailable() : null;
    const refusal =
      unavailable === null ? tooLarge(scenario, `vigosim run ${quoted(file)}`) : { ...unavailable, value: file };
    if (refusal !== null) process.stderr.write(refusalText(refusal));
    return refusal === null;
  });
  const isNamed = files.some((file) => !fitting.includes(file) && asked.includes(file.file));
  return isNamed || (fitting.length === 0 && files.length > 0) ? null : fitting;
}
