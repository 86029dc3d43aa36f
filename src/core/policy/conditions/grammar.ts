/**
 * The grammar of `when`, the condition of a resource. Bolts and agents parse the published text, and authors sign what
 * bolts make of it, so the meaning of a text that is accepted here never changes.
 *
 *   condition   all ("or" all)*
 *   all         one ("and" one)*
 *   one         "not" one | "(" condition ")" | value [(== | != | < | <= | > | >= | "in" | "not in") value]
 *               | "exists" "(" value ("~" value)* ")"
 *   value       name | number or version | "text" | 'text' | true | false | "[" value, ... "]"
 */
import { memoizedByText } from "../../kernel/collections.ts";

/** `at` counts the characters of the condition before it. */
export type Operand = { readonly at: number } & (
  | { readonly type: "name"; readonly name: string }
  | { readonly type: "literal"; readonly text: string; readonly isQuoted: boolean }
  | { readonly type: "list"; readonly items: readonly Operand[] }
);

export type Ordering = "<" | "<=" | ">" | ">=";

/** A part without `and`, `or` and `not`. `a != b` is read as `not a == b`, and `a not in b` likewise. */
export type Test =
  | { readonly type: "truth"; readonly left: Operand }
  /** `left` lists the parts of the path. */
  | { readonly type: "exists"; readonly left: Operand }
  | { readonly type: "==" | "in" | Ordering; readonly left: Operand; readonly right: Operand };

export type Condition =
  | Test
  | { readonly type: "not"; readonly inner: Condition }
  | { readonly type: "and" | "or"; readonly parts: readonly Condition[] };

export const conditionLimits = { characters: 1_000, depth: 16 } as const;

/** Why a text is no condition, in one sentence. */
export class ConditionFault extends Error {
  override readonly name: string = "ConditionFault";
  readonly at: number;

  constructor(message: string, at: number) {
    super(message);
    this.at = at;
  }
}

/** Never throws. Equal texts mostly give the same object, so callers must not change it. */
export const parseCondition: (text: string) => Condition | ConditionFault = memoizedByText(20_000, (text) => {
  try {
    return new Parser(tokensOf(withJoinedPaths(text)), text.length).whole();
  } catch (caught) {
    if (caught instanceof ConditionFault) return caught;
    throw caught;
  }
});

/**
 * Turns `exists("/srv/{{ site }}/x")` into `exists("/srv/"~ site ~"/x")`, which has the same length. That is how it is
 * published, so that no value is ever filled into the text of a condition.
 */
export function withJoinedPaths(text: string): string {
  return text.replace(/(\bexists\s*\(\s*)?(?:"[^"]*"|'[^']*')/gu, (whole, call?: string) =>
    call === undefined
      ? whole
      : whole.replace(/\{\{(\s*[a-z][\w.-]*\s*)\}\}/gu, `${whole.slice(-1)}~$1~${whole.slice(-1)}`),
  );
}

/** The tests of a condition, from left to right. */
export function testsIn(condition: Condition): readonly Test[] {
  if (condition.type === "not") return testsIn(condition.inner);
  return "parts" in condition ? condition.parts.flatMap(testsIn) : [condition];
}

/** The names and literals of a test, with the items of lists in the place of the lists. */
export function leavesOf(test: Test): readonly Operand[] {
  const sides = "right" in test ? [test.left, test.right] : [test.left];
  return sides.flatMap((one) => (one.type === "list" ? one.items : one));
}

/** Every use of a name in a condition. */
export function usesIn(condition: Condition): readonly Extract<Operand, { type: "name" }>[] {
  return testsIn(condition)
    .flatMap(leavesOf)
    .filter((one) => one.type === "name");
}

interface Token {
  readonly text: string;
  readonly at: number;
}

const token = /"[^"]*"|'[^']*'|[=!<>]=|&&|\|\||-?\d[\w.+~-]*|[A-Za-z_][\w.-]*|\S/gu;
const keywords: ReadonlySet<string> = new Set(["and", "or", "not", "in"]);
const comparisons = ["==", "<", "<=", ">", ">=", "in"] as const;

const existsText = 'Ask for a path as in `exists("/etc/app")`.';

/** What people know from other languages, and how it is said here. */
const habits: ReadonlyMap<string, string> = new Map([
  ["=", "Write == to compare two values."],
  ["&&", "Write `and` for &&."],
  ["||", "Write `or` for ||."],
  ["!", "Write `not` for !."],
  ["|", "A condition has no filters; it compares values as they are, numbers and versions too."],
  ["is", "A condition has no `is`; give the variable a default in its crate, and test it as in `when: NAME`."],
  ["contains", "Write `VALUE in LIST` to ask whether a list has a value."],
  ...["AND", "OR", "NOT", "IN"].map((word) => [word, `Write \`${word.toLowerCase()}\` in small letters.`] as const),
  ...['"', "'"].map((quote) => [quote, "This quote is not closed."] as const),
  ...["“", "”", "„", "‘", "’"].map((quote) => [quote, 'Write a text in straight quotes, as in "debian".'] as const),
]);

function tokensOf(text: string): readonly Token[] {
  const most = conditionLimits.characters;
  if (text.length > most)
    throw new ConditionFault(`A condition has at most ${most} characters; put a long list into a variable.`, 0);
  const braces = text.search(/\{[{%]/u);
  if (braces >= 0) throw new ConditionFault("A condition names its variables without braces: `port == 80`.", braces);
  return [...text.matchAll(token)].map((found) => ({ text: found[0], at: found.index }));
}

class Parser {
  readonly #tokens: readonly Token[];
  readonly #end: Token;
  #next = 0;

  constructor(tokens: readonly Token[], length: number) {
    this.#tokens = tokens;
    this.#end = { text: "", at: length };
  }

  whole(): Condition {
    const condition = this.#joined("or", 0);
    if (this.#peek() !== this.#end) throw this.#expected("`and`, `or` or the end");
    return condition;
  }

  #joined(type: "and" | "or", depth: number): Condition {
    const part = (): Condition => (type === "or" ? this.#joined("and", depth) : this.#one(depth));
    const first = part();
    const parts = [first];
    while (this.#takes(type)) parts.push(part());
    return parts.length === 1 ? first : { type, parts };
  }

  #one(depth: number): Condition {
    if (depth > conditionLimits.depth)
      throw new ConditionFault(`A condition is nested at most ${conditionLimits.depth} deep.`, this.#peek().at);
    if (this.#takes("not")) return { type: "not", inner: this.#one(depth + 1) };
    if (!this.#takes("(")) return this.#test();
    const inner = this.#joined("or", depth + 1);
    if (!this.#takes(")")) throw this.#expected("a closing parenthesis");
    return inner;
  }

  #test(): Condition {
    const left = this.#operand();
    if (left.type === "name" && left.name === "exists" && /^[("'/]/u.test(this.#peek().text)) return this.#exists();
    if (this.#takes("!=")) return { type: "not", inner: { type: "==", left, right: this.#operand() } };
    if (this.#takes("not")) {
      if (!this.#takes("in")) throw this.#expected("`in`");
      return { type: "not", inner: { type: "in", left, right: this.#operand() } };
    }
    const type = comparisons.find((one) => this.#takes(one));
    return type === undefined ? { type: "truth", left } : { type, left, right: this.#operand() };
  }

  #exists(): Test {
    const isCall = this.#takes("(");
    const { text, at } = this.#peek();
    if (!isCall || text === "/") throw new ConditionFault(existsText, at);
    const items = [this.#single()];
    while (this.#takes("~")) items.push(this.#single());
    if (!this.#takes(")")) throw this.#expected("a closing parenthesis");
    return { type: "exists", left: { type: "list", items, at } };
  }

  #operand(): Operand {
    const { at } = this.#peek();
    if (!this.#takes("[")) return this.#single();
    const items: Operand[] = [];
    while (!this.#takes("]")) {
      items.push(this.#single());
      if (!this.#takes(",") && this.#peek().text !== "]") throw this.#expected("a comma or a closing bracket");
    }
    return { type: "list", items, at };
  }

  #single(): Operand {
    const { text, at } = this.#peek();
    const isQuoted = text.length > 1 && /^["']/u.test(text);
    const isTruth = /^(?:true|false)$/iu.test(text);
    const isName = /^[A-Za-z_]/u.test(text) && !isTruth;
    const isValue = isName ? !keywords.has(text.toLowerCase()) : isQuoted || isTruth || /^-?\d/u.test(text);
    if (!isValue) throw this.#expected("a name, a number, a text in quotes or a list in brackets");
    this.#next++;
    if (isName) return { type: "name", name: text, at };
    return { type: "literal", text: isQuoted ? text.slice(1, -1) : isTruth ? text.toLowerCase() : text, isQuoted, at };
  }

  #peek(): Token {
    return this.#tokens[this.#next] ?? this.#end;
  }

  #takes(text: string): boolean {
    const isThere = this.#peek().text === text;
    if (isThere) this.#next++;
    return isThere;
  }

  #expected(what: string): ConditionFault {
    const { text, at } = this.#peek();
    if (this.#tokens[this.#next + 1]?.text === "exists" && text === "is") return new ConditionFault(existsText, at);
    const plain = text === "" ? `The condition ends where ${what} has to follow.` : `The condition needs ${what} here.`;
    return new ConditionFault(habits.get(text) ?? plain, at);
  }
}
