/** The forms in which a server hands out its agent, and their names. */

/** Processors as Node names them. */
export const processors = ["x64", "arm64"] as const;
export type Processor = (typeof processors)[number];

/** `script` runs on the machine's Node; the others carry their own. */
export type AgentKind = "script" | `linux-${Processor}`;
export const agentKinds: readonly AgentKind[] = ["script", ...processors.map((one) => `linux-${one}` as const)];

/** A gzipped tar. */
export interface AgentFile {
  readonly kind: AgentKind;
  /** Hex. */
  readonly sha256: string;
  readonly size: number;
  /** Gives fewer bytes at the end of the file. Rejects when the file is gone. */
  readonly read: (at: number, length: number) => Promise<Uint8Array>;
}

export interface AgentManifest {
  readonly version: string;
  readonly files: readonly (Omit<AgentFile, "read"> & { readonly path: string })[];
}

export function routeOf(kind: AgentKind): string {
  return kind === "script" ? "/bootstrap/agent.tgz" : `/bootstrap/vigo-${kind}.tgz`;
}

/** The name of an agent's archive among the files of a release. */
export function agentFileName(version: string, kind: AgentKind): string {
  return `vigo-${version}-${kind}.tgz`;
}

export function agentFileOf(kind: AgentKind, { bytes, sha256 }: { bytes: Uint8Array; sha256: string }): AgentFile {
  return { kind, sha256, size: bytes.length, read: (at, length) => Promise.resolve(bytes.subarray(at, at + length)) };
}
