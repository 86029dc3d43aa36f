/**
 * The parts of Liquid that Vigo defines itself, because releases of the library differ in them. A published template
 * has to give the same file, or the same error, under every agent. So even their oddities must never change.
 */
import {
  Drop,
  evalToken,
  ForTag,
  Parser,
  Tag,
  Tokenizer,
  toValue,
  toValueSync,
  TypeGuards,
  type Context,
  type Emitter,
  type FilterImplOptions,
  type Liquid,
  type Template,
  type TagToken,
  type TopLevelToken,
} from "liquidjs";
import { numberFilters } from "./template-numbers.ts";

export type Handler = Extract<FilterImplOptions, (...args: never[]) => unknown>;

/** Our version of a filter of the library. `compact` and `uniq` take no key. */
export function stableFilter(name: string, theirs: Handler): Handler {
  if (name === "compact" || name === "uniq")
    return function (value: unknown) {
      return theirs.call(this, value) as unknown;
    };
  if (name in ownFilters || !numberFilters.includes(name)) return ownFilters[name] ?? theirs;
  return function (value: unknown, ...args: unknown[]) {
    return theirs.call(this, numberOf(value), ...args.map(numberOf)) as unknown;
  };
}

/** They count in units of UTF-16, and give a blank no meaning of its own. */
const ownFilters: Readonly<Record<string, Handler>> = {
  size: (value: { readonly length?: unknown } | number | undefined) =>
    (typeof value === "number" ? String(value) : value)?.length || 0,
  capitalize(value: unknown) {
    const text = textOf(value);
    this.context.memoryLimit.use(text.length);
    return text.slice(0, 1).toUpperCase() + text.slice(1).toLowerCase();
  },
  split(value: unknown, separator: unknown) {
    const text = textOf(value);
    this.context.memoryLimit.use(text.length);
    const parts = text.split(textOf(separator));
    return parts.slice(0, parts.findLastIndex((part) => part !== "") + 1);
  },
  replace(value: unknown, old: unknown, other: unknown) {
    const text = textOf(value);
    const from = textOf(old);
    const to = textOf(other);
    const parts = text.split(from);
    this.context.memoryLimit.use(text.length + (parts.length - 1) * (to.length - from.length));
    return parts.join(to);
  },
  // Places that are no whole number leave the value as it is.
  round(given: unknown, digits: unknown) {
    const value = numberOf(given);
    const places = numberOf(digits);
    const whole = Math.round(shifted(Math.abs(value), places));
    return whole <= Number.MAX_SAFE_INTEGER ? Math.sign(value) * shifted(whole, -places) : value;
  },
};

/** `1e3` and `0x10` are numbers, and `8GB` is 0. */
function numberOf(value: unknown): number {
  return Number(toValue(value)) || 0;
}

function textOf(value: unknown): string {
  return [value].flat(Infinity).map(toValue).join("");
}

/** Moves the decimal point in writing, since 1.005 times 100 is below 100.5. */
function shifted(value: number, places: number): number {
  const [digits, power = 0] = String(value).split("e");
  return Number(`${digits}e${Number(power) + places}`);
}

/** The value of `forloop`. A template can read every member, and print the whole. */
class ForloopDrop extends Drop {
  i: number = 0;
  readonly length: number;
  readonly name: string;

  constructor(length: number, name: string) {
    super();
    this.length = length;
    this.name = name;
  }

  next(): void {
    this.i++;
  }
  index0(): number {
    return this.i;
  }
  index(): number {
    return this.i + 1;
  }
  rindex0(): number {
    return this.length - this.i - 1;
  }
  rindex(): number {
    return this.length - this.i;
  }
  first(): boolean {
    return this.i === 0;
  }
  last(): boolean {
    return this.i === this.length - 1;
  }
  override valueOf(): string {
    return JSON.stringify(this);
  }
}

/** A negative offset or limit counts from the end, and `else` is only for a list that is empty before they apply. */
class Loop extends ForTag {
  override *render(ctx: Context, emitter: Emitter): Generator<unknown, void, unknown> {
    const { renderer } = this.liquid;
    const all = itemsOf(toValue(yield evalToken(this.collection, ctx)));
    if (all.length === 0) return void (yield renderer.renderTemplates(this.elseTemplates, ctx, emitter));
    const name = `${this.variable}-${this.collection.getText()}`;
    ctx.push({ __proto__: null, continue: ctx.getRegister(`continue-${name}`, {}) });
    const { offset, limit, reversed } = toValueSync(this.hash.render(ctx)) as Record<string, number | undefined>;
    ctx.pop();
    const items = all.slice(offset).slice(0, limit);
    ctx.setRegister(`continue-${name}`, (offset || 0) + items.length);
    const scope = { __proto__: null, forloop: new ForloopDrop(items.length, name) };
    ctx.push(scope);
    for (const item of reversed === undefined ? items : items.toReversed()) {
      Reflect.set(scope, this.variable, item);
      ctx.continueCalled = ctx.breakCalled = false;
      yield renderer.renderTemplates(this.templates, ctx, emitter);
      if (ctx.breakCalled) break;
      scope.forloop.next();
    }
    ctx.continueCalled = ctx.breakCalled = false;
    ctx.pop();
  }
}

function itemsOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (typeof value === "string") return value === "" ? [] : [value];
  return Object.entries(value ?? {});
}

/** Comments do not nest. */
class Comment extends Tag {
  constructor(token: TagToken, rest: TopLevelToken[], liquid: Liquid) {
    super(token, rest, liquid);
    const end = rest.findIndex((one) => TypeGuards.isTagToken(one) && one.name === "endcomment");
    if (end < 0) throw new Error(`tag ${token.getText()} not closed`);
    rest.splice(0, end + 1);
  }

  render(): void {}
}

export const stableTags: Liquid["tags"] = { for: Loop, comment: Comment };

/** `{%- endraw %}` and `{% endraw-%}` end no raw text. Between tags, the library reads a word only to find that end. */
class TextTokenizer extends Tokenizer {
  override readIdentifier(): ReturnType<Tokenizer["readIdentifier"]> {
    const hasDash = this.input[this.p - 1] === "-";
    const word = super.readIdentifier();
    return hasDash || word.content.endsWith("-") ? new Tokenizer("").readIdentifier() : word;
  }
}

export function parseStably(text: string, liquid: Liquid): Template[] {
  const tokens = new TextTokenizer(text, liquid.options.operators).readTopLevelTokens(liquid.options);
  return new Parser(liquid).parseTokens(tokens);
}

// `nil == blank` is false. The library has one object for every `nil`.
Object.defineProperty(new Tokenizer("nil").readLiteral()?.content, "equals", {
  value: (other: unknown) => (toValue(other) ?? null) === null,
});
