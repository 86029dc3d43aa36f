/**
 * The end of a drain or of a fence is answered before the other bolts know of it. Until they do, a rebalance would move
 * nothing back.
 */
import type { Mark } from "../../../core/protocol/status.ts";
import type { Answer, Session } from "../session.ts";
import { awaitBriefly } from "../standby/pair-session.ts";

type Views = Answer<"views">["views"];

/** Whether any of these views shows the mark on the bolt. A bolt that did not answer shows none. */
export function isMarkedIn(views: Views, bolt: string, mark: Mark): boolean {
  return views.flatMap(({ sight }) => sight?.bolts ?? []).some(({ id, marks }) => id === bolt && marks.includes(mark));
}

/** Waits briefly until no bolt that answers shows one of the marks on this bolt. */
export async function awaitUnmarked(session: Session, bolt: string, marks: readonly Mark[]): Promise<void> {
  await awaitBriefly(session, async () => {
    const { views } = await session.ask("views", {});
    return !marks.some((mark) => isMarkedIn(views, bolt, mark));
  });
}
