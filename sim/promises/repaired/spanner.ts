/** The servers and machines that a settled run has left, which every list has to equal (P11). */
import { comparePlacements } from "../../../src/core/fleet-model/placement.ts";
import type { EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";
import { serverOf } from "../policy/timeouts.ts";
import { hasGotBack } from "../trouble/restores.ts";
import { mayRefuse } from "../policy/signatures.ts";
import { authorsOf } from "../../world/authors.ts";
import { envoyTakenOut } from "../../../src/core/fleet-model/agent.ts";
import { knowsRemoval } from "../../invariants/counts.ts";

export function enrolledAs({ saved, hostname }: SimEnvoy): string {
  return saved?.receipt.message.hostname ?? hostname;
}

export class Spanner {
  readonly scene: Scene;
  /** The running members. If the run has left several spanners, this is the largest. */
  readonly members: SimProcess[];
  /** The machines that the exercise has removed. */
  readonly removed = new Set<SimEnvoy>();
  readonly #served = new Set<SimEnvoy>();

  constructor(scene: Scene) {
    const serving = scene.world.processes.filter((one) => one.isServing());
    const spanners = serving.map((one) =>
      serving.filter((other) => other === one || (lists(one, other) && lists(other, one))),
    );
    this.scene = scene;
    this.members = spanners.toSorted((a, b) => b.length - a.length)[0] ?? [];
  }

  /** Takes in the servers that a repair has brought back. */
  addReturned(): void {
    for (const server of new Spanner(this.scene).members)
      if (!this.members.includes(server) && this.members.some((one) => lists(one, server))) this.members.push(server);
  }

  /** The machines that a member serves. Whoever was among them once has to stay so, until it is removed. */
  machines(): SimEnvoy[] {
    for (const envoy of this.scene.world.envoys) if (this.serverOf(envoy) !== undefined) this.#served.add(envoy);
    return [...this.#served].filter((envoy) => !this.removed.has(envoy) && !envoy.isCutOff());
  }

  serverOf(envoy: SimEnvoy): SimProcess | undefined {
    const server = serverOf(this.scene, envoy);
    return this.members.find((one) => one === server);
  }

  /** Whether the machine trusts other authors than those of its bolt's policy. */
  distrusts(envoy: SimEnvoy): boolean {
    return mayRefuse(authorsOf(this.scene.world), envoy, this.serverOf(envoy)?.servedPolicy() ?? null);
  }

  /** The machines that are off, cut off or refused. */
  absentMachines(): SimEnvoy[] {
    const served = new Set(this.machines());
    return this.scene.world.envoys.filter((envoy) => !served.has(envoy) && !this.removed.has(envoy));
  }

  /** What is wrong with a list of all machines; null if nothing is. */
  whyWrong(rows: readonly EnvoyReport[]): string | null {
    const unmatched = new Map(rows.map((row) => [row.envoy, row]));
    const twice = rows.find((row) => unmatched.get(row.envoy) !== row);
    if (twice !== undefined) return `has ${twice.hostname} twice`;
    const served = new Set(this.machines());
    for (const envoy of [...served, ...this.absentMachines()]) {
      const row = unmatched.get(envoy.id);
      unmatched.delete(envoy.id);
      const why = served.has(envoy) ? this.#whyNotServed(envoy, row) : this.#whyNotAbsent(envoy, row);
      if (why !== null) return why;
    }
    const [stray] = unmatched.values();
    return stray === undefined ? this.#whyMiscounted(rows) : `has ${stray.hostname}, which is not in the fleet`;
  }

  #whyMiscounted(rows: readonly EnvoyReport[]): string | null {
    for (const server of this.members) {
      const own = rows.filter(({ bolt }) => bolt === server.id);
      const listed = `${own.length} machines, ${own.filter(({ reachability }) => reachability !== "online").length} offline`;
      const { envoys, offline } = server.status()?.bolts.find(({ id }) => id === server.id)?.counters ?? {};
      const counted = `${envoys} machines, ${offline} offline`;
      if (listed !== counted) return `has ${listed} at ${server.name}, whose status counts ${counted}`;
    }
    return null;
  }

  #whyNotServed(envoy: SimEnvoy, row: EnvoyReport | undefined): string | null {
    const hostname = enrolledAs(envoy);
    if (row === undefined) return `lacks ${hostname}`;
    if (row.hostname !== hostname) return `has ${hostname} as ${row.hostname}`;
    const server = this.serverOf(envoy);
    if (row.bolt !== server?.id) return `has ${hostname} at ${row.boltName}, and ${server?.name ?? "nobody"} serves it`;
    const state =
      (["moving", "unserved", "duplicate"] as const).find((mark) => row[mark] !== undefined) ?? row.reachability;
    return state === "online" ? null : `has ${hostname} as ${state}, and it checks in`;
  }

  /** The member that has to list a silent machine: the last that served it, or the one that it was handed to since. */
  #keeperOf(envoy: SimEnvoy, placement = envoy.servedPlacement): SimProcess | undefined {
    if (placement === null) return undefined;
    const owner = this.members.find(({ id }) => id === placement.owner);
    const state = owner?.disk.saved().envoys.find(({ record }) => record.envoy === envoy.id)?.record.state;
    const isHanded = state?.type === "moved" && comparePlacements(state.to, placement) > 0;
    return (isHanded ? this.#keeperOf(envoy, state.to) : undefined) ?? owner;
  }

  #whyNotAbsent(envoy: SimEnvoy, row: EnvoyReport | undefined): string | null {
    const hostname = enrolledAs(envoy);
    const isSilent = !envoy.isUp() || envoy.isCutOff();
    if (row !== undefined) {
      if (!isSilent && envoy.refusal === envoyTakenOut) {
        const { processes } = this.scene.world;
        const isKept = envoy.isRemovalConfirmed && processes.filter(({ disk }) => disk.restores > 0).length < 2;
        const isKnown = row.unserved === undefined || isKept || knowsRemoval(processes, envoy.id);
        const limitation = envoy.isRemovalConfirmed ? "both-disks-lost" : "order-not-passed-on";
        if (this.scene.judges("P11 no fault has lost a removal", isKnown, limitation, [envoy]))
          return `has ${hostname}, which is refused as removed`;
      }
      const isOnline = row.reachability === "online" && row.unserved === undefined;
      return isOnline && isSilent ? `has ${hostname} as online, and it is off` : null;
    }
    const { history } = this.scene;
    const mayBeRemoved = history.requests.some((sent) => {
      const { request, answer } = sent;
      if (request.type !== "take-out" || request.dryRun || outcomeOf(sent) === "refused") return false;
      return answer?.type !== "taken-out" || answer.envoy === envoy.id;
    });
    if (!isSilent || mayBeRemoved || envoy.mayBeForgotten()) return null;
    const owner = this.#keeperOf(envoy);
    if (owner === undefined) return null;
    const mayBeForgotten = history.hasRewoundSince(0, [owner]) || this.scene.world.hasTwin(owner.id);
    const mustKnow = !mayBeForgotten || hasGotBack(owner, envoy.id);
    if (
      this.scene.judges("P11 no restore has lost a silent machine", mustKnow, "silent-machine-forgotten", [
        owner,
        envoy,
      ])
    )
      return `lacks ${hostname}, which is off`;
    return null;
  }
}

function lists(server: SimProcess, other: SimProcess): boolean {
  return server.genesis() === other.genesis() && server.status()?.bolts.some(({ id }) => id === other.id) === true;
}
