/**
 * Commands that decide or explain which bolt serves a single hostname: `spanner bolt reassign`, `spanner pin`, `unpin`
 * and `spanner route`.
 */
import type { Command } from "commander";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import { restPattern } from "../../../core/roster/rest.ts";
import {
  attachList,
  attachMutation,
  attachShow,
  showOutcome,
  wideOnly,
  withExample,
  type Mutation,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import type { Answer, Session } from "../session.ts";
import { askStatus } from "../members/status.ts";
import { envoyNames, nameForOrder } from "../envoys/envoy-names.ts";
import { fateText } from "../../../adapters/wording/unserved-text.ts";

export interface Outputs {
  readonly "spanner bolt reassign": Mutation<"reassign", "envoy" | "hostname" | "placement">;
  readonly "spanner pin": Mutation<"pin", "hostname" | "bolt" | "row">;
  readonly "spanner unpin": Mutation<"pin", "hostname" | "row">;
  readonly "spanner route explain": Answer<"route-explain">["route"] & {
    readonly envoy: Answer<"where">["where"]["found"];
    readonly notAsked: readonly string[];
  };
  readonly "spanner route pins": Answer<"pins">["pins"];
}

interface ReassignOptions {
  readonly from: string;
  readonly to: string;
}

export function addReassign(group: Command, host: CliHost): void {
  const command = group
    .command("reassign")
    .description("Hand one envoy over. Changes nothing when --from does not serve it any more (exit 6).")
    .argument("<envoy>", envoyNames)
    .requiredOption("--from <bolt>", "the bolt that serves it")
    .requiredOption("--to <bolt>", "the bolt it moves to");
  withExample(command, "vigocli spanner bolt reassign web-1.east.example.com --from east-1 --to west-1");
  attachMutation<ReassignOptions>(command, host, async (session, { from, to, dryRun }, [name = ""]) => {
    const envoy = await nameForOrder(session, name);
    const moved = await session.ask("reassign", { envoy, from, to, dryRun });
    const { hostname, placement } = moved;
    const target = nameOf(await askStatus(session), placement.owner);
    showOutcome(session, {
      would: `hand ${hostname} over to ${target}`,
      done: `${hostname} belongs to ${target}; its agent goes there now, or at its next check-in.`,
      facts: [
        ["envoy", `${hostname} (${shortId(moved.envoy)})`],
        ["to", `${target} (${shortId(placement.owner)})`],
        ...wideOnly(session, ["placement", `fence ${placement.fence}, generation ${placement.generation}`]),
      ],
      json: { envoy: moved.envoy, hostname, placement },
      name: hostname,
    });
  });
}

export function addPinCommands(spanner: Command, host: CliHost): void {
  const pin = spanner
    .command("pin")
    .description("Assign a hostname to a bolt; a pin overrides patterns on every bolt.")
    .argument("<hostname>")
    .requiredOption("--to <bolt>", "the bolt it belongs to");
  withExample(pin, "vigocli spanner pin web-1.east.example.com --to west-1", "vigocli spanner rebalance");
  attachMutation<{ readonly to: string }>(pin, host, async (session, { to, dryRun }, [hostname = ""]) => {
    const pinned = await session.ask("pin", { hostname, to, dryRun });
    const name = nameOf(await askStatus(session), pinned.bolt ?? "");
    showOutcome(session, {
      would: `pin ${pinned.hostname} to ${name}`,
      done:
        `${pinned.hostname} belongs to ${name}. ` +
        "If another bolt serves the machine now, move it with vigocli spanner rebalance",
      facts: [
        ["hostname", pinned.hostname],
        ["bolt", `${name} (${shortId(pinned.bolt)})`],
        ["recorded as row", pinned.row ?? "-"],
      ],
      json: { hostname: pinned.hostname, bolt: pinned.bolt, row: pinned.row },
      name: pinned.hostname,
    });
  });
  const unpin = spanner
    .command("unpin")
    .description("Let patterns decide again where a hostname belongs.")
    .argument("<hostname>");
  withExample(unpin, "vigocli spanner unpin web-1.east.example.com");
  attachMutation(unpin, host, async (session, { dryRun }, [given = ""]) => {
    const { hostname, row } = await session.ask("unpin", { hostname: given, dryRun });
    showOutcome(session, {
      would: `let patterns decide where ${hostname} belongs`,
      done: `Patterns decide again where ${hostname} belongs.`,
      facts: [
        ["hostname", hostname],
        ["recorded as row", row ?? "-"],
      ],
      json: { hostname, row },
      name: hostname,
    });
  });
}

/* `spanner route`: the owner of a hostname, the reason, and what would change it; and the list of pins. */

type Pin = Answer<"pins">["pins"][number];

const pinColumns: readonly Column<Pin>[] = [
  { name: "HOSTNAME", of: ({ hostname }) => hostname },
  { name: "BOLT", of: ({ name }) => name },
  {
    name: "STATE",
    of: ({ state }) => stateText(state),
    tone: ({ state }) => (state === "active" ? "good" : "warning"),
  },
  { name: "BY", of: ({ byName }) => byName },
  ageColumn("SINCE", ({ wallMs }) => wallMs),
  { name: "ROW", wide: true, of: ({ row }) => row },
];

function stateText(state: string): string {
  return state === "active" ? "active" : `${state === "out" ? "no member" : state}: patterns decide`;
}

type Where = Answer<"where">["where"];

/** The bolt that serves the envoy now, and how it got there. */
function placedFacts(session: Session, { found, missing }: Where, owner: string | null): HeadingLine[] {
  const unasked: HeadingLine[] = missing.length === 0 ? [] : [["no answer from", missing.join(", ")]];
  if (found === null) return [["envoy", "not enrolled"], ...unasked];
  const { name, bolt, is, placement, placedBy, misplaced, unserved } = found;
  const by = {
    route: "where it was placed automatically",
    operator: "where an operator reassigned it",
    drain: "where a drain moved it",
  }[placedBy];
  const stays = owner === bolt ? "it belongs there" : "it stays there until an operator moves it";
  const wrong = misplaced === null ? stays : `misplaced: ${misplaced.by} says ${misplaced.name}`;
  return [
    [
      "envoy",
      unserved ? `served by nobody; it was at ${fateText(name, unserved)}` : `${is} by ${name}, ${by}; ${wrong}`,
    ],
    ...wideOnly(session, ["placement", `fence ${placement.fence}, generation ${placement.generation}`]),
    ...unasked,
  ];
}

export function addRouteCommands(spanner: Command, host: CliHost): void {
  const group = spanner.command("route").description("Where hostnames belong.");
  withExample(group, "vigocli spanner route explain web-1.east.example.com");
  const explain = group
    .command("explain")
    .description("Which bolt owns a hostname, by which pattern, and what would change it.")
    .argument("<hostname>");
  withExample(explain, "vigocli spanner route explain web-1.east.example.com");
  attachShow(explain, host, async (session, _options, [hostname = ""]) => {
    const { route } = await session.ask("route-explain", { hostname });
    const { owner, ownerName, standIn } = route;
    const facts: HeadingLine[] = [
      ["hostname", route.hostname],
      ["owner", owner === null ? "nobody" : `${ownerName ?? "?"} (${shortId(owner)})`],
      ...(standIn === undefined ? [] : [["stand-in", `${standIn.name} (${shortId(standIn.bolt)})`] as const]),
      ["pattern", route.pattern ?? "-"],
      ["pin", route.pin === null ? "-" : `${route.pin.name} (${stateText(route.pin.state)})`],
      ["because", route.because],
    ];
    const { where } = await session.ask("where", { envoy: route.hostname });
    facts.push(...placedFacts(session, where, owner));
    for (const { name, pattern, why } of route.others)
      facts.push(["also", `${name} ${pattern === restPattern.text ? pattern : `(${pattern})`}: ${why}`]);
    for (const { name, pattern } of route.nearest) facts.push(["nearest", `${name} (${pattern})`]);
    for (const change of route.wouldChange) facts.push(["change", change]);
    session.showFacts(facts, { ...route, envoy: where.found, notAsked: where.missing }, ownerName ?? "");
  });
  const pins = group.command("pins").description("Every hostname that is pinned, and to which bolt.");
  withExample(pins, "vigocli spanner route pins --filter bolt=west-1");
  attachList(pins, host, async (session) => {
    const answer = await session.ask("pins", {});
    session.show({
      rows: answer.pins,
      columns: pinColumns,
      nameOf: ({ hostname }) => hostname,
      json: (rows) => rows,
      whenEmpty: "No hostname is pinned.",
    });
  });
}
