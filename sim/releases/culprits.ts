/** Who has to have run the earlier release, and in which state, for an excuse to fit a violation. */
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import { successorOf } from "../../src/core/roster/routing.ts";
import type { Violation } from "../invariants/violation.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";

/** What one machine has had to do with the earlier release. */
interface Past {
  hadEarlierAgent: boolean;
  hasLostGuard: boolean;
  wasServedByEarlier: boolean;
  /** The policy versions that a bolt of the earlier release has given it. */
  readonly givenVersions: Set<number>;
  /** Whether it had been handed to a bolt, and had not arrived, when that bolt was downgraded. */
  wasExpected: boolean;
  /** The policy versions that the earlier agent has run. */
  readonly versions: Set<number>;
  /** The bolts that have served the earlier agent an unfinished version. */
  readonly rolloutBolts: Set<BoltId>;
  /** The version that it keeps, if its last reported run says POLICY_OLDER; else 0. */
  keptVersion: number;
}

interface Machine extends Readonly<Past> {
  readonly envoy: SimEnvoy;
  /** The servers with the key of its bolt. */
  readonly owners: readonly SimProcess[];
}

interface Suspects {
  readonly world: SimWorld;
  /** The bolt that the violation blames, and the other members of its spanner. */
  readonly blamed: SimProcess | undefined;
  readonly others: readonly SimProcess[];
  /** The words of its text, and the machines and the policy version that they name. */
  readonly words: readonly string[];
  readonly named: readonly Machine[];
  readonly version: number;
  /** The policy files that bolts had when they were downgraded. */
  readonly filesAtDowngrades: ReadonlySet<string>;
  /** Whether a server with this key has had the earlier release at some time. */
  readonly hasHadIt: (bolt: BoltId | undefined) => boolean;
}

const hasIt = (server: SimProcess | undefined): boolean => server?.build.isEarlier === true;

/**
 * Whether the server has a heartbeat of the peer that announces a new row, and still waits with an exchange that it has
 * planned for a differing digest. The backoff after a failed exchange is another cause of waiting, and does not count.
 */
function hasPutOff(server: SimProcess | undefined, peer: BoltId): boolean {
  const bolt = server?.bolt() ?? null;
  if (bolt === null) return false;
  const { exchanges, peers } = bolt.image().rooms.gossip;
  const planned = exchanges.pending.get(peer);
  const known = peers.get(peer);
  if (planned?.why !== "differs" || known === undefined) return false;
  return planned.at > known.backoffUntil && (known.newest?.message.rank ?? 0) > bolt.roster.headRank();
}

/** Whether the server knows the version that its peer serves, and has put the one that it serves itself above that. */
function ranksOwnAbove(server: SimProcess, peer: SimProcess | undefined): boolean {
  const rows = (server.bolt()?.roster.view().policies ?? []).map(({ row }) => row);
  const placeOf = (one: SimProcess | undefined): number => rows.findIndex((row) => row === one?.status()?.policy?.row);
  return placeOf(peer) >= 0 && placeOf(server) > placeOf(peer);
}

/** Whether `policy.accept` of the server has the name of a bolt that has a successor. */
function listsReplaced(server: SimProcess): boolean {
  const byId = server.bolt()?.roster.view().byId;
  const listed = server.config.policyAccept;
  if (byId === undefined || listed === null) return false;
  return [...byId.values()].some(({ id, name }) => listed.includes(name) && successorOf(id, byId) !== id);
}

/** With `still`, the server has the earlier release at the time of the violation. */
const tests = {
  "its bolt": ({ blamed, hasHadIt }) => hasHadIt(blamed?.id),
  "its bolt, still": ({ blamed }) => hasIt(blamed),
  "its bolt, with open moves": ({ blamed }) => hasIt(blamed) && (blamed?.status()?.moving ?? 0) > 0,
  "its bolt, listing a replaced bolt": ({ blamed }) => blamed !== undefined && hasIt(blamed) && listsReplaced(blamed),
  "its bolt, with a multicast number of a former life": ({ blamed }) =>
    hasIt(blamed) &&
    [...(blamed?.bolt()?.image().rooms.gossip.peers.values() ?? [])].some(
      (one) => one.multicastNumber > one.mark.number,
    ),
  "its bolt, putting off the bolt that it names": ({ blamed, others, words }) =>
    hasIt(blamed) && others.some(({ id, name }) => words.includes(name) && hasPutOff(blamed, id)),
  "the bolt that it names": ({ world, words, hasHadIt }) =>
    world.processes.some(({ id, name }) => words.includes(name) && hasHadIt(id)),
  "the bolt that it names, with the losing version": ({ blamed, others, words }) =>
    others.some((one) => words.includes(one.name) && hasIt(one) && ranksOwnAbove(one, blamed)),
  "some bolt": ({ world, hasHadIt }) => world.processes.some(({ id }) => hasHadIt(id)),
  "some bolt, still": ({ world }) => world.processes.some(hasIt),
  "all other bolts, still": ({ others }) => others.length > 0 && others.every(hasIt),
  "whoever had the files": ({ world, filesAtDowngrades }) =>
    [...filesAtDowngrades].some((file) => !world.processes.some(({ disk }) => disk.files.held.has(file))),
  "some owner": ({ world, hasHadIt }) => world.envoys.some((envoy) => hasHadIt(envoy.placement()?.owner)),
  "its owner": ({ named, hasHadIt }) => named.some(({ envoy }) => hasHadIt(envoy.placement()?.owner)),
  "its owner, removed": ({ named }) =>
    named.some(({ owners }) => owners.some((one) => hasIt(one) && one.status()?.phase === "removed")),
  "its owner, the only bolt it knows": ({ named }) =>
    named.some(({ owners, envoy }) => owners.some(hasIt) && envoy.saved?.fallback === null),
  "its owner, refused as older": ({ named, version }) =>
    named.some(({ owners, keptVersion }) => owners.some(hasIt) && keptVersion > version),
  "a bolt that has served it": ({ named }) => named.some(({ wasServedByEarlier }) => wasServedByEarlier),
  "the bolt that gave it that version": ({ named, version }) =>
    named.some(({ givenVersions }) => givenVersions.has(version)),
  "a bolt that expected it": ({ named }) => named.some(({ wasExpected }) => wasExpected),
  "a bolt that has passed it on": ({ named, others, hasHadIt }) =>
    named.some(({ envoy }) =>
      others.some((one) => {
        const state = hasHadIt(one.id)
          ? one.disk.saved().envoys.find(({ record }) => record.envoy === envoy.id)?.record.state
          : undefined;
        return state?.type === "moved" && state.to.generation > (envoy.placement()?.generation ?? Infinity) + 1;
      }),
    ),
  "its agent": ({ named }) => named.some(({ hadEarlierAgent }) => hadEarlierAgent),
  "its agent, in that version": ({ named, version }) => named.some(({ versions }) => versions.has(version)),
  "its agent, downgraded under a guard": ({ named }) => named.some(({ hasLostGuard }) => hasLostGuard),
  "its agent, moved during rollouts": ({ named }) => named.some(({ rolloutBolts }) => rolloutBolts.size > 1),
} satisfies Record<string, (suspects: Suspects) => boolean>;

export type Culprit = keyof typeof tests;

/** Watches a run, and says which culprits a violation has. */
export class Culprits {
  readonly #world: SimWorld;
  readonly #earlierBolts = new Set<BoltId | undefined>();
  readonly #filesAtDowngrades = new Set<string>();
  readonly #pasts = new Map<EnvoyId, Past>();

  constructor(world: SimWorld) {
    this.#world = world;
    const { onRun, onBoltReply } = world;
    world.onBoltReply = (envoy, by, request, reply) => {
      const past = this.#pastOf(envoy.id);
      if (request.type === "report") {
        const isRefusing = request.run.outcomes.some(({ detail }) => detail.startsWith("POLICY_OLDER"));
        past.keptVersion = isRefusing ? request.run.policyVersion : 0;
      }
      if (reply.type === "policy" || reply.type === "same") {
        past.wasServedByEarlier ||= hasIt(by);
        if (hasIt(by) && reply.type === "policy") past.givenVersions.add(reply.version);
        if (envoy.build.isEarlier && reply.guard !== undefined) past.rolloutBolts.add(by.id);
      }
      onBoltReply?.(envoy, by, request, reply);
    };
    world.onRun = (envoy, run) => {
      if (envoy.build.isEarlier) this.#pastOf(envoy.id).versions.add(run.policyVersion);
      onRun?.(envoy, run);
    };
  }

  onEarlierServer({ id, disk }: SimProcess): void {
    this.#earlierBolts.add(id);
    for (const file of disk.files.held.keys()) this.#filesAtDowngrades.add(file);
    for (const { record } of disk.saved().envoys)
      if (record.state.type === "granted") this.#pastOf(record.envoy).wasExpected = true;
  }

  onEarlierAgent({ id, work }: SimEnvoy): void {
    const past = this.#pastOf(id);
    past.hadEarlierAgent = true;
    past.hasLostGuard ||= work?.guard !== undefined;
  }

  of({ bolt, text }: Violation): Culprit[] {
    const { processes, envoys } = this.#world;
    const blamed = processes.find(({ name }) => name === bolt);
    const members = blamed?.bolt()?.roster.view().members ?? [];
    const words = text.split(/[ ,:;]/u);
    const named = envoys.filter(({ hostname, saved }) =>
      words.some((word) => word === hostname || word === saved?.receipt.message.hostname),
    );
    const suspects: Suspects = {
      world: this.#world,
      blamed,
      words,
      others: processes.filter((one) => one !== blamed && members.some(({ id }) => id === one.id)),
      named: named.map((envoy) => {
        const owners = processes.filter(({ id }) => id === envoy.placement()?.owner);
        return { ...this.#pastOf(envoy.id), envoy, owners };
      }),
      version: Number(/version (\d+)/u.exec(text)?.[1]),
      filesAtDowngrades: this.#filesAtDowngrades,
      hasHadIt: (id) => this.#earlierBolts.has(id),
    };
    return (Object.keys(tests) as Culprit[]).filter((culprit) => tests[culprit](suspects));
  }

  #pastOf(envoy: EnvoyId): Past {
    const past = this.#pasts.get(envoy) ?? {
      hadEarlierAgent: false,
      hasLostGuard: false,
      wasServedByEarlier: false,
      givenVersions: new Set(),
      wasExpected: false,
      versions: new Set(),
      rolloutBolts: new Set(),
      keptVersion: 0,
    };
    this.#pasts.set(envoy, past);
    return past;
  }
}
