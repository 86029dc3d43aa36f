/**
 * The Liquid template of a `file` resource. The server parses it to check a policy before a publish, and the agent
 * renders it on the machine (RS-40). Both happen under limits on time and size.
 */
import { analyzeSync, LiquidError, type Template as Part } from "liquidjs";
import { utf8Length } from "../../core/kernel/utf8.ts";
import { factOfVariable, factValue } from "../../core/policy/facts.ts";
import { unpackValue } from "../../core/policy/variable-value.ts";
import { engines, parseParts, stepsOf, templateLimits, tooMuchOutput, type Rendering } from "./template-engine.ts";
import { ExactContext } from "./template-exact.ts";
import { VariableContext } from "./template-values.ts";
import { isWatched, runFor } from "./timeout.ts";

/** In a template; both count from 1. */
export interface Place {
  readonly line: number;
  readonly column: number;
}

/** A use of a name, with the keys that follow it. */
export interface Use extends Place {
  readonly path: readonly string[];
  /** The template sets this name itself, though perhaps only in some branch. */
  readonly isOwn: boolean;
}

/**
 * A variable as a policy stores it, as text. The `notation` records what stood in quotes and the order of keys; only
 * the `exact` rendering uses it.
 */
export type GivenVariable = readonly [name: string, value: string, notation?: string | undefined];

const beginning: Place = { line: 1, column: 1 };

/** The message is the end of a sentence. */
export class TemplateFault extends Error {
  override readonly name: string = "TemplateFault";
  readonly place: Place;

  constructor(message: string, place: Place = beginning) {
    super(message);
    this.place = place;
  }
}

/**
 * Replaces `{{{{` while Liquid works. It has the same length, so that columns stay right, and consists of
 * noncharacters, which Unicode reserves for such use.
 */
const hiddenBraces = "\ufdd0\ufdd1\ufdd2\ufdd3";

/** A parsed template. The constructor and all methods throw `TemplateFault`. */
export class Template {
  readonly #parts: Part[];
  readonly #rendering: Rendering;
  /** The work of all its renderings so far; the same on every computer. */
  steps: number = 0;

  constructor(text: string, rendering: Rendering) {
    this.#rendering = rendering;
    if (isTooLong(text)) {
      throw new TemplateFault(`it has more than ${templateLimits.bytes} bytes`);
    }
    this.#parts = bounded(() => parseParts(text.replaceAll("{{{{", hiddenBraces), rendering));
  }

  /** Every use of a name, including those in branches that are not taken. */
  uses(): readonly Use[] {
    const { globals, variables } = bounded(() => analyzeSync(this.#parts, { partials: false }));
    const outer = new Set(Object.values(globals).flat());
    return Object.values(variables)
      .flat()
      .map((one) => ({
        path: one.segments.map(String),
        isOwn: !outer.has(one),
        line: one.location.row,
        column: one.location.col,
      }));
  }

  render(variables: readonly GivenVariable[]): string {
    const isExact = this.#rendering === "exact";
    const liquid = engines[this.#rendering];
    const options = isWatched() ? { sync: true, renderLimit: templateLimits.timeS * 1_000 } : { sync: true };
    const output = bounded(() => {
      const scope = Object.fromEntries(
        variables.map(([name, value, notation]) => {
          const fact = factOfVariable(name);
          return [
            name,
            fact === undefined ? unpackValue(value, isExact ? notation : undefined) : factValue(fact, value),
          ];
        }),
      );
      const context = new (isExact ? ExactContext : VariableContext)(scope, liquid.options, options, { liquid });
      try {
        return String(liquid.renderSync(this.#parts, context)).replaceAll(hiddenBraces, "{{");
      } finally {
        this.steps += stepsOf(context);
      }
    });
    if (isTooLong(output)) throw new TemplateFault(tooMuchOutput);
    return output;
  }
}

/** A unit of UTF-16 takes one to three bytes, so most texts need not be counted. */
function isTooLong(text: string): boolean {
  const most = templateLimits.bytes;
  return text.length > most || (3 * text.length > most && utf8Length(text) > most);
}

/**
 * Runs the work of many renderings under one timeout, since each timeout starts a thread. Returns null when the time
 * was not enough. A single rendering that takes too long is still ended between two of its parts.
 */
export function renderMany<T>(ms: number, work: () => T): T | null {
  try {
    return ms > 0 ? runFor(ms, work) : null;
  } catch (caught) {
    if ((caught as NodeJS.ErrnoException).code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return null;
    throw caught;
  }
}

/** Runs work under a timeout, and turns every error into a `TemplateFault` with its place and in our words. */
function bounded<T>(work: () => T): T {
  try {
    return isWatched() ? work() : runFor(templateLimits.timeS * 1_000, work);
  } catch (caught) {
    const { message } = caught as Error;
    const [line = 1, column = 1] = LiquidError.is(caught) ? caught.token.getPosition() : [];
    const own = ownWords.reduce((text, [theirs, ours]) => text.replace(theirs, ours), message);
    throw new TemplateFault(own, { line, column });
  }
}

/** Replaces the library's messages where they do not help, or quote more of a file than a run may report (RS-6). */
const ownWords: readonly (readonly [RegExp, string])[] = [
  [/(?:, line:\d+, col:\d+)+$/u, ""],
  [/^(?:Script execution timed out|template render limit).*/u, `it takes more than ${templateLimits.timeS} seconds`],
  [/^memory alloc limit.*/u, `its ranges and filters make more than ${templateLimits.memory} items and characters`],
  [/^Maximum call stack.*/u, "it is nested too deeply"],
  [/^tag "(include|render|layout)" not found/u, "there is no tag $1, because a template reads no other files"],
  [/^tag "elif" not found/u, "elif is written elsif"],
  [/^undefined variable: (.*)/u, "$1 has no value"],
  [/^output .* not closed$/su, "two braces are not closed; for the braces themselves write {{{{"],
];
