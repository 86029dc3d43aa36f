/** The steps of scenario files in which the operator decides by what he sees: the status of servers, or a refusal. */
import { z } from "zod";
import { boxSecret, signerOf } from "../../../src/core/driver/keys.ts";
import { ofMs } from "../../../src/core/kernel/time.ts";
import type { AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import { pairId } from "../../../src/core/roster/pairs.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Simulator } from "./operator.ts";
import { simulatedStep } from "./step.ts";
import { repairDamage } from "./damage-steps.ts";
import { repairRestores } from "./after-restore.ts";

const notReal = "It reads what only the simulator can see at once.";
const inviteTtl = ofMs(30 * 86_400_000);

export const repairSteps = [
  simulatedStep("repair", {
    about: "An operator reads the status of every server, and does what the manual says about each problem.",
    fields: { activate: z.boolean().default(false).describe("Also ends every drain.") },
    notReal,
    play: (step, simulator) => {
      repairDamage(simulator);
      repairRestores(simulator);
      const running = simulator.world.processes.filter((server) => server.isUp() && !server.isPaused());
      const members = running.filter((server) => server.status()?.phase === "member");
      for (const server of running) {
        const status = server.status();
        if (status === null) endWaiting(server, simulator);
        else if (status.phase === "member") repairMember(server, status, step.activate, simulator);
        else bringBack(server, status, members, simulator);
      }
      simulator.repeatRenames();
    },
  }),
  simulatedStep("follow-advice", {
    about: "An operator gives the order that the last refusal with such advice named as the next step.",
    fields: {},
    notReal,
    play: (step, simulator) => {
      for (const { server, next } of simulator.world.advice.splice(0).toReversed()) {
        const request = advisedRequest(next);
        if (request !== null) return simulator.ask(server.name, step.id, request);
      }
    },
  }),
] as const;

/** A primary whose start waits for its standby goes on without it. */
function endWaiting(server: SimProcess, simulator: Simulator): void {
  simulator.ask(server.name, undefined, { type: "status" }, (answer) => {
    if (answer.type !== "refused") return;
    const next = answer.refusal.next ?? "";
    if (next.includes("peer reseed")) simulator.ask(server.name, undefined, { type: "peer-reseed", dryRun: false });
    else if (next.includes("set peers.sync to none")) simulator.reload(server.name, undefined, { sync: "none" });
  });
}

export function repairMember(server: SimProcess, status: StatusReport, activates: boolean, simulator: Simulator): void {
  const ask = (request: AdminRequest): void => simulator.ask(server.name, undefined, request);
  for (const { id: bolt, marks } of status.bolts) {
    const other = simulator.world.byId(bolt);
    if (other === server) {
      if (marks.includes("fenced")) bringIntoService(server, { type: "return", bolt, dryRun: false }, simulator);
      if (marks.includes("draining") && activates) bringIntoService(server, activation(bolt), simulator);
    } else if (other?.isUp() !== true || isOfAnotherSpanner(other, status)) {
      if (!marks.includes("fenced")) declareDead(server, bolt, simulator);
    } else if (marks.includes("link down")) {
      for (const address of other.config.addresses.grpc) ask({ type: "repoint", bolt, address, dryRun: false });
    }
  }
  const sending = status.pair?.sending;
  if (sending?.problem?.code === "COPY_DIVERGED") ask({ type: "peer-reseed", dryRun: false });
  const isAway = sending?.isLinked === false || sending?.problem?.code === "COPY_REFUSED";
  if (sending?.isSynchronous === true && isAway) simulator.reload(server.name, undefined, { sync: "none" });
}

/** Repeats the order until the bolt has caught up, or the silent bolts have been declared dead. */
function bringIntoService(server: SimProcess, request: AdminRequest, simulator: Simulator, pauseUs = 250_000): void {
  simulator.ask(server.name, undefined, request, (answer) => {
    const isEarly = answer.type === "refused" && answer.refusal.code === "BOLT_CUT_OFF";
    if (isEarly && pauseUs < 4 * simulator.world.calm.heartbeatUs)
      simulator.after(pauseUs, () => bringIntoService(server, request, simulator, 2 * pauseUs));
  });
}

/** A joiner that never got its answer may have founded a spanner since, and may even have left that. */
function isOfAnotherSpanner(server: SimProcess, { genesis }: StatusReport): boolean {
  const own = server.status();
  return (own?.phase === "member" || own?.phase === "left") && own.genesis !== genesis;
}

/** A server that has not listened for long enough says when to come back, and the operator does so once. */
function declareDead(server: SimProcess, bolt: string, simulator: Simulator): void {
  const request = { type: "takeover", bolt, dryRun: false } as const;
  simulator.ask(server.name, undefined, request, (answer) => {
    const againS =
      answer.type === "refused" && answer.refusal.code === "NOT_DEAD" ? answer.refusal.retryAfterS : undefined;
    if (againS !== undefined)
      simulator.after(ofMs(1_000 * (againS + 1)), () => simulator.ask(server.name, undefined, request));
  });
}

/** Repairs a running server that is no member. One that never was, or that is out for good, is left alone. */
function bringBack(
  server: SimProcess,
  status: StatusReport,
  members: readonly SimProcess[],
  simulator: Simulator,
): void {
  const lists = (one: SimProcess): boolean => one.status()?.bolts.some(({ id }) => id === server.id) === true;
  const sponsors = members.filter(lists);
  const [first] = members;
  const found = (): void =>
    simulator.give(server.name, undefined, { request: { type: "init", dryRun: false }, command: [] });
  if (status.lostDatabase !== undefined) {
    if (status.lostDatabase.next?.includes("set peers.sync to none") === true)
      simulator.reload(server.name, undefined, { sync: "none" });
    const partners = simulator.world.processes.filter((one) => one.status()?.phase === "standalone" && lists(one));
    const [sponsor] = [...sponsors, ...partners];
    if (sponsor !== undefined) joinAgain(server, sponsor, simulator);
    else if (status.lostDatabase.next?.includes("delete bolt/member.json") === true) server.beginEmpty();
  } else if (status.phase === "unadmitted" && server.hasBegunEmpty) {
    found();
  } else if (first !== undefined && (status.phase === "orphaned" || sponsors.length > 0)) {
    const { name } = sponsors[0] ?? first;
    simulator.invite(name, inviteTtl, server.name, {
      onResult: (invite) => invite?.join(server.name, [name], { onResult: () => undefined }),
    });
  } else if (status.phase === "unadmitted" && server.index === 0 && simulator.recovery.key === null) {
    found();
  }
}

/** Plays `join --again`, whose made-up invite names the GENESIS row and has a key that nobody knows. */
function joinAgain(server: SimProcess, sponsor: SimProcess, simulator: Simulator): void {
  const status = sponsor.status();
  if (status === null || status.genesis === null) return;
  const { genesis } = status;
  const spannerId = server.config.mode === "standalone" ? pairId : status.spannerId;
  const seed = new Uint8Array(32).fill(7);
  const { signatures } = simulator.world;
  const tokenKey = signerOf(signatures, signatures.generate(seed)).id;
  const { tlsPin: pin, addresses } = sponsor.config;
  const bundle = {
    genesis,
    spannerId,
    mint: genesis,
    minter: sponsor.id,
    tokenKey,
    expiresMs: 0,
    pin,
    addresses: addresses.api,
  };
  const tokenSeed = boxSecret("token key", seed);
  const request = { type: "join", bundle, tokenSeed, from: addresses.api, linkLocal: false, dryRun: false } as const;
  simulator.ask(server.name, undefined, request);
}

function activation(bolt: string): AdminRequest {
  return { type: "drain", bolt, to: null, request: { type: "activate", dryRun: false } };
}

/** Commands that refusals advise, and the request of each for its operand. */
const advised: readonly (readonly [RegExp, (operand: string) => AdminRequest])[] = [
  [/bolt activate ([\w-]+)/u, activation],
  [/(?:bolt|peer) return ([\w-]+)/u, (bolt) => ({ type: "return", bolt, dryRun: false })],
  [/bolt drain ([\w-]+) --dead/u, (bolt) => ({ type: "takeover", bolt, dryRun: false })],
  [
    /bolt drain ([\w-]+)/u,
    (bolt) => ({ type: "drain", bolt, to: null, request: { type: "start", to: null, perS: 50, dryRun: false } }),
  ],
  [/envoys replace ([\w.-]+)/u, (envoy) => ({ type: "take-out", envoy, kind: "replace", dryRun: false })],
  [/envoys admit (\w+)/u, (envoy) => ({ type: "envoy-admit", envoy, dryRun: false })],
  [/peer (reseed)/u, () => ({ type: "peer-reseed", dryRun: false })],
  [/server (promote)/u, () => ({ type: "promote", bolt: null, withoutCopy: false, dryRun: false })],
  [/--(without-copy)/u, () => ({ type: "promote", bolt: null, withoutCopy: true, dryRun: false })],
];

function advisedRequest(next: string): AdminRequest | null {
  for (const [command, requestOf] of advised) {
    const operand = command.exec(next)?.[1];
    if (operand !== undefined) return requestOf(operand);
  }
  return null;
}
