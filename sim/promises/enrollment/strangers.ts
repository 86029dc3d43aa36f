/**
 * The machines of a removed bolt that no other bolt has heard of wait for `envoys admit`
 * (docs/incidents/stolen-server.md). They are not served before that order, and they are after it.
 */
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { GroundTruth } from "./ground-truth.ts";
import { isNamed, type Admission, type Applicant } from "./applicants.ts";

export class Strangers {
  readonly #truth: GroundTruth;
  /** The machines that have enrolled at a bolt which has been cut off ever since, with that bolt. */
  readonly #unheardOf = new Map<Applicant, SimProcess>();
  readonly #admitted = new Map<Applicant, SentRequest>();

  constructor(truth: GroundTruth) {
    this.#truth = truth;
  }

  onAdmission({ machine, request, owner }: Admission): void {
    if (owner !== null && !request.again && this.#isCutOff(owner)) this.#unheardOf.set(machine, owner);
    else this.#unheardOf.delete(machine);
  }

  check(): void {
    for (const [machine, owner] of this.#unheardOf) {
      if (machine.askingSinceUs !== null || (owner.isUp() && !this.#isCutOff(owner))) this.#unheardOf.delete(machine);
    }
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const { request } = sent;
    if (request.type !== "envoy-admit" || answer.type !== "envoy-admitted") return;
    const machine = this.#truth.applicants.get(answer.envoy);
    if (machine === undefined) return;
    if (!isNamed(machine, request.envoy))
      this.#truth.scene.fail("P2", sent.to, `admits ${answer.hostname} unasked`, "authority");
    if (!request.dryRun) this.#admitted.set(machine, sent);
  }

  onServed(machine: Applicant, by: SimProcess): void {
    const owner = this.#unheardOf.get(machine);
    if (owner === undefined || owner.id === by.id) return;
    this.#unheardOf.delete(machine);
    const { scene } = this.#truth;
    // A bolt that is fenced or has left is believed.
    const mayBeLetIn = this.#orders().some(({ request }) => {
      if (request.type === "envoy-admit") return isNamed(machine, request.envoy);
      return request.type === "takeover" || request.type === "promote" || request.type === "leave";
    });
    const hasTwin = scene.world.processes.some((other) => other !== owner && other.id === owner.id);
    const isSole = !hasTwin && owner.config.peers === undefined;
    if (!mayBeLetIn && scene.judges("P6 a removed bolt has no twin and no partner", isSole))
      scene.fail(
        "P6",
        by,
        `serves ${machine.envoy.hostname}, which only the removed ${owner.name} vouches for`,
        "authority",
      );
  }

  audit({ members, quietUs }: Audit): void {
    const { scene, applicants } = this.#truth;
    // The agent asks one bolt of its list in each interval.
    const hadTime = quietUs >= 2 * (scene.world.processes.length + 1) * scene.scenario.bolts.checkin;
    if (members.length === 0 || !scene.judges("P2 an admitted machine had time to ask", hadTime)) return;
    for (const [machine, { to, sentUs }] of this.#admitted) {
      const { envoy } = machine;
      if (!envoy.isUnconfirmed || !envoy.isHealthy() || applicants.takeOutsOf(machine).length > 0) continue;
      const isUndisturbed =
        !scene.history.hasRewoundSince(sentUs) &&
        this.#orders().every(
          ({ request, sentUs: laterUs }) => laterUs < sentUs || !["remove", "leave", "takeover"].includes(request.type),
        );
      const isNameShared = applicants.all().some((other) => other !== machine && other.key.asked.has(envoy.hostname));
      if (scene.judges("P2 nothing has undone an admission", isUndisturbed && !isNameShared))
        scene.fail("P2", to, `has admitted ${envoy.hostname}, which still waits`);
    }
  }

  #orders(): SentRequest[] {
    return this.#truth.scene.history.requests.filter(
      (sent) => !isDryRun(sent.request) && outcomeOf(sent) !== "refused",
    );
  }

  #isCutOff(server: SimProcess): boolean {
    const { processes, conditions } = this.#truth.scene.world;
    const others = processes.filter((other) => other !== server);
    return others.length > 0 && others.every(({ index }) => conditions.link(server.index, index).cutsStreams);
  }
}
