/** Starts the bundle of vigocli from a cache of compiled code, in every packaged form. */
import { startBundle } from "../../adapters/os/cached-start.ts";
import { exitCodes } from "../../core/kernel/errors/exit-codes.ts";
import { firstWords, shortcuts } from "./tasks.ts";

/** Modules of Node that few commands use: they are loaded when something of them is first read. */
const rare = /^(?:node:)?(?:child_process|crypto|dns|fs\/promises|https|tls|worker_threads)$/u;

/** `path` is the bundle, or the executable that has it `embedded`. */
export function startCached(path: string, url: string, embedded?: string): void {
  const isTypical = (code: number): boolean => code === exitCodes.done || code === exitCodes.partial;
  const group = groupIn(process.argv.slice(2));
  startBundle({ program: "vigocli", path, embedded, url, group, isTypical, require: loadLate });
}

/** Help and completion, which run no command, are a group of their own. */
function groupIn(args: readonly string[]): string {
  if (args.some((word) => ["--help", "-h", "help", "complete"].includes(word))) return "help";
  return args.flatMap((word) => shortcuts.get(word) ?? word).find((word) => firstWords.includes(word)) ?? "help";
}

/** The `require` that the bundle gets. For a rare module it returns a proxy, which loads the module at its first use. */
function loadLate(name: string): unknown {
  const loaded = (): object => process.getBuiltinModule(name) as object;
  if (!rare.test(name)) return loaded();
  return new Proxy({}, { get: (_, key): unknown => Reflect.get(loaded(), key), ownKeys: () => Object.keys(loaded()) });
}
