/** Freezes and holds on the pages: their list, each with the order that ends it, and the orders that begin one. */
import type { JSX } from "preact";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import type { PauseJson } from "../../adapters/status/pause-json.ts";
import { machinesText, matchesText, ownHoldText, pauseText, pauseWord } from "../../adapters/wording/pause-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { commandFor, optionText } from "./command.ts";
import { useLive } from "./live.ts";
import { Action } from "./orders/action.tsx";
import type { Field, OrderDefinition } from "./orders/use-order.ts";
import { Headings, Name, Part, State } from "./parts.tsx";
import { When } from "./when.tsx";
import { unheardText } from "../../adapters/wording/unconfirmed-text.ts";

/** The page lists so many; the commands list more. */
const listedMax = 100;

export function AllPauses(): JSX.Element | null {
  const answer = useLive(() => ask("pauses", {}), "");
  return <Pauses of={answer.value.value?.pauses ?? []} />;
}

export function Pauses({ of }: { of: readonly PauseJson[] }): JSX.Element | null {
  if (of.length === 0) return null;
  return (
    <Part
      title="Freezes and holds"
      note={of.length > listedMax && `the first ${listedMax}; see vigocli config freezes and vigocli envoys holds`}
    >
      <table class="outcomes">
        <Headings of={{ Machines: "", "Reason and end": "", Order: "" }} />
        <tbody>
          {of.slice(0, listedMax).map((pause) => (
            <Row key={`${pause.envoy} ${pause.id}`} of={pause} all={of} />
          ))}
        </tbody>
      </table>
    </Part>
  );
}

function Row({ of, all }: { of: PauseJson; all: readonly PauseJson[] }): JSX.Element {
  const { kind, envoy, by, reason, untilMs, state } = of;
  const name = <Name>{machinesText(of)}</Name>;
  return (
    <tr>
      <th scope="row" class="text">
        <State shape={state === "agent-too-old" ? "fail" : "warn"}>{pauseWord(of)}</State>{" "}
        {envoy === undefined ? name : <a href={`/envoys/${envoy}`}>{name}</a>}
      </th>
      <td class="text">
        {reason}{" "}
        <span class="muted">
          by {by}
          {kind === "freeze" && `, id ${of.id}`}; ends <When ms={untilMs} none="by an order" />
        </span>
      </td>
      <td>
        {kind === "own-hold" ? (
          <span class="muted">vigo release on the machine</span>
        ) : envoy === undefined ? (
          <Action order={unfreeze(of, all)} />
        ) : (
          <Action order={release(of, envoy)} />
        )}
      </td>
    </tr>
  );
}

function Outcome({ of, says }: { of: VerbAnswer<"config-freeze">; says: string }): JSX.Element {
  return (
    <>
      <p>
        <b>{says}</b> {of.pauses.map(pauseText).join("; ")}
      </p>
      {of.left.map((one) => (
        <p key={one.id}>
          <State shape="warn">Still in force:</State> {pauseText(one)}
        </p>
      ))}
      {of.dryRun && of.missing.length > 0 && (
        <p>
          <State shape="warn">Not heard:</State> {of.missing.map(unheardText).join("; ")}.
        </p>
      )}
    </>
  );
}

/** The warning of a publish, a rollback or an abort that some machines will not get for now. */
export function KeptBack({ by }: { by: VerbAnswer<"config-rollback">["pauses"] }): JSX.Element | null {
  if (by === undefined) return null;
  const more = by.freezes + by.holds - by.first.length;
  return (
    <p>
      <State shape="warn">Frozen and held machines keep their version:</State> {by.first.map(pauseText).join("; ")}
      {more > 0 && `; and ${more} more`}
    </p>
  );
}

function Matches({ pattern }: { pattern: string }): JSX.Element | null {
  const total = useLive(() => ask("envoy-counts", { hostname: pattern }), pattern).value.value?.total;
  if (total === undefined) return null;
  return <p class={total === 0 ? "state warn" : ""}>{matchesText(total)}</p>;
}

const reasonField: Field = { name: "reason", label: "Reason" };

export const freeze: OrderDefinition<"config-freeze"> = {
  verb: "config-freeze",
  label: "Freeze",
  fields: [
    { name: "pattern", label: "Hostnames", initial: "*" },
    reasonField,
    { name: "for", label: "For", isOptional: true, hint: "Such as 3d. If empty, until it is ended." },
  ],
  input: (value) => ({ pattern: value("pattern"), reason: value("reason"), for: value("for") || null }),
  command: (value) =>
    `vigocli config freeze${["pattern", "reason", "for"].map((name) => optionText(name, value(name) || null)).join("")}`,
  preview: (answer, value) => (
    <>
      <Outcome of={answer} says="These will get no new version, not even a rollback:" />
      <Matches pattern={answer.pauses[0]?.machines ?? value("pattern")} />
    </>
  ),
  done: (answer) => <Outcome of={answer} says="Frozen:" />,
};

export function hold({ envoy, hostname }: EnvoyJson): OrderDefinition<"envoy-hold"> {
  return {
    verb: "envoy-hold",
    label: "Hold",
    subject: hostname,
    fields: [reasonField, { name: "for", label: "For", initial: "1h", hint: "Up to 30d." }],
    input: (value) => ({ envoy, reason: value("reason"), for: value("for") }),
    command: (value) =>
      commandFor(
        `vigocli envoys hold${optionText("reason", value("reason"))}${optionText("for", value("for"))}`,
        hostname,
      ),
    preview: (answer) => <Outcome of={answer} says="This machine will make no run:" />,
    done: (answer) => (
      <Outcome of={answer} says='The hold is stored. Its page says "held" once the machine has stopped:' />
    ),
  };
}

const ending = {
  objection: ({ pauses }: VerbAnswer<"config-freeze">) => (pauses.length === 0 ? "It has ended already." : null),
};

function unfreeze(pause: PauseJson, all: readonly PauseJson[]): OrderDefinition<"config-unfreeze"> {
  // The pattern says more in the audit log than the id, but would end all freezes that have it.
  const isOnly = all.filter(({ kind, machines }) => kind === "freeze" && machines === pause.machines).length === 1;
  const which = isOnly ? pause.machines : pause.id;
  return {
    ...ending,
    verb: "config-unfreeze",
    label: "Unfreeze",
    subject: machinesText(pause),
    input: () => ({ freeze: which }),
    command: () => commandFor("vigocli config unfreeze", which),
    preview: (answer) => (
      <Outcome of={answer} says="These will get the live version, unless another freeze has them:" />
    ),
    done: (answer) => <Outcome of={answer} says="Ended:" />,
  };
}

function release({ machines: hostname }: PauseJson, envoy: string): OrderDefinition<"envoy-release"> {
  return {
    ...ending,
    verb: "envoy-release",
    label: "Release",
    subject: hostname,
    input: () => ({ envoy }),
    command: () => commandFor("vigocli envoys release", hostname),
    preview: (answer) => (
      <Outcome
        of={answer}
        says={
          answer.left.length > 0
            ? `${ownHoldText} Only this will end:`
            : "Its runs will go on, and undo what differs from its policy:"
        }
      />
    ),
    done: (answer) => <Outcome of={answer} says="Ended:" />,
  };
}
