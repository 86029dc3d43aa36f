/**
 * The license room counts envoys against this bolt's license, and refuses enrollments beyond it. In aggregate mode the
 * envoys of all bolts count, as their beacons report them. So that one bolt cannot block all others by reporting too
 * many, each peer counts at most up to the limit of its own license, which travels in its PROFILE. That license must
 * carry a valid signature of our authority; otherwise the limit of the free tier applies.
 *
 * The time at which our limit was reached (`fullSinceMs`) starts a grace period, and is stored on disk.
 */
import { memoized } from "../../../kernel/collections.ts";
import { NextDeadline, after, ofMs, type Deadline, type Micros } from "../../../kernel/time.ts";
import { fromHex } from "../../../kernel/hex.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { settingNames } from "../../../kernel/stored-settings.ts";
import { ownName } from "../../../roster/names.ts";
import type { SignedProfile } from "../../../roster/profile.ts";
import type { CountedBolt, LicenseAnswer, LicenseReport } from "../../../protocol/license.ts";
import type { BoltReport } from "../../../protocol/status.ts";
import type { World } from "../../context.ts";
import type { Room, Handlers } from "../../room.ts";
import { allowanceOf, enrollmentRefusal, nextFullSince, reportOf, countBolt, type Count } from "./counting.ts";
import { freeNodes } from "./license-checks.ts";
import { parseLicense, type License } from "./terms.ts";
import { goneBolts, whyGone } from "../../spanner/gone-bolts.ts";
import type { FleetContext, FleetWorld } from "../world.ts";
import type { FleetEvent } from "../events.ts";
import { fieldsOf, type SelfCheck } from "../../self-check.ts";

/** The continuations of this room, by operation. */
export interface LicenseContinuations {
  readonly verify: { readonly type: "limit"; readonly bolt: BoltId; readonly hash: string; readonly nodes: number };
}

/** The room as plain state. */
export interface LicenseState {
  /** For each bolt, the hash of its PROFILE and the limit of the license in it; null without a verified one. */
  readonly limits: ReadonlyMap<BoltId, { readonly hash: string; readonly nodes: number | null }>;
  readonly fullSinceMs: number | null;
  readonly nextCountAt: Micros | null;
}

/** The part of the query room that this room reads. */
export interface ForgottenCounts {
  /** How many ephemeral machines in the last heartbeat of a gone bolt are forgotten since. */
  forgottenAt(bolt: BoltId): number;
}

/** What this room reads of gossip, and of the reports of newcomers. */
export interface PeerReports {
  /** The seats that are taken at a bolt, with the envoys that it expects; 0 if it expects none. */
  seatsAt(bolt: BoltId): number;
  /** The machines of a linked bolt that have signed off. Its counts have them, and they hold no seat. */
  signedOffAt(bolt: BoltId, world: World): number;
  reports(world: World): readonly Omit<BoltReport, "rowsAgeMs">[];
  /** What the clocks of the peers that are not stale show now. */
  clocksMs(world: World): readonly number[];
}

/** The part of the envoys room that this room reads. */
export interface ExpectedEnvoys {
  /** The number of envoys that hold a seat here and are not in this bolt's fleet. */
  expected(): number;
  /** The number of envoys in this bolt's fleet that have signed off, and so hold none. */
  signedOff(): number;
}

type LicensingContext = FleetContext<LicenseContinuations>;

const countInterval = ofMs(60_000);
const parseOnce = memoized(parseLicense);

export class Licensing implements Room<LicenseContinuations, LicenseState> {
  readonly #limits: Map<BoltId, { readonly hash: string; readonly nodes: number | null }>;
  #fullSinceMs: number | null;
  #nextCountAt: Micros | null;
  readonly #peers: PeerReports;
  readonly #replicas: ForgottenCounts;
  readonly #envoys: ExpectedEnvoys;
  readonly #soonest = new NextDeadline();

  constructor(state: LicenseState, peers: PeerReports, replicas: ForgottenCounts, envoys: ExpectedEnvoys) {
    this.#limits = new Map(state.limits);
    this.#fullSinceMs = state.fullSinceMs;
    this.#nextCountAt = state.nextCountAt;
    this.#peers = peers;
    this.#replicas = replicas;
    this.#envoys = envoys;
  }

  /** The state at a start. */
  static initial(settings: ReadonlyMap<string, string>): LicenseState {
    const saved = Number(settings.get(settingNames.licenseFullSince) ?? "0");
    const fullSinceMs = Number.isSafeInteger(saved) && saved > 0 ? saved : null;
    return { limits: new Map(), fullSinceMs, nextCountAt: null };
  }

  handlers(ctx: LicensingContext): Handlers<LicenseContinuations, FleetEvent> {
    return {
      start: () => {
        this.#nextCountAt = after(ctx.world.now, countInterval);
        this.#readLimits(ctx.world.roster.profiles(), ctx);
      },
      due: () => this.#onDue(ctx),
      admin: { licence: (_, call) => ctx.respond(call, this.#answer(ctx.world)) },
      verified: {
        limit: ({ bolt, hash, nodes }, isValid) => {
          if (isValid && this.#limits.get(bolt)?.hash === hash) this.#limits.set(bolt, { hash, nodes });
        },
      },
      events: {
        merged: ({ profiles }) => this.#readLimits(profiles, ctx),
        settings: () => {
          this.#limits.clear();
          this.#readLimits(ctx.world.roster.profiles(), ctx);
        },
      },
    };
  }

  report(world: FleetWorld): LicenseReport {
    return reportOf(this.#count(world));
  }

  refusal(freed: number, world: FleetWorld): Refusal | null {
    const count = this.#count(world);
    return enrollmentRefusal({ ...count, expected: count.expected - freed }) && enrollmentRefusal(count);
  }

  /** The periodic count. Updates the time at which the limit was reached. */
  #onDue(ctx: LicensingContext): void {
    const { world } = ctx;
    this.#nextCountAt = after(world.now, countInterval);
    const since = nextFullSince(this.#count(world));
    if (since === this.#fullSinceMs || world.storeFailed !== null) return;
    this.#fullSinceMs = since;
    ctx.store([{ type: "setting", name: settingNames.licenseFullSince, value: String(since ?? 0) }], [], null);
  }

  deadline(): Deadline | undefined {
    return this.#soonest.consider(this.#nextCountAt, "licence count").take();
  }

  selfCheck(): SelfCheck<LicenseState> {
    return { written: (atStart) => fieldsOf(this.image(), atStart, "fullSinceMs") };
  }

  image(): LicenseState {
    return {
      limits: new Map(this.#limits),
      fullSinceMs: this.#fullSinceMs,
      nextCountAt: this.#nextCountAt,
    };
  }

  #answer(world: FleetWorld): LicenseAnswer {
    const license = this.report(world);
    const limits: Record<string, number> = world.self === null ? {} : { [world.self]: license.nodes };
    for (const [bolt, { nodes }] of this.#limits) if (nodes !== null) limits[bolt] = nodes;
    return { type: "licence", licence: license, limits };
  }

  /** Starts to verify the license in each peer's changed PROFILE. Until that succeeds, the peer's limit is null. */
  #readLimits(profiles: readonly SignedProfile[], ctx: LicensingContext): void {
    const authority = this.#license(ctx.world)?.authority;
    for (const { message } of profiles) {
      const { origin: bolt, license: file } = message;
      const hash = ctx.world.roster.profileHash(bolt) ?? "";
      if (bolt === ctx.world.self || this.#limits.get(bolt)?.hash === hash) continue;
      this.#limits.set(bolt, { hash, nodes: null });
      const parsed = parseOnce(file);
      if (!parsed.ok || parsed.value.authority !== authority) continue;
      const { nodes, signedBytes, signature } = parsed.value;
      ctx.verify(fromHex(authority), signedBytes, signature, { type: "limit", bolt, hash, nodes });
    }
  }

  /** Collects the numbers for the counting rule (counting.ts): the envoys of each bolt that counts, and the time. */
  #count(world: FleetWorld): Count {
    const { config, wallMs, clockMs } = world;
    const reports = config.licenseMode === "aggregate" ? this.#peers.reports(world) : this.#partners(world);
    const self = world.self ?? ("" as BoltId);
    const envoys = Math.max(0, world.counters.envoys - this.#envoys.signedOff());
    const allowance = allowanceOf(this.#license(world));
    const others = reports.filter(({ id }) => id !== world.self);
    const bolts = [
      countBolt({
        bolt: self,
        name: ownName(world),
        envoys,
        ageMs: 0,
        isSelf: true,
        limit: allowance.nodes,
        takenOver: 0,
      }),
      ...others.map(({ id, name, counters, ageMs, staleAfterMs }) => {
        const limit = this.#limits.get(id)?.nodes ?? null;
        const isSilent = whyGone(id, world) !== null || (ageMs ?? 0) >= staleAfterMs;
        const takenOver = isSilent && counters.envoys > 0 ? this.#takenOverFrom(id, world) : 0;
        const seated = Math.max(0, counters.envoys - this.#peers.signedOffAt(id, world));
        return countBolt({ bolt: id, name, envoys: seated, ageMs, isSelf: false, limit, takenOver });
      }),
    ];
    const nowMs = Math.max(wallMs, medianMs(clockMs, this.#peers.clocksMs(world)));
    const expected = this.#envoys.expected() + this.#expectedElsewhere(bolts.slice(1), world);
    return { mode: config.licenseMode, allowance, bolts, expected, fullSinceMs: this.#fullSinceMs, nowMs, clockMs };
  }

  /**
   * The seats of other bolts' envoys that no beacon counts: those that the bolts expect, and the unserved ones of bolts
   * that are gone. With them, too, no bolt counts for more than its own license allows.
   */
  #expectedElsewhere(others: readonly CountedBolt[], world: FleetWorld): number {
    const gone = world.config.licenseMode === "aggregate" ? goneBolts(world) : [];
    let sum = 0;
    for (const { bolt, envoys, limit } of others) {
      const seats = this.#peers.seatsAt(bolt) - this.#peers.signedOffAt(bolt, world);
      if (!gone.includes(bolt)) sum += Math.max(0, Math.min(seats, limit) - envoys);
    }
    for (const bolt of gone) {
      const unserved = Math.min(world.machines.unservedAt(bolt)?.size ?? 0, this.#limits.get(bolt)?.nodes ?? freeNodes);
      sum += Math.max(0, unserved - (others.find((one) => one.bolt === bolt)?.weighed ?? 0));
    }
    return sum;
  }

  /** The other server of a standalone pair. Its envoys count too, so handing envoys to it frees no seats. */
  #partners(world: World): ReturnType<PeerReports["reports"]> {
    if (world.config.mode === "spanner" || world.links.size === 0) return [];
    return this.#peers.reports(world).filter(({ linkUp, marks }) => linkUp === true && !marks.includes("fenced"));
  }

  /**
   * The number of envoys taken over from a bolt. Each new owner counts only up to its own limit, so a false claim
   * cannot lower the sum by more than that.
   */
  #takenOverFrom(bolt: BoltId, world: FleetWorld): number {
    // The seats of a dead bolt's forgotten machines are free on this bolt's own word.
    let sum = this.#replicas.forgottenAt(bolt);
    for (const [by, count] of world.machines.takenFrom(bolt)) {
      cover("a license counted envoys that were taken over from a silent bolt");
      sum += by === world.self ? count : Math.min(count, this.#limits.get(by)?.nodes ?? freeNodes);
    }
    return sum;
  }

  /** The license of this bolt, which was checked at the start. */
  #license({ config }: World): License | null {
    const parsed = parseOnce(config.license);
    return parsed.ok ? parsed.value : null;
  }
}

/**
 * The median clock of the bolts, so that setting ours back revives no license (T56). With fewer than two peers there is
 * no majority, and ours counts.
 */
function medianMs(ownMs: number, othersMs: readonly number[]): number {
  if (othersMs.length < 2) return ownMs;
  return [...othersMs, ownMs].sort((a, b) => a - b)[Math.floor(othersMs.length / 2)] ?? ownMs;
}
