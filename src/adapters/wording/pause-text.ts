/** Freezes and holds in the words of the terminals, the checks and the pages. */
import { wallText } from "../../core/kernel/time.ts";
import type { FrozenLack, HoldState } from "../../core/protocol/pauses.ts";
import type { Pause } from "../../core/roster/pause-rows.ts";
import { countText } from "./amount-text.ts";

type Listed = Pause & { readonly machines: string; readonly state?: HoldState; readonly lack?: FrozenLack };

/** `by anna until 2026-03-01T14:00:00Z; reason: new disks` */
export function termsText({ kind, by, reason, untilMs }: Pause): string {
  const until = untilMs === null ? "until it is ended" : `until ${wallText(untilMs)}`;
  return `by ${by}${kind === "own-hold" ? " on the machine" : ""} ${until}; reason: ${reason}`;
}

/** What it makes of a machine: `frozen`, `held`, or why it is not held. */
export function pauseWord({ kind, state = "held" }: Pick<Listed, "kind" | "state">): string {
  return kind === "freeze" ? "frozen" : holdWords[state];
}

const holdWords: Readonly<Record<HoldState, string>> = {
  held: "held",
  unconfirmed: "hold unconfirmed",
  "agent-too-old": "hold ignored",
};

/** The words for all pauses of a machine, each once. */
export function pauseWords(pauses: readonly Listed[] = []): string[] {
  return [...new Set(pauses.map(pauseWord))];
}

/** `web1.example.com, by anna until ...; reason: new disks` */
export function pauseText(pause: Listed): string {
  const remark = pause.state === "agent-too-old" ? " (its agent is too old, and runs on)" : "";
  const lack = pause.lack === undefined ? "" : ` (${lackText(pause.lack)})`;
  return `${machinesText(pause)}${remark}${lack}, ${termsText(pause)}`;
}

const lackCauses: Readonly<Record<FrozenLack, string>> = {
  withdrawn: "a rollback has withdrawn the frozen version",
  missing: "this bolt lacks the frozen version or a file of it",
  authors: "the list of authors has changed",
};

export function lackText(lack: FrozenLack): string {
  return `new machines get no policy until the freeze ends, because ${lackCauses[lack]}`;
}

export function machinesText({ machines }: Pick<Listed, "machines">): string {
  return machines === "*" ? "all machines" : machines;
}

/** The freezes and holds of a status or a publish, as lines of a label and a text. */
export function pauseLines(
  brief: { readonly first: readonly Listed[]; readonly freezes: number; readonly holds: number } | undefined,
): (readonly [label: string, text: string])[] {
  if (brief === undefined) return [];
  const more = brief.freezes + brief.holds - brief.first.length;
  return [
    ...brief.first.map((pause) => [pauseWord(pause), pauseText(pause)] as const),
    ...(more > 0 ? [["more", `${more} freezes and holds are not shown`] as const] : []),
  ];
}

export const ownHoldText = "The machine stays held until you run `vigo release` on it.";

/** How many machines the pattern of a freeze matches. A mistyped one would protect nothing. */
export function matchesText(total: number): string {
  return total === 0
    ? "Warning: the pattern matches no machine that this bolt knows."
    : `The pattern matches ${countText(total, "machine")}.`;
}
