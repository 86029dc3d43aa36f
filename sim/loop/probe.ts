/**
 * A probe observes a run while it is played, for reports and comparisons. It changes nothing, and most runs have none.
 */
import type { AgentOutcome } from "../../src/core/agent/machine.ts";
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { DatagramMessage, Packet, Received } from "../../src/core/driver/codec.ts";
import type { Frame } from "../../src/core/wire/frame.ts";

export interface LoopEvent {
  readonly timeUs: number;
  readonly sequence: number;
  readonly parent: number;
  readonly kind: number;
  readonly bolt: number;
  readonly peer: number;
  readonly payload: unknown;
}

/** The form in which a datagram will arrive, in the event that was scheduled last; or the reason why it will not. */
export type DatagramFate = Received<DatagramMessage> | "cut" | "loss" | "mtu";

/**
 * A frame on its way. The event in which it arrives has the same object in its payload, so a probe can match the two.
 */
export interface SentFrame {
  readonly packet: Received<Frame>;
}

/** Machines are given by their index in the world. */
export interface Probe {
  /** Do not keep `event`: the same object is reused for the next one. */
  beforeEvent(event: LoopEvent): void;
  afterEvent(): void;
  onInput(bolt: number, input: Input, effects: readonly Effect[]): void;
  onAgentOutcome(hostname: string, outcome: AgentOutcome): void;
  /** `step` is the index of the step or fault among those played so far, which include those of an exercise. */
  onScenarioStep(step: number): void;
  readonly network?: NetworkProbe;
}

export interface NetworkProbe {
  onDatagram(from: number, to: number, packet: Packet<DatagramMessage>, fate: DatagramFate): void;
  onFrame(from: number, to: number, frame: SentFrame): void;
  /** Called for a frame that could not be sent on any stream. `to` is the key of the receiving bolt. */
  onNoStream(from: number, to: string, packet: Packet<Frame>): void;
}
