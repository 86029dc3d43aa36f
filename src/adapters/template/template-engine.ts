/**
 * Sets up Liquid for the templates of a policy (RS-40). Only tags and filters that compute text from the variables are
 * kept, so no file, clock or randomness affects the result, and size, memory and time are bounded.
 */
import {
  CaseTag,
  evalToken,
  Expression,
  Filter,
  ForTag,
  IfTag,
  Liquid,
  Output,
  Token,
  toValue,
  toValueSync,
  ParseError,
  TypeGuards,
  UnlessTag,
  Value,
  type Context,
  type Emitter,
  type RangeToken,
  type Template,
} from "liquidjs";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import {
  applyExactly,
  compareExactly,
  exactOperators,
  prepareExactly,
  requireSize,
  type Apply,
} from "./template-exact.ts";
import { compare, isTrue, operatorsBy, printable } from "./template-values.ts";
import { secondFilters } from "./template-filters.ts";
import { parseStably, stableFilter, stableTags, type Handler } from "./template-stable.ts";
import { adaptExpression, compareSides, standInsOf, truthIn } from "./template-tests.ts";
import { tagged, taggedFact, untagged } from "../../core/policy/unknown-facts.ts";
import { unknownFact } from "../../core/policy/facts.ts";
import { fillAll } from "../../core/policy/fill.ts";

export const templateLimits = {
  /** The size of a template, and of its output. */
  bytes: resourceLimits.contentBytes,
  /** Characters and items that filters and ranges make in all. */
  memory: 2_000_000,
  /** The same, and the output, in edition 2 and with a value that older agents would not read. */
  wide: { memory: 32_000_000, bytes: resourceLimits.renderedBytes },
  timeS: 5,
} as const;

const tags = "if unless case for break continue assign capture comment # raw".split(" ");
const filters = [
  "append prepend capitalize downcase upcase strip lstrip rstrip strip_newlines remove remove_first remove_last",
  "replace replace_first replace_last slice split truncate escape url_encode base64_encode json size",
  "compact concat first last join map reverse sort sum uniq",
  "abs at_least at_most ceil divided_by floor minus modulo plus round times",
].flatMap((names) => names.split(" "));

export function tooMuchOutput(most: number): string {
  return `it makes more than ${most} bytes`;
}

/**
 * The ways to render a template. `exact` (template-exact.ts) is stricter, and needs bolts and agents of protocol
 * level 5. `first` is the older way. It must never change, because stored policies rely on it. `second` is that of
 * edition 2: exact, with the tests of template-tests.ts and the filters of template-filters.ts.
 */
export type Rendering = "first" | "exact" | "second";

export const engines: Readonly<Record<Rendering, Liquid>> = {
  first: createLiquid("first"),
  exact: createLiquid("exact"),
  second: createLiquid("second"),
};

function createLiquid(rendering: Rendering): Liquid {
  const engine = new Liquid({
    strictVariables: true,
    strictFilters: true,
    lenientIf: true,
    ownPropertyOnly: true,
    operators: rendering === "first" ? operatorsBy(compare) : exactOperators,
    templates: {},
    locale: "en-US",
    memoryLimit: templateLimits.memory,
  });
  for (const name of Object.keys(engine.tags)) if (!tags.includes(name)) delete engine.tags[name];
  Object.assign(engine.tags, stableTags);
  const register = (name: string, filter: Handler): void =>
    engine.registerFilter(
      name,
      keepingTag(name, rendering === "first" ? filter : withStandIns(name, exactFilter(name, filter))),
    );
  for (const [name, filter] of Object.entries(engine.filters)) {
    delete engine.filters[name];
    if (!filters.includes(name) || typeof filter !== "function") continue;
    const stable = stableFilter(name, filter);
    register(name, function (value: unknown, ...args: unknown[]) {
      const result: unknown = toValueSync(stable.call(this, value, ...args));
      if (typeof result === "number" && !Number.isFinite(result)) throw new Error(`${name} gives no number here`);
      // The library counts the items of a list, but not that each may be a long text.
      if (typeof result === "object") charge(result, this.context);
      return result;
    });
  }
  // The library's `default` would replace `false` too.
  register("default", (value: unknown, other: unknown) =>
    (value ?? "") === "" || (typeof value === "object" && !isTrue(value)) ? other : value,
  );
  // The library's own versions fail on a missing key, and do not use the truth and equality of template-values.ts.
  for (const name of ["where", "reject"]) {
    register(name, function (items: unknown, key: unknown, ...wanted: unknown[]) {
      charge(items, this.context);
      return [items].flat().filter((item) => {
        const value: unknown = Object.getOwnPropertyDescriptor(item ?? {}, String(key))?.value;
        return (
          (wanted.length === 0 ? isTrue(value) : compare("==", value, wanted[0], this.context)) === (name === "where")
        );
      });
    });
  }
  for (const [name, filter] of rendering === "second" ? Object.entries(secondFilters) : []) {
    const charged: Handler = function (...given: unknown[]) {
      given.forEach(requireSize);
      const [value, ...args] = given.map((one): unknown => toValue(one));
      const result = filter(this.context, value, ...args);
      charge(result, this.context);
      return result;
    };
    engine.registerFilter(name, keepingTag(name, withStandIns(name, charged)));
  }
  return engine;
}

/** What a filter makes of an unknown fact is unknown too, unless the filter tests it. `default` replaces the fact alone. */
function keepingTag(name: string, filter: Handler): Handler {
  return function (value: unknown, ...args: unknown[]) {
    const fact = taggedFact(value);
    if (fact === undefined) return filter.call(this, value, ...args) as unknown;
    if (name === "default" && value === tagged(unknownFact, fact)) return args[0];
    const result: unknown = filter.call(this, untagged(value), ...args);
    if (name === "ternary") return result;
    return fillAll(typeof result === "number" ? String(result) : result, (text) => tagged(text, fact));
  };
}

function withStandIns(name: string, filter: Handler): Handler {
  return function (value: unknown, ...args: unknown[]) {
    const apply: Apply = (...given) => filter.call(this, ...given);
    const standIns = standInsOf(this.context);
    return standIns === undefined ? apply(value, ...args) : standIns.filter(name, apply, [value, ...args]);
  };
}

/**
 * Wraps a filter of the `first` rendering for the exact one. A list that the exact filter builds without calling the
 * wrapped one is counted against the memory limit here.
 */
function exactFilter(name: string, filter: Handler): Handler {
  return function (...given: unknown[]) {
    let isCharged = false;
    const first: Apply = (value, ...args) => {
      isCharged = true;
      return filter.call(this, value, ...args);
    };
    const result = applyExactly(name, first, given, this.context);
    if (!isCharged && typeof result === "object") charge(result, this.context);
    return result;
  };
}

/** Counts a value, with everything inside it, against the memory limit; Liquid throws once that is exceeded. */
function charge(value: unknown, ctx: Context): void {
  ctx.memoryLimit.use(typeof value === "string" ? value.length : 1);
  if (typeof value === "object" && value !== null) for (const item of Object.values(value)) charge(item, ctx);
}

/** Parses a template, and adapts its parts to our meaning of values and to the bounds. Throws `LiquidError`. */
export function parseParts(text: string, rendering: Rendering): Template[] {
  const parts = parseStably(text, engines[rendering]);
  for (const part of parts) adapt(part, rendering);
  return parts;
}

/** Counts the parts rendered with this context and the memory they used: a measure of work that needs no clock. */
export function stepsOf(ctx: Context): number {
  const { base: made } = ctx.memoryLimit as unknown as { readonly base: number };
  return ctx.getRegister("parts", 0) + Math.floor(made / 100);
}

/**
 * Changes one parsed part (a text, an output or a tag) and its children in place. Conditions and outputs get a last
 * filter that applies our rules for truth and printing, and `render` is wrapped to count steps and enforce limits.
 */
function adapt(part: Template, rendering: Rendering): void {
  const isExact = rendering !== "first";
  requireWhole(part);
  if (rendering === "second") adaptTests(part);
  if (part instanceof Output && isExact) endWith(part.value, withSize);
  if (part instanceof Output) endWith(part.value, printed);
  if (part instanceof IfTag || part instanceof UnlessTag)
    for (const { value } of part.branches) endWith(value, truthIn);
  if (part instanceof CaseTag && rendering !== "second")
    endWith(part.value, comparableBy(isExact ? compareExactly : compare));
  const tokens = tokensIn([...(part.arguments?.() ?? [])]);
  for (const token of tokens.filter(TypeGuards.isNumberToken)) {
    // A literal keeps its spelling, as a variable does, so that `version == 3.10` is true for 3.10 and not for 3.1.
    if (String(token.content) !== token.getText()) Object.assign(token, { content: token.getText() });
  }
  // The library has already copied such literals into the paths that they are keys of.
  for (const token of tokens.filter(TypeGuards.isPropertyAccessToken))
    if (token.props.some(TypeGuards.isNumberToken)) Reflect.deleteProperty(token, "literalPath");
  const ranges = tokens.filter(TypeGuards.isRangeToken);
  const ends = ranges.flatMap(({ lhs, rhs }) => [lhs, rhs]);
  const render = part.render.bind(part);
  part.render = function* (ctx: Context, emitter: Emitter): Generator<unknown, void> {
    ctx.setRegister("parts", ctx.getRegister("parts", 0) + 1);
    for (const range of ranges) requireCountable(range, ctx);
    if (isExact) prepareExactly(part, ends, ctx);
    const before = emitter.buffer.length;
    emitter.write(yield render(ctx, emitter));
    const most = ctx.getRegister<number>("bytes");
    if (emitter.buffer.length > most) throw new Error(tooMuchOutput(most));
    // A `capture` writes to a buffer of its own, so all output is also counted as memory, at the innermost part.
    if (part.children === undefined) ctx.memoryLimit.use(emitter.buffer.length - before);
  };
  if (part.children !== undefined) for (const child of toValueSync(part.children(false, true))) adapt(child, rendering);
}

function adaptTests(part: Template): void {
  try {
    for (const value of part.arguments?.() ?? []) if (value instanceof Value) adaptExpression(value.initial);
  } catch (caught) {
    throw new ParseError(caught as Error, part.token);
  }
  if (part instanceof ForTag) {
    const render = part.render.bind(part);
    part.render = (ctx, emitter) => {
      standInsOf(ctx)?.filter("for", () => null, [toValueSync(evalToken(part.collection, ctx))]);
      return render(ctx, emitter);
    };
  }
  if (!(part instanceof CaseTag)) return;
  const token = part.value.filters.length === 0 ? part.value.initial.postfix[0] : undefined;
  endWith(
    part.value,
    comparableBy((is, value, other, ctx) => compareSides(is, { value, token }, { value: other }, ctx)),
  );
}

/** Stands in the output of a field for a list or map, which may be the value of the whole field. */
export const collectionMarker = "\ufdd8";

function printed(given: unknown, ctx: Context): unknown {
  if (standInsOf(ctx) === undefined) return printable(given);
  const value: unknown = toValue(given);
  ctx.setRegister("printed", { value });
  return typeof value === "object" && value !== null ? collectionMarker : value;
}

function withSize(value: unknown): unknown {
  requireSize(value);
  return value;
}

/** Refuses `a b`, `a ==` and `for x in a | sort`, whose rest the library would silently ignore. */
function requireWhole(part: Template): void {
  const refuse = (message: string): never => {
    throw new ParseError(new Error(message), part.token);
  };
  for (const value of part.arguments?.() ?? []) {
    if (!(value instanceof Value)) continue;
    const signs = value.initial.postfix.filter(TypeGuards.isOperatorToken);
    const needed = 1 + signs.filter(({ operator }) => operator !== "not").length;
    if (value.initial.postfix.length - signs.length !== needed) refuse("a value or an operator is missing here");
  }
  if (!(part instanceof ForTag)) return;
  const isKnown = Object.keys(part.hash.hash).every((word) => ["limit", "offset", "reversed"].includes(word));
  if (!isKnown || part.token.tokenizer.remaining().trim() !== "") {
    refuse("a loop takes only limit, offset and reversed; for a filter, assign the list first");
  }
}

/** Appends `last` to the filters of a value. */
function endWith(value: Value, last: (value: unknown, ctx: Context) => unknown): void {
  const token = { name: last.name, args: [] } as unknown as ConstructorParameters<typeof Filter>[0];
  const filter = new Filter(
    token,
    function (result: unknown) {
      return last(result, this.context);
    },
    engines.first,
  );
  value.filters.push(filter);
}

/** The library lets a value with these five methods compare itself; `case` uses the first. */
function comparableBy(comparison: typeof compare): (value: unknown, ctx: Context) => object {
  const methods = Object.entries({ equals: "==", gt: ">", geq: ">=", lt: "<", leq: "<=" } as const);
  return (value, ctx) =>
    Object.fromEntries(methods.map(([name, is]) => [name, (other: unknown) => comparison(is, value, other, ctx)]));
}

/** All tokens below a node, inner ones first. */
function tokensIn(node: unknown): Token[] {
  if (Array.isArray(node)) return node.flatMap(tokensIn);
  if (node instanceof Token) return [...tokensIn(Object.values(node)), node];
  return [Value, Expression, Filter].some((kind) => node instanceof kind) ? tokensIn(Object.values(node ?? {})) : [];
}

/** Beyond the safe integers adding one changes nothing, and the library would count until memory runs out. */
function requireCountable({ lhs, rhs }: RangeToken, ctx: Context): void {
  const ends = [lhs, rhs].map((end) => Number(toValueSync(evalToken(end, ctx))));
  if (!ends.every((end) => Number.isSafeInteger(end))) throw new Error("a range goes from one whole number to another");
}
