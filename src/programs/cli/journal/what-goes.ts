/** Says what becomes of a server's journal and enrollment tokens when it is removed, leaves, or gets a new key. */
import { countText } from "../../../adapters/wording/amount-text.ts";
import { copyNotes } from "../../../adapters/wording/journal-text.ts";
import { stoppedMachinesText } from "../../../adapters/wording/token-text.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { refusalIn, type Session } from "../session.ts";

const withoutHeir =
  "Save the server's audit log first, with `vigocli audit export`: entries that no other server has copied would be lost. " +
  "The server's enrollment tokens would be cancelled, unless its standby has taken over.";

/** A promoted standby with a whole copy knows that more stays. `bolt` is a name or a key. */
async function whatRemovalTakes(session: Session, bolt: string): Promise<string> {
  const answer = await session.ask("status", {}).catch(refusalIn);
  if ("code" in answer) return withoutHeir;
  const { status } = answer;
  const primary = status.pair?.primaries.find((one) => one.name === bolt || one.bolt === bolt);
  const whole = primary?.copy?.whole ?? null;
  const seen = status.bolts.find(({ id }) => id === primary?.bolt);
  if (whole === null || seen?.linkUp !== false || !seen.marks.includes("fenced")) return withoutHeir;
  const kept = `the copy on server ${status.name}, which is current as of ${wallText(whole.upToMs)}`;
  return `That server's journal and enrollment tokens would be preserved in ${kept}.`;
}

/** `key` names the bolt's key at the beginning of a sentence. */
export async function confirmRemoval(session: Session, bolt: string, key: string): Promise<void> {
  if (session.options.yes === true) return;
  if (session.host.canConfirm) session.note(stoppedMachinesText);
  const takes = session.host.canConfirm ? await whatRemovalTakes(session, bolt) : "";
  await session.confirm(`Remove ${bolt} for good? ${key} can never come back. ${takes}`, false);
}

export const whatCutTakes =
  "If the removed bolt admitted other bolts after the cut, they lose their membership too. " +
  "Their machines are then no longer listed. " +
  "After the removal, `vigocli spanner status -o wide` lists such bolts under `undone`.";

export const whatLeavingTakes =
  "This server's journal would be handed on to the bolts that answer, and its enrollment tokens would be cancelled.";

export function whatNewKeyTakes(keptIn: string): string {
  const read = `vigocli audit export --from ${quoted(keptIn)}`;
  return `The journal, runs, machines and enrollment tokens are retired with the old key. To read the old journal afterwards, run ${read}`;
}

/** After a leave: what has become of this server's tokens and journal. */
export function noteHandedOn(session: Session, keepers: readonly string[] = []): void {
  session.note("This server's enrollment tokens are cancelled.");
  if (keepers.length > 0) session.note(`Its journal is kept by ${keepers.join(", ")}.`);
  else
    session.note(
      "Warning: no other bolt has a complete copy of this server's journal. " +
        "To save it, run `vigocli audit export` here. " +
        "If you removed machines or revoked tokens here while it was cut off, repeat that on another bolt.",
    );
}

/** After a removal: what is left of that bolt's journal and tokens. A question that fails here fails no removal. */
export async function noteWhatIsLeft(session: Session, bolt: string, isDryRun: boolean): Promise<void> {
  session.note(stoppedMachinesText);
  if (isDryRun) return session.note(await whatRemovalTakes(session, bolt));
  try {
    for (const note of copyNotes(await session.ask("audit-log", { bolt, limit: 1 }))) session.note(note);
    const list = await session.ask("token-list", {});
    const made = list.vouchers.filter(({ issuer }) => issuer === bolt);
    const cancelled = made.filter((token) => token.cancelled !== undefined).length;
    const good = made.filter(({ heir, isRevoked }) => heir !== undefined && !isRevoked).length;
    if (cancelled > 0)
      session.note(
        `The removal cancelled ${countText(cancelled, "enrollment token")} created on that server. ` +
          "For details, run vigocli envoys token list",
      );
    if (good === 0) return;
    const next = "If the removed server was stolen, revoke them. To list them, run vigocli envoys token list";
    session.note(
      `The removed server's standby has inherited ${countText(good, "enrollment token")}. ` +
        `Inherited tokens are still valid. ${next}`,
    );
  } catch (caught) {
    const { message } = refusalIn(caught);
    session.note(
      `To see what remains of that bolt's journal and tokens, run vigocli audit log and vigocli envoys token list. ${message}`,
    );
  }
}
