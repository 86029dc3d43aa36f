/**
 * The end of a drain or of a fence is answered before the other bolts know of it. Until they do, a rebalance would move
 * nothing back.
 */
import type { Mark } from "../../../core/protocol/status.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { awaitBriefly } from "../standby/pair-session.ts";

type Views = Answer<"views">["views"];

/** Whether any of these views shows the mark on the bolt. A bolt that did not answer shows none. */
export function isMarkedIn(views: Views, bolt: string, mark: Mark): boolean {
  return views.flatMap(({ sight }) => sight?.bolts ?? []).some(({ id, marks }) => id === bolt && marks.includes(mark));
}

/** Waits briefly until no bolt that answers shows one of the marks on this bolt. */
export async function awaitUnmarked(session: Session, bolt: string, marks: readonly Mark[]): Promise<void> {
  await awaitBriefly(session, async () => {
    // The order has succeeded, whatever becomes of this question.
    const answer = await session.ask("views", {}).catch(refusalIn);
    return "code" in answer || !marks.some((mark) => isMarkedIn(answer.views, bolt, mark));
  });
}
