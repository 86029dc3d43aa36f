/** The messages of upgrades as protobuf, and back with their bounds: between bolts, and between agent and bolt. */
import { create } from "@bufbuild/protobuf";
import { versionBytesMax } from "../fleet-model/agent.ts";
import { upgradeLimits, upgradeStates, type UpgradeOffer, type UpgradeProgress } from "../fleet-model/upgrade.ts";
import { Malformed } from "../kernel/bytes.ts";
import { idBytes } from "../kernel/id.ts";
import { digestBytes } from "../policy/file-source.ts";
import type { UpgradeAnswer, UpgradeCall } from "../protocol/upgrades.ts";
import { unpackEnvoyId, unpackHostname } from "./envoys.ts";
import type * as agent from "./gen/agent_pb.ts";
import { UpgradeOfferSchema, UpgradeProgressSchema } from "./gen/agent_pb.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { UpgradeCallSchema, UpgradeReplySchema } from "./gen/spanner_pb.ts";
import { boundedText, bytesOf, hexOf, listOf, oneOf, packSigning, unpackSigning } from "./parts.ts";

export function packUpgradeCall({ order }: UpgradeCall): wire.UpgradeCall {
  if (order === null) return create(UpgradeCallSchema);
  const { envoy, hostname, dryRun, signing } = order;
  return create(UpgradeCallSchema, { envoy: idBytes(envoy), hostname, dryRun, ...packSigning(signing) });
}

export function unpackUpgradeCall({ envoy, hostname, dryRun, signing }: wire.UpgradeCall): UpgradeCall {
  if (envoy.length === 0) return { type: "upgrades", order: null };
  if (signing.length > upgradeLimits.signingBytes) throw new Malformed("signatures out of bounds");
  const order = { envoy: unpackEnvoyId(envoy), hostname: unpackHostname(hostname), dryRun, ...unpackSigning(signing) };
  return { type: "upgrades", order };
}

export function packUpgradeReply({ version, upgrades }: UpgradeAnswer): wire.UpgradeReply {
  return create(UpgradeReplySchema, {
    version,
    upgrades: upgrades.map(({ envoy, state, why }) => ({
      envoy: idBytes(envoy),
      state: upgradeStates.indexOf(state),
      why,
    })),
  });
}

export function unpackUpgradeReply({ version, upgrades }: wire.UpgradeReply): UpgradeAnswer {
  return {
    type: "upgrades",
    version: boundedText(version, versionBytesMax),
    upgrades: listOf(upgrades, (one) => ({ envoy: unpackEnvoyId(one.envoy), ...unpackState(one) }), upgradeLimits.kept),
  };
}

export function packUpgradeProgress({ kind, state, why }: UpgradeProgress): agent.UpgradeProgress {
  return create(UpgradeProgressSchema, { kind, state: upgradeStates.indexOf(state), why });
}

export function unpackUpgradeProgress(packed: agent.UpgradeProgress): UpgradeProgress {
  return { kind: boundedText(packed.kind, versionBytesMax), ...unpackState(packed) };
}

function unpackState({ state, why }: Pick<agent.UpgradeProgress, "state" | "why">): Omit<UpgradeProgress, "kind"> {
  // ASCII, so that its length is that in bytes.
  return { state: oneOf(upgradeStates, state), why: why.slice(0, upgradeLimits.whyBytes).replace(/[^ -~]/gu, "?") };
}

export function packUpgradeOffer({ version, digest, size, signing }: UpgradeOffer): agent.UpgradeOffer {
  return create(UpgradeOfferSchema, { version, digest: bytesOf(digest), size, ...packSigning(signing) });
}

export function unpackUpgradeOffer({ version, digest, size, signing }: agent.UpgradeOffer): UpgradeOffer {
  if (size > upgradeLimits.programBytes) throw new Malformed("a program that is too large");
  const program = { digest: hexOf(digest, digestBytes), size };
  return { version: boundedText(version, versionBytesMax), ...program, ...unpackSigning(signing) };
}
