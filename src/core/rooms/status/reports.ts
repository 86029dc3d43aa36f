/**
 * Builds three reports for operators: why a hostname routes to a bolt, the pins, and the statements that later rows
 * have undone.
 */
import type { BoltId, RowId } from "../../kernel/id.ts";
import { compareText, sorted } from "../../kernel/collections.ts";
import { done, refused, type Outcome } from "../../kernel/refusal.ts";
import { parseHostname, type Hostname } from "../../pattern/hostname.ts";
import type { Entry } from "../../pattern/table.ts";
import type { AdminAnswer } from "../../protocol/admin.ts";
import type { PinReport, RouteReport } from "../../protocol/moves.ts";
import type { UndoneReport } from "../../protocol/status.ts";
import { nameIn, nameOf } from "../../roster/names.ts";
import { whyNoStandIn, whyAway } from "../../roster/no-stand-in.ts";
import { restPattern } from "../../roster/rest.ts";
import type { PatternOwner, Route, PinStatus, Routing } from "../../roster/routing.ts";
import { rowText } from "../../roster/row-text.ts";
import type { World } from "../context.ts";
import { activateCommand } from "../../protocol/bolt-advice.ts";

const nearestShown = 3;

/** Explains the owner of a hostname; `HOSTNAME_INVALID`, or `NO_ROSTER` before this server is in a spanner. */
export function routeReport(world: World, text: string): Outcome<AdminAnswer> {
  const parsed = parseHostname(text);
  if (!parsed.ok) return parsed;
  if (world.roster.view().genesis === null) {
    return refused({
      code: "NO_ROSTER",
      message: "This server is in no spanner yet, so no bolt owns any hostname.",
      next: "vigocli spanner init",
    });
  }
  return done({ type: "route", route: explain(world.roster.routing(), parsed.value) });
}

/** All valid pins by hostname. */
export function pinReports({ roster }: World): readonly PinReport[] {
  const view = roster.view();
  const routing = roster.routing();
  const hostnames = sorted(view.pins.keys(), compareText);
  return hostnames.flatMap((hostname): PinReport[] => {
    const row = roster.get(view.pins.get(hostname)?.row ?? ("" as RowId))?.message;
    const pin = routing.pin(hostname);
    if (row === undefined || pin === undefined) return [];
    const byName = nameOf({ roster }, row.origin);
    return [{ hostname, ...pin, row: row.id, by: row.origin, byName, wallMs: row.wallMs }];
  });
}

function explain(routing: Routing, hostname: Hostname): RouteReport {
  const claims = routing.claims(hostname);
  const owned = routing.route(hostname);
  const pin = routing.pin(hostname);
  const others = claims.filter((claim) => claim.owner.bolt !== owned?.owner.bolt);
  const away = owned === undefined ? routing.claimant(hostname) : undefined;
  const standIn = away && standInOf(routing, away.bolt);
  const nearest = owned === undefined ? routing.nearest(hostname, nearestShown) : [];
  return {
    hostname,
    owner: owned?.owner.bolt ?? null,
    ownerName: owned?.owner.name ?? null,
    ...(standIn && { standIn }),
    pattern: owned?.pattern?.text ?? null,
    pin: pin ?? null,
    because: away ? awayReason(routing, away) : reason(owned, pin, others.length),
    others: others.map((claim) => ({ ...shown(claim), why: whyNot(claim, owned) })),
    nearest: nearest.map(shown),
    wouldChange: away
      ? [afterActivation(away)]
      : (standbyChange(routing, hostname) ?? possibleChanges(routing, owned, others, hostname)),
  };
}

function shown({ owner, pattern }: Entry<PatternOwner>): RouteReport["nearest"][number] {
  return { bolt: owner.bolt, name: owner.name, pattern: pattern.text };
}

function standInOf(routing: Routing, bolt: BoltId): RouteReport["standIn"] {
  const standIn = routing.standInOf(bolt);
  return standIn && { bolt: standIn, name: routing.input.byId.get(standIn)?.name ?? "" };
}

function awayReason(routing: Routing, away: PinStatus): string {
  const standIn = standInOf(routing, away.bolt);
  const belongs = `It belongs to ${away.name}, which ${whyAway(away)}`;
  return standIn === undefined
    ? `${belongs}, and ${whyNoStandIn(routing, away)}. A new machine waits.`
    : `${belongs}; its stand-in ${standIn.name} enrolls a new machine.`;
}

function afterActivation({ name }: PinStatus): string {
  return `After \`${activateCommand(name)}\`, that bolt would own the hostname again.`;
}

function reason(owned: Route | undefined, pin: PinStatus | undefined, others: number): string {
  if (owned?.inPlaceOf !== undefined) {
    const { name, state } = owned.inPlaceOf;
    const rest = owned.pattern === restPattern ? "takes the rest and " : "";
    return `It belongs to ${name}, which ${rest}is ${state}; ${owned.owner.name} is its standby.`;
  }
  if (owned !== undefined && owned.pattern === null) return `It is pinned to ${owned.owner.name}.`;
  const passed = pin === undefined ? "" : ` It is pinned to ${pin.name}, which is ${stateText(pin.state)}.`;
  return `${byPattern(owned, others)}${passed}`;
}

function byPattern(owned: Route | undefined, others: number): string {
  if (owned === undefined) return "No pattern of an active bolt matches it.";
  if (owned.pattern === restPattern) {
    const oldest = others === 0 ? "" : " by the oldest claim of an active bolt";
    return `No pattern matches it, and ${owned.owner.name} takes the rest${oldest}.`;
  }
  const only = `Pattern "${owned.pattern?.text ?? ""}" of ${owned.owner.name} matches it`;
  return others === 0 ? `${only}, and no other bolt's does.` : `${only} and is the oldest claim of an active bolt.`;
}

function stateText(state: PinStatus["state"]): string {
  return state === "out" ? "no member" : state;
}

function whyNot({ owner }: Entry<PatternOwner>, owned: Route | undefined): string {
  if (owner.state !== "active") return `the bolt is ${owner.state}`;
  return owned?.pattern === null ? "the pin takes precedence" : "a younger claim";
}

/** What would change the owner, if a standby serves the hostname or would do so next; undefined otherwise. */
function standbyChange(routing: Routing, hostname: Hostname): readonly string[] | undefined {
  const owned = routing.route(hostname);
  if (owned?.inPlaceOf !== undefined)
    return [`After \`vigocli peer return ${owned.inPlaceOf.name}\`, that bolt would own the hostname again.`];
  const next = owned && routing.route(hostname, owned.owner.bolt);
  if (next?.inPlaceOf === undefined || next.inPlaceOf.bolt !== owned?.owner.bolt) return undefined;
  return [`If bolt ${next.inPlaceOf.name} were drained or fenced, its standby ${next.owner.name} would take over.`];
}

function possibleChanges(
  routing: Routing,
  owned: Route | undefined,
  others: readonly Entry<PatternOwner>[],
  hostname: Hostname,
): readonly string[] {
  if (owned === undefined) {
    return [
      `To give "${hostname}" an owner, add a matching pattern to spanner.patterns in one bolt's server.yaml. ` +
        "The pattern must not overlap another bolt's. Or let one bolt take the rest, with spanner.take_rest.",
    ];
  }
  const { bolt, name } = owned.owner;
  const next = routing.route(hostname, bolt);
  const standIn = standInOf(routing, routing.claimant(hostname)?.bolt ?? bolt);
  const enrolls =
    standIn === undefined || standIn.bolt === bolt ? "" : `, and the stand-in ${standIn.name} would enroll it`;
  const drained = `If you drained bolt ${name}, ${next === undefined ? `no bolt would own this hostname${enrolls}` : `${next.owner.name} would own this hostname`}.`;
  if (owned.pattern === null)
    return [
      drained,
      `If you removed the pin (vigocli spanner unpin ${hostname}), the oldest matching claim would decide the owner.`,
    ];
  if (owned.pattern === restPattern)
    return ["Any bolt that claims a matching pattern would own this hostname.", drained];
  const removal = `If you removed "${owned.pattern.text}" from its spanner.patterns`;
  const taker = routing.claims(hostname).length === 1 ? routing.restTakers()[0] : undefined;
  if (taker !== undefined) return [drained, `${removal}, it would be part of the rest, which ${taker.name} takes.`];
  const heir = others.find((claim) => claim.owner.state === "active");
  return [
    drained,
    `${removal}, ${heir === undefined ? "no bolt" : `${heir.owner.name} (pattern "${heir.pattern.text}")`} would own this hostname.`,
  ];
}

/** Acknowledged statements that a later row undid, in the order of the view. */
export function undoneReports(world: World): readonly UndoneReport[] {
  const view = world.roster.view();
  const name = (bolt: BoltId): string => {
    const orphan = view.orphans.get(bolt);
    const admit = orphan && world.roster.get(orphan.admit)?.message.body;
    return admit?.kind === "admit" ? admit.name : nameIn(view, bolt);
  };
  const says = (row: RowId): string => {
    const held = world.roster.get(row);
    return held === undefined ? `row ${row.slice(0, 12)}` : rowText(held, name);
  };
  return view.undone.map(({ row, by }) => {
    const body = world.roster.get(row)?.message.body;
    const unlisted =
      body?.kind === "admit" && view.orphans.has(body.key) ? `; the machines of ${body.name} are not listed` : "";
    return { row, by, says: `${says(row)}, undone by ${says(by)}${unlisted}` };
  });
}
