/**
 * Checks the machines that a bolt tells to wait (P2). After a start it does so only for living peers, until they have
 * answered, and no longer than `stale_after` (docs/reference/removals.md). Any other passing cause has to pass, and no
 * machine is sent away for long.
 */
import type { Input } from "../../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { mayHaveForgotten } from "../enrollment/ground-truth.ts";
import { livingPeers, waitAfterStartUs } from "../enrollment/news.ts";
import type { Judge, Scene } from "../judge.ts";
import { areInTouch, type BoltViews } from "./bolt-views.ts";

/** The causes that end by themselves. The others last until an operator acts, and I1 judges them. */
const passing = /^(?:BUSY|REMEMBERING|RATE_LIMITED|STORAGE_\w+)$/u;
const passedUs = 60_000_000;
/** The time to compare removals with peers that answer, if the first try times out. */
const comparedUs = 10_000_000;

interface Start {
  readonly atUs: number;
  readonly waitUs: number;
  /** Since when it has made machines wait while it had streams to all its peers. */
  linkedUs: number;
}

export class WaitsJudge implements Judge {
  readonly #scene: Scene;
  readonly #views: BoltViews;
  readonly #starts = new Map<SimProcess, Start>();
  /** The request for which each machine has been told to wait again and again, and when it first and last was. */
  readonly #waiting = new Map<SimEnvoy, { readonly type: string; readonly fromUs: number; readonly toUs: number }>();
  /** Whether the last step of any bolt was that of a timer. */
  #isTimer = false;

  constructor(scene: Scene, views: BoltViews) {
    this.#scene = scene;
    this.#views = views;
  }

  onInput(server: SimProcess, { type }: Input): void {
    this.#isTimer = type === "due";
    if (type !== "start") return;
    this.#starts.set(server, {
      atUs: this.#scene.world.loop.nowUs,
      waitUs: waitAfterStartUs(server),
      linkedUs: Infinity,
    });
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, { type }: AgentRequest, reply: AgentReply): void {
    const last = this.#waiting.get(envoy);
    if (last?.type === type) this.#waiting.delete(envoy);
    // I22 judges a bolt that can be overloaded.
    if (reply.type !== "wait" || !this.#scene.judges("P2 a bolt cannot be overloaded", by.processor === null)) return;
    const scene = this.#scene;
    const { calm, loop } = scene.world;
    const { code } = reply.refusal;
    const fail = (why: string): void => scene.fail("P2", by, `tells ${envoy.hostname} to wait (${code}) ${why}`);
    const longestUs = Math.max(passedUs, 2 * by.config.checkinUs);
    if (1_000 * reply.retryMs > longestUs) fail(`for ${Math.round(reply.retryMs / 1_000)}s`);
    if (!passing.test(code)) return;
    const isRepeated = last?.type === type && loop.nowUs - last.toUs < longestUs;
    const span = { type, fromUs: isRepeated ? last.fromUs : loop.nowUs, toUs: loop.nowUs };
    this.#waiting.set(envoy, span);
    const isLong = span.toUs - span.fromUs > passedUs + (code === "REMEMBERING" ? waitAfterStartUs(by) : 0);
    if (scene.judges("P2 the cause of a wait passes", calm.holds(span, "links")) && isLong)
      fail("again and again, although no server is in trouble");
    // A bolt that compares its removals keeps a request for a moment. One that fetches its earlier fleet answers at once.
    const needless = code === "REMEMBERING" && this.#isTimer ? this.#whyNeedless(by) : null;
    if (needless !== null) fail(needless);
  }

  /** Why the wait after a start should be over; null if it need not be. */
  #whyNeedless(server: SimProcess): string | null {
    const scene = this.#scene;
    const { world, history } = scene;
    const { nowUs } = world.loop;
    const start = this.#starts.get(server);
    const view = this.#views.of(server);
    if (start === undefined || view === null) return null;
    // A bolt waits again after a join, and for more after a restore.
    const hasJoined = history.requests.some(
      ({ to, epoch, request }) => to === server && epoch === server.epoch() && request.type === "join",
    );
    const isPlain = !hasJoined && !server.isResuming && !server.hasFailedWrite() && !mayHaveForgotten(scene, server, 0);
    if (!scene.judges("P2 the wait after a start has a cause", isPlain)) return null;
    const peers = livingPeers(view.list, server).map((id) => world.byId(id));
    if (peers.length === 0) return "after its start, although it has no peer that counts as alive";
    // Its clock may be a tenth slow.
    if (0.9 * (nowUs - start.atUs) > start.waitUs) return "for longer than stale_after since its start";
    const isLinked = peers.every((peer) => peer !== undefined && areInTouch(world, server, peer));
    start.linkedUs = isLinked ? Math.min(start.linkedUs, nowUs) : Infinity;
    const span = { fromUs: nowUs - comparedUs, toUs: nowUs };
    return start.linkedUs < span.fromUs && world.calm.isClear(span, "links") ? "although all its peers answer" : null;
  }
}
