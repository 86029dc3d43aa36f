/**
 * Checks a machine without a policy under a freeze (P3): it gets the version that was live when a freeze of its name
 * was ordered, or the base of that time, and no other. It gets no withdrawn one. A bolt that gives it none has a cause,
 * and says so.
 */
import type { CheckIn, Served } from "../../../src/core/fleet-model/agent.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { fingerprintFor } from "../policy/catalog-twin.ts";
import type { Publications } from "../policy/publications.ts";
import { ordersFor, type Begun } from "./orders.ts";

/** A bolt may take so many check-in intervals to read the version after its start. */
const timeoutCheckins = 2;

export class FrozenNewcomers {
  readonly #scene: Scene;
  readonly #publications: Publications;
  /** Since when one process of a bolt has left a machine without a policy. */
  readonly #waiting = new Map<SimEnvoy, { readonly life: string; readonly sinceUs: number }>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  /** `freezes` are those that the bolt has to follow for this machine, which shows no catalog. */
  judge(envoy: SimEnvoy, by: SimProcess, request: CheckIn, reply: Served, freezes: readonly Begun[]): void {
    const { hostname } = request;
    const { history, world, scenario } = this.#scene;
    const fail = (text: string): void => this.#scene.fail("P3", by, text, "safety");
    const trees = ordersFor(history, hostname, "freeze").flatMap((sent) => this.#publications.frozenBy(sent));
    const contents = trees.map((tree) =>
      tree === null ? null : (this.#publications.contentOf(tree ?? null) ?? undefined),
    );
    if (!this.#scene.judges("P3 the frozen versions are known", !contents.includes(undefined))) return;
    const catalogs = contents.map((content) => fingerprintFor(content ?? null, hostname) ?? "");
    if (reply.type === "policy") {
      this.#waiting.delete(envoy);
      const given = `gives the new machine ${hostname} version ${reply.version}`;
      if (!catalogs.includes(reply.catalog?.fingerprint ?? "")) fail(`${given}, which is not the frozen one`);
      else if (this.#isWithdrawn(by, reply.version)) fail(`${given}, which a rollback has withdrawn`);
      return;
    }
    const isHeld = request.holds !== undefined || reply.pauses?.pauses.some(({ kind }) => kind !== "freeze") === true;
    // A stamp may be of a later version, and so may a pin of authors.
    const mayBeAhead = request.mark !== "" || this.#publications.hasAuthors();
    const isOwed = !isHeld && !mayBeAhead && !catalogs.includes("");
    if (!isOwed || this.#isExplained(by, freezes)) return void this.#waiting.delete(envoy);
    const life = `${by.index} ${by.epoch()}`;
    const waiting = this.#waiting.get(envoy);
    if (waiting?.life !== life) this.#waiting.set(envoy, { life, sinceUs: world.loop.nowUs });
    else if (world.loop.nowUs - waiting.sinceUs > timeoutCheckins * scenario.bolts.checkin)
      fail(`leaves the new machine ${hostname} without the frozen version`);
  }

  /** Whether the bolt serves a rollback from this version, or a later one, to an earlier one. */
  #isWithdrawn(by: SimProcess, version: number): boolean {
    const live = by.status()?.policy;
    return this.#publications.all.some(({ answer }) => {
      if (answer?.rollback === undefined || answer.tree !== live?.tree || answer.version !== live.version) return false;
      return answer.rollback.to < version && version < answer.version && by.status()?.rollout === undefined;
    });
  }

  /** A bolt has had the version of a freeze that it ordered itself, and only a fault can have taken that away. */
  #isExplained(by: SimProcess, freezes: readonly Begun[]): boolean {
    const { first = [], freezes: count = 0 } = by.status()?.pauses ?? {};
    const listed = first.filter(({ kind }) => kind === "freeze");
    const mayHaveLost = this.#scene.history.events.some((one) =>
      "fault" in one ? one.fault !== "crash" : "do" in one && one.do === "lose-files",
    );
    const hasRollback = this.#publications.all.some(({ sent }) => sent.request.type !== "config-publish");
    const isOwn = (id: string): boolean => freezes.some(({ pause, sent }) => pause.id === id && sent.to === by);
    return (
      count > listed.length ||
      listed.some(
        ({ id, lack }) => lack !== undefined && (hasRollback || (lack === "missing" && (mayHaveLost || !isOwn(id)))),
      )
    );
  }
}
