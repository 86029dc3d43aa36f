/** Real vigosrv processes for one test, ended and removed afterwards. Runs the compiled program. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import {
  foundTrial,
  freePort,
  prepareTrial,
  type TrialOptions,
  type TrialServer,
} from "../../src/programs/trial/trial.ts";
import { tempFolder } from "./temp-folder.ts";

type FleetOrder = Partial<TrialOptions> & { readonly names: readonly string[] };

export class TrialFleet {
  readonly servers: readonly TrialServer[];

  private constructor(servers: readonly TrialServer[]) {
    this.servers = servers;
  }

  /** Prepares servers of these names; nothing runs yet. */
  static async prepare(order: FleetOrder): Promise<TrialFleet> {
    const servers = await prepareTrial({
      folder: order.folder ?? tempFolder(),
      interval: "300ms",
      multicast: "on",
      multicastPort: await freePort(),
      ...order,
    });
    return new TrialFleet(servers);
  }

  /** A spanner of all of them, running. */
  static async founded(order: FleetOrder): Promise<TrialFleet> {
    const fleet = await TrialFleet.prepare(order);
    try {
      await fleet.start();
      await foundTrial(fleet.servers);
    } catch (error) {
      await fleet.end(); // nobody else knows of these processes yet
      throw error;
    }
    return fleet;
  }

  server(name: string): TrialServer {
    const found = this.servers.find((server) => server.name === name);
    if (found === undefined) throw new Error(`there is no server ${name}`);
    return found;
  }

  async start(...names: string[]): Promise<void> {
    const chosen = names.length === 0 ? this.servers : names.map((name) => this.server(name));
    for (const server of chosen) server.start();
    await Promise.all(chosen.map((server) => server.ready()));
  }

  /** Waits until all serve. */
  async ready(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.ready()));
  }

  async end(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.end("SIGKILL")));
  }
}

/**
 * One spanner for all tests of a file, whose top calls this. Each test leaves it as the next needs it. `make` is for
 * a fleet that not all servers have joined yet.
 */
export function sharedFleet(
  order: FleetOrder,
  make = (one: FleetOrder): Promise<TrialFleet> => TrialFleet.founded(one),
): (name: string) => TrialServer {
  let fleet: TrialFleet | null = null;
  let folder = "";
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "vigo-test-"));
    fleet = await make({ ...order, folder });
  });
  afterAll(async () => {
    await fleet?.end();
    rmSync(folder, { recursive: true, force: true });
  });
  return (name) => required(fleet, "the fleet is not founded yet").server(name);
}
