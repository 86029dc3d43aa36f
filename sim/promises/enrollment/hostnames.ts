/**
 * P6 for hostnames: a bolt gives none to a second key, none is served under two keys without a finding, and none that
 * is free is refused.
 */
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit } from "../judge.ts";
import { mayBeCut, mayHaveForgotten, type Facts } from "./facts.ts";
import type { Admission, Enroll, Machine } from "./machines.ts";
import type { News } from "./news.ts";

export class Hostnames {
  readonly #facts: Facts;
  /** The last admission under each hostname. */
  readonly #admissions = new Map<string, Admission>();
  /** The news of each machine's first rename. */
  readonly #renames = new Map<Machine, News>();

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  onAdmission(admission: Admission, by: SimProcess): void {
    const { scene, machines, grapevine } = this.#facts;
    const { machine, request, assignment, owner } = admission;
    if (request.renames !== undefined && machine.given.size === 2) this.#renames.set(machine, grapevine.tell([by]));
    const before = this.#admissions.get(assignment.hostname);
    this.#admissions.set(assignment.hostname, admission);
    if (before === undefined || before.machine === machine || owner === null || before.owner !== owner) return;
    const mayBeFree = machines.takeOutsOf(before.machine).length > 0 || machines.mayBeRenamed(before.machine);
    if (!mayBeFree && !mayHaveForgotten(scene, owner, before.sinceUs))
      scene.fail("P6", owner, `gives ${assignment.hostname} to a second key`, "hostnames");
  }

  onRefusal(machine: Machine, by: SimProcess, { hostname }: Enroll, { code }: Refusal): void {
    const { scene, machines } = this.#facts;
    if (code !== "IDENTITY_CONFLICT" || machines.isSample()) return;
    if (!machines.all().some((other) => other !== machine && this.#mayHave(other, hostname.toLowerCase())))
      scene.fail("P6", by, `refuses ${hostname} as taken, which no other machine has`);
  }

  audit({ members, quietUs }: Audit): void {
    const { scene, machines } = this.#facts;
    const { world, scenario } = scene;
    const isServed = ({ servedMs, refusal, saved }: SimEnvoy): boolean =>
      refusal === null &&
      (servedMs ?? -Infinity) * 1_000 > world.loop.nowUs - Math.min(quietUs / 2, 2 * scenario.bolts.checkin) &&
      members.some(({ id }) => id === saved?.receipt.message.placement.owner);
    const served = machines
      .all()
      .map(({ envoy }) => envoy)
      .filter(isServed);
    const names = served.map(({ saved }) => saved?.receipt.message.hostname ?? "").sort();
    for (const name of names.filter((one, at) => one === names[at + 1])) {
      const spanners = served.flatMap(({ saved }) =>
        saved?.receipt.message.hostname === name ? saved.receipt.message.genesis : [],
      );
      const isShown = members.some((one) => one.status()?.sharedHostnames?.includes(name));
      if (!isShown && new Set(spanners).size < spanners.length)
        scene.fail("P6", null, `${name} is served under two keys, and no bolt says so`, "hostnames");
    }
  }

  /** Whether some bolt may have this machine on record under the hostname. */
  #mayHave(machine: Machine, hostname: string): boolean {
    const { scene, grapevine } = this.#facts;
    const { envoy, asked, removal, askingSinceUs } = machine;
    if (!asked.has(hostname) && !envoy.askedNames.includes(hostname)) return false;
    if (askingSinceUs !== null || mayBeCut(scene)) return true;
    const isRenamed =
      asked.size === 2 && envoy.hostname !== hostname && envoy.saved?.receipt.message.hostname !== hostname;
    const freed = removal?.news ?? (isRenamed ? this.#renames.get(machine) : undefined);
    // A reply that is on its way may have been decided some seconds ago.
    return freed === undefined || !grapevine.isKnownToAll(freed, scene.world.loop.nowUs - 10_000_000);
  }
}
