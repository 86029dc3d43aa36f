/**
 * Checks the choice among the licenses of a server (P6; docs/operating/licenses.md): only a genuine one for this
 * machine counts, in spanner mode only a commercial one, and of those a current one first, then more nodes, then the
 * later expiry.
 */
import { toMs } from "../../../src/core/kernel/time.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { epochMs } from "../../world/clock.ts";
import { nodesOf } from "../../world/licenses.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import { freeTier, termsOf } from "./license-terms.ts";

type Install = Extract<ScenarioEvent, { do: "install-license" }>;
type Installed = Pick<Install, "file" | "tier" | "nodes"> & { readonly expiresMs: number };

export function licenseChoice(scene: Scene): Judge {
  /** The licenses that a server has, by the file that is in force. */
  const folders = new WeakMap<Uint8Array, readonly Installed[]>();
  let judgeLast: (() => void) | null = null;

  function expectChoice(server: SimProcess, step: Install): () => void {
    const { license: before, mode } = server.config;
    const { nodes, expiresMs } = termsOf(before);
    const first = expiresMs === null ? [] : [{ file: "genuine", tier: "commercial", nodes, expiresMs } as const];
    const added = {
      ...step,
      nodes: nodesOf(step, server.license()),
      expiresMs: epochMs + Math.ceil(toMs(step.ends) / 1_000) * 1_000,
    };
    const folder = [...(step.alone ? [] : (folders.get(before) ?? first)), added];
    const best = bestOf(folder, mode === "standalone", server.clock.wallMs(scene.world.loop.nowUs));
    const due = best ?? (mode === "standalone" ? freeTier : termsOf(before));
    return () => {
      const { license } = server.config;
      if (license !== before) folders.set(license, step.unchecked ? [] : folder);
      const chosen = termsOf(license);
      if (!step.unchecked && (chosen.nodes !== due.nodes || chosen.expiresMs !== due.expiresMs))
        scene.fail("P6", server, `chooses a license for ${chosen.nodes} nodes in place of one for ${due.nodes}`);
    };
  }

  function check(): void {
    judgeLast?.();
    judgeLast = null;
  }

  return {
    check,
    onEvent(event) {
      check();
      if (!("do" in event) || event.do !== "install-license" || event.dry_run === true) return;
      const server = scene.world.processes.find(({ name }) => name === event.bolt);
      if (server !== undefined) judgeLast = expectChoice(server, event);
    },
  };
}

function bestOf(folder: readonly Installed[], isStandalone: boolean, nowMs: number): Installed | undefined {
  const usable = folder.filter(({ file, tier }) => {
    const isGood = file === "genuine" || file === "mailed";
    return isStandalone ? isGood || file === "unbound" : isGood && tier === "commercial";
  });
  const current = usable.filter(({ expiresMs }) => expiresMs > nowMs);
  const [best] = (current.length > 0 ? current : usable).toSorted(
    (a, b) => b.nodes - a.nodes || b.expiresMs - a.expiresMs,
  );
  // A standalone server is never worse off than with the free tier.
  return isStandalone && (best?.nodes ?? 0) <= freeTier.nodes ? undefined : best;
}
