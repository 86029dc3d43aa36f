/**
 * Before a publish, finds two resources of one machine that cannot both hold: they contradict each other, or would undo
 * each other in every run. A conflict that only the machine can see, such as two paths that a link makes equal, is left
 * to the run. Two whose conditions exclude each other never meet, and so have no conflict.
 *
 * The "subject" of a resource is the path, account or other thing that it manages. A "line" here is a resource of the
 * kind `line`, which manages one line of a file.
 */
import { append } from "../../core/kernel/collections.ts";
import { isAbsent, mergePair } from "../../core/policy/merge.ts";
import { leavesContent, keyOf, kindOf, type LineResource, type Resource } from "../../core/policy/resource.ts";
import { neededBy, subjectKey } from "../../core/policy/subject.ts";
import { beginsWith } from "../os/line-beginning.ts";
import type { Complaint, Path, Problem } from "../yaml/problem.ts";
import { conditionOf, isWanted, withoutCondition } from "../../core/policy/conditions/selection.ts";
import { canMeet } from "./condition-overlap.ts";
import { linePattern } from "../os/line-pattern.ts";

/** One resource as a machine would get it, and where it was written. */
export interface Declaration {
  readonly from: { readonly problemAt: (path: Path, complaint: Complaint) => Problem };
  readonly at: number;
  readonly id: string;
  readonly resource: Resource;
}

/** Each declaration is compared with all that it excludes, so their number is bounded. */
const alternativesMax = 100;
const tooManyText = `at most ${alternativesMax} declarations may exclude each other; use a template, or lines of envoys.vgo`;
const overlapText = "or give both conditions that no machine can meet together";

/** Declarations, indexed by what they are about. */
export class Declarations {
  readonly #byId = new Map<string, Declaration[]>();
  /** For an id, the declarations that say something new; the indexes below have only these. `each` may repeat one often. */
  readonly #distinct = new Map<string, Declaration[]>();
  readonly #repeats = new Set<string>();
  /** All declarations but lines, by `subjectKey`. */
  readonly #whole = new Map<string, Declaration[]>();
  /** Lines by their file. `#removers` has only the lines that delete or replace other lines. */
  readonly #lines = new Map<string, Declaration[]>();
  readonly #removers = new Map<string, Declaration[]>();
  /** For each folder and account, one declaration that needs it under each condition. */
  readonly #needing = new Map<string, Map<string, Declaration>>();
  /**
   * The ssh configuration files to which the policy adds a `Match` or `Host` section. In these, two lines may set the
   * same option without a conflict, because one may be meant inside the section and the other outside.
   */
  readonly #sectioned: ReadonlySet<string>;

  constructor(sectioned: ReadonlySet<string>) {
    this.#sectioned = sectioned;
  }

  withId(id: string): readonly Declaration[] {
    return this.#byId.get(id) ?? [];
  }

  add(one: Declaration): void {
    const { id, resource } = one;
    const key = subjectKey(resource);
    append(this.#byId, id, one);
    if (this.#distinct.has(id) && this.#repeats.size === this.#repeats.add(claimOf(resource)).size) return;
    append(this.#distinct, id, one);
    append(resource.kind === "line" ? this.#lines : this.#whole, key, one);
    if (resource.kind === "line" && isRemover(resource)) append(this.#removers, key, one);
    const condition = resource.when === undefined ? "" : JSON.stringify(conditionOf(resource));
    for (const needed of neededBy(resource))
      this.#needing.getOrInsertComputed(needed, () => new Map()).set(condition, one);
  }

  /** The first conflict of a declaration with those added so far. The problem names both places. */
  conflictWith(one: Declaration): Problem | null {
    let alternatives = 0;
    for (const [other, reason] of this.#reasons(one)) {
      if (reason === null) continue;
      const isExcluded = !canMeet(other.resource, one.resource);
      if (isExcluded && ++alternatives < alternativesMax) continue;
      const isConditional = (other.resource.when ?? one.resource.when) !== undefined;
      const why = isExcluded ? tooManyText : isConditional ? `${reason}, ${overlapText}` : reason;
      const { file, line, column } = other.from.problemAt(["resources", other.at], { message: "" });
      const message = `This contradicts ${other.id.slice(0, 120)} at ${file}:${line}:${column}: ${why}.`;
      return one.from.problemAt(["resources", one.at], { message, value: one.id });
    }
    return null;
  }

  /** Yields each added declaration that may conflict with this one, and why it does; null if the two agree. */
  *#reasons({ id, resource }: Declaration): Generator<readonly [Declaration, string | null]> {
    const key = subjectKey(resource);
    for (const other of this.#whole.get(key) ?? []) yield [other, sameSubject(other.resource, resource)];
    if (resource.kind === "line") {
      for (const other of this.#distinct.get(id) ?? []) yield [other, sameSubject(other.resource, resource)];
      const others = (isRemover(resource) ? this.#lines : this.#removers).get(key) ?? [];
      const isSectioned = this.#sectioned.has(key);
      const rivals = others.filter(
        ({ resource: other }) =>
          other.kind === "line" && (removes(other, resource, isSectioned) || removes(resource, other, isSectioned)),
      );
      for (const rival of rivals) yield [rival, undoing];
    } else {
      for (const other of this.#lines.get(key) ?? []) yield [other, sameSubject(other.resource, resource)];
    }
    for (const needing of this.#needing.get(key)?.values() ?? []) yield [needing, asNeeded(resource)];
    for (const needed of neededBy(resource)) {
      for (const index of [this.#whole, this.#lines])
        for (const other of index.get(needed) ?? []) yield [other, asNeeded(other.resource)];
    }
  }
}

/** A text that is equal for two declarations only if they conflict with the same others. */
function claimOf(resource: Resource): string {
  return JSON.stringify({
    ...(isWanted(resource) === true ? withoutCondition(resource) : resource),
    dependsOn: [],
    notify: [],
  });
}

/** The ssh configuration files to which one of these declarations adds a `Match` or `Host` line. */
export function sectionedFiles(all: readonly Declaration[]): ReadonlySet<string> {
  const beginsSection = ({ resource }: Declaration): boolean =>
    resource.kind === "line" && resource.path.startsWith("/etc/ssh/") && /^\s*(match|host)\s/iu.test(resource.line);
  return new Set(all.filter(beginsSection).map(({ resource }) => subjectKey(resource)));
}

const undoing =
  "one takes away the line that the other writes, so they would undo each other in every run; keep one, or give a " +
  "longer `replaces` or `regexp`";

/** Why two resources with the same subject conflict; null if both can hold. */
function sameSubject(first: Resource, second: Resource): string | null {
  if (first.kind === second.kind) {
    const merged = mergePair(withoutCondition(first), withoutCondition(second));
    return merged.ok ? null : `they differ in \`${keyOf(first, merged.field)}\`; make them agree, or keep one`;
  }
  if (isAbsent(first) && isAbsent(second)) return null;
  const [line, whole] = first.kind === "line" ? [first, second] : [second, first];
  if (line.kind === "line" && leavesContent(whole)) return null;
  if (line.kind === "line" && whole.kind === "cron" && isAbsent(line)) return null;
  if (line.kind === "line" && whole.kind === "file" && !isAbsent(whole))
    return "one has the whole content of the file and the other a line of it; write the line in that content";
  return `both say what is at ${subjectKey(first)}, and one would undo or block the other in every run; keep one`;
}

/** Why this resource conflicts with another that needs its subject as a folder or account; null if it does not. */
function asNeeded(resource: Resource): string | null {
  if (resource.kind === "user" || resource.kind === "group")
    return isAbsent(resource)
      ? `one needs ${subjectKey(resource)} and the other wants it to be absent; keep one`
      : null;
  if (!isAbsent(resource) && kindOf(resource).isFolder === true) return null;
  const wanted = isAbsent(resource) && resource.kind !== "line" ? "absent" : "a file";
  return `one needs ${subjectKey(resource)} as a folder and the other wants it to be ${wanted}; keep one`;
}

function isRemover({ ensure, replaces, regexp }: LineResource): boolean {
  return ensure === "absent" || (replaces ?? regexp) !== undefined;
}

/** Whether the `regexp` of a resource finds this line. What a fact or a group decides is left to the run. */
function finds({ regexp, except, backrefs }: LineResource, { line, backrefs: hasGroups }: LineResource): boolean {
  if (regexp === undefined || (backrefs ?? hasGroups) === true || `${regexp} ${except ?? ""}`.includes("{{"))
    return false;
  const matches = (text: string): boolean => {
    const pattern = linePattern(text);
    return typeof pattern !== "string" && pattern.test(line);
  };
  return matches(regexp) && (except === undefined || (!line.includes("{{") && !matches(except)));
}

/** Whether the first would take the line of the second out of their file. */
function removes(one: LineResource, other: LineResource, isSectioned: boolean): boolean {
  if (other.ensure === "absent") return false;
  const { replaces, after, before, section } = one;
  const isReplaced =
    replaces === null ? finds(one, other) : other.line.startsWith(replaces) && beginsWith(replaces)(other.line);
  const isSamePart = after === other.after && before === other.before && section === other.section;
  if (one.ensure === "present") return isReplaced && isSamePart && !isSectioned && one.line !== other.line;
  return (isReplaced || one.line === other.line) && (isSamePart || (after ?? before ?? section) === undefined);
}
