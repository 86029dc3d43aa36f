/**
 * Checks what is really on the machines (P3): a bolt gives each machine what its live version has for it, a machine
 * never goes back to a version that a later one has replaced, an agent runs once an interval, and in the end a healthy
 * machine has the content of the live version. During a rollout that may be the base or a candidate, and going back is
 * R4.
 */
import { memoized } from "../../../src/core/kernel/collections.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { Placement } from "../../../src/core/fleet-model/placement.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import { resourceId, type Resource } from "../../../src/core/policy/resource.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import type { LimitationId } from "../../invariants/limitations/all.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { authorsOf } from "../../world/authors.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import { stateOf } from "../../world/machine.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Ahead } from "./ahead.ts";
import { appliedOn, fingerprintFor, isCatalogOf, isMatch, resourcesFor } from "./catalog-twin.ts";
import { acceptsFrom } from "./last-word.ts";
import { hasSteps, isOwnTakeBack, peersOf, runUs, serverOf, signedPauseUs, spareUs } from "./timeouts.ts";
import { mayRefuse } from "./signatures.ts";
import { described, type Publications } from "./publications.ts";
import { lineUpTo, withdrawnIn } from "./withdrawals-twin.ts";
import { keepsRival } from "./rivals.ts";

/** The audit compares the content of so many machines, drawn evenly from the whole fleet. */
const auditedMax = 200;

/** A catalog that a bolt has sent. */
interface Offer {
  /** The machine had no catalog. */
  readonly isFirst: boolean;
  readonly by: SimProcess;
  readonly served: ServedPolicy;
  /** Differs between two spanners, and between a server that is alone and the same one with a standby. */
  spanner: string;
  /** The version is of a standalone server, and the machine has since been served it as the first of a spanner. */
  isCarried?: boolean;
  /** An operator has pushed a machine that had reported its refusal of this very version. */
  readonly isOrdered: boolean;
}

interface Watched {
  /** The last offer of each catalog, by its fingerprint. */
  readonly offers: Map<string, Offer>;
  applied: { readonly fingerprint: string; readonly offer: Offer } | null;
  /** Its placement when a move was first ordered, and what its bolt served then. */
  leaving: { readonly placement: Placement; readonly served: ServedPolicy; readonly atUs: number } | null;
  /** The last run, and the life of the agent in which it was made. */
  ranUs: number;
  life: number;
}

const newWatched = (): Watched => ({ offers: new Map(), applied: null, leaving: null, ranUs: 0, life: -1 });

export class Applied implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #ahead: Ahead;
  /** Each move is judged once, because a restored agent is told again of one that was made long before. */
  readonly #toldMoves = new Set<string>();
  readonly #watched = new Map<SimEnvoy, Watched>();

  constructor(scene: Scene, publications: Publications, ahead: Ahead) {
    this.#scene = scene;
    this.#publications = publications;
    this.#ahead = ahead;
  }

  /** A machine that is restored is as its backup has it. */
  onEvent(event: ScenarioEvent): void {
    if (!("fault" in event) || event.fault !== "agent-old-image") return;
    for (const [envoy, watched] of this.#watched) {
      if (!isMatch(event.envoys, envoy.hostname)) continue;
      watched.applied = null;
      watched.offers.clear();
    }
  }

  onRequest({ request, sentUs }: SentRequest): void {
    if (!["reassign", "drain", "rebalance"].includes(request.type)) return;
    const movedFrom = memoized(
      ({ disk }: SimProcess) =>
        new Set(disk.saved().envoys.flatMap(({ record }) => (record.state.type === "moved" ? record.envoy : []))),
    );
    for (const [envoy, watched] of this.#watched) {
      const placement = envoy.placement();
      if (placement === null || watched.leaving?.placement === placement) continue;
      const owner = this.#scene.world.byId(placement.owner);
      // An earlier order has handed it over already, and only its agent has yet to hear of that.
      if (owner !== undefined && movedFrom(owner).has(envoy.id)) continue;
      const served = owner?.outline()?.policy ?? null;
      watched.leaving = served && { placement, served, atUs: sentUs };
    }
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (reply.type === "placed") this.#judgeMove(envoy, by, reply.assignment.message.placement);
    if (reply.type === "same" && reply.mark !== undefined) this.#noteStamp(envoy, by);
    if (reply.type !== "policy" || request.type !== "check-in") return;
    const watched = this.#scene.machines.stateIn(this.#watched, envoy, newWatched);
    const live = by.outline()?.policy;
    if (watched === undefined || !live) return;
    const { catalog, version } = reply;
    const served = this.#publications.givenBy(by, reply);
    if (served === null) {
      const mayBeFrozen =
        reply.pauses !== undefined && this.#publications.contentsNumbered(version).includes(undefined);
      if (version !== by.status()?.rollout?.base && !mayBeFrozen)
        this.#scene.fail("P3", by, `gives version ${version}, neither base nor candidate`, "authority");
      return void watched.offers.delete(catalog?.fingerprint ?? "");
    }

    const isOrdered = reply.push > 0 && reply.mark === undefined && envoy.work?.last?.refusedPolicy === version;
    if (catalog !== null) {
      // The answer may be lost, or be repeated before the run.
      const wasOrdered = watched.offers.get(catalog.fingerprint)?.isOrdered === true && reply.mark === undefined;
      const offer = {
        by,
        served,
        spanner: spannerOf(by),
        isOrdered: isOrdered || wasOrdered,
        isFirst: request.fingerprint === "",
      };
      watched.offers.set(catalog.fingerprint, offer);
    }
    const isLive = served.version === live.version && served.row === live.row && served.tree === live.tree;
    if (isLive) this.#judgeWithdrawn(by, served, reply.withdrawn ?? []);
    const content = this.#publications.contentOf(served.tree);
    if (version !== served.version)
      this.#scene.fail("P3", by, `calls its version ${served.version} version ${version}`);
    else if (content !== null && !isCatalogOf(catalog, resourcesFor(content, request.hostname)))
      this.#scene.fail(
        "P3",
        by,
        `gives ${request.hostname} another catalog than version ${version} has for it`,
        "safety",
      );
  }

  onRun(envoy: SimEnvoy, { fingerprint, error, outcomes }: AppliedRun): void {
    const watched = this.#watched.get(envoy);
    if (watched === undefined) return;
    watched.ranUs = this.#scene.world.loop.nowUs;
    watched.life = envoy.life();
    this.#judgeTouched(envoy, watched.offers.get(fingerprint), outcomes);
    const { applied } = watched;
    if (applied?.fingerprint === fingerprint || error !== null || isOwnTakeBack(envoy, fingerprint)) return;
    const offer = watched.offers.get(fingerprint);
    watched.applied = offer === undefined ? null : { fingerprint, offer };
    if (applied !== null && offer !== undefined && !this.#mayFallBack(envoy, applied.offer))
      this.#judgeChange(envoy, applied.offer, offer);
  }

  /** Drift is healed by runs, which need no bolt. */
  check(): void {
    const { world, scenario } = this.#scene;
    const pauseUs = this.#publications.hasAuthors() ? signedPauseUs : 0;
    for (const [envoy, watched] of this.#watched) {
      if (watched.life !== envoy.life() || (envoy.work?.policy?.catalog ?? null) === null) watched.life = -1;
      if (envoy.isFetching || envoy.isSlow() || envoy.freeFromUs() > world.loop.nowUs - 2_000_000)
        watched.ranUs = world.loop.nowUs;
      const gapUs = Math.max(1.5 * (envoy.interval ?? scenario.bolts.checkin), pauseUs) + 2 * runUs;
      if (watched.life < 0 || world.loop.nowUs - watched.ranUs <= gapUs) continue;
      watched.life = -1;
      this.#scene.fail("P3", null, `${envoy.hostname} has not applied its policy for more than an interval`);
    }
  }

  audit(audit: Audit): void {
    const { world, scenario } = this.#scene;
    const pauseUs = this.#publications.hasAuthors() ? signedPauseUs : 0;
    const isDue = spareUs(audit) >= 3 * scenario.bolts.checkin + pauseUs + runUs;
    if (!this.#scene.judges("P3 machines end with what the policy gives them", isDue)) return;
    const stride = Math.ceil(world.envoys.length / auditedMax);
    for (const envoy of world.envoys.filter((_, at) => at % stride === 0)) {
      const server = serverOf(this.#scene, envoy);
      const served = server?.outline()?.policy ?? null;
      if (server !== undefined && served !== null && !envoy.wasPausedLately())
        this.#judgeContent(envoy, server, served, audit);
    }
  }

  /** An ephemeral machine whose first version had waves, and failed, gets the base. */
  #mayFallBack({ id, isEphemeral }: SimEnvoy, { isFirst, served }: Offer): boolean {
    const hasWaves = this.#publications.contentOf(served.tree)?.plan !== undefined;
    return isEphemeral && isFirst && hasWaves && this.#scene.machines.failed.has(id);
  }

  /** A run touches nothing that a condition leaves out on its machine. */
  #judgeTouched(envoy: SimEnvoy, offer: Offer | undefined, outcomes: AppliedRun["outcomes"]): void {
    const content =
      outcomes.length === 0 || offer === undefined ? null : this.#publications.contentOf(offer.served.tree);
    if (content === null) return;
    const hostname = envoy.saved?.receipt.message.hostname ?? envoy.hostname;
    const open = (resourcesFor(content, hostname) ?? []).filter(({ when }) => when !== undefined).map(resourceId);
    if (open.length === 0 || fingerprintFor(content, hostname) !== envoy.machine.fingerprint) return;
    const wanted = new Set(appliedOn(content, hostname, envoy.machine.facts).map(resourceId));
    const touched = outcomes.find(({ id }) => open.includes(id) && !wanted.has(id));
    if (touched !== undefined)
      this.#scene.fail("P3", null, `${hostname} applies ${touched.id} against its condition`, "authority");
  }

  /** A server that has founded a spanner makes the version of its machines one of that spanner, unless it has lost it. */
  #noteStamp(envoy: SimEnvoy, by: SimProcess): void {
    const offer = this.#watched.get(envoy)?.applied?.offer;
    const status = offer?.served.row === null ? by.status() : null;
    if (offer === undefined || status === null || (status.policy?.version ?? 0) < offer.served.version) return;
    offer.spanner = spannerOf(by);
    offer.isCarried = status.policy !== null && status.policy.row !== null;
  }

  #judgeChange(envoy: SimEnvoy, from: Offer, to: Offer): void {
    const publications = this.#publications;
    const had = publications.behind(from.served);
    const gets = publications.behind(to.served);
    if (!publications.replace(had, gets) || to.isOrdered) return;
    const counts = !had.some((one) => publications.mayBeVoid(one) || !acceptsFrom(to.by, one.sent.to));
    if (!this.#scene.judges("P3 a version that was left still counts", counts)) return;
    const { rewinds, requests } = this.#scene.history;
    if (from.spanner !== to.spanner) {
      const isKept = !requests.some(({ request }) => request.type === "restore-accept" && !request.dryRun);
      if (!this.#scene.judges("P3 no loss was accepted", isKept)) return;
      const knownUs = this.#scene.machines.of(envoy)?.firstPolicyUs ?? Infinity;
      const isOfSpanner = from.served.row !== null || from.isCarried === true;
      const mayNotKnow = rewinds.some(({ isTold, toUs }) => isTold !== true || toUs <= knownUs || isOfSpanner);
      if (
        !this.#scene.judges("P3 a restored bolt knows its spanner", !mayNotKnow, "version-of-other-spanner", [
          to.by,
          envoy,
        ])
      )
        return;
    }
    const promise = [from, to].some(({ served }) => publications.contentOf(served.tree)?.plan) ? "R4" : "P3";
    this.#scene.fail(
      promise,
      to.by,
      `${envoy.hostname} goes back from ${described(had)} to ${described(gets)}`,
      "safety",
    );
  }

  /** No machine is handed to a bolt that serves an older policy than its own bolt did when the move was ordered. */
  #judgeMove(envoy: SimEnvoy, by: SimProcess, { owner, fence, generation }: Placement): void {
    const { world, history } = this.#scene;
    const publications = this.#publications;
    const move = `${envoy.id} ${owner} ${fence} ${generation}`;
    if (this.#toldMoves.has(move)) return;
    this.#toldMoves.add(move);
    const { placement, served, atUs = 0 } = this.#watched.get(envoy)?.leaving ?? {};
    if (served === undefined || placement?.owner !== by.id || placement !== envoy.placement()) return;
    if (fence !== placement.fence || generation !== placement.generation + 1) return;
    const target = world.byId(owner);
    if (target === undefined || served.row === null) return;
    if (!this.#scene.judges("P2 no restore follows a move", !history.hasRewoundSince(atUs, [by, target]))) return;
    const had = publications.behind(served);
    const isOlder = (one: SimProcess): boolean => {
      const there = one.outline()?.policy ?? null;
      return there !== null && publications.replace(had, publications.behind(there));
    };
    // Any server that runs with the target's key may have taken the offer.
    const copies = world.processes.filter((one) => one.id === owner && one.isUp());
    if ([target, ...copies].every(isOlder) && !had.some((one) => publications.mayBeVoid(one)))
      this.#scene.fail("P3", by, `hands ${envoy.hostname} to ${target.name}, which serves an older version`, "safety");
  }

  /** A machine ends its run of a version that a rollback has withdrawn, so it has to be told of that version. */
  #judgeWithdrawn(by: SimProcess, served: ServedPolicy, withdrawn: readonly number[]): void {
    const publications = this.#publications;
    const { all } = publications;
    const live = all.at(-1);
    if (live?.answer?.row !== served.row || live.answer.version !== served.version || publications.hasAuthors()) return;
    const line = lineUpTo(publications, live, all, by);
    const numbers = withdrawnIn(line).map(({ answer }) => answer?.version);
    for (const { answer } of line) {
      const version = answer?.version ?? 0;
      const isTold = withdrawn.includes(version);
      if (isTold !== numbers.includes(version))
        this.#scene.fail(
          "P2",
          by,
          `${isTold ? "tells" : "does not tell"} machines that version ${version} is withdrawn`,
          "records",
        );
    }
  }

  #judgeContent(envoy: SimEnvoy, server: SimProcess, served: ServedPolicy, audit: Audit): void {
    const hostname = envoy.saved?.receipt.message.hostname ?? envoy.hostname;
    const { machine } = envoy;
    const kept = this.#publications.keptAt(server) ?? [this.#publications.contentOf(served.tree)];
    const isOn = (one: Policy | null): boolean => one === null || fingerprintFor(one, hostname) === machine.fingerprint;
    const [content = null] = [...kept.filter(isOn), ...kept];
    const accepts =
      !mayRefuse(authorsOf(this.#scene.world), envoy, content) && !isOwnTakeBack(envoy, machine.fingerprint);
    if (!this.#scene.judges("P3 a machine accepts its version", accepts)) return;
    if (keepsRival(envoy, server, this.#publications)) return;
    const whyLacking = (resource: Resource): LimitationId | undefined => {
      if (this.#ahead.mayKeep(envoy, server, audit)) return "machine-ahead";
      if ("source" in resource && resource.source && this.#isLost(resource.source.digest, server, audit))
        return "source-file-lost";
      return !kept.some(isOn) && this.#publications.isBaseLost(server, peersOf(server, audit))
        ? "base-lost"
        : undefined;
    };
    const failed = new Set<string>();
    for (const resource of content === null ? [] : appliedOn(content, hostname, machine.facts)) {
      const id = resourceId(resource);
      if (machine.isBroken(id) || resource.dependsOn.some((other) => failed.has(other))) failed.add(id);
      else if (machine.stateOf(id) === stateOf(resource)) {
        if (machine.suffers("fails", id)) failed.add(id);
      } else {
        const limitation = whyLacking(resource);
        if (
          this.#scene.judges("P3 a machine could get its policy", limitation === undefined, limitation, [server, envoy])
        )
          this.#scene.fail("P3", server, `${hostname} ends without the ${id} of version ${served.version}`);
        return;
      }
    }
  }

  /** Whether a file has gone with a disk or a bolt, and the machine's bolt says that it lacks files. */
  #isLost(digest: string, server: SimProcess, audit: Audit): boolean {
    const { history, world } = this.#scene;
    const peers = peersOf(server, audit);
    const hasLost = hasSteps(history, "lose-files");
    if (!hasLost && history.rewinds.length === 0 && peers.length === world.processes.length) return false;
    if (peers.some((one) => one.disk.files.held.has(digest))) return false;
    const answer = audit.ask(server, { type: "config-history" });
    return answer?.type === "policy-history" && answer.versions.some(({ lacks }) => lacks !== undefined);
  }
}

function spannerOf(server: SimProcess): string {
  // A status counts the whole fleet, which is too slow for each catalog that a large spanner sends.
  const { phase, policy } = server.outline() ?? {};
  const isAmongPeers = phase === "member" && server.genesis() !== null;
  if (isAmongPeers && policy?.row !== null) return `${server.genesis()} false`;
  const { genesis, bolts = [] } = server.status() ?? {};
  return `${genesis} ${policy?.row === null && bolts.length <= 1}`;
}
