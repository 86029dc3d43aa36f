/** The page `/spanner/bolts/{key}/drain`: the preview of a drain, and then its progress. */
import type { JSX } from "preact";
import { ageText, countText } from "../../adapters/wording/amount-text.ts";
import { boltState } from "../../adapters/status/bolt-state.ts";
import type { BoltJson } from "../../adapters/status/status-json.ts";
import { ask } from "./ask.ts";
import { boltPath } from "./attention.ts";
import { commandFor, optionText } from "./command.ts";
import { live, useLive } from "./live.ts";
import { Action } from "./orders/action.tsx";
import { drainStep, failOverText, FenceAction, isSilent } from "./orders/bolt-orders.tsx";
import { boltName, Delayed, otherBolts, rateField, reasons, Remaining, type Moves } from "./orders/moves.tsx";
import { OrderForm } from "./orders/order-form.tsx";
import type { OrderDefinition } from "./orders/use-order.ts";
import { countOf, Head, Mix, State, Waiting } from "./parts.tsx";
import { status } from "./shell.tsx";
import { Table } from "./table.tsx";
import { awaitedIn } from "../../core/protocol/moves.ts";

const license = live(() => ask("licence", {}));

/** Shows one of three things: that the bolt is silent, the form that starts a drain, or the progress of a drain. */
export function Drain({ bolt }: { bolt: BoltJson }): JSX.Element {
  const { name } = bolt;
  const drain = useLive(() => ask("drain-status", { bolt: bolt.id }), bolt.id);
  const title = (
    <span>
      <a href="/spanner">Bolts</a> / <a href={boltPath(bolt)}>{name}</a> / Drain
    </span>
  );
  const head = { title, about: drain, cli: commandFor("vigocli spanner bolt drain-status --watch", name) };
  if (isSilent(bolt)) {
    return (
      <>
        <Head {...head} about={status} basis={<b>{name} does not respond.</b>} acts={<FenceAction of={bolt} />} />
        <p>
          A bolt hands its envoys over by itself, so {name} cannot be drained now. {failOverText}
        </p>
      </>
    );
  }
  const report = drain.value.value?.report;
  if (report === undefined || report.state === "active" || report.state === "rebalancing") {
    return (
      <>
        <Head {...head} basis={report !== undefined && `Preview, calculated by ${name}: nothing has changed yet.`} />
        {report === undefined ? (
          <Waiting columns={4} about={drain} />
        ) : (
          <OrderForm order={drainOrder(bolt)} onClose={() => location.assign(boltPath(bolt))} />
        )}
      </>
    );
  }
  const { state } = report;
  return (
    <>
      <Head
        {...head}
        title={
          <>
            {title} <State shape={state === "drained" ? "good" : "moves"}>{state}</State>
          </>
        }
        basis={
          state === "drained"
            ? `${name} can be switched off. It accepts no envoys until you activate it.`
            : `Runs on ${name}, and continues if you close this page or ${name} restarts.`
        }
        acts={nextSteps[state].map((verb) => (
          <Action key={verb} order={drainStep(bolt, verb)} />
        ))}
      />
      <Progress of={report} />
    </>
  );
}

const nextSteps = {
  draining: ["drain-pause", "drain-cancel"],
  paused: ["drain-resume", "drain-cancel"],
  drained: ["activate"],
} as const;

function Progress({ of }: { of: Moves }): JSX.Element {
  const { left, began } = of;
  const underway = awaitedIn(of);
  const moved = began === undefined ? null : Math.max(0, began - left - underway);
  return (
    <>
      <section class="progress">
        <ul class="figures">
          <li>
            <b>{moved === null ? "?" : countOf(moved)}</b> moved
          </li>
          <li>
            <b>{countOf(underway)}</b> moving
          </li>
          <li>
            <b>{countOf(left)}</b> remaining
          </li>
        </ul>
        <Mix
          parts={[
            { shape: "good", count: moved ?? 0 },
            { shape: "moves", count: underway },
            { shape: "none", count: left },
          ]}
        />
      </section>
      <div class="columns">
        <Delayed of={[of]} />
        <Remaining of={[of]} />
      </div>
    </>
  );
}

function drainOrder(bolt: BoltJson): OrderDefinition<"drain"> {
  const choices = [["", "where their hostnames match; spread the rest"] as const, ...otherBolts(bolt.id)];
  return {
    verb: "drain",
    label: "Start drain",
    fields: [{ name: "to", label: "Move envoys to", choices, isOptional: true }, rateField],
    input: (value) => ({ bolt: bolt.id, to: value("to") || null, rate: Number(value("rate")) }),
    command: (value) => {
      const to = optionText("to", boltName(value("to")) || null);
      return commandFor(`vigocli spanner bolt drain${to} --rate ${value("rate")}/s`, bolt.name);
    },
    preview: ({ report }, value) => <Plan of={report} bolt={bolt} rate={Number(value("rate"))} />,
    objection: ({ report }) => {
      const over = targetsOf(report).find(({ now, moving, limit }) => now + moving > (limit ?? Infinity));
      return over === undefined
        ? null
        : `${over.name} would be over its license limit. Choose another target, or use the command.`;
    },
    done: () => "The drain has started.",
  };
}

/** The bolts that would receive envoys: how many would move there and why, how many it has, and its license limit. */
function targetsOf({ plan }: Moves) {
  return (status.value.value?.bolts ?? []).flatMap(({ id, name, counters }) => {
    const shares = plan.filter(({ to }) => to === id);
    const moving = shares.reduce((sum, { envoys }) => sum + envoys, 0);
    const limit = license.value.value?.limits?.[id];
    const why = shares.map(({ envoys, reason }) => `${countOf(envoys)} ${reasons[reason]}`).join(", ");
    return moving === 0 ? [] : [{ name, moving, why, now: counters.envoys, limit }];
  });
}

function Plan({ of, bolt, rate }: { of: Moves; bolt: BoltJson; rate: number }): JSX.Element {
  const excluded = (status.value.value?.bolts ?? [])
    .filter((one) => one.id !== bolt.id && boltState(one).shape !== "good" && !of.plan.some(({ to }) => to === one.id))
    .map((one) => `${one.name} (${boltState(one).words.join(", ")})`);
  const { offline } = bolt.counters;
  return (
    <>
      <h2>{countText(of.left, "envoy")} will move</h2>
      <Table
        rows={targetsOf(of)}
        columns={[
          ["Target", ({ name }) => name],
          ["To move", ({ moving }) => countOf(moving), "num"],
          ["Reason", ({ why }) => why, "mid"],
          ["Envoys now", ({ now }) => countOf(now), "num mid"],
          ["After drain", ({ now, moving }) => countOf(now + moving), "num"],
          ["License limit", ({ limit }) => (limit === undefined ? "?" : countOf(limit)), "num"],
        ]}
      />
      {excluded.length > 0 && <p class="muted">Excluded: {excluded.join(", ")}.</p>}
      <h2>What to expect</h2>
      <ul>
        <li>Agents keep applying their policy and need not enroll again.</li>
        <li>
          Online envoys move in about {ageText(1_000 * Math.max(1, Math.ceil(of.left / rate)))}.
          {offline > 0 && ` ${countText(offline, "offline envoy")} will follow on reconnecting.`}
        </li>
        <li>{bolt.name} accepts no new envoys until you activate it again.</li>
        <li>You can pause or cancel at any time. Envoys that have moved stay there; rebalance to move them back.</li>
      </ul>
    </>
  );
}
