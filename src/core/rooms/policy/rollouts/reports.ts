/**
 * Exchanges reports with the other bolts. A bolt sends each new report of its own on all its streams. Now and then it
 * also asks one peer for the reports of others, which mends losses and reaches across a broken link.
 */
import { Malformed } from "../../../kernel/bytes.ts";
import { sha256Hex } from "../../../kernel/digest.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { ofMs, secondUs } from "../../../kernel/time.ts";
import { decodeReport, reportLimits, type Report, type SignedReport } from "../../../protocol/rollout-reports.ts";
import type { World } from "../../context.ts";
import { allBolts, passedByBolt, progressOf } from "./gate.ts";
import type { Scene } from "./rollout.ts";
import type { RolloutsContext, RolloutsRoom, RolloutsState } from "./state.ts";
import type { RolesReport } from "../../../protocol/rollout-roles.ts";

const timeout = ofMs(5_000);
/** As many as a status names. */
const slowAskedMax = 10;
/** A report that has only new counts waits this long for each member, so that a bolt gets at most five a second. */
const countsGapUs = secondUs / 5;

/** Has a report signed if the last round has found something new. */
export function tellIfNew({ room: { state }, orders, world }: Scene): void {
  const { self, incarnation, now } = world;
  const members = world.roster.view().members.length;
  if (state.own === null || self === null || members < 2) return;
  const { waves, keeping, troubledKeys, ...rest } = state.own;
  const roles = state.roles.report;
  const counts = sha256Hex(JSON.stringify([waves, keeping, troubledKeys, roles]));
  // During a halt a further trouble closes no wave, and a late failure may bring thousands.
  const urgent = orders.halts.length > 0 ? null : [waves.map(({ troubled }) => troubled), troubledKeys];
  const gist = sha256Hex(JSON.stringify([rest, urgent, incarnation, (roles?.pausing ?? 0) > 0]));
  const { told } = state;
  if (told?.gist === gist && (told.counts === counts || now - told.at < members * countsGapUs)) return;
  const number = (told?.number ?? 0) + 1;
  state.told = { number, at: now, counts, gist };
  state.unsigned = { ...state.own, bolt: self, incarnation, number };
}

export function onSigned(state: RolloutsState, report: Report, signed: SignedReport, ctx: RolloutsContext): void {
  state.reports.set(report.bolt, { report, signed });
  for (const bolt of ctx.world.links) tellOwn(state, bolt, ctx);
}

export function tellOwn(state: RolloutsState, bolt: BoltId, ctx: RolloutsContext): void {
  const own = ctx.world.self === null ? undefined : state.reports.get(ctx.world.self);
  if (own !== undefined)
    ctx.call({ bolt }, { type: "rollout-reports", reports: [own.signed], wanted: [], ...ownRoles(state) }, timeout, {
      type: "reports",
      bolt,
    });
}

/**
 * Asks a random peer, first of all for the bolts that are furthest behind. A bolt that is fetching files has no report to
 * say so, and is asked itself.
 */
export function askForReports(scene: Scene, ctx: RolloutsContext): void {
  const { state } = scene.room;
  const { now, config, links, self } = scene.world;
  if (links.size === 0 || (state.askedAt !== null && now - state.askedAt < Math.min(config.tier1Us, config.checkinUs)))
    return;
  state.askedAt = now;
  const passed = passedByBolt(scene);
  const wanted = allBolts(scene)
    .filter((bolt) => bolt !== self)
    .map((bolt) => ({ bolt, order: (passed.get(bolt) ?? 0) * 1_024 + ctx.random.below(1_024) }))
    .sort((a, b) => a.order - b.order)
    .slice(0, reportLimits.reports)
    .map(({ bolt }) => bolt);
  const peer = [...links].sort()[ctx.random.below(links.size)];
  const isLate = now - (state.followedAt ?? now) >= config.tier1Us;
  const mayFetch = (bolt: BoltId): boolean =>
    state.fetching.has(bolt) || (isLate && progressOf(scene, bolt) === undefined);
  const slow = [...passed.keys()].filter((bolt) => bolt !== peer && links.has(bolt) && mayFetch(bolt));
  const ask = (bolt: BoltId, of: readonly BoltId[]): void =>
    ctx.call({ bolt }, { type: "rollout-reports", reports: [], wanted: of, ...ownRoles(state) }, timeout, {
      type: "reports",
      bolt,
    });
  if (peer !== undefined) ask(peer, wanted);
  for (const bolt of slow.slice(0, slowAskedMax)) ask(bolt, [bolt]);
}

/** Each request and reply has the roles of its sender. */
export function ownRoles({ roles: { report } }: RolloutsState): { readonly roles?: RolesReport } {
  return report === null ? {} : { roles: report };
}

/** A bolt that has just restarted tells no roles. Its losses still count, but nobody can wait for its bakes. */
export function takeRoles({ rolesReports }: RolloutsState, from: BoltId, told: RolesReport | undefined): void {
  const last = rolesReports.get(from);
  if (told !== undefined) rolesReports.set(from, told);
  else if (last !== undefined)
    rolesReports.set(from, { ...last, pausing: 0, roles: last.roles.map((one) => ({ ...one, baking: 0 })) });
}

/** The reports of these bolts, as many as fit a message. */
export function reportsOf({ reports }: RolloutsState, wanted: readonly BoltId[]): readonly SignedReport[] {
  let bytes = 0;
  return wanted
    .flatMap((bolt) => reports.get(bolt)?.signed ?? [])
    .filter(({ payload, signature }) => (bytes += payload.length + signature.length) <= reportLimits.bytes);
}

/** Keeps those that are newer than the ones held, also for a version that is not here yet. Returns whether any was. */
export function takeReports(
  { state, derived }: RolloutsRoom,
  reports: readonly SignedReport[],
  from: BoltId,
  world: World,
): boolean {
  let isNew = false;
  for (const signed of reports) {
    const report = decodeReport(signed.payload);
    if (report instanceof Malformed || report.bolt === world.self || !world.roster.view().byId.has(report.bolt))
      continue;
    const held = state.reports.get(report.bolt)?.report;
    if (held !== undefined && !replaces(report, held, from, world)) continue;
    state.reports.set(report.bolt, { report, signed });
    derived.open = null;
    isNew = true;
  }
  return isNew;
}

/** A clone that has stopped may have left a higher incarnation behind. So a linked bolt says itself which one is its own. */
function replaces(report: Report, held: Report, from: BoltId, { links }: World): boolean {
  if (report.incarnation === held.incarnation) return report.number > held.number;
  return from === report.bolt || (!links.has(report.bolt) && report.incarnation > held.incarnation);
}
