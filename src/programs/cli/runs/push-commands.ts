/**
 * `envoys push` (also `force-push`) and `spanner bolt push` make agents check in and apply their policy now. The output
 * says for each envoy whether its agent got the order, gets it at its next check-in, or has been silent for too long.
 */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { timeoutMsMax } from "../../../core/kernel/transfer.ts";
import { pushLimits } from "../../../core/protocol/push.ts";
import {
  attachMutation,
  dryRunFields,
  dryRunLine,
  dryRunNote,
  showReport,
  withExample,
  type DryRunFields,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { envoyNames, nameForOrder } from "../envoys/envoy-names.ts";
import { notePaused } from "../pauses/pause-commands.ts";
import { silentAdvice } from "../../../core/protocol/bolt-advice.ts";

export interface Outputs {
  readonly "envoys push": PushedJson;
  readonly "force-push": PushedJson;
  readonly "spanner bolt push": PushedJson;
}

type PushedJson = Pushed["report"] & Pick<Pushed, "missing"> & DryRunFields & { readonly notAsked?: NotAsked };

/** The first machines that match the pattern and have lost their bolt. Left out without any. */
interface NotAsked {
  readonly hostnames: readonly string[];
  readonly more: boolean;
}

type Pushed = Answer<"envoys-push">;
type Envoy = Pushed["report"]["envoys"][number];

const about =
  "Envoys check in and apply their policy now, whichever bolt serves them; the others do so at their next check-in.";

const resultsHelp = `
Results:
  delivered    the agent has got the push
  queued       it gets the push at its next check-in
  unreachable  it is offline, and runs when it is back; or its bolt did not answer (exit code 3), so push again`;

/** Adds the same command twice: as `envoys push` and as `force-push`. */
export function addEnvoysPush(root: Command, envoys: Command, host: CliHost): void {
  addTo(envoys.command("push"), "vigocli envoys push", host);
  addTo(root.command("force-push"), "vigocli force-push", host);
}

function addTo(command: Command, words: string, host: CliHost): void {
  command
    .description(about)
    .argument("[envoy...]", `each by ${envoyNames}`)
    .option("--pattern <pattern>", "all whose hostname matches, instead of single ones")
    .addHelpText("after", resultsHelp);
  withExample(command, `${words} web-1.east.example.com`, `${words} --pattern '*.east.example.com' --dry-run`);
  attachMutation<{ readonly pattern?: string }>(command, host, async (session, { pattern, dryRun }, names) => {
    if (names.length === 0 && pattern === undefined) {
      const next = `${words} --help`;
      throw new Refused({ code: "BAD_USAGE", message: "No envoy is named and no pattern is given.", next });
    }
    if (pattern !== undefined) waitForAll(session, dryRun);
    const envoys: string[] = [];
    // Short names are expanded, except when there are more than the server takes: it refuses the request then anyway.
    for (const name of names) envoys.push(names.length > pushLimits.names ? name : await nameForOrder(session, name));
    const input = { names: envoys, pattern: pattern ?? null, dryRun };
    const pushed = await session.ask("envoys-push", input);
    await show(session, pushed, pattern === undefined ? null : await findNotAsked(session, pattern, pushed));
  });
}

/** A push to a large fleet may wait for page after page of silent agents. */
function waitForAll(session: Session, dryRun: boolean): void {
  if (!dryRun) session.waitUpTo(timeoutMsMax);
}

/** Each bolt matches a pattern against its own envoys, so no report has the unserved. A failure here fails no push. */
async function findNotAsked(session: Session, hostname: string, { report }: Pushed): Promise<NotAsked | null> {
  const listed = await session
    .ask("envoys", { hostname, unserved: "true", source: "local", limit: 10 })
    .catch(refusalIn);
  if ("code" in listed) return null;
  const asked = new Set(report.envoys.map(({ envoy }) => envoy));
  const left = listed.envoys.filter(({ envoy, unserved }) => unserved !== undefined && !asked.has(envoy));
  return left.length === 0 ? null : { hostnames: left.map((one) => one.hostname), more: listed.next !== null };
}

export function addBoltPush(group: Command, host: CliHost): void {
  const command = group
    .command("push")
    .description("The envoys of one bolt check in and apply their policy now.")
    .argument("<bolt>")
    .addHelpText("after", resultsHelp);
  withExample(command, "vigocli spanner bolt push west-1");
  attachMutation(command, host, async (session, { dryRun }, [bolt = ""]) => {
    waitForAll(session, dryRun);
    await show(session, await session.ask("bolt-push", { bolt, dryRun }), null);
  });
}

const texts: Readonly<Record<Envoy["result"], string>> = {
  delivered: "delivered",
  queued: "queued until its check-in",
  unreachable: "unreachable",
};
const columns: readonly Column<Envoy>[] = [
  { name: "ENVOY", of: ({ hostname }) => hostname },
  {
    name: "RESULT",
    of: ({ result }) => texts[result],
    tone: ({ result }) => (result === "delivered" ? "good" : "quiet"),
  },
  { name: "KEY", wide: true, of: ({ envoy }) => shortId(envoy) },
];

/** Shows the result for each envoy. Missing bolts and unknown names end the command with an error. */
async function show(session: Session, { report, missing, dryRun }: Pushed, notAsked: NotAsked | null): Promise<void> {
  const { delivered, queued, unreachable } = report.counts;
  const all = delivered + queued + unreachable;
  const would = `apply policy on ${countText(all, "envoy")}`;
  const more = dryRunFields(dryRun, would);
  const counted: readonly HeadingLine[] = [
    ["delivered", countText(delivered, "envoy")],
    ["queued", countText(queued, "envoy")],
    ["unreachable", countText(unreachable, "envoy")],
  ];
  const heading = [...(dryRun ? dryRunLine(more) : counted)];
  if (report.envoys.length < all) heading.push(["not listed", countText(all - report.envoys.length, "envoy")]);
  if (notAsked !== null) heading.push(["not asked", `${notAsked.hostnames.join(", ")}${notAsked.more ? ", ..." : ""}`]);
  showReport<Envoy>(session, {
    rows: report.envoys,
    columns: dryRun ? columns.filter(({ name }) => name !== "RESULT") : columns,
    nameOf: ({ hostname }) => hostname,
    json: () => ({ ...report, missing, ...more, ...(notAsked !== null && { notAsked }) }),
    heading,
  });
  session.note(
    dryRun ? dryRunNote(would) : `Asked ${countText(all, "envoy")} to apply policy; delivered to ${delivered}.`,
  );
  if (notAsked !== null)
    session.note(
      "Some machines were not asked because they have lost their bolt. " +
        "They get the live policy when they next check in. To list them, run vigocli envoys list --unserved",
    );
  await notePaused(session, report.envoys);
  throwIfPartial({ report, missing });
}

function throwIfPartial({ report, missing }: Pick<Pushed, "report" | "missing">): void {
  if (missing.length > 0) {
    const value = missing.map(({ name, why }) => `${name} (${why})`).join(", ");
    const message = `The push may not have reached the envoys of bolts that did not answer: ${value}.`;
    throw new Refused({ code: "ANSWERS_MISSING", message, value, next: silentAdvice(missing.map(({ name }) => name)) });
  }
  if (report.unknown.length === 0) return;
  const value = report.unknown.join(", ");
  const message = "No bolt serves an envoy of this name or key.";
  const pattern = report.unknown.find((name) => name.includes("*"));
  const next =
    pattern === undefined ? "vigocli envoys list" : `to match hostnames with *, use --pattern ${quoted(pattern)}`;
  throw new Refused({ code: "ENVOY_UNKNOWN", message, value, next });
}
