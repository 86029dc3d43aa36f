/** The part of `spanner bolt remove --cut` that says what the cut undoes, before anything is signed. */
import { Refused } from "../../../adapters/os/refused.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { whatCutTakes } from "../journal/what-goes.ts";
import type { Answer, Session } from "../session.ts";
import { loadRecoveryKey } from "./recovery-key.ts";

/** Undefined if the server cannot tell, because it lacks a row of the cut. */
type Preview = Answer<"remove">["preview"];

/** Tables shorten row ids. The server refuses a short one with the same code, but does not say where the rest is. */
export function requireFullIds(cut: readonly string[]): void {
  const short = cut.find((row) => /^[0-9a-f]{1,63}$/u.test(row));
  if (short === undefined) return;
  throw new Refused({
    code: "REQUEST_INVALID",
    message: "--cut needs all 64 digits of the row's id, but tables show only the first ten.",
    value: short,
    next: `to print the full id, run vigocli audit export | grep -o '${short}[0-9a-f]*' | head -n 1`,
  });
}

/** Asks by a dry run. */
export async function askPreview(
  session: Session,
  bolt: string,
  cut: readonly string[],
  keyFile: string | undefined,
): Promise<Preview> {
  const input = { bolt, cut: [...cut], dryRun: true };
  if (keyFile === undefined) return (await session.ask("remove", input)).preview;
  const answer = await session.ask("remove-draft", {
    ...input,
    recoveryKey: loadRecoveryKey(keyFile, session.host).id,
  });
  return "payload" in answer ? undefined : answer.preview;
}

/** Prints the preview. Throws `Refused` if the cut leaves no member, since nobody could invite the others again. */
export function reviewCut(session: Session, preview: Preview): void {
  if (preview === undefined) return session.note(whatCutTakes);
  const { bolts, membersLeft, statements, statementCount } = preview;
  if (statementCount > 0) session.note(`With this --cut, the removal undoes ${countText(statementCount, "change")}:`);
  for (const { row, signedMs, says } of statements) session.note(`  ${shortId(row)}  ${wallText(signedMs)}  ${says}`);
  if (statementCount > statements.length) session.note(`  and ${statementCount - statements.length} more`);
  if (bolts.length === 0) return session.note("No other bolt loses its membership because of this cut.");
  session.complain(
    `Warning: this cut also expels ${countText(bolts.length, "bolt")} from the spanner. A later cut cannot undo that.`,
  );
  for (const { bolt, name, isThisServer, keptBy } of bolts) {
    const kept = keptBy === null ? "" : `: to keep this bolt, use --cut ${keptBy}`;
    session.complain(`  ${name} (${isThisServer ? "this server" : shortId(bolt)})${kept}`);
  }
  if (membersLeft > 0) return session.note("The machines of an expelled bolt are no longer listed in the fleet.");
  throw new Refused({
    code: "CUT_INVALID",
    message: "This cut would leave the spanner without a member; nothing was changed.",
    value: bolts.map(({ name }) => name).join(", "),
    next: "choose a --cut that keeps your own servers, and try it with --dry-run first",
  });
}
