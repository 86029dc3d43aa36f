/**
 * The Liquid template of a `file` resource. The server parses it to check a policy before a publish, and the agent
 * renders it on the machine (RS-40). Both happen under limits on time and size.
 */
import { analyzeSync, LiquidError, Output, type Context, type Template as Part } from "liquidjs";
import { utf8Length } from "../../core/kernel/utf8.ts";
import { factOfVariable, factValue } from "../../core/policy/facts.ts";
import { typedValue, unpackValue } from "../../core/policy/variable-value.ts";
import {
  collectionMarker,
  engines,
  parseParts,
  stepsOf,
  templateLimits,
  tooMuchOutput,
  type Rendering,
} from "./template-engine.ts";
import { ExactContext } from "./template-exact.ts";
import { isScalar, printable, VariableContext } from "./template-values.ts";
import { isWatched, runFor } from "./timeout.ts";
import { standInsOf, type StandIns } from "./template-tests.ts";
import { editionOfTemplate } from "../../core/policy/edition.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";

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

  /** The given names that it prints outside of all tags, and so on every machine. */
  printedAlways(): readonly string[] {
    const own = new Set(this.uses().flatMap(({ isOwn, path }) => (isOwn ? path.join(".") : [])));
    const outputs = this.#parts.filter((part) => part instanceof Output);
    return outputs.map(({ token }) => token.content.replace(/\|.*/su, "").trim()).filter((name) => !own.has(name));
  }

  render(variables: readonly GivenVariable[]): string {
    const isExact = this.#rendering !== "first";
    const isLong = ([, value]: GivenVariable): boolean => isTooLong(value, resourceLimits.textBytes);
    return bounded(() => {
      const scope = Object.fromEntries(
        variables.map(([name, value, notation]) => {
          const fact = factOfVariable(name);
          return [
            name,
            fact === undefined ? unpackValue(value, isExact ? notation : undefined) : factValue(fact, value),
          ];
        }),
      );
      return this.#output(this.#context(isExact ? ExactContext : VariableContext, scope, variables.some(isLong)));
    });
  }

  /** The value of a field. If it prints one value and nothing else, that keeps its type, and may be a list or map. */
  evaluate(scope: object, standIns: StandIns): unknown {
    return bounded(() => {
      const context = this.#context(FieldContext, scope, true);
      context.setRegister("standIns", standIns);
      const output = this.#output(context);
      const { value } = context.getRegister<{ readonly value?: unknown }>("printed", {});
      if (isScalar(value) && String(value) === output && !output.includes(collectionMarker)) return value;
      if (output.trim() === collectionMarker && typeof value === "object") return value;
      return output.includes(collectionMarker) ? printable([]) : typedValue(output);
    });
  }

  #context(Kind: typeof VariableContext, scope: object, hasLongValue: boolean): Context {
    const liquid = engines[this.#rendering];
    const { bytes, memory } = hasLongValue || this.#rendering === "second" ? templateLimits.wide : templateLimits;
    const options = { sync: true, memoryLimit: memory, renderLimit: templateLimits.timeS * 1_000 };
    const context = new Kind(scope, liquid.options, options, { liquid });
    context.setRegister("bytes", bytes);
    context.setRegister("memory", memory);
    return context;
  }

  #output(context: Context): string {
    try {
      const output = String(engines[this.#rendering].renderSync(this.#parts, context)).replaceAll(hiddenBraces, "{{");
      const most = context.getRegister<number>("bytes");
      if (isTooLong(output, most)) throw new Error(tooMuchOutput(most));
      return output;
    } catch (caught) {
      if (caught instanceof Error && caught.message.startsWith("memory alloc limit"))
        caught.message = `its ranges and filters make more than ${context.getRegister<number>("memory")} items and characters`;
      throw caught;
    } finally {
      this.steps += stepsOf(context);
    }
  }
}

class FieldContext extends ExactContext {
  override readProperty(...[owner, key]: Parameters<Context["readProperty"]>): unknown {
    return super.readProperty(owner, standInsOf(this)?.key(owner, key) as typeof key);
  }
}

/** How a published template is rendered, by the names and notations of its variables. */
export function renderingOf(names: readonly string[], notations: readonly string[] | undefined): Rendering {
  if (editionOfTemplate(names) === 2) return "second";
  return notations === undefined ? "first" : "exact";
}

export function restOfTag(text: string, { line, column }: Place): string {
  const [rest = ""] = (text.split("\n")[line - 1] ?? "").slice(column - 1).split(/[%}]\}/u, 1);
  return rest;
}

/** A unit of UTF-16 takes one to three bytes, so most texts need not be counted. */
function isTooLong(text: string, most: number = templateLimits.bytes): boolean {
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

export const tooSlow = `it takes more than ${templateLimits.timeS} seconds`;

/** Replaces the library's messages where they do not help, or quote more of a file than a run may report (RS-6). */
const ownWords: readonly (readonly [RegExp, string])[] = [
  [/(?:, line:\d+, col:\d+)+$/u, ""],
  [/^(?:Script execution timed out|template render limit).*/u, tooSlow],
  [/^Maximum call stack.*/u, "it is nested too deeply"],
  [/^tag "(include|render|layout)" not found/u, "there is no tag $1, because a template reads no other files"],
  [/^tag "elif" not found/u, "elif is written elsif"],
  [/^undefined variable: (.*)/u, "$1 has no value"],
  [/^output .* not closed$/su, "two braces are not closed; for the braces themselves write {{{{"],
];
