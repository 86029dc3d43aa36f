/**
 * Tracks the served envoys whose agents are older than this build, so that a publish can warn of those that could not
 * read it (SK-7). Versions are not stored, so "unheard" agents, which have not checked in since the start, may be older
 * too. The lists change only when an agent reports another version, so other check-ins cost nothing.
 */
import type { Software } from "../../../../fleet-model/agent.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { softwareLevel } from "../../../../kernel/software-version.ts";
import type { Hostname } from "../../../../pattern/hostname.ts";
import { oldAgentsLimits, type OldAgentsPage } from "../../../../protocol/policy.ts";

interface Known {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly software: Software | undefined;
}

export class OldAgents {
  readonly #old = new Map<EnvoyId, Known>();
  readonly #unheard = new Map<EnvoyId, Known>();

  /** Called for each envoy at the start or when it comes, and when one reports another version. */
  note(envoy: Known): void {
    this.remove(envoy.envoy);
    if (envoy.software === undefined) this.#unheard.set(envoy.envoy, envoy);
    else if (envoy.software.level < softwareLevel) this.#old.set(envoy.envoy, envoy);
  }

  remove(envoy: EnvoyId): void {
    this.#old.delete(envoy);
    this.#unheard.delete(envoy);
  }

  /**
   * The page at offset `from` of the agents below `level`; unheard agents come last. Agents may be missed when the lists
   * change between pages.
   */
  page(level: number, from: number): OldAgentsPage {
    const agents: OldAgentsPage["agents"][number][] = [];
    let at = 0;
    for (const known of [this.#old, this.#unheard]) {
      for (const { hostname, software } of known.values()) {
        if (software !== undefined && software.level >= level) continue;
        if (at++ < from) continue;
        if (agents.length === oldAgentsLimits.page) return { agents, more: true };
        agents.push({ hostname, level: software?.level ?? null });
      }
    }
    return { agents, more: false };
  }
}
