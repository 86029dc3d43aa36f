/** The part of `spanner bolt remove --cut` that undoes the removals of machines ordered at that bolt after the cut. */
import { zoneDoubt } from "../../../adapters/input/moment.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { momentOf } from "../option-values.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";

export type UndoneRemovals = Pick<Answer<"removals-undo">, "count" | "envoys">;

/** Reads --removals-since. A removal is urgent, so a time that may be meant otherwise gets a warning and no refusal. */
export function timeOfTheft(session: Session, text: string | undefined): number | null {
  const { nowMs, localOffsetMs } = session.host;
  const sinceMs = momentOf(text, { nowMs, localOffsetMs: () => 0 });
  const doubt = zoneDoubt(text ?? "", localOffsetMs);
  if (doubt !== null) session.complain(`Warning: ${doubt.message} It is read as UTC. To be sure, ${doubt.next}.`);
  warnOfFuture(session, sinceMs);
  return sinceMs;
}

function warnOfFuture(session: Session, sinceMs: number | null): void {
  const nowMs = session.host.nowMs();
  if (sinceMs === null || sinceMs <= nowMs) return;
  session.complain(
    `Warning: --removals-since ${wallText(sinceMs)} is in the future (it is now ${wallText(nowMs)}), ` +
      "so the machines removed until now stay removed. To bring them back, repeat the command with the time of the theft in UTC.",
  );
}

/** The bolt is removed already, so a refusal is only a warning. Null then, and if there is nothing to undo. */
export async function undoRemovals(
  session: Session,
  input: VerbInput<"removals-undo">,
): Promise<UndoneRemovals | null> {
  try {
    const { count, envoys } = await session.ask("removals-undo", input);
    return count === 0 ? null : { count, envoys };
  } catch (caught) {
    const refusal = refusalIn(caught);
    session.note(
      `Warning: any machines removed at that bolt after the cut could not be restored. Repeat this command at a member, first with --dry-run. ${refusal.message}`,
    );
    return null;
  }
}

export function noteUndone(session: Session, { count, envoys }: UndoneRemovals, dryRun: boolean): void {
  session.note(`That bolt was used to remove ${countText(count, "machine")} from the fleet:`);
  for (const { envoy, hostname, isNameTaken } of envoys) {
    const back = `${dryRun ? "would be" : "is"} let in again at its next check-in`;
    session.note(`  ${hostname} (${shortId(envoy)}) ${isNameTaken ? "stays out: another key has its hostname" : back}`);
  }
  if (count > envoys.length) session.note(`  and ${count - envoys.length} more`);
}

/** Says how the time of --removals-since decides which machines come back. */
export function noteSince(session: Session, sinceMs: number | null, wouldUndo: boolean): void {
  if (sinceMs === null) {
    if (wouldUndo)
      session.note("To keep out machines that you removed yourself, add --removals-since with the time of the theft.");
  } else if (sinceMs > 0) {
    session.note(
      `Machines that were removed before ${wallText(sinceMs)} stay removed. To bring those back too, give an earlier --removals-since.`,
    );
  }
}
