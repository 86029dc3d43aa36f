/**
 * A byzantine peer with a valid key, and the bolt it attacks. The bolt starts from the disk of a simulated spanner; all
 * messages, requests and replies it receives are mutations of recorded ones, as bytes.
 */
import type { SimProcess } from "../../sim/world/process.ts";
import { DiskStore } from "../../sim/world/disk-store.ts";
import { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Boot } from "../../src/core/bolt/machine.ts";
import { Codec } from "../../src/core/driver/codec.ts";
import { Driver, type Observer } from "../../src/core/driver/driver.ts";
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import type { SignatureScheme } from "../../src/core/driver/keys.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Random } from "../../src/core/kernel/random.ts";
import { micros, ofMs, type Micros } from "../../src/core/kernel/time.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import { frameBytesMax, type Frame } from "../../src/core/wire/frame.ts";
import { MemoryStore } from "../../src/adapters/store/memory.ts";

/** Recorded messages between bolts, and requests of operators. */
export class RecordedMessages {
  readonly frames: Frame[] = [];
  readonly orders: AdminRequest[] = [];

  readonly observer: Observer = {
    beforeStep: () => undefined,
    afterStep: (input) => {
      if (input.type === "message")
        this.frames.push({ type: "notification", message: input.message, heldMs: input.heldMs });
      else if (input.type === "reply" && input.outcome.ok) {
        this.frames.push({ type: "reply", reply: input.outcome.reply });
      } else if (input.type === "request") {
        if ("peer" in input.request) this.frames.push({ type: "request", request: input.request.peer });
        if ("admin" in input.request) this.orders.push(input.request.admin);
      }
    },
  };
}

/** Mutates recorded messages: changes values, swaps them with those of other messages, drops and repeats them. */
export class ByzantinePeer {
  readonly #random: Random;
  readonly #frames: readonly Frame[];
  readonly #values = new Map<string, unknown[]>();

  constructor(random: Random, frames: readonly Frame[]) {
    this.#random = random;
    this.#frames = frames;
    for (const frame of frames) this.#collect(frame);
  }

  /** The bytes of a mutated frame of this type; null when it cannot be encoded. */
  forge(kind: Frame["type"]): Uint8Array | null {
    const real = this.#frames.filter(({ type: frame }) => frame === kind);
    const changed = this.#change(this.#pick(real), [0, 10, 60, 250][this.#random.below(4)] ?? 0, "") as Frame;
    try {
      const bytes = new Codec(noVerifier, "").encode(changed);
      return bytes.length > frameBytesMax ? null : bytes;
    } catch {
      return null;
    }
  }

  #collect(value: unknown): void {
    if (typeof value !== "object" || value === null || value instanceof Uint8Array) return;
    for (const [key, inner] of Object.entries(value)) {
      const name = Array.isArray(value) ? "[]" : key;
      const known = this.#values.get(name) ?? [];
      if (known.length < 200 && inner !== undefined) this.#values.set(name, [...known, inner]);
      this.#collect(inner);
    }
  }

  #change(value: unknown, perMille: number, key: string): unknown {
    if (key !== "" && this.#random.below(1_000) < perMille) return this.#other(value, key);
    if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
    if (Array.isArray(value)) return value.map((item: unknown) => this.#change(item, perMille, "[]"));
    const fields = Object.entries(value).map(([name, inner]) => [name, this.#change(inner, perMille, name)] as const);
    return Object.fromEntries(fields);
  }

  #other(value: unknown, key: string): unknown {
    const known = this.#values.get(key) ?? [];
    if (known.length > 0 && this.#random.below(2) === 0) return this.#pick(known);
    if (typeof value === "number") return this.#pick([0, 1, value + 1, value * 2, 2 ** 32, Number.MAX_SAFE_INTEGER]);
    if (typeof value === "string") return this.#pick(["", value.slice(1), "0".repeat(64), "x".repeat(4_000)]);
    if (Array.isArray(value)) {
      const items: readonly unknown[] = value;
      return this.#pick([[], [...items, ...items], items.toReversed(), items.slice(1)]);
    }
    return typeof value === "boolean" ? !value : null;
  }

  #pick<T>(from: readonly T[]): T {
    const one = from[this.#random.below(from.length)];
    if (one === undefined) throw new Error("nothing was overheard");
    return one;
  }
}

const noVerifier = { verify: () => false, acceptsKey: () => false } as never;
const farMs = 3_600_000;

export class TargetBolt {
  readonly driver: Driver;
  #now: Micros = micros(1_000);
  #due: Micros | undefined;
  readonly #later: { readonly at: Micros; readonly run: () => void }[] = [];
  /** The number of mutated replies to its requests. */
  answered = 0;

  constructor(process: SimProcess, signatures: SignatureScheme, peer: ByzantinePeer) {
    const { config, signer, disk } = process;
    const wallMs = (): number => farMs * 24 * 365 * 60 + Math.floor(this.#now / 1_000);
    const boot: Boot = { seed: 5, key: signer.id, config, saved: disk.saved(), wallMs: wallMs() };
    const answer = (done: (outcome: CarrierOutcome) => void): void => {
      const bytes = peer.forge("reply");
      this.answered++;
      this.#in(1, () => done(bytes === null ? gone : { ok: true, reply: { bytes } }));
    };
    this.driver = new Driver({
      machine: Bolt.create(boot, this.#now),
      ports: {
        clock: { now: () => this.#now, wallMs },
        files: new MemoryStore(),
        store: new DiskStore(
          disk,
          (delayUs, run) => this.#in(delayUs / 1_000, run),
          () => 100,
        ),
        net: {
          multicast: (datagram) => void datagram.bytes(),
          send: (_to, frame) => void frame.bytes(),
          call: (_to, _frame, _timeout, done) => answer(done),
          join: (_to, _frame, _timeout, done) => answer(done),
          push: (_to, _timeout, done) => this.#in(1, () => done(false)),
          followKeyring: () => undefined,
        },
        randomBytes: (lengthBytes) => new Uint8Array(lengthBytes).map((_, at) => (at * 31 + this.#now) % 256),
        wake: (at) => (this.#due = at),
        note: () => undefined,
        stopped: () => undefined,
      },
      signatures,
      self: signer,
      codec: new Codec(signatures, config.spannerId),
      observer: null,
    });
    this.driver.start(boot);
  }

  receive(from: BoltId, bytes: Uint8Array): void {
    this.driver.onMessage(from, { bytes });
  }

  receiveRequest(from: BoltId, bytes: Uint8Array): void {
    this.driver.onRequest({ type: "bolt", bolt: from }, { bytes }, ofMs(3_000), (reply) => void reply.bytes());
  }

  ask(request: AdminRequest, answer: (answer: AdminAnswer) => void): void {
    this.driver.onAdmin("test", request, answer);
  }

  /** Moves the clock, and handles deadlines and delayed actions in order. */
  advance(ms: number): void {
    const until = this.#now + ofMs(ms);
    for (;;) {
      const [next] = this.#later.sort((a, b) => a.at - b.at);
      const at = Math.min(next?.at ?? Infinity, this.#due ?? Infinity);
      if (at > until) break;
      this.#now = micros(Math.max(this.#now, at));
      if (next?.at === at) this.#later.shift()?.run();
      else this.driver.onDue();
    }
    this.#now = micros(until);
  }

  #in(ms: number, run: () => void): void {
    this.#later.push({ at: micros(this.#now + ofMs(ms)), run });
  }
}

const gone = { ok: false, why: "unreachable", perhapsDone: true } as const;
