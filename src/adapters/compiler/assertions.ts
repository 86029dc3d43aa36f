/**
 * Decides the assertions of a crate at the publish, as far as the variables allow. An assertion that the variables of a
 * line (an entry of envoys.vgo) make false stops the publish. One that depends on facts is published, and stops the run
 * on a machine where it is false. One that holds on all lines is dropped.
 *
 * By now an assertion is a command whose condition is the opposite of its test (core/policy/assertion.ts). So it has
 * been checked and given its variables like any other condition.
 */
import { isWantedWith } from "../../core/policy/conditions/selection.ts";
import { assertionOf } from "../../core/policy/assertion.ts";
import { linesGetting } from "../../core/policy/expansion.ts";
import { fillText, unescapeBraces } from "../../core/policy/fill.ts";
import type { Crate } from "../../core/policy/policy.ts";
import type { Problem } from "../yaml/problem.ts";
import { problemsMax, type LoadedCrate } from "./check.ts";
import type { PlacedLine } from "./layers.ts";

/** The crate without the assertions that hold on all its lines. The broken ones are added to `problems`. */
export function withAssertionsDecided(loaded: LoadedCrate, all: readonly PlacedLine[], problems: Problem[]): Crate {
  const { crate, problemAt } = loaded;
  if (crate.resources.every((one) => assertionOf(one) === undefined)) return crate;
  const lines = all.flatMap((one) => (one.line.crates.includes(crate.name) ? { ...one, match: one.line.match } : []));
  const linesAt = linesGetting(crate, lines);
  const areKept = crate.resources.map((resource, at) => {
    const text = assertionOf(resource);
    if (text === undefined) return true;
    let dependsOnFacts = false;
    for (const placed of linesAt(at)) {
      const values = new Map([...crate.variables, ...placed.line.variables]);
      const fails = isWantedWith(resource, values);
      dependsOnFacts ||= fails === undefined;
      if (fails !== true || problems.length >= problemsMax) continue;
      const { file, line } = placed.problemAt([placed.at], { message: "" });
      const own = unescapeBraces(fillText(text, (name) => values.get(name)));
      const message = `This does not hold for ${placed.match} at ${file}:${line}: ${own}`;
      problems.push(problemAt(["resources", at, "when"], { message }));
    }
    return dependsOnFacts;
  });
  return withOnlyKept(crate, areKept);
}

/** The crate with only the resources that are kept. The places in its expansion are renumbered to match. */
function withOnlyKept(crate: Crate, areKept: readonly boolean[]): Crate {
  const resources = crate.resources.filter((_, at) => areKept[at]);
  if (crate.expansion === undefined) return { ...crate, resources };
  const places = [0];
  for (const isKept of areKept) places.push((places.at(-1) ?? 0) + Number(isKept));
  const moved = (at: number): number => places[at] ?? 0;
  const selections = crate.expansion.selections.flatMap(({ matches, edits: all }) => {
    const edits = all
      .map(({ at, removes, adds }) => ({
        at: moved(at),
        removes: moved(at + removes) - moved(at),
        adds: adds.filter((one) => areKept[one]).map(moved),
      }))
      .filter(({ removes, adds }) => removes + adds.length > 0);
    return edits.length === 0 ? [] : { matches, edits };
  });
  return { ...crate, resources, expansion: { ...crate.expansion, usual: moved(crate.expansion.usual), selections } };
}
