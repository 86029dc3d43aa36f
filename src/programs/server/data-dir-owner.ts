/**
 * Whether a data directory belongs to the server that server.yaml describes. The roster of a spanner starts neither a
 * standalone server nor a bolt of another spanner, and key and database must be those of one server: otherwise
 * it would count another bolt's envoys as its own (ST-18).
 */
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import type { BoltId } from "../../core/kernel/id.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { isStandaloneGenesis } from "../../core/roster/view.ts";
import type { SavedState } from "../../core/protocol/durable.ts";
import { pairId } from "../../core/roster/pairs.ts";
import { Roster } from "../../core/roster/roster.ts";

export function dataDirRefusal(
  config: ServerConfig,
  self: BoltId,
  { rows, envoys }: Pick<SavedState, "rows" | "envoys">,
): Refusal | null {
  const owner = envoys
    .map(({ record: { state } }) => (state.type === "held" ? state.receipt.message.placement.owner : self))
    .find((one) => one !== self);
  if (owner !== undefined) {
    const message = "This database belongs to another bolt: its envoys are recorded under that bolt's key.";
    const next = "restore both db/ and bolt/ from the same backup of one server";
    return { code: "DATABASE_OF_ANOTHER", message, value: owner, next };
  }
  const founding = rows.find(({ message }) => message.body.kind === "genesis")?.message;
  if (founding?.body.kind !== "genesis" || isStandaloneGenesis(founding.origin, founding.body.recoveryKey)) return null;
  const { spannerId } = founding.body;
  if (spannerId === pairId && (config.mode === "spanner" || isStillPair(rows, self))) return null;
  const value = { code: "SPANNER_CHANGED", value: spannerId } as const;
  if (config.mode === "standalone") {
    const message = "This data directory belongs to a bolt of a spanner, but server.yaml says standalone.";
    return { ...value, message, next: "set spanner.mode: spanner in server.yaml, or use another data_dir" };
  }
  if (config.spannerId === spannerId) return null;
  const message = `This data directory belongs to a bolt of spanner "${spannerId}", but server.yaml says "${config.spannerId}".`;
  return { ...value, message, next: `set spanner_id: ${spannerId} in server.yaml, or use another data_dir` };
}

/**
 * A pair (a primary and its standby) may grow into a spanner of any name. Once it has a third member, it cannot run in
 * standalone mode again.
 */
function isStillPair(rows: SavedState["rows"], self: BoltId): boolean {
  // This is the usual case, and spares the start a second roster.
  const own = rows.findLast(({ message }) => message.origin === self && message.body.kind === "standby")?.message.body;
  if (own?.kind === "standby" && own.isStandalone) return true;
  const roster = Roster.create();
  roster.merge(rows);
  const { members, fenced, namings } = roster.view();
  return namings.get(self)?.isStandalone === true || members.filter(({ id }) => !fenced.has(id)).length <= 2;
}
