/** Agents that must get nothing: wrong tokens, wrong names, other agents' places, forged answers, too much. */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { envoyIdOf, type BoltId, type RowId } from "../../src/core/kernel/id.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { StateDir } from "../../src/programs/agent/state-dir.ts";
import { decodeAgentReply, encodeAgentReply, encodeAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { envoyTlsOf } from "../../src/adapters/crypto/envoy-certificate.ts";
import { decodeToken, encodeToken } from "../../src/core/wire/token-text.ts";
import { signAssignment, signReceipt } from "../../src/core/wire/statements.ts";
import { AgentConnection } from "../../transports/grpc/agent-connection.ts";
import { AgentPort } from "../support/agent-port.ts";
import { newSigner } from "../support/peer-ends.ts";
import { statusOf } from "../support/pair.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { expectRefused, type Ended } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const signatures = createEd25519();

const server = sharedFleet({ names: ["east", "west"], interval: "1s", multicast: "off", checkin: "1s" });

test("an agent that is enrolled is not enrolled again, and one that is not has nothing to run", async () => {
  const agent = new TrialAgent("app1.east.example.com");
  expectRefused(await agent.vigo("run", "--once"), "NOT_ENROLLED", 2);
  expectRefused(await agent.vigo("run", "--dry-run"), "NOT_ENROLLED", 2);
  const token = await tokenOf(server("east"), agent.hostname);
  expect(await agent.enroll(token)).toMatchObject({ code: 0 });
  expectRefused(await agent.enroll(token), "ALREADY_ENROLLED", 6);
  const dry = await agent.vigo("run", "--dry-run");
  expect(dry).toMatchObject({ code: 0, out: expect.stringContaining("nothing would change") as string });
});

test("TR-19 T30 another agent's place, a replayed check-in, too much: nothing is given", async () => {
  const east = server("east");
  const victim = new TrialAgent("db1.east.example.com");
  expect(await victim.enroll(await tokenOf(east, victim.hostname))).toMatchObject({ code: 0 });
  expect(await victim.vigo("run", "--once")).toMatchObject({ code: 0 });
  const thief = new TrialAgent("db2.east.example.com");
  expect(await thief.enroll(await tokenOf(east, thief.hostname))).toMatchObject({ code: 0 });
  for (const file of ["place", "place.previous"]) rmSync(join(thief.state, file), { force: true });
  cpSync(join(victim.state, "place"), join(thief.state, "place"));
  const stolen = await thief.vigo("run", "--once");
  expect(stolen.code).not.toBe(0);
  expect(stolen.err).toContain("STATEMENT_INVALID");
  const place = new StateDir(victim.state, () => undefined).loadPlace();
  const key = new StateDir(thief.state, () => undefined).loadKey(signatures);
  if (place === null || key === null) throw new Error("the files are not there");
  const endpoint = {
    bolt: (await statusOf(east)).self as BoltId,
    addresses: [`127.0.0.1:${east.grpcPort}`],
    tlsPin: east.pin(),
  };
  const line = await AgentConnection.connect({
    endpoint,
    tls: envoyTlsOf(key),
    connectMs: waitTimeoutMs,
    onPush: () => undefined,
    onDown: () => undefined,
  });
  if (!(line instanceof AgentConnection)) throw new Error(line.detail);
  onTestFinished(() => line.close());
  const { placement, hostname } = place.receipt.message;
  const asked = {
    type: "check-in",
    hostname,
    held: placement,
    assignment: null,
    adoptionRequest: null,
    fingerprint: "",
    reported: 0,
    fallback: 0,
    push: 0,
  } as const;
  const replayed = await line.unary("CheckIn", encodeAgentRequest({ ...asked, receipt: place.receipt }), waitTimeoutMs);
  expect(replayed.ok ? decodeAgentReply(replayed.reply, signatures) : replayed).toMatchObject({
    type: "refused",
    refusal: { code: "STATEMENT_INVALID" },
  });
  const bare = await line.unary("CheckIn", encodeAgentRequest({ ...asked, receipt: null }), waitTimeoutMs);
  expect(bare.ok ? decodeAgentReply(bare.reply, signatures) : bare).toMatchObject({ type: "show" });
  const huge = await line.unary("ReportRun", new Uint8Array(70_000).fill(26), 5_000);
  expect(huge).toMatchObject({ ok: false });
  expect(await victim.vigo("run", "--once")).toMatchObject({ code: 0 });
});

test("EN-2 EN-4 T31 T32 tokens and names that let nobody in are refused with what to do", async () => {
  const east = server("east");
  const one = await tokenOf(east, "web1.east.example.com");
  const wide = await tokenOf(east, "*", 50);
  const enroll = (hostname: string, token: string, ...more: string[]): ReturnType<TrialAgent["enroll"]> =>
    new TrialAgent(hostname).enroll(token, ...more);
  expectRefused(await enroll("web1.east.example.com", one.slice(0, -8)), "TOKEN_CORRUPT", 2);
  expectRefused(await enroll("web2.east.example.com", one), "VOUCHER_REFUSED", 4);
  expectRefused(await enroll("web2.north.example.com", wide), "NO_OWNER", 4);
  for (const hostile of [
    "<script>.example.com",
    "a\u001b[31mb.example.com",
    "..",
    "*",
    `${"x".repeat(300)}`,
    "bücher.de",
  ]) {
    expectRefused(await enroll(hostile, wide), "HOSTNAME_INVALID", 2);
  }
  expect(await enroll("web1.east.example.com", one)).toMatchObject({ code: 0 });
  expectRefused(await enroll("web1.east.example.com", wide), "IDENTITY_CONFLICT", 6);
  expectRefused(await enroll("web1.east.example.com", one, "--server", "not a server"), "BAD_USAGE", 2);
  // No later test needs it.
  await server("west").end("SIGKILL");
  /** On a busy machine the time can be over before the first contact, and then the refusal has no reason. */
  const givesUp = async (hostname: string, token: string): Promise<Ended> => {
    for (let seconds = 3; ; seconds *= 2) {
      const ended = await enroll(hostname, token, "--timeout", `${seconds}s`);
      if (seconds > 40 || !/^NO_ANSWER: [^"]*(?:""[^"]*)?$/u.test(ended.err)) return ended;
    }
  };
  expectRefused(await givesUp("web1.west.example.com", wide), "OWNER_UNAVAILABLE", 5);
  const read = decodeToken(wide, signatures);
  if (!read.ok) throw new Error("the token cannot be read");
  const strangers = read.value.endpoints.map((endpoint) => ({
    ...endpoint,
    bolt: newSigner().id,
    tlsPin: "ab".repeat(32),
  }));
  const forged = encodeToken({ ...read.value, endpoints: strangers });
  const unmet = await givesUp("web9.east.example.com", forged);
  expectRefused(unmet, "NO_ANSWER", 5);
  expect(unmet.err).toContain("does not prove the key of the bolt");
});

test("PL-8 PL-9 T33 a redirect that its owner did not sign, or one that is not higher, is not followed", async () => {
  const owner = newSigner();
  const port = await AgentPort.open({ self: owner });
  const agent = new TrialAgent("web1.east.example.com");
  const state = new StateDir(agent.state, () => undefined);
  state.lock()();
  const key = state.openKey(signatures);
  const genesis = "1a".repeat(32) as RowId;
  const held = { fence: 0, generation: 3, owner: owner.id };
  const said = { genesis, issuer: owner.id, envoy: envoyIdOf(key.publicKey), hostname: agent.hostname as Hostname };
  const whole = { ...said, placement: held, addresses: port.endpoint.addresses, tlsPin: port.endpoint.tlsPin };
  const receipt = signReceipt(
    { genesis, envoy: said.envoy, hostname: said.hostname, placement: held },
    signerOf(signatures, key),
  );
  state.savePlace({ assignment: signAssignment(whole, owner), receipt, fallback: null, isRemoved: false });
  const stranger = newSigner();
  const higher = { fence: 9, generation: 9, owner: stranger.id };
  const forgeries = [
    signAssignment({ ...whole, issuer: stranger.id, placement: higher }, stranger),
    signAssignment({ ...whole, placement: { ...held, generation: 2 } }, owner),
    signAssignment({ ...whole, issuer: stranger.id, genesis: "2b".repeat(32) as RowId, placement: higher }, stranger),
    signAssignment({ ...whole, envoy: envoyIdOf(new Uint8Array(32).fill(1)), placement: higher }, owner),
  ];
  for (const assignment of forgeries) {
    port.respondWith(({ answer }) =>
      answer(encodeAgentReply({ type: "placed", assignment, isPushed: false }), "placed"),
    );
    const ended = await agent.vigo("run", "--once");
    expect(ended.err).toContain("assignment-refused");
    expect(ended.code).toBe(5);
    expect(agent.status().placement).toEqual({ fence: 0, generation: 3 });
  }
  port.respondWith(({ answer }) => answer(new Uint8Array([0x1a, 0x02, 0xff, 0xff]), "placed"));
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 5 });
});
