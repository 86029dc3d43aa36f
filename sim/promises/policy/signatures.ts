/**
 * Checks signed policies (P3). A machine applies only what enough of them have signed for it, follows only lists that
 * they have signed, and never goes back to an older release. A bolt serves and confirms only what is signed, and takes
 * what is.
 */
import type { Trust } from "../../../src/core/authors/judge.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import { signingIn } from "../../../src/core/policy/codec.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { authorsOf, type SignedState, type SimAuthors, type WrittenRelease } from "../../world/authors.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { followedMax } from "../machines/record.ts";
import type { Ahead } from "./ahead.ts";
import { isCatalogOf, isMatch, resourcesFor } from "./catalog-twin.ts";
import { serverOf, signedPauseUs, spareUs, watchedMax, peersOf } from "./timeouts.ts";
import type { Publications } from "./publications.ts";
import { keepsRival } from "./rivals.ts";

interface Watched {
  trust: Trust | null;
  /** What the agent held when its latest run began. */
  heldAtStart: unknown;
  /** The last run under authors: what the agent held at its start, its life, and when the run began. */
  ran: { readonly held: unknown; readonly life: number; readonly startedMs: number } | null;
}

const newWatched = (): Watched => ({ trust: null, heldAtStart: null, ran: null });

export class Signatures implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #ahead: Ahead;
  readonly #authors: SimAuthors;
  readonly #watched = new Map<SimEnvoy, Watched>();
  /** The last signed version that each server was seen to serve. */
  readonly #served = new Map<SimProcess, { readonly state: SignedState; readonly atUs: number }>();
  readonly #states = new Map<string, SignedState | null>();

  constructor(scene: Scene, publications: Publications, ahead: Ahead) {
    this.#scene = scene;
    this.#publications = publications;
    this.#ahead = ahead;
    this.#authors = authorsOf(scene.world);
  }

  onEvent(event: ScenarioEvent): void {
    const isReset = "do" in event ? event.do === "pin-authors" : event.fault === "agent-old-image";
    if (!isReset || !("envoys" in event)) return;
    for (const [envoy, watched] of this.#watched)
      if (isMatch(String(event.envoys), envoy.hostname)) watched.trust = null;
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (this.#authors.lists.size === 0 || !this.#publications.servedBefore.has(sent)) return;
    const { request, to } = sent;
    const before = this.#stateOf(this.#publications.servedBefore.get(sent) ?? null);
    const isOn = (before?.release ?? null) !== null && !this.#isReset(to);
    const fail = (text: string): void => this.#scene.fail("P3", to, text, "authority");
    // A bolt knows of a version a moment before it serves it, so any list that was sent may count already.
    const mayBeOff = [...this.#authors.lists.values()].some(({ need }) => need === 0);
    if (answer.type === "authors" && isOn && !answer.isOn && !mayBeOff) return fail("says that authors are off");
    if ((request.type !== "config-publish" && request.type !== "config-rollback") || request.dryRun) return;
    const state = request.type === "config-publish" ? this.#authors.stateOf(signingIn(request.policy)) : null;
    if (answer.type === "published" && answer.isNew) {
      if (request.sent === undefined && isOn && !mayBeOff) fail("confirms a policy without signatures");
      if (request.sent !== undefined && request.sent !== "proposal" && state?.isWhole !== true)
        fail("confirms a release that lacks signatures");
      if (isOn && before !== null && state !== null && this.#isOlder(state, before)) fail("confirms an older release");
    } else if (answer.type === "refused" && answer.refusal.code === "AUTHOR_NEEDED" && request.sent !== undefined) {
      if (
        isOn &&
        before !== null &&
        state?.isWhole === true &&
        this.#authors.descends(state.list, before.list.hash) &&
        !mayBeOff
      )
        fail("refuses a release that has its signatures");
    }
  }

  onAgent(envoy: SimEnvoy, act: AgentAct): void {
    const watched =
      act === "applies" && envoy.authors !== null
        ? this.#scene.machines.stateIn(this.#watched, envoy, newWatched)
        : undefined;
    if (watched !== undefined) watched.heldAtStart = envoy.work?.policy;
  }

  onRun(envoy: SimEnvoy, run: AppliedRun): void {
    if (envoy.authors === null && !this.#watched.has(envoy)) return;
    const watched = this.#scene.machines.stateIn(this.#watched, envoy, newWatched);
    if (watched === undefined) return;
    this.#judgeTrust(envoy, watched);
    const held = envoy.work?.policy;
    const { trust, ran } = watched;
    watched.ran = null;
    if (trust === null || !this.#isOn(trust) || held?.catalog?.fingerprint !== run.fingerprint) return;
    const fail = (text: string): void => this.#scene.fail("P3", null, `${envoy.hostname} ${text}`, "authority");
    watched.ran = { held: watched.heldAtStart ?? held, life: envoy.life(), startedMs: run.startedMs };
    if (ran?.held === held && ran.life === envoy.life()) {
      if (1_000 * (run.startedMs - ran.startedMs + 1) < signedPauseUs) fail("runs a signed catalog again at once");
      return;
    }
    const hostname = envoy.saved?.receipt.message.hostname ?? "";
    const approves = (release: WrittenRelease): boolean =>
      this.#authors.wasSigned(release.id, "vigo-release", release.list) &&
      isCatalogOf(held.catalog, resourcesFor(release.policy, hostname));
    // A machine that has taken a new list keeps its policy until a release under that list comes.
    const releases =
      trust.id === "" ? [...this.#authors.releases.values()] : [this.#authors.releases.get(trust.id) ?? []];
    if (run.error === null && !releases.flat().some(approves)) fail("applies what its authors have not signed for it");
  }

  check(): void {
    if (this.#authors.lists.size === 0) return;
    for (const [envoy, watched] of this.#watched) this.#judgeTrust(envoy, watched);
    for (const server of this.#scene.world.processes.slice(0, watchedMax)) this.#judgeServed(server);
  }

  /** In the end a machine holds the live release, unless it may refuse that. */
  audit(audit: Audit): void {
    const { world, scenario } = this.#scene;
    if (this.#authors.lists.size === 0) return;
    if (!this.#scene.judges("P3 authors had time to spread", spareUs(audit) >= 3 * scenario.bolts.checkin)) return;
    for (const envoy of world.envoys.slice(0, followedMax)) {
      const server = serverOf(this.#scene, envoy);
      const content = this.#publications.contentOf(server?.status()?.policy?.tree ?? null);
      const live = this.#authors.stateOf(content?.signing);
      const mayTake = !mayRefuse(this.#authors, envoy, content) && !envoy.wasPausedLately();
      if (server === undefined || live === null || !this.#scene.judges("P3 a machine may take a release", mayTake))
        continue;
      const trust = envoy.authors?.trust ?? null;
      // A machine tells its bolt only the number, so of two releases with one number and one catalog it may keep either.
      const isHeld = (state: SignedState | null): boolean =>
        state?.release
          ? trust?.list === state.list.hash && trust.number === state.release.number
          : trust === null || !this.#isOn(trust);
      const kept = this.#publications.keptAt(server) ?? [content];
      if (kept.some((one) => one === null || isHeld(this.#authors.stateOf(one.signing)))) continue;
      if (keepsRival(envoy, server, this.#publications)) continue;
      // A bolt with `policy.accept` may have an older base than the bolt that the machine came from.
      const bases = server.config.policyAccept === null ? null : this.#publications.basesAt(server);
      const accepts = !bases?.some((base) => mayRefuse(this.#authors, envoy, base));
      if (!this.#scene.judges("P3 a machine accepts a base", accepts)) continue;
      if (
        this.#scene.judges(
          "P3 a machine is not ahead of its bolt",
          !this.#ahead.mayKeep(envoy, server, audit),
          "machine-ahead",
          [server, envoy],
        ) &&
        this.#scene.judges(
          "P3 some bolt has the base",
          !this.#publications.isBaseLost(server, peersOf(server, audit)),
          "base-lost",
          [server, envoy],
        )
      )
        this.#scene.fail("P3", server, `${envoy.hostname} ends without the live list and release`);
    }
  }

  #judgeTrust(envoy: SimEnvoy, watched: Watched): void {
    const before = watched.trust;
    const trust = envoy.authors?.trust ?? null;
    watched.trust = trust;
    if (trust === before || before === null || !this.#isOn(before)) return;
    const authors = this.#authors;
    const fail = (text: string): void => this.#scene.fail("P3", null, `${envoy.hostname} ${text}`, "authority");
    if (trust?.list === before.list) return trust.number < before.number ? fail("takes an older release") : undefined;
    // Once authors are off, a machine takes any list.
    const ends = [...authors.lists.values()].filter(({ need, hash }) => need === 0 || hash === trust?.list);
    if (!ends.some((list) => authors.descends(list, before.list)))
      fail("takes a list that its authors have not signed");
  }

  #judgeServed(server: SimProcess): void {
    const { history, world } = this.#scene;
    const served = server.outline()?.policy ?? null;
    if (served === null || this.#publications.contentOf(served.tree) === null) return;
    const state = this.#stateOf(served);
    const before = this.#served.get(server);
    if (state !== null && state === before?.state) return;
    if (state === null) this.#served.delete(server);
    else this.#served.set(server, { state, atUs: world.loop.nowUs });
    if (state?.isWhole === false)
      return this.#scene.fail("P3", server, "serves a version that lacks signatures", "authority");
    if (!before?.state.release || this.#isReset(server)) return;
    const remembers = !history.hasRewoundSince(before.atUs - 1_000_000, [server]);
    if (!this.#scene.judges("P3 a bolt remembers its release", remembers)) return;
    const isOff = [...this.#authors.lists.values()].some(
      (list) => list.need === 0 && this.#authors.descends(list, before.state.list.hash),
    );
    const follows = state !== null && this.#authors.descends(state.list, before.state.list.hash);
    if (state !== null && this.#isOlder(state, before.state))
      this.#scene.fail("P3", server, "serves an older release", "authority");
    else if (!follows && !isOff) this.#scene.fail("P3", server, "serves what its authors have not signed", "authority");
  }

  #isOlder(one: SignedState, than: SignedState): boolean {
    if (one.list !== than.list) return this.#authors.descends(than.list, one.list.hash);
    return (one.release?.number ?? 0) < (than.release?.number ?? 0);
  }

  #isOn({ list }: Trust): boolean {
    return this.#authors.lists.get(list)?.need !== 0;
  }

  #isReset(server: SimProcess): boolean {
    return this.#scene.history.requests.some(
      (one) =>
        one.request.type === "authors-reset" &&
        !one.request.dryRun &&
        one.to.id === server.id &&
        outcomeOf(one) !== "refused",
    );
  }

  #stateOf(served: ServedPolicy | null): SignedState | null {
    if (served === null) return null;
    if (!this.#states.has(served.tree))
      this.#states.set(served.tree, this.#authors.stateOf(this.#publications.contentOf(served.tree)?.signing));
    return this.#states.get(served.tree) ?? null;
  }
}

/** Whether the machine's authors have not signed this policy, or it knows of a later release. */
export function mayRefuse(authors: SimAuthors, envoy: SimEnvoy, policy: Policy | null): boolean {
  const trust = envoy.authors?.trust;
  if (trust === undefined || authors.lists.get(trust.list)?.need === 0) return false;
  const live = authors.stateOf(policy?.signing);
  if (live === null || !authors.descends(live.list, trust.list)) return true;
  const { number = 0, id = "" } = live.release ?? {};
  return live.list.hash === trust.list && (number < trust.number || (number === trust.number && id < trust.id));
}
