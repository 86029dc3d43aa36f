/**
 * Drains and rebalances both move envoys between bolts. This file has the tables that show their progress in the
 * browser, and the orders that start and stop a rebalance.
 */
import type { JSX } from "preact";
import type { ErrorCode } from "../../../core/kernel/errors/catalog.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { isNoRebalance, noRebalanceText } from "../../../adapters/wording/rebalance-text.ts";
import { drainLimits, notArrived } from "../../../core/protocol/moves.ts";
import type { VerbAnswer } from "../../admin-api/verbs.ts";
import { ask } from "../ask.ts";
import { countOf, Trouble } from "../parts.tsx";
import { status } from "../shell.tsx";
import { Silent, Table } from "../table.tsx";
import { Action } from "./action.tsx";
import type { Field, OrderDefinition } from "./use-order.ts";
import { useLive } from "../live.ts";

export type Moves = VerbAnswer<"drain">["report"];

export function boltName(id: string): string {
  return status.value.value?.bolts.find((bolt) => bolt.id === id)?.name ?? id;
}

export function otherBolts(id: string): NonNullable<Field["choices"]> {
  return (status.value.value?.bolts ?? []).filter((bolt) => bolt.id !== id).map((bolt) => [bolt.id, bolt.name]);
}

export const rateField: Field = {
  name: "rate",
  label: "Rate limit",
  hint: "Envoys per second.",
  initial: String(drainLimits.perSDefault),
  max: drainLimits.perS,
};

export const reasons: Readonly<Record<Moves["plan"][number]["reason"], string>> = {
  ordered: "as chosen",
  pattern: "by its pattern",
  spread: "spread evenly",
  pin: "pinned",
};

/** The moves that are still to come, from the reports of one or more bolts. */
export function Remaining({ of }: { of: readonly Moves[] }): JSX.Element {
  const shares = of.flatMap(({ bolt, plan }) => plan.map((share) => ({ ...share, bolt })));
  return (
    <>
      <Table
        rows={shares}
        columns={[
          ["From", ({ bolt }) => boltName(bolt)],
          ["To", ({ to }) => boltName(to)],
          ["Reason", ({ reason }) => reasons[reason]],
          ["Envoys", ({ envoys }) => countOf(envoys), "num"],
        ]}
      />
    </>
  );
}

/** What to tell the user about an envoy whose move is stuck, by the code of the reason. */
const delays: ReadonlyMap<string, string> = new Map<ErrorCode, string>([
  ["NOT_ARRIVED", "Its agent has not checked in at its new bolt. Start the machine, or remove it if it is gone."],
  ["POLICY_BEHIND", "The target has an older policy. It moves when that bolt is up to date."],
  ["TARGET_DRAINING", "The target is draining too. Activate it, or choose another."],
  ["TARGET_UNAVAILABLE", "The target does not respond. Check that vigosrv is running there."],
]);

/** The page names so many of the envoys that have yet to arrive. */
const underwayShown = 20;
const arrivalEveryMs = 5_000;

export function Delayed({ of }: { of: readonly Moves[] }): JSX.Element {
  const all = of.flatMap(({ stragglers }) => stragglers);
  const underway = all.filter(({ why }) => why === notArrived).slice(0, underwayShown);
  return (
    <Table
      rows={[...all.filter(({ why }) => why !== notArrived), ...underway]}
      columns={[
        ["Awaited envoy", ({ envoy, hostname }) => <a href={`/envoys/${envoy}`}>{hostname}</a>],
        ["Reason", (one) => <Delay {...one} />],
      ]}
    />
  );
}

/** An envoy that was handed over needs nobody's help until it is overdue, which only its row tells. */
function Delay({ envoy, why }: Moves["stragglers"][number]): JSX.Element {
  const overdue = why === notArrived ? (status.value.value?.overdue?.envoys ?? 0) : 0;
  const row = useLive(() => ask("envoy-show", { envoy, source: "local" }), `${envoy} ${overdue}`, arrivalEveryMs);
  const isOverdue = overdue > 0 && row.value.value?.envoy.moving?.isOverdue === true;
  if (why === notArrived && !isOverdue) return <>On its way.</>;
  return (
    <>
      <b>{why}</b> {delays.get(why) ?? "It stays where it is, and is retried."}
    </>
  );
}

function leftOf({ bolts }: VerbAnswer<"rebalance">, count: "left" | "underway" = "left"): number {
  return bolts.reduce((sum, { report }) => sum + (report?.[count] ?? 0), 0);
}

function Misplaced({ of }: { of: VerbAnswer<"rebalance"> }): JSX.Element {
  const reports = of.bolts.flatMap(({ report }) => report ?? []);
  return (
    <>
      <p>
        <b>{countText(leftOf(of), "misplaced envoy")} to move,</b> {countOf(leftOf(of, "underway"))} moving.
      </p>
      <Remaining of={reports} />
      <Delayed of={reports} />
      <Silent names={of.bolts.filter(({ missing }) => missing !== null).map(({ name }) => name)} />
    </>
  );
}

function RebalanceProgress(): JSX.Element {
  const progress = useLive(() => ask("rebalance-status", {}), "");
  const current = progress.value.value;
  return (
    <>
      <p>The rebalance has started. It continues if you close this.</p>
      <Trouble about={progress} />
      {current !== null && <Misplaced of={current} />}
    </>
  );
}

const rebalance: OrderDefinition<"rebalance"> = {
  verb: "rebalance",
  label: "Rebalance",
  fields: [rateField],
  input: (value) => ({ rate: Number(value("rate")) }),
  command: (value) => `vigocli spanner rebalance --rate ${value("rate")}/s`,
  preview: (answer) => <Misplaced of={answer} />,
  objection: (answer) => (leftOf(answer) === 0 ? "There is nothing to move." : null),
  done: () => <RebalanceProgress />,
};

function stop(): OrderDefinition<"rebalance-stop"> {
  // The dry run tells how things would be after the order, so the state before it is asked for first.
  let isIdle = false;
  return {
    verb: "rebalance-stop",
    label: "Stop rebalance",
    input: async () => {
      isIdle = isNoRebalance(await ask("rebalance-status", {}));
      return {};
    },
    command: () => "vigocli spanner rebalance --stop",
    preview: (answer) =>
      !isIdle && `No more moves will start, and ${countText(leftOf(answer), "envoy")} will stay misplaced.`,
    objection: () => (isIdle ? noRebalanceText : null),
    done: (answer) => (
      <>
        <p>No more moves start. Envoys that have moved stay there.</p>
        <Silent names={answer.bolts.filter(({ missing }) => missing !== null).map(({ name }) => name)} />
      </>
    ),
  };
}

export function RebalanceActions({ isAlone }: { isAlone: boolean }): JSX.Element {
  return (
    <>
      <Action order={{ ...rebalance, off: isAlone ? "No other bolt" : null }} />
      {!isAlone && <Action order={stop()} />}
    </>
  );
}
