/** The configuration of a bolt in tests that feed one by hand. */
import { ofMs } from "../../src/core/kernel/time.ts";
import type { BoltConfig } from "../../src/core/rooms/context.ts";

export function harnessConfig(name: string): BoltConfig {
  return {
    mode: "spanner",
    spannerId: "test",
    name,
    patterns: [`*.${name}.example.com`],
    addresses: { grpc: [`${name}:1530`], api: [`https://${name}:8443`] },
    tier1Us: ofMs(30_000),
    checkinUs: ofMs(300_000),
    retentionUs: ofMs(86_400_000),
    policyAccept: null,
    tier2Us: ofMs(300_000),
    staleAfterUs: null,
    // Most harnesses never start the other members.
    catchUpUs: ofMs(0),
    fallbackAdmin: "local",
    multicast: true,
    tlsPin: "0".repeat(64),
    caCertificate: new Uint8Array(0),
    softwareVersion: "test",
    license: new Uint8Array(0),
    licenseMode: "local",
  };
}
