/** The entry of the built vigocli. It runs the bundle of main.ts from a cache of compiled code. */
import { CachedScript } from "../../adapters/os/cached-script.ts";

const load = process.getBuiltinModule("node:module").createRequire(import.meta.url);
/** Modules of Node that few commands use: they are loaded when something of them is first read. */
const rare = /^(?:node:)?(?:child_process|dns|fs\/promises|https|tls|worker_threads|zlib)$/u;

/**
 * The `require` that the bundle gets. For a rare module it returns a proxy, which loads the module at its first use.
 */
function loadLate(name: string): unknown {
  if (!rare.test(name)) return load(name);
  const loaded = (): object => load(name) as object;
  return new Proxy({}, { get: (_, key): unknown => Reflect.get(loaded(), key), ownKeys: () => Object.keys(loaded()) });
}

const script = new CachedScript(load.resolve("./program.cjs"));
process.once("exit", (code) => code === 0 && script.save());
// An explicit exit skips freeing the heap, which saves time.
process.once("beforeExit", () => process.exit());
(script.run() as (require: typeof loadLate, url: string) => void)(loadLate, import.meta.url);
