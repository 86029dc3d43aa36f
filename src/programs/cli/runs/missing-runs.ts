/** Ends a command whose answer lacks the runs of some bolts. */
import { Refused } from "../../../adapters/os/refused.ts";
import { notHandedOver } from "../../../core/protocol/runs.ts";
import { missingIn, unread } from "../actions.ts";
import type { Answer } from "../session.ts";

/** A silent member comes first, since that can be mended. `next` is for bolts that are out of the spanner. */
export function runsMissing({ complete, bolts }: Pick<Answer<"runs">, "complete" | "bolts">, next: string): Refused {
  const departed = bolts.filter(({ why }) => why?.endsWith(notHandedOver) === true);
  const silent = missingIn({ complete, bolts: bolts.filter((bolt) => !departed.includes(bolt)) });
  if (silent.length > 0 || departed.length === 0) return unread(missingIn({ complete, bolts }));
  const value = departed.map(({ name }) => name).join(", ");
  const message = `The run history of ${value} is missing, because it was not handed over when the bolt left or was removed.`;
  return new Refused({ code: "ANSWERS_MISSING", message, value, next });
}
