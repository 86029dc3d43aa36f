/**
 * What bolts give agents beside their policy. A machine gets only the files and the catalogs for dry runs that are
 * meant for it, makes only dry runs that its authors have signed, and the operator is told what the machine has found.
 */
import { isServed, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { DryRunCatalog, DryRunQuestion, DryRunReport } from "../../../src/core/fleet-model/dry-run.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import { decodePolicy } from "../../../src/core/policy/codec.ts";
import { filesOf } from "../../../src/core/policy/file-source.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { DryRunTarget, Published } from "../../../src/core/protocol/policy.ts";
import { authorsOf } from "../../world/authors.ts";
import { archiveOf } from "../../world/agent-upgrade.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { ordersFor } from "../pauses/orders.ts";
import { catalogGap, isCatalogOf, leftOutCount, resourcesFor } from "./catalog-twin.ts";
import { acceptsFrom } from "./last-word.ts";
import { hasSteps, serverOf } from "./timeouts.ts";
import type { Publications } from "./publications.ts";

interface Trial {
  readonly sent: SentRequest;
  readonly on: DryRunTarget;
  readonly policy: Policy;
  /** Whether nothing stood in its way when it was ordered, and the agent has not restarted since. */
  readonly isPossible: () => boolean;
  /** What the machine has reported since. */
  readonly reports: DryRunReport[];
  /** What the operator was told, until it is compared with those. */
  told: DryRunReport | null;
}

export class Errands implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #trials: Trial[] = [];
  /** The job that each machine was last given under each number, if it had authors then. */
  readonly #jobs = new Map<number, { readonly given: DryRunCatalog; readonly list: string }>();
  readonly #usedReleases = new Map<SimEnvoy, Set<string>>();
  /** The machines whose last answer to a check-in told of a freeze. */
  readonly #frozen = new Set<SimEnvoy>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  onRequest(sent: SentRequest): void {
    const { request, to } = sent;
    if (request.type !== "config-publish" || request.on === undefined) return;
    const { on } = request;
    const policy = decodePolicy(request.policy);
    const machine = this.#scene.world.envoys.find(({ id }) => id === on.envoy);
    const server = machine && serverOf(this.#scene, machine);
    const isLinked = server === to || to.outline()?.links.has(on.bolt) === true;
    const isAllowed = server?.id === on.bolt && acceptsFrom(server, to) && server.genesis() === to.genesis();
    const life = isLinked && isAllowed && machine?.servedBy ? machine.life() : null;
    const isPossible = (): boolean => machine?.life() === life;
    if (!(policy instanceof Malformed)) this.#trials.push({ sent, on, policy, isPossible, reports: [], told: null });
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "published" && !answer.dryRun) return this.#judgeStandby(sent, answer);
    const trial = this.#trials.find((one) => one.sent === sent);
    if (trial === undefined) return;
    const fail = (text: string): void => this.#scene.fail("P3", sent.to, `a dry run on ${trial.on.hostname} ${text}`);
    if (answer.type === "refused") {
      const { code } = answer.refusal;
      const isDue = trial.isPossible() && this.#scene.world.calm.holdsSince(sent.sentUs, "fleet");
      if (
        this.#scene.judges("P3 a dry run reaches its machine", isDue) &&
        !this.#publications.hasAuthors() &&
        code !== "BUSY"
      )
        fail(`is refused with ${code}`);
    }
    if (answer.type !== "published") return;
    const { on } = answer;
    if (on === undefined) return fail("has not asked the machine");
    // The bolt adds what it has kept from the machine. Simulated machines list nothing as skipped.
    trial.told = { ...on, outcomes: on.outcomes.filter(({ result }) => result !== "skipped") };
    if (on.counts.skipped !== leftOutCount(trial.policy, on.hostname)) fail("is wrong about what is left out");
    if (on.isMatched !== (resourcesFor(trial.policy, on.hostname) !== null)) fail("is wrong about its line");
    if (on.outcomes.length + on.more !== on.counts.changed + on.counts.skipped) fail("miscounts what it does not list");
  }

  /** A bolt answers the operator before the machine, so the two are compared a moment later. */
  check(): void {
    const textOf = ({ counts: { ok, changed }, outcomes, error }: DryRunReport): string =>
      [ok, changed, error, ...outcomes.map(({ id }) => id)].join();
    for (const trial of this.#trials) {
      const { told, reports, sent, on } = trial;
      trial.told = null;
      if (told !== null && reports.length > 0 && !reports.some((one) => textOf(one) === textOf(told)))
        this.#scene.fail("P3", sent.to, `a dry run on ${on.hostname} tells other things than the machine has found`);
    }
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (isServed(reply)) {
      if (reply.pauses?.pauses.some(({ kind }) => kind === "freeze") === true) this.#frozen.add(envoy);
      else this.#frozen.delete(envoy);
    }
    if (request.type === "file-part") this.#judgeFile(envoy, by, request, reply);
    if (request.type !== "dry-run") return;
    const { question } = request;
    if (question.type === "result") return this.#judgeReport(envoy, question);
    if (reply.type !== "dry-run") return;
    if (question.type === "published") return this.#judgeVersion(by, question, reply);
    const catalog = reply.catalog && { bytes: reply.catalog };
    const ordered = this.#trials
      .filter(({ on, sent }) => on.envoy === envoy.id && acceptsFrom(by, sent.to))
      .map(({ on, policy }) => resourcesFor(policy, on.hostname));
    if (!ordered.some((wanted) => isCatalogOf(catalog, wanted))) {
      const last = ordered.at(-1);
      const what = last === undefined ? "that nobody may order" : `of the wrong catalog; ${catalogGap(catalog, last)}`;
      this.#scene.fail("P3", by, `gives ${envoy.hostname} a dry run ${what}`, "authority");
    }
    const list = envoy.authors?.trust.list;
    if (list !== undefined) this.#jobs.set(question.job, { given: reply, list });
  }

  #judgeReport(envoy: SimEnvoy, { job, report }: Extract<DryRunQuestion, { type: "result" }>): void {
    if (report === null) return;
    for (const trial of this.#trials) if (trial.on.envoy === envoy.id) trial.reports.push(report);
    const authors = authorsOf(this.#scene.world);
    const { given, list: hash = "" } = this.#jobs.get(job) ?? {};
    const list = authors.lists.get(hash);
    this.#jobs.delete(job);
    if (report.error !== null || list === undefined || list.need === 0 || envoy.authors?.trust.list !== hash) return;
    const release = given?.signing?.release ?? null;
    const used = this.#usedReleases.get(envoy) ?? new Set();
    const id = release === null ? "" : sha256Hex(release.bytes);
    const { history, struck } = this.#scene;
    const isForgotten = hasSteps(history, "pin-authors") || struck.excuses("agent image", [envoy]);
    const isSpent =
      used.has(id) && this.#scene.judges("P3 a machine remembers the dry runs that it has made", !isForgotten);
    if (release === null || !authors.carriesEnough(release, "vigo-dry-run", list) || isSpent)
      this.#scene.fail(
        "P3",
        null,
        `${envoy.hostname} makes a dry run that its authors have not signed for this use`,
        "authority",
      );
    this.#usedReleases.set(envoy, used.add(id));
  }

  #judgeVersion(by: SimProcess, asked: Extract<DryRunQuestion, { type: "published" }>, given: DryRunCatalog): void {
    const publications = this.#publications;
    const { policy: served = null, rollout } = by.status() ?? {};
    const fail = (text: string): void => this.#scene.fail("P3", by, `a dry run of version ${given.version} ${text}`);
    // For a machine that waits for its wave, the base is the live version.
    const isBase = rollout !== undefined && given.isLive && given.version === (rollout.base ?? 0);
    const live = isBase ? given.version : (served?.version ?? 0);
    if (given.version !== Number(asked.version ?? live)) return fail("is not what was asked for");
    if (given.isLive ? given.version !== live : asked.version === null) return fail("is wrong about the live version");
    const isLive = given.isLive && !isBase;
    if (served === null || given.version === 0 || (!isLive && !publications.areAllKnown())) return;
    const trees = isLive ? [served.tree] : [...publications.treesNumbered(given.version)];
    const fits = (content: Policy | null): boolean =>
      content === null || isCatalogOf(given.catalog && { bytes: given.catalog }, resourcesFor(content, given.hostname));
    if (!trees.some((tree) => fits(publications.contentOf(tree)))) fail(`has another catalog for ${given.hostname}`);
  }

  #judgeFile(
    envoy: SimEnvoy,
    by: SimProcess,
    request: Extract<AgentRequest, { type: "file-part" }>,
    reply: AgentReply,
  ): void {
    if (reply.type !== "file-part" || request.from > 0) return;
    if (request.digest === archiveOf(by.config.softwareVersion).digest) return;
    // The bolt decides before it reads, so another version may be live by the time of its reply.
    const publications = this.#publications;
    const names = (content: Policy | null): boolean =>
      content === null ||
      (resourcesFor(content, request.hostname) ?? []).some(
        (one) => "source" in one && one.source?.digest === request.digest,
      );
    // A frozen machine needs the files of the version that its freeze has named.
    const freezes = this.#frozen.has(envoy) ? ordersFor(this.#scene.history, request.hostname, "freeze") : [];
    const frozen = freezes.flatMap((sent) => publications.frozenBy(sent));
    const isFrozen = frozen.some((tree) => typeof tree === "string" && names(publications.contentOf(tree)));
    if (!this.#scene.judges("P3 a file is not one of a frozen version", !isFrozen)) return;
    const served = by.status()?.policy ?? null;
    if (served !== null && (publications.keptAt(by) ?? [publications.contentOf(served.tree)]).some(names)) return;
    const trees = publications.isSettled()
      ? [served?.tree ?? null]
      : publications.all.flatMap(({ tree }) => tree ?? []);
    const mayBeRenamed = hasSteps(this.#scene.history, "rename", "rename-with", "enroll-again");
    if (!mayBeRenamed && !trees.some((tree) => names(publications.contentOf(tree))))
      this.#scene.fail(
        "P3",
        by,
        `gives ${request.hostname} a file that version ${served?.version} does not give it`,
        "authority",
      );
  }

  /** With `sync: one`, a publish is confirmed only when the standby has its files. */
  #judgeStandby({ to: server, sentUs }: SentRequest, { tree }: Published): void {
    const { world, history } = this.#scene;
    const standby = world.byId(server.status()?.standbys?.[server.id] ?? server.id);
    const mayDiffer = hasSteps(history, "set-sync", "lose-files", "repair");
    if (server.config.peers?.sync !== "one" || standby === undefined) return;
    if (!this.#scene.judges("P2 a standby has kept its files", !mayDiffer)) return;
    if (!this.#scene.judges("P2 no restore follows a publish", !history.hasRewoundSince(sentUs, [server, standby])))
      return;
    const content = this.#publications.contentOf(tree);
    const lacked = content && filesOf(content).find(({ digest }) => !standby.disk.files.held.has(digest));
    if (lacked) this.#scene.fail("P2", server, `confirms a publish while its standby lacks ${lacked.path}`);
  }
}
