/**
 * The script of a sweep's page: a plot for each figure. One setting runs across, one has a line for each of its values,
 * and the reader chooses the values of all others.
 */
import { render, type JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { figureText } from "../../figures/table.ts";
import type { Axis } from "../grid.ts";
import type { Point, SweepResults } from "../results.ts";
import { pointText } from "../wording.ts";
import { drawPlot, type Figure, type Slice } from "./plot.tsx";

function Plots({ results }: { readonly results: SweepResults }): JSX.Element {
  const varied = results.axes.filter(({ values }) => values.length > 1);
  // The choices are kept in the address, so that they outlast a reload.
  const [address, setAddress] = useState(new URLSearchParams(location.hash.slice(1)));
  const choose = (key: string, value: string): void => {
    const next = new URLSearchParams({ ...Object.fromEntries(address), [key]: value });
    history.replaceState(null, "", `#${next.toString()}`);
    setAddress(next);
  };
  const chosenOrder = address.get("axes")?.split(" ") ?? [];
  const order = varied.toSorted((a, b) => chosenOrder.indexOf(a.name) - chosenOrder.indexOf(b.name));
  const fixed = ({ name, values }: Axis): string => values.find((one) => one === address.get(name)) ?? values[0] ?? "";
  const [showsAll, setShowsAll] = useState(false);
  const [across, lines, ...others] = order;
  const slice = useMemo((): Slice => {
    const isShown = ({ set }: Point): boolean => others.every((axis) => set[axis.name] === fixed(axis));
    return { across, lines, points: results.points.filter(isShown) };
  }, [address]);
  /** Gives this setting the place, and its former place to the setting that was there. */
  const move = (name: string, place: number): void => {
    const from = order.findIndex((axis) => axis.name === name);
    choose("axes", order.map((_, at) => order[at === place ? from : at === from ? place : at]?.name).join(" "));
  };
  const names = varied.map(({ name }) => name);
  const usual = place?.getAttribute("data-figures")?.split(" ") ?? [];
  return (
    <>
      <div class="choices">
        {across && lines && (
          <>
            <Choice label="Across" value={across.name} among={names} onChoice={(name) => move(name, 0)} />
            <Choice label="A line for each" value={lines.name} among={names} onChoice={(name) => move(name, 1)} />
          </>
        )}
        {others.map((axis) => (
          <Choice
            key={axis.name}
            label={axis.name}
            value={fixed(axis)}
            among={axis.values}
            onChoice={(value) => choose(axis.name, value)}
          />
        ))}
        <label>
          <input type="checkbox" checked={showsAll} onChange={() => setShowsAll(!showsAll)} /> All figures
        </label>
      </div>
      <p class="quiet">
        ● is the median over the seeds, ○ the worst seed, and ✕ marks a point with failed seeds. Choose a point to get
        the command that replays its worst seed.
      </p>
      <div class="plots">
        {results.figures
          .filter(({ name }) => showsAll || usual.includes(name))
          .map((figure) => (
            <FigurePlot key={figure.name} figure={figure} slice={slice} />
          ))}
      </div>
    </>
  );
}

interface ChoiceProps {
  readonly label: string;
  readonly value: string;
  readonly among: readonly string[];
  readonly onChoice: (value: string) => void;
}

function Choice({ label, value, among, onChoice }: ChoiceProps): JSX.Element {
  return (
    <label>
      {label}{" "}
      <select aria-label={label} value={value} onChange={({ currentTarget }) => onChoice(currentTarget.value)}>
        {among.map((one) => (
          <option key={one} value={one}>
            {one}
          </option>
        ))}
      </select>
    </label>
  );
}

function FigurePlot({ figure, slice }: { readonly figure: Figure; readonly slice: Slice }): JSX.Element {
  const place = useRef<HTMLDivElement>(null);
  const [chosen, setChosen] = useState<Point | null>(null);
  useLayoutEffect(() => place.current?.replaceChildren(drawPlot(figure, slice, setChosen)), [figure, slice]);
  return (
    <section aria-label={figure.name}>
      <h2>{figure.name}</h2>
      <p class="quiet">{figure.about}</p>
      <div ref={place} />
      <div class="chosen" role="status">
        {chosen !== null && slice.points.includes(chosen) && <Chosen figure={figure} point={chosen} />}
      </div>
    </section>
  );
}

function Chosen({ figure: { name, unit }, point }: { readonly figure: Figure; readonly point: Point }): JSX.Element {
  const { failed, seeds, limitations } = point;
  const one = point.figures[name];
  return (
    <>
      {one && (
        <p>
          {pointText(point)}: the median of {one.seeds} seeds is {figureText(one.median, unit)}, and the worst is{" "}
          {figureText(one.worst, unit)}.{one.never > 0 && ` It never ended in ${one.never} of them.`}
          {one.caveat !== undefined && ` Note that ${one.caveat}.`}
          <code>{one.replay}</code>
        </p>
      )}
      {failed && (
        <p>
          <span class="fail">
            {failed.seeds} of {seeds} seeds failed, the first with {failed.violation}
          </span>
          <code>{failed.replay}</code>
        </p>
      )}
      {limitations.map(({ id, headline, seeds: relying }) => (
        <p key={id}>
          {relying} of {seeds} seeds relied on a known limitation: {headline}
        </p>
      ))}
    </>
  );
}

const results = JSON.parse(document.querySelector("#results")?.textContent ?? "") as SweepResults;
const place = document.querySelector("#plots");
if (place !== null) render(<Plots results={results} />, place);
