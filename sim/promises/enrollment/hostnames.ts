/**
 * Checks hostnames (P6): a bolt gives none to a second key, none is served under two keys without a finding, and none
 * that is free is refused.
 */
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit } from "../../invariants/oracle.ts";
import { heardBy, mayBeCut, mayHaveForgotten, type GroundTruth } from "./ground-truth.ts";
import type { Admission, Applicant } from "./applicants.ts";
import type { Enroll } from "../machines/key-history.ts";
import { isOutside, spreadUs } from "./news.ts";

export class Hostnames {
  readonly #truth: GroundTruth;
  /** The last admission under each hostname. */
  readonly #admissions = new Map<string, Admission>();
  /** When each machine was first renamed. */
  readonly #renamedUs = new Map<Applicant, number>();

  constructor(truth: GroundTruth) {
    this.#truth = truth;
  }

  onAdmission(admission: Admission): void {
    const { scene, applicants } = this.#truth;
    const { machine, request, assignment, owner } = admission;
    if (request.renames !== undefined && machine.key.given.size === 2)
      this.#renamedUs.set(machine, scene.world.loop.nowUs);
    const before = this.#admissions.get(assignment.hostname);
    this.#admissions.set(assignment.hostname, admission);
    if (before === undefined || before.machine === machine || owner === null || before.owner !== owner) return;
    const mayBeFree = applicants.takeOutsOf(before.machine).length > 0 || applicants.mayBeRenamed(before.machine);
    if (!mayBeFree && scene.judges("P6 a bolt remembers a hostname", !mayHaveForgotten(scene, owner, before.sinceUs)))
      scene.fail("P6", owner, `gives ${assignment.hostname} to a second key`, "safety");
  }

  onRefusal(machine: Applicant, by: SimProcess, { hostname }: Enroll, { code }: Refusal): void {
    const { scene, applicants } = this.#truth;
    if (code !== "IDENTITY_CONFLICT" || !scene.machines.hasAllMachines()) return;
    if (!applicants.all().some((other) => other !== machine && this.#mayHave(other, hostname.toLowerCase(), by)))
      scene.fail("P6", by, `refuses ${hostname} as taken, which no other machine has`);
  }

  audit({ members, quietUs }: Audit): void {
    const { scene, applicants } = this.#truth;
    const { world, scenario } = scene;
    const isServed = ({ servedMs, refusal, saved }: SimEnvoy): boolean =>
      refusal === null &&
      (servedMs ?? -Infinity) * 1_000 > world.loop.nowUs - Math.min(quietUs / 2, 2 * scenario.bolts.checkin) &&
      members.some(({ id }) => id === saved?.receipt.message.placement.owner);
    const served = applicants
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
        scene.fail("P6", null, `${name} is served under two keys, and no bolt says so`, "safety");
    }
  }

  /** Whether some bolt may have this machine on record under the hostname. */
  #mayHave(machine: Applicant, hostname: string, by: SimProcess): boolean {
    const { scene, knowledge } = this.#truth;
    const { envoy, removal, askingSinceUs } = machine;
    const { asked } = machine.key;
    if (!asked.has(hostname) && !envoy.askedNames.includes(hostname)) return false;
    if (askingSinceUs !== null || mayBeCut(scene)) return true;
    const isRenamed =
      asked.size === 2 && envoy.hostname !== hostname && envoy.saved?.receipt.message.hostname !== hostname;
    // A reply that is on its way may have been decided some seconds ago.
    const decidedUs = scene.world.loop.nowUs - 10_000_000;
    if (removal !== null) return !knowledge.isKnownToAll(removal.news, decidedUs);
    const renamedUs = isRenamed ? this.#renamedUs.get(machine) : undefined;
    if (renamedUs === undefined || scene.history.hasRewoundSince(renamedUs)) return true;
    const heard = [by, ...heardBy(scene, by, decidedUs)];
    const hasHeard = (one: SimProcess): boolean => heard.includes(one) && renamedUs + spreadUs(by, one) < decidedUs;
    return !scene.judges(
      "P6 a rename frees the former hostname",
      scene.world.processes.every((one) => isOutside(one) || hasHeard(one)),
    );
  }
}
