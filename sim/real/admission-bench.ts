/**
 * The time until all bolts have a new row: N real bolts in one process on loopback, with real sockets, TLS, multicast
 * and Ed25519, and rows in memory. One founds and admits the others, then bolts mint invites: an invite is a row like
 * an admission and spreads the same way. Prints figures as JSON.
 *
 *   node .build/run/sim/real/admission-bench.js 16 64
 */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Boot } from "../../src/core/bolt/machine.ts";
import { Codec } from "../../src/core/driver/codec.ts";
import { Driver } from "../../src/core/driver/driver.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import type { NetPort, Ports } from "../../src/core/driver/ports.ts";
import { ofMs, toMs } from "../../src/core/kernel/time.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { MemoryStore } from "../../src/adapters/store/memory.ts";
import { monotonicUs, wallMs } from "../../src/adapters/os/clock.ts";
import { openTls, type TlsMaterial } from "../../src/adapters/crypto/tls.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { BoltConfig } from "../../src/core/rooms/context.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";
import { Peers } from "../../transports/grpc/peers.ts";
import { MulticastGroup } from "../../transports/udp-multicast/group.ts";
import type { Figure } from "../bench/figure.ts";

const samples = 100;
/** Admissions are rare: the pause between rows keeps flood protection out of the figures. */
const betweenMs = 200;
const settleMs = 120_000;
/**
 * Each end of a link sends three keepalives within this time. That is negligible for separate machines, but one process
 * with 4,032 ends would measure little else.
 */
const silenceMs = 60_000;
const signatures = createEd25519();

class RealBolt {
  readonly bolt: Bolt;
  readonly driver: Driver;
  readonly peers: Peers;
  readonly group: MulticastGroup;
  readonly url: string;
  #timer: NodeJS.Timeout | null = null;

  private constructor(
    name: string,
    peers: Peers,
    port: number,
    multicastPort: number,
    tls: TlsMaterial,
    directory: OwnDirectory,
  ) {
    const signer = directory.signer;
    this.url = `https://${name}`;
    this.peers = peers;
    this.group = new MulticastGroup({
      group: "224.0.0.45",
      port: multicastPort,
      interface: "127.0.0.1",
      onDatagram: (bytes, source) => this.driver.onDatagram({ bytes }, source),
      onState: () => undefined,
    });
    const config = configOf(name, port, this.url, tls);
    const boot: Boot = {
      seed: randomBytes(4).readUInt32LE(0),
      key: signer.id,
      config,
      saved: new MemoryStore().saved(),
      wallMs: wallMs(),
    };
    this.bolt = Bolt.create(boot, monotonicUs());
    const ports: Ports = {
      clock: { now: monotonicUs, wallMs },
      store: new MemoryStore(),
      files: new MemoryStore(),
      net: this.#net(directory),
      randomBytes: (lengthBytes) => new Uint8Array(randomBytes(lengthBytes)),
      wake: (at) => {
        if (this.#timer !== null) clearTimeout(this.#timer);
        if (at === undefined) return;
        this.#timer = setTimeout(() => this.driver.onDue(), Math.max(0, Math.ceil(toMs(at) - toMs(monotonicUs()))));
      },
      note: () => undefined,
      stopped: () => undefined,
    };
    const codec = new Codec(signatures, config.spannerId);
    const observer = { beforeStep: () => undefined, afterStep: () => directory.look() };
    this.driver = new Driver({ machine: this.bolt, ports, signatures, self: signer, codec, observer });
    this.driver.start(boot);
  }

  static async open(
    name: string,
    multicastPort: number,
    tls: TlsMaterial,
    directory: BoltDirectory,
  ): Promise<RealBolt> {
    const key = signatures.generate(new Uint8Array(randomBytes(32)));
    const signer = signerOf(signatures, key);
    const box: { real: RealBolt | null } = { real: null };
    const { peers, port } = await Peers.open({
      host: "127.0.0.1",
      port: 0,
      tls: { certChain: `${tls.certPem}\n${tls.caPem}`, key: tls.keyPem },
      self: signer,
      verifier: signatures,
      times: { silence: silenceMs },
      spannerId: "bench",
      on: {
        onLink: (peer, isUp, why) => box.real?.driver.onLink(peer, isUp, why),
        onMessage: (peer, bytes) => box.real?.driver.onMessage(peer, { bytes }),
        onRequest: (bolt, bytes, timeout, answer) =>
          box.real?.driver.onRequest({ type: "bolt", bolt }, { bytes }, timeout, (reply) => answer(reply.bytes())),
        onShown: () => undefined,
        onForeign: () => undefined,
        onTrouble: () => undefined,
      },
    });
    const own = { signer, byUrl: (url: string) => directory.byUrl(url), look: () => directory.look() };
    box.real = new RealBolt(name, peers, port, multicastPort, tls, own);
    return box.real;
  }

  ask(request: AdminRequest): Promise<AdminAnswer> {
    return new Promise((resolve) => this.driver.onAdmin("bench", request, resolve));
  }

  async close(): Promise<void> {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.group.close();
    await this.peers.close();
  }

  #net(directory: BoltDirectory): NetPort {
    return {
      multicast: (datagram) => this.group.send(datagram.bytes()),
      send: (to, frame) => this.peers.tell(to, frame.bytes()),
      call: (to, frame, timeout, done) => this.peers.call(to, frame.bytes(), timeout, done),
      // A join port is REST; here the frame goes to the other bolt's driver as it would arrive there.
      join: ({ url }, frame, timeout, done) => {
        const target = directory.byUrl(url);
        if (target === undefined)
          return void setImmediate(() => done({ ok: false, why: "unreachable", perhapsDone: false }));
        const arrival = { bytes: frame.bytes() };
        target.driver.onRequest({ type: "anonymous", source: "bench" }, arrival, timeout, (reply) => {
          setImmediate(() => done({ ok: true, reply: { bytes: reply.bytes() } }));
        });
      },
      push: (_to, _timeout, done) => setImmediate(() => done(false)),
      followKeyring: (keyring) => this.peers.keep(keyring),
    };
  }
}

/** The bolts of one benchmark, by URL. */
interface BoltDirectory {
  byUrl(url: string): RealBolt | undefined;
  look(): void;
}

/** The directory with the key of one of its bolts. */
interface OwnDirectory extends BoltDirectory {
  readonly signer: Signer;
}

function configOf(name: string, port: number, url: string, tls: TlsMaterial): BoltConfig {
  return {
    mode: "spanner",
    spannerId: "bench",
    name,
    patterns: [`*.${name}.example.com`],
    addresses: { grpc: [`127.0.0.1:${port}`], api: [url] },
    tier1Us: ofMs(30_000),
    tier2Us: ofMs(300_000),
    staleAfterUs: null,
    fallbackAdmin: "local",
    checkinUs: ofMs(300_000),
    retentionUs: ofMs(86_400_000),
    policyAccept: null,
    multicast: true,
    tlsPin: tls.pin,
    caCertificate: new Uint8Array(0),
    softwareVersion: "bench",
    license: new Uint8Array(0),
    licenseMode: "local",
  };
}

async function bench(count: number): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), "vigo-bench-"));
  const file = (name: string): string => join(folder, name);
  const paths = { certFile: file("cert"), keyFile: file("key"), caFile: file("ca"), caKeyFile: file("ca_key") };
  const tls = await openTls(paths, { hostname: "127.0.0.1", sans: [], nowMs: wallMs() });
  rmSync(folder, { recursive: true, force: true });
  const bolts: RealBolt[] = [];
  let onStep: () => void = () => undefined;
  const directory: BoltDirectory = { byUrl: (url) => bolts.find((bolt) => bolt.url === url), look: () => onStep() };
  const multicastPort = 20_000 + (process.pid % 20_000);
  try {
    for (let at = 0; at < count; at++) bolts.push(await RealBolt.open(`b${at}`, multicastPort, tls, directory));
    await joinAll(bolts);
    await until(() => bolts.every(({ bolt }) => bolt.roster.digest() === bolts[0]?.bolt.roster.digest()));
    await until(() => bolts.every(({ bolt }) => isLinked(bolt, count - 1)));
    await pause(2_000);
    const spans: number[] = [];
    for (let sample = 0; sample < samples; sample++) {
      spans.push(await spread(bolts, sample % count, (look) => (onStep = look)));
      await pause(betweenMs);
    }
    if (process.env["BENCH_SPANS"] !== undefined) process.stderr.write(`${spans.map(Math.round).join(" ")}\n`);
    spans.sort((a, b) => a - b);
    const at = (share: number): number => spans[Math.min(spans.length - 1, Math.floor(spans.length * share))] ?? 0;
    return [
      { name: `admission_to_${count}_ms_p50`, value: at(0.5), unit: "ms" },
      { name: `admission_to_${count}_ms_p99`, value: at(0.99), unit: "ms" },
    ];
  } finally {
    await Promise.all(bolts.map((bolt) => bolt.close()));
  }
}

async function joinAll([founder, ...others]: readonly RealBolt[]): Promise<void> {
  if (founder === undefined) return;
  await founder.ask({ type: "init", dryRun: false });
  for (const joiner of others) {
    const invited = await founder.ask({ type: "invite", ttlMs: 3_600_000, bound: null, dryRun: false });
    if (invited.type !== "invited" || invited.bundle === null || invited.tokenSeed === null)
      throw new Error("no invite");
    const { bundle, tokenSeed } = invited;
    const from = bundle.addresses;
    const joined = await joiner.ask({ type: "join", bundle, tokenSeed, from, linkLocal: false, dryRun: false });
    if (joined.type !== "joined") throw new Error(JSON.stringify(joined));
  }
}

/** The time from the request for a row until all bolts have merged it, ms. */
async function spread(bolts: readonly RealBolt[], by: number, watch: (look: () => void) => void): Promise<number> {
  const minter = bolts[by];
  if (minter === undefined) return 0;
  const startedMs = performance.now();
  const invited = await minter.ask({ type: "invite", ttlMs: 3_600_000, bound: null, dryRun: false });
  const row = invited.type === "invited" ? invited.bundle?.mint : undefined;
  if (row === undefined) throw new Error(JSON.stringify(invited));
  const isKnown = (): boolean => bolts.every(({ bolt }) => bolt.roster.get(row) !== undefined);
  await new Promise<void>((resolve) => {
    const look = (): void => {
      if (isKnown()) resolve();
    };
    watch(look);
    look();
  });
  watch(() => undefined);
  return performance.now() - startedMs;
}

function isLinked(bolt: Bolt, others: number): boolean {
  return bolt.view(monotonicUs()).bolts.filter(({ linkUp }) => linkUp === true).length === others;
}

async function until(holds: () => boolean): Promise<void> {
  const endMs = performance.now() + settleMs;
  while (!holds()) {
    if (performance.now() > endMs) throw new Error("the bolts did not settle");
    await pause(100);
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

const figures: Figure[] = [];
for (const text of process.argv.slice(2)) figures.push(...(await bench(Number(text))));
process.stdout.write(`${JSON.stringify(figures)}\n`);
process.exit(0);
