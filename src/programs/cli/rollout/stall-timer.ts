/**
 * Tells a reboot from a machine that stays away, for a command that waits for a rollout. Times count from when the
 * command first saw a trouble, so the server's clock plays no part.
 */
import type { HaltJson, RolloutJson } from "../../../adapters/status/rollout-json.ts";

const usualCheckinMs = 300_000;
const reboot = { checkins: 30, leastMs: 60_000, mostMs: 900_000, leastCheckins: 3 } as const;
/** After its bake, a machine is heard healthy within so many check-in intervals. */
const proofCheckins = 4;

/** How long a machine may be away. */
export function rebootMs(rollout: RolloutJson | null): number {
  const checkinMs = rollout?.checkinMs ?? usualCheckinMs;
  const scaled = Math.min(reboot.checkins * checkinMs, reboot.mostMs);
  return Math.max(scaled, reboot.leastMs, reboot.leastCheckins * checkinMs);
}

export class StallTimer {
  readonly #nowMs: () => number;
  #rollout: RolloutJson | null = null;
  /** Since when each trouble of that rollout has been seen without a break. */
  #sinceMs = new Map<string, number>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Takes the newest status, of which the other methods speak. */
  see(rollout: RolloutJson): void {
    if (rollout.version !== this.#rollout?.version) this.forget();
    const troubles = [
      ...rollout.halts.map((halt) => `halt ${keyOf(halt)}`),
      ...rollout.halts.filter((halt) => isStillSilent(halt, rollout)).map((halt) => `silent ${keyOf(halt)}`),
      ...offCanaries(rollout, (one) => this.#sinceMs.has(`off ${one}`)).map((hostname) => `off ${hostname}`),
    ];
    this.#rollout = rollout;
    this.#sinceMs = new Map(troubles.map((one) => [one, this.#sinceMs.get(one) ?? this.#nowMs()]));
  }

  /** The server was away. No machine could be heard meanwhile, and bakes begin anew. */
  forget(): void {
    this.#sinceMs.clear();
  }

  /** Whether a halt stands that will not end by itself. */
  hasLastingHalt(): boolean {
    return this.#rollout?.halts.some((halt) => !this.#mayLapse(halt)) === true;
  }

  /** Whether the rollout has been halted for so long, and none of its halts will end by itself. */
  hasStopped(forMs: number): boolean {
    const halts = this.#rollout?.halts ?? [];
    return (
      halts.some((halt) => this.#ageMs(`halt ${keyOf(halt)}`) >= forMs) && !halts.some((one) => this.#mayLapse(one))
    );
  }

  /** Whether a canary that never got the version has been off for longer than a reboot takes. */
  hasLostCanary(): boolean {
    return this.#rollout?.unfitCanaries.some((one) => this.#ageMs(`off ${one}`) > rebootMs(this.#rollout)) === true;
  }

  #mayLapse(halt: HaltJson): boolean {
    const rollout = this.#rollout;
    if (rollout === null || halt.why !== "silent") return false;
    const failed = rollout.halts.flatMap(({ why, hostnames }) => (why === "silent" ? [] : hostnames));
    if (halt.hostnames.some((one) => failed.includes(one))) return false;
    const awayMs = rebootMs(rollout);
    // This ends the wait for a machine that keeps rebooting, or that is back and never gets healthy.
    const wholeMs = 2 * awayMs + (rollout.waves[halt.wave - 1]?.bakeMs ?? 0) + proofCheckins * rollout.checkinMs;
    return this.#ageMs(`silent ${keyOf(halt)}`) <= awayMs && this.#ageMs(`halt ${keyOf(halt)}`) <= wholeMs;
  }

  #ageMs(trouble: string): number {
    const nowMs = this.#nowMs();
    return nowMs - (this.#sinceMs.get(trouble) ?? nowMs);
  }
}

function keyOf({ bolt, wallMs }: HaltJson): string {
  return `${bolt} ${wallMs}`;
}

export function isStillSilent({ wave }: HaltJson, { waves }: RolloutJson): boolean {
  return waves[wave - 1]?.silent !== 0;
}

/**
 * The unfit canaries, if all of them went off before they got the version. Replacing one that it may have harmed would
 * harm a second machine, and a publish during a freeze would leave the frozen machines out. One that `wasOff` may have been
 * removed since, and is then in no count.
 */
function offCanaries(
  { state, unfitCanaries, frozenBy, waves: [first] }: RolloutJson,
  wasOff: (hostname: string) => boolean,
): readonly string[] {
  if (state !== "running" || frozenBy !== undefined || first === undefined) return [];
  const areOff = first.off >= unfitCanaries.length || (first.paused === undefined && unfitCanaries.every(wasOff));
  return areOff && first.silent + first.failed === 0 ? unfitCanaries : [];
}
