/**
 * What a slow or distant line must not cost. A source file that a line can carry arrives in a time that follows from
 * its bytes, and crosses the line about once (P3). A link that carries bytes is not closed as silent (P10), and a
 * publish is not refused for files that the standby has (P2). All of it is judged by the simulated lines, disks and
 * machines.
 */
import type { Input } from "../../../src/core/bolt/machine.ts";
import { hangs } from "../../../src/core/driver/redial.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { decodePolicy } from "../../../src/core/policy/codec.ts";
import { filesOf } from "../../../src/core/policy/file-source.ts";
import type { FileSource } from "../../../src/core/policy/resource.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import { isFullLine, type Disturbance, type Extent } from "../../world/calm.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Cargo, Flow } from "../../world/lines.ts";
import type { Line } from "../../world/link-conditions.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { acceptsFrom } from "./last-word.ts";
import type { Publication, Publications } from "./publications.ts";
import { hasSteps } from "./timeouts.ts";

/** "About once" is so many times, and what was under way at each break. */
const aboutOnce = 1.2;
const underWay = { bytes: 131_072, us: 1_000_000 };
/** A file may take so many times as long as its bytes need, so many round trips, and this time besides. */
const generously = { times: 3, roundTrips: 60, us: 30_000_000 };
/** Nothing is promised to a receiver whose share of a line is smaller. */
const leastShareBytesPerS = 2_048;
/** Machines sit out cuts of this length in all. */
const outageUs = 10_000_000;
const cuts = /^(?:partition|isolate|one-way|stream-cut)$/u;
/** A silent link is closed within this time. */
const silenceUs = 12_000_000;

/** The bytes of one file that lines have carried to one receiver. */
interface Tally {
  readonly sinceUs: number;
  /** The life of the receiver, and how many of its links had broken then. */
  readonly life: number;
  readonly breaks: number;
  bytes: number;
}

export class Transfers implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #files = new Map<string, FileSource>();
  readonly #tallies = new Map<SimProcess | SimEnvoy, Map<string, Tally>>();
  readonly #breaks = new Map<SimProcess, number>();
  /** When each run that is under way began. */
  readonly #runsUs = new Map<SimEnvoy, number>();
  /** The last version whose arrival was judged. */
  #judged: Publication | null = null;

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
    scene.world.lines.onCarried = (flow, cargo, bytes) => this.#onCarried(flow, cargo, bytes);
  }

  onRequest(): void {
    if (this.#scene.world.conditions.hasLines)
      for (const file of this.#filesOf(this.#publications.all.at(-1))) this.#files.set(file.digest, file);
  }

  onInput(server: SimProcess, input: Input): void {
    if (input.type !== "link" || input.up) return;
    const { world } = this.#scene;
    this.#breaks.set(server, (this.#breaks.get(server) ?? 0) + 1);
    const peer = world.byId(input.peer);
    if (input.why !== hangs.stream || peer === undefined || !world.lines.isNarrow(server.index, peer.index)) return;
    if (this.#scene.judges("P10 a link is silent only for a cause", this.#isClear(silenceUs, "servers")))
      this.#scene.fail("P10", server, `closes its link to ${peer.name} as silent, while the line carries its bytes`);
  }

  onAnswer({ to, request, sentUs }: SentRequest, answer: AdminAnswer): void {
    if (request.type !== "config-publish" || answer.type !== "refused" || answer.refusal.code !== "STANDBY_AWAITED")
      return;
    const { world, history } = this.#scene;
    const standby = world.byId(to.status()?.standbys?.[to.id] ?? to.id);
    const policy = decodePolicy(request.policy);
    const files = policy instanceof Malformed ? [] : filesOf(policy);
    if (standby === to || standby?.isServing() !== true || files.length === 0) return;
    const passedUs = world.loop.nowUs - sentUs;
    // Any write is refused that the standby does not have within five seconds, and a policy is one write.
    const writeUs = (1_000_000 * request.policy.length) / this.#narrowest(to.index, standby.index);
    const isDue =
      files.every(({ digest }) => standby.disk.files.held.has(digest)) &&
      writeUs + world.calm.latencyUs + this.#queuesUs(to.index, standby.index) < 1_000_000 &&
      history.rewinds.length === 0 &&
      !hasSteps(history, "promote", "takeover", "return", "remove", "leave", "set-sync", "lose-files") &&
      this.#isClear(passedUs + world.calm.settlingUs("servers"), "servers") &&
      this.#isClear(passedUs + generously.us / 2, "members");
    if (this.#scene.judges("P2 a publish waits for a distant standby", isDue))
      this.#scene.fail("P2", to, `refuses a publish for its standby, which is reachable and has all files`);
  }

  onAgent(envoy: SimEnvoy, act: AgentAct): void {
    if (act !== "applies" || !this.#scene.world.conditions.hasLines) return;
    this.#runsUs.set(envoy, this.#scene.world.loop.nowUs);
    // Only what one run fetches is counted together, unless nothing at all was in the way.
    for (const [digest, { sinceUs }] of this.#tallies.get(envoy) ?? [])
      if (!this.#isAlone(digest, sinceUs)) this.#tallies.get(envoy)?.delete(digest);
  }

  onRun(envoy: SimEnvoy, run: AppliedRun): void {
    const beganUs = this.#runsUs.get(envoy);
    this.#runsUs.delete(envoy);
    const lacked = envoy.awaitedFiles.find(({ digest }) => envoy.machine.files?.has(digest) !== true);
    if (beganUs === undefined || lacked === undefined || run.counts.failed === 0) return;
    // A rollback ends the wait for a file. ./interruptions.ts judges whether the run's version was withdrawn.
    const isWithdrawn =
      run.counts.failed === 1 && run.outcomes.some(({ detail }) => detail.startsWith("POLICY_WITHDRAWN:"));
    if (!this.#scene.judges("P3 no rollback ends a wait for a file", !isWithdrawn)) return;
    if (this.#scene.judges("P3 a run gets its files", this.#isOwed(envoy, lacked.digest, beganUs)))
      this.#scene.fail("P3", null, `a run fails for a file that the line can carry; ${envoy.hostname}, ${lacked.path}`);
  }

  /** Judges the last version once its time is over. After a fault that time begins anew. */
  check(): void {
    const { world } = this.#scene;
    const last = world.conditions.hasLines ? this.#publications.all.at(-1) : undefined;
    const files = last === this.#judged || last?.answer === null ? [] : this.#filesOf(last);
    if (last === undefined || files.length === 0) return;
    const allowedUs = this.#allowedUs();
    const passedUs = world.loop.nowUs - (last.sent.answeredUs ?? Infinity);
    const hadTime = passedUs >= allowedUs && this.#isClear(allowedUs + world.calm.settlingUs("fleet"), "fleet");
    if (!this.#scene.judges("P3 files had time to arrive", hadTime)) return;
    const areOver =
      this.#isClear(allowedUs, "members") && ![...this.#runsUs.values()].some((us) => !this.#isOver(us, allowedUs));
    if (!this.#scene.judges("P3 runs had time to fetch files", areOver)) return;
    this.#judged = last;
    const late = (path: string): string =>
      `still lacks a file that the line can carry; ${path} after ${seconds(passedUs)}`;
    for (const server of world.processes) {
      const lacked = files.find(({ digest }) => !server.disk.files.held.has(digest));
      const isDue = this.#isSupplied(server, lacked?.digest ?? files[0]?.digest ?? "");
      if (this.#scene.judges("P3 a file reaches every bolt", isDue) && lacked !== undefined)
        this.#scene.fail("P3", server, late(lacked.path));
    }
    for (const [envoy, beganUs] of this.#runsUs) {
      const lacked = envoy.awaitedFiles.find(({ digest }) => envoy.machine.files?.has(digest) !== true);
      if (envoy.isFetching && lacked !== undefined && this.#isOwed(envoy, lacked.digest, beganUs))
        this.#scene.fail("P3", null, `a machine ${late(lacked.path)} on ${envoy.hostname}`);
    }
  }

  #isOver(beganUs: number, allowedUs: number): boolean {
    return this.#scene.world.loop.nowUs - beganUs > allowedUs;
  }

  #onCarried(flow: Flow, { file: digest, machine }: Cargo, bytes: number): void {
    const { world } = this.#scene;
    const file = this.#files.get(digest);
    const envoy = machine === undefined ? undefined : world.envoyById(machine);
    const server = machine === undefined ? world.processes[flow.to] : undefined;
    const receiver = envoy ?? server;
    if (file === undefined || receiver === undefined) return;
    if (
      !this.#scene.judges(
        "P3 no clone or damage makes a file travel again",
        !world.calm.had(/clone|thief|corrupt|rot/u),
      )
    )
      return;
    const tallies = this.#tallies.getOrInsertComputed(receiver, () => new Map());
    const life = envoy?.life() ?? server?.epoch() ?? 0;
    const breaks = (server && this.#breaks.get(server)) ?? 0;
    const held = tallies.get(digest);
    const isSame = held?.life === life && this.#isLatest(digest, held.sinceUs);
    const tally = isSame ? held : { sinceUs: world.loop.nowUs, life, breaks, bytes: 0 };
    tallies.set(digest, tally);
    if (envoy !== undefined && tally.bytes === 0) this.#judgeSource(envoy, flow, file);
    tally.bytes += bytes;
    const lostBytes = underWay.bytes + (this.#narrowest(flow.from, flow.to) * underWay.us) / 1_000_000;
    if (tally.bytes <= aboutOnce * file.size + underWay.bytes + (breaks - tally.breaks) * lostBytes) return;
    tallies.delete(digest);
    const counts = (one: Disturbance): boolean => !isFullLine(one) && (envoy !== undefined || !cuts.test(one.cause));
    const span = { fromUs: tally.sinceUs, toUs: world.loop.nowUs };
    if (this.#scene.judges("P3 a file crosses a line once", world.calm.isClear(span, "fleet", counts))) {
      const times = `${(tally.bytes / file.size).toFixed(1)} times its size`;
      const text = `a file crosses a line more than once; ${file.path} to ${envoy?.hostname ?? server?.name}, ${times}`;
      this.#scene.fail("P3", server ?? null, text);
    }
  }

  /** A machine takes no file across a line that does not lie between it and its own bolt. */
  #judgeSource(envoy: SimEnvoy, flow: Flow, file: FileSource): void {
    const { world } = this.#scene;
    const own = this.#boltOf(envoy);
    const line = own && flow.lines.find((one) => !world.conditions.link(own.index, envoy.site).lines.includes(one));
    if (own === undefined || line === undefined || own.index === flow.from) return;
    const isOwed = this.#isOwed(envoy, file.digest, this.#runsUs.get(envoy) ?? world.loop.nowUs);
    if (this.#scene.judges("P3 a machine waits for its bolt", isOwed))
      this.#scene.fail(
        "P3",
        own,
        `a machine fetches a file across a line in place of its bolt; ${envoy.hostname}, ${file.path}, ${line.name}`,
      );
  }

  /** Whether the machine's bolt has had to get it this file since then, through a short outage at most. */
  #isOwed(envoy: SimEnvoy, digest: string, sinceUs: number): boolean {
    const { calm, loop } = this.#scene.world;
    const own = this.#boltOf(envoy);
    if (own === undefined || !this.#isLatest(digest, sinceUs) || !this.#isSupplied(own, digest)) return false;
    let cutUs = 0;
    const counts = (one: Disturbance): boolean =>
      !isFullLine(one) && (!cuts.test(one.cause) || (cutUs += one.toUs - one.fromUs) > outageUs);
    const span = { fromUs: sinceUs - calm.settlingUs("fleet"), toUs: loop.nowUs };
    return (
      calm.isClear(span, "fleet", counts) &&
      (cutUs === 0 || (own.index === envoy.site && !calm.had(/isolate/u, span))) &&
      !calm.had("member", { fromUs: sinceUs - generously.us / 2, toUs: loop.nowUs }) &&
      envoy.isHealthy() &&
      envoy.refusal === null &&
      this.#allowedUs() < Infinity
    );
  }

  /** Whether the server is to get the last version, and the bolt that published it still has this file. */
  #isSupplied(server: SimProcess, digest: string): boolean {
    const { history } = this.#scene;
    const from = this.#publications.all.at(-1)?.sent.to;
    return (
      from?.isServing() === true &&
      server.isServing() &&
      from.disk.files.held.has(digest) &&
      from.genesis() === server.genesis() &&
      (from === server || from.genesis() !== null) &&
      acceptsFrom(server, from) &&
      history.rewinds.length === 0 &&
      !hasSteps(history, "lose-files", "takeover", "promote", "remove", "leave")
    );
  }

  /** Whether the file belongs to a version that has been the only last one since then. */
  #isLatest(digest: string, sinceUs: number): boolean {
    const { all } = this.#publications;
    const last = all.at(-1);
    if (last === undefined || last.sent.sentUs > sinceUs || !all.every((one) => one === last || last.follows.has(one)))
      return false;
    const isChanged = this.#scene.history.requests.some(
      ({ request, sentUs }) => sentUs > last.sent.sentUs && /^(?:rollout-abort|freeze)/u.test(request.type),
    );
    return !isChanged && this.#filesOf(last).some((one) => one.digest === digest);
  }

  #isAlone(digest: string, sinceUs: number): boolean {
    return this.#isLatest(digest, sinceUs) && this.#isClear(this.#scene.world.loop.nowUs - sinceUs, "fleet");
  }

  /**
   * The time for the files of all versions to reach all who need them; Infinity if a line has too many of those. Each
   * bolt behind a line needs them once, and so does each machine whose bolt is on the other side.
   */
  #allowedUs(): number {
    const { conditions, processes, envoys, calm } = this.#scene.world;
    const receivers = new Map<Line, number>();
    const count = (lines: Iterable<Line>): void => {
      for (const line of lines) receivers.set(line, (receivers.get(line) ?? 0) + 1);
    };
    for (const to of processes)
      count(new Set(processes.flatMap(({ index }) => conditions.link(index, to.index).lines)));
    for (const envoy of envoys) count(conditions.link(this.#boltOf(envoy)?.index ?? envoy.site, envoy.site).lines);
    const share = Math.min(...[...receivers].map(([{ bytesPerS }, many]) => bytesPerS / many));
    if (share < leastShareBytesPerS) return Infinity;
    const files = [...this.#files.values()];
    const bytes = files.reduce((sum, { size }) => sum + size, 0);
    const roundTripUs = 2 * (calm.latencyUs + Math.max(0, ...[...receivers.keys()].map(({ queueUs }) => queueUs)));
    return generously.us + (generously.times * 1_000_000 * bytes) / share + generously.roundTrips * roundTripUs;
  }

  #boltOf(envoy: SimEnvoy): SimProcess | undefined {
    const owner = envoy.placement()?.owner;
    return owner === undefined ? undefined : this.#scene.world.byId(owner);
  }

  #filesOf(publication: Publication | undefined): readonly FileSource[] {
    const content = publication && this.#publications.contentOf(publication.tree);
    return content ? filesOf(content) : [];
  }

  #narrowest(from: number, to: number): number {
    return Math.min(...this.#scene.world.conditions.link(from, to).lines.map(({ bytesPerS }) => bytesPerS));
  }

  #queuesUs(from: number, to: number): number {
    return this.#scene.world.conditions.link(from, to).lines.reduce((sum, { queueUs }) => sum + queueUs, 0);
  }

  /** Whether nothing but full lines has disturbed the last `spanUs`. */
  #isClear(spanUs: number, extent: Extent): boolean {
    const { calm, loop } = this.#scene.world;
    return calm.isClear({ fromUs: loop.nowUs - spanUs, toUs: loop.nowUs }, extent, (one) => !isFullLine(one));
  }
}

const seconds = (us: number): string => `${Math.round(us / 1_000_000)} s`;
