/**
 * Reviews a policy before a publish for mistakes that are valid YAML but would not work on a machine: a key that sshd
 * ignores, a command that sh cannot parse. Only a policy that is read from the folder stacks/ is reviewed, so a stored
 * version or a rollback is never refused. A "line" is an entry of envoys.vgo, which gives machines crates and values
 * for their variables.
 */
import { append } from "../../../core/kernel/collections.ts";
import { linesGetting } from "../../../core/policy/expansion.ts";
import { fillResource } from "../../../core/policy/live.ts";
import type { PolicyLine } from "../../../core/policy/policy.ts";
import type { Resource } from "../../../core/policy/resource.ts";
import type { Complaint, Path, Problem } from "../../yaml/problem.ts";
import type { LoadedCrate } from "../check.ts";
import type { StacksFiles } from "../files.ts";
import { accessReviewers } from "./access.ts";
import { contentEscapeReviewer, escapeReviewer, lineReviewer, patternReviewer } from "./lines.ts";
import { architectureReviewer, packageVersionReviewer } from "./packages.ts";
import { runReviewers } from "./runs.ts";
import { templateReviewers } from "./templates.ts";
import type { Reviewer } from "./reviewer.ts";
import { isWanted } from "../../../core/policy/conditions/selection.ts";
import type { ReadStacks } from "./logic.ts";

const reviewers: readonly Reviewer[] = [
  ...accessReviewers,
  ...runReviewers,
  ...templateReviewers,
  lineReviewer,
  patternReviewer,
  escapeReviewer,
  contentEscapeReviewer,
  packageVersionReviewer,
  architectureReviewer,
];

export interface Review {
  readonly refusals: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** Each resource is reviewed once for each set of values that lines give it, and each place is remarked on once. */
export function reviewStacks(
  { crates, unexpanded, made }: ReadStacks,
  lines: readonly PolicyLine[],
  files: StacksFiles,
): Review {
  const linesByCrate = new Map<string, PolicyLine[]>();
  for (const line of lines) for (const name of line.crates) append(linesByCrate, name, line);
  const refusals = new Map<string, Problem>();
  const warnings = new Map<string, Problem>();
  for (const [name, loaded] of crates) {
    // The values of a crate that no line has may be placeholders.
    const mistakes = linesByCrate.has(name) ? new Map<string, Problem>() : warnings;
    const ofCrate = new Map(loaded.crate.variables);
    const linesOf = linesGetting(loaded.crate, linesByCrate.get(name) ?? [{ match: "", crates: [], variables: [] }]);
    for (const [at, written] of loaded.crate.resources.entries()) {
      const concerned = reviewers.filter((reviewer) => reviewer.concerns(written));
      if (concerned.length === 0) continue;
      const entry = unexpanded.get(name)?.entries[made.get(name)?.[at]?.entry ?? at] ?? {};
      const variants = variantsOf(written, loaded.names[at] ?? [], ofCrate, linesOf(at));
      for (const resource of variants) {
        if (isWanted(resource) === false) continue;
        const remarks = concerned.flatMap((reviewer) => reviewer.review(resource, { written, entry, files }));
        for (const { refuses, isMistake, field = [], ...complaint } of remarks) {
          const found = refuses === true ? refusals : isMistake === true ? mistakes : warnings;
          addOnce(found, loaded, ["resources", at, ...field], complaint);
        }
      }
    }
    if (mistakes !== warnings) unexpanded.get(name)?.mistakes.push(...mistakes.values());
  }
  return { refusals: [...refusals.values()], warnings: [...warnings.values()] };
}

function addOnce(found: Map<string, Problem>, loaded: LoadedCrate, path: Path, complaint: Complaint): void {
  // The resources that one entry is expanded into have one place.
  const problem = loaded.problemAt(path, complaint);
  const key = JSON.stringify([loaded.crate.name, problem.path, complaint.message]);
  if (!found.has(key)) found.set(key, problem);
}

/** The resource as the machines of these lines get it. `names`: the variables that it uses. */
function* variantsOf(
  written: Resource,
  names: readonly string[],
  ofCrate: ReadonlyMap<string, string>,
  ofLines: readonly Pick<PolicyLine, "variables">[],
): Generator<Resource, void, void> {
  if (names.length === 0) return yield written;
  const seen = new Set<string>();
  const defaults = [...ofCrate].filter(([name]) => names.includes(name));
  for (const { variables } of ofLines) {
    const own = variables.filter(([name]) => names.includes(name));
    const key = JSON.stringify(own);
    if (seen.has(key)) continue;
    seen.add(key);
    yield fillResource(written, new Map([...defaults, ...own]));
  }
}
