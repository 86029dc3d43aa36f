/**
 * Remembers the ephemeral machines whose newest run had failed when they were forgotten (EP-111). An autoscaler ends
 * each machine of a bad image, so that no list and no count would show their failures. Until it is forgotten, a machine
 * counts among the failing envoys, whether it has signed off or was killed.
 *
 *   failing --forgotten--> remembered --it is back, here or at another bolt, or it is banned------> (none)
 *                                     --an hour has passed, and a machine of its group runs well--> (none)
 *                                     --a day has passed------------------------------------------> (none)
 *
 * The newcomers room tells the other bolts of them.
 */
import type { EnvoyRecord } from "../../../../fleet-model/record.ts";
import { isFailing } from "../../../../fleet-model/run.ts";
import { wholeRun } from "../../../../fleet-model/run-series.ts";
import { append } from "../../../../kernel/collections.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { settingNames } from "../../../../kernel/stored-settings.ts";
import type { Write } from "../../../../protocol/durable.ts";
import {
  failedGroupLimits,
  mergeFailedGroups,
  patternOf,
  type FailedGroup,
  type FailedMachine,
} from "../../../../protocol/failed-groups.ts";
import { hourMs } from "../../../../protocol/runs.ts";
import type { World } from "../../../context.ts";
import type { EnvoysRoom } from "../state.ts";
import type { ListedFleet } from "../../../../protocol/machines.ts";
import { withoutTag } from "../../../../pattern/ephemeral.ts";
import type { FleetWorld } from "../../world.ts";

const lastsMs = { replaced: hourMs, atMost: 24 * hourMs } as const;

/** Called for the records that are about to be deleted. The writes belong into the same commit. */
export function rememberFailed(room: EnvoysRoom, records: readonly EnvoyRecord[], { wallMs }: World): Write[] {
  const leaving = new Set(records.map(({ envoy }) => envoy));
  const others = room.runs.failedAndGone.filter(({ envoy }) => !leaving.has(envoy));
  const failed = records.flatMap((record) => failureOf(room, record, Math.round(wallMs)) ?? []);
  if (failed.length === 0) return keepOnly(room, others);
  cover("a failing machine was forgotten");
  return replace(room, withinLimit([...failed, ...others]));
}

/** A machine that was moved here and never came has no health here, but its runs were fetched. */
function failureOf(
  { runs, served, ledger }: EnvoysRoom,
  record: EnvoyRecord,
  forgottenMs: number,
): FailedMachine | null {
  const { envoy, hostname, state } = record;
  const health = served.get(envoy)?.health;
  const failures = runs.failures.get(envoy);
  const hasFailed =
    health === undefined ? state.type === "granted" && failures !== undefined : isFailing(health.status);
  if (!hasFailed || ledger.log.isBanned(record)) return null;
  const id = failures?.series.at(-1)?.resources[0] ?? wholeRun;
  const resource = id === wholeRun ? null : id.slice(0, failedGroupLimits.resourceCharacters).replace(/\p{Cs}/u, "");
  return { envoy, hostname, number: health?.lastNumber ?? failures?.number ?? 0, resource, forgottenMs };
}

/** Each token has its own share, so that a large group cannot push out a small one. */
function withinLimit(machines: readonly FailedMachine[]): FailedMachine[] {
  const groups = new Map<string, FailedMachine[]>();
  for (const machine of machines) append(groups, patternOf(machine), machine);
  return [...groups.values()]
    .slice(0, failedGroupLimits.groups)
    .flatMap((group) => group.slice(0, failedGroupLimits.machines));
}

/** Drops the machines that are no reason to warn any more, and returns the writes for that. */
export function dropSettled(room: EnvoysRoom, world: FleetWorld): Write[] {
  const { failedAndGone } = room.runs;
  if (failedAndGone.length === 0) return [];
  // The fleet of a silent bolt may be older than the failure.
  const elsewhere = world.machines.fleets().filter(({ bolt }) => world.links.has(bolt));
  // A clock that was set back must not keep the warning for years.
  const ageMs = ({ forgottenMs }: FailedMachine): number => Math.abs(world.wallMs - forgottenMs);
  const well = failedAndGone.some((one) => ageMs(one) >= lastsMs.replaced) ? patternsThatRunWell(room) : null;
  const isSettled = (one: FailedMachine): boolean =>
    ageMs(one) >= (well?.has(withoutTag(patternOf(one))) === true ? lastsMs.replaced : lastsMs.atMost) ||
    room.ledger.log.isBanned(one) ||
    isBack(room, one, elsewhere);
  return keepOnly(
    room,
    failedAndGone.filter((one) => !isSettled(one)),
  );
}

function patternsThatRunWell({ ephemeral, served }: EnvoysRoom): Set<string> {
  const patterns = new Set<string>();
  for (const [envoy, { pattern }] of ephemeral.machines) {
    const machine = patterns.has(pattern) ? undefined : served.get(envoy);
    if (machine?.isOffline === false && machine.health.status === "converged") patterns.add(pattern);
  }
  // A mended image often comes with a new token.
  return new Set([...patterns].map(withoutTag));
}

/** A record here also means that its deletion has failed. */
function isBack({ ledger, ephemeral }: EnvoysRoom, machine: FailedMachine, elsewhere: readonly ListedFleet[]): boolean {
  if (ledger.get(machine.envoy) !== undefined) return !ephemeral.deleting.has(machine.envoy);
  // A former bolt that has just started lists all its machines as online, with the runs of before its outage.
  return elsewhere.some(({ tree }) => {
    const row = tree?.get(machine);
    return row?.reachability === "online" && row.lastRun >= machine.number;
  });
}

function keepOnly(room: EnvoysRoom, kept: readonly FailedMachine[]): Write[] {
  return kept.length === room.runs.failedAndGone.length ? [] : replace(room, kept);
}

function replace({ runs }: EnvoysRoom, machines: readonly FailedMachine[]): Write[] {
  runs.failedAndGone = machines;
  return [{ type: "setting", name: settingNames.failedAndGone, value: JSON.stringify(machines) }];
}

/** A machine that has a record counts among the envoys instead. */
export function failedGroups({ runs, ledger }: EnvoysRoom): FailedGroup[] {
  const gone = runs.failedAndGone.filter(({ envoy }) => ledger.get(envoy) === undefined);
  return mergeFailedGroups(gone.map((last) => ({ machines: 1, last })));
}
