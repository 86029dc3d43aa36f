/** `spanner status`: the view of this bolt, of all bolts (--all-views), and a comparison of rosters (--verify). */
import type { Command } from "commander";
import { ageText, shortId } from "../../../adapters/wording/amount-text.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { compareText } from "../../../core/kernel/collections.ts";
import type { SightingJson, SightJson, StatusJson } from "../../../adapters/status/status-json.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { attachList, unanswered, withExample } from "../actions.ts";
import { badUsage, type Answer, type Session } from "../session.ts";
import { boltState } from "../../../adapters/status/bolt-state.ts";
import { statusListing } from "../../../adapters/terminal/status-listing.ts";
import type { CliHost } from "../host.ts";

export interface Outputs {
  readonly "spanner status": StatusJson | Answer<"views"> | Answer<"verify">;
}

interface StatusOptions {
  readonly allViews: boolean;
  readonly verify: boolean;
}

export function addStatus(spanner: Command, host: CliHost): void {
  const command = spanner
    .command("status")
    .description("This bolt's view of its spanner: the members, the age of their data, and problems.")
    .option("--all-views", "the view of each bolt; exit 3 when a bolt does not answer", false)
    .option("--verify", "compare the member lists of all reachable bolts; exit 1 when they differ", false);
  withExample(
    command,
    "vigocli spanner status --watch",
    "vigocli spanner status -o json | jq '.bolts[] | {name, ageMs}'",
    "vigocli spanner status --verify && echo all bolts agree",
  );
  attachList<StatusOptions>(command, host, async (session, { allViews, verify }) => {
    if (allViews && verify) {
      const message = "--all-views and --verify cannot be used together.";
      throw badUsage(message, "spanner status", "vigocli spanner status --help");
    }
    if (allViews) return showViews(session);
    if (verify) return showVerified(session);
    session.show(statusListing(await askStatus(session)));
  });
}

/** Fetches the status of the bolt that the session talks to. */
export async function askStatus(session: Session): Promise<StatusJson> {
  return (await session.ask("status", {})).status;
}

/**
 * Prints a matrix: a row for each bolt that was asked, and a column for each bolt that any of them sees. A cell says
 * how long ago the one heard the other. `sight` is a bolt's answer, and null if it gave none.
 */
async function showViews(session: Session): Promise<void> {
  const { views: answered, names, complete } = await session.ask("views", {});
  type View = (typeof answered)[number];
  const seen = new Set<string>(answered.flatMap(({ sight }) => sight?.bolts ?? []).map(({ id }) => id));
  // Rows and columns keep the order of the roster, not that of the answers.
  const ids = [...new Set([...Object.keys(names), ...seen])];
  const subjects = ids.flatMap((id) => (seen.has(id) ? [[id, names[id] ?? shortId(id)] as const] : []));
  const views = answered.toSorted((a, b) => ids.indexOf(a.bolt) - ids.indexOf(b.bolt));
  const columns: readonly Column<View>[] = [
    { name: "VIEWER", of: ({ name }) => name },
    { name: "KEY", wide: true, of: ({ bolt }) => shortId(bolt) },
    { name: "DIGEST", of: ({ sight }) => sight?.digest?.slice(0, 8) ?? "-" },
    ...subjects.map(([id, name]): Column<View> => ({ name, of: (view) => sightingOf(view.sight, id) })),
    {
      name: "ANSWER",
      of: ({ missing }) => missing ?? "yes",
      tone: ({ missing }) => (missing === null ? "good" : "bad"),
    },
  ];
  session.show({
    rows: views,
    columns,
    nameOf: ({ name }) => name,
    json: (rows) => ({ views: rows, names, complete }),
  });
  if (complete) return;
  const missing = views.filter((view) => view.missing !== null).map(({ name }) => name);
  throw unanswered(missing);
}

function sightingOf(sight: SightJson | null, id: string): string {
  const bolt = sight?.bolts.find((one) => one.id === id);
  if (bolt === undefined) return sight === null ? "?" : "never connected";
  if (bolt.marks.includes("this bolt")) return "itself";
  return `${ageText(bolt.ageMs)}${remark(bolt)}`;
}

function remark(bolt: SightingJson): string {
  const { words, shape } = boltState(bolt);
  return shape === "good" ? "" : ` (${words.join(", ")})`;
}

async function showVerified(session: Session): Promise<void> {
  const verified = await session.ask("verify", {});
  const { equal, complete, firstDifference } = verified;
  const digests = verified.digests.toSorted((a, b) => compareText(a.name, b.name) || compareText(a.bolt, b.bolt));
  type Digest = (typeof digests)[number];
  const columns: readonly Column<Digest>[] = [
    { name: "NAME", of: ({ name }) => name },
    { name: "KEY", of: ({ bolt }) => shortId(bolt) },
    { name: "DIGEST", of: ({ digest }) => digest ?? "-" },
    { name: "ANSWER", of: ({ missing }) => missing ?? "yes" },
  ];
  const json = (rows: readonly Digest[]): unknown => ({ equal, complete, digests: rows, firstDifference });
  session.show({ rows: digests, columns, nameOf: ({ name }) => name, json });
  if (!equal) throw differing(firstDifference);
  if (!complete) throw unanswered(digests.filter(({ missing }) => missing !== null).map(({ name }) => name));
  session.note("The member lists of all bolts are equal.");
}

function differing(first: Answer<"verify">["firstDifference"]): Refused {
  const code = "ROSTERS_DIFFER";
  const next = "wait a minute for connected bolts to synchronize, then run vigocli spanner status --verify";
  if (first === null) return new Refused({ code, message: "The member lists of these bolts differ.", next });
  const { row, heldBy, missingAt, says } = first;
  const where = `held by ${heldBy.join(", ")}, missing at ${missingAt.join(", ")}`;
  const message = `The member lists differ. The first differing row (${says}) is ${where}.`;
  return new Refused({ code, message, value: row, next });
}
