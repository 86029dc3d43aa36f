/**
 * The served envoys whose agents are older than this build, for who wants to publish what they could not read (SK-7).
 * Versions are not stored, so those that have not checked in since the start may be older, too.
 * Kept up to date when an agent tells another version, so that other check-ins cost nothing.
 */
import type { Software } from "../../../fleet-model/agent.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { softwareLevel } from "../../../kernel/software-version.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { oldAgentsLimits, type OldAgentsPage } from "../../../protocol/policy.ts";

interface Known {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly software: Software | undefined;
}

export class OldAgents {
  readonly #old = new Map<EnvoyId, Known>();
  readonly #unheard = new Map<EnvoyId, Known>();

  /** Called for each envoy at the start, and when one has told another version. */
  note(envoy: Known): void {
    this.remove(envoy.envoy);
    if (envoy.software === undefined) this.#unheard.set(envoy.envoy, envoy);
    else if (envoy.software.level < softwareLevel) this.#old.set(envoy.envoy, envoy);
  }

  remove(envoy: EnvoyId): void {
    this.#old.delete(envoy);
    this.#unheard.delete(envoy);
  }

  /** Those after the first `from`, the unheard ones last. Who comes and goes between two pages may be missed. */
  page(from: number): OldAgentsPage {
    const agents: OldAgentsPage["agents"][number][] = [];
    let at = 0;
    for (const known of [this.#old, this.#unheard]) {
      for (const { hostname, software } of known.values()) {
        if (at++ < from) continue;
        if (agents.length === oldAgentsLimits.page) return { agents, more: true };
        agents.push({ hostname, level: software?.level ?? null });
      }
    }
    return { agents, more: false };
  }
}
