/**
 * Models of reading a database page by page while it is written to. It has the pages x and y; the log names the page
 * that each commit changed, and the content of a page is the position of its last change.
 */
import type { Model, Step } from "./explore.ts";

const commitsMax = 4;
const pages = ["x", "y"] as const;

function contentAt(log: string, page: string, position = log.length): number {
  return log.slice(0, position).lastIndexOf(page) + 1;
}

function commits<State extends { readonly log: string }>(s: State): Step<State>[] {
  return s.log.length < commitsMax ? pages.map((page) => [`${page} changes`, { ...s, log: s.log + page }]) : [];
}

/** `at`: how far the log is replayed. `end`: where the scan ended. -1: not yet. */
type Seed = { readonly log: string } & Readonly<Record<"x" | "y" | "at" | "end", number>>;

/** `isKept`: a seed is whole only where its scan ended. */
export function seedModel(isKept: boolean): Model<Seed> {
  return {
    initial: { log: "", x: -1, y: -1, at: -1, end: -1 },
    *steps(s) {
      const { log, at } = s;
      yield* commits(s);
      if (s.x < 0) yield ["x is copied", { ...s, x: contentAt(log, "x"), at: log.length }];
      else if (s.y < 0) yield ["y is copied", { ...s, y: contentAt(log, "y"), end: log.length }];
      else if (at < log.length) yield ["a commit is replayed", { ...s, at: at + 1, [log.charAt(at)]: at + 1 }];
    },
    violation(s) {
      const isWhole = s.end >= 0 && (!isKept || s.at >= s.end);
      return isWhole && pages.some((page) => s[page] !== contentAt(s.log, page, s.at)) ? "a seed mixes moments" : null;
    },
  };
}

interface Check {
  readonly log: string;
  readonly copyAt: number;
  readonly compared: number;
  /** The position at which the primary read the next page. */
  readonly readAt: number | null;
  readonly differs: boolean;
}

/** `isKept`: `peer check` compares each page when the copy is at the position at which that was read. */
export function checkModel(isKept: boolean): Model<Check> {
  return {
    initial: { log: "", copyAt: 0, compared: 0, readAt: null, differs: false },
    *steps(s) {
      const { log, copyAt, readAt } = s;
      const page = pages[s.compared];
      if (page === undefined) return;
      yield* commits(s);
      if (copyAt < ((isKept ? readAt : null) ?? log.length)) yield ["a commit is copied", { ...s, copyAt: copyAt + 1 }];
      if (readAt === null) yield [`${page} is read`, { ...s, readAt: log.length }];
      else if (copyAt >= readAt) {
        const differs = contentAt(log, page, readAt) !== contentAt(log, page, copyAt);
        yield [`${page} is compared`, { ...s, compared: s.compared + 1, readAt: null, differs }];
      }
    },
    violation: ({ differs }) => (differs ? "a sound copy is said to differ" : null),
  };
}
