/**
 * Shows the states of envoys. An envoy has a state on each of three axes: status, drift and reachability. `Axes` draws
 * a bar for each axis, with the number of envoys in each state as a link that filters the list of envoys.
 */
import type { JSX } from "preact";
import type { Shape, Counters } from "../../adapters/status/bolt-state.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { Definitions, Mix, State, countOf } from "./parts.tsx";
import { follow, view } from "./view.ts";

/** Envoys by state on each axis: those of a filter, or the totals of bolts. */
export type Counts = Pick<VerbAnswer<"envoy-counts">, "status" | "drift" | "reachability">;

/** Makes `Counts` of the totals that bolts report about their own envoys. */
export function countsOf(counters: Counters): Counts {
  const { envoys, converged, degraded, failed, noData, changed, diverged, offline } = counters;
  return {
    status: { failed, degraded, "no-data": noData, converged },
    drift: { diverged, changed, none: envoys - diverged - changed },
    reachability: { offline, online: envoys - offline },
  };
}

/** The states that are left out, `none` and `online`, need no attention. */
const shapes: Readonly<Record<string, Shape>> = {
  converged: "good",
  degraded: "warn",
  failed: "fail",
  "no-data": "none",
  changed: "moves",
  diverged: "warn",
  offline: "gone",
};

/** One state as a word with its icon. JSON's `no-data` is shown as "no data". */
export function EnvoyState({ of }: { of: string }): JSX.Element {
  const shape = shapes[of];
  const word = of.replace("-", " ");
  return shape === undefined ? <>{word}</> : <State shape={shape}>{word}</State>;
}

/** The values of each axis, the worst first. */
const axes = [
  ["Status", "status", ["failed", "degraded", "no-data", "converged"]],
  ["Drift", "drift", ["diverged", "changed", "none"]],
  ["Reachability", "reachability", ["offline", "online"]],
] as const;

/** `at`: the page of envoys that the parts lead to. */
export function Axes({ counts, at }: { counts: Counts; at: string }): JSX.Element {
  const chosen = view.value;
  return (
    <section class={at === location.pathname ? "axes brief" : "axes"} aria-label="Envoys by state">
      {axes.map(([title, axis, values]) => {
        const known: Readonly<Record<string, number>> = counts[axis];
        const parts = values.map((value) => ({ value, shape: shapes[value] ?? "good", count: known[value] ?? 0 }));
        return <Axis key={axis} title={title} axis={axis} parts={parts} at={at} chosen={chosen} />;
      })}
      <Definitions />
    </section>
  );
}

interface AxisProps {
  readonly title: string;
  readonly axis: keyof Counts;
  readonly parts: readonly { readonly value: string; readonly shape: Shape; readonly count: number }[];
  readonly at: string;
  readonly chosen: URLSearchParams;
}

function Axis({ title, axis, parts, at, chosen }: AxisProps): JSX.Element {
  return (
    <>
      <h2>{title}</h2>
      <Mix parts={parts} />
      <p class="parts">
        {parts.map(({ value, shape, count }) => {
          const isChosen = chosen.get(axis) === value && at === location.pathname;
          const to = linkOf(at, chosen, axis, isChosen ? null : value);
          return (
            <a
              key={value}
              href={to}
              class={count === 0 || !(value in shapes) ? "calm" : ""}
              aria-current={isChosen || undefined}
              onClick={follow}
            >
              <State shape={shape}>{value.replace("-", " ")}</State>
              <b>{countOf(count)}</b>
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
