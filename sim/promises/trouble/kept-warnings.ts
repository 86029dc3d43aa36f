/** P10 for warnings that a bolt stores: a restart neither ends that of a broken journal, nor brings an ended one back. */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";

/** A disk without faults has a write within this time. */
const storedUs = 1_000_000;

/** What `doctor` showed at the last event that can change it, and the last step of that process since. */
interface Shown {
  readonly warnings: number;
  readonly digest: string | null | undefined;
  readonly atUs: number;
  lastStepUs: number;
}

export function keptWarnings(scene: Scene): Judge {
  const shown = new Map<SimProcess, Shown>();

  function read(server: SimProcess): Shown {
    const { nowUs } = scene.world.loop;
    const warnings = server.checkInputs().brokenJournals?.length ?? 0;
    return { warnings, digest: server.status()?.digest, atUs: nowUs, lastStepUs: nowUs };
  }

  function judgeStart(server: SimProcess, before: Shown): void {
    const { history } = scene;
    const { warnings, digest } = read(server);
    const hasFailed = history.events.some(
      (one) => "fault" in one && one.fault.includes("disk") && "bolt" in one && one.bolt === server.name,
    );
    const mayHaveLost = hasFailed || before.lastStepUs < before.atUs + storedUs || server.disk.restores > 0;
    // Other members make other warnings.
    if (!mayHaveLost && digest === before.digest && warnings !== before.warnings)
      scene.fail("P10", server, `warns of ${warnings} journals after a restart, and of ${before.warnings} before it`);
  }

  return {
    onInput(server: SimProcess, input: Input, effects: readonly Effect[]) {
      const before = shown.get(server);
      if (before !== undefined && input.type === "start") {
        judgeStart(server, before);
        shown.delete(server);
      } else if (before !== undefined) before.lastStepUs = scene.world.loop.nowUs;
      if (effects.some(isVerdict)) shown.set(server, read(server));
    },
  };
}

function isVerdict(effect: Effect): boolean {
  if (effect.type === "note") return effect.note.what === "journal-broken";
  return effect.type === "respond" && effect.answer.type === "journal-verified";
}
