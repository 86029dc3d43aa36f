/**
 * The messages that travel between the bolts of the picture. Most take a millisecond, so each is drawn for a while
 * from the moment at which it was sent. They have a layer of their own, which is all that a frame has to draw.
 */
import type { JSX } from "preact";
import { countUntil, textAt } from "../history.ts";
import type { Ring } from "./ring.tsx";
import type { Selection } from "./selection.tsx";

/** How long a message is in sight, on the reader's clock. */
const flightUs = 600_000;
const shownMax = 600;
/** Messages that follow each other closely are drawn as one, so that a link has about so many of a kind. */
const burstsMax = 4;
/** The share of its way at which a lost message stops. */
const lostAt = 0.35;

/** Outlines, drawn from their centers. */
const shapes = {
  plain: "m-3 0a3 3 0 1 0 6 0a3 3 0 1 0 -6 0",
  rows: "m0 -7l7 7l-7 7l-7 -7z",
  lost: "m-4 -4l8 8m0 -8l-8 8",
};

export function Messages(props: Pick<Selection, "history" | "clock"> & { readonly ring: Ring }): JSX.Element {
  const { history, clock, ring } = props;
  const atUs = clock.atUs.value;
  const spanUs = flightUs * clock.speed.value;
  const end = countUntil(history.messages, atUs, (message) => message.atUs);
  const paths = { plain: "", rows: "", lost: "" };
  const drawn = new Set<string>();
  for (const message of history.messages.slice(Math.max(0, end - shownMax), end)) {
    const share = (atUs - message.atUs) / Math.max(spanUs, (message.arrival?.[0] ?? 0) - message.atUs);
    // A server that is no member gets all multicast, and ignores it.
    const isIgnored =
      message.lost !== null && textAt(history, history.states[message.to]?.digests, message.atUs) === "";
    if (share >= 1 || isIgnored) continue;
    const hasRows = message.topics.some((topic) => history.topics[topic]?.kind === "row");
    const shape = message.arrival === null && share > lostAt ? "lost" : hasRows ? "rows" : "plain";
    const burst = `${message.from} ${message.to} ${shape} ${Math.floor((burstsMax * message.atUs) / spanUs)}`;
    if (drawn.has(burst)) continue;
    drawn.add(burst);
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
