/**
 * The notifications, requests and replies between bolts, as tables by type. An entry names its case in spanner.proto
 * where that differs from the type, and takes its codec from the file of its feature.
 */
import { Bug } from "../../kernel/assert.ts";
import type { PeerNotification, PeerReply, PeerRequest } from "../../protocol/peer.ts";
import { named, only, union, type Body, type Codec } from "../codec.ts";
import { flag, uint32 } from "../fields.ts";
import type { Frame } from "../frame.ts";
import * as wire from "../gen/spanner_pb.ts";
import * as part from "./parts.ts";
import * as enrollment from "./enrollment.ts";
import * as failures from "./failures.ts";
import * as fleets from "./fleets.ts";
import * as journal from "./journal.ts";
import * as membership from "./membership.ts";
import * as orders from "./orders.ts";
import { beacon, durationMs, envoyName, idPrefix } from "./peer-parts.ts";
import * as placements from "./placements.ts";
import * as queries from "./queries.ts";
import * as removals from "./removals.ts";
import * as rollouts from "./rollouts.ts";
import * as roster from "./roster.ts";
import * as standby from "./standby.ts";
import * as status from "./status.ts";
import { diskStates } from "../../protocol/disk.ts";
import { shownHolds } from "./pauses.ts";

const requests: Codec<PeerRequest, wire.Request["request"]> = union("a request", {
  reconcile: roster.reconcile,
  fetch: roster.fetch,
  offer: roster.offer,
  "newest-beacon": named("beaconOf", only("author", part.boltId)),
  heads: named("headsOf", only("author", part.boltId)),
  "present-ancestry": named("present", roster.present),

  redeem: membership.redeem,
  join: membership.join,
  remove: membership.remove,
  return: only("dryRun", flag),

  enroll: named("enrol", enrollment.enroll),
  expected: part.empty,
  "free-seat": named("freeSeat", part.empty),
  unconfirmed: only("envoy", envoyName),
  "admit-envoy": named("admitEnvoy", enrollment.admitEnvoy),
  "token-envoys": named("tokenEnvoys", enrollment.tokenEnvoys),
  "enrollment-tokens": named("vouchers", only("id", idPrefix)),
  "enrollment-token-uses": named("voucherUses", enrollment.tokenUses),
  "note-tokens": named("noteVouchers", enrollment.noteTokens),
  "noted-tokens": named("notedVouchers", enrollment.notedTokens),
  "revoke-enrollment-token": named("revokeVoucher", enrollment.revokeToken),

  "offer-envoy": named("take", placements.offerEnvoy),
  "offer-expected": named("takeExpected", placements.offerExpected),
  "fleets-changed": named("fleetsChanged", placements.fleetsChanged),
  newcomers: enrollment.newcomers,
  arrived: placements.arrived,
  reassign: placements.reassign,
  "take-out": named("takeOut", only("request", placements.takeOut)),
  "reconcile-envoys": named("taken", placements.reconcile),
  locate: only("envoy", envoyName),
  duplicate: placements.duplicate,

  "removal-digests": named("removalDigests", removals.digests),
  "removal-pages": named("removalPages", removals.pages),
  "removal-offer": named("removalOffer", only("page", removals.page)),

  move: only("request", orders.move),
  push: orders.push,
  "dry-run": named("dryRun", orders.dryRunPage),
  upgrades: orders.upgradeCall,

  fleet: fleets.fleet,
  inherited: fleets.inherited,
  chunks: only("request", fleets.chunksRequest),
  "agent-tables": named("agentTables", fleets.tables),

  envoys: only("query", queries.envoyQuery),
  envoy: only("envoy", envoyName),
  "agents-below": named("agentsBelow", queries.agentsBelow),
  "held-versions": named("heldVersions", queries.heldVersions),
  runs: only("query", queries.runQuery),
  failures: only("query", failures.query),
  "run-hours": named("runHours", only("from", uint32)),

  "peer-view": named("sight", part.empty),
  "policy-page": named("policyPage", status.policyPage),
  "file-part": named("filePart", part.filePartRequest),
  "check-files": named("checkFiles", standby.checkFiles),
  "rollout-reports": named("rolloutReports", rollouts.reports),
  "rollout-missing": named("rolloutMissing", only("of", part.rowId)),
  "pause-heard": named("pauseHeard", status.pauseHeard),
  "shown-holds": named("shownHolds", only("holds", shownHolds)),

  journal: journal.query,
  "journal-head": named("journalHead", only("head", journal.head)),
  testimonies: part.empty,
  "kept-entries": named("keptEntries", journal.keptEntries),
  "keep-journal": named("keepJournal", journal.keepJournal),
  "end-sign-ins": named("endSignIns", journal.endSignIns),
});

export const request: Codec<PeerRequest, wire.Request> = {
  pack: (value) => ({
    $typeName: wire.RequestSchema.typeName,
    request: requests.pack(value),
    actor: value.actor && journal.actor.pack(value.actor),
  }),
  unpack: (packed, context) => {
    const bare = requests.unpack(packed.request, context);
    return packed.actor === undefined ? bare : { ...bare, actor: journal.actor.unpack(packed.actor, context) };
  },
};

export const replies: Codec<PeerReply, wire.Reply["reply"]> = union("a reply", {
  accepted: named("took", part.empty),
  refused: part.explainedRefusal,

  reconcile: roster.reconcileReply,
  fetch: roster.rowsReply,
  heads: roster.rowsReply,
  beacon: roster.beaconReply,

  admitted: membership.admitted,
  removed: only("row", part.rowId),
  "removed-unasked": named("removedUnasked", membership.removedUnasked),
  returned: membership.returned,

  enrolled: only("assignment", part.assignment),
  "enrollment-tokens": named("vouchers", enrollment.tokensReply),
  "enrollment-token-uses": named("voucherUses", enrollment.tokenUsesReply),
  "noted-tokens": named("notedVouchers", enrollment.notedTokensReply),

  superseded: placements.superseded,
  arrived: placements.arrivedReply,
  reassigned: placements.reassigned,
  "reconcile-envoys": named("taken", placements.reconcileReply),
  located: placements.located,

  "removal-digests": named("removalDigests", removals.digestsReply),
  "removal-pages": named("removalPages", removals.pagesReply),

  moves: only("report", orders.moveReport),
  pushed: only("report", orders.pushReport),
  "dry-run": named("dryRun", only("report", part.dryRunReport)),
  upgrades: orders.upgradeReply,

  fleet: fleets.fleetReply,
  inherited: fleets.inheritedReply,
  chunks: only("part", fleets.chunksPart),
  "agent-tables": named("agentTables", fleets.tablesReply),

  envoys: queries.envoysReply,
  envoy: queries.envoyReply,
  "old-agents": named("oldAgents", queries.oldAgents),
  runs: queries.runsReply,
  failures: failures.reply,
  "run-hours": named("runHours", failures.hours),

  "peer-view": named("sight", only("view", status.peerView)),
  "policy-page": named("policyPage", status.policyPageReply),
  "file-part": named("filePart", part.filePart),
  "checked-files": named("checkedFiles", standby.checkedFiles),
  "rollout-reports": named("rolloutReports", rollouts.reportsReply),
  "rollout-missing": named("rolloutMissing", rollouts.missingReply),

  journal: journal.page,
  testimonies: journal.testimonies,
});

const notifications: Codec<Exclude<PeerNotification, { type: "hint" }>, wire.Say["say"]> = union("a notification", {
  beacon: only("beacon", beacon),
  newest: only("beacon", beacon),
  row: only("row", part.row),
  hearing: only("multicast", flag),
});

/** What a `hearing` says of the disk, and the grounds of a `row`, travel beside the oneof. */
export const notification: Codec<Body<Frame, "notification">, wire.Say> = {
  pack: ({ message, heldMs }) => {
    if (message.type === "hint") throw new Bug(`a ${message.type} is only multicast`);
    const states = message.type === "hearing" ? message.disk : undefined;
    const say: wire.Say = {
      $typeName: wire.SaySchema.typeName,
      say: notifications.pack(message),
      heldMs: durationMs.pack(heldMs),
      diskFailed: message.type === "hearing" && message.isDiskFailed === true,
      grounds: part.grounds.pack(message.type === "row" ? message.grounds : undefined),
    };
    if (states !== undefined) say.disk = { $typeName: wire.DiskStatesSchema.typeName, states: [...states] };
    return say;
  },
  unpack: ({ say, heldMs, diskFailed, disk, grounds }, context) => {
    let message = notifications.unpack(say, context);
    const rows = message.type === "row" ? part.grounds.unpack(grounds, context) : undefined;
    if (message.type === "row" && rows !== undefined) message = { ...message, grounds: rows };
    if (message.type === "hearing" && diskFailed) message = { ...message, isDiskFailed: true };
    if (message.type === "hearing" && disk !== undefined)
      message = { ...message, disk: diskStates.filter((state) => disk.states.includes(state)) };
    return { message, heldMs: durationMs.unpack(heldMs, context) };
  },
};
