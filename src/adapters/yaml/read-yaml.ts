/**
 * Reads a YAML file: text in, a value of the schema's type out, or every problem at once, each with its line. Callers
 * report further problems (keys that contradict, undefined names) in the same form through `problemAt`.
 */
import type { z } from "zod";
import type { ErrorCode } from "../../core/kernel/errors/catalog.ts";
import { Bug } from "../../core/kernel/assert.ts";
import { validateValue, type PathComplaint } from "./complaints.ts";
import { blameOddSpaces, oddSpacesIn, type OddSpace } from "./odd-spaces.ts";
import { createProblem, type Complaint, type Path, type Position, type Problem } from "./problem.ts";
import {
  complaintLimit,
  ordinaryLimits,
  parseYaml,
  type IsText,
  type YamlLimits,
  type YamlOutcome,
} from "./yaml-source.ts";

/** How to read one kind of file. */
export interface YamlOptions<T> {
  /** The name shown in problems. */
  readonly file: string;
  /** Strict objects, so that unknown keys are found. */
  readonly schema: z.ZodType<T>;
  /** The code of its problems; `CONFIG_INVALID` unless given. */
  readonly code?: ErrorCode;
  readonly limits?: Partial<YamlLimits>;
  /** A process reads one such file, so compiling the schema would take longer than it saves. */
  readonly isReadOnce?: boolean;
  readonly isText?: IsText;
  /** Whether a key at that path that has no value counts as not given; by default optional maps and lists. */
  readonly mayBeEmpty?: (path: Path) => boolean;
  /**
   * Checks the plain value before the schema does, for retired words. Its complaints replace those of the schema about
   * the same path or anything inside it.
   */
  readonly before?: (value: unknown) => readonly PathComplaint[];
  /** Takes the place of `validateValue`, for a file that has more spellings than its schema. */
  readonly validate?: typeof validateValue;
  /** Adds advice to a complaint that only this kind of file can give. */
  readonly reword?: (complaint: PathComplaint) => PathComplaint;
}

/** A file that was read. */
export interface YamlFile<T> {
  readonly ok: true;
  readonly value: T;
  /** A further problem, about the value at the path. */
  readonly problemAt: (path: Path, complaint: Complaint) => Problem;
  /** The position of the value at the path. */
  readonly positionOf: (path: Path) => Position;
}

export type YamlResult<T> = YamlFile<T> | { readonly ok: false; readonly problems: readonly Problem[] };

/** The file's value, or all that is wrong with it, in the order of its lines. Never throws, whatever the text. */
export function readYaml<T>(text: string, reading: YamlOptions<T>): YamlResult<T> {
  return readYamlAndPlain(text, reading).read;
}

/** The same, together with the value as it was before the schema saw it. */
export function readYamlAndPlain<T>(
  text: string,
  reading: YamlOptions<T>,
): { readonly read: YamlResult<T>; readonly plain: unknown } {
  const parsed = parse(text, reading);
  const read = judge(parsed, text, reading);
  return {
    read: read.ok ? read : (byOddSpaces(text, reading) ?? read),
    plain: parsed.ok ? parsed.source.value : undefined,
  };
}

/** The no-break spaces that are at fault, in place of what follows from them; undefined if there are none. */
function byOddSpaces<T>(text: string, reading: YamlOptions<T>): YamlResult<T> | undefined {
  const { file, code = "CONFIG_INVALID" } = reading;
  const problemsOf = (tried: string): readonly Problem[] => {
    const read = judge(parse(tried, reading), tried, reading);
    return read.ok ? [] : read.problems;
  };
  const { guilty, remaining } = blameOddSpaces(
    text,
    problemsOf,
    ({ line, path, message }) => `${line} ${path} ${message}`,
  );
  if (guilty.length === 0) return undefined;
  const problems = [...guilty.map((one) => createProblem(code, file, one.place, [], one)), ...remaining];
  return { ok: false, problems: problems.sort(byPosition).slice(0, complaintLimit) };
}

function byPosition(a: Position, b: Position): number {
  return a.line - b.line || a.column - b.column;
}

function judge<T>(parsed: YamlOutcome, text: string, reading: YamlOptions<T>): YamlResult<T> {
  const { file, schema, code = "CONFIG_INVALID", before, reword, validate = validateValue } = reading;
  if (!parsed.ok) {
    return { ok: false, problems: parsed.complaints.map((one) => createProblem(code, file, one.place, one.path, one)) };
  }
  const { source } = parsed;
  const early = before?.(source.value) ?? [];
  const judged = validate(schema, source.value, reading.isReadOnce);
  const late = judged.ok ? [] : judged.complaints.filter(({ path }) => !early.some((one) => isWithin(path, one.path)));
  const problems = [...early, ...late.map(withCause)].slice(0, complaintLimit).map((complaint) => {
    const { path, isKey } = complaint;
    return createProblem(
      code,
      file,
      isKey ? source.positionOfKey(path) : source.positionOf(path),
      path,
      reword?.(complaint) ?? complaint,
    );
  });
  if (judged.ok && problems.length === 0) return { ok: true, value: judged.value, ...placesIn(text, code, reading) };
  return { ok: false, problems: problems.sort(byPosition) };
}

function parse<T>(text: string, { limits, isText, mayBeEmpty, schema }: YamlOptions<T>): YamlOutcome {
  return parseYaml(text, { ...ordinaryLimits, ...limits }, isText, mayBeEmpty ?? ((path) => isSection(schema, path)));
}

/**
 * Whether the schema has an optional map or list at the path. Such a section has no value when everything in it is
 * commented out.
 */
function isSection(schema: z.core.$ZodType | undefined, path: Path, isOptional = false): boolean {
  if (schema === undefined) return false;
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ("innerType" in def) return def.type !== "nullable" && isSection(def.innerType, path, true);
  const [step, ...rest] = path;
  if (step === undefined) return isOptional && ["object", "array", "record"].includes(def.type);
  if (def.type === "object") return Object.hasOwn(def.shape, step) && isSection(def.shape[step], rest);
  return def.type === "array" && isSection(def.element, rest);
}

/** Says that a key or an item has no value, where the schema could only name the type it expected. */
function withCause(complaint: PathComplaint): PathComplaint {
  const { value, ...rest } = complaint;
  if (value !== null || complaint.isKey) return complaint;
  const what = typeof complaint.path.at(-1) === "number" ? "item" : "key";
  return { ...rest, message: `This ${what} has no value; take it out or give it one.` };
}

/**
 * Parses the text again when a position is first asked for, because keeping the tree takes many times the memory of the
 * value.
 */
function placesIn<T>(
  text: string,
  code: ErrorCode,
  reading: YamlOptions<T>,
): Pick<YamlFile<T>, "problemAt" | "positionOf"> {
  let parsed: YamlOutcome | undefined;
  let oddSpaces: ReadonlyMap<number, OddSpace> | undefined;
  const positionOf = (path: Path): Position => {
    parsed ??= parse(text, reading);
    if (!parsed.ok) throw new Bug("a file that was read cannot be read again");
    return parsed.source.positionOf(path);
  };
  const problemAt = (path: Path, complaint: Complaint): Problem => {
    const place = positionOf(path);
    const odd = (oddSpaces ??= oddSpacesIn(text)).get(place.line);
    const message =
      odd === undefined ? complaint.message : `${complaint.message} See column ${odd.place.column}: ${odd.message}`;
    return createProblem(code, reading.file, place, path, { ...complaint, message });
  };
  return { positionOf, problemAt };
}

function isWithin(path: Path, outer: Path): boolean {
  return outer.every((step, at) => path[at] === step);
}
