/** A reading is a question with its answer. A walk is the pages of a list, each after the one before. */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Span } from "../../world/calm.ts";
import type { Assertion } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";

export type RequestOf<Type extends AdminRequest["type"]> = Extract<AdminRequest, { type: Type }>;
export type AnswerOf<Type extends AdminAnswer["type"]> = Extract<AdminAnswer, { type: Type }>;

export interface Reading<Request = AdminRequest, Answer = AdminAnswer> extends Span {
  readonly server: SimProcess;
  readonly request: Request;
  readonly answer: Answer;
  /** The bolts that the server's status had both before the question and after the answer; none if it is no member. */
  readonly members: readonly BoltId[];
  /** Those of them that its status called vacant, before or after. P10 judges whether that is true. */
  readonly vacant: readonly BoltId[];
  /** The servers that were down all that time. */
  readonly silent: readonly BoltId[];
  /** Since when the servers that were down at the question have surely been so. */
  readonly downSinceUs: ReadonlyMap<BoltId, number>;
  /** Whether all those bolts ran, said that they are members, and had answered for the page before. */
  readonly areAllThere: boolean;
  /** The policy that the server served all that time; null for none. Undefined if it changed. */
  readonly policy?: Policy | null | undefined;
  /** Whether it showed a rollout before the question or after the answer. */
  readonly mayWait?: boolean;
}

export type ReadingOf<Request extends AdminRequest["type"], Answer extends AdminAnswer["type"]> = Reading<
  RequestOf<Request>,
  AnswerOf<Answer>
>;

export type Walk<Page> = readonly [Page, ...Page[]];

/** Whether an assertion is due that needs all bolts, and calm. */
export function judgesInCalm(scene: Scene, assertion: Assertion, reading: Reading<unknown, unknown>): boolean {
  return scene.judges(assertion, reading.areAllThere && scene.world.calm.holds(reading, "members"));
}

export function readingsOf<Request extends AdminRequest["type"], Answer extends AdminAnswer["type"]>(
  readings: readonly Reading[],
  request: Request,
  answer: Answer,
): ReadingOf<Request, Answer>[] {
  return readings.filter(
    (one): one is ReadingOf<Request, Answer> => one.request.type === request && one.answer.type === answer,
  );
}

/** Joins pages into walks. A page whose cursor continues no known walk is left out. */
export function walksOf<Page extends Reading<{ readonly cursor: string | null }, unknown>>(
  pages: readonly Page[],
  cursorAfter: (page: Page) => string | null,
): Walk<Page>[] {
  const walks: [Page, ...Page[]][] = [];
  const open = new Map<string, [Page, ...Page[]]>();
  const nameOf = ({ request }: Page, cursor: string | null): string =>
    JSON.stringify({ ...request, offset: null, cursor });
  for (const page of pages) {
    const name = nameOf(page, page.request.cursor);
    let walk = open.get(name);
    open.delete(name);
    if (page.request.cursor === null) walks.push((walk = [page]));
    else walk?.push(page);
    const next = cursorAfter(page);
    if (walk !== undefined && next !== null) open.set(nameOf(page, next), walk);
  }
  return walks;
}

export function lastOf<Page>(walk: Walk<Page>): Page {
  return walk.at(-1) ?? walk[0];
}

export function spanOf(walk: Walk<Span>): Span {
  return { fromUs: walk[0].fromUs, toUs: lastOf(walk).toUs };
}
