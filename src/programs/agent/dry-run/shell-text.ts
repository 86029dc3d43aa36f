/** Guesses from the text of a shell command which files it reads or changes. */
import { resolve } from "node:path/posix";

/** Programs whose answer depends on nothing but the files that they are given. */
const fileReaders: ReadonlySet<string> = new Set(
  "test [ grep cmp diff cat ls stat readlink true false exit".split(" "),
);
const rootVariable = /\$(?:VIGO_ROOT\b|\{VIGO_ROOT\})/gu;

export function wordsIn(text: string): readonly string[] {
  const plain = text.replaceAll(rootVariable, "").replaceAll(/["']/gu, "");
  const quoted = [...text.replaceAll(rootVariable, "").matchAll(/"([^"]*)"|'([^']*)'/gu)].map(
    ([, a, b]) => a ?? b ?? "",
  );
  return [...plain.split(/[\s;&|<>()=`]+/u), ...quoted].filter((word) => word !== "");
}

/** Each word of the text as a path. For a glob pattern it is the folder that the pattern searches. */
export function pathsIn(text: string, cwd: string | null, root: string | null): readonly string[] {
  return wordsIn(text).map((word) => {
    const inRoot = root !== null && word.startsWith(`${root}/`) ? word.slice(root.length) : word;
    const names = inRoot.split("/");
    const pattern = names.findIndex((name) => /[*?$]/u.test(name));
    return resolve("/", cwd ?? "/", (pattern < 0 ? names : names.slice(0, pattern)).join("/"));
  });
}

/** Whether a guard looks at nothing but the paths that stand in it. */
export function readsOnlyNamed(guard: string): boolean {
  const text = guard.replaceAll(rootVariable, "");
  if (/[`~(]|\$[\w{]/u.test(text)) return false;
  const commands = text.replaceAll(/"[^"]*"|'[^']*'|>&\d/gu, "x").split(/[;&|\n]+/u);
  return commands.every((command) => fileReaders.has(/[^\s!]+/u.exec(command)?.[0] ?? "true"));
}

/** Whether a guard answers the same on any machine. */
export function isConstant(guard: string): boolean {
  return /^(?:true|false|exit \d+)$/u.test(guard.trim());
}
