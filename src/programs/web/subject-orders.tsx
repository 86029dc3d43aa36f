/** The last orders for one machine or one bolt, and who gave them. */
import type { JSX } from "preact";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { optionText } from "./command.ts";
import { resultOf, What, type Entry } from "./journal-entry.tsx";
import { Cli, Part, Trouble, Waiting } from "./parts.tsx";
import { useLive } from "./live.ts";
import { Silent, Table, type Column } from "./table.tsx";
import { When } from "./when.tsx";

const everyMs = 60_000;
const rowsMax = 5;

export function EnvoyOrders({ hostname }: { hostname: string }): JSX.Element {
  return <Orders field="envoy" subject={hostname} name={hostname} />;
}

export function BoltOrders({ id, name }: { id: string; name: string }): JSX.Element {
  return <Orders field="about" subject={id} name={name} />;
}

interface Subject {
  readonly field: "envoy" | "about";
  readonly subject: string;
  /** For the command. */
  readonly name: string;
}

function Orders({ field, subject, name }: Subject): JSX.Element {
  const query = { [field]: subject, kind: "order", limit: 4 * rowsMax };
  const log = useLive(() => ask("audit-log", query), subject, everyMs);
  const current = log.value.value;
  return (
    <Part title="Orders">
      <Trouble about={log} />
      {current === null ? (
        <Waiting columns={2} about={log} />
      ) : (
        <>
          <Table rows={eachOnce(current.entries).slice(0, rowsMax)} columns={columns} empty="No order was found." />
          <Silent names={silentIn(current)} />
        </>
      )}
      <p>
        <a href={`/audit?${new URLSearchParams({ [field]: subject }).toString()}`}>All in the audit log</a>
      </p>
      <Cli>{`vigocli audit log${optionText(field, name)}`}</Cli>
    </Part>
  );
}

function silentIn({ bolts }: VerbAnswer<"audit-log">): string[] {
  return bolts.filter(({ source, why }) => source === "missing" || why !== null).map(({ name }) => name);
}

/** A relayed order has an entry at both bolts. The second is left out if the first is here. */
function eachOnce(entries: readonly Entry[]): Entry[] {
  const isGivenAs = (one: Entry, { via, verb, actor, wallMs }: Entry): boolean =>
    one.bolt === via && one.verb === verb && one.actor?.name === actor?.name && Math.abs(one.wallMs - wallMs) < everyMs;
  return entries.filter((entry) => !entries.some((one) => isGivenAs(one, entry)));
}

const columns: readonly Column<Entry>[] = [
  [
    "When, by whom",
    ({ wallMs, actor }) => (
      <>
        <When ms={wallMs} to="seconds" />
        <br />
        {actor?.name ?? "unknown"}
      </>
    ),
  ],
  [
    "Order",
    (entry) => (
      <>
        <What of={entry} /> {entry.result !== "done" && resultOf(entry)}
      </>
    ),
    "text",
  ],
];

/** Who ordered the drain or the failover that a bolt is in. */
export function DrainedBy({ id, isFenced }: { id: string; isFenced: boolean }): JSX.Element {
  const query = { about: id, kind: "order", result: "done", limit: 50 };
  const log = useLive(() => ask("audit-log", query), `${id} ${isFenced}`, everyMs);
  const current = log.value.value;
  if (current === null) return <Trouble about={log} />;
  const order = current.entries.find((entry) => isCause(entry, id, isFenced));
  if (order === undefined) return <>not in the journals that can be read now</>;
  return (
    <>
      {order.actor?.name ?? "unknown"}, <When ms={order.wallMs} />
    </>
  );
}

/** A drain of another bolt to this one is about this one too. The drained bolt writes the order in its own journal. */
function isCause({ verb, bolt, input, names = [] }: Entry, id: string, isFenced: boolean): boolean {
  if (isFenced) return verb === "takeover" || verb === "promote";
  const isTarget = input["to"] === id || names.some(({ key, name }) => key === id && name === input["to"]);
  return verb === "drain" && !isTarget && (bolt === id || input["bolt"] === id);
}
