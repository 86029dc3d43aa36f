/**
 * What a rollout does about a version that breaks machines.
 *
 * O1: if a version has broken machines before it finishes, its result names them as failed, silent, gone or untried.
 * O5: a version that has broken five machines within their bake, and most that got it, finishes only if it is told to.
 * O6: no new machine stays broken by a version that is halted, unless the policy has authors.
 */
import { roleOf } from "../../../src/core/pattern/ephemeral.ts";
import type { RolloutStatus } from "../../../src/core/protocol/rollouts.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Harm, Suffered } from "../../world/harms.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import { fingerprintFor } from "../policy/catalog-twin.ts";
import type { Publications } from "../policy/publications.ts";

/** A version that a server rolls out, and since when. */
interface Candidate {
  readonly version: number;
  readonly base: number | null;
  readonly sinceUs: number;
}

export function badVersions(scene: Scene, publications: Publications): Judge {
  const { world, scenario, history } = scene;
  const { checkin, tier1 } = scenario.bolts;
  const running = new Map<SimProcess, Candidate>();
  /** When each harm came with its version. */
  const publishedUs = new Map<Harm, number>();
  /** The version by which each machine began to fail, after a good run or at its first. */
  const failingBy = new Map<SimEnvoy, number | undefined>();
  /** The time in which a bolt notices a machine that fails or is gone, and tells the others. */
  const noticeUs = 4 * checkin + 2 * tier1;

  /** What the version has done to a machine that still has it, at least so long ago. */
  const harmsOf = (envoy: SimEnvoy, { version, sinceUs }: Candidate, agoUs = noticeUs): Suffered[] =>
    (envoy.work?.policy?.version === version ? envoy.machine.harms() : []).filter((one) => {
      const isPlain = one.kind === "fails" ? failingBy.get(envoy) === version : one.kind !== "restarts";
      return isPlain && one.placedUs >= sinceUs && one.sinceUs < world.loop.nowUs - agoUs;
    });
  /** A bolt that has restarted, or was out of touch, knows only a part. */
  const isWhole = ({ sinceUs }: Candidate): boolean =>
    !world.calm.had("server", { fromUs: sinceUs, toUs: world.loop.nowUs });
  const isResumed = ({ sinceUs }: Candidate): boolean =>
    history.requests.some(({ request, sentUs }) => request.type === "rollout-resume" && sentUs >= sinceUs);
  const namesOf = (envoys: readonly SimEnvoy[]): string => envoys.map(({ hostname }) => hostname).join(", ");
  /** Whether the version may give the machine another catalog than its base does. Only then can it have broken the machine. */
  const mayHaveChanged = ({ hostname }: SimEnvoy, { version, base }: Candidate): boolean => {
    if (base === null) return true;
    const contents = [base, version].flatMap((number) => publications.contentsNumbered(number));
    const catalogs = new Set(contents.map((content) => fingerprintFor(content ?? null, hostname)));
    return catalogs.size > 1 || catalogs.has(null);
  };

  const onFinished = (server: SimProcess, result: RolloutStatus, candidate: Candidate): void => {
    const { version, waves, went = 0, withoutFirstBoot = [] } = result;
    const broken = world.envoys.filter(
      (envoy) =>
        harmsOf(envoy, candidate).length > 0 &&
        scene.judges("O1 a version changes the catalog of a broken machine", mayHaveChanged(envoy, candidate)),
    );
    if (broken.length === 0 || !scene.judges("O1 the result of a version that has broken machines", isWhole(candidate)))
      return;
    const tried = broken.filter(({ id, saved }) => {
      const role = saved === null ? null : roleOf({ envoy: id, hostname: saved.receipt.message.hostname });
      return role === null || !withoutFirstBoot.includes(role);
    });
    if (tried.length > waves.reduce((sum, { failed, silent }) => sum + failed + silent, went))
      scene.fail("O1", server, `finishes a version that has broken more machines than it names; ${namesOf(tried)}`);
    const early = tried.filter((envoy) => harmsOf(envoy, candidate).some(({ harm }) => harm.afterUs < 2 * checkin));
    const given = world.envoys.filter(({ work }) => work?.policy?.version === version);
    const isTold = isResumed(candidate) || waves.some(({ tolerated }) => tolerated > 0);
    if (early.length >= 5 && 2 * early.length > given.length && !isTold)
      scene.fail("O5", server, `finishes a version that has broken most of its machines; ${namesOf(early)}`);
  };

  const onHalted = (server: SimProcess, { lacksBase }: RolloutStatus, candidate: Candidate): void => {
    const isOfFirstBoot = ({ kind, harm }: Suffered): boolean =>
      kind === "fails" && harm.isOfFirstBoot && !harm.drawRun && (publishedUs.get(harm) ?? 0) >= candidate.sinceUs;
    const broken = world.envoys.filter(
      (envoy) =>
        envoy.isEphemeral && envoy.isServedBy(server) && harmsOf(envoy, candidate, 10 * checkin).some(isOfFirstBoot),
    );
    if (broken.length === 0) return;
    const free = broken.filter((envoy) => envoy.isHealthy() && envoy.authors === null && !envoy.wasPausedLately());
    const isDue = free.length > 0 && isWhole(candidate) && !isResumed(candidate) && lacksBase !== true;
    if (scene.judges("O6 a new machine is broken by a halted version", isDue))
      scene.fail("O6", server, `leaves new machines broken by a halted version; ${namesOf(free)}`);
  };

  return {
    onRun: (envoy, { counts, error }) => {
      if (counts.failed === 0 && error === null) failingBy.delete(envoy);
      else if (!failingBy.has(envoy)) failingBy.set(envoy, envoy.work?.policy?.version);
    },
    check: () => {
      if (world.harms.all.length === 0) return;
      for (const harm of world.harms.all) if (!publishedUs.has(harm)) publishedUs.set(harm, world.loop.nowUs);
      for (const server of world.processes) {
        const result = server.servedPolicy()?.plan === undefined ? null : server.rolloutStatus();
        const seen = running.get(server);
        if (result?.state === "finished" && result.version === seen?.version) onFinished(server, result, seen);
        if (result?.state === "halted" && result.version === seen?.version) onHalted(server, result, seen);
        if (result?.state !== "running" && result?.state !== "halted") running.delete(server);
        else if (result.version !== seen?.version)
          running.set(server, { version: result.version, base: result.base, sinceUs: world.loop.nowUs - 1_000_000 });
      }
    },
  };
}
