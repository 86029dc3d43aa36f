/**
 * The upgrades room tells an agent to upgrade to this bolt's version, sends it the program, and keeps the outcome in
 * memory. It handles single envoys: the client that gives the orders paces the upgrade of a whole fleet.
 *
 *   ordered --push--> started --checks in with this version--> upgraded
 *               |        '--gives up, or falls silent--> failed
 *               '--not connected, or cannot upgrade itself--> skipped
 */
import { servedRelease } from "../../../authors/served-release.ts";
import {
  upgradeJob,
  upgradeLimits,
  whyNotUpgradable,
  type UpgradeProgress,
  type UpgradeState,
} from "../../../fleet-model/upgrade.ts";
import { clonePlain } from "../../../kernel/collections.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { after, ofMs, type Micros } from "../../../kernel/time.ts";
import type { FileOutcome, FilePartRequest } from "../../../protocol/files.ts";
import type { UpgradeOrder, UpgradeReport, UpgradeRequest } from "../../../protocol/upgrades.ts";
import { findBolt, ownName } from "../../../roster/names.ts";
import { noAnswerText, type CallId, type CallOutcome } from "../../context.ts";
import type { Handlers, Room } from "../../room.ts";
import type { PolicyEvent } from "../events.ts";
import type { PolicyRoomContext, PolicyWorld } from "../world.ts";

interface Upgrade extends UpgradeOrder {
  /** When it began, or its agent last asked for a part further on in the program. That part begins at `askedFrom`. */
  advancedAt: Micros;
  askedFrom: number;
  heardAt: Micros;
  state: UpgradeState;
  why: string;
  /** The digest of the program that the agent was offered; null before the offer. */
  digest: string | null;
}

export type UpgradesState = Map<EnvoyId, Upgrade>;

interface Continuations {
  readonly call:
    | { readonly type: "relayed"; readonly call: CallId; readonly name: string }
    | { readonly type: "pushed"; readonly envoy: EnvoyId };
  readonly file:
    | { readonly type: "offer"; readonly call: CallId; readonly envoy: EnvoyId }
    | { readonly type: "part"; readonly call: CallId };
}

type Context = PolicyRoomContext<Continuations>;

const callTimeout = ofMs(10_000);
const notConnected = "its agent is not connected";

const notOrdered: Refusal = { code: "UPGRADE_FAILED", message: "The bolt has no upgrade under way for this machine." };
const noProgram: Refusal = {
  code: "UPGRADE_FAILED",
  message: "The bolt has no agent program for this kind of machine. Install the bolt from a release.",
};
const busy: Refusal = {
  code: "BUSY",
  message: `This bolt has ${upgradeLimits.underWay} upgrades under way.`,
  next: "try again when some have ended",
};
const unsigned: Refusal = {
  code: "AUTHOR_NEEDED",
  message: "Machines take only a program whose checksum the policy's authors have signed.",
  next: "on an author's machine, run vigocli envoys upgrade --checksums FILE",
};

export class Upgrades implements Room<Continuations, UpgradesState> {
  readonly #upgrades: UpgradesState;

  constructor(state: UpgradesState) {
    this.#upgrades = clonePlain(state);
  }

  handlers(ctx: Context): Handlers<Continuations, PolicyEvent> {
    return {
      admin: { upgrades: (request, call) => this.#route(call, request, ctx) },
      member: { upgrades: ({ order }, call) => this.#answer(call, order, ctx) },
      replied: {
        relayed: ({ call, name }, outcome) => onRelayed(call, name, outcome, ctx),
        pushed: ({ envoy }, { ok }) => {
          const upgrade = this.#underWay(envoy, ctx.world);
          if (!ok && upgrade?.digest === null) end(upgrade, "skipped", notConnected);
        },
      },
      fileDone: {
        offer: ({ call, envoy }, outcome) => this.#offer(call, envoy, outcome, ctx),
        part: ({ call }, outcome) => {
          const bytes = outcome.type === "done" ? outcome.bytes : undefined;
          ctx.respond(call, bytes ? { type: "file-part", bytes } : { type: "refused", refusal: noProgram });
        },
      },
    };
  }

  /**
   * Handles an agent's report. On "started" it is offered the program for its kind of machine. Its word that it has
   * upgraded is not enough: the upgrade succeeds only when it checks in with the new version.
   */
  onProgress(call: CallId, envoy: EnvoyId, { kind, state, why }: UpgradeProgress, ctx: Context): void {
    const upgrade = this.#underWay(envoy, ctx.world);
    if (upgrade === undefined) {
      cover("an agent went on with an upgrade that its bolt had ended or forgotten");
      return ctx.respond(call, { type: "refused", refusal: notOrdered });
    }
    upgrade.heardAt = ctx.world.now;
    if (state === "started") return ctx.file({ type: "find-program", kind }, { type: "offer", call, envoy });
    if (state !== "upgraded") end(upgrade, state, why);
    ctx.respond(call, { type: "noted", last: 0 });
  }

  /** Sends a part of the program. Returns false if the request is not for the program that this agent was offered. */
  givePart(call: CallId, envoy: EnvoyId, { digest, from }: FilePartRequest, ctx: Context): boolean {
    const upgrade = this.#underWay(envoy, ctx.world);
    if (upgrade?.digest !== digest) return false;
    upgrade.heardAt = ctx.world.now;
    if (from > upgrade.askedFrom) Object.assign(upgrade, { advancedAt: ctx.world.now, askedFrom: from });
    ctx.file({ type: "read-program", digest, from }, { type: "part", call });
    return true;
  }

  image(): UpgradesState {
    return clonePlain(this.#upgrades);
  }

  /** Answers the request here, or relays it to the bolt that it names. */
  #route(call: CallId, { bolt, order }: UpgradeRequest, ctx: Context): void {
    const { world } = ctx;
    if (bolt === ownName(world) || bolt === world.self) return this.#answer(call, order, ctx);
    const found = findBolt(world.roster.view(), bolt);
    if (!found.ok) return ctx.refuse(call, found.refusal);
    const { id, name } = found.value;
    if (id === world.self) return this.#answer(call, order, ctx);
    ctx.call({ bolt: id }, { type: "upgrades", order }, callTimeout, { type: "relayed", call, name, forCall: call });
  }

  /** Begins the ordered upgrade unless it is under way, and reports it. Without an order, reports all upgrades. */
  #answer(call: CallId, order: UpgradeOrder | null, ctx: Context): void {
    const { world } = ctx;
    const all = [...this.#upgrades.values()];
    for (const upgrade of all) settle(upgrade, world);
    const ordered = order && (this.#underWay(order.envoy, world) ?? this.#begin(order, all, ctx));
    if (ordered !== null && "code" in ordered) return ctx.refuse(call, ordered);
    const upgrades = (ordered ? [ordered] : all).map(({ envoy, state, why }) => ({ envoy, state, why }));
    ctx.respond(call, { type: "upgrades", version: world.config.softwareVersion, upgrades });
  }

  /** Checks that the envoy can be upgraded, records the upgrade, and tells its agent by a push. */
  #begin(order: UpgradeOrder, all: readonly Upgrade[], ctx: Context): UpgradeReport | Refusal {
    const { world } = ctx;
    const { envoy } = order;
    const { softwareVersion } = world.config;
    if (servedRelease(world.policy)?.isOn === true && order.signing === undefined) return unsigned;
    const where = world.whereaboutsOf(order);
    if (where.type !== "here" || where.hostname !== order.hostname)
      return { envoy, state: "skipped", why: "this bolt does not serve it, or not under this name" };
    const { software } = where;
    if (software?.version === softwareVersion) return { envoy, state: "upgraded", why: "" };
    const why = software === undefined ? notConnected : whyNotUpgradable(software.version, softwareVersion);
    if (why !== null) return { envoy, state: "skipped", why };
    const ended = all.filter(({ state }) => state !== "started");
    if (all.length - ended.length >= upgradeLimits.underWay) return busy;
    const { now } = world;
    const progress = { advancedAt: now, askedFrom: 0, heardAt: now };
    const upgrade: Upgrade = { ...order, ...progress, state: "started", why: "", digest: null };
    if (order.dryRun) return upgrade;
    // Evict the one heard from longest ago, not the first begun: a slow one that just ended may not have been read yet.
    const [stalest] = ended.sort((a, b) => a.heardAt - b.heardAt);
    if (all.length >= upgradeLimits.kept && stalest !== undefined) this.#upgrades.delete(stalest.envoy);
    this.#upgrades.set(envoy, upgrade);
    ctx.push(envoy, callTimeout, { type: "pushed", envoy }, upgradeJob);
    return upgrade;
  }

  #offer(call: CallId, envoy: EnvoyId, outcome: FileOutcome, ctx: Context): void {
    // The upgrade may have ended while the disk was read.
    const upgrade = this.#underWay(envoy, ctx.world);
    if (upgrade === undefined) return ctx.respond(call, { type: "refused", refusal: notOrdered });
    const program = outcome.type === "done" ? outcome.program : undefined;
    if (program === undefined) return ctx.respond(call, { type: "refused", refusal: noProgram });
    upgrade.digest = program.digest;
    const { softwareVersion: version } = ctx.world.config;
    ctx.respond(call, { type: "upgrade", version, ...program, signing: upgrade.signing });
  }

  #underWay(envoy: EnvoyId, world: PolicyWorld): Upgrade | undefined {
    const upgrade = this.#upgrades.get(envoy);
    if (upgrade !== undefined) settle(upgrade, world);
    return upgrade?.state === "started" ? upgrade : undefined;
  }
}

/** Ends an upgrade that has succeeded or timed out. It runs on each read, so check-ins and timers need no hook. */
function settle(upgrade: Upgrade, world: PolicyWorld): void {
  if (upgrade.state !== "started") return;
  const where = world.whereaboutsOf(upgrade);
  if (where.type !== "here") {
    cover("a machine left its bolt during its upgrade");
    end(upgrade, "skipped", "it has left this bolt meanwhile");
  } else if (where.software?.version === world.config.softwareVersion) end(upgrade, "upgraded", "");
  else if (world.now > after(upgrade.heardAt, ofMs(upgradeLimits.silenceMs))) {
    cover("an agent fell silent during its upgrade");
    end(upgrade, "failed", "its agent fell silent; see vigo status and the log there");
  } else if (world.now > after(upgrade.advancedAt, ofMs(upgradeLimits.wholeMs)))
    end(upgrade, "failed", `it has not ended in ${upgradeLimits.wholeMs / 60_000} minutes`);
  else return;
  upgrade.heardAt = world.now;
}

function end(upgrade: Upgrade, state: UpgradeState, why: string): void {
  upgrade.state = state;
  upgrade.why = why;
}

function onRelayed(call: CallId, name: string, outcome: CallOutcome, ctx: Context): void {
  const reply = outcome.ok ? outcome.reply : null;
  if (reply?.type === "upgrades") return ctx.respond(call, reply);
  if (reply?.type !== "refused") {
    const message = `The bolt ${name} gives no answer (${noAnswerText(outcome)}).`;
    return ctx.refuse(call, { code: "OWNER_UNAVAILABLE", message, next: "vigocli spanner status" });
  }
  ctx.refuse(call, reply.refusal);
}
