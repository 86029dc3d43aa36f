/** Makes a generated scenario smaller and plainer as long as it still fails in the same way. */
import type { Violation } from "../check/violation.ts";
import type { GeneratedScenario } from "./generated-scenario.ts";

/** Shrinking ends after so many attempts, or earlier when nothing more can be removed. */
const triesMax = 400;

/**
 * The smallest scenario found that still `fails`. Removes whole groups of events, then settings, single events and
 * unused servers. The repairs that follow the faults go only with their group, so that the scenario stays fair.
 */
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
  // Tries to drop `size` items in a row at each position, then halves the size, until no single item can go.
  const thinOut = async (list: "eventGroups" | "settings" | "runSettings"): Promise<void> => {
    for (let size = Math.ceil(kept[list].length / 2); ; size = Math.ceil(size / 2)) {
      const before = kept[list].length;
      for (let at = 0; at < kept[list].length;) {
        if (!(await keepIfFailing({ ...kept, [list]: kept[list].toSpliced(at, size) }))) at += size;
      }
      if (size <= 1 && kept[list].length === before) return;
    }
  };
  for (const list of ["eventGroups", "runSettings", "settings", "eventGroups"] as const) await thinOut(list);
  for (const timed of kept.eventGroups.filter(({ length }) => length > 1).flat()) {
    if (timed.atMs >= kept.faultsMs[1]) continue;
    await keepIfFailing({
      ...kept,
      eventGroups: kept.eventGroups.map((group) => group.filter((one) => one !== timed)),
    });
  }
  while (kept.servers > serversNamed(kept) && (await keepIfFailing(withoutLast(kept))));
  return kept;
}

function withoutLast(generated: GeneratedScenario): GeneratedScenario {
  const servers = generated.servers - 1;
  return { ...generated, servers, members: Math.min(generated.members, servers) };
}

function serversNamed({ eventGroups, shaping }: GeneratedScenario): number {
  const named = JSON.stringify([eventGroups, shaping]).matchAll(/\bb(\d+)\b/gu);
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
