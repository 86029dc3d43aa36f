/** The size that the traffic counts for a frame is that of its bytes, for the first frames of each kind in many runs. */
import { expect, test } from "vitest";
import { generateScenario, loadGenerated } from "../../../sim/fuzz/generated-scenario.ts";
import { topics } from "../../../sim/fuzz/topics.ts";
import type { Probe } from "../../../sim/loop/probe.ts";
import { play } from "../../../sim/play/play.ts";
import { mixesReleases } from "../../../sim/scenario/releases.ts";
import { frameSize } from "../../../sim/world/frame-size.ts";
import type { Packet } from "../../../src/core/driver/codec.ts";
import type { Frame } from "../../../src/core/wire/frame.ts";
import { sampled } from "../../support/sampling.ts";
import { longTest } from "../../support/timeouts.ts";

test("a frame has the size of its encoding", longTest, () => {
  const kinds = new Set<string>();
  const seen = new Map<string, number>();
  const wrong = new Set<string>();
  const compare = (packet: Packet<Frame>): void => {
    const frame = packet.message;
    const inner =
      "request" in frame ? frame.request : "reply" in frame ? frame.reply : "message" in frame ? frame.message : frame;
    const kind = `${frame.type} ${inner.type}`;
    kinds.add(kind);
    const count = (seen.get(kind) ?? 0) + 1;
    seen.set(kind, count);
    if (count <= sampled(500) && frameSize(packet) !== packet.bytes().length) wrong.add(kind);
  };
  const nothing = (): void => undefined;
  const probe: Probe = {
    beforeEvent: nothing,
    afterEvent: nothing,
    onInput: nothing,
    onAgentOutcome: nothing,
    onScenarioStep: nothing,
    network: {
      onDatagram: nothing,
      onNoStream: nothing,
      onFrame: (_from, _to, { packet }) => void ("message" in packet && compare(packet as Packet<Frame>)),
    },
  };
  for (const topic of topics) {
    seen.clear();
    const scenario = loadGenerated(generateScenario(topic, 1));
    // The frames of an earlier release have an encoding of their own, and always travel as bytes.
    if (!mixesReleases(scenario))
      play(scenario, {
        seed: 1,
        inBytes: false,
        realCrypto: false,
        keepRecords: 0,
        skipsAudit: true,
        probeOf: () => probe,
      });
  }
  expect([...wrong]).toEqual([]);
  expect(kinds.size).toBeGreaterThan(40);
});
