/** Follows the holds that were set on a machine itself: which bolt was told of each, and whether it could store that. */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import { isServed, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { settingPrefixes } from "../../../src/core/kernel/stored-settings.ts";
import type { Write } from "../../../src/core/protocol/durable.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";

/** A hold that a machine has shown to one bolt at each check-in since `sinceUs`. */
export interface ShownHold {
  readonly by: SimProcess;
  readonly sinceUs: number;
  /** When it was first shown and when it ends, by the clock of that bolt. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** The life of the bolt's process in which it heard of the hold, if it could write at none of those check-ins. */
  readonly onlyInEpoch: number | null;
}

export class OwnHolds implements Judge {
  /** The machines whose last check-in showed such a hold. */
  readonly shown = new Map<SimEnvoy, ShownHold>();
  readonly #scene: Scene;
  /** The write of its machines' holds that each bolt has begun, and that its disk has not confirmed. */
  readonly #writing = new Map<SimProcess, { readonly ticket: number; readonly sinceUs: number }>();
  /** When the last such write began that the end of its process has cut short. */
  readonly #cutShortUs = new Map<SimProcess, number>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** Whether the bolt's process has ended before the hold was on its disk. */
  mayBeLost({ by, sinceUs, onlyInEpoch }: ShownHold): boolean {
    const wasCutShort = (this.#cutShortUs.get(by) ?? -1) >= sinceUs;
    const wasOnlyInMemory = onlyInEpoch !== null && onlyInEpoch !== by.epoch();
    return wasCutShort || wasOnlyInMemory;
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    const writing = this.#writing.get(server);
    if (writing !== undefined && input.type === "start") this.#cutShortUs.set(server, writing.sinceUs);
    if (input.type === "start" || (input.type === "stored" && input.ticket === writing?.ticket))
      this.#writing.delete(server);
    if (input.type !== "request") return;
    for (const effect of effects) {
      if (effect.type !== "store" || !effect.writes.some(isOfShownHolds)) continue;
      this.#writing.set(server, { ticket: effect.ticket, sinceUs: this.#scene.world.loop.nowUs });
    }
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (request.type !== "check-in" || !isServed(reply)) return;
    // A check-in has the time that is left.
    const leftMs = request.holds?.find(({ kind }) => kind === "own-hold")?.untilMs ?? 0;
    if (leftMs === 0) return void this.shown.delete(envoy);
    const last = this.shown.get(envoy);
    const earlier = last?.by === by ? last : undefined;
    const canWrite = by.disk.fault === "none" && !by.hasFailedWrite();
    this.shown.set(envoy, {
      by,
      sinceUs: earlier?.sinceUs ?? this.#scene.world.loop.nowUs,
      fromMs: earlier?.fromMs ?? by.wallMs(),
      untilMs: by.wallMs() + leftMs,
      onlyInEpoch: earlier?.onlyInEpoch === null || canWrite ? null : by.epoch(),
    });
  }
}

function isOfShownHolds(write: Write): boolean {
  return write.type === "setting" && write.name.startsWith(settingPrefixes.shownHolds);
}
