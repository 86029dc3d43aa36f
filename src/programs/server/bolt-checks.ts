/**
 * Connects the health checks (monitor.ts) to a bolt, and delays the start of a bolt whose hostname patterns overlap
 * those of another bolt.
 */
import { setTimeout } from "node:timers/promises";
import { boltInputs, type TimedStore } from "../../adapters/checks/bolt-inputs.ts";
import { monotonicUs, wallMs } from "../../adapters/os/clock.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { Bolt } from "../../core/bolt/bolt.ts";
import { hasInheritedPatterns } from "../../core/rooms/spanner/membership/claim.ts";
import type { AccessTokens } from "../admin-api/access/access-tokens.ts";
import { datedTokens } from "../admin-api/access/token-ends.ts";
import { Monitor, type MonitorOptions } from "./monitor.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import type { Net } from "./net.ts";
import type { ServerContext } from "./server-context.ts";
import type { BoltId } from "../../core/kernel/id.ts";
import type { DiskWatch } from "./disk-watch.ts";
import type { AdminAnswer } from "../../core/protocol/admin.ts";
import { claimTexts } from "../../core/roster/rest.ts";

/** How long the peers get to report that the other bolt has given the pattern up. */
const catchUpMs = 3_000;
const catchUpStepMs = 100;

interface ServerHooks extends Pick<MonitorOptions, "log" | "onEvent"> {
  readonly disk: DiskWatch;
  readonly tokens: () => AccessTokens | null;
}

export function monitorOf(
  bolt: Bolt,
  store: TimedStore,
  net: Pick<Net, "links" | "ports">,
  { config, tls, database }: ServerContext,
  { disk, tokens, ...outlets }: ServerHooks,
): Monitor {
  return new Monitor({
    ...outlets,
    config,
    tls,
    clockMs: wallMs,
    inputs: (status) => ({
      ...net.links.inputs(status, performance.now()),
      ...net.ports(),
      ...boltInputs(bolt, store),
      disk: disk.readings(),
      accessTokens: datedTokens(tokens()?.list() ?? []),
      suspendedTokens:
        tokens()
          ?.list()
          .flatMap(({ name, state }) => (state === "suspended" ? [name] : [])) ?? [],
      hasDamagedRuns: database.stats().hasDamagedRuns,
    }),
    hasInherited: (self) => hasInheritedPatterns({ self: self as BoltId, roster: bolt.roster }),
  });
}

/** Whether the patterns of server.yaml overlap another bolt's, and this bolt has neither other patterns nor envoys. */
export function isUseless(bolt: Bolt, monitor: Monitor): boolean {
  const status = bolt.view(monotonicUs());
  if (
    monitor.keepsClaim() ||
    monitor.overlap(status) === null ||
    status.bolts.some((one) => one.id === status.self && claimTexts(one).length > 0)
  )
    return false;
  const { ledger } = bolt;
  return ledger.held() + ledger.enrolling() + ledger.underway() === 0;
}

/**
 * For a starting bolt whose patterns overlap another bolt's. The roster on disk may be outdated, so this waits briefly
 * for peers to report that the overlap is gone. Throws `Refused` PATTERN_OVERLAP if it stays.
 */
export async function awaitFreePatterns(bolt: Bolt, monitor: Monitor): Promise<void> {
  for (let waitedMs = 0; ; waitedMs += catchUpStepMs) {
    const overlap = monitor.overlap(bolt.view(monotonicUs()));
    if (overlap === null) return;
    if (waitedMs >= catchUpMs)
      throw new Refused({
        ...overlap,
        next: `on another bolt: ${overlap.next ?? ""}; then run vigocli config validate`,
      });
    await setTimeout(catchUpStepMs);
  }
}

/** Adds the findings of the health checks and the software version to a status; other answers pass unchanged. */
export function withFindings(answer: AdminAnswer, monitor: Monitor): AdminAnswer {
  return answer.type === "status"
    ? { ...answer, status: { ...answer.status, ...monitor.check(answer.status), version: softwareVersion } }
    : answer;
}
