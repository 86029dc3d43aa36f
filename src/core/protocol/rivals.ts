/** The report of versions that were published side by side, and its words for checks, refusals and pages. */
import type { RowId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";

export interface NamedVersion<Row = RowId> {
  readonly version: number;
  readonly row: Row | null;
  /** The name of the bolt that published it. */
  readonly bolt: string;
  readonly comment?: string;
  /** What its side has changed since the last version that both knew; left out unless this bolt has compared them. */
  readonly changed?: readonly string[];
}

export interface RivalsReport<Row = RowId> {
  readonly live: NamedVersion<Row>;
  readonly newest: NamedVersion<Row>;
  readonly count: number;
  /** Set while nobody has decided against one of the rivals, so that a publish is refused. */
  readonly isUndecided?: true;
  /** The names of the bolts whose machines keep a rival; left out without any. */
  readonly keptAt?: readonly string[];
}

type Report = RivalsReport<string>;

export function rivalsText({ live, newest, count, keptAt }: Report): string {
  const others = count === 1 ? "" : ` and ${count - 1} other${count === 2 ? "" : "s"}`;
  const lost = `${versionText(newest)}${others}`;
  return [
    `${versionText(live)} is live, but was published without knowledge of ${lost}, whose changes it may lack`,
    ...[live, newest].flatMap(({ bolt, changed }) =>
      changed === undefined ? [] : `The side of ${bolt} has changed ${changed.join(", ") || "nothing"}`,
    ),
    ...(keptAt === undefined ? [] : [`Machines at ${keptAt.join(", ")} keep their version`]),
  ].join(". ");
}

function versionText({ version, bolt, comment = "" }: Report["live"]): string {
  return `version ${version} of ${bolt}${comment === "" ? "" : ` ("${comment}")`}`;
}

export function rivalsAdvice({ newest, isUndecided }: Report): string {
  const look = `review the other version with \`vigocli config history\` and \`vigocli config diff ${newest.row?.slice(0, 12) ?? ""}\``;
  return (
    `${look}. Run \`vigocli config pull\` and add any missing changes. ` +
    `Then, even if none were missing, run vigocli config publish${isUndecided ? " --despite POLICY_CONFLICT" : ""}`
  );
}

/** Refuses a publish that does not say that it merges both sides. */
export function policyConflict(rivals: Report): Refusal {
  const message = `A publish would replace both sides of a conflict on all machines: ${rivalsText(rivals)}.`;
  return { code: "POLICY_CONFLICT", message, next: rivalsAdvice(rivals) };
}

/** Ends a command whose version has a rival. */
export function versionHasRival(rivals: Report): Refusal {
  const message = `The version is published, but may not reach all machines: ${rivalsText(rivals)}.`;
  return { code: "VERSION_HAS_RIVAL", message, next: rivalsAdvice(rivals) };
}
