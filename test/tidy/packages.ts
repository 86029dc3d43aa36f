/** Whether what is pinned is used, and what is used is pinned (TI-20). */
import ts from "typescript";
import { importsOf, walk, type Source } from "./source.ts";

export interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

/** Pinned although no source of ours names them, with the reason. */
export const unnamed: ReadonlyMap<string, string> = new Map([
  ["oxlint-tsgolint", "oxlint looks for it to judge what needs types"],
  ["tsx", "scripts in package.json run sources with it"],
  ["kubernetes-types", "a test has the compiler check the shipped Job against it"],
]);

/** Packages that nobody needs, and imports of what is not pinned. */
export function usageFindings(
  { dependencies, devDependencies }: Manifest,
  sources: readonly Source[],
  allowed: ReadonlyMap<string, string> = new Map(),
): string[] {
  const pinned = Object.keys({ ...dependencies, ...devDependencies });
  const used = new Set(sources.flatMap((source) => [...packagesOf(source), ...namedIn(source, pinned)]));
  const isUsed = (name: string): boolean => used.has(name) || (name.startsWith("@types/") && isTyped(name));
  const isTyped = (name: string): boolean => {
    const typed = name.slice("@types/".length);
    return typed === "node" || used.has(typed) || allowed.has(typed);
  };
  return [
    ...pinned.filter((name) => !isUsed(name) && !allowed.has(name)).map((name) => `TI-20 pinned and not used: ${name}`),
    ...[...allowed.keys()]
      .filter((name) => used.has(name) || !pinned.includes(name))
      .map((name) => `TI-20 exception without need: ${name} is used or gone`),
    ...sources.flatMap((source) => strangers(source, pinned)),
  ];
}

function strangers(source: Source, known: readonly string[]): string[] {
  const found = packagesOf(source).filter((name) => !known.includes(name));
  return [...new Set(found)].map((name) => `TI-20 imported and not pinned: ${name} in ${source.path}`);
}

/** The packages of a source's imports, without what Node has built in. */
function packagesOf(source: Source): string[] {
  return importsOf(source).flatMap(({ target, isRelative }) => {
    if (isRelative || target.startsWith("node:")) return [];
    return [target.split("/", target.startsWith("@") ? 2 : 1).join("/")];
  });
}

/**
 * Packages that a source names instead of importing them: a tool by the path or name of its program, in scripts, and a
 * package of a scope anywhere, since such a name means nothing else.
 */
function namedIn(source: Source, pinned: readonly string[]): string[] {
  const isScript = /^(\.ci|src\/packaging)\//u.test(source.path);
  if (!isScript && source.path.startsWith("test/tidy/")) return [];
  const found: string[] = [];
  walk(source, (node) => {
    if (!ts.isStringLiteralLike(node) || (!isScript && !node.text.includes("@"))) return;
    for (const name of pinned) {
      const isNamed = node.text === name || node.text.replace("node_modules/", "").startsWith(`${name}/`);
      const isProgram = isScript && (isNamed || node.text === name.split("/").at(-1));
      if (isProgram || (isNamed && name.startsWith("@"))) found.push(name);
    }
  });
  return found;
}
