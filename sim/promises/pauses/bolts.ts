/**
 * Checks that freezes and holds take effect (P2). A bolt that has confirmed one, or that the confirmation does not name
 * as missing, gives the affected machines no new version, and tells them why. No bolt follows a pause that nobody
 * ordered, or that is over.
 */
import {
  isServed,
  type AgentReply,
  type AgentRequest,
  type CheckIn,
  type Served,
} from "../../../src/core/fleet-model/agent.ts";
import type { Pause } from "../../../src/core/roster/pause-rows.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { isMatch } from "../policy/catalog-twin.ts";
import type { Publications } from "../policy/publications.ts";
import { FrozenNewcomers } from "./newcomers.ts";
import type { Orders } from "./orders.ts";

export class PausedBolts implements Judge {
  readonly #scene: Scene;
  readonly #orders: Orders;
  readonly #newcomers: FrozenNewcomers;

  constructor(scene: Scene, orders: Orders, publications: Publications) {
    this.#scene = scene;
    this.#orders = orders;
    this.#newcomers = new FrozenNewcomers(scene, publications);
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (request.type !== "check-in" || !isServed(reply)) return;
    const { hostname } = request;
    this.#judgeInForce(envoy, by, request, reply);
    for (const { id, kind } of reply.pauses?.pauses ?? []) {
      const why = this.#whyWrong(by, { id, kind }, envoy, hostname);
      if (why !== null) this.#fail(by, `tells ${hostname} of a ${kind} ${why}`);
    }
    this.#judgeReleases(by, request, reply);
  }

  /** The bolt follows each pause that binds it. */
  #judgeInForce(envoy: SimEnvoy, by: SimProcess, request: CheckIn, reply: Served): void {
    const { hostname, fingerprint } = request;
    const told = reply.pauses?.pauses ?? [];
    const binding = this.#orders.binding(by, { id: envoy.id, hostname });
    const hasNoPolicy = fingerprint === "";
    const givesNewCatalog = reply.type === "policy" && (reply.catalog?.fingerprint ?? "") !== fingerprint;
    for (const { pause } of binding) {
      if (!told.some(({ kind }) => kind === pause.kind))
        this.#fail(by, `does not tell ${hostname} of its ${pause.kind}`);
      // A freeze lets a new machine have its first policy, and newcomers.ts checks which. A hold does not.
      if (givesNewCatalog && (pause.kind === "hold" || !hasNoPolicy))
        this.#fail(by, `gives version ${reply.version} to ${hostname} in spite of its ${pause.kind}`);
    }
    const freezes = binding.filter(({ pause }) => pause.kind === "freeze");
    if (hasNoPolicy && freezes.length > 0) this.#newcomers.judge(envoy, by, request, reply, freezes);
  }

  /** Of the holds that the machine shows, the bolt releases those that an operator has ended, and no others. */
  #judgeReleases(by: SimProcess, { hostname, holds = [] }: CheckIn, reply: Served): void {
    for (const { id } of holds) {
      const begun = this.#orders.begun.get(id);
      // It is the machine's own hold, or its order was never confirmed.
      if (begun === undefined) continue;
      const isReleased = reply.pauses?.released.includes(id) === true;
      if (isReleased && !this.#orders.mayBeEnded(begun)) this.#fail(by, `releases ${hostname}, which nobody ordered`);
      if (!isReleased && this.#orders.whyOver(by, begun) === "after it was ended")
        this.#fail(by, `does not release ${hostname}`);
    }
  }

  /** Why the server must not tell this machine of the pause; null if it may. */
  #whyWrong(server: SimProcess, told: Pick<Pause, "id" | "kind">, envoy: SimEnvoy, hostname: string): string | null {
    const begun = this.#orders.begun.get(told.id);
    if (begun === undefined) {
      // An order without a clear answer may have begun a pause, whose id nobody has learned.
      const mayHaveBegun = (sent: SentRequest): boolean => "reason" in sent.request && outcomeOf(sent) === "uncertain";
      return this.#scene.history.requests.some(mayHaveBegun) ? null : "that nobody ordered";
    }
    const { kind, machines, envoy: key } = begun.pause;
    const isForMachine = kind === "freeze" ? isMatch(machines, hostname) : key === envoy.id;
    return isForMachine ? this.#orders.whyOver(server, begun) : "of other machines";
  }

  #fail(server: SimProcess, text: string): void {
    this.#scene.fail("P2", server, text, "safety");
  }
}
