/**
 * Runs a large ASCII script, the bundle of the agent or of vigocli, and caches its compiled code beside it for a faster
 * next start (AG-23). V8 does not check a cache well: it would run a damaged one, or that of another script of the same
 * length. So the cache file begins with a digest of the compiled code and of the script file's identity.
 */
import type { Script } from "node:vm";

// An `import` of these modules would also load the parts that Node otherwise loads on demand, and slow the start.
const fs = process.getBuiltinModule("node:fs");
const vm = process.getBuiltinModule("node:vm");
const { createHash } = process.getBuiltinModule("node:crypto");

const digestBytes = 32;

export class CachedScript {
  /** Whether the cache was used, so that the script did not have to be compiled. */
  readonly isCached: boolean;
  readonly #cacheFile: string;
  readonly #owner: number;
  /** Changes with the script's file and with Node. */
  readonly #origin: string;
  readonly #script: Script;

  constructor(path: string) {
    const { uid, ino, size, ctimeMs } = fs.statSync(path);
    this.#cacheFile = `${path}.cache`;
    this.#owner = uid;
    this.#origin = [ino, size, ctimeMs, process.version, process.arch].join();
    const cachedData = this.#load();
    this.#script = new vm.Script(fs.readFileSync(path, "latin1"), { filename: path, cachedData });
    this.isCached = this.#script.cachedDataRejected === false;
  }

  /** The value of the script. */
  run(): unknown {
    return this.#script.runInThisContext();
  }

  /** Saves the code that is compiled so far. A cache is executable, so only the owner of the script writes one. */
  save(): void {
    if (this.isCached || process.geteuid?.() !== this.#owner) return;
    try {
      const code = this.#script.createCachedData();
      fs.rmSync(this.#cacheFile, { force: true });
      fs.writeFileSync(this.#cacheFile, Buffer.concat([this.#digestOf(code), code]), { flag: "wx", mode: 0o644 });
    } catch {
      // On a full or read-only disk the next start compiles again.
    }
  }

  #load(): Buffer | undefined {
    try {
      const status = fs.lstatSync(this.#cacheFile);
      if (!status.isFile() || status.uid !== this.#owner || (status.mode & 0o022) !== 0) return undefined;
      const bytes = fs.readFileSync(this.#cacheFile);
      const code = bytes.subarray(digestBytes);
      return this.#digestOf(code).equals(bytes.subarray(0, digestBytes)) ? code : undefined;
    } catch {
      return undefined;
    }
  }

  #digestOf(code: Buffer): Buffer {
    return createHash("sha256").update(this.#origin).update(code).digest();
  }
}
