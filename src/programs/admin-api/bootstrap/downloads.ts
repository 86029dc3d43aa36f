/**
 * Sends the large archives of the agent to many new machines at once, without delaying the check-ins that the same
 * thread answers. All downloads share one queue, which sends one part of one file in each turn of the event loop. So a
 * check-in waits for one part at most, however many downloads are under way.
 */
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { sourceOfAddress } from "../../../adapters/os/connection-slots.ts";
import type { AgentFile } from "./agent-files.ts";

export interface DownloadLimits {
  readonly atOnce: number;
  /** A download whose client reads nothing for this long is ended; the client can resume it. */
  readonly stallMs: number;
}

/** `end` is the first byte that is left out. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** One of the `atOnce` places for downloads, with the network address of the client that holds it. */
interface Place {
  readonly source: string;
  readonly stream: Readable;
}

const partBytes = 256 * 1_024;

export class Downloads {
  readonly #limits: DownloadLimits;
  readonly #places = new Set<Place>();
  /** The end of the shared queue: work that is chained to it runs after all that was queued before. */
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(limits: DownloadLimits = { atOnce: 200, stallMs: 120_000 }) {
    this.#limits = limits;
  }

  /** Resolves in a turn of the event loop of its own, to spread out requests that became ready at the same moment. */
  nextTurn(): Promise<unknown> {
    return (this.#lastTurn = this.#lastTurn.then(() => setImmediate()));
  }

  /** A stream of this range of the file, or null if this client gets no place. Closing the stream frees its place. */
  open(file: AgentFile, { start, end }: ByteRange, address: string): Readable | null {
    const source = sourceOfAddress(address);
    if (this.#places.size >= this.#limits.atOnce && !this.#makeRoomFor(source)) return null;
    let at = start;
    const sendPart = async (): Promise<void> => {
      await setImmediate();
      if (stream.destroyed) return;
      const part = await file.read(at, Math.min(partBytes, end - at));
      if (part.length === 0) throw new Error("the file of the agent became shorter");
      at += part.length;
      stall.refresh();
      stream.push(part);
    };
    const stream = new Readable({
      highWaterMark: 0,
      read: () => {
        if (at >= end) stream.push(null);
        else this.#lastTurn = this.#lastTurn.then(sendPart).catch((caught: unknown) => stream.destroy(caught as Error));
      },
    });
    const stall = setTimeout(() => stream.destroy(), this.#limits.stallMs).unref();
    const place = { source, stream };
    this.#places.add(place);
    return stream.once("close", () => {
      clearTimeout(stall);
      this.#places.delete(place);
    });
  }

  /**
   * When all places are taken, ends a download of the source that holds most, if that has at least two more than
   * `source`. A fixed limit per source would slow down a site behind one NAT even while places are free.
   */
  #makeRoomFor(source: string): boolean {
    const held = new Map<string, number>();
    for (const place of this.#places) held.set(place.source, (held.get(place.source) ?? 0) + 1);
    const most = Math.max(...held.values());
    if (most < (held.get(source) ?? 0) + 2) return false;
    // Only a download that has sent bytes is ended. Any other would end as a server error, which no machine retries.
    const newest = [...this.#places].findLast((one) => held.get(one.source) === most && one.stream.readableDidRead);
    if (newest === undefined) return false;
    newest.stream.destroy();
    return this.#places.delete(newest);
  }
}

/** What a Range header asks for, which may be nothing; null for a form that HTTP lets a server ignore. */
export function rangeOf(header: string | undefined, size: number): ByteRange | null {
  const [, first = "", last = ""] = /^bytes=(\d*)-(\d*)$/u.exec(header ?? "") ?? [];
  if (first === "") return last === "" ? null : { start: Math.max(0, size - Number(last)), end: size };
  return { start: Number(first), end: last === "" ? size : Math.min(size, Number(last) + 1) };
}
