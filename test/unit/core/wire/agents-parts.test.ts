/** What agents and bolts tell of their programs, beside builds that neither tell nor read it. */
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { ownSoftware, type AgentRequest } from "../../../../src/core/fleet-model/agent.ts";
import { fleetRow, type FleetRow } from "../../../../src/core/fleet-model/fleet-row.ts";

import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { fromHex, toHex } from "../../../../src/core/kernel/hex.ts";
import type { EnvoyId } from "../../../../src/core/kernel/id.ts";
import { softwareLevel } from "../../../../src/core/kernel/software-version.ts";
import { encodeUtf8 } from "../../../../src/core/kernel/utf8.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { fleetLimits } from "../../../../src/core/protocol/fleet.ts";
import type { PeerReply } from "../../../../src/core/protocol/peer.ts";
import {
  agentFrameOf,
  decodeAgentRequest,
  encodeAgentReply,
  encodeAgentRequest,
} from "../../../../src/core/wire/agent-frames.ts";
import { decodeFrame, encodeFrame } from "../../../../src/core/wire/frames.ts";
import { AgentReplySchema, AgentRequestSchema } from "../../../../src/core/wire/gen/agent_pb.ts";
import { peerView } from "../../../../src/core/wire/messages/status.ts";
import { toySignatures } from "../../../support/toy-signatures.ts";

/** A check-in as commit 91571c5 writes it, byte for byte. */
const older =
  "12500a10776562312e6578616d706c652e636f6d122410031a20" + `${"5d".repeat(32)}2a10${"0f".repeat(16)}3007380c4809`;

function checkInOf(bytes: Uint8Array): Extract<AgentRequest, { type: "check-in" }> {
  const read = decodeAgentRequest(bytes, toySignatures);
  if (!("type" in read) || read.type !== "check-in") throw new Error("no check-in");
  return read;
}

test("SK-8 a check-in of an older agent is read, as one of level 1", () => {
  const read = checkInOf(fromHex(older));
  expect(read).toMatchObject({ hostname: "web1.example.com", reported: 7, fallback: 12, push: 9 });
  expect(read.software).toEqual({ version: null, level: 1 });
});

test("SK-8 what an agent tells of itself stands behind what it told before, in the same one field", () => {
  const { software: _none, ...plain } = checkInOf(fromHex(older));
  expect(toHex(encodeAgentRequest(plain))).toBe(older);
  const bytes = encodeAgentRequest({ ...plain, software: { version: "0.3.1", level: 2 } });
  expect(toHex(bytes)).toBe(`1259${older.slice(4)}50025a05${toHex(encodeUtf8("0.3.1"))}`);
  expect(agentFrameOf(bytes)).toEqual({ type: "check-in" });
  expect(checkInOf(bytes).software).toEqual({ version: "0.3.1", level: 2 });
});

test("a version that cannot be one is left out, and the check-in is taken all the same", () => {
  const told = (version: Uint8Array): unknown => {
    const packed = fromBinary(AgentRequestSchema, fromHex(older));
    if (packed.request.case !== "checkIn") throw new Error("no check-in");
    Object.assign(packed.request.value, { version, level: 3 });
    return checkInOf(toBinary(AgentRequestSchema, packed)).software;
  };
  const good = ["0.1.0", "1.2.3-rc.1+build.7", "x".repeat(64)];
  for (const version of good) expect(told(encodeUtf8(version))).toEqual({ version, level: 3 });
  const bad = [
    "",
    "-",
    "x".repeat(65),
    "x".repeat(60_000),
    "0.1\n0",
    "\u001b[31m1",
    "<b>1</b>",
    "=1+1",
    "1 2",
    "é",
    "1\u202e",
  ];
  for (const version of bad) expect(told(encodeUtf8(version))).toEqual({ version: null, level: 3 });
  expect(told(Uint8Array.of(0x31, 0xff, 0xc0))).toEqual({ version: null, level: 3 });
});

test("a bolt tells its level with each answer to a check-in, and with its view of the spanner", () => {
  const served = { nextMs: 5, spreadMs: 5, fallback: null, wantsRun: false, push: 0 };
  for (const reply of [
    { type: "same", ...served },
    { type: "policy", version: 1, catalog: null, ...served },
  ] as const) {
    const { says } = fromBinary(AgentReplySchema, encodeAgentReply(reply));
    expect(says.value).toMatchObject({ level: softwareLevel });
  }
  const view = { phase: "member", digest: null, rows: 1, isolated: false, policy: null, bolts: [] } as const;
  expect(peerView.pack({ ...view, level: softwareLevel }).level).toBe(softwareLevel);
  expect(peerView.unpack(peerView.pack({ ...view, level: 0 }), { verifier: toySignatures }).level).toBe(1);
});

function rowOf(number: number, hostname = `web${number}.example.com`): FleetRow {
  return fleetRow({
    envoy: number.toString(16).padStart(64, "0") as EnvoyId,
    hostname: hostname as Hostname,
    fence: 0,
    generation: 1,
    placedBy: "route",
    status: "converged",
    drift: "none",
    reachability: "online",
    policyVersion: 3,
    fingerprint: "0f".repeat(16),
    lastRun: 4,
    lastRunMs: 1_766_246_400_000,
  });
}

type Page = Extract<PeerReply, { type: "envoys" }>;

function relayed(page: Omit<Page, "type" | "version" | "more">): PeerReply | null {
  const reply: Page = { type: "envoys", version: { incarnation: 1, version: 2 }, more: false, ...page };
  const frame = decodeFrame(encodeFrame({ type: "reply", reply }), toySignatures);
  return !(frame instanceof Malformed) && frame.type === "reply" ? frame.reply : null;
}

test("bolts tell each other what agents run beside the rows, where it is known", () => {
  const rows = [1, 2, 3, 4].map((number) => rowOf(number));
  const [first, second, , fourth] = rows.map(({ envoy }) => envoy) as [EnvoyId, EnvoyId, EnvoyId, EnvoyId];
  const older = { version: null, level: 1 };
  const agents = new Map([
    [first, ownSoftware] as const,
    [second, older] as const,
    [fourth, { ...ownSoftware }] as const,
  ]);
  expect(relayed({ rows, agents })).toMatchObject({ rows, agents });
  expect(relayed({ rows })).toMatchObject({ rows, agents: undefined });
});

test("a page carries who was taken out, and when its envoys were last seen", () => {
  const page = {
    rows: [rowOf(1), rowOf(2)],
    takenOut: [rowOf(3)],
    seen: new Map([[rowOf(2).envoy, 1_800_000_000_000]]),
  };
  expect(relayed(page)).toMatchObject(page);
});

test("whatever agents call their programs, a page of their envoys fits a message", () => {
  const rows = Array.from({ length: 500 }, (_, at) => rowOf(at, `${at}${"w".repeat(36)}`.slice(0, 36)));
  const names = rows.map(
    ({ envoy }, at) => [envoy, { version: `${at}.`.padEnd(64, "9"), level: 2 ** 32 - 1 }] as const,
  );
  const told = relayed({ rows, agents: new Map(names) });
  expect(rows.length * 74 + 500 * 36).toBeGreaterThan(fleetLimits.pageBytes * 0.9);
  expect(told).toMatchObject({ type: "envoys", rows, agents: new Map(names.slice(0, 64)) });
});
