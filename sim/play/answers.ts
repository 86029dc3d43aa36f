/**
 * The step `compare-answers`: asks every member for all envoys at one vector of fleet versions, both from its own
 * copies and by fan-out. Complete answers have to be equal byte for byte (I13).
 */
import type { AdminAnswer } from "../../src/core/protocol/admin.ts";
import { firstPageRequest, type ReadSource } from "../../src/core/protocol/envoys.ts";
import type { SimProcess } from "../world/process.ts";
import { codeOf, type ScenarioRun, type OperatorAnswer } from "./scenario-run.ts";
import { membersAmong } from "../invariants/facts.ts";

type Envoys = Extract<AdminAnswer, { type: "envoys" }>;

interface Given {
  readonly process: SimProcess;
  /** The release that gave the answer. The server may be upgraded before the last answer comes. */
  readonly build: SimProcess["build"];
  readonly answer: Envoys;
  /** The digest of the roster when it answered. */
  readonly digest: string | null | undefined;
}

/**
 * The result is `equal` when two or more complete answers agree, `alone` when there are fewer, and `differ` when they
 * disagree, which is a violation too.
 */
export function compareAnswers(
  run: ScenarioRun,
  on: SimProcess,
  source: ReadSource,
  onResult: (word: string) => void,
): void {
  run.ask(on, firstPageRequest(source), (answer) => {
    if (answer.type !== "envoys") return onResult(codeOf(answer));
    const { vector } = answer;
    const members = membersAmong(run.world.processes);
    const orders = members.flatMap((process) => [
      { process, order: { ...firstPageRequest("local"), at: vector } },
      { process, order: { ...firstPageRequest("fanout"), at: vector } },
    ]);
    const answers: Given[] = [];
    let open = orders.length;
    for (const { process, order } of orders) {
      run.ask(process, order, (other: OperatorAnswer) => {
        if (other.type === "envoys" && other.complete)
          answers.push({ process, build: process.build, answer: other, digest: process.status()?.digest });
        if (--open === 0) onResult(reportDifferences(run, withoutInherited(run, answers)));
      });
    }
  });
}

/** Leaves out the machines that only some answers have, and that the signed list of their dead bolt lacks. */
function withoutInherited({ checker }: ScenarioRun, answers: readonly Given[]): readonly Given[] {
  return answers.map((given) => {
    const bolt = given.process.bolt();
    const isInherited = (row: Envoys["envoys"][number]): boolean =>
      bolt?.roster.view().fenced.has(row.bolt) === true &&
      row.bolt !== given.process.id &&
      bolt.replicaOf(row.bolt)?.tree.get(row) === undefined &&
      answers.some(({ answer }) => !answer.envoys.some(({ envoy }) => envoy === row.envoy));
    const envoys = given.answer.envoys.filter((row) => !isInherited(row));
    checker.judges(
      "I13 all machines were announced",
      envoys.length >= given.answer.envoys.length,
      "machines-never-announced",
      [given.process, ...given.answer.envoys.filter(isInherited).map(({ hostname }) => hostname)],
    );
    return { ...given, answer: { ...given.answer, envoys } };
  });
}

function reportDifferences(run: ScenarioRun, answers: readonly Given[]): string {
  const [first, ...others] = answers;
  if (first === undefined || others.length === 0) return "alone";
  const misplaced = new Map(first.answer.envoys.map((one) => [`${one.envoy} ${one.bolt}`, one.misplaced]));
  const odd = others.filter((given) => {
    const { build, answer, digest } = given;
    if (!areAlike(given, answers.find((one) => one.build === build) ?? first)) return true;
    if (!areAlike(given, first)) return true;
    if (answer.envoys.every((one) => misplaced.get(`${one.envoy} ${one.bolt}`) !== !one.misplaced)) return false;
    run.checker.judges("I13 two bolts have equal rosters", digest === first.digest, "misplaced-by-own-roster", [
      first.process,
      given.process,
    ]);
    return digest === first.digest;
  });
  for (const { process } of odd) {
    run.checker.fail(
      "I13",
      process.name,
      `lists other machines than ${first.process.name} for the same versions of all fleets`,
    );
  }
  return odd.length === 0 ? "equal" : "differ";
}

/** Bolts of two releases are compared by the fields of the earlier one. */
function areAlike(a: Given, b: Given): boolean {
  if (a.build === b.build) return comparedText(a.answer) === comparedText(b.answer);
  const [earlier, later] = b.build.release === "current" ? [a.answer, b.answer] : [b.answer, a.answer];
  const fields = earlier.envoys.flatMap(Object.keys).filter((one) => one !== "misplaced" && one !== "policyState");
  return (
    JSON.stringify([earlier.vector, earlier.envoys], fields) === JSON.stringify([later.vector, later.envoys], fields)
  );
}

/** The answer as text, without what follows from a roster or a policy, which may still differ. */
export function comparedText({
  envoys,
  vector,
}: {
  readonly envoys: readonly object[];
  readonly vector: string;
}): string {
  return JSON.stringify([vector, envoys.map((envoy) => ({ ...envoy, misplaced: false, policyState: null }))]);
}
