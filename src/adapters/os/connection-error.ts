/** Why a connection did not come about, in the words of an operator. */
import { systemCode } from "./refused.ts";
import { nameNotFound } from "../../core/driver/redial.ts";

const texts: ReadonlyMap<string, string> = new Map([
  ["ENOTFOUND", nameNotFound],
  ["EAI_AGAIN", `${nameNotFound}: DNS fails or does not answer`],
  ["ECONNREFUSED", "connection refused: nothing listens on this port"],
  ["EHOSTUNREACH", "no route to this host"],
  ["ENETUNREACH", "no route to this network"],
  ["ETIMEDOUT", "no answer in time"],
  ["ECONNRESET", "connection closed"],
  ["ERR_SSL_WRONG_VERSION_NUMBER", "this port does not speak TLS"],
]);

/** A few words without a full stop. */
export function connectionErrorText(error: unknown): string {
  return texts.get(systemCode(error) ?? "") ?? (error instanceof Error ? error.message.replace(/\.$/u, "") : "failed");
}
