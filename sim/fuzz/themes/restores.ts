/**
 * The theme `restores` of random scenarios: a bolt goes back to a backup, often while its peers are out of reach, and
 * gets orders before it has caught up. Whatever the other themes do meanwhile is what it forgets.
 */
import {
  at,
  momentAfter,
  momentText,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";

/** An order that writes a row or moves machines. Some have to wait at a restored bolt, and some must not. */
function someOrder({ actors, random }: GeneratorContext, on: string, atMs: number): EventInput {
  const envoy = random.pick([...actors.envoys.keys()]);
  return random.pick<EventInput>([
    { do: "publish", on, says: `at ${momentText(atMs)}` },
    { do: "publish", on, says: `at ${momentText(atMs)}`, staged: random.percent(30) },
    { do: "pin", on, hostname: `at${atMs}.example.org`, to: on },
    { do: "roll-back-by", on, versions: 1 },
    { do: "freeze", on, pattern: "web1.*", for: "40s" },
    { do: "unfreeze", on },
    { do: random.pick(["rollout-halt", "rollout-resume", "rollout-abort"] as const), on },
    { do: "rollout-skip", on, bolt: random.pick(actors.members()).name },
    random.percent(50) ? { do: "hold", on, envoy, for: "40s" } : { do: "release", on, envoy },
    { do: "invite", on, as: `restored-${atMs}` },
    { do: "drain", on, bolt: on },
  ]);
}

function restored(context: GeneratorContext): EventGroup {
  const { actors, random, nowMs } = context;
  const server = random.pick(actors.idle(nowMs).filter(({ sinceMs }) => sinceMs === 0));
  const { name: bolt } = server;
  const backupMs = random.between(nowMs / 3, nowMs);
  const restoredMs = momentAfter({ ...context, faultsEndMs: context.faultsEndMs - 10_000 }, 2_000, 60_000);
  const reachedMs = momentAfter({ ...context, nowMs: restoredMs }, 2_000, 40_000);
  server.busyUntilMs = reachedMs;
  actors.diskLostMs.set(bolt, restoredMs);
  const orders = (count: number, fromMs: number, toMs: number): EventGroup =>
    Array.from({ length: count }, () => {
      const atMs = random.between(fromMs + 1, toMs - 1);
      return at(atMs, someOrder(context, bolt, atMs));
    });
  const isolation = at(restoredMs - 1, { fault: "isolate", bolts: bolt, until: momentText(reachedMs) });
  return [
    at(backupMs, { do: "backup", bolt, as: "nightly" }),
    ...orders(random.between(1, 3), backupMs, restoredMs),
    ...(random.percent(60) ? [isolation] : []),
    at(restoredMs, { do: "restore", bolt, backup: "nightly", keep_config: true, data_lost: false }),
    ...orders(random.between(1, 4), restoredMs, reachedMs),
  ];
}

export const restoresTheme: Theme = (context) => ({ groups: [restored(context)], events: [] });
