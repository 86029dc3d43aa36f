/** The marks of envoys whose key two machines use. */
import { expect, test } from "vitest";
import { ofMs } from "../../../../../../../src/core/kernel/time.ts";
import { runOf } from "../../../../../../support/durable-writes.ts";
import { checkIn, reportOf } from "../../../../../../support/harness-agents.ts";
import { settled } from "../../../../../../support/harness-gossip.ts";
import { envoyOf } from "../../../../../../support/toy-signatures.ts";

function cloned() {
  const { harness, first, second } = settled(2, { checkinUs: ofMs(1_000) });
  const envoy = envoyOf("web1");
  checkIn(first, "web1");
  first.askAsAgent(envoy, reportOf(first, "web1", runOf(3)));
  first.driver.onDuplicate(envoy, ["192.0.2.1:1", "192.0.2.2:1"]);
  return { harness, first, second };
}

test("a mark leaves the memory of every bolt when it expires", () => {
  const { harness, first, second } = cloned();
  const marks = () => [first, second].map(({ machine }) => machine.image().rooms.envoys.duplicates?.size);
  harness.run(2_500);
  expect(marks()).toEqual([1, 1]);
  harness.run(1_000);
  expect(marks()).toEqual([0, 0]);
});

test("an agent with an older disk is asked for its run again once its mark has expired", () => {
  const { harness, first } = cloned();
  expect(checkIn(first, "web1", { reported: 1 })).toMatchObject({ type: "same", wantsRun: false });
  harness.run(3_500);
  expect(checkIn(first, "web1", { reported: 1 })).toMatchObject({ type: "same", wantsRun: true });
});
