/** The order in which lost peers are probed. */
import { expect, test } from "vitest";
import { Probes } from "../../../../src/core/driver/probes.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

test("a peer with many addresses gets no more turns than another, and each of its addresses is tried", () => {
  const timers: (() => void)[] = [];
  const probed: string[] = [];
  const probes = new Probes({
    nowMs: () => 0,
    after: (_, action) => void timers.push(action),
    probe: ({ address }) => void probed.push(address),
  });
  for (const address of ["a1", "a2", "a3", "b1"]) probes.onBlocked({ peer: keyOf(address.charAt(0)), address });
  for (let turn = 0; turn < 7; turn++) timers.shift()?.();
  expect(probed).toEqual(["a1", "b1", "a2", "b1", "a3", "b1", "a1"]);
});
