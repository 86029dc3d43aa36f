/** Plans in the bytes of a policy, the waves of hostnames, and the choice of canaries. */
import { expect, test } from "vitest";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import { atOnce } from "../../../../src/core/kernel/slices.ts";
import { addCandidate, ChangeGroups, chooseCanaries } from "../../../../src/core/policy/canaries.ts";
import {
  asComposed,
  decodePolicy,
  encodePolicy,
  hasSecrets,
  policyLevel,
  withPlan,
} from "../../../../src/core/policy/codec.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { defaultPlan, waveFinder } from "../../../../src/core/policy/plan.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { secretsLevel } from "../../../../src/core/policy/secrets.ts";
import { crateSaying, policySaying } from "../../../../sim/scenario/publish.ts";
import { hostOf } from "../../../support/harness-agents.ts";

test("a plan needs level 5, and neither makes nor hides the trace of a secret", () => {
  const plain = withPlan(policySaying("x"));
  const secret = asComposed(plain, secretsLevel);
  const read = [plain, secret].map((policy) => readOrThrow(decodePolicy(encodePolicy(policy))));
  expect(read).toEqual([plain, secret]);
  expect(read.map(policyLevel)).toEqual([5, 5]);
  expect(read.map(hasSecrets)).toEqual([false, true]);
});

test("shares include earlier ones, and a canary leaves its own", () => {
  const waveOf = waveFinder(defaultPlan, [hostOf("web0")]);
  const waves = Array.from({ length: 1_000 }, (_, at) => waveOf(hostOf(`web${at}`)));
  const sizes = [0, 1, 2, 3].map((wave) => waves.filter((one) => one === wave).length);
  expect(sizes.map((size) => Math.round(size / 100))).toEqual([0, 1, 4, 5]);
  expect(sizes[0]).toBe(1);
});

/** Each machine has a line with its own value of `port`, which the crate uses, and of `spare`, which it does not. */
function withPorts(ports: readonly string[], spare = ""): LivePolicy {
  const policy: Policy = {
    lines: ports.map((port, at) => ({
      match: hostOf(`web${at}`),
      crates: ["scenario"],
      variables: [
        ["port", port],
        ["spare", spare],
      ],
    })),
    crates: [crateSaying("{{port}}", false)],
    sources: [],
  };
  return new LivePolicy(policy, 0, "");
}

function canariesBetween(base: LivePolicy, next: LivePolicy): readonly string[] {
  const groups = new ChangeGroups(base, next);
  for (const rank of next.policy.lines.keys()) {
    const hostname = hostOf(`web${rank}`);
    const group = groups.groupOf(hostname);
    if (group !== null) addCandidate(group, { hostname, rank }, 1);
  }
  return atOnce(chooseCanaries(groups.groups, 1, 8_000)).chosen.map(({ hostname }) => hostname);
}

test("each new value gets a canary, unless nothing uses it or each machine has its own", () => {
  const base = withPorts(Array.from({ length: 10 }, () => "80"));
  expect(canariesBetween(base, withPorts(["80", "81", "81", "82"], "x"))).toEqual([hostOf("web1"), hostOf("web3")]);
  expect(canariesBetween(base, withPorts(Array.from({ length: 10 }, (_, at) => `9${at}`)))).toEqual([hostOf("web0")]);
});
