/** Tells the format of an archive by its bytes. Node unpacks gzip and zip; the machine's programs the others. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fstatSync } from "node:fs";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { plainEnvironment } from "../commands/program.ts";
import { piecesOf, readAt, zipSpan } from "./archive-bytes.ts";
import { badArchive, type Member } from "./archive-member.ts";
import { blockBytes, isTarHeader, tarMembers } from "./tar-reader.ts";

const tools = [
  { start: /^fd377a585a00/u, program: "xz", options: ["--memlimit-decompress=512MiB"], from: "xz-utils" },
  { start: /^425a683[1-9]314159/u, program: "bzip2", options: [], from: "bzip2" },
  // Pzstd begins with a skippable frame (RFC 8878).
  { start: /^(?:28b52ffd|5.2a4d18)/u, program: "zstd", options: [], from: "zstd" },
] as const;

/** The members of an open archive. Throws `Refused`: ARCHIVE_BAD, ARCHIVE_TOOL, ARCHIVE_TOO_LARGE. */
export async function* membersOf(descriptor: number, signal: AbortSignal): AsyncGenerator<Member> {
  const { size } = fstatSync(descriptor);
  const head = readAt(descriptor, 0, Math.min(size, blockBytes));
  const start = head.toString("hex", 0, 8);
  const tool = tools.find((one) => one.start.test(start));
  const isGzip = start.startsWith("1f8b");
  // A zip is known by its end, which a tar has too if its last file is a zip.
  if (tool === undefined && !isGzip && !isTarHeader(head)) {
    const span = zipSpan(descriptor, size);
    if (span !== null) return yield* (await import("./zip-reader.ts")).zipMembers(descriptor, span);
    if (start.startsWith("504b0304")) throw badArchive("it is cut off, or its list of entries is damaged");
  }
  const packed = Readable.from(piecesOf(descriptor, 0, size), { objectMode: false, signal });
  packed.on("error", () => undefined);
  try {
    if (tool !== undefined) yield* through(tool, packed);
    else if (!isGzip) yield* tarMembers(packed);
    else yield* tarMembers(pipeline(packed, createGunzip({ chunkSize: 262_144 }), () => undefined));
  } finally {
    packed.destroy();
  }
}

async function* through({ program, options, from }: (typeof tools)[number], packed: Readable): AsyncGenerator<Member> {
  const child = spawn(program, ["-dc", ...options], { env: plainEnvironment, stdio: ["pipe", "pipe", "ignore"] });
  try {
    await once(child, "spawn");
  } catch (caught) {
    if (systemCode(caught) !== "ENOENT") throw caught;
    const message = `The archive is packed by ${program}, which this machine lacks; let it depend on \`package: ${from}\`.`;
    throw new Refused({ code: "ARCHIVE_TOOL", message });
  }
  const ended = once(child, "exit");
  pipeline(packed, child.stdin, () => undefined);
  async function* output(): AsyncGenerator<Buffer> {
    yield* child.stdout;
    const [code] = (await ended) as [number | null];
    if (code !== 0) throw badArchive(`${program} cannot read it`);
  }
  try {
    yield* tarMembers(output());
  } finally {
    child.kill("SIGKILL");
    child.stdout.destroy();
    await ended;
  }
}
