/**
 * Checks that a rollback which asks for a push is pushed to each online agent whose catalog it changes (I18). That is
 * due when a bolt begins to serve the rollback, or skips it for a later version.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import type { Micros } from "../../src/core/kernel/time.ts";
import type { LivePolicy } from "../../src/core/policy/live.ts";
import type { PublishedPolicy } from "../../src/core/roster/view.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { Oracle, Stage } from "./oracle.ts";
import type { SimProcess } from "../world/process.ts";

/**
 * A bolt whose next timer is at least this far away counts as having finished its pushes. A fixed time limit would be
 * unfair to a bolt that is paused.
 */
const restUs = 100_000;

interface Watched {
  policy: LivePolicy | null;
  /** The hostnames of the agents that are still to be pushed. */
  readonly owed: Map<EnvoyId, string>;
}

export class RollbackPushes implements Oracle {
  readonly #stage: Stage;
  readonly #bolts = new WeakMap<Bolt, Watched>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** Strikes off the agents that were pushed or went offline, and reports the others once the bolt has nothing more to do. */
  onInput(server: SimProcess, _input: Input, effects: readonly Effect[], now: Micros): void {
    const bolt = server.bolt();
    if (bolt === null) return;
    const watched = this.#bolts.get(bolt);
    if (watched === undefined) this.#bolts.set(bolt, { policy: bolt.policy, owed: new Map() });
    if (watched === undefined) return;
    if (watched.policy !== bolt.policy)
      onNewPolicy(watched, bolt, this.#stage.world.envoys, server.config.policyAccept === null);
    const { owed } = watched;
    if (owed.size === 0) return;
    for (const effect of effects) if (effect.type === "push") owed.delete(effect.to);
    for (const envoy of owed.keys()) if (bolt.served.get(envoy)?.isOffline !== false) owed.delete(envoy);
    if ((bolt.deadline()?.at ?? Infinity) < now + restUs) return;
    for (const hostname of owed.values())
      this.#stage.fail("I18", server, `has not pushed version ${bolt.policy?.version}, a rollback, to ${hostname}`);
    owed.clear();
  }
}

/**
 * Notes which agents a newly served policy has to be pushed to. Pushes that were still owed are forgotten, because the
 * new version may give a machine its former catalog back.
 */
function onNewPolicy(watched: Watched, bolt: Bolt, envoys: readonly SimEnvoy[], acceptsAll: boolean): void {
  const before = watched.policy;
  const live = bolt.policy;
  watched.policy = live;
  watched.owed.clear();
  if (before === null || live === null) return;
  const { policies } = bolt.roster.view();
  const upToLive = policies.slice(0, policies.findIndex(({ row }) => row === live.row) + 1);
  // The bolt has reached the live version, and those that it skipped on the way. With `policy.accept` it may have
  // rejected the skipped ones, so they do not count.
  const isReached = ({ row, version }: PublishedPolicy): boolean =>
    row === live.row || (acceptsAll && before.version < version && version <= live.version);
  if (!upToLive.some((one) => one.rollback?.push === true && isReached(one))) return;
  // In one step a bolt may load the version that a rollback goes back to, and find that the rollback changes nothing.
  // The catalogs were then changed by that version, so the rollback owes no push.
  const isSkippedWithSameTree = ({ row, tree, version }: PublishedPolicy): boolean =>
    row !== live.row && tree === live.digest && version > before.version;
  if (upToLive.some(isSkippedWithSameTree)) return;
  for (const { id } of envoys) {
    const hostname = bolt.served.get(id)?.hostname;
    if (hostname !== undefined && before.fingerprintFor(hostname) !== live.fingerprintFor(hostname))
      watched.owed.set(id, hostname);
  }
}
