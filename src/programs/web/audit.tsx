/** The page `/audit?actor=&verb=&envoy=&about=&since=`: the audit log, which shows who gave which order. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { countText, shortId } from "../../adapters/wording/amount-text.ts";
import { copyNotes } from "../../adapters/wording/journal-text.ts";
import { eventWords, orderWords } from "../admin-api/questions/journal-words.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { serverNowMs } from "./clock.ts";
import { optionText } from "./command.ts";
import { linkOf } from "./counters.tsx";
import { resultOf, What, type Entry } from "./journal-entry.tsx";
import { MachineField } from "./machine-field.tsx";
import { Head, Waiting } from "./parts.tsx";
import { printable } from "./printable.ts";
import { sinceMsOf, UnreadSince } from "./run-parts.tsx";
import { status } from "./shell.tsx";
import { Table, type Column } from "./table.tsx";
import { follow, show, view } from "./view.ts";
import { useLive } from "./live.ts";
import { When } from "./when.tsx";

const filters = ["actor", "verb", "envoy", "about", "since"] as const;
const verbChoices = {
  Orders: orderWords.map((word) => [word, word] as const),
  Events: eventWords.map((word) => [word, word] as const),
};
/** A search for a machine or a bolt reads all journals to their ends, so it is not followed each second. */
const searchEveryMs = 30_000;

const chosen = (name: string): string | null => view.value.get(name)?.trim() || null;

export function Audit(): JSX.Element {
  const since = chosen("since");
  const sinceMs = useMemo(() => sinceMsOf(since, serverNowMs()), [since]);
  const subjects = { envoy: chosen("envoy"), about: chosen("about") };
  const query = { actor: chosen("actor"), verb: chosen("verb"), ...subjects, cursor: chosen("cursor"), sinceMs };
  const isSearch = (subjects.envoy ?? subjects.about) !== null;
  const log = useLive(() => ask("audit-log", query), JSON.stringify(query), isSearch ? searchEveryMs : null);
  const current = log.value.value;
  const options = filters.map((name) => optionText(name, printable(chosen(name))));
  const bolts = status.value.value?.bolts ?? [];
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
      <div class="filters fields" role="search">
        <Typed name="actor" label="Who" example="any name" />
        <Choice name="verb" label="Order or event" groups={verbChoices} />
        <MachineField />
        <Choice name="about" label="Bolt" groups={{ Bolts: bolts.map(({ id, name }) => [id, name]) }} />
        <Typed name="since" label="Since" example="such as 1h or 7d" />
        <UnreadSince since={since} />
      </div>
      {current?.notes?.map((note) => (
        <p key={note} class="muted">
          {note}
        </p>
      ))}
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

function Typed({ name, label, example }: { name: string; label: string; example: string }): JSX.Element {
  return (
    <label>
      {label}
      <input
        value={view.value.get(name) ?? ""}
        placeholder={example}
        maxLength={128}
        onInput={({ currentTarget }) => choose(name, currentTarget.value)}
      />
    </label>
  );
}

/** A value of the URL that is in no group is offered too, so that the field never says "any" over a filtered list. */
function Choice(props: {
  name: string;
  label: string;
  groups: Readonly<Record<string, readonly (readonly [value: string, text: string])[]>>;
}): JSX.Element {
  const { name, label, groups } = props;
  const value = printable(chosen(name) ?? "");
  const isListed = value === "" || Object.values(groups).some((group) => group.some(([one]) => one === value));
  return (
    <label>
      {label}
      <select value={value} onChange={({ currentTarget }) => choose(name, currentTarget.value)}>
        <option value="">any</option>
        {!isListed && <option value={value}>{value.slice(0, 30)}</option>}
        {Object.entries(groups).map(([title, group]) => (
          <optgroup key={title} label={title}>
            {group.map(([one, text]) => (
              <option key={one} value={one}>
                {text}
              </option>
            ))}
          </optgroup>
        ))}
      </select>
    </label>
  );
}

function choose(name: string, text: string): void {
  const others = [...view.value].filter(([one]) => one !== name && one !== "cursor");
  show(new URLSearchParams(text === "" ? others : [...others, [name, text]]));
}

function Basis({ of }: { of: VerbAnswer<"audit-log"> }): JSX.Element {
  const { bolts, complete, copies } = of;
  const read = bolts.filter(({ source }) => source !== "missing").length;
  const silent = bolts.filter(({ source }) => source !== "live").map(({ name }) => name);
  return (
    <>
      Entries from {read} of {countText(bolts.length, "bolt")}, the newest first.{" "}
      {silent.length > 0 && <b>{silent.join(", ")} did not respond. </b>}
      {!complete && silent.length === 0 && <b>A bolt did not respond, so entries may be missing. </b>}
      {copyNotes({ copies }).join(" ")}
    </>
  );
}

const columns: readonly Column<Entry>[] = [
  [
    "Time",
    ({ wallMs, actor }) => (
      <>
        <When ms={wallMs} to="seconds" />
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
  [
    "Order or event",
    (entry) => (
      <>
        <What of={entry} />
        <small class="narrow">{resultOf(entry)}</small>
      </>
    ),
  ],
  ["Result", resultOf, "mid word"],
  ["Row", ({ row }) => row !== null && <code title={row}>{shortId(row)}</code>, "mid word"],
];
