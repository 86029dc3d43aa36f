/**
 * Runs a large ASCII script, the bundle of the agent or of vigocli, and caches its compiled code for a faster
 * next start (AG-23). V8 does not check a cache well: it would run a damaged one, or that of another script of the same
 * length. So the cache file begins with the script file's identity and a checksum of the compiled code.
 */
import type { Script } from "node:vm";

// An `import` of these modules would also load the parts that Node otherwise loads on demand, and slow the start.
const fs = process.getBuiltinModule("node:fs");
const vm = process.getBuiltinModule("node:vm");
const { crc32 } = process.getBuiltinModule("node:zlib");

/** A cache is executable, so only one user may write it. */
interface Cache {
  readonly file: string;
  readonly owner: number;
}

interface ScriptOptions {
  /** Unless given, it lies beside the script and belongs to the script's owner. Null: there is none. */
  readonly cache?: Cache | null;
  /** The script, if the file is an executable that holds it. */
  readonly text?: string | undefined;
}

export class CachedScript {
  /** Whether the cache was used, so that the script did not have to be compiled. */
  readonly isCached: boolean;
  readonly #cache: Cache | null;
  /** Changes with the script's file and with Node. */
  readonly #origin: string;
  readonly #script: Script;

  constructor(path: string, { cache, text }: ScriptOptions = {}) {
    const { uid, ino, size, ctimeMs } = fs.statSync(path);
    this.#cache = cache === undefined ? { file: `${path}.cache`, owner: uid } : cache;
    this.#origin = [ino, size, ctimeMs, process.version, process.arch].join();
    const cachedData = this.#cache === null ? undefined : this.#load(this.#cache);
    this.#script = new vm.Script(text ?? fs.readFileSync(path, "latin1"), { filename: path, cachedData });
    this.isCached = this.#script.cachedDataRejected === false;
  }

  /** The value of the script. */
  run(): unknown {
    return this.#script.runInThisContext();
  }

  /** Saves the code that is compiled so far. */
  save(): void {
    if (this.isCached || this.#cache === null || process.geteuid?.() !== this.#cache.owner) return;
    try {
      const code = this.#script.createCachedData();
      fs.rmSync(this.#cache.file, { force: true });
      fs.writeFileSync(this.#cache.file, Buffer.concat([this.#headerOf(code), code]), { flag: "wx", mode: 0o644 });
    } catch {
      // On a full or read-only disk the next start compiles again.
    }
  }

  #load({ file, owner }: Cache): Buffer | undefined {
    try {
      const status = fs.lstatSync(file);
      if (!status.isFile() || status.uid !== owner || (status.mode & 0o022) !== 0) return undefined;
      const bytes = fs.readFileSync(file);
      const code = bytes.subarray(bytes.indexOf("\n") + 1);
      return this.#headerOf(code).equals(bytes.subarray(0, -code.length)) ? code : undefined;
    } catch {
      return undefined;
    }
  }

  /** It is padded, because V8 would copy code that is not aligned. */
  #headerOf(code: Buffer): Buffer {
    return Buffer.from(`${`${this.#origin},${crc32(code)}`.padEnd(127)}\n`);
  }
}
