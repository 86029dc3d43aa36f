/**
 * Large files for many machines, beside check-ins on the same thread: all downloads together send one part in a turn of
 * the event loop, so a check-in waits for one part and not for one of each (PK-3).
 */
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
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

const partBytes = 256 * 1_024;

export class Downloads {
  readonly #limits: DownloadLimits;
  #count = 0;
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(limits: DownloadLimits = { atOnce: 200, stallMs: 120_000 }) {
    this.#limits = limits;
  }

  /** For requests that came together, or waited for the same hash, and would else be answered in one turn. */
  nextTurn(): Promise<unknown> {
    return (this.#lastTurn = this.#lastTurn.then(() => setImmediate()));
  }

  /** Null when all places are taken. The place is free again when the stream closes. */
  open(file: AgentFile, { start, end }: ByteRange): Readable | null {
    if (this.#count >= this.#limits.atOnce) return null;
    this.#count++;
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
    return stream.once("close", () => {
      clearTimeout(stall);
      this.#count--;
    });
  }
}

/** What a Range header asks for, which may be nothing; null for a form that HTTP lets a server ignore. */
export function rangeOf(header: string | undefined, size: number): ByteRange | null {
  const [, first = "", last = ""] = /^bytes=(\d*)-(\d*)$/u.exec(header ?? "") ?? [];
  if (first === "") return last === "" ? null : { start: Math.max(0, size - Number(last)), end: size };
  return { start: Number(first), end: last === "" ? size : Math.min(size, Number(last) + 1) };
}
