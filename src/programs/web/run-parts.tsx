/** What the pages about runs share: their filters, and the lines that say what an answer lacks. */
import type { ComponentChildren, JSX } from "preact";
import { gapsText } from "../../adapters/wording/run-text.ts";
import { parseDuration } from "../../adapters/yaml/units.ts";
import { toMs } from "../../core/kernel/time.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { linkOf } from "./counters.tsx";
import { State } from "./parts.tsx";
import { printable } from "./printable.ts";

/** The most bolts that are named one by one. */
const namedMax = 5;

/** Names the bolts whose part of an answer is not whole, and the runs that no bolt has. */
export function Lacking({ bolts, gaps }: Pick<VerbAnswer<"runs">, "bolts" | "gaps">): JSX.Element {
  const lacking = bolts.filter(({ why, isVacant }) => why !== null && !isVacant);
  return (
    <>
      {lacking.slice(0, namedMax).map(({ bolt, name, source, why }) => (
        <p key={bolt} class="lacking">
          <State shape="gone">{source === "missing" ? `${name} is missing:` : `${name}:`}</State> {why}.
        </p>
      ))}
      {lacking.length > namedMax && <p class="lacking">And {lacking.length - namedMax} more.</p>}
      {gaps !== undefined && (
        <p class="lacking">
          <State shape="gone">{gapsText(gaps)}.</State>
        </p>
      )}
    </>
  );
}

/** The moment that a filter such as `since=1h` stands for; null without one, or if it cannot be read. */
export function sinceMsOf(since: string | null, nowMs: number): number | null {
  const ago = parseDuration(since ?? "");
  return ago === undefined ? null : Math.max(0, Math.floor(nowMs - toMs(ago)));
}

export function UnreadSince({ since }: { since: string | null }): JSX.Element | null {
  if (since === null || sinceMsOf(since, 0) !== null) return null;
  return <State shape="warn">Not filtered by time: write 30m, 1h or 7d.</State>;
}

/** A filter of which one value, or `all`, is chosen. */
interface Group {
  readonly label: string;
  readonly name: string;
  readonly all: string;
  readonly choices: readonly (readonly [value: string, shown: ComponentChildren])[];
}

/** `given` are filters that only a link sets. Each is shown as a chip that removes it. */
export function RunChoices(props: {
  at: string;
  chosen: URLSearchParams;
  groups: readonly Group[];
  given: readonly string[];
}): JSX.Element {
  const { at, chosen, groups, given } = props;
  return (
    <div class="filters">
      {groups.map(({ label, name, all, choices }) => (
        <span key={name} class="choices" role="group" aria-label={label}>
          <span class="muted">{label}</span>
          {[[null, all] as const, ...choices].map(([value, shown]) => (
            <a
              key={value}
              href={linkOf(at, chosen, name, value)}
              aria-current={chosen.get(name) === value || undefined}
            >
              {shown}
            </a>
          ))}
        </span>
      ))}
      {given.map((name) => {
        const value = printable(chosen.get(name));
        return (
          value !== null && (
            <a
              key={name}
              class="button chip"
              href={linkOf(at, chosen, name, null)}
              aria-label={`Remove filter ${name}: ${value}`}
            >
              <span>
                {name}: {value}
              </span>
            </a>
          )
        );
      })}
    </div>
  );
}
