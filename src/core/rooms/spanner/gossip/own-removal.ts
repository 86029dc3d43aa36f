/**
 * Keeps the removal that a peer has shown to this bolt, for as long as it is believed (roster/shown-removal.ts). Its rows
 * never enter the roster. They are stored as a setting, so that the bolt still knows after a restart (GS-104).
 */
import { Malformed } from "../../../kernel/bytes.ts";
import { cover } from "../../../kernel/coverage.ts";
import { fromHex, toHex } from "../../../kernel/hex.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { DamagedSetting, settingNames, textSetting } from "../../../kernel/stored-settings.ts";
import { withinGroundsLimits } from "../../../roster/removal-grounds.ts";
import { decodeRow } from "../../../roster/row-codec.ts";
import { rowError } from "../../../roster/row-validation.ts";
import type { SignedRow } from "../../../roster/row.ts";
import { effectOf, witnessesOf, type ShownRemoval } from "../../../roster/shown-removal.ts";
import type { GossipContext, GossipRoom } from "./state.ts";

/** A peer has refused this bolt with a row. */
export function onRemovalShown(
  { state }: GossipRoom,
  by: BoltId,
  row: SignedRow,
  sent: readonly SignedRow[] | undefined,
  ctx: GossipContext,
): void {
  const { world } = ctx;
  if (sent === undefined || state.shownRemoval !== undefined) return;
  // A row that can be merged needs no grounds.
  if (rowError(row.message, world.roster.index) === null) return;
  const grounds = withinGroundsLimits(sent);
  const shown = { by, row: row.message, grounds: grounds.map(({ message }) => message) };
  if (effectOf(shown, world) === null) return;
  cover("a bolt believed a removal by its grounds");
  state.shownRemoval = shown;
  save([by, ...[row, ...grounds].map(({ bytes }) => toHex(bytes))].join(" "), ctx);
}

/** Forgets the removal if new rows or a new stream speak against it, or a whole exchange with `reconciled` does. */
export function reviewShownRemoval({ state }: GossipRoom, ctx: GossipContext, reconciled?: BoltId): void {
  const shown = state.shownRemoval;
  if (shown === undefined) return;
  const effect = effectOf(shown, ctx.world);
  const isDenied = reconciled !== undefined && witnessesOf(shown, ctx.world.roster).includes(reconciled);
  // Members go through an exchange with an orphaned bolt as with any stranger, so that denies nothing.
  if (effect === "orphaned" || (effect === "removed" && !isDenied)) return;
  delete state.shownRemoval;
  save("", ctx);
}

function save(value: string, ctx: GossipContext): void {
  if (ctx.world.storeFailed === null)
    ctx.store([{ type: "setting", name: settingNames.shownRemoval, value }], [], null);
  ctx.emit({ type: "shown-removal" });
}

/** The setting is empty, or has the peer's key, the REMOVE and its grounds, in hex. Their signatures were checked before. */
export function savedRemoval(settings: ReadonlyMap<string, string>): ShownRemoval | undefined {
  const text = textSetting(settings, settingNames.shownRemoval, /^(?:[\da-f]{64}(?: (?:[\da-f]{2})+)+)?$/u);
  const [by, ...payloads] = (text ?? "").split(" ");
  const [row, ...grounds] = payloads.map((payload) => {
    const decoded = decodeRow(fromHex(payload));
    if (decoded instanceof Malformed) throw new DamagedSetting(settingNames.shownRemoval);
    return decoded;
  });
  return row === undefined ? undefined : { by: by as BoltId, row, grounds };
}
