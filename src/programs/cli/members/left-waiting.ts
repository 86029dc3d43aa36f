/** Counts the machines that the removal of a bolt leaves without a server, for `bolt remove` and `peer remove`. */
import { countText } from "../../../adapters/wording/amount-text.ts";
import { refusalIn, type Session } from "../session.ts";

export interface Waiting {
  /** The machines that the bolt had, as far as is known here; null if that is not known. */
  readonly waiting: number | null;
}

/** Asks before the removal, since connected machines are adopted within moments. A refusal stops no removal. */
export async function countWaiting(session: Session, bolt: string): Promise<number | null> {
  const counts = await session.ask("envoy-counts", { bolt }).catch(refusalIn);
  return "code" in counts || !counts.complete ? null : counts.total;
}

export function waitingText({ waiting }: Waiting): string {
  if (waiting === null) return "not known: this server has no list of its machines";
  if (waiting === 0) return "no machines, by its last heartbeat";
  return `${countText(waiting, "machine")}, listed by vigocli envoys expected until served or removed`;
}
