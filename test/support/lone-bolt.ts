/** One bolt with its driver and no peers: the test moves its clock, and its keys come from a counter. */
import { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Boot } from "../../src/core/bolt/machine.ts";
import { Codec } from "../../src/core/driver/codec.ts";
import { Driver, type Observer } from "../../src/core/driver/driver.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import type { Ports } from "../../src/core/driver/ports.ts";
import { after, micros, type Micros } from "../../src/core/kernel/time.ts";
import { createStandInSignatures } from "../../src/adapters/crypto/stand-in.ts";
import { MemoryStore } from "../../src/adapters/store/memory.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import { harnessConfig } from "./bolt-config.ts";

export const loneSignatures = createStandInSignatures(7);

export class LoneBolt {
  readonly driver: Driver;
  /** All random bytes drawn, seeds of keys among them. */
  readonly drawn: Uint8Array[] = [];
  #now: Micros = micros(1_000);
  #due: Micros | undefined;

  constructor(observer: Observer) {
    const signer = signerOf(loneSignatures, loneSignatures.generate(new Uint8Array(32).fill(1)));
    const store = new MemoryStore();
    const config = harnessConfig("east");
    const boot: Boot = { seed: 5, key: signer.id, config, saved: store.saved(), wallMs: 1_000 };
    const ports: Ports = {
      clock: { now: () => this.#now, wallMs: () => 1_000 + Math.floor(this.#now / 1_000) },
      store,
      files: store,
      net: {
        multicast: (datagram) => void datagram.bytes(),
        send: () => undefined,
        call: (_to, _frame, _timeout, done) =>
          queueMicrotask(() => done({ ok: false, why: "unreachable", perhapsDone: false })),
        join: (_to, _frame, _timeout, done) =>
          queueMicrotask(() => done({ ok: false, why: "unreachable", perhapsDone: false })),
        push: (_to, _timeout, done) => queueMicrotask(() => done(false)),
        followKeyring: () => undefined,
      },
      randomBytes: (lengthBytes) => this.#draw(lengthBytes),
      wake: (at) => (this.#due = at),
      note: () => undefined,
      stopped: () => undefined,
    };
    const machine = Bolt.create(boot, this.#now);
    const codec = new Codec(loneSignatures, config.spannerId);
    this.driver = new Driver({ machine, ports, signatures: loneSignatures, self: signer, codec, observer });
    this.driver.start(boot);
  }

  /** Sends an operator's request and waits for the answer. */
  async ask(request: AdminRequest): Promise<AdminAnswer> {
    return new Promise((resolve) => this.driver.onAdmin("test", request, resolve));
  }

  /** Moves the clock, and handles all deadlines until then. */
  async advance(span: Micros): Promise<void> {
    const until = after(this.#now, span);
    for (;;) {
      await Promise.resolve();
      if (this.#due === undefined || this.#due > until) break;
      this.#now = micros(Math.max(this.#now, this.#due));
      this.driver.onDue();
    }
    this.#now = until;
    this.driver.onWall();
  }

  #draw(lengthBytes: number): Uint8Array {
    const bytes = new Uint8Array(lengthBytes).map((_, at) => 17 * this.drawn.length + 31 * at + 7);
    this.drawn.push(bytes);
    return bytes;
  }
}
