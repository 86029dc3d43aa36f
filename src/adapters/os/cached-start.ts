/** Starts a program that is bundled into one script from a cache of compiled code, in every packaged form. */
import { CachedScript } from "./cached-script.ts";

const fs = process.getBuiltinModule("node:fs");
const paths = process.getBuiltinModule("node:path");
const { crc32 } = process.getBuiltinModule("node:zlib");

interface Bundle {
  /** The name of the program, which is also that of its folder in the user's cache. */
  readonly program: string;
  /** The script, or the executable that has it `embedded`. */
  readonly path: string;
  readonly embedded?: string | undefined;
  /** The URL that the script takes for its own. */
  readonly url: string;
  /**
   * A cache holds the code that one run has compiled, and all of it is loaded at each start. So each group of commands
   * has its own. A wrong guess here costs only time.
   */
  readonly group: string;
  /** Whether a run that ends with this code has compiled what the next one needs. */
  readonly isTypical: (exitCode: number) => boolean;
  readonly require: (name: string) => unknown;
}

/** The owner of a bundle keeps its caches beside it; all other caches are in the user's own folder. */
export function startBundle({ program, path, embedded, url, group, isTypical, require }: Bundle): void {
  const user = process.geteuid?.() ?? -1;
  const isOwn = embedded === undefined && fs.statSync(path).uid === user;
  const folder = isOwn ? paths.dirname(path) : userCacheFolder(program, user);
  // Two installations would otherwise keep replacing each other's caches.
  const installation = isOwn ? "program" : crc32(path).toString(16);
  const cache =
    folder === null ? null : { file: paths.join(folder, `${installation}.${group}.cjs.cache`), owner: user };
  const script = new CachedScript(path, { cache, text: embedded });
  process.once("exit", (code) => isTypical(code) && script.save());
  // An explicit exit skips freeing the heap, which saves time.
  process.once("beforeExit", () => process.exit());
  (script.run() as (load: typeof require, url: string) => void)(require, url);
}

/**
 * Makes ~/.cache/PROGRAM. Null if that fails, or if another user could put code there, as when sudo has kept HOME
 * (AG-23). `writersOf` knows more cases, but loading it would cost much of what the cache saves.
 */
function userCacheFolder(program: string, user: number): string | null {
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
    for (const name of [paths.basename(base), program]) {
      if (!isSafe(folder)) return null;
      fs.mkdirSync(paths.join(folder, name), { recursive: true, mode: 0o700 });
      folder = fs.realpathSync.native(paths.join(folder, name));
    }
    return isSafe(folder) && (fs.statSync(folder).mode & 0o022) === 0 ? folder : null;
  } catch {
    return null;
  }
}
