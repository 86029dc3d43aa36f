/**
 * EP-102 to EP-104: an ephemeral machine gets in while any active bolt runs, and back in later, unless it is banned.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { subjectOf } from "../../../src/core/pattern/ephemeral.ts";
import { matchesText } from "../../../src/core/pattern/glob.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { askedBy, type GroundTruth } from "../enrollment/ground-truth.ts";
import type { News } from "../enrollment/news.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Judge } from "../judge.ts";
import { isSteadyFor } from "./steady.ts";

/** An agent that has failed for long asks again within this time, or within a few intervals. */
const retryUs = 70_000_000;
/** Other judges hold each of these refusals to its reason. */
const judgedElsewhere = /^(?:VOUCHER_(?:REFUSED|EXPIRED)|LICENSE_\w+|NO_OWNER|ENVOY_UNCONFIRMED)$/u;

export class Service implements Judge {
  readonly #truth: GroundTruth;
  /** By the name or pattern: when a ban was first ordered, and the confirmed one. */
  readonly #orderedUs = new Map<string, number>();
  readonly #bans = new Map<string, News>();
  /** By machine and server, the code of the last answer if that was a refusal. A newcomer asks several bolts in turn. */
  readonly #refusals = new Map<string, { readonly code: string; readonly atUs: number }>();

  constructor(truth: GroundTruth) {
    this.#truth = truth;
  }

  onRequest({ request, sentUs }: SentRequest): void {
    if (request.type !== "envoy-ban" || request.dryRun || this.#orderedUs.has(request.name)) return;
    this.#orderedUs.set(request.name, sentUs);
    for (const envoy of this.#truth.scene.world.envoys) this.onAgent(envoy);
  }

  onAgent(envoy: SimEnvoy): void {
    if (envoy.isEphemeral && this.#orderedUs.size > 0)
      envoy.bannedUs = Math.min(...namesOf(envoy).map((name) => this.#orderedUs.get(name) ?? Infinity));
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type !== "banned" || answer.dryRun) return;
    const { scene, knowledge } = this.#truth;
    const { name, missing } = answer;
    const told = [sent.to, ...askedBy(scene, sent, missing)];
    const isEntry: News["isEntry"] = ({ type }) => type === "ban";
    this.#bans.set(name, knowledge.tell({ text: `the ban of ${name}`, subject: subjectOf(name), isEntry, told }));
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, _request: AgentRequest, reply: AgentReply): void {
    if (!envoy.isEphemeral) return;
    const { scene, knowledge } = this.#truth;
    const { hostname } = envoy;
    this.#refusals.set(`${envoy.id} ${by.name}`, {
      code: "refusal" in reply ? reply.refusal.code : "none",
      atUs: scene.world.loop.nowUs,
    });
    const bans = namesOf(envoy).flatMap((name) => this.#bans.get(name) ?? []);
    if ("nextMs" in reply && bans.some((ban) => knowledge.binds(by, ban)))
      scene.fail("P2", by, `serves ${hostname}, which an operator has banned`, "safety");
    if (!("refusal" in reply) || reply.refusal.code !== "NO_OWNER" || !isActive(by)) return;
    if (
      by
        .status()
        ?.bolts.some(({ patterns, takesRest }) => takesRest || patterns.some((one) => matchesText(one, hostname))) ===
      true
    )
      scene.fail("P6", by, `does not substitute for the owner of ${hostname}`);
  }

  check(): void {
    const { scene } = this.#truth;
    const { world, scenario } = scene;
    const timeoutUs = retryUs + 3 * scenario.bolts.checkin;
    const fromUs = world.loop.nowUs - timeoutUs;
    for (const { envoy, life } of scene.machines.ephemeral) {
      const { sinceUs } = life;
      if (sinceUs > fromUs || 1_000 * (envoy.servedMs ?? 0) > sinceUs - 2_000_000 || !isWelcome(envoy)) continue;
      // An order to remove it may have been carried out without an answer. The judge of removals follows that.
      if ((this.#truth.applicants.get(envoy.id)?.removal ?? null) !== null) continue;
      const owner = envoy.placement()?.owner;
      const asked = owner === undefined ? envoy.enrollment.endpoints.map(({ bolt }) => bolt) : [owner];
      const refusalOf = ({ name }: SimProcess): string => {
        const last = this.#refusals.get(`${envoy.id} ${name}`);
        return last === undefined || last.atUs < fromUs - asked.length * timeoutUs ? "none" : last.code;
      };
      const active = world.processes.filter((one) => asked.includes(one.id) && isActive(one));
      const hasReason = [envoy.refusal ?? "", ...world.processes.map(refusalOf)].some((code) =>
        judgedElsewhere.test(code),
      );
      const [server] = scene.judges("P6 an ephemeral machine gets in", !hasReason) ? active : [];
      if (server === undefined) continue;
      const isHindered = world.calm.had(/^(?:cut-off|lost-answer|agent-(?:slow|deaf))$/u, { fromUs, toUs: Infinity });
      if (scene.judges("P6 no fault has hindered an ephemeral machine", !isHindered && isSteadyFor(scene, timeoutUs)))
        scene.fail("P6", server, `does not let ${envoy.hostname} in; its last refusal was ${refusalOf(server)}`);
    }
  }
}

function namesOf({ hostname, enrollment }: SimEnvoy): string[] {
  return [hostname, enrollment.token.message.pattern];
}

function isWelcome(envoy: SimEnvoy): boolean {
  const isOut = envoy.bannedUs < Infinity || envoy.removedPlacement !== null;
  return envoy.isHealthy() && !envoy.isAsking && !isOut;
}

function isActive(server: SimProcess): boolean {
  const own = server.status()?.bolts.find(({ id }) => id === server.id);
  return server.isServing() && own?.marks.every((mark) => !/^(?:drain|fenced|orphaned)/u.test(mark)) === true;
}
