/** The sentences that say which journals and tokens in an answer come from other bolts, as of when, and what they lack. */
import { wallText } from "../../core/kernel/time.ts";
import type { JournalCopy } from "../../core/protocol/journal.ts";
import { shortId } from "./amount-text.ts";

type Copy = Omit<JournalCopy, "bolt"> & { readonly bolt: string };

/** So many journals get a sentence. Those that lack entries come first. */
const notesMax = 10;

/** The notes on journals that were read from copies, the most telling first. */
export function copyNotes({ copies }: { readonly copies: readonly Copy[] }): string[] {
  const weightOf = ({ missing, isSuperseded, standing }: Copy): number =>
    Number(standing === "member") + Number(missing.length > 0 || isSuperseded);
  const notes = copies.toSorted((a, b) => weightOf(b) - weightOf(a)).map(copyText);
  if (notes.length <= notesMax) return notes;
  return [...notes.slice(0, notesMax), `${notes.length - notesMax} more former bolts are named under copies in JSON.`];
}

const standingTexts: Readonly<Record<Copy["standing"], string>> = {
  member: "does not answer",
  left: "has left",
  removed: "was removed",
  orphaned: "is orphaned",
};

export function copyText({ bolt, name, standing, kept, isSuperseded, missing }: Copy): string {
  const who = standing === "member" ? name : `${name} (${shortId(bolt)})`;
  const lacks = missing.length === 0 ? "" : ` Missing: ${missing.map(rangeText).join(" and ")}.`;
  if (kept === null)
    return `Server ${who} ${standingTexts[standing]}, and no server that answered keeps its journal.${lacks}`;
  const copy = `the copy on server ${kept.by}`;
  if (isSuperseded)
    return (
      `The journal of server ${who} was restored or rewritten; ${copy} has its earlier ${rangeText(kept)}, ` +
      "marked as superseded."
    );
  const asOf = `as of ${wallText(kept.asOfMs)}; later entries are not known`;
  return `Server ${who} ${standingTexts[standing]}. Its journal comes from ${copy}: ${rangeText(kept)}, ${asOf}.${lacks}`;
}

function rangeText({ from, to }: Copy["missing"][number]): string {
  if (to === null) return "all its entries";
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}

interface KeptToken {
  readonly issuer: string;
  readonly issuerName: string;
  readonly keptBy?: string;
  readonly asOfMs?: number;
  readonly heir?: string;
  readonly isRevoked?: boolean;
  readonly cancelled?: Exclude<Copy["standing"], "member">;
}

/** Says of each bolt whose enrollment tokens others have listed where they come from, and whether they are good. */
export function tokenNotes({
  vouchers,
  copies = [],
  install,
}: {
  readonly install?: string | undefined;
  readonly vouchers: readonly KeptToken[];
  readonly copies?: readonly {
    readonly bolt: string;
    readonly name: string;
    readonly keptBy: string;
    readonly asOfMs: number;
  }[];
}): string[] {
  const ofCopies = copies
    .filter(({ bolt }) => vouchers.every(({ issuer }) => issuer !== bolt))
    .map(({ bolt, name, keptBy, asOfMs }) => ({ issuer: bolt, issuerName: name, keptBy, asOfMs }));
  const kept = [...vouchers, ...ofCopies].filter(({ keptBy }) => keptBy !== undefined);
  const each = new Map(kept.toReversed().map((one: KeptToken) => [`${one.issuer} ${one.heir ?? ""}`, one]));
  const notes = [...each.values()].map(({ issuer, issuerName, keptBy = "", asOfMs = 0, heir, cancelled }) => {
    const from =
      `The tokens of ${cancelled === undefined ? "server" : "the former server"} ${issuerName} (${shortId(issuer)}) are listed from the copy on server ${keptBy}, ` +
      `as of ${wallText(asOfMs)}.`;
    if (cancelled !== undefined)
      return `${from} The bolt that made them ${standingTexts[cancelled]}, so they are cancelled.`;
    return heir === undefined ? from : `${from} They remain valid, because its standby (${heir}) has inherited them.`;
  });
  const isInherited = vouchers.some(({ heir, isRevoked }) => heir !== undefined && isRevoked !== true);
  if (install === undefined || !isInherited) return notes;
  const why =
    "The curl command that was printed with an inherited token still points to the server that created the token.";
  return [...notes, `${why} Use this command instead, followed by the token: ${install}`];
}
