/** Both ends of a copy without bolts, on disks in memory. The test moves the clock; all that happens takes 1 ms. */
import { StoredCopies } from "../../src/adapters/store/stored-copies.ts";
import { StoredState } from "../../src/adapters/store/stored-state.ts";
import type { CopyPlan } from "../../src/core/bolt/machine.ts";
import { notNamed } from "../../src/core/copy/refusals.ts";
import type { CopiesPort, NetPort, StandbyContact, StorePort } from "../../src/core/driver/ports.ts";
import { Replication } from "../../src/core/driver/replication.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import { copiedTables, type CopyAnswer, type CopyRequest, type SendingStatus } from "../../src/core/protocol/copy.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import { noPeers, type PeerSettings } from "../../src/core/protocol/pair.ts";
import type { CopyPart, Frame } from "../../src/core/wire/frame.ts";
import { decodeFrame, encodeFrame } from "../../src/core/wire/frames.ts";
import { harnessConfig } from "./bolt-config.ts";
import { genesisOf, idOf, rowWrite, signatures, someRows } from "./durable-writes.ts";

export interface End {
  readonly id: BoltId;
  peers: PeerSettings;
  disk: StoredState;
  copies: StoredCopies;
  contact: StandbyContact | null;
  diskMs: number;
  running: Replication | null;
  life: number;
}

export class CopyEnds {
  readonly primary: End;
  readonly standby: End = endOf("two", { standbyOf: ["one"] });
  nowMs = 1;
  requestMs = 1;
  replyMs = 1;
  /** A further delay for each frame of a transfer, by which others overtake it. */
  bulkMs: () => number = () => 0;
  /** The bytes of the parts that have arrived at either end, and the most calls that were under way at once. */
  readonly counts = { bytes: 0, calls: 0, callsMax: 0 };
  #stream = 0;
  #due: { readonly atMs: number; readonly run: () => void }[] = [];

  /** Both run, and the copy is whole. */
  constructor(peers: Partial<PeerSettings> = {}) {
    this.primary = endOf("one", { standby: "two", ...peers });
    this.start(this.standby).start(this.primary).pass(200);
  }

  get copy(): StoredState | undefined {
    return this.standby.copies.whole.get(this.primary.id);
  }

  get sending(): SendingStatus {
    return required(this.primary.running?.status().sending, "nothing is sent");
  }

  pass(ms: number, each?: () => void): this {
    for (let left = ms; left > 0; left--) {
      const due = this.#due.filter(({ atMs }) => atMs <= this.nowMs);
      this.#due = this.#due.filter(({ atMs }) => atMs > this.nowMs);
      for (const { run } of due) run();
      for (const { running } of [this.primary, this.standby]) running?.goOn();
      this.nowMs++;
      each?.();
    }
    return this;
  }

  commit(...writes: Write[]): { readonly isStored: boolean } {
    const outcome = { isStored: false };
    this.primary.running?.store.commit(writes, (failure) => (outcome.isStored = failure === null));
    return outcome;
  }

  ask(request: CopyRequest, each?: () => void): CopyAnswer | Refusal | undefined {
    let answer: CopyAnswer | Refusal | undefined;
    this.primary.running?.onRequest(request, (outcome) => (answer = outcome.ok ? outcome.value : outcome.refusal));
    this.pass(500, each);
    return answer;
  }

  reload(end: End, peers: Partial<PeerSettings>): this {
    end.peers = { ...end.peers, ...peers };
    end.running?.stopWaiting(end.peers);
    end.running?.follow(this.#plan(end));
    return this;
  }

  /** The stream breaks with all that is on its way, and both processes live on. */
  cut(): this {
    this.#stream++;
    this.counts.calls = 0;
    return this.#link(false);
  }

  heal(): this {
    return this.#link(true);
  }

  kill(end: End): this {
    [end.running, end.life] = [null, end.life + 1];
    return this.#link(false);
  }

  start(end: End, disk: StoredState = end.disk): this {
    this.kill(end);
    end.disk = end.copies.takeRestored(end.id) ?? disk;
    const { life } = end;
    const later = (ms: number, run: () => void): void =>
      void this.#due.push({ atMs: this.nowMs + ms, run: () => (end.life === life ? run() : undefined) });
    const store: StorePort = {
      commit: (writes, done) =>
        later(end.diskMs, () => {
          end.disk.apply(writes);
          done(null);
        }),
      load: (query, done) => later(end.diskMs, () => done(end.disk.load(query))),
    };
    const copies: CopiesPort = {
      perform: (bolt, operation, done) => later(end.diskMs, () => done(end.copies.perform(bolt, operation))),
      restart: () => later(1, () => this.start(end)),
      contact: () => end.contact,
      remember: (contact) => (end.contact = contact),
      pageRecords: 4,
    };
    const call: NetPort["call"] = (_to, frame, _timeout, done, isTransfer) => {
      const { counts } = this;
      const stream = this.#stream;
      const carry = (ms: number, carried: Frame, arrive: () => void): void =>
        later(ms + (isTransfer === true ? this.bulkMs() : 0), () => {
          if (stream !== this.#stream) return;
          counts.bytes += carried.type === "copy" ? carried.bytes.length : 0;
          arrive();
        });
      const reply = (given: Frame): void =>
        carry(this.replyMs, given, () => {
          counts.calls--;
          done({ ok: true, reply: { bytes: encodeFrame(given) } });
        });
      const part = decodeFrame(frame.bytes(), signatures) as CopyPart;
      counts.callsMax = Math.max(counts.callsMax, ++counts.calls);
      carry(this.requestMs, part, () => {
        const isKept = this.standby.running?.onPart(end.id, part, reply);
        if (isKept === false) reply({ type: "reply", reply: { type: "refused", refusal: notNamed, row: null } });
      });
    };
    const clock = { now: () => ofMs(this.nowMs), wallMs: () => this.nowMs };
    const randomBytes = (length: number): Uint8Array => new Uint8Array(length).fill(life);
    const ports = { clock, store, net: { call }, randomBytes, stopped: ignore, note: ignore };
    const parts = {
      self: end.id,
      ports,
      copies,
      verifier: signatures,
      onChange: ignore,
      feed: ignore,
      respond: ignore,
    };
    const boot = { seed: 1, key: end.id, config: harnessConfig("one"), saved: end.disk.saved(), wallMs: this.nowMs };
    end.running = new Replication(parts, this.#plan(end), boot);
    return this.#link(this.primary.running !== null && this.standby.running !== null);
  }

  #link(up: boolean): this {
    this.primary.running?.screen({ type: "link", peer: this.standby.id, up, why: "" });
    return this;
  }

  #plan({ id, peers, disk }: End): CopyPlan {
    const known = disk.saved().rows.length === 0 || peers.standby === null ? [] : [this.standby.id];
    const addresses = known.map((bolt) => ({ bolt, grpc: [], tlsPin: null, caCertificate: new Uint8Array(0) }));
    const keyring = { self: id, genesis: genesisOf("pair"), authors: new Map(), departed: new Map(), version: 0 };
    return {
      peers,
      standby: known[0] ?? null,
      primaries: peers.standbyOf.map(idOf),
      former: [],
      links: new Set(),
      retentionUs: ofMs(1e9),
      keyring: () => ({ ...keyring, peers: addresses }),
    };
  }
}

function ignore(): void {}

function endOf(name: string, peers: Partial<PeerSettings>): End {
  const disk = new StoredState();
  disk.apply(someRows(2).map(rowWrite));
  const idle = { copies: new StoredCopies(), contact: null, diskMs: 1, running: null, life: 0 };
  return { id: idOf(name), peers: { ...noPeers, ...peers }, disk, ...idle };
}

/** All that is copied of a disk. */
export function contentOf(state: StoredState | undefined): unknown {
  return copiedTables.map((table) => state?.load({ type: "scan", table, after: "", heldSinceMs: 0, limit: 1e6 }));
}
