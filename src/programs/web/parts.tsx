/** The small parts that pages are made of. All text goes in as text (T41); widths are set through the style object. */
import type { ComponentChildren, JSX, TargetedMouseEvent } from "preact";
import { useState } from "preact/hooks";
import { ageText } from "../../adapters/wording/amount-text.ts";
import type { Shape } from "../../adapters/status/bolt-state.ts";
import { wallText } from "../../core/kernel/time.ts";
import { now, type Live } from "./live.ts";

/** A word for a state, with the icon and color that `shape` selects in the style sheet. */
export function State({ shape, children }: { shape: Shape; children: ComponentChildren }): JSX.Element {
  return <span class={`state ${shape}`}>{children}</span>;
}

/** An age that keeps counting: it was `ageMs` when the answer came at `atMs`. */
export function Age({ ageMs, atMs }: { ageMs: number; atMs: number }): JSX.Element {
  const age = ageMs + Math.max(0, now.value - atMs);
  return <>{age < 1_000 ? "< 1 s" : ageText(age)}</>;
}

export interface Share {
  readonly shape: Shape;
  readonly count: number;
}

/** Parts of a whole as a bar. A part that is not empty is always wide enough to see. */
export function Mix({ parts }: { parts: readonly Share[] }): JSX.Element {
  return (
    <span class="mix" aria-hidden="true">
      {parts.map(({ shape, count }) => count > 0 && <i key={shape} class={shape} style={{ flexGrow: count }} />)}
    </span>
  );
}

/** A bar for the shares of `parts` in the total `of`. Its full width stands for `scale` percent, in all rows alike. */
export function ShareBar({ parts, of, scale }: { parts: readonly Share[]; of: number; scale: number }): JSX.Element {
  return (
    <span class="share" aria-hidden="true">
      {parts.map(
        ({ shape, count }) =>
          count > 0 && <i key={shape} class={shape} style={{ width: `${(10_000 * count) / of / scale}%` }} />,
      )}
    </span>
  );
}

/** The command that shows the same in a terminal; with kind `text`, something else to copy. */
export function Cli({ children, kind = "" }: { children: string; kind?: "text" | "" }): JSX.Element {
  const [label, setLabel] = useState("Copy");
  const copy = async (event: TargetedMouseEvent<HTMLButtonElement>): Promise<void> => {
    const code = event.currentTarget.previousElementSibling;
    try {
      await navigator.clipboard.writeText(children);
      setLabel("Copied");
    } catch {
      if (code !== null) getSelection()?.selectAllChildren(code);
      setLabel("Selected");
    }
    setTimeout(() => setLabel("Copy"), 1_500);
  };
  return (
    <div class={`cli ${kind}`}>
      <code>{children}</code>
      <button type="button" class="plain copy" aria-label={`Copy: ${children}`} onClick={(event) => void copy(event)}>
        {label}
      </button>
    </div>
  );
}

/** The head of a page: its title, what its data is based on, and the command for a terminal. */
export function Head(props: {
  title: ComponentChildren;
  basis: ComponentChildren;
  cli: string;
  about: Live<unknown>;
  acts?: ComponentChildren;
}): JSX.Element {
  return (
    <div class="head">
      <h1>{props.title}</h1>
      <p class="basis">
        {props.basis} <Trouble about={props.about} />
      </p>
      <Cli>{props.cli}</Cli>
      {props.acts !== undefined && <div class="acts">{props.acts}</div>}
    </div>
  );
}

/** A section of a page. `note` stands beside its title. */
export function Part(props: { title: string; note?: string | false; children: ComponentChildren }): JSX.Element {
  const { title, note = false, children } = props;
  return (
    <section class="part">
      <header>
        <h2>{title}</h2>
        {note !== false && <span class="muted">{note}</span>}
      </header>
      {children}
    </section>
  );
}

/** A message in place of content that is missing; the children say what to do. */
export function Blank(props: { title: string; role?: "status"; children: ComponentChildren }): JSX.Element {
  return (
    <div class="blank" role={props.role}>
      <p>
        <b>{props.title}</b>
      </p>
      {props.children}
    </div>
  );
}

/** The head of a table: the title of each column, with its classes. */
export function Headings({ of }: { of: Readonly<Record<string, string>> }): JSX.Element {
  return (
    <thead>
      <tr>
        {Object.entries(of).map(([title, kind]) => (
          <th key={title} scope="col" class={kind || undefined}>
            {title}
          </th>
        ))}
      </tr>
    </thead>
  );
}

/** Says why the data is no longer updated, and how old it is. Shows nothing while updates come. */
export function Trouble({ about }: { about: Omit<Live<unknown>, "leave"> }): JSX.Element | null {
  const trouble = about.trouble.value;
  if (trouble === null) return null;
  const waitS = Math.max(0, Math.ceil((trouble.retryAtMs - now.value) / 1_000));
  const { refusal } = trouble;
  if (refusal?.code === "FORBIDDEN") return <span class="muted">{refusal.message}</span>;
  return (
    <span class="trouble">
      {refusal === null ? (
        <State shape="gone">
          No connection to {location.hostname} for <Age ageMs={0} atMs={trouble.sinceMs} />.
        </State>
      ) : (
        <>
          <State shape="fail">{refusal.code}</State> {refusal.message}
          {refusal.next !== undefined && ` Next: ${refusal.next}.`}
        </>
      )}{" "}
      {about.value.value !== null && `Data as of ${clockText(about.atMs.value)} UTC. `}
      {refusal?.isFinal !== true && (
        <>
          Retrying in {waitS} s.{" "}
          <button type="button" class="plain" onClick={about.again}>
            Retry now
          </button>
        </>
      )}
    </span>
  );
}

/** `14:31:27`, for a moment by the clock `now`. */
function clockText(atMs: number): string {
  return wallText(Date.now() - (performance.now() - atMs)).slice(11, 19);
}

/**
 * A placeholder table of gray bars while the first answer loads. `columns` gives their titles, or only their number.
 * The style sheet shows it only after a moment. It is left out when the server has refused the question `about`.
 */
export function Waiting(props: { columns: number | readonly string[]; about?: Live<unknown> }): JSX.Element | null {
  const { columns, about } = props;
  if ((about?.trouble.value?.refusal ?? null) !== null) return null;
  const names = typeof columns === "number" ? [] : columns;
  const count = typeof columns === "number" ? columns : columns.length;
  return (
    <table class="waiting" aria-busy="true" aria-label="Loading">
      {names.length > 0 && <Headings of={Object.fromEntries(names.map((name) => [name, ""]))} />}
      <tbody>
        {[0, 1, 2].map((row) => (
          <tr key={row}>
            {Array.from({ length: count }, (_, at) => (
              <td key={at}>
                <span />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A page until its first answer has come. It stays when the server does not answer. */
export function Loading(props: {
  title: string;
  cli: string;
  columns: readonly string[];
  about: Live<unknown>;
}): JSX.Element {
  return (
    <>
      <Head title={props.title} basis="" cli={props.cli} about={props.about} />
      <Waiting columns={props.columns} about={props.about} />
    </>
  );
}

/** Pairs of a name and what it means, or what it is. */
export function DetailList({
  of,
  kind = "",
}: {
  of: readonly (readonly [string, ComponentChildren])[];
  kind?: string;
}) {
  return (
    <dl class={`facts ${kind}`}>
      {of.map(([name, value], at) => (
        <div key={`${name} ${at}`}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

const envoyTerms = [
  ["Bolt", "A server of the spanner. It manages the envoys whose hostnames match its patterns."],
  ["Envoy", "A machine that its agent keeps as the policy says."],
  ["Converged", "No resource failed in the last run."],
  ["Degraded", "Some resources failed in the last run."],
  ["Failed", "No resource succeeded in the last run, or the policy could not be applied."],
  ["No data", "No run reported yet."],
  ["Changed", "The last 1 or 2 runs made changes."],
  ["Diverged", "3 or more runs in a row made changes."],
  ["Offline", "Connection lost and not back, or no check-in for 2.5 times the usual interval."],
  ["Applied", "Its last run had what the live policy gives it. If all of that failed, it is not applied."],
  ["Pending", "It has not run what the live policy gives it."],
  ["Waiting", "A rollout is under way, and it has not got the new version or has taken it back."],
  ["No policy", "No line of the policy matches its hostname, so it is left as it is."],
] as const;

/** What the words on this page mean. */
export function Definitions({ more = [] }: { more?: readonly (readonly [string, string])[] }): JSX.Element {
  return (
    <details class="terms">
      <summary>Definitions</summary>
      <DetailList kind="stack" of={[...envoyTerms, ...more]} />
    </details>
  );
}

/** 1,234. The first call of `toLocaleString` on a page takes long, so whole numbers do without it. */
export function countOf(count: number): string {
  return Number.isSafeInteger(count)
    ? String(count).replace(/\B(?=(?:\d{3})+$)/gu, ",")
    : count.toLocaleString("en-US");
}

/** `1 envoy`, `1,234 envoys` */
export function amountOf(count: number, word: string): string {
  return `${countOf(count)} ${word}${count === 1 ? "" : "s"}`;
}

/** A hostname or a path. Where it does not fit on a line, it breaks before a dot or a slash. */
export function Name({ children }: { children: string }): JSX.Element {
  return (
    <>{children.split(/(?<=\w)(?=[./])/u).flatMap((part, at) => (at === 0 ? [part] : [<wbr key={at} />, part]))}</>
  );
}

/** `2026-12-20 14:32`, in UTC, with seconds where asked for; `–` for never. */
export function momentText(ms: number, to: "minutes" | "seconds" = "minutes"): string {
  return ms === 0
    ? "–"
    : wallText(ms)
        .slice(0, to === "minutes" ? 16 : 19)
        .replace("T", " ");
}
