/** Removes events from a generated scenario as long as it still fails in the same way. */
import type { Violation } from "../check/violation.ts";
import type { GeneratedScenario } from "./generated-scenario.ts";

/** Shrinking ends after so many attempts, or earlier when no single group can be removed. */
const triesMax = 400;

/** The smallest scenario found that still `fails`. Removes whole groups of events, then unused servers. */
export async function shrink(
  generated: GeneratedScenario,
  fails: (smaller: GeneratedScenario) => Promise<boolean>,
): Promise<GeneratedScenario> {
  let kept = generated;
  let tries = 0;
  const keepIfFailing = async (smaller: GeneratedScenario): Promise<boolean> => {
    if (++tries > triesMax || !(await fails(smaller))) return false;
    kept = smaller;
    return true;
  };
  // Tries to drop `size` groups in a row at each position, then halves the size, until no single group can go.
  for (let size = Math.ceil(generated.eventGroups.length / 2); ; size = Math.ceil(size / 2)) {
    const before = kept.eventGroups.length;
    for (let at = 0; at < kept.eventGroups.length;) {
      if (!(await keepIfFailing({ ...kept, eventGroups: kept.eventGroups.toSpliced(at, size) }))) at += size;
    }
    if (size <= 1 && kept.eventGroups.length === before) break;
  }
  while (kept.servers > serversNamed(kept) && (await keepIfFailing(withoutLast(kept))));
  return kept;
}

function withoutLast(generated: GeneratedScenario): GeneratedScenario {
  const servers = generated.servers - 1;
  return { ...generated, servers, members: Math.min(generated.members, servers) };
}

function serversNamed({ eventGroups: groups, setup }: GeneratedScenario): number {
  const named = JSON.stringify([groups, setup]).matchAll(/\bb(\d+)\b/gu);
  return Math.max(1, ...Array.from(named, ([, number]) => Number(number)));
}

/**
 * A key that failures of one cause share: the oracle and its sentence without names and numbers. Null without a
 * failure.
 */
export function failureKeyOf([first]: readonly Pick<Violation, "oracle" | "text">[]): string | null {
  if (first === undefined) return null;
  const sentence = first.text
    .replaceAll(/\b[\w-]+(?:\.[\w-]+)+\b/gu, "HOST")
    .replaceAll(/\b(?=[a-f]*\d)[0-9a-f]{8,}\b/gu, "KEY")
    .replaceAll(/\bb\d+\b(?:, b\d+)*/gu, "BOLT")
    .replaceAll(/\d+/gu, "N");
  return `${first.oracle} ${sentence}`;
}
