/** The page `/spanner/bolts/{key}`: one bolt, and the state of its envoys. */
import type { JSX } from "preact";
import { boltState } from "../../adapters/status/bolt-state.ts";
import { roundTripText, skewText } from "../../adapters/wording/amount-text.ts";
import { commandFor } from "./command.ts";
import { Age, Blank, DetailList, Head, Loading, State } from "./parts.tsx";
import { Roster } from "./roster.tsx";
import { status } from "./shell.tsx";
import { BoltOrders, DrainedBy } from "./subject-orders.tsx";
import { Drain } from "./drain.tsx";
import { BoltActions } from "./orders/bolt-orders.tsx";
import { claimTexts } from "../../core/roster/rest.ts";

export function Bolt({ id, isDrain }: { id: string; isDrain: boolean }): JSX.Element {
  const current = status.value.value;
  const cli = (key: string): string => commandFor("vigocli spanner bolt show", key);
  if (current === null) return <Loading title="Bolt" cli={cli(id)} columns={["Hostname"]} about={status} />;
  const found = current.bolts.filter((bolt) => bolt.id.startsWith(id) || bolt.name === id);
  const [bolt] = found;
  if (bolt === undefined || found.length > 1) return <Unknown id={id} />;
  if (isDrain) return <Drain bolt={bolt} />;
  if (bolt.id !== id) location.replace(`/spanner/bolts/${bolt.id}${location.search}`);
  const { words, shape } = boltState(bolt);
  const isSelf = bolt.marks.includes("this bolt");
  const isFenced = bolt.marks.includes("fenced");
  const drainer = [
    isFenced ? "Declared dead by" : "Drained by",
    <DrainedBy id={bolt.id} isFenced={isFenced} />,
  ] as const;
  return (
    <>
      <Head
        title={
          <>
            <span>
              <a href="/spanner">Bolts</a> / {bolt.name}
            </span>{" "}
            <State shape={shape}>{words.join(", ")}</State>
          </>
        }
        basis={
          isSelf ? (
            "This bolt: everything here is live."
          ) : bolt.ageMs === null ? (
            <b>{bolt.name} has not reported.</b>
          ) : (
            <>
              As {current.name} knows it: totals <Age ageMs={bolt.ageMs} atMs={status.atMs.value} /> old.
            </>
          )
        }
        cli={cli(bolt.name)}
        about={status}
        acts={<BoltActions of={bolt} />}
      />
      <DetailList
        of={[
          ...(isFenced || bolt.marks.includes("draining") ? [drainer] : []),
          ["Hostname patterns", claimTexts(bolt).join(", ") || "none"],
          ["Public key", <code title={bolt.id}>{bolt.id.slice(0, 10)}</code>],
          ["Connection", isSelf ? "–" : `${bolt.heardBy}, link ${bolt.linkUp === true ? "up" : "down"}`],
          ["Round trip", roundTripText(bolt.roundTripMs)],
          ["Clock skew", skewText(bolt.skewMs)],
          ["Address", bolt.addresses.grpc.join(", ") || "–"],
          ["Version", bolt.version ?? "–"],
        ]}
      />
      <BoltOrders id={bolt.id} name={bolt.name} />
      <Roster bolt={bolt.id} label={`Envoys of ${bolt.name}`} />
    </>
  );
}

function Unknown({ id }: { id: string }): JSX.Element {
  return (
    <Blank title={`There is no bolt ${id}.`}>
      <p>
        <a href="/spanner">View all bolts</a>
      </p>
    </Blank>
  );
}
