/**
 * Finds the agent programs that this server offers to machines, for installation and for upgrades. Each kind of agent
 * is a file of the server's own version in `agents/`, of the installation or else of the data directory. The kind
 * `script`, the agent as JavaScript, is packed from this installation if there is no such file.
 */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, stat } from "node:fs/promises";
import { join } from "node:path";
import { systemCode } from "../../adapters/os/refused.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import {
  agentFileName,
  agentFileOf,
  agentKinds,
  type AgentFile,
  type AgentKind,
} from "../admin-api/bootstrap/agent-files.ts";
import { installation, makeAgentPackage } from "./agent-package.ts";

export class AgentFiles {
  readonly #folders: readonly string[];
  readonly #known = new Map<AgentKind, { readonly stamp: string; readonly file: Promise<AgentFile> }>();
  #listing: Promise<readonly AgentFile[]> | null = null;

  constructor(dataDir: string) {
    this.#folders = [installation, dataDir].map((top) => join(top, "agents"));
  }

  /** Concurrent callers share one reading of the disk. Rejects when the installation is incomplete. */
  list(): Promise<readonly AgentFile[]> {
    this.#listing ??= Promise.all(agentKinds.map((kind) => this.#find(kind)))
      .then((files) => files.filter((file) => file !== null))
      .finally(() => (this.#listing = null));
    return this.#listing;
  }

  async #find(kind: AgentKind): Promise<AgentFile | null> {
    for (const folder of this.#folders) {
      const path = join(folder, agentFileName(softwareVersion, kind));
      try {
        const status = await stat(path);
        const stamp = [path, status.ino, status.size, status.ctimeMs].join();
        if (status.isFile()) return await this.#once(kind, stamp, () => fileAt(kind, path));
      } catch (caught) {
        if (systemCode(caught) === undefined) throw caught;
      }
    }
    return kind === "script" ? this.#once(kind, "", async () => agentFileOf(kind, await makeAgentPackage())) : null;
  }

  /** Caches the result of `make` for as long as the file's `stamp` stays the same. A failure is not cached. */
  #once(kind: AgentKind, stamp: string, make: () => Promise<AgentFile>): Promise<AgentFile> {
    const known = this.#known.get(kind);
    if (known?.stamp === stamp) return known.file;
    const file = make();
    this.#known.set(kind, { stamp, file });
    file.catch(() => this.#known.delete(kind));
    return file;
  }
}

async function fileAt(kind: AgentKind, path: string): Promise<AgentFile> {
  const hash = createHash("sha256");
  const stream = createReadStream(path);
  for await (const part of stream as AsyncIterable<Buffer>) hash.update(part);
  return { kind, sha256: hash.digest("hex"), size: stream.bytesRead, read: (at, length) => partOf(path, at, length) };
}

/** Opens the file anew for each part, so that a download holds no descriptor but that of its connection. */
async function partOf(path: string, at: number, length: number): Promise<Uint8Array> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, at);
  return buffer.subarray(0, bytesRead);
}
