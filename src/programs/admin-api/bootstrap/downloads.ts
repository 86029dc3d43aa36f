/**
 * Large files for many machines, beside check-ins on the same thread: all downloads together send one part in a turn of
 * the event loop, so a check-in waits for one part and not for one of each.
 */
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { sourceOfAddress } from "../../../adapters/os/connection-slots.ts";
import type { AgentFile } from "./agent-files.ts";

export interface DownloadLimits {
  readonly atOnce: number;
  /** A machine that takes no part for so long loses its place; it can resume. */
  readonly stallMs: number;
}

/** `end` is the first byte that is left out. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

interface Place {
  readonly source: string;
  readonly stream: Readable;
}

const partBytes = 256 * 1_024;

export class Downloads {
  readonly #limits: DownloadLimits;
  readonly #places = new Set<Place>();
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(limits: DownloadLimits = { atOnce: 200, stallMs: 120_000 }) {
    this.#limits = limits;
  }

  /** Spreads requests over turns of the event loop when they came together or waited for the same hash. */
  nextTurn(): Promise<unknown> {
    return (this.#lastTurn = this.#lastTurn.then(() => setImmediate()));
  }

  /** Null when there is no place for this client address. The place is free again when the stream closes. */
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

  /** Takes a place from the source that has most. A fixed share would hold up a site behind one NAT for nothing. */
  #makeRoomFor(source: string): boolean {
    const held = new Map<string, number>();
    for (const place of this.#places) held.set(place.source, (held.get(place.source) ?? 0) + 1);
    const most = Math.max(...held.values());
    if (most < (held.get(source) ?? 0) + 2) return false;
    // One that has sent nothing would end as an error of the server, after which no machine resumes.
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
