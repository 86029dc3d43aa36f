/**
 * Checks publishes during a halt (R1, P2). One that is not forced takes no change past a halt that its bolt had,
 * unless that halt can come again or its machines never got that change. One in waves that has nothing of what they got
 * is accepted.
 */
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { decodePolicy } from "../../../src/core/policy/codec.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { Published } from "../../../src/core/protocol/policy.ts";
import { stateOf } from "../../world/machine.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { fingerprintFor, isMatch, resourcesFor } from "../policy/catalog-twin.ts";
import type { Publications } from "../policy/publications.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import { listedMax, type Rollout, type SeenHalt } from "./rollout.ts";
import type { Rollouts } from "./rollouts.ts";
import { haltCauseOf } from "../../../src/core/protocol/halt-cause.ts";

/** A bolt counts a machine as offline within so many check-in intervals. */
const offlineCheckins = 4;

export class PastHalts implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #rollouts: Rollouts;

  constructor(scene: Scene, publications: Publications, rollouts: Rollouts) {
    this.#scene = scene;
    this.#publications = publications;
    this.#rollouts = rollouts;
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const { request } = sent;
    if (request.type !== "config-publish" || request.stacks !== "checked" || request.dryRun) return;
    const served = this.#publications.servedBefore.get(sent);
    const halted = served && this.#rollouts.of(served);
    if (!halted || request.sent === "proposal") return;
    const isOvertaken = this.#publications.all.some(
      (one) => one.sent !== sent && (one.sent.answeredUs ?? Infinity) > halted.startedUs && one.tree !== served.tree,
    );
    const isLast = !isOvertaken && !this.#scene.history.hasRewoundSince(halted.startedUs);
    if (!this.#scene.judges("R1 a halt is still the last word", isLast)) return;
    if (answer.type === "published" && answer.isNew) this.#judgeAccepted(sent, halted, answer);
    if (answer.type === "refused" && answer.refusal.code === "ROLLOUT_UNDECIDED" && request.staging !== "now")
      this.#judgeRefused(sent, halted, decodePolicy(request.policy));
  }

  #judgeAccepted(sent: SentRequest, halted: Rollout, { tree, version, rollout: waves }: Published): void {
    const content = this.#publications.contentOf(tree);
    const keeping = this.#scene.machines
      .all()
      .filter(
        (one) => halted.changes(one) === true && halted.fingerprintFor(one) === fingerprintFor(content, one.hostname),
      );
    for (const halt of halted.halts.values()) {
      if ((halt.seenUs.get(sent.to) ?? Infinity) >= sent.sentUs || halted.mayBeResumed(halt)) continue;
      const { why } = halt.report;
      const lost = this.#lostMachines(sent, halted, halt);
      const barsAll = why === "order" || (waves === undefined && (why !== "silent" || lost.length > 0));
      const reached = keeping.find((one) => barsAll || lost.some((other) => sharesChanges(halted, one, other)));
      if (reached === undefined) continue;
      const text = `publishes what the halted ${halted.name} has for ${reached.hostname} as version ${version}`;
      return this.#scene.fail("R1", sent.to, text);
    }
  }

  /** The machines of a halt that surely stands, if they cannot halt the next version. */
  #lostMachines({ to, sentUs }: SentRequest, halted: Rollout, { report, seenUs }: SeenHalt): readonly MachineHistory[] {
    const named = report.hostnames.flatMap((hostname) => this.#scene.machines.named(hostname) ?? []);
    if (haltCauseOf(report) === "first-boot") return named;
    const { scenario, world } = this.#scene;
    const offlineUs = offlineCheckins * scenario.bolts.checkin;
    const isCalm = world.calm.clearForUs("servers") > offlineUs && !world.calm.had(/^agent-clone$/u);
    const isGone = ({ envoy, askedUs }: MachineHistory): boolean =>
      isCalm && !envoy.isUp() && sentUs - askedUs > offlineUs;
    if (report.why !== "silent") return named.filter(isGone).length === report.machines ? named : [];
    return named.filter(({ envoy, runSeries }) => {
      const harm = envoy.machine.harms().find(({ kind }) => kind === "cuts-off" || kind === "powers-off");
      const isStillSilent = harm !== undefined && harm.sinceUs < (seenUs.get(to) ?? 0);
      return halted.halts.size === 1 && isStillSilent && runSeries.at(-1)?.failedUs === null;
    });
  }

  #judgeRefused({ to }: SentRequest, halted: Rollout, next: Policy | Malformed): void {
    const [base] = halted.bases;
    if (next instanceof Malformed || next.plan === undefined || !base || halted.bases.size > 1) return;
    const halts = to.status()?.rollout?.halts ?? [];
    if (halts.length === 0 || !this.#scene.judges("P2 all halts are listed", halts.length < listedMax)) return;
    // A bolt that has lost the base takes all of the halted version for its changes.
    const mayLackBase = this.#scene.world.calm.had(/^disk-rot$/u) || this.#scene.history.rewinds.length > 0;
    if (!this.#scene.judges("P2 a bolt that refuses a publish has its base", !mayLackBase)) return;
    const isCleared = halts.every(
      ({ why, machines, hostnames }) =>
        why !== "order" &&
        machines === hostnames.length &&
        hostnames.every((one) => isUndoneFor(one, base, halted.content, next)),
    );
    if (isCleared) this.#scene.fail("P2", to, `refuses a publish that has nothing of what has halted ${halted.name}`);
  }
}

/** Whether the version gives one machine all the new states of resources that it gives another. */
function sharesChanges({ bases, content }: Rollout, one: MachineHistory, other: MachineHistory): boolean {
  const statesOf = (policy: Policy | null | undefined, { hostname }: MachineHistory): string[] =>
    (policy && resourcesFor(policy, hostname))?.map(stateOf) ?? [];
  const newFor = (machine: MachineHistory): string[] =>
    statesOf(content, machine).filter((state) => ![...bases].some((base) => statesOf(base, machine).includes(state)));
  return one === other || (newFor(other).length > 0 && newFor(other).every((state) => newFor(one).includes(state)));
}

/** The plain case: the versions differ only in the values of their lines, and no line has one of this machine's any more. */
function isUndoneFor(hostname: string, base: Policy, halted: Policy, next: Policy): boolean {
  const shapes = [base, halted, next].map(({ lines, crates }) =>
    JSON.stringify([crates, lines.map((line) => [line.match, line.crates, line.variables.map(([name]) => name)])]),
  );
  const got = halted.lines.find(({ match }) => isMatch(match, hostname))?.variables.map(String) ?? [];
  const isKept = next.lines.some(({ variables }) => variables.some((one) => got.includes(String(one))));
  return new Set(shapes).size === 1 && !isKept && fingerprintFor(base, hostname) !== fingerprintFor(halted, hostname);
}
