/**
 * Checks on the machines that a heal undoes nothing (P2): a machine is given another catalog only by a version whose
 * publisher had the machine's own, unless an operator has decided between the two.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { authorsOf } from "../../world/authors.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { described, type Publication, type Publications } from "./publications.ts";

const decisions: ReadonlySet<string> = new Set(["takeover", "promote", "remove", "remove-signed", "authors-reset"]);

export class Rivals implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  /** The rows of the versions that a bolt had when it answered a publish. The publisher can have known no other. */
  readonly #had = new Map<SentRequest, ReadonlySet<string>>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type !== "published") return;
    const rows = sent.to.disk.saved().rows.flatMap(({ message }) => (message.body.kind === "policy" ? message.id : []));
    this.#had.set(sent, new Set(rows));
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (request.type !== "check-in" || reply.type !== "policy" || by.build.release !== "current") return;
    const [held, given] = [request.mark, reply.mark].map((stamp) => stamped(this.#publications, stamp));
    if (held === undefined || given === undefined || held.genesis !== given.genesis) return;
    if (this.#mayKnow(given, held) || this.#mayKnow(held, given)) return;
    const isUndecided = by.config.policyAccept === null && !this.#mayBeDecided(held, given);
    if (!this.#scene.judges("P2 nobody has decided between two versions", isUndecided)) return;
    const text = `replaces ${described([held])} on ${envoy.hostname} by ${described([given])}, whose publisher did not know it`;
    this.#scene.fail("P2", by, text, "safety");
  }

  /** A version stands for others with its content, unless it only repeats them. One without an answer may have any. */
  #mayKnow(one: Publication, other: Publication): boolean {
    const { all } = this.#publications;
    const had = (by: Publication, what: Publication): boolean =>
      this.#had.get(by.sent)?.has(what.answer?.row ?? "") !== false;
    const alike = (to: Publication): Publication[] => all.filter(({ tree }) => (tree ?? to.tree) === to.tree);
    const twins = all
      .filter((later) => had(later, other))
      .flatMap((later) => alike(later).filter((twin) => !had(later, twin)));
    return alike(one).some((by) => [other, ...twins].some((what) => had(by, what)));
  }

  /** A publish at a bolt whose machines are ahead, as after a restore, replaces their version too. */
  #mayBeDecided(...sides: readonly [Publication, Publication]): boolean {
    const { world, history } = this.#scene;
    const [first, second] = sides.map(
      ({ tree }) => authorsOf(world).stateOf(this.#publications.contentOf(tree)?.signing)?.list.hash,
    );
    return (
      first !== second ||
      history.hasRewoundSince(0) ||
      this.#publications.all.some(({ wasWarned }) => wasWarned) ||
      history.requests.some((sent) => decisions.has(sent.request.type) && outcomeOf(sent) !== "refused")
    );
  }
}

/** Whether a machine holds a version that the served one may not have known, and its bolt's check fails for that. */
export function keepsRival({ work }: SimEnvoy, server: SimProcess, publications: Publications): boolean {
  const { policy, rivals } = server.status() ?? {};
  if (!policy || rivals?.keptAt?.includes(server.name) !== true || !work?.mark) return false;
  const held = stamped(publications, work.mark);
  if (held === undefined) return true;
  const live = publications.behind(policy);
  // Nobody has decided against what a bolt has published in the knowledge that it counts as dead.
  return held.fenced.includes(held.sent.to.id)
    ? !live.every(({ follows }) => follows.has(held))
    : !publications.replace(live, [held]);
}

function stamped({ all }: Publications, stamp: string | undefined): Publication | undefined {
  return all.find(({ answer }) => answer?.row && stamp?.includes(answer.row) === true);
}
