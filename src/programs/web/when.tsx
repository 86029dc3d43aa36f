/** Moments as "4 min ago". The exact time shows under the pointer, and a click on any moment switches all to it. */
import { computed, signal } from "@preact/signals";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { relativeText } from "../../adapters/wording/amount-text.ts";
import { wallText } from "../../core/kernel/time.ts";
import { keepChoice, readChoice } from "./choices.ts";
import { serverNowMs } from "./clock.ts";
import { now } from "./live.ts";
import { momentText } from "./parts.tsx";

export const areTimesExact = signal(readChoice("times") === "exact");

export function switchTimes(): void {
  areTimesExact.value = !areTimesExact.value;
  keepChoice("times", areTimesExact.value ? "exact" : "relative");
}

/** A moment in the past or the future. `none` stands in for 0 and null; `to` is the precision of the exact form. */
export function When(props: { ms: number | null; none?: string; to?: "minutes" | "seconds" }): JSX.Element {
  const { none = "–", to } = props;
  const ms = props.ms ?? 0;
  // As a signal, the text follows the clock without the row around it being rendered again.
  const text = useMemo(
    () =>
      computed(() => {
        void now.value;
        return areTimesExact.value ? `${momentText(ms, to)} UTC` : relativeText(serverNowMs() - ms);
      }),
    [ms, to],
  );
  if (ms === 0) return <>{none}</>;
  return (
    <time dateTime={wallText(ms)} title={`${momentText(ms, "seconds")} UTC`} onClick={onClick}>
      {text}
    </time>
  );
}

/** Inside a link or a button, a click belongs to that. */
function onClick({ target }: Event): void {
  if (target instanceof Element && target.closest("a, button, summary") === null) switchTimes();
}
