/** The page `/audit?actor=&verb=&since=`: the audit log, which shows who gave which order. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { countText, shortId } from "../../adapters/wording/amount-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { optionText } from "./command.ts";
import { linkOf } from "./counters.tsx";
import { boltName } from "./orders/moves.tsx";
import { Head, momentText, State, Waiting } from "./parts.tsx";
import { printable } from "./printable.ts";
import { Table, type Column } from "./table.tsx";
import { follow, show, view } from "./view.ts";
import { useLive } from "./live.ts";

type Entry = VerbAnswer<"audit-log">["entries"][number];

const filters = [
  ["actor", "Who", "any name"],
  ["verb", "Order", "such as drain"],
  ["since", "Since", "such as 1h or 7d"],
] as const;
const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

const chosen = (name: string): string | null => view.value.get(name)?.trim() || null;

export function Audit(): JSX.Element {
  const since = chosen("since");
  const sinceMs = useMemo(() => momentOf(since), [since]);
  const query = { actor: chosen("actor"), verb: chosen("verb"), cursor: chosen("cursor"), sinceMs };
  const log = useLive(() => ask("audit-log", query), JSON.stringify(query));
  const current = log.value.value;
  const options = filters.map(([name]) => optionText(name, printable(chosen(name))));
  const page = (cursor: string | null, text: string): JSX.Element => (
    <a class="button" href={linkOf("/audit", view.value, "cursor", cursor)} onClick={follow}>
      {text}
    </a>
  );
  return (
    <>
      <Head
        title="Audit log"
        basis={current !== null && <Basis of={current} />}
        cli={`vigocli audit log${options.join("")}`}
        about={log}
      />
      <div class="filters" role="search">
        {filters.map(([name, label, example]) => (
          <label key={name}>
            {label}
            <input
              value={view.value.get(name) ?? ""}
              placeholder={example}
              maxLength={128}
              onInput={({ currentTarget }) => choose(name, currentTarget.value)}
            />
          </label>
        ))}
        {since !== null && sinceMs === null && <State shape="warn">Not filtered by time: write 30m, 1h or 7d.</State>}
      </div>
      {current === null ? (
        <Waiting columns={4} about={log} />
      ) : (
        <Table rows={current.entries} columns={columns} empty="No entries match." />
      )}
      <p class="filters">
        {query.cursor !== null && page(null, "Newest entries")}
        {current !== null && current.next !== null && page(current.next, "Older entries")}
      </p>
    </>
  );
}

function momentOf(since: string | null): number | null {
  const [, count, unit = ""] = /^(\d{1,6})([smhd])$/u.exec(since ?? "") ?? [];
  return count === undefined ? null : Math.max(0, Date.now() - Number(count) * (unitsMs[unit] ?? 0));
}

function choose(name: string, text: string): void {
  const others = [...view.value].filter(([one]) => one !== name && one !== "cursor");
  show(new URLSearchParams(text === "" ? others : [...others, [name, text]]));
}

function Basis({ of: { bolts, withoutJournal } }: { of: VerbAnswer<"audit-log"> }): JSX.Element {
  const silent = bolts.filter(({ source }) => source === "missing").map(({ name }) => name);
  return (
    <>
      Entries from {bolts.length - silent.length} of {countText(bolts.length, "bolt")}, the newest first.{" "}
      {silent.length > 0 && <b>{silent.join(", ")} did not respond. </b>}
      {withoutJournal.length > 0 && <b>Too old to keep a log: {withoutJournal.join(", ")}.</b>}
    </>
  );
}

const columns: readonly Column<Entry>[] = [
  [
    "Time (UTC)",
    ({ wallMs, actor }) => (
      <>
        <time>{momentText(wallMs, "seconds")}</time>
        <small class="narrow">{actor?.name}</small>
      </>
    ),
  ],
  [
    "Who",
    ({ actor }) =>
      actor === null ? (
        <span class="muted">the bolt</span>
      ) : (
        <>
          {actor.name} <span class="tag">{actor.role}</span>
        </>
      ),
    "mid name",
  ],
  ["From", ({ actor }) => actor?.address ?? "–", "mid name"],
  ["On", ({ boltName: on, viaName }) => (viaName === null ? on : `${on} via ${viaName}`), "mid name"],
  ["Order or event", (entry) => <What of={entry} />],
  ["Result", resultOf, "mid word"],
  ["Row", ({ row }) => row !== null && <code title={row}>{shortId(row)}</code>, "mid word"],
];

function resultOf({ result }: Entry): JSX.Element | null {
  if (result === null) return null;
  return <State shape={result === "done" ? "good" : result === "partial" ? "warn" : "fail"}>{result}</State>;
}

function What({ of }: { of: Entry }): JSX.Element {
  const input = Object.entries(of.input).map(([name, text]) => `${printable(name)}: ${withShortKeys(text)}`);
  return (
    <>
      <b>{of.verb}</b> {of.aboutName} {input.join(", ")} <span class="muted">{withShortKeys(of.detail)}</span>
      <small class="narrow">{resultOf(of)}</small>
    </>
  );
}

/** Replaces each key or digest in a text by the name of its bolt, or else by its first digits. */
function withShortKeys(text: string): string {
  return text.replace(/[\da-f]{64}/gu, (key) => (boltName(key) === key ? shortId(key) : boltName(key)));
}
