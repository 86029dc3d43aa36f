/**
 * The messages that travel between the bolts of the picture. Most take a millisecond, so each is drawn for a while
 * from the moment at which it was sent. They have a layer of their own, which is all that a frame has to draw.
 */
import type { JSX } from "preact";
import { countUntil } from "../history.ts";
import type { Ring } from "./ring.tsx";
import type { Selection } from "./selection.tsx";

/** How long a message is in sight, on the reader's clock. */
const flightUs = 600_000;
const shownMax = 300;
/** The share of its way at which a lost message stops. */
const lostAt = 0.35;

/** Outlines, drawn from their centers. */
const shapes = {
  plain: "m-3 0a3 3 0 1 0 6 0a3 3 0 1 0 -6 0",
  rows: "m0 -8l8 8l-8 8l-8 -8z",
  lost: "m-4 -4l8 8m0 -8l-8 8",
};

export function Messages(props: Pick<Selection, "history" | "clock"> & { readonly ring: Ring }): JSX.Element {
  const { history, clock, ring } = props;
  const atUs = clock.atUs.value;
  const spanUs = flightUs * clock.speed.value;
  const sentUntil = (us: number): number => countUntil(history.messages, us, (message) => message.atUs);
  const end = sentUntil(atUs);
  const paths = { plain: "", rows: "", lost: "" };
  for (const message of history.messages.slice(Math.max(0, end - shownMax), end)) {
    const share = (atUs - message.atUs) / Math.max(spanUs, (message.arrival?.[0] ?? 0) - message.atUs);
    if (share >= 1) continue;
    const hasRows = message.topics.some((topic) => history.topics[topic]?.kind === "row");
    const shape = message.arrival === null && share > lostAt ? "lost" : hasRows ? "rows" : "plain";
    const { x, y } = ring.between(message.from, message.to, shape === "lost" ? lostAt : share);
    paths[shape] += `M${x.toFixed(1)} ${y.toFixed(1)}${shapes[shape]}`;
  }
  return (
    <svg class="messages" viewBox={ring.viewBox} aria-hidden="true">
      {Object.entries(paths).map(([shape, path]) => (
        <path class={`sent-${shape}`} d={path} />
      ))}
    </svg>
  );
}
