/** Makes the loops of a source count their turns for watch.ts. A bug can make a loop endless in any other file. */
import type * as TypeScript from "typescript";
import { parse, spanOf, watchName, wrapped, type Compiler, type Wrap } from "./syntax.ts";
import type { Work } from "./work.ts";

/** `file` is the path from the top of the checkout. */
export function withCountedLoops(ts: Compiler, file: string, text: string): string {
  const isProduct = file.startsWith("src/");
  // A `for of` is endless only if its body adds to the collection, which takes a bug in the product.
  if (!(isProduct ? /\b(?:for|while)\s*\(/u : /\bwhile \(|\bfor \((?!const)/u).test(text)) return text;
  const kind: keyof Work = isProduct ? "turns" : "simulatorTurns";
  const wraps: Wrap[] = [];
  const visit = (node: TypeScript.Node): void => {
    if (ts.isIterationStatement(node, false) && (isProduct || !ts.isForOfStatement(node))) {
      const head = text.slice(node.getStart(), node.statement.pos).replaceAll(/\s+/gu, " ");
      // A switch adds lines and calls, so the loop is named by its head, as far as that is unchanged.
      const place = JSON.stringify(`\`${head.split(watchName)[0]?.slice(0, 60)}\` in ${file}`);
      const count = `if (++$turns > ${watchName}.most.${kind}) ${watchName}.count("${kind}", $turns, ${place});`;
      wraps.push(
        {
          ...spanOf(ts.isLabeledStatement(node.parent) ? node.parent : node),
          before: "{ let $turns = 0; ",
          after: " }",
        },
        {
          ...spanOf(node.statement),
          before: `{ ${isProduct ? `${watchName}.most.allTurns++;` : ""} ${count} `,
          after: " }",
        },
      );
    }
    ts.forEachChild(node, visit);
  };
  visit(parse(ts, text));
  return wrapped(text, wraps);
}
