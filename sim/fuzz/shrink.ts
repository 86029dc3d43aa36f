/** Makes a generated scenario smaller and plainer as long as it still fails in the same way. */
import type { Violation } from "../invariants/violation.ts";
import type { GeneratedScenario } from "./generated-scenario.ts";

/** Shrinking ends after so many attempts, or earlier when nothing more can be removed. */
const triesMax = 400;

/** Yields smaller scenarios, and is told of each whether it fails. */
type Attempts<Result> = Generator<GeneratedScenario, Result, boolean>;

/** The smallest scenario found that still `fails`. */
export async function shrink(
  generated: GeneratedScenario,
  fails: (smaller: GeneratedScenario) => Promise<boolean>,
): Promise<GeneratedScenario> {
  const attempts = shrinking(generated);
  let attempt = attempts.next();
  while (attempt.done !== true) attempt = attempts.next(await fails(attempt.value));
  return attempt.value;
}

/**
 * Removes whole groups of events, then settings, single events and unused servers, and returns the last scenario that
 * failed. The repairs that follow the faults go only with their group, so that the scenario stays fair.
 */
export function* shrinking(generated: GeneratedScenario): Attempts<GeneratedScenario> {
  let kept = generated;
  let tries = 0;
  function* keepIfFailing(smaller: GeneratedScenario): Attempts<boolean> {
    if (++tries > triesMax || !(yield smaller)) return false;
    kept = smaller;
    return true;
  }
  // Tries to drop `size` items in a row at each position, then halves the size, until no single item can go.
  function* thinOut(list: "eventGroups" | "settings" | "runSettings"): Attempts<void> {
    for (let size = Math.ceil(kept[list].length / 2); ; size = Math.ceil(size / 2)) {
      const before = kept[list].length;
      for (let at = 0; at < kept[list].length;) {
        if (!(yield* keepIfFailing({ ...kept, [list]: kept[list].toSpliced(at, size) }))) at += size;
      }
      if (size <= 1 && kept[list].length === before) return;
    }
  }
  const { lastingFault, ...healed } = generated;
  if (lastingFault !== undefined && !(yield* keepIfFailing(healed))) {
    for (const timed of lastingFault)
      yield* keepIfFailing({ ...kept, lastingFault: (kept.lastingFault ?? []).filter((one) => one !== timed) });
  }
  for (const list of ["eventGroups", "runSettings", "settings", "eventGroups"] as const) yield* thinOut(list);
  for (const timed of kept.eventGroups.filter(({ length }) => length > 1).flat()) {
    if (timed.atMs >= kept.faultsMs[1]) continue;
    yield* keepIfFailing({
      ...kept,
      eventGroups: kept.eventGroups.map((group) => group.filter((one) => one !== timed)),
    });
  }
  while (kept.servers > serversNamed(kept) && (yield* keepIfFailing(withoutLast(kept))));
  return kept;
}

function withoutLast(generated: GeneratedScenario): GeneratedScenario {
  const servers = generated.servers - 1;
  return { ...generated, servers, members: Math.min(generated.members, servers) };
}

function serversNamed({ eventGroups, lastingFault, shaping }: GeneratedScenario): number {
  const named = JSON.stringify([eventGroups, lastingFault, shaping]).matchAll(/\bb(\d+)\b/gu);
  return Math.max(1, ...Array.from(named, ([, number]) => Number(number)));
}

/**
 * A key that failures of one cause share: the oracle and its sentence without names and numbers. Null without a
 * failure.
 */
export function failureKeyOf([first]: readonly Pick<Violation, "oracle" | "text">[]): string | null {
  if (first === undefined) return null;
  const sentence = first.text
    .replace(/; .*/su, "")
    .replaceAll(/\b[\w-]+(?:\.[\w-]+)+\b/gu, "HOST")
    .replaceAll(/\b(?=[a-f]*\d)[0-9a-f]{8,}\b/gu, "KEY")
    .replaceAll(/\bb\d+\b(?:, b\d+)*/gu, "BOLT")
    .replaceAll(/\d+/gu, "N");
  return `${first.oracle} ${sentence}`;
}
