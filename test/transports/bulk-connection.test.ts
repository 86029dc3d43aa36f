/** Both ends of a bulk connection, joined by pipes whose messages and time the test moves. */
import { EventEmitter } from "node:events";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { PeerMessage } from "../../src/core/wire/gen/spanner_pb.ts";
import { BulkConnection, type BulkDial } from "../../transports/grpc/bulk-connection.ts";
import { Pipe } from "../../transports/grpc/pipe.ts";
import { carrying } from "../../transports/grpc/service.ts";

type Pair<T> = readonly [T, T];
type Side = 0 | 1;
type Way = (() => void)[];

const both = <T>(make: (at: Side, other: Side) => T): Pair<T> => [make(0, 1), make(1, 0)];
const ticket = new Uint8Array(32);
const carriedOf = ({ message }: PeerMessage) => (message.case === "carried" ? message.value : expect.unreachable());

class Link {
  nowMs = 0;
  /** Each is one direction of a connection, and keeps its order. The first two are the stream's. */
  readonly ways: [Way, Way, ...Way[]] = [[], []];
  readonly got: [bigint[], bigint[]] = [[], []];
  readonly endings: string[] = [];
  open = 0;
  bulkMessages = 0;
  readonly ends: Pair<BulkConnection>;

  constructor() {
    const dial: BulkDial = (shown, done) => this.ways.push([() => this.#connect(shown, done)]);
    this.ends = both(
      (at, other) =>
        new BulkConnection(
          { ticket, dial: at === 0 ? dial : null },
          {
            write: (message, written) => {
              this.ways[at].push(() => {
                if (carriedOf(message).wantsBulk) this.ends[other].onWanted();
                this.#take(other, message);
                written?.();
              });
            },
            onMessage: (message) => this.#take(at, message),
            nowMs: () => this.nowMs,
          },
        ),
    );
  }

  post(from: Side, call: bigint): void {
    this.ends[from].outbox.post("reply", call, carrying({ call, isReply: true }), 60_000);
  }

  pass(ms: number): void {
    this.nowMs += ms;
    this.endings.push(...this.ends.flatMap((end) => end.tend() ?? []));
  }

  /** Moves one message, and returns whether there was any. */
  move(choice = 0): boolean {
    const busy = this.ways.filter((way) => way.length > 0);
    busy[choice % busy.length]?.shift()?.();
    return busy.length > 0;
  }

  rest(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      while (this.move());
      this.pass(1_000);
    }
  }

  #take(at: Side, message: PeerMessage): void {
    if (carriedOf(message).call !== 0n) this.got[at].push(carriedOf(message).call);
  }

  #connect(shown: Uint8Array, done: (pipe: Pipe | null) => void): void {
    const sockets = both(() => new EventEmitter());
    const ways = both((): Way => []);
    const bytesRead: [number, number] = [0, 0];
    let isOpen = true;
    const [near, far] = both((at, other) => {
      const write = (message: PeerMessage, written: () => void): boolean => {
        this.bulkMessages++;
        ways[at].push(() => (bytesRead[other]++, sockets[other].emit("data", message), written()));
        return true;
      };
      const destroy = (): void => {
        if (isOpen) this.open--;
        isOpen = false;
        ways[at].splice(0, Infinity, () => sockets[other].emit("close"));
      };
      const duplex = Object.assign(sockets[at], { write, end: () => undefined });
      return new Pipe(duplex, { destroy, bytesRead: () => bytesRead[at] });
    });
    this.open++;
    this.ways.push(...ways);
    near.attach({ onMessage: () => done(near), onEnded: () => done(null) });
    if (!this.ends[1].accept(shown, far)) far.cut();
  }
}

test("TR-114 an idle bulk connection is closed, costs nothing then, and is opened again by either end", () => {
  const link = new Link();
  for (const from of [0, 1, 0] as const) {
    link.post(from, 1n);
    link.rest(2);
    expect(link.open).toBe(1);
    link.rest(28);
    const { bulkMessages } = link;
    link.rest(600);
    expect([link.open, link.bulkMessages, link.endings]).toEqual([0, bulkMessages, []]);
  }
  expect(link.got).toEqual([[1n], [1n, 1n]]);
});

test("TR-114 however frames and a closing cross, each frame arrives once and the stream holds", async () => {
  const step = fc.oneof(
    { weight: 1, arbitrary: fc.record({ from: fc.constantFrom<Side>(0, 1) }) },
    { weight: 2, arbitrary: fc.record({ ms: fc.constantFrom(500, 10_000, 25_000) }) },
    { weight: 8, arbitrary: fc.record({ choice: fc.nat(5) }) },
  );
  await fc.assert(
    fc.property(fc.array(step, { minLength: 80, maxLength: 200 }), (steps) => {
      const link = new Link();
      const sent: [bigint[], bigint[]] = [[], []];
      for (const [at, one] of steps.entries()) {
        if ("ms" in one) link.pass(one.ms);
        else if ("choice" in one) link.move(one.choice);
        else {
          link.post(one.from, BigInt(at + 1));
          sent[one.from === 0 ? 1 : 0].push(BigInt(at + 1));
        }
      }
      link.rest(90);
      expect(link.got.map((calls) => calls.toSorted((a, b) => Number(a - b)))).toEqual(sent);
      expect([link.open, link.endings]).toEqual([0, []]);
    }),
    { numRuns: 500 },
  );
});
