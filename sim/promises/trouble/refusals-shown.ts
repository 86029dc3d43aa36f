/**
 * Checks refused enrollments (P10; EN-120). A machine with a token of the spanner that is refused, or told to wait for
 * more than two minutes, shows at that bolt and at its fellows. Nothing shows of a machine that got in or has stopped
 * asking. A removed machine may show for as long as it checks in (EN-121).
 */
import { envoyTakenOut, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import { isHostname } from "../../../src/core/pattern/hostname.ts";
import { newcomerLimits } from "../../../src/core/protocol/newcomers.ts";
import type { SimProcess } from "../../world/process.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";

/** The attempts under one hostname that one process of a bolt has turned away. */
interface TurnedAway {
  readonly hostname: string;
  readonly envoy: EnvoyId;
  readonly by: SimProcess;
  readonly epoch: number;
  readonly firstUs: number;
  readonly lastUs: number;
  /** Since when it has to show; Infinity while it need not. */
  readonly dueUs: number;
}

const lastingUs = 150_000_000;
/** An entry lasts a quarter of an hour, by a clock that may drift. */
const keptUs = { least: 720_000_000, most: 1_080_000_000 };
/** These answers are no refusals, or are given before the bolt has read the request. */
const unread = /^(?:BUSY|REQUEST_INVALID|VOUCHER_UNHEARD)$/u;

export class RefusalsShown {
  readonly #all = new Map<string, TurnedAway>();
  readonly #hostnames = new Set<string>();
  /** By hostname, until when a removed machine that has checked in may show. */
  readonly #removedUntilUs = new Map<string, number>();
  /** The keys that some bolt has let in, and when that last ended a refusal. */
  readonly #admitted = new Set<EnvoyId>();
  #admittedUs = 0;

  onBoltReply(envoy: EnvoyId, by: SimProcess, request: AgentRequest, reply: AgentReply, nowUs: number): void {
    if (request.type === "check-in" && reply.type === "refused" && reply.refusal.code === envoyTakenOut) {
      this.#hostnames.add(request.hostname);
      this.#removedUntilUs.set(request.hostname, nowUs + Math.max(keptUs.most, 4 * by.config.checkinUs));
    }
    if (request.type !== "enroll" || request.renames !== undefined) return;
    const hostname = request.hostname.toLowerCase();
    const key = `${by.index} ${hostname}`;
    if (reply.type !== "refused" && reply.type !== "wait") {
      this.#admitted.add(envoy);
      if (this.#all.delete(key)) this.#admittedUs = nowUs;
      return;
    }
    const known = this.#all.get(key);
    const before =
      known?.epoch === by.epoch() && known.envoy === envoy && nowUs - known.lastUs < keptUs.least ? known : undefined;
    const { genesis, issuer } = request.token.message;
    const isOurs = by.genesis() === genesis || by.status()?.bolts.some(({ id }) => id === issuer) === true;
    if (!isOurs || unread.test(reply.refusal.code)) return;
    const firstUs = before?.firstUs ?? nowUs;
    const isLasting =
      nowUs - firstUs > lastingUs && /^(?:NO_OWNER|OWNER_UNAVAILABLE|VOUCHER_REFUSED)$/u.test(reply.refusal.code);
    const dueUs = Math.min(before?.dueUs ?? Infinity, reply.type === "refused" || isLasting ? nowUs : Infinity);
    this.#hostnames.add(hostname);
    this.#all.set(key, { hostname, envoy, by, epoch: by.epoch(), firstUs, lastUs: nowUs, dueUs });
  }

  judge(look: Look): void {
    const { server, status, environment } = look;
    const shown = status.refusedEnrollments?.map(({ hostname }) => hostname) ?? [];
    if (shown.length === 0) expectNoCheck(look, "enrollments");
    else expectCheck(look, "enrollments", "enrollments are refused");
    if (shown.length + this.#all.size === 0 || !environment.judgesAtRest("P10 refused enrollments show")) return;
    const all = [...this.#all.values()];
    for (const hostname of shown.filter(isHostname)) {
      const isRecent = all.some(
        (one) => one.hostname === hostname && environment.nowUs - one.lastUs < keptUs.most + environment.heartbeatUs(),
      );
      const isCalling =
        environment.nowUs - environment.heartbeatUs() < (this.#removedUntilUs.get(hostname) ?? -Infinity);
      look.expect(
        isRecent || isCalling || environment.nowUs - this.#admittedUs < 10_000_000,
        () => `shows ${hostname} as refused, and it is not`,
      );
    }
    if (!look.judges("P10 all refusals fit a status", this.#hostnames.size <= newcomerLimits.refused)) return;
    for (const { hostname, envoy, by, epoch, lastUs, dueUs } of all) {
      const isDue = environment.nowUs - dueUs > 10_000_000 && environment.nowUs - lastUs < keptUs.least;
      const isKept = by.epoch() === epoch && !this.#admitted.has(envoy) && isHostname(hostname);
      const isHeard =
        by === server ||
        (environment.fellowOf(server, by.id)?.peer === by && environment.withKey(server.id).length === 1);
      if (isDue && isKept && isHeard)
        look.expect(shown.includes(hostname), () => `does not show that ${by.name} refuses ${hostname}`);
    }
  }
}
