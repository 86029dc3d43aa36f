/** Two machines with one key, and one machine that only seems to be two. */
import { expect, test } from "vitest";
import { ReplacedStreams, plainAddress } from "../../transports/grpc/replaced-streams.ts";
import { envoyOf } from "../support/toy-signatures.ts";

const envoy = envoyOf("web1");

/** The verdict on the last of these streams, each of which replaces the one before. */
function after(...remotes: readonly string[]): readonly string[] | undefined {
  const streams = new ReplacedStreams();
  return remotes.map((remote, at) => streams.onStream(envoy, remotes[at - 1], remote, false)).at(-1);
}

test("a machine that comes back, however often or from another network, is no duplicate", () => {
  expect(after("a:1", "a:2", "a:3", "a:4", "a:5", "a:6")).toBeUndefined();
  expect(after("a:1", "b:1", "a:2")).toBeUndefined();
});

test("older agents that take turns are one, and so is an agent whose copy has hung up again", () => {
  expect(after("a:1", "b:1", "a:2", "b:2", "a:3")).toEqual(["b:2", "a:3"]);
  const streams = new ReplacedStreams();
  streams.onStream(envoy, "a:1", "b:1", false);
  expect(streams.onStream(envoy, undefined, "a:2", true)).toEqual(["a:1", "b:1"]);
  expect(["::ffff:192.0.2.1:7", "2001:db8::1:7"].map(plainAddress)).toEqual(["192.0.2.1:7", "[2001:db8::1]:7"]);
});
