/** What the answer to an order promises about other disks than that of its bolt. */
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { AdminAnswer } from "../../src/core/protocol/admin.ts";
import type { SimProcess } from "./process.ts";

/** The answers that wait for other bolts, by the manual. A return that another bolt has written is on two disks too. */
const waiting: ReadonlySet<AdminAnswer["type"]> = new Set([
  "published",
  "rollout-ordered",
  "pause-ordered",
  "pinned",
  "token-created",
  "token-revoked",
  "taken-out",
  "banned",
  "removals-undone",
  "revoked",
  "removed",
  "returned",
  "left",
  "recovery-replaced",
]);

/** The names of the bolts that have not confirmed an order. */
export function unconfirmedBy(answer: AdminAnswer | { readonly type: "no process" }): readonly string[] {
  return "unconfirmed" in answer ? answer.unconfirmed.map(({ name }) => name) : [];
}

/** The bolts that this server calls vacant, and so does not wait for. P10 judges whether they are. */
export function vacantAt(server: SimProcess): BoltId[] {
  return server.status()?.bolts.flatMap(({ id, isVacant }) => (isVacant ? id : [])) ?? [];
}

/** Whether the answer says that another member has the order. It does not if the bolt may have had nobody to wait for. */
export function isOnSecondDisk(answer: AdminAnswer, by: SimProcess, all: readonly SimProcess[]): boolean {
  const view = by.bolt()?.roster.view();
  if (view === undefined || !waiting.has(answer.type)) return false;
  const vacant = vacantAt(by);
  const isAwaited = ({ id, config, disk }: SimProcess): boolean =>
    id !== by.id &&
    view.byId.get(id)?.standing.status === "member" &&
    !view.fenced.has(id) &&
    !vacant.includes(id) &&
    config.policyAccept === null &&
    disk.saved().rows.length > 0;
  const isLeftBehind = answer.type === "published" && (answer.behind?.bolts.length ?? 0) > 0;
  return unconfirmedBy(answer).length === 0 && !isLeftBehind && all.some(isAwaited);
}

/** The other servers whose disks have a row, each with how often its disk has been replaced so far. */
export type Holders = ReadonlyMap<SimProcess, number>;

export function holdersOf(row: RowId, by: SimProcess, all: readonly SimProcess[]): Holders {
  const has = ({ id, disk }: SimProcess): boolean =>
    id !== by.id && disk.saved().rows.some(({ message }) => message.id === row);
  return new Map(all.filter(has).map((one) => [one, one.disk.restores]));
}

/** The line of a run's log for an answer. */
export function answerText(order: string, word: string, unconfirmed: readonly string[]): string {
  return `${order}: ${word}${unconfirmed.length === 0 ? "" : `, not confirmed by ${unconfirmed.join(", ")}`}`;
}
