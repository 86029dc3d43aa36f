/** The diagram of a run with its controls: zooming, panning, and choosing a moment or an event. */
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { countUntil, labelWidth, secondsText, stepRows, type History, type HistoryEvent } from "../history.ts";
import { Layout, gutter, paint, placedSteps, type View } from "./painter.tsx";
import { useRunState, type Selection } from "./selection.tsx";

const spanMinUs = 1_000;
/** How near the pointer has to be to an event. A drag shorter than this counts as a click. */
const reachPixels = 5;

export function Diagram(selection: Selection): JSX.Element {
  const { history, clock, moments, atUs, chain } = selection;
  const wholeUs = Math.max(spanMinUs, history.untilUs - history.fromUs);
  // At first the view leaves out the end of the run, in which nothing changes any more.
  const firstView = useMemo((): View => {
    const activeUs = Math.max(moments.at(-1) ?? 0, atUs) - history.fromUs;
    return { fromUs: history.fromUs, spanUs: Math.min(wholeUs, 1.1 * activeUs + 1e6) };
  }, [history]);
  const [view, setView] = useRunState(history, () => firstView);
  const [width, setWidth] = useState(1_000);
  const canvas = useRef<HTMLCanvasElement>(null);
  const dragged = useRef(0);
  const layout = useMemo(() => new Layout(history, view, width), [history, view, width]);
  const show = (fromUs: number, spanUs = view.spanUs): void =>
    setView({ fromUs: Math.max(history.fromUs, Math.min(fromUs, history.untilUs - spanUs)), spanUs });
  // Multiplies the visible time by `factor`, and puts the moment `aroundUs` at the fraction `share` of the width.
  const zoom = (factor: number, aroundUs = atUs, share = 0.5): void => {
    const spanUs = Math.min(wholeUs, Math.max(spanMinUs, view.spanUs * factor));
    show(aroundUs - spanUs * share, spanUs);
  };
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setWidth(Math.max(2 * gutter, canvas.current?.clientWidth ?? 0)));
    if (canvas.current !== null) observer.observe(canvas.current);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    const repaint = (): void => void (canvas.current && paint(canvas.current, history, layout, chain));
    repaint();
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.addEventListener("change", repaint);
    return () => scheme.removeEventListener("change", repaint);
  }, [layout, chain]);
  const isInSight = atUs >= view.fromUs && atUs <= view.fromUs + view.spanUs;
  // When the chosen moment is out of sight, the first view widens to the whole run, and any other centers on it.
  useLayoutEffect(() => (isInSight ? undefined : zoom(view === firstView ? Infinity : 1)), [atUs]);
  const onWheel = (e: WheelEvent): void => {
    if (!e.ctrlKey && !e.metaKey) return;
    e.preventDefault();
    const aroundUs = layout.momentAt(e.offsetX);
    zoom(2 ** (e.deltaY / 150), aroundUs, (aroundUs - view.fromUs) / view.spanUs);
  };
  const onMove = (e: PointerEvent): void => {
    // The tooltip is the text of the step or event under the pointer. An event is [atUs, id, parent, bolt, text, did].
    const text = stepAt(history, layout, e)?.text ?? history.texts[eventAt(history, layout, e)?.[4] ?? -1];
    canvas.current?.setAttribute("title", text ?? "");
    if (e.buttons !== 1) return;
    dragged.current += Math.abs(e.movementX);
    show(layout.momentAt(gutter - e.movementX));
  };
  const label = `Faults, steps and messages from ${secondsText(view.fromUs)} to ${secondsText(view.fromUs + view.spanUs)}`;
  const height = `${layout.height}px`;
  return (
    <>
      <div class="lanes" tabIndex={0}>
        <canvas
          ref={canvas}
          role="img"
          aria-label={label}
          style={{ height }}
          onWheel={onWheel}
          onPointerDown={() => (dragged.current = 0)}
          onPointerMove={onMove}
          onClick={(e) => dragged.current < reachPixels && pick(selection, layout, e)}
        />
        {isInSight && <Cursor clock={clock} layout={layout} />}
      </div>
      <Controls {...selection} zoom={zoom} />
    </>
  );
}

function Cursor({ clock, layout }: Pick<Selection, "clock"> & { readonly layout: Layout }): JSX.Element {
  const transform = `translateX(${layout.x(clock.atUs.value) - 1}px)`;
  return <div class="cursor" style={{ transform, height: `${layout.height}px` }} />;
}

function Controls(props: Selection & { readonly zoom: (factor: number) => void }): JSX.Element {
  const { history, clock, zoom } = props;
  const violations = [...new Map(history.violations.map((one) => [one.atUs, one.text]))].slice(0, 3);
  return (
    <div class="controls">
      <button onClick={() => zoom(1 / 4)}>Zoom in</button>
      <button onClick={() => zoom(4)}>Zoom out</button>
      <button onClick={() => zoom(Infinity)}>Whole run</button>
      {violations.map(([us, text]) => (
        <button title={text} onClick={() => clock.seek(us)}>
          Violation at {secondsText(us)}
        </button>
      ))}
    </div>
  );
}

/** Handles a click: chooses the bolt of that lane, and the fault, step or event under the pointer, or else the moment. */
function pick({ history, choose, setBolt, clock }: Selection, layout: Layout, pointer: MouseEvent): void {
  const bolt = layout.boltAt(pointer.offsetY);
  if (history.bolts[bolt] !== undefined) setBolt(bolt);
  const marked = history.faults[layout.faultAt(pointer.offsetY)] ?? stepAt(history, layout, pointer);
  const event = marked?.event ?? eventAt(history, layout, pointer)?.[1];
  if (event !== undefined) choose(event);
  else if (pointer.offsetX >= gutter) clock.seek(layout.momentAt(pointer.offsetX));
}

/** The step whose label is under the pointer, or whose mark on the lane of the scenario. */
function stepAt(
  history: History,
  layout: Layout,
  { offsetX, offsetY }: MouseEvent,
): History["steps"][number] | undefined {
  const pointed = Math.floor((offsetY - layout.stepsTop) / stepRows.height);
  const under = placedSteps(history, layout).find(({ step, x, row }) =>
    layout.boltAt(offsetY) === -1
      ? Math.abs(offsetX - x) <= reachPixels
      : row === pointed && offsetX >= x - reachPixels && offsetX < x + labelWidth(step) - reachPixels,
  );
  return under?.step;
}

/** The nearest event of the lane under the pointer. */
function eventAt({ events }: History, layout: Layout, { offsetX, offsetY }: MouseEvent): HistoryEvent | undefined {
  if (offsetX < gutter - reachPixels) return undefined;
  const [first, end] = [-reachPixels, reachPixels].map((by) =>
    countUntil(events, layout.momentAt(offsetX + by), ([us]) => us),
  );
  const distance = ([us]: HistoryEvent): number => Math.abs(layout.x(us) - offsetX);
  const near = events.slice(first, end).filter((event) => event[3] === layout.boltAt(offsetY));
  return near.sort((a, b) => distance(a) - distance(b))[0];
}
