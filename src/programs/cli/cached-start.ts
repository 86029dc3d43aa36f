/** Starts the bundle of vigocli from a cache of compiled code, in every packaged form. */
import { CachedScript } from "../../adapters/os/cached-script.ts";
import { exitCodes } from "../../core/kernel/errors/exit-codes.ts";
import { firstWords, shortcuts } from "./tasks.ts";

const fs = process.getBuiltinModule("node:fs");
const paths = process.getBuiltinModule("node:path");
const { crc32 } = process.getBuiltinModule("node:zlib");

/** Modules of Node that few commands use: they are loaded when something of them is first read. */
const rare = /^(?:node:)?(?:child_process|crypto|dns|fs\/promises|https|tls|worker_threads)$/u;

/**
 * `path` is the bundle, or the executable that has it `embedded`. The owner of a bundle keeps its caches beside it;
 * all other caches are in the user's own folder.
 */
export function startCached(path: string, url: string, embedded?: string): void {
  const user = process.geteuid?.() ?? -1;
  const isOwn = embedded === undefined && fs.statSync(path).uid === user;
  const folder = isOwn ? paths.dirname(path) : userCacheFolder(user);
  // Two installations would otherwise keep replacing each other's caches.
  const installation = isOwn ? "program" : crc32(path).toString(16);
  const name = `${installation}.${groupIn(process.argv.slice(2))}.cjs.cache`;
  const cache = folder === null ? null : { file: paths.join(folder, name), owner: user };
  const script = new CachedScript(path, { cache, text: embedded });
  process.once("exit", (code) => (code === exitCodes.done || code === exitCodes.partial) && script.save());
  // An explicit exit skips freeing the heap, which saves time.
  process.once("beforeExit", () => process.exit());
  (script.run() as (require: typeof loadLate, url: string) => void)(loadLate, url);
}

/**
 * A cache holds the code that one run has compiled, and all of it is loaded at each start. So each group of commands
 * has its own, and help and completion, which run no command, have another. A wrong guess here costs only time.
 */
function groupIn(args: readonly string[]): string {
  if (args.some((word) => ["--help", "-h", "help", "complete"].includes(word))) return "help";
  return args.flatMap((word) => shortcuts.get(word) ?? word).find((word) => firstWords.includes(word)) ?? "help";
}

/**
 * Makes ~/.cache/vigocli. Null if that fails, or if another user could put code there, as when sudo has kept HOME
 * (AG-23). `writersOf` knows more cases, but loading it would cost much of what the cache saves.
 */
function userCacheFolder(user: number): string | null {
  const { XDG_CACHE_HOME: named = "", HOME: home = "" } = process.env;
  const base = paths.isAbsolute(named) ? named : paths.join(home, ".cache");
  const isSafe = (path: string): boolean => {
    const { uid, mode } = fs.lstatSync(path);
    const isShared = (mode & 0o022) !== 0 && (mode & 0o1000) === 0;
    return (uid === 0 || uid === user) && !isShared && (path === "/" || isSafe(paths.dirname(path)));
  };
  if (!paths.isAbsolute(base)) return null;
  try {
    let folder = fs.realpathSync.native(paths.dirname(base));
    for (const name of [paths.basename(base), "vigocli"]) {
      if (!isSafe(folder)) return null;
      fs.mkdirSync(paths.join(folder, name), { recursive: true, mode: 0o700 });
      folder = fs.realpathSync.native(paths.join(folder, name));
    }
    return isSafe(folder) && (fs.statSync(folder).mode & 0o022) === 0 ? folder : null;
  } catch {
    return null;
  }
}

/** The `require` that the bundle gets. For a rare module it returns a proxy, which loads the module at its first use. */
function loadLate(name: string): unknown {
  const loaded = (): object => process.getBuiltinModule(name) as object;
  if (!rare.test(name)) return loaded();
  return new Proxy({}, { get: (_, key): unknown => Reflect.get(loaded(), key), ownKeys: () => Object.keys(loaded()) });
}
