/**
 * Measures the time until a new row has reached all bolts. The bolts are real and use sockets on loopback, TLS,
 * multicast and Ed25519, but share this process and keep their rows in memory. One founds and admits the others. Then
 * they mint invites in turn, because an invite is a row that spreads as an admission does.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Bolt } from "../../../src/core/bolt/bolt.ts";
import type { Boot } from "../../../src/core/bolt/machine.ts";
import { Codec } from "../../../src/core/driver/codec.ts";
import { Driver } from "../../../src/core/driver/driver.ts";
import { signerOf } from "../../../src/core/driver/keys.ts";
import type { NetPort, Ports } from "../../../src/core/driver/ports.ts";
import { ofMs, toMs } from "../../../src/core/kernel/time.ts";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import { MemoryStore } from "../../../src/adapters/store/memory.ts";
import { monotonicUs, wallMs } from "../../../src/adapters/os/clock.ts";
import { openTls, type TlsMaterial } from "../../../src/adapters/crypto/tls.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { BoltConfig } from "../../../src/core/rooms/context.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { eventually, freePort } from "../../../src/programs/trial/trial.ts";
import { Peers } from "../../../transports/grpc/peers.ts";
import { MulticastGroup } from "../../../transports/udp-multicast/group.ts";
import { quantileOf, type Report } from "../../bench/figure.ts";
import { scratchFolder } from "./setup.ts";

const smallSpanner = 16;
/** Admissions are rare: the pause between rows keeps flood protection out of the figures. */
const betweenMs = 200;
const settleMs = 120_000;
/**
 * The limits of a bolt are meant for a thread of its own, and here one thread serves all ends of all links: 4,032 for
 * 64 bolts. With the usual silence it would send little but keepalives. With the usual 3 s to connect, handshakes that
 * wait for their turn would be cut off and dialled again, until none is completed.
 */
const sharedThreadTimes = { silence: 60_000, connect: 60_000, greeting: 60_000 };
const inviteRequest = { type: "invite", ttlMs: 3_600_000, bound: null, dryRun: false } as const;
const signatures = createEd25519();
const ignore = (): void => undefined;

interface RealBolt {
  readonly url: string;
  readonly bolt: Bolt;
  readonly driver: Driver;
  close(): Promise<void>;
}

interface Spanner {
  readonly tls: TlsMaterial;
  readonly multicastPort: number;
  readonly members: RealBolt[];
  /** Called after each step of each bolt. */
  onStep: () => void;
}

export async function benchAdmission(report: Report, { bolts, rows }: { bolts: number; rows: number }): Promise<void> {
  const folder = scratchFolder();
  const file = (name: string): string => join(folder, name);
  const paths = { certFile: file("cert"), keyFile: file("key"), caFile: file("ca"), caKeyFile: file("ca_key") };
  const tls = await openTls(paths, { hostname: "127.0.0.1", sans: [], nowMs: wallMs() });
  for (const count of new Set([Math.min(smallSpanner, bolts), bolts])) {
    const spanner: Spanner = { tls, multicastPort: await freePort(), members: [], onStep: ignore };
    while (spanner.members.length < count) await addBolt(spanner);
    await sleep(2_000);
    const tookMs: number[] = [];
    for (let row = 0; row < rows; row++) {
      tookMs.push(await spreadMs(spanner, required(spanner.members[row % count], "a bolt is missing")));
      await sleep(betweenMs);
    }
    report(`admission_to_${count}_ms_p50`, quantileOf(tookMs, 0.5), "ms");
    report(`admission_to_${count}_ms_p99`, quantileOf(tookMs, 0.99), "ms");
    await Promise.all(spanner.members.map((member) => member.close()));
  }
}

/** Lets a new bolt found or join, and waits for its links, so that the handshakes of many joiners do not pile up. */
async function addBolt(spanner: Spanner): Promise<void> {
  const { members } = spanner;
  const [founder] = members;
  const joiner = await openBolt(`b${members.length}`, spanner);
  members.push(joiner);
  if (founder === undefined) return void (await ask(joiner, { type: "init", dryRun: false }));
  const invited = await ask(founder, inviteRequest);
  if (invited.type !== "invited" || invited.bundle === null || invited.tokenSeed === null)
    throw new Error(JSON.stringify(invited));
  const { bundle, tokenSeed } = invited;
  const from = bundle.addresses;
  const joined = await ask(joiner, { type: "join", bundle, tokenSeed, from, linkLocal: false, dryRun: false });
  if (joined.type !== "joined") throw new Error(JSON.stringify(joined));
  const isSettled = ({ bolt }: RealBolt): boolean =>
    bolt.roster.digest() === founder.bolt.roster.digest() &&
    bolt.view(monotonicUs()).bolts.filter(({ linkUp }) => linkUp === true).length === members.length - 1;
  const why = (): string => `${members.length} bolts did not all link up and agree on their roster`;
  await eventually(() => Promise.resolve(members.every(isSettled)), settleMs, why);
}

/** The time from the request for a row until all bolts have merged it. */
async function spreadMs(spanner: Spanner, minter: RealBolt): Promise<number> {
  const startedMs = performance.now();
  const invited = await ask(minter, inviteRequest);
  const row = invited.type === "invited" ? invited.bundle?.mint : undefined;
  if (row === undefined) throw new Error(JSON.stringify(invited));
  await new Promise<void>((resolve, reject) => {
    setTimeout(() => reject(new Error("a row did not reach all bolts")), settleMs).unref();
    spanner.onStep = () => {
      if (spanner.members.every(({ bolt }) => bolt.roster.get(row) !== undefined)) resolve();
    };
    spanner.onStep();
  });
  spanner.onStep = ignore;
  return performance.now() - startedMs;
}

function ask({ driver }: RealBolt, request: AdminRequest): Promise<AdminAnswer> {
  return new Promise((resolve) => driver.onAdmin("bench", request, resolve));
}

async function openBolt(name: string, spanner: Spanner): Promise<RealBolt> {
  const { tls } = spanner;
  const self = signerOf(signatures, signatures.generate(new Uint8Array(randomBytes(32))));
  // The callbacks use the driver that is made below: nobody knows the port before that.
  const { peers, port } = await Peers.open({
    host: "127.0.0.1",
    port: 0,
    tls: { certChain: `${tls.certPem}\n${tls.caPem}`, key: tls.keyPem },
    self,
    verifier: signatures,
    times: sharedThreadTimes,
    spannerId: "bench",
    on: {
      onLink: (peer, isUp, why) => driver.onLink(peer, isUp, why),
      onMessage: (peer, bytes) => driver.onMessage(peer, { bytes }),
      onRequest: (bolt, bytes, timeout, answer) =>
        driver.onRequest({ type: "bolt", bolt }, { bytes }, timeout, (reply) => answer(reply.bytes())),
      onShown: ignore,
      onForeign: ignore,
      onTrouble: ignore,
    },
  });
  const group = new MulticastGroup({
    group: "224.0.0.45",
    port: spanner.multicastPort,
    interface: "127.0.0.1",
    onDatagram: (bytes, source) => driver.onDatagram({ bytes }, source),
    onState: ignore,
  });
  let timer: NodeJS.Timeout | undefined;
  const ports: Ports = {
    clock: { now: monotonicUs, wallMs },
    store: new MemoryStore(),
    files: new MemoryStore(),
    net: netOf(peers, group, spanner),
    randomBytes: (lengthBytes) => new Uint8Array(randomBytes(lengthBytes)),
    wake: (at) => {
      clearTimeout(timer);
      if (at === undefined) return;
      timer = setTimeout(() => driver.onDue(), Math.max(0, Math.ceil(toMs(at) - toMs(monotonicUs()))));
    },
    note: ignore,
    stopped: ignore,
  };
  const url = `https://${name}`;
  const config = configOf(name, port, url, tls);
  const seed = randomBytes(4).readUInt32LE(0);
  const boot: Boot = { seed, key: self.id, config, saved: new MemoryStore().saved(), wallMs: wallMs() };
  const bolt = Bolt.create(boot, monotonicUs());
  const codec = new Codec(signatures, config.spannerId);
  const observer = { beforeStep: ignore, afterStep: () => spanner.onStep() };
  const driver: Driver = new Driver({ machine: bolt, ports, signatures, self, codec, observer });
  driver.start(boot);
  const close = async (): Promise<void> => {
    group.close();
    await peers.close();
    // Last, because the driver sets its timer again for each link that ends.
    clearTimeout(timer);
  };
  return { url, bolt, driver, close };
}

function netOf(peers: Peers, group: MulticastGroup, { members }: Spanner): NetPort {
  return {
    multicast: (datagram) => group.send(datagram.bytes()),
    send: (to, frame) => peers.tell(to, frame.bytes()),
    call: (to, frame, ...rest) => peers.call(to, frame.bytes(), ...rest),
    // A real join goes over REST; here its frame is handed straight to the driver of the other bolt.
    join: ({ url }, frame, timeout, done) => {
      const target = required(
        members.find((member) => member.url === url),
        "a bolt joins at an unknown address",
      );
      target.driver.onRequest({ type: "anonymous", source: "bench" }, { bytes: frame.bytes() }, timeout, (reply) => {
        setImmediate(() => done({ ok: true, reply: { bytes: reply.bytes() } }));
      });
    },
    push: (_to, _timeout, done) => setImmediate(() => done(false)),
    followKeyring: (keyring) => peers.keep(keyring),
  };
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
