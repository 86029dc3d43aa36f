/** The envoys room as plain state: that of a start, the room that is built from one, and the image of a room (BO-6). */
import type { Deliveries } from "./check-in/deliveries.ts";
import { savedOwnTable } from "../../../fleet-model/stored-tables.ts";
import { clonePlain } from "../../../kernel/collections.ts";
import { savedTokenNotes } from "./enrollment/kept-tokens.ts";
import { savedEnrollmentTokens } from "./enrollment/token-store.ts";
import type { SavedState } from "../../../protocol/durable.ts";
import { savedFallback } from "./check-in/fallback-list.ts";
import { savedHanded } from "./moves/handed.ts";
import { Ledger, PendingRecords } from "./records/ledger.ts";
import { OwnFleet } from "./records/own-fleet.ts";
import { ServedEnvoys } from "./records/presence.ts";
import * as moving from "./moves/rebalance.ts";
import { noPushes, type EnvoysRoom, type EnvoysState } from "./state.ts";
import { noReconciliation } from "./records/reconciliation.ts";
import { unpaired } from "./standby/pair-state.ts";
import { savedPages } from "../../../protocol/removals.ts";
import { RemovalLog } from "./removals/removal-log.ts";
import { initialRemovals } from "./removals/removals-state.ts";
import { savedRuns } from "./runs/runs-state.ts";
import { noEphemerals } from "./ephemeral/ephemeral-state.ts";
import { countAbsent, savedAbsent } from "./records/absent.ts";
import type { ReportedFleetOf } from "../../../protocol/machines.ts";

/** The state at a start, from what is on disk. */
export function initialEnvoys(
  saved: Pick<SavedState, "envoys" | "settings" | "removalPages" | "health" | "presence">,
): EnvoysState {
  const entries = saved.envoys;
  const removalPages = savedPages(saved);
  const handed = savedHanded(saved);
  return {
    entries,
    removalPages,
    removals: initialRemovals(removalPages.keys()),
    ephemeral: noEphemerals(),
    writing: [],
    offers: new Map(),
    arrivalChecks: new Set(),
    served: ServedEnvoys.initial(saved),
    runs: savedRuns(saved),
    runPace: new Map(),
    factsPace: new Map(),
    unconfirmed: new Map(),
    pushes: noPushes(),
    rollbackPush: null,
    handed,
    absent: savedAbsent(saved, handed),
    pair: unpaired(),
    moves: moving.savedMoves(saved.settings),
    reconciliation: noReconciliation,
    fallback: savedFallback(saved.settings),
    tokens: savedEnrollmentTokens(saved.settings),
    unsignedTokens: new Set(),
    tokenNotes: savedTokenNotes(saved.settings),
    reservations: { turn: 0, rounds: new Map() },
    ownFleet: {
      history: null,
      dirty: new Set(entries.map(({ record }) => record.envoy)),
      agents: savedOwnTable(saved.settings),
    },
  };
}

export function roomOf(state: EnvoysState, reportedBy: ReportedFleetOf, deliveries: Deliveries): EnvoysRoom {
  const ownFleet = new OwnFleet(state.ownFleet);
  const ledger = new Ledger(state.entries, new RemovalLog(state.removalPages));
  const room: EnvoysRoom = {
    reportedBy,
    deliveries,
    ledger,
    writing: new PendingRecords(state.writing, ledger),
    offers: new Map(state.offers),
    arrivalChecks: new Set(state.arrivalChecks),
    served: new ServedEnvoys(state.served, ledger, (envoy) => ownFleet.markDirty(envoy)),
    pushes: clonePlain(state.pushes),
    runs: clonePlain(state.runs),
    runPace: new Map(state.runPace),
    factsPace: new Map(state.factsPace),
    unconfirmed: new Map(state.unconfirmed),
    unchangedReply: {
      type: "same",
      nextMs: 0,
      spreadMs: state.spreadMs ?? 0,
      fallback: null,
      wantsRun: false,
      push: 0,
    },
    moves: clonePlain(state.moves),
    reconciliation: clonePlain(state.reconciliation),
    fallback: { ...state.fallback },
    tokens: state.tokens,
    unsignedTokens: new Set(state.unsignedTokens),
    tokenNotes: clonePlain(state.tokenNotes),
    reservations: clonePlain(state.reservations),
    ownFleet,
    pair: clonePlain(state.pair),
    handed: clonePlain(state.handed),
    absent: clonePlain(state.absent),
    duplicates: new Map(state.duplicates),
    removals: clonePlain(state.removals),
    ephemeral: clonePlain(state.ephemeral),
  };
  for (const { record } of state.entries) countAbsent(room, record);
  return room;
}

export function imageOf(room: EnvoysRoom, rollbackPush: EnvoysState["rollbackPush"]): EnvoysState {
  return {
    entries: [...room.ledger.entries()],
    writing: room.writing.records(),
    offers: new Map(room.offers),
    arrivalChecks: new Set(room.arrivalChecks),
    served: room.served.image(),
    runs: clonePlain(room.runs),
    runPace: new Map(room.runPace),
    factsPace: new Map(room.factsPace),
    unconfirmed: new Map(room.unconfirmed),
    pushes: clonePlain(room.pushes),
    rollbackPush,
    moves: clonePlain(room.moves),
    reconciliation: clonePlain(room.reconciliation),
    fallback: { ...room.fallback },
    tokens: room.tokens,
    unsignedTokens: new Set(room.unsignedTokens),
    tokenNotes: clonePlain(room.tokenNotes),
    reservations: clonePlain(room.reservations),
    handed: clonePlain(room.handed),
    absent: clonePlain(room.absent),
    ownFleet: room.ownFleet.image(),
    pair: clonePlain(room.pair),
    duplicates: new Map(room.duplicates),
    removalPages: room.ledger.log.pages(),
    removals: clonePlain(room.removals),
    ephemeral: clonePlain(room.ephemeral),
    spreadMs: room.unchangedReply.spreadMs,
  };
}
