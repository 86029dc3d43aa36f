/**
 * Checks warnings that a bolt stores (P10): a restart neither ends that of a broken journal, nor brings an ended one
 * back.
 */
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
  readonly restores: number;
  lastStepUs: number;
}

export function keptWarnings(scene: Scene): Judge {
  const shown = new Map<SimProcess, Shown>();

  function read(server: SimProcess): Shown {
    const { nowUs } = scene.world.loop;
    const warnings = server.checkInputs().brokenJournals?.length ?? 0;
    return {
      warnings,
      digest: server.status()?.digest,
      atUs: nowUs,
      restores: server.disk.restores,
      lastStepUs: nowUs,
    };
  }

  function judgeStart(server: SimProcess, before: Shown): void {
    const { world } = scene;
    const { warnings, digest } = read(server);
    const since = { fromUs: before.atUs - world.calm.settlingUs("links"), toUs: world.loop.nowUs };
    const isSound = world.calm.isClear(
      since,
      "servers",
      (one) => one.server === server.name && /disk|overload/u.test(one.cause),
    );
    const mayHaveLost =
      !isSound || before.lastStepUs < before.atUs + storedUs || server.disk.restores > before.restores;
    // Other members make other warnings.
    if (
      scene.judges("P10 a restart keeps a warning", !mayHaveLost && digest === before.digest) &&
      warnings !== before.warnings
    )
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
