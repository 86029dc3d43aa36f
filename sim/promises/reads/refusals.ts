/**
 * Checks the input of lists (P5): a cursor is valid at any bolt for its own order alone, and an offset stands alone.
 */
import type { Evidence } from "./fleet-truth.ts";
import { judgesInCalm, type Reading } from "./readings.ts";

/** The order that a cursor belongs to; null for a request that has no cursors. */
function orderOf({ request }: Reading): string | null {
  if (request.type === "envoys") return `${request.sort} ${request.descending}`;
  if (request.type === "run-failing") return "hostname false";
  if (request.type === "journal-list") return `journal ${request.isForward}`;
  return request.type === "runs" ? "runs" : null;
}

export function judgeRefusals({ scene }: Evidence, readings: readonly Reading[]): void {
  const orders = new Map<string, string | null>();
  for (const reading of readings) {
    const { server, request, answer, members } = reading;
    const fail = (text: string): void => scene.fail("P5", server, `a question for ${request.type} ${text}`);
    const code = answer.type === "refused" ? answer.refusal.code : null;
    const cursor = "cursor" in request ? request.cursor : null;
    const isOwnCursor = cursor === null || orders.get(cursor) === orderOf(reading);
    const isBadCursor = !isOwnCursor && (orders.has(cursor) || /[^0-9a-z.]/u.test(cursor));
    const isBadOffset =
      request.type === "envoys" &&
      request.offset !== null &&
      (cursor !== null || request.readPreference.source === "fanout");
    const isBadVector = "at" in request && request.at !== null && /[^0-9a-f:.,]/u.test(request.at);
    if (code === null && (isBadCursor || isBadOffset || isBadVector)) fail("is answered in spite of wrong input");
    if ((code === "CURSOR_INVALID" && isOwnCursor) || (code === "OFFSET_INVALID" && !isBadOffset))
      fail(`gets ${code} for right input`);
    if (code === "ANSWERS_MISSING" && judgesInCalm(scene, "P5 no question is refused for missing answers", reading))
      fail("lacks answers while all is well");
    if (code === "NOT_A_MEMBER" && members.length > 0) fail("is refused by a member");
    if (cursor !== null && "next" in answer && answer.next === cursor) fail("gets its own cursor back");
    if ("next" in answer && typeof answer.next === "string") orders.set(answer.next, orderOf(reading));
    if (answer.type === "journal-entries") orders.set(answer.follow, "journal true");
  }
}
