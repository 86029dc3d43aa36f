/**
 * Shows the states of envoys. An envoy has a state on each of four axes: status, drift, reachability and policy. `Axes`
 * draws a bar for each axis, with the number of envoys in each state as a link that filters the list of envoys. Several
 * states of one axis add up.
 */
import type { JSX } from "preact";
import type { Shape, Counters } from "../../adapters/status/bolt-state.ts";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import { countedStateText, hasUnserved } from "../../adapters/wording/applied-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { Definitions, Mix, State, countOf } from "./parts.tsx";
import { status } from "./shell.tsx";
import { follow, view } from "./view.ts";

/** Envoys by state on each axis: those of a filter, or the totals of bolts. */
export type Counts = Pick<VerbAnswer<"envoy-counts">, "status" | "drift" | "reachability" | "policyState">;

/** Makes `Counts` of the totals that bolts report about their own envoys, and of how far the policy has got. */
export function countsOf(counters: Counters): Counts {
  const { envoys, converged, degraded, failed, noData, changed, diverged, offline } = counters;
  const { applied = 0, pending = 0, noPolicy = 0, waiting = 0 } = status.value.value?.machines ?? {};
  const unknown = Math.max(0, envoys - applied - pending - noPolicy - waiting);
  return {
    policyState: { applied, pending, "no-policy": noPolicy, unknown, waiting },
    status: { failed, degraded, "no-data": noData, converged },
    drift: { diverged, changed, none: envoys - diverged - changed },
    reachability: { offline, online: envoys - offline },
  };
}

/** The states that are left out, `none`, `online` and `applied`, need no attention. */
const shapes: Readonly<Record<string, Shape>> = {
  converged: "good",
  degraded: "warn",
  failed: "fail",
  "no-data": "none",
  changed: "moves",
  diverged: "warn",
  offline: "gone",
  pending: "moves",
  "not-applied": "fail",
  "no-policy": "warn",
  unknown: "none",
  waiting: "none",
  frozen: "warn",
  held: "warn",
  "hold unconfirmed": "warn",
  "hold ignored": "fail",
};

/** One state as a word with its icon. JSON's `no-data` is shown as "no data". */
export function EnvoyState({ of }: { of: string }): JSX.Element {
  return <>{stateWord(of)}</>;
}

/** The same without a component, whose cost adds up in the cells of a long list. */
export function stateWord(of: string): JSX.Element | string {
  const shape = shapes[of];
  const word = of.replace("-", " ");
  return shape === undefined ? word : State({ shape, children: word });
}

/** Whether the last run speaks for the envoy as it should be now. Otherwise "converged" is not shown in green. */
export function isStatusCurrent({ reachability, policyState, unserved }: EnvoyJson): boolean {
  return (
    reachability === "online" && policyState !== "pending" && policyState !== "no-policy" && unserved === undefined
  );
}

/** The values of each axis, the worst first. */
const axes = [
  ["Status", "status", ["failed", "degraded", "no-data", "converged"]],
  ["Drift", "drift", ["diverged", "changed", "none"]],
  ["Reachability", "reachability", ["offline", "online"]],
  ["Policy", "policyState", ["no-policy", "pending", "unknown", "waiting", "applied"]],
] as const;

/** `at` is the page of envoys that the parts lead to. Until there are `counts`, the axes only keep their place. */
export function Axes({ counts, at }: { counts: Counts | null; at: string }): JSX.Element {
  const chosen = view.value;
  const isUnsure = status.value.value !== null && hasUnserved(status.value.value);
  return (
    <section class={at === location.pathname ? "axes brief" : "axes"} aria-label="Envoys by state">
      {axes.map(([title, axis, values]) => {
        const known: Readonly<Record<string, number>> = counts?.[axis] ?? {};
        const parts = values
          .map((value) => ({
            value,
            word: countedStateText(value, counts?.status.failed ?? 0, isUnsure).replace("-", " "),
            shape: shapes[value] ?? "good",
            count: known[value] ?? 0,
          }))
          .filter(({ value, count }) => (value !== "unknown" && value !== "waiting") || count > 0);
        return (
          <Axis
            key={axis}
            title={title}
            axis={axis}
            parts={parts}
            isCounted={counts !== null}
            at={at}
            chosen={chosen}
          />
        );
      })}
      <Definitions />
    </section>
  );
}

interface AxisProps {
  readonly title: string;
  readonly axis: keyof Counts;
  readonly parts: readonly {
    readonly value: string;
    readonly word: string;
    readonly shape: Shape;
    readonly count: number;
  }[];
  readonly isCounted: boolean;
  readonly at: string;
  readonly chosen: URLSearchParams;
}

function Axis({ title, axis, parts, isCounted, at, chosen }: AxisProps): JSX.Element {
  const words = at === location.pathname ? (chosen.get(axis)?.split(",") ?? []) : [];
  return (
    <>
      <h2>{title}</h2>
      <Mix parts={parts} />
      <p class="parts">
        {parts.map(({ value, word: shown, shape, count }) => {
          const isChosen = words.includes(value);
          const next = isChosen ? words.filter((word) => word !== value) : [...words, value];
          const to = linkOf(at, chosen, axis, next.length === 0 ? null : next.join(","));
          return (
            <a
              key={value}
              href={to}
              class={count === 0 || !(value in shapes) ? "calm" : ""}
              aria-current={isChosen || undefined}
              onClick={follow}
            >
              <State shape={shape}>{shown}</State>
              <b>{isCounted ? countOf(count) : "…"}</b>
            </a>
          );
        })}
      </p>
    </>
  );
}

/**
 * A link to the page `at` with the query parameter `field` set to `value`, or removed if that is null. If `at` is the
 * current page, its other parameters (`chosen`) are kept, except for the cursor of its pagination.
 */
export function linkOf(at: string, chosen: URLSearchParams, field: string, value: string | null): string {
  const next = new URLSearchParams(at === location.pathname ? chosen : undefined);
  next.delete("cursor");
  if (value === null) next.delete(field);
  else next.set(field, value);
  const query = next.toString();
  return `${at}${query === "" ? "" : `?${query}`}`;
}
