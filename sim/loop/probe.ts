/** Looks on while a run is played, for reports and comparisons. A probe changes nothing, and most runs have none. */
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

/** How a datagram will arrive, in the event that was scheduled last, or why it will not. */
export type DatagramFate = Received<DatagramMessage> | "cut" | "loss" | "mtu";

/** The same object is in the payload of the event in which it arrives. */
export interface SentFrame {
  readonly packet: Received<Frame>;
}

/** Machines are given by their numbers. */
export interface Probe {
  /** The object is used again for the next event. */
  beforeEvent(event: LoopEvent): void;
  afterEvent(): void;
  onInput(bolt: number, input: Input, effects: readonly Effect[]): void;
  onAgentOutcome(hostname: string, outcome: AgentOutcome): void;
  /** `step`: its place in the scenario. */
  onScenarioStep(step: number): void;
  readonly network?: NetworkProbe;
}

export interface NetworkProbe {
  onDatagram(from: number, to: number, packet: Packet<DatagramMessage>, fate: DatagramFate): void;
  onFrame(from: number, to: number, frame: SentFrame): void;
  /** `to`: the key of the bolt. */
  onNoStream(from: number, to: string, packet: Packet<Frame>): void;
}
