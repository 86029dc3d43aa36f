/** The known limitations of membership and the roster. */
import type { Limitation } from "./limitation.ts";

export const members = {
  "sides-removed-each-other": {
    title: "the sides of a split have removed each other",
    explanation:
      "If, during a network split, each side removes all bolts of the other side, the two sides never try to " +
      "reconnect and stay separate. Stop the servers of one side, and join them again with new keys.",
    shownBy: [],
    whyNotShown: "Each side takes the other for removed, as was ordered.",
    oracles: ["I2", "I12", "I13", "P2"],
  },
  "remover-unknown": {
    title: "a removed bolt runs on, and does not believe its remover",
    explanation:
      "A bolt ignores its own removal if it considers the signer to be removed, or if its own roster contradicts " +
      "the rows that justify the removal. It also ignores a removal by a successor or recovery key that it does not " +
      "know, unless somebody sends it those rows. Nobody does if it knows no running member, or if it lacks more " +
      "than 64 rows or 32 KiB of them. The bolt then shows its links as down and continues to serve machines. Stop " +
      "it, or go to another bolt and remove the signer too, with the same `--cut`.",
    shownBy: ["peer NAME", "isolation"],
    oracles: [],
    unjudged: "the final state of that bolt and its machines, and the final lists of machines and versions",
    pages: ["docs/start/spanner.md"],
  },
  "cut-unknown": {
    title: "a bolt does not notice that a cut has undone its admission",
    explanation:
      "If you remove a bolt with a cut, the servers that it admitted after the cut are no longer members. Such a " +
      "server notices that only if it has the row of the roster at which you made the cut. It may lack that row if " +
      "the removed bolt had been restored from a backup. Members send the row only if it is an admission, a leave, " +
      "a removal or a new recovery key, and that helps only if the server has the row before it. No member lists " +
      "the server any more. Give it a new key, and have it join again.",
    shownBy: ["peer NAME"],
    oracles: [],
    unjudged: "the final state of that bolt and its machines, and the final lists of machines and versions",
  },
  "undone-order-not-listed": {
    title: "an order that a cut has undone is not passed on",
    explanation:
      "If a cut undoes an order that decides nothing any more, such as a pin, only the servers that already knew " +
      "the order list it as `undone`.",
    shownBy: [],
    whyNotShown: "A server without the row cannot know of it, and the order has no effect.",
    oracles: ["I2"],
  },
  "heartbeat-delayed": {
    title: "a delayed heartbeat looks newer than it is",
    explanation:
      "The age shown for a heartbeat does not include time that the heartbeat spent in transit, or waiting for a " +
      "suspended server. The next heartbeat that arrives in time corrects it.",
    shownBy: [],
    whyNotShown: "No server can know how long a message was under way.",
    oracles: ["I11"],
  },
  "slow-clock": {
    title: "a server's clock runs slow",
    explanation: "The server understates ages by the same proportion. Correct its clock.",
    shownBy: ["clock", "clock of NAME"],
    oracles: ["I11"],
  },
  "own-heartbeats-mistaken": {
    title: "a bolt with a wrong clock takes its earlier heartbeats for a clone's",
    explanation:
      "If a bolt's clock was set back or stood still before a restart, the bolt may mistake its own earlier " +
      "heartbeats for those of a clone. Only that bolt shows `duplicate key`, for 20 heartbeat intervals or a " +
      "minute, whichever is longer.",
    shownBy: ["bolt NAME"],
    oracles: ["P10"],
    pages: ["docs/incidents/stolen.md"],
  },
} as const satisfies Record<string, Limitation>;
