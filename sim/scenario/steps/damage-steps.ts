/** What an operator does about damage: the steps that look for it and accept it, and the repairs of the manual. */
import { copyFault } from "../../../src/adapters/checks/disk-readings.ts";
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import { parseHostname } from "../../../src/core/pattern/hostname.ts";
import { micros } from "../../../src/core/kernel/time.ts";
import { installCertificate, SimCertificate } from "../../world/certificate.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { endpointOf } from "./agent-settings.ts";
import { typed, type StepOrder, type Simulator } from "./operator.ts";
import { on, stepKind } from "./step.ts";

/** The host carries these out. Its bolt is only asked for its status, or to write the entry of the journal. */
const checkOrder: StepOrder = { request: { type: "status" }, command: ["database", "check"] };
const acceptOrder: StepOrder = {
  request: {
    type: "journal-record",
    draft: { kind: "order", verb: "database-accept-loss", actor: null, input: [], result: "done" },
  },
  command: typed("database accept-loss", {}),
};

export const damageSteps = [
  stepKind("check-database", {
    about: "An operator has a server read its database and its copies from the disk, without waiting for its own turn.",
    fields: { on },
    answers: ["sound"],
    play: (step, operator) => {
      const simulator = operator.simulator?.();
      if (simulator === undefined) return operator.give(step.on, step.id, checkOrder);
      simulator.ask(step.on, step.id, checkOrder.request, (answer) => {
        if (answer.type !== "status") return;
        const word = checkDatabase(simulator.server(step.on));
        simulator.recordAnswer(step.id, answer.status.lostDatabase?.code ?? word);
      });
    },
  }),
  stepKind("accept-loss", {
    about: "An operator goes on without the writes and records that a server's disk or a restore has lost.",
    fields: { on },
    answers: ["loss-accepted"],
    play: (step, operator) => {
      const simulator = operator.simulator?.();
      if (simulator === undefined) operator.give(step.on, step.id, acceptOrder);
      else if (step.dry_run === true) simulator.recordAnswer(step.id, "loss-accepted");
      else acceptLoss(simulator.server(step.on), step.id, simulator);
    },
  }),
] as const;

function checkDatabase(server: SimProcess): "sound" | "DATABASE_DAMAGED" {
  server.diskWatch.read();
  server.reportDisk();
  const { damage = null, damagedRecords = 0, copies = [] } = server.diskWatch.readings() ?? {};
  const isSound = damage === null && damagedRecords === 0 && copies.every((copy) => copyFault(copy) === null);
  return isSound ? "sound" : "DATABASE_DAMAGED";
}

function acceptLoss(server: SimProcess, id: string | undefined, simulator: Simulator): void {
  simulator.ask(server.name, id, acceptOrder.request, ({ type }) => {
    if (type === "refused") return;
    server.diskWatch.acceptLoss();
    server.reportDisk();
    if (!server.status()) return simulator.recordAnswer(id, "loss-accepted");
    simulator.ask(server.name, undefined, { type: "restore-accept", dryRun: true }, (plan) => {
      const isOpen = plan.type !== "restore-accepted" || plan.notice !== undefined;
      if (isOpen) simulator.ask(server.name, id, { type: "restore-accept", dryRun: false });
      else simulator.recordAnswer(id, "loss-accepted");
    });
  });
}

/** Does what the manual says about disks, backups and agents. A server whose database is set aside needs a second round. */
export function repairDamage(simulator: Simulator): void {
  const { processes, envoys, loop } = simulator.world;
  for (const server of processes) {
    const isAnswering = server.outline() !== null && !server.isPaused();
    if (server.disk.isDamaged && (isAnswering || server.diskWatch.hasRefusedStart))
      simulator.cause({ at: micros(loop.nowUs), fault: "wipe", bolt: server.name });
    else if (isAnswering) repairServer(server, simulator);
  }
  // Nobody repairs an ephemeral machine.
  for (const envoy of envoys) if (envoy.unreadable === "place" && !envoy.isEphemeral) enrollAgain(envoy, simulator);
}

function repairServer(server: SimProcess, simulator: Simulator): void {
  const { world } = simulator;
  if (server.certificate !== null && problemsOf(checksOf(server)).some(({ check }) => check.endsWith("certificate")))
    installCertificate(server, new SimCertificate(world.loop.nowUs));
  if (server.disk.hasRottenRecords || server.copies.hasRot()) checkDatabase(server);
  const facts = server.diskWatch.readings();
  if (facts === undefined) return;
  if (facts.lostWrites !== null || facts.damagedRecords > 0) acceptLoss(server, undefined, simulator);
  for (const { primary } of facts.copies.filter(({ damage }) => damage !== null)) {
    const name = world.byId(primary)?.name;
    if (name !== undefined) simulator.ask(name, undefined, { type: "peer-reseed", dryRun: false });
  }
}

/** Plays `vigo enroll` with a new token of the machine's own bolt, or else of any member. */
function enrollAgain(envoy: SimEnvoy, simulator: Simulator): void {
  const serving = simulator.world.processes.filter((one) => one.isServing());
  const server = serving.find(({ id }) => id === envoy.placement()?.owner) ?? serving[0];
  if (server === undefined) return;
  // A restored bolt may know the key by an earlier hostname, which `vigo enroll` then names (HOSTNAME_ON_RECORD).
  const { hostname } = server.bolt()?.ledger.receiptOf(envoy.id)?.message ?? envoy.saved?.receipt.message ?? envoy;
  // A hostname may have lost its bolt since the machine first enrolled.
  const parsed = parseHostname(hostname);
  if (parsed.ok && server.bolt()?.roster.routing().route(parsed.value) === undefined)
    simulator.ask(server.name, undefined, { type: "pin", hostname, to: server.id, dryRun: false });
  const request = { type: "token-create", pattern: hostname, count: 1, ttlMs: 3_600_000, dryRun: false } as const;
  simulator.ask(server.name, undefined, request, (answer) => {
    if (answer.type !== "token-created" || answer.token === null || envoy.unreadable !== "place") return;
    envoy.crash();
    envoy.start({ hostname, token: answer.token, endpoints: [endpointOf(server)] });
  });
}
