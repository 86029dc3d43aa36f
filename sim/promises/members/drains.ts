/**
 * Checks drains (P7, P2). A bolt that is called drained has no machine that depends on it: one that checks in there, or
 * knows no other bolt. The state that a drain shows is one that its orders allow, also after restarts, and a drain that
 * nothing holds up comes to its end.
 */
import type { Placement } from "../../../src/core/fleet-model/placement.ts";
import type { MoveReport } from "../../../src/core/protocol/moves.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { isDryRun } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import { targetsOf } from "./bars.ts";
import type { MoveOrders } from "./move-orders.ts";
import type { AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { isPretext } from "./obstacles.ts";
import type { Placements } from "./placements.ts";
import { reportOf, type BoltViews } from "./bolt-views.ts";
import { hasGotBack } from "../trouble/restores.ts";

/** A machine at the moment of a request. Its bolt may count long before the answer arrives. */
interface Held {
  readonly placement: Placement | null;
  readonly servedUs: number;
}

function knowsOtherBolt({ saved }: SimEnvoy, server: SimProcess): boolean {
  const others = server.status()?.bolts.filter(({ id, marks }) => id !== server.id && !marks.includes("fenced")) ?? [];
  return saved?.fallback?.message.endpoints.some(({ bolt }) => others.some(({ id }) => id === bolt)) === true;
}

export class DrainsJudge implements Judge {
  readonly #scene: Scene;
  readonly #views: BoltViews;
  readonly #orders: MoveOrders;
  readonly #placements: Placements;
  /** For each open request about a drain, the placements at that bolt when it was sent. */
  readonly #held = new Map<SentRequest, ReadonlyMap<SimEnvoy, Held>>();
  /** The last check-in of each machine, served or not. */
  readonly #asked = new Map<SimEnvoy, { readonly by: SimProcess; readonly epoch: number; readonly atMs: number }>();

  constructor(scene: Scene, views: BoltViews, orders: MoveOrders, placements: Placements) {
    this.#scene = scene;
    this.#views = views;
    this.#orders = orders;
    this.#placements = placements;
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, { type }: AgentRequest): void {
    if (type === "check-in")
      this.#asked.set(envoy, { by, epoch: by.epoch(), atMs: this.#scene.world.loop.nowUs / 1_000 });
  }

  onRequest(sent: SentRequest): void {
    this.#orders.add(sent);
    if (sent.request.type === "drain") this.#held.set(sent, this.#machinesAt(this.#orders.partiesOf(sent).from?.id));
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const { request, sentUs } = sent;
    const held = this.#held.get(sent);
    const { from: server, to } = this.#orders.partiesOf(sent);
    this.#held.delete(sent);
    if (request.type !== "drain" || server === undefined || held === undefined) return;
    const verb = request.request.type;
    if (
      answer.type === "refused" &&
      answer.refusal.code === "NOT_DRAINING" &&
      !this.#orders.mayBeActive(server, sentUs)
    )
      this.#scene.fail("P2", server, "says that it is not draining, and its drain was never ended", "safety");
    if (answer.type !== "drain") return;
    const { report } = answer;
    this.#judgeCounts(server, report, held);
    if (verb === "status") return this.#judgeState(server, report, sentUs);
    if (verb !== "start" && this.#orders.drains(server, sentUs).length === 0)
      this.#scene.fail("P2", server, `accepts ${verb} without a drain`);
    const due = { start: "draining", resume: "draining", pause: "paused", activate: "active", cancel: "active" }[verb];
    if (report.state !== due && (report.state !== "drained" || due === "active"))
      this.#scene.fail("P2", server, `is ${report.state} after ${isDryRun(request) ? "a dry run of " : ""}${verb}`);

    if (report.plan.some((part) => part.to === server.id || part.to !== (to?.id ?? part.to)))
      this.#scene.fail("P2", server, "plans to drain machines to another bolt than it should");
  }

  audit(audit: Audit): void {
    const { members, quietUs } = audit;
    if (!this.#views.isSmallWorld()) return;
    for (const server of members) {
      const fromUs = this.#scene.world.loop.nowUs;
      const held = this.#machinesAt(server.id);
      const answer = audit.ask(server, { type: "drain", bolt: server.id, to: null, request: { type: "status" } });
      if (answer?.type !== "drain") continue;
      const { report } = answer;
      this.#judgeState(server, report, fromUs);
      this.#judgeCounts(server, report, held);
      const { tier2Us, checkinUs, tier1Us } = server.config;
      const hadTime = quietUs >= Math.max(2 * tier2Us, 4 * (checkinUs + tier1Us), 120_000_000);
      if (!this.#scene.judges("P2 a drain had time to end", hadTime)) continue;
      const isMarked = reportOf({ status: server.status() ?? { bolts: [] } }, server.id)?.marks.includes("draining");
      if (isMarked === (report.state === "active") && server.status()?.storeFailed === null)
        this.#scene.fail("P2", server, `is ${report.state}, and its status says otherwise`);
      if (report.state === "draining") this.#judgeProgress(server, report, quietUs);
    }
  }

  #machinesAt(bolt: string | undefined): Map<SimEnvoy, Held> {
    const here = this.#scene.world.envoys.filter((envoy) => envoy.placement()?.owner === bolt);
    return new Map(
      here.map((envoy) => [envoy, { placement: envoy.placement(), servedUs: this.#placements.servedUs(envoy) }]),
    );
  }

  /** Every machine that needs this bolt is left or awaited. So a drained bolt has none. */
  #judgeCounts(
    server: SimProcess,
    { state, left, underway, unawaited = 0 }: MoveReport,
    held: ReadonlyMap<SimEnvoy, Held>,
  ): void {
    const { history, world } = this.#scene;
    // Of two servers with one key, each knows only its own machines.
    const isAlone = !world.processes.some((other) => other !== server && other.id === server.id);
    if (!this.#views.isSmallWorld() || !this.#scene.judges("P7 a drained bolt has no twin", isAlone)) return;
    const isStaying = state === "active" || state === "rebalancing";
    const counted = state === "drained" ? 0 : left + underway - (isStaying ? 0 : unawaited);
    if (held.size <= counted) return;
    // Nobody waits for a machine that is offline, if it is ephemeral or will find another bolt.
    const dueMs = (world.loop.nowUs - server.config.checkinUs) / 1_000;
    const heardMs = (envoy: SimEnvoy): number => {
      const asked = this.#asked.get(envoy);
      return Math.max(envoy.servedMs ?? 0, asked?.by === server && asked.epoch === server.epoch() ? asked.atMs : 0);
    };
    const isAwaited = (envoy: SimEnvoy): boolean =>
      (envoy.isUp() && heardMs(envoy) > dueMs) || (!envoy.isEphemeral && !knowsOtherBolt(envoy, server));
    const machines = [...held].flatMap(([envoy, { placement }]) =>
      envoy.placement() === placement && isAwaited(envoy) && this.#placements.dependsOnOwner(envoy) ? envoy : [],
    );
    const rewoundUs = history.rewinds.findLast((one) => one.server === server)?.atUs ?? -1;
    const servedUs = (envoy: SimEnvoy): number => held.get(envoy)?.servedUs ?? 0;
    const isBack = ({ id }: SimEnvoy): boolean => hasGotBack(server, id);
    const remembered = machines.filter((envoy) => servedUs(envoy) > rewoundUs || isBack(envoy));
    const known = remembered.filter((envoy) => servedUs(envoy) > 0 || !this.#isUntold(envoy, server));
    const names = known.slice(0, 5).map(({ hostname }) => hostname);
    if (known.length > counted)
      this.#scene.fail(
        "P7",
        server,
        `is ${state} with ${counted} machines to go, and ${known.length} depend on it, such as ${names.join(" and ")}`,
      );
    else if (
      this.#scene.judges("P7 a drain knows of all arrivals", remembered.length <= counted, "drain-misses-arrivals", [
        server,
        ...remembered,
      ]) &&
      state === "drained"
    )
      this.#scene.judges(
        "P7 a drained bolt has forgotten no machine",
        machines.length === 0,
        "drain-misses-forgotten",
        [server, ...machines],
      );
  }

  /**
   * Whether the machine has its placement from a failover, which begins at generation 0, from
   * a rename, or from a bolt to which the server has no stream.
   */
  #isUntold(envoy: SimEnvoy, server: SimProcess): boolean {
    const source = server.status()?.bolts.find(({ id }) => id === envoy.servedPlacement?.owner);
    const isRenamed =
      envoy.hostname !== envoy.enrollment.hostname && envoy.servedSaved?.receipt.message.hostname !== envoy.hostname;
    return envoy.placement()?.generation === 0 || isRenamed || source?.linkUp === false;
  }

  #judgeState(server: SimProcess, { state, left, underway, unawaited = 0 }: MoveReport, fromUs: number): void {
    const orders = this.#orders;
    const mayDrain = orders.drains(server, fromUs).length > 0;
    const isAllowed = {
      active: orders.mayBeActive(server, fromUs),
      draining: orders.runningDrains(server, fromUs).length > 0 && left + underway - unawaited > 0,
      paused: mayDrain && orders.mayBePaused(server, fromUs),
      drained: mayDrain && left + underway - unawaited === 0,
      rebalancing: false,
    };
    if (!isAllowed[state])
      this.#scene.fail("P2", server, `shows its drain as ${state}, against its confirmed orders`, "safety");
  }

  /** After a long quiet, only machines that the report names with a true reason hold a drain up (DR-1, DR-3). */
  #judgeProgress(server: SimProcess, { left, underway, unawaited = 0, stragglers }: MoveReport, quietUs: number): void {
    const view = this.#views.of(server);
    const drains = this.#orders.drains(server, this.#scene.world.loop.nowUs);
    const isFast = !drains.some(({ perS }) => (left + underway) * 4_000_000 > perS * quietUs);
    if (view === null || !this.#scene.judges("P2 the rate of a drain lets it end", isFast)) return;
    if (stragglers.length < Math.min(left + underway - unawaited, 100))
      this.#scene.fail("P2", server, "does not go on with its drain, and does not say why");
    const targets = server.config.policyAccept === null ? targetsOf(view) : [];
    const hasTarget = drains.every(({ to }) => (to === null ? targets.length > 0 : targets.includes(to)));
    for (const { envoy: id, hostname, why } of stragglers) {
      const envoy = this.#scene.world.envoys.find((one) => one.id === id);
      if (why === "NO_TARGET" && hasTarget)
        this.#scene.fail("P2", server, `finds no target for ${hostname}, and there is one`);
      if (envoy === undefined || !this.#scene.judges("P2 a straggler checks in", this.#placements.isSettled(envoy)))
        continue;
      const isHere = envoy.placement()?.owner === server.id;
      if (isHere && hasTarget && targets.every((to) => isPretext(this.#scene, view, to, why)))
        this.#scene.fail("P2", server, `does not drain ${hostname} because of ${why}, which is not true`);
      if (!isHere && why === "NOT_ARRIVED")
        this.#scene.fail("P7", server, `is never drained: it waits for ${hostname}, which another bolt serves`);
    }
  }
}
