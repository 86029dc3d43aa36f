/**
 * The rules by which bugs are drawn. A site is a place in a function where one of them applies.
 *
 * A forced condition is still evaluated. So a run can tell whether the bug has changed a decision, and a run in which
 * it has changed none is exactly the run without the bug.
 */
import type * as TypeScript from "typescript";
import { parse, spanOf, type Compiler, type Span } from "./syntax.ts";

export interface Site extends Span {
  readonly rule: "never true" | "always true" | "left out";
}

/** Calls that decide nothing in a correct program: assertions, points of coverage and lines of the log. */
const bystander = /(?:^|\.)(?:invariant|assertNever|cover|note)$/u;

/** The sites of a source, in the order of its text. */
export function sitesOf(ts: Compiler, text: string): Site[] {
  const sites: Site[] = [];
  const visit = (node: TypeScript.Node, isInFunction: boolean): void => {
    const call = ts.isExpressionStatement(node) ? node.expression : node;
    if (ts.isCallExpression(call) && bystander.test(call.expression.getText())) return;
    const rule = isInFunction ? ruleFor(ts, node) : null;
    if (rule !== null) sites.push({ ...spanOf(node), rule });
    ts.forEachChild(node, (child) => visit(child, isInFunction || ts.isFunctionLike(node)));
  };
  visit(parse(ts, text), false);
  return sites;
}

/** The source with the bug of one site. */
export function withBugAt(text: string, { start, end, rule }: Site): string {
  const code = text.slice(start, end);
  const bugs = { "never true": `((${code}) && false)`, "always true": `((${code}) || true)`, "left out": "void 0;" };
  return text.slice(0, start) + bugs[rule] + text.slice(end);
}

function ruleFor(ts: Compiler, node: TypeScript.Node): Site["rule"] | null {
  const { parent } = node;
  if (ts.isExpressionStatement(node)) return node.getText().startsWith("super(") ? null : "left out";
  if (ts.isBreakOrContinueStatement(node)) return "left out";
  if (ts.isIfStatement(parent) && node === parent.expression) return "never true";
  if (ts.isConditionalExpression(parent) && node === parent.condition) return "never true";
  return ts.isBinaryExpression(parent) && node !== parent.operatorToken ? ruleForOperand(ts, node, parent) : null;
}

/** An operand of `&&` or `||` gets the value that leaves the decision to the others. */
function ruleForOperand(ts: Compiler, node: TypeScript.Node, whole: TypeScript.BinaryExpression): Site["rule"] | null {
  const { kind } = whole.operatorToken;
  const isChain = ts.isBinaryExpression(node) && node.operatorToken.kind === kind;
  if (isChain || ts.isLiteralExpression(node) || ts.isObjectLiteralExpression(node)) return null;
  if (kind === ts.SyntaxKind.AmpersandAmpersandToken) return "always true";
  return kind === ts.SyntaxKind.BarBarToken ? "never true" : null;
}
