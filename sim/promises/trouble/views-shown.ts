/** Checks the answers that one bolt gathers from all (P10): their views and member lists, and evidence. */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import type { Look } from "./look.ts";

type Answer<Type> = Extract<AdminAnswer, { type: Type }>;

/** What one bolt is said to have answered. `says` compares that with a status, and names what differs. */
interface Part {
  readonly bolt: BoltId;
  readonly name: string;
  readonly missing: string | null;
  readonly says: ((status: StatusReport) => string | null) | null;
}

/** `tookUs` is the time since the question. */
export function judgeAnswer(look: Look, request: AdminRequest, answer: AdminAnswer, tookUs: number): void {
  if (answer.type === "all-views") judgeParts(look, answer.views.map(viewPart), answer.complete, tookUs);
  else if (answer.type === "verify") {
    const parts = answer.digests.map(({ digest, ...part }): Part => {
      return {
        ...part,
        says: digest === null && part.missing !== null ? null : (status) => differing("digest", digest, status.digest),
      };
    });
    judgeParts(look, parts, answer.complete, tookUs);
    judgeVerdict(look, answer);
  } else if (answer.type === "bolt" && request.type === "bolt-show") {
    const shown = answer.status.bolts.find(({ id }) => id === answer.bolt);
    const prefix = request.bolt.toLowerCase();
    const isExact = answer.status.bolts.some(({ name, marks }) => name === prefix && !marks.includes("orphaned"));
    const isNamed = isExact ? shown?.name === prefix : shown?.name.startsWith(prefix) === true;
    const isAsked = answer.bolt.startsWith(prefix) || shown === undefined || isNamed;
    look.expect(isAsked, () => `shows ${shown?.name} when asked for ${request.bolt}`);
  } else if (answer.type === "evidence" && request.type === "evidence") {
    const { evidence } = answer;
    look.expect(evidence.length <= request.limit, () => `gives ${evidence.length} pieces of evidence`);
    const isOfKey = request.bolt?.length === look.server.id.length;
    look.expect(
      !isOfKey || evidence.every(({ about }) => about === request.bolt),
      () => "gives evidence of other bolts",
    );
    look.expect(
      !evidence.some(({ about, text }) => text.startsWith("duplicate") && !look.environment.mayHaveTwoHistories(about)),
      () => "has evidence of a clone, and none ran",
    );
  }
}

function viewPart({ view, ...part }: Answer<"all-views">["views"][number]): Part {
  if (view === null) return { ...part, says: null };
  const marksIn = ({ bolts }: Pick<typeof view, "bolts">): string => bolts.map(({ id, linkUp }) => id + linkUp).join();
  const says = (status: StatusReport): string | null =>
    differing("phase", view.phase, status.phase) ??
    differing("digest", view.digest, status.digest) ??
    differing("rows", view.rows, status.rows) ??
    differing("isolated", view.isolated, status.isolated) ??
    differing("policy", view.policy?.tree, status.policy?.tree) ??
    differing("links", marksIn(view), marksIn(status));
  return { ...part, says };
}

function differing(field: string, shown: unknown, real: unknown): string | null {
  return shown === real ? null : `${field} ${String(shown)}, and it has ${String(real)}`;
}

function judgeParts(look: Look, parts: readonly Part[], isComplete: boolean, tookUs: number): void {
  const { server, status, environment } = look;
  look.expect(isComplete === parts.every(({ missing }) => missing === null), () => `says complete: ${isComplete}`);
  look.expect(new Set(parts.map(({ bolt }) => bolt)).size === parts.length, () => "has the answer of one bolt twice");
  const isAtRest = environment.judgesAtRest("P10 the views of other bolts are true", tookUs);
  for (const { bolt, name, missing, says } of parts) {
    look.expect((missing === null) === (says !== null), () => `has an answer of ${name} that it calls ${missing}`);
    const isOff = environment.withKey(bolt).every((one) => !one.isUp() && environment.unchangedUs(one) > tookUs);
    if (isOff) look.expect(missing !== null, () => `has an answer of ${name}, which is off`);
    const real = !isAtRest ? undefined : bolt === server.id ? status : environment.fellowOf(server, bolt)?.status;
    const wrong = real === undefined ? null : says === null ? `nothing (${missing})` : says(real);
    look.expect(wrong === null, () => `has from ${name}: ${wrong}`);
  }
  if (!isAtRest || status.phase !== "member") return;
  const left = status.bolts.find(
    (one) =>
      !one.marks.includes("orphaned") && !(one.isVacant && !one.linkUp) && !parts.some(({ bolt }) => bolt === one.id),
  );
  look.expect(left === undefined, () => `leaves ${left?.name} out of an answer of all bolts`);
}

function judgeVerdict(look: Look, { equal, digests, firstDifference }: Answer<"verify">): void {
  const known = new Set(digests.flatMap(({ digest }) => digest ?? []));
  look.expect(equal === known.size <= 1, () => `says equal: ${equal} of ${known.size} different member lists`);
  if (firstDifference === null) return;
  const { heldBy, missingAt } = firstDifference;
  const isSplit = heldBy.length > 0 && missingAt.length > 0;
  look.expect(isSplit, () => `names a row that [${heldBy.join()}] hold and [${missingAt.join()}] lack`);
  const author = /by (\S+) \(seq/u.exec(firstDifference.says)?.[1] ?? "";
  const authors = digests.flatMap(({ name, bolt }) => (name === author ? bolt : []));
  if (
    authors.length === 1 &&
    !look.environment.mayHaveTwoHistories(...authors) &&
    !firstDifference.says.startsWith("remove")
  )
    look.expect(!missingAt.includes(author), () => `says that ${author} lacks its own row: ${firstDifference.says}`);
}
