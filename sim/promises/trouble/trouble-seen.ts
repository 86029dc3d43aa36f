/**
 * Checks that trouble shows (P10): while something needs a person, a check of `doctor` says so in time; when all is
 * well, all checks are ok; and the status is true. It looks at the servers in turn, and at each one that somebody asks.
 */
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import { agentsStartedBy } from "../../scenario/bounds.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { followedMax } from "../machines/record.ts";
import { judgeBolts } from "./bolts-shown.ts";
import { DamageShown } from "./damage-shown.ts";
import { DisksShown } from "./disks-shown.ts";
import { GroupsShown } from "./groups-shown.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";
import { MachinesShown } from "./machines-shown.ts";
import { PairShown } from "./pair-shown.ts";
import { Environment } from "./environment.ts";
import { TokensShown } from "./tokens-shown.ts";
import { TwinsShown } from "./twins-shown.ts";
import { judgeAnswer } from "./views-shown.ts";
import { RefusalsShown } from "./refusals-shown.ts";
import { FailedShown } from "./failed-shown.ts";
import type { AgentAct } from "../../world/context.ts";

/** A look costs as much as some dozen events, so only every so many checks has one. */
const lookEvery = 7;
/** The servers that the audit asks. */
const auditedMax = 3;
const dayMs = 86_400_000;
const judgedAnswers: ReadonlySet<AdminAnswer["type"]> = new Set(["status", "bolt", "all-views", "verify", "evidence"]);

export class TroubleSeen implements Judge {
  readonly #scene: Scene;
  readonly #environment: Environment;
  readonly #damage: DamageShown;
  readonly #disks = new DisksShown();
  readonly #pair = new PairShown();
  readonly #refusals = new RefusalsShown();
  readonly #failed: FailedShown;
  readonly #twins = new TwinsShown();
  readonly #tokens = new TokensShown();
  readonly #groups = new GroupsShown();
  readonly #machines: MachinesShown | null;
  #checks = 0;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#environment = new Environment(scene);
    this.#damage = new DamageShown(scene);
    this.#failed = new FailedShown(scene);
    const agents = scene.scenario.steps.reduce((sum, step) => sum + agentsStartedBy(step), 0);
    this.#machines = agents <= followedMax ? new MachinesShown(scene) : null;
  }

  onEvent(event: ScenarioEvent): void {
    this.#environment.onEvent(event);
    this.#damage.onEvent(event);
  }

  onRequest(sent: SentRequest): void {
    const { request } = sent;
    this.#tokens.onRequest(sent, this.#scene.history);
    this.#groups.onRequest(sent);
    this.#damage.onRequest(sent);
    if (request.type === "reconfigure" && !request.dryRun)
      this.#environment.onReload(sent, 1_000 * request.settings.tier1Ms);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    this.#tokens.onAnswer(sent, answer);
    if (judgedAnswers.has(answer.type)) this.#judgeAnswer(sent.to, sent.request, answer, sent.sentUs);
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    const { nowUs } = this.#scene.world.loop;
    if (input.type === "start") this.#environment.onStart(server, input.boot.config.tier1Us);
    if (input.type === "duplicate")
      this.#twins.onSeen(server, input.envoy, nowUs, this.#scene.world.envoyById(input.envoy)?.departures);
    if (input.type === "link") this.#twins.onLink(server, nowUs);
    this.#damage.onInput(server, input);
    this.#disks.onInput(server, input, effects, nowUs);
    this.#pair.onInput(server, input, effects, nowUs);
  }

  onAgent(envoy: SimEnvoy, _act: AgentAct, message?: AgentRequest | AgentReply): void {
    this.#failed.onAgent(envoy, message);
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    this.#failed.onBoltReply(envoy, by, request, reply);
    this.#refusals.onBoltReply(envoy.id, by, request, reply, this.#scene.world.loop.nowUs);
  }

  check(): void {
    const { processes } = this.#scene.world;
    this.#environment.sample();
    if (++this.#checks % lookEvery !== 0) return;
    const look = this.#lookAt(processes[(this.#checks / lookEvery) % processes.length]);
    if (look !== null) this.#judge(look);
  }

  audit(audit: Audit): void {
    const questions: AdminRequest[] = [{ type: "status" }, { type: "all-views" }, { type: "verify" }];
    for (const [at, server] of audit.running.slice(0, auditedMax).entries()) {
      for (const request of at === 0 ? questions : questions.slice(0, 1)) {
        const sentUs = this.#environment.nowUs;
        const answer = audit.ask(server, request);
        if (answer !== null) this.#judgeAnswer(server, request, answer, sentUs);
      }
    }
  }

  #judgeAnswer(server: SimProcess, request: AdminRequest, answer: AdminAnswer, sentUs: number): void {
    this.#environment.sample();
    const look = this.#lookAt(server);
    if (look === null) return;
    if (answer.type === "status") this.#judge(look);
    else judgeAnswer(look, request, answer, this.#environment.nowUs - sentUs);
  }

  /** Null for a server that would give no answer now. */
  #lookAt(server: SimProcess | undefined): Look | null {
    const status = server === undefined || server.isSlow() || server.isResuming ? null : server.status();
    if (server === undefined || status === null) return null;
    const { history, judges } = this.#scene;
    const problems = new Map(problemsOf(checksOf(server)).map((finding) => [finding.check, finding]));
    const expect = (holds: boolean, text: () => string): void => {
      if (!holds) this.#scene.fail("P10", server, text());
    };
    return { server, status, problems, environment: this.#environment, history, judges, expect };
  }

  #judge(look: Look): void {
    const { world } = this.#scene;
    judgeBolts(look, this.#scene);
    this.#damage.judge(look);
    this.#disks.judge(look, world);
    this.#pair.judge(look, world);
    this.#machines?.judge(look);
    this.#twins.judge(look);
    this.#failed.judge(look);
    this.#refusals.judge(look);
    this.#tokens.judge(look, world.envoys.length);
    this.#groups.judge(look, this.#scene);
    this.#judgeLicense(look);
    this.#judgeClones(look);
    this.#judgeAlarms(look);
  }

  /** The license warns from 90% of its limit and 30 days before its end, and fails at its end. */
  #judgeLicense(look: Look): void {
    const { server, status, environment } = look;
    const { processes, envoys } = this.#scene.world;
    const { counted, nodes, expiresMs } = status.licence;
    const leftMs = (of: SimProcess): number => (expiresMs ?? Infinity) - of.clock.wallMs(environment.nowUs);
    const isClockRead = environment.clocksSteadyUs() > 31_000_000;
    if (isClockRead && leftMs(server) < -1_000) expectCheck(look, "licence", "the license has ended", "failed");
    else if (isClockRead && leftMs(server) < 29.9 * dayMs) expectCheck(look, "licence", "the license ends soon");
    else if (counted >= 0.9 * nodes) expectCheck(look, "licence", `${counted} of ${nodes} seats are taken`);
    else if (
      !environment.struck.excuses("set clock", processes) &&
      processes.every((one) => leftMs(one) > 30.1 * dayMs)
    )
      if (envoys.length * processes.length < 0.9 * nodes) expectNoCheck(look, "licence");
  }

  /** Two servers that run with one key are marked by some bolt within eight heartbeats. */
  #judgeClones({ server, status, environment, expect }: Look): void {
    const twins = environment.withKey(server.id).filter((one) => one.status()?.phase === "member");
    const hadTime = environment.calm.clearForUs("running") >= 8 * environment.heartbeatUs() + 15_000_000;
    if (twins.length < 2 || !this.#scene.judges("P10 two servers with one key had time to show", hadTime)) return;
    const observers = status.bolts.flatMap(({ id }) => (id === server.id ? [] : environment.withKey(id)));
    const views = observers.flatMap((one) => one.status()?.bolts.filter(({ id }) => id === server.id) ?? []);
    if (views.length === 0) return;
    const own = twins.flatMap((one) => one.status()?.bolts.filter(({ id }) => id === server.id) ?? []);
    expect(
      [...views, ...own].some(({ marks }) => marks.includes("duplicate")),
      () => "runs twice, and no bolt says so",
    );
  }

  /** Some checks have their cause only in a fault or an order of a certain kind. */
  #judgeAlarms(look: Look): void {
    const { status, environment, history, problems } = look;
    const { processes } = this.#scene.world;
    for (const { check, bolt } of problems.values()) {
      if (!check.startsWith("journal of ")) continue;
      // A successor has the name of its predecessor.
      const named = status.bolts.find(({ name }) => check === `journal of ${name}`)?.id;
      const authors = processes.filter(({ id, name }) => id === (bolt ?? named) || check === `journal of ${name}`);
      const isTampered = history.events.some((event) => "do" in event && event.do === "tamper-journal");
      if (!isTampered && !environment.mayHaveTwoHistories(...authors.map(({ id }) => id))) expectNoCheck(look, check);
    }
    for (const alarm of status.alarms)
      look.expect(
        "origin" in alarm
          ? environment.mayHaveTwoHistories(alarm.origin)
          : environment.struck.excuses("flood", processes),
        () => `has the alarm ${alarm.kind} without a cause`,
      );
    if (status.unconfirmed !== undefined) expectCheck(look, "unconfirmed", "machines wait to be admitted");
    if (status.foreign.length > 0) {
      const founded = history.requests.filter(({ request }) => request.type === "init").length;
      const mayBeOther = founded > 1 || processes.some(({ name }) => this.#scene.scenario.bolts.each[name]?.standalone);
      look.expect(
        mayBeOther || environment.hasHad("corrupt", "noise"),
        () => "hears another spanner, and there is none",
      );
    }
    const isOff = ({ clock }: SimProcess): boolean =>
      Math.abs(clock.wallMs(environment.nowUs) - look.server.clock.wallMs(environment.nowUs)) > 30_000;
    // A server also sees the times in the rows of others.
    if (problems.has("time") && !environment.struck.excuses("clock", processes) && !processes.some(isOff))
      expectNoCheck(look, "time");
  }
}
