/** `config freeze`, `unfreeze` and `freezes`, and `envoys hold`, `release` and `holds`. */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import type { PauseJson } from "../../../adapters/status/pause-json.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { endColumn } from "../../../adapters/terminal/moments.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import {
  lackText,
  machinesText,
  matchesText,
  ownHoldText,
  pauseText,
  pauseWord,
} from "../../../adapters/wording/pause-text.ts";
import { attachList, attachMutation, showOutcome, withExample, type DryRunFields } from "../actions.ts";
import { envoyNames, nameForOrder } from "../envoys/envoy-names.ts";
import { cutList } from "../pages.ts";
import type { CliHost } from "../host.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import { unheardText } from "../../../adapters/wording/unconfirmed-text.ts";

type Ordered = Answer<"config-freeze">;

export interface Outputs {
  readonly "config freeze": Ordered & DryRunFields;
  readonly "config unfreeze": Ordered & DryRunFields;
  readonly "config freezes": readonly PauseJson[];
  readonly "envoys hold": Ordered & DryRunFields;
  readonly "envoys release": Ordered & DryRunFields;
  readonly "envoys holds": readonly PauseJson[];
}

/** `envoys hold` looks so often, half a second apart, whether the machine has confirmed. */
const looksMax = 10;

export function addFreezeCommands(config: Command, host: CliHost): void {
  const freeze = config
    .command("freeze")
    .description(
      "Give machines no new version, not even a rollback; drift is still repaired. Exit 3 if a bolt has not heard.",
    )
    .option("--pattern <pattern>", "only machines whose hostname matches, or the one with this short name", "*")
    .requiredOption("--reason <text>", "what lists and checks say of it")
    .option("--for <duration>", "end by itself after this time; else until config unfreeze");
  withExample(freeze, "vigocli config freeze --pattern 'db*' --reason 'year-end closing' --for 3d");
  attachMutation<{ pattern: string; reason: string; for?: string }>(freeze, host, async (session, options) => {
    const { reason, dryRun } = options;
    const input = { pattern: options.pattern, reason, for: options.for ?? null, dryRun };
    const ordered = await session.ask("config-freeze", input);
    const pattern = ordered.pauses[0]?.machines ?? options.pattern;
    const machines = machinesText({ machines: pattern });
    const undo = ["vigocli config unfreeze", ...ordered.pauses.map(({ id }) => id)].join(" ");
    show(session, ordered, "frozen", `freeze ${machines}`, `Frozen: ${machines}. To undo, run ${undo}`);
    await noteIfNoneMatches(session, pattern);
  });
  const unfreeze = config
    .command("unfreeze")
    .alias("thaw")
    .description("End a freeze. Its machines get the live version at their next check-in.")
    .argument("[freeze]", "its id or its pattern; needed if there are several")
    .option("--all", "end every freeze", false);
  withExample(unfreeze, "vigocli config unfreeze", "vigocli config unfreeze 'db*'");
  attachMutation<{ all: boolean }>(unfreeze, host, async (session, { all, dryRun }, [which]) => {
    if (all && which !== undefined) throw badUsage("Specify a freeze or --all, not both.", which, "remove one");
    const ordered = await session.ask("config-unfreeze", { freeze: which ?? null, all, dryRun });
    showEnd(session, ordered, "freeze", "No freeze is in force here");
  });
  const list = config.command("freezes").description("The freezes in force: by whom, why and until when.");
  withExample(list, "vigocli config freezes");
  attachList(list, host, (session) => showList(session, "freeze"));
}

export function addHoldCommands(envoys: Command, host: CliHost): void {
  const hold = envoys
    .command("hold")
    .description("Stop all runs on a machine for some time. Exit 3 if the machine has not confirmed that.")
    .argument("<envoy>", `by ${envoyNames}`)
    .requiredOption("--reason <text>", "what lists and checks say of it")
    .option("--for <duration>", "up to 30d", "1h");
  withExample(hold, "vigocli envoys hold db1.east.example.com --for 2h --reason 'new disks'");
  attachMutation<{ reason: string; for: string }>(hold, host, async (session, options, [name = ""]) => {
    const envoy = await nameForOrder(session, name);
    const { reason, dryRun } = options;
    const asked = await session.ask("envoy-hold", { envoy, reason, for: options.for, dryRun });
    const pauses = dryRun ? asked.pauses : await confirmed(session, asked.pauses);
    const { state, machines = envoy } = pauses[0] ?? {};
    const done = state === "held" ? `${machines} is held. To undo, use vigocli envoys release.` : "The hold is stored.";
    show(session, { ...asked, pauses }, "hold", `hold ${machines}`, done);
    if (!dryRun && state !== "held") throw notHeld(machines, state === "agent-too-old");
  });
  const release = envoys
    .command("release")
    .alias("unhold")
    .description("End the holds of a machine. One that was given on the machine is ended there, by vigo release.")
    .argument("<envoy>", `by ${envoyNames}`);
  withExample(release, "vigocli envoys release db1.east.example.com");
  attachMutation(release, host, async (session, { dryRun }, [name = ""]) => {
    const ordered = await session.ask("envoy-release", { envoy: await nameForOrder(session, name), dryRun });
    showEnd(session, ordered, "hold", "No hold was placed on this machine through a server");
    if (ordered.left.length > 0) session.note(ownHoldText);
  });
  const list = envoys.command("holds").description("The machines that are held: by whom, why and until when.");
  withExample(list, "vigocli envoys holds");
  attachList(list, host, (session) => showList(session, "hold"));
}

function show(session: Session, ordered: Ordered, label: string, would: string, done: string): void {
  const { pauses, left, missing, dryRun } = ordered;
  showOutcome(session, {
    isDryRun: dryRun,
    would,
    done,
    facts: [
      ...pauses.flatMap((one) => [
        ...(dryRun && label !== "ended" ? [] : [["id", one.id] as const]),
        [label, pauseText(one)] as const,
      ]),
      ...left.map((one) => [`still ${pauseWord(one)}`, pauseText(one)] as const),
      ...missing.map((bolt) => ["not heard", unheardText(bolt)] as const),
    ],
    json: ordered,
    name: pauses.map(({ id }) => id).join(" "),
  });
}

/** `needless` is said if there was nothing to end. */
function showEnd(session: Session, ordered: Ordered, noun: string, needless: string): void {
  const ended = countText(ordered.pauses.length, noun);
  if (ordered.pauses.length > 0) show(session, ordered, "ended", `end ${ended}`, `Ended ${ended}.`);
  else show(session, ordered, "ended", "end nothing", `${needless}; nothing was changed.`);
}

/** The freeze stands even if nothing matches, since machines may come. */
async function noteIfNoneMatches(session: Session, hostname: string): Promise<void> {
  const counts = await session.ask("envoy-counts", { hostname }).catch(refusalIn);
  if (!("total" in counts)) return;
  if (counts.total === 0) session.complain(matchesText(0));
  else session.note(matchesText(counts.total));
}

/** The holds with what their machine says of them within a few seconds. */
async function confirmed(session: Session, holds: readonly PauseJson[]): Promise<readonly PauseJson[]> {
  let last = holds;
  for (let looks = 0; looks < looksMax && last.some(({ state }) => state === "unconfirmed"); looks++) {
    const listed = (await session.host.pause(500)) ? await session.ask("pauses", {}).catch(refusalIn) : null;
    if (listed === null || "code" in listed) break;
    last = last.map((hold) => listed.pauses.find(({ id }) => id === hold.id) ?? hold);
  }
  return last;
}

function notHeld(hostname: string, isTooOld: boolean): Refused {
  const why = isTooOld
    ? "the machine's agent is too old to support holds and keeps applying the policy"
    : "the machine has not confirmed it: a run is still under way, or the machine or its bolt is unreachable";
  const next = isTooOld
    ? "stop vigo on the machine"
    : "wait with `vigocli envoys holds --watch`, or run `vigo hold` on the machine";
  return new Refused({ code: "PAUSE_UNCONFIRMED", message: `The hold is stored, but ${why}.`, value: hostname, next });
}

const terms: readonly Column<PauseJson>[] = [
  { name: "BY", of: ({ by }) => by },
  endColumn("ENDS", ({ untilMs }) => untilMs),
  { name: "REASON", of: ({ reason }) => reason },
];
const columns: Readonly<Record<"freeze" | "hold", readonly Column<PauseJson>[]>> = {
  freeze: [{ name: "ID", of: ({ id }) => id }, { name: "PATTERN", of: ({ machines }) => machines }, ...terms],
  hold: [
    { name: "HOSTNAME", of: ({ machines }) => machines },
    { name: "STATE", of: ({ state = "" }) => state, tone: ({ state }) => (state === "held" ? undefined : "warning") },
    { name: "GIVEN AT", of: ({ kind }) => (kind === "own-hold" ? "machine" : "bolt") },
    ...terms,
    { name: "KEY", wide: true, of: ({ envoy = null }) => shortId(envoy) },
  ],
};

async function showList(session: Session, of: "freeze" | "hold"): Promise<void> {
  const { pauses, more } = await session.ask("pauses", {});
  const rows = pauses.filter(({ kind }) => (kind === "freeze") === (of === "freeze"));
  const nameOf = ({ id, machines }: PauseJson): string => (of === "freeze" ? id : machines);
  session.show({
    rows,
    columns: columns[of],
    nameOf,
    json: (shown) => shown,
    whenEmpty: `No ${of} is in force.`,
  });
  for (const { id, lack } of rows) if (lack !== undefined) session.note(`Under the freeze ${id}, ${lackText(lack)}.`);
  if (more > 0 && of === "hold")
    throw cutList(`${more} more holds are not listed.`, "vigocli envoys list marks all held machines");
}

/** For a push: says which of these machines it does not reach as usual. */
export async function notePaused(session: Session, envoys: readonly { readonly envoy: string }[]): Promise<void> {
  const listed = session.isTable ? await session.ask("pauses", {}).catch(refusalIn) : null;
  if (listed === null || "code" in listed) return;
  const keys = new Set(envoys.map(({ envoy }) => envoy));
  const held = listed.pauses.filter(({ envoy = "", state }) => keys.has(envoy) && state !== "agent-too-old");
  for (const hold of held.slice(0, 10)) session.note(`A hold delays this machine's run: ${pauseText(hold)}`);
  if (listed.pauses.some(({ kind }) => kind === "freeze"))
    session.note("Frozen machines apply the version they already have. To list freezes, run vigocli config freezes");
}
