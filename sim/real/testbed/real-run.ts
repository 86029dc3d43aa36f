/** A scenario being played by real processes: its machines, and the invites and answers that later steps refer to. */
import { join } from "node:path";
import { required } from "../../../src/core/kernel/assert.ts";
import { trialLicenses } from "../../../src/programs/trial/trial.ts";
import { Violations } from "../../invariants/violation.ts";
import { EventLog, type LogEntry } from "../../play/event-log.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import { boltNames } from "../../scenario/load.ts";
import type { RefusedOrder } from "../../play/scenario-run.ts";
import type { HeldInvite } from "../../scenario/steps/operator.ts";
import { RealAgent, type Enrollment } from "./agent.ts";
import type { MachineContext } from "./machine-context.ts";
import { Programs } from "./programs.ts";
import type { Schedule } from "./schedule.ts";
import { settingsOf } from "./server-settings.ts";
import { RealServer } from "./server.ts";
import { serverNames, type Site } from "./site.ts";

export class RealRun implements MachineContext {
  readonly scenario: Scenario;
  readonly folder: string;
  readonly site: Site;
  readonly schedule: Schedule;
  readonly programs = new Programs();
  readonly servers = new Map<string, RealServer>();
  /** Agents by hostname. */
  readonly envoys = new Map<string, RealAgent>();
  readonly invites = new Map<string, HeldInvite>();
  /** The folders with the copies of agents' disks, by the name of the copies. */
  readonly agentImages = new Map<string, ReadonlyMap<RealAgent, string>>();
  /** Answers by step id. */
  readonly answers = new Map<string, string>();
  /** The steps whose last order other bolts have not confirmed. */
  readonly unconfirmed = new Set<string>();
  /** The last answer to a join, by server. */
  readonly joinAnswers = new Map<string, string>();
  readonly refusedOrders: RefusedOrder[] = [];
  /** The orders that have no answer yet. */
  readonly pending = new Set<{ readonly name: string; readonly server: RealServer }>();
  readonly eventLog = new EventLog();
  readonly violations = new Violations();
  #machines = 0;
  #isOver = false;

  constructor(scenario: Scenario, folder: string, site: Site, schedule: Schedule) {
    this.scenario = scenario;
    this.folder = folder;
    this.site = site;
    this.schedule = schedule;
  }

  /** Installs the servers, and starts those that are not `down`. */
  async open(): Promise<void> {
    const { scenario } = this;
    const license = trialLicenses(this.folder);
    for (const name of boltNames(scenario))
      await this.#addServer(name, settingsOf(scenario, name), (one) => one.install(license));
    for (const [name, server] of this.servers) if (scenario.bolts.each[name]?.down !== true) await server.start();
  }

  /** A second machine with the keys of a server, and without a database. */
  addClone(name: string, original: RealServer): Promise<RealServer> {
    return this.#addServer(name, original.settings, (clone) => clone.installLike(original));
  }

  addAgent(hostname: string, beside: number, enrollment: Enrollment): RealAgent {
    // Hostnames may be hostile, so the folder is named by a number.
    return new RealAgent(hostname, join(this.folder, "machines", String(++this.#machines)), beside, enrollment, this);
  }

  server(name: string): RealServer {
    return required(this.servers.get(name), `the scenario has no server ${name}`);
  }

  log(type: LogEntry["type"], bolt: string, text: string): void {
    if (!this.#isOver) this.eventLog.add({ atUs: this.schedule.nowUs, event: 0, type, bolt, text });
  }

  fail(oracle: string, bolt: string, text: string): void {
    if (!this.#isOver) this.violations.add({ oracle, atUs: this.schedule.nowUs, event: 0, bolt, text });
  }

  /** Ends all its processes. */
  async close(): Promise<void> {
    this.#isOver = true;
    await this.programs.close();
    for (const server of this.servers.values()) server.closeDisk();
  }

  async #addServer(
    name: string,
    settings: RealServer["settings"],
    install: (server: RealServer) => unknown,
  ): Promise<RealServer> {
    const server = new RealServer(name, serverNames(this.scenario).indexOf(name), settings, this);
    await install(server);
    this.servers.set(name, server);
    if (needsSmallDisk(this.scenario, name)) await server.moveToSmallDisk();
    return server;
  }
}

export function needsSmallDisk({ steps }: Scenario, server: string): boolean {
  return steps.some((step) => "fault" in step && step.fault === "disk-full" && step.bolt === server);
}
