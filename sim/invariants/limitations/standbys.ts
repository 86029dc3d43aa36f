/** The known limitations of standbys. */
import type { Limitation } from "./limitation.ts";

export const standbys = {
  "copy-put-back": {
    title: "a standby's copy was put back",
    explanation:
      "If you restore the standby's copy from a snapshot, acknowledged writes are missing from the copy until it " +
      "has caught up.",
    shownBy: [],
    whyNotShown: "The standby cannot know. A primary that runs sends the writes again as soon as it is linked.",
    oracles: ["I15"],
    pages: ["docs/operating/standby.md"],
  },
  "removed-primary-waits": {
    title: "a removed primary waits for its standby",
    explanation:
      "A removed primary that starts with `sync: one` waits for its standby until you stop it. A running primary " +
      "that is removed while it has `sync: one` cannot store its removal, because its standby no longer answers it. " +
      "It refuses writes, and `doctor` fails, until you stop it or reload it with `sync: none`.",
    shownBy: [],
    whyNotShown: "The server is out of the spanner, and no member answers it.",
    oracles: ["I12"],
    pages: ["docs/operating/standby.md"],
  },
} as const satisfies Record<string, Limitation>;
