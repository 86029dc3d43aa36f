/**
 * The rooms of a bolt in their fixed order, each with a random generator and a context of its own. A new room is added
 * here and in `RoomName`.
 */
import { isDue, sooner } from "../kernel/time.ts";
import type { Deadline } from "../kernel/time.ts";
import { Random } from "../kernel/random.ts";
import type { RandomState } from "../kernel/random.ts";
import { Membership } from "../rooms/membership/membership.ts";
import type { MembershipState } from "../rooms/membership/state.ts";
import { Envoys } from "../rooms/envoys/envoys.ts";
import { headOf } from "../rooms/envoys/own-fleet.ts";
import { standingOf } from "../rooms/envoys/standing.ts";
import type { EnvoysState } from "../rooms/envoys/state.ts";
import { Gossip } from "../rooms/gossip/gossip.ts";
import type { GossipState } from "../rooms/gossip/state.ts";
import { PolicyPublishing } from "../rooms/policy/policy.ts";
import type { FileContinuation, PolicyState } from "../rooms/policy/state.ts";
import { Licensing } from "../rooms/license/licensing.ts";
import type { LicenseState } from "../rooms/license/licensing.ts";
import { Query } from "../rooms/query/query.ts";
import type { QueryState } from "../rooms/query/state.ts";
import type { FleetTree } from "../fleet-model/fleet-tree.ts";
import type { FleetHead } from "../protocol/fleet.ts";
import type { OldAgentsPage } from "../protocol/policy.ts";
import type { EnvoyLocation } from "../protocol/peer.ts";
import type { SavedState } from "../protocol/durable.ts";
import type { Room } from "../rooms/room.ts";
import type { AgentStanding, CallId, Fact } from "../rooms/context.ts";
import type { StatusReport } from "../protocol/status.ts";
import type { Operation, Outbox, PendingOperations, RoomName } from "./room-context.ts";
import { Status } from "../rooms/status/status.ts";
import type { StatusState } from "../rooms/status/status.ts";
import { BoltRoomContext } from "./room-context.ts";
import type { SharedWorld } from "./world.ts";
import type { FileOutcome } from "../protocol/files.ts";
import type { AgentRequest } from "../fleet-model/agent.ts";
import type { EnvoyId } from "../kernel/id.ts";
import { hostnameInFleet } from "../rooms/envoys/lookup.ts";
import type { DuplicateEnvoy } from "../protocol/duplicates.ts";

/** The rooms as plain state. */
export interface RoomStates {
  readonly membership: MembershipState;
  readonly gossip: GossipState;
  readonly envoys: EnvoysState;
  readonly policy: PolicyState;
  readonly query: QueryState;
  readonly license: LicenseState;
  readonly status: StatusState;
}
/** The generators as plain state. */
export type RoomRandoms = Readonly<Record<RoomName, RandomState>>;

export type AnyRoom = Room<unknown, unknown>;
type RoomEntry = readonly [name: RoomName, room: AnyRoom, ctx: BoltRoomContext];

/** The states at a start, from the disk. */
export function initialStates(saved: SavedState, files: readonly string[]): RoomStates {
  return {
    membership: Membership.initial(),
    gossip: Gossip.initial(saved.highWater, saved.settings),
    envoys: Envoys.initial(saved),
    policy: PolicyPublishing.initial(saved, files),
    query: Query.initial(),
    license: Licensing.initial(saved.settings),
    status: Status.initial(),
  };
}

export function forkedRandoms(root: Random): RoomRandoms {
  // These names stay although rooms are called otherwise: another name would change every draw.
  const fork = (name: string): RandomState => root.fork(name).state();
  return {
    membership: fork("admissions"),
    gossip: fork("gossip"),
    envoys: fork("fleet"),
    policy: fork("publishing"),
    query: fork("query"),
    license: fork("licensing"),
    status: fork("reporter"),
  };
}

/** The dependencies of all rooms. */
export interface RoomDependencies {
  readonly world: SharedWorld;
  readonly pending: PendingOperations;
  readonly outbox: Outbox;
  /** The status report of the bolt. */
  readonly view: () => StatusReport;
}

export class Rooms {
  readonly membership: Membership;
  readonly gossip: Gossip;
  readonly envoys: Envoys;
  readonly policy: PolicyPublishing;
  readonly query: Query;
  readonly license: Licensing;
  readonly status: Status;
  readonly contexts: Readonly<Record<RoomName, BoltRoomContext>>;
  readonly #inOrder: readonly RoomEntry[];

  constructor(states: RoomStates, randoms: RoomRandoms, { world, pending, outbox, view }: RoomDependencies) {
    const ctx = (name: RoomName): BoltRoomContext =>
      new BoltRoomContext(name, world, new Random(randoms[name]), pending, outbox);
    this.gossip = new Gossip(states.gossip);
    this.membership = new Membership(states.membership, this.gossip);
    this.envoys = new Envoys(states.envoys);
    this.policy = new PolicyPublishing(states.policy);
    this.query = new Query(states.query, this.gossip, this.envoys.rows);
    world.fleetHead = (): FleetHead => headOf(this.envoys.rows.upToDate(world));
    world.fleetOf = (bolt): FleetTree | null =>
      (bolt === world.self ? this.envoys.rows.upToDate(world) : this.query.replicaOf(bolt))?.tree ?? null;
    world.duplicates = (): readonly DuplicateEnvoy[] => this.envoys.duplicates.current(world);
    world.locationsFrom = (by, envoy): readonly EnvoyLocation[] => this.query.lastKnownLocations(by, envoy);
    world.standingOf = (key): AgentStanding => standingOf(this.envoys, key, world);
    world.oldAgents = (from): OldAgentsPage => this.envoys.served.old.page(from);
    const license = new Licensing(states.license, this.gossip, this.query, this.envoys);
    this.license = license;
    world.license = { report: () => license.report(world), refusal: () => license.refusal(world) };
    this.status = new Status(states.status, view);
    this.contexts = {
      membership: ctx("membership"),
      gossip: ctx("gossip"),
      envoys: ctx("envoys"),
      policy: ctx("policy"),
      query: ctx("query"),
      license: ctx("license"),
      status: ctx("status"),
    };
    const names = ["membership", "gossip", "envoys", "policy", "query", "license", "status"] as const;
    this.#inOrder = names.map((name) => [name, this.room(name), this.contexts[name]]);
  }

  /** A room by its name. */
  room(name: RoomName): AnyRoom {
    return this[name] as AnyRoom;
  }

  inOrder(): readonly RoomEntry[] {
    return this.#inOrder;
  }

  onAgent(call: CallId, envoy: EnvoyId, request: AgentRequest): void {
    if (request.type === "dry-run") return this.policy.onDryRun(call, envoy, request.question, this.contexts.policy);
    if (request.type !== "file-part") return this.envoys.onAgent(call, envoy, request, this.contexts.envoys);
    const ctx = this.contexts.policy;
    const hostname = hostnameInFleet(this.envoys.ledger, { envoy, hostname: request.hostname }, ctx.world);
    this.policy.onAgentFile(call, hostname, request, ctx);
  }

  onFileDone(outcome: FileOutcome, { continuation }: Operation): void {
    this.policy.onFileDone(outcome, continuation as FileContinuation, this.contexts.policy);
  }

  offer(fact: Fact): void {
    for (const [, room, ctx] of this.#inOrder) room.onFact(fact, ctx);
  }

  onDue(): void {
    for (const [, room, ctx] of this.#inOrder) {
      if (isDue(room.deadline(), ctx.world.now)) room.onDue(ctx);
    }
  }

  deadline(): Deadline | undefined {
    let soonest: Deadline | undefined;
    for (const named of this.#inOrder) soonest = sooner(soonest, named[1].deadline());
    return soonest;
  }

  image(): RoomStates {
    return {
      membership: this.membership.image(),
      gossip: this.gossip.image(),
      envoys: this.envoys.image(),
      policy: this.policy.image(),
      query: this.query.image(),
      license: this.license.image(),
      status: this.status.image(),
    };
  }

  randoms(): RoomRandoms {
    return {
      membership: this.contexts.membership.random.state(),
      gossip: this.contexts.gossip.random.state(),
      envoys: this.contexts.envoys.random.state(),
      policy: this.contexts.policy.random.state(),
      query: this.contexts.query.random.state(),
      license: this.contexts.license.random.state(),
      status: this.contexts.status.random.state(),
    };
  }
}
