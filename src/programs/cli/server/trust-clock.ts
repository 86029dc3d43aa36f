/** What `license update --trust-clock` says of the tokens, invites, freezes and holds that were made in the future. */
import { Refused } from "../../../adapters/os/refused.ts";
import { madeName } from "../../../adapters/wording/made-text.ts";
import type { MadeInFuture } from "../../../core/protocol/future.ts";
import { refusalIn, type Session } from "../session.ts";

const looksMax = 50;
const lookEveryMs = 200;

/** Names them, and returns them. The clock can be trusted even if the server cannot tell, as while it waits for a standby. */
export async function noteMadeInFuture(session: Session): Promise<readonly MadeInFuture[]> {
  const found = await session.ask("made-in-future", {}).catch(refusalIn);
  if (!("made" in found)) {
    session.complain(
      `Warning: the server does not say which tokens and invites it has made in the future: ${found.message}`,
    );
    return [];
  }
  if (found.made.length > 0) session.note("These were made in the future, and would end too late:");
  for (const one of found.made) session.note(`  ${lineOf(one)}`);
  return found.made;
}

function lineOf({ kind, id, name }: MadeInFuture): string {
  if (kind === "freeze" || kind === "hold") return `${kind} of ${name}: gets its lifetime anew`;
  return `${madeName({ kind, id, name })}: gets revoked`;
}

/** Waits until the server has stored all that. Throws `Refused` (REVOKE_INCOMPLETE). */
export async function requireNoneInFuture(session: Session): Promise<void> {
  for (let looks = 1; ; looks++) {
    const { made } = await session.ask("made-in-future", {});
    if (made.length === 0) return;
    if (looks < looksMax && (await session.host.pause(lookEveryMs))) continue;
    const message = `The time is turned back, but ${made.length} of those that were made in the future have their old ends.`;
    throw new Refused({ code: "REVOKE_INCOMPLETE", message, next: "run vigocli doctor, and repeat this command" });
  }
}

/** Any bolt accepts an enrollment token, so each revocation is given again as an order, which waits for all of them. */
export async function confirmRevocations(session: Session, made: readonly MadeInFuture[]): Promise<void> {
  for (const { kind, id } of made)
    if (kind === "envoy-token") await session.ask("token-revoke", { token: id, terms: null, dryRun: false });
}
