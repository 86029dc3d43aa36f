/** Names the enrollment tokens that end with a bolt's membership, each with the command that renews it. */
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import { renewalCommand, tokenState } from "../../../adapters/wording/token-text.ts";
import { isEphemeralPattern, withoutTag } from "../../../core/pattern/ephemeral.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";

type TokenList = Pick<Answer<"token-list">, "vouchers" | "more">;
type Token = TokenList["vouchers"][number];

/** The lines about the open tokens that a member has made or inherited. `bolt` is a name or a key; null for this one. */
export async function endingTokenLines(session: Session, bolt: string | null): Promise<string[]> {
  try {
    const { bolts } = (await session.ask("status", {})).status;
    const member = bolts.find(({ id, name, marks }) =>
      bolt === null ? marks.includes("this bolt") : name === bolt || id.startsWith(bolt),
    );
    if (member === undefined) return [];
    const list = await session.ask("token-list", {});
    const ends = ({ issuer, heir }: Token): boolean =>
      heir === undefined ? issuer === member.id : heir === member.name;
    return linesFor(list.vouchers.filter(isOpen).filter(ends), list);
  } catch (caught) {
    return [`To see which tokens end, run vigocli envoys token list on another bolt. ${refusalIn(caught).message}`];
  }
}

/**
 * The lines about the tokens of groups that a removal has cancelled. The list no longer has their uses, so it does not
 * tell whether any other token was still needed.
 */
export function cancelledTokenLines(list: TokenList, bolt: string): string[] {
  const cancelled = list.vouchers.filter((one) => one.issuer === bolt && one.cancelled !== undefined);
  const ofGroups = cancelled.filter(({ pattern }) => isEphemeralPattern(pattern));
  return linesFor(ofGroups, list);
}

function isOpen(token: Token): boolean {
  return tokenState(token) === "open";
}

function linesFor(ending: readonly Token[], { vouchers, more }: TokenList): string[] {
  const truncated = more
    ? ["Only the newest tokens are listed. `vigocli doctor` names each group that has none left."]
    : [];
  if (ending.length === 0) return truncated;
  const staying = vouchers.filter((one) => isOpen(one) && !ending.includes(one));
  return [
    "These enrollment tokens end with the bolt. Renew those that you still need on a bolt that stays, " +
      "and put the new ones into your launch templates and scripts:",
    ...ending.flatMap((token) => [`  ${tokenText(token)}${otherText(token, staying)}`, `    ${commandFor(token)}`]),
    ...truncated,
  ];
}

function tokenText({ id, pattern, used }: Token): string {
  if (!isEphemeralPattern(pattern)) return `${shortId(id)} for ${pattern}`;
  const machines = used === null ? "" : `, with ${countText(used, "machine")}`;
  return `${shortId(id)} for the group ${withoutTag(pattern)}${machines}`;
}

/** Whether another token is in use in its place, only the operator knows. */
function otherText({ pattern, madeMs }: Token, staying: readonly Token[]): string {
  const newer = staying.find((one) => withoutTag(one.pattern) === withoutTag(pattern) && one.madeMs >= madeMs);
  return newer === undefined ? "" : ` (the newer token ${shortId(newer.id)} of ${newer.issuerName} stays valid)`;
}

/** The new token lets in only as many machines as the old one has left. Those of a group make room for others. */
function commandFor({ id, pattern, count, used }: Token): string {
  const isWhole = isEphemeralPattern(pattern) || used === null || used === 0;
  return `${renewalCommand(id)}${isWhole ? "" : ` --count ${count - used}`}`;
}
