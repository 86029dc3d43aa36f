/** Reads an open file piece by piece. Unlike a stream of Node, it never closes the descriptor. */
import { read } from "node:fs";
import { promisify } from "node:util";

const chunkBytes = 262_144;
const readAt = promisify(read);

export async function* chunksOf(descriptor: number): AsyncGenerator<Buffer> {
  for (let at = 0; ;) {
    const { buffer, bytesRead } = await readAt(descriptor, Buffer.allocUnsafe(chunkBytes), 0, chunkBytes, at);
    if (bytesRead === 0) return;
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
