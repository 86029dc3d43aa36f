/**
 * P3, by what is really on the machines: a bolt gives each machine what its live version has for it, a machine never
 * goes back to a version that a later one has replaced, an agent runs once an interval, and in the end a healthy machine
 * has the content of the live version.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { decodeCatalog } from "../../../src/core/policy/codec.ts";
import type { Catalog } from "../../../src/core/policy/live.ts";
import { resourceId, type Resource } from "../../../src/core/policy/resource.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import { declareExcuse } from "../../check/excuse.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import { stateOf } from "../../world/machine.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, Judge, Scene } from "../judge.ts";
import { isMatch, resourcesFor } from "./catalog-twin.ts";
import { acceptsFrom } from "./last-word.ts";
import { Followed, runUs, serverOf, signedPauseUs, spareUs } from "./patience.ts";
import { described, type Publications } from "./publications.ts";

const restoredAlone = declareExcuse({
  name: "a restored standalone server goes back to the policy of its backup",
  of: "P3",
  page: "BACKUP.md",
  says: "A standalone server also goes back to the backup's policy.",
  check: null,
});

/** A catalog that a bolt has sent. */
interface Offer {
  readonly by: SimProcess;
  readonly served: ServedPolicy;
}

interface Watched {
  /** The last offer of each catalog, by its fingerprint. */
  readonly offers: Map<string, Offer>;
  applied: { readonly fingerprint: string; readonly offer: Offer } | null;
  /** The last run, and the life of the agent in which it was made. */
  ranUs: number;
  life: number;
}

export class Machines implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #followed = new Followed<Watched>(() => ({ offers: new Map(), applied: null, ranUs: 0, life: -1 }));

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  /** A machine that is restored is as its backup has it. */
  onEvent(event: ScenarioEvent): void {
    if (!("fault" in event) || event.fault !== "agent-old-image") return;
    for (const [envoy, watched] of this.#followed.states) {
      if (!isMatch(event.envoys, envoy.hostname)) continue;
      watched.applied = null;
      watched.offers.clear();
    }
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (reply.type !== "policy" || request.type !== "check-in") return;
    const watched = this.#followed.of(envoy);
    const served = watched === undefined ? null : (by.status()?.policy ?? null);
    if (watched === undefined || served === null) return;
    const { catalog, version } = reply;
    if (catalog !== null) watched.offers.set(catalog.fingerprint, { by, served });
    const content = this.#publications.contentOf(served.tree);
    if (version !== served.version)
      this.#scene.fail("P3", by, `calls its version ${served.version} version ${version}`);
    else if (content !== null && !isCatalogOf(catalog, resourcesFor(content, request.hostname)))
      this.#scene.fail("P3", by, `gives ${request.hostname} another catalog than version ${version} has for it`);
  }

  onRun(envoy: SimEnvoy, { fingerprint }: AppliedRun): void {
    const watched = this.#followed.states.get(envoy);
    if (watched === undefined) return;
    watched.ranUs = this.#scene.world.loop.nowUs;
    watched.life = envoy.life();
    const { applied } = watched;
    if (applied?.fingerprint === fingerprint) return;
    const offer = watched.offers.get(fingerprint);
    watched.applied = offer === undefined ? null : { fingerprint, offer };
    if (applied !== null && offer !== undefined) this.#judgeChange(envoy, applied.offer, offer);
  }

  /** Drift is healed by runs, which need no bolt. */
  check(): void {
    const { world, scenario } = this.#scene;
    const pauseUs = this.#publications.hasAuthors() ? signedPauseUs : 0;
    for (const [envoy, watched] of this.#followed.states) {
      if (watched.life !== envoy.life() || (envoy.work?.policy?.catalog ?? null) === null) watched.life = -1;
      const gapUs = Math.max(1.5 * (envoy.interval ?? scenario.bolts.checkin), pauseUs) + 2 * runUs;
      if (watched.life < 0 || world.loop.nowUs - watched.ranUs <= gapUs) continue;
      watched.life = -1;
      this.#scene.fail("P3", null, `${envoy.hostname} has not applied its policy for more than an interval`);
    }
  }

  audit(audit: Audit): void {
    const { world, scenario } = this.#scene;
    const pauseUs = this.#publications.hasAuthors() ? signedPauseUs : 0;
    if (spareUs(audit) < 3 * scenario.bolts.checkin + pauseUs + runUs) return;
    const stride = Math.ceil(world.envoys.length / 200);
    for (const envoy of world.envoys.filter((_, at) => at % stride === 0)) {
      const server = serverOf(this.#scene, envoy);
      const served = server?.status()?.policy ?? null;
      if (server !== undefined && served !== null) this.#judgeContent(envoy, server, served);
    }
  }

  #judgeChange(envoy: SimEnvoy, from: Offer, to: Offer): void {
    const publications = this.#publications;
    const had = publications.behind(from.served);
    const gets = publications.behind(to.served);
    if (!publications.replace(had, gets)) return;
    if (had.some((one) => publications.mayBeVoid(one) || !acceptsFrom(to.by, one.sent.to))) return;
    const isRestored = this.#scene.history.rewinds.some(({ server }) => server === to.by);
    if (isRestored && from.served.row === null) return this.#scene.excuse(restoredAlone);
    this.#scene.fail("P3", to.by, `${envoy.hostname} goes back from ${described(had)} to ${described(gets)}`);
  }

  #judgeContent(envoy: SimEnvoy, server: SimProcess, served: ServedPolicy): void {
    const content = this.#publications.contentOf(served.tree);
    const hostname = envoy.saved?.receipt.message.hostname ?? envoy.hostname;
    const { machine } = envoy;
    const failed = new Set<string>();
    for (const resource of (content && resourcesFor(content, hostname)) ?? []) {
      const id = resourceId(resource);
      if (machine.isBroken(id) || resource.dependsOn.some((other) => failed.has(other))) failed.add(id);
      else if (machine.stateOf(id) !== stateOf(resource))
        return this.#scene.fail("P3", server, `${hostname} ends without the ${id} of version ${served.version}`);
    }
  }
}

/** Whether the catalog has exactly these resources, in this order. */
export function isCatalogOf(catalog: Pick<Catalog, "bytes"> | null, wanted: readonly Resource[] | null): boolean {
  if (catalog === null || wanted === null) return catalog === wanted;
  const given = decodeCatalog(catalog.bytes);
  return !(given instanceof Malformed) && given.map(stateOf).join() === wanted.map(stateOf).join();
}
