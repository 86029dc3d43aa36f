/**
 * Checks what bolts say about versions (P2): the answers to a publish and its preview, and to status, history, diff and
 * export.
 */
import { tokenPatternOf } from "../../../src/core/pattern/ephemeral.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { decodePolicy } from "../../../src/core/policy/codec.ts";
import type { PolicyDifference } from "../../../src/core/policy/difference.ts";
import { filesOf } from "../../../src/core/policy/file-source.ts";
import { policyDigest } from "../../../src/core/policy/live.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { PolicyAnswer, Published, VersionReport } from "../../../src/core/protocol/policy.ts";
import type { RolloutBrief } from "../../../src/core/protocol/rollouts.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import { sampleSecret } from "../../scenario/sample-crates.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { fingerprintFor } from "./catalog-twin.ts";
import { changesBetween, droppedBetween, plainId } from "./changes-twin.ts";
import { hasSteps, peersOf, runUs, serverOf, spareUs } from "./timeouts.ts";
import { bytesOf, keptVersions, type Publication, type Publications } from "./publications.ts";
import { keepAt } from "./kept-versions.ts";

type AnswerOf<Type> = Extract<PolicyAnswer, { type: Type }>;

/** How things stood when a request came. */
interface Moment {
  readonly machines: number;
  readonly wereAllServed: boolean;
  readonly rollout: RolloutBrief | null;
}

export class Answers implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  /** The requests that came while no version was under way. */
  readonly #settled = new WeakMap<SentRequest, Moment>();

  /** The last run that changed each machine. */
  readonly #changedUs = new WeakMap<SimEnvoy["machine"], number>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  onRun({ machine }: SimEnvoy, { counts }: AppliedRun): void {
    if (counts.changed > 0) this.#changedUs.set(machine, this.#scene.world.loop.nowUs);
  }

  onRequest(sent: SentRequest): void {
    const { request, to } = sent;
    const isCompared = ["config-publish", "config-rollback", "config-status"].includes(request.type);
    if (!isCompared || !this.#scene.judges("P2 an order meets a settled policy", this.#publications.isSettled(sent)))
      return;
    const machines = this.#scene.world.envoys.length;
    this.#settled.set(sent, { machines, wereAllServed: this.#areAllServed(to), rollout: to.status()?.rollout ?? null });
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (!this.#publications.servedBefore.has(sent)) return;
    const wrong = this.#whyWrong(sent, answer);
    if (wrong !== null) this.#scene.fail("P2", sent.to, `the answer to ${sent.request.type} ${wrong}`);
  }

  /**
   * At rest, the history calls the served version live, and a bolt holds the last twenty versions, and else only rivals
   * and those within `policy.keep`.
   */
  audit(audit: Audit): void {
    const publications = this.#publications;
    if (publications.all.length === 0 || !this.#scene.judges("P2 a history had time to spread", spareUs(audit) >= 0))
      return;
    const { history, world } = this.#scene;
    const hasAllFiles = !hasSteps(history, "lose-files");
    for (const server of audit.members.slice(0, 3)) {
      const isWhole = peersOf(server, audit).length === world.processes.length;
      const answer = audit.ask(server, { type: "config-history" });
      const versions = answer?.type === "policy-history" ? answer.versions : [];
      const served = server.status()?.policy ?? null;
      const isPlain = isWhole && server.config.policyAccept === null && !publications.hasAuthors();
      if (!served?.row || !this.#scene.judges("P2 a history is whole", isPlain)) continue;
      const fail = (text: string): void => this.#scene.fail("P2", server, `its history ${text}`, "records");
      // I17 judges whether the live version may be missing.
      const live = versions.find(({ isLive }) => isLive);
      if (live?.tree !== served.tree && live?.isMissing !== true) fail("does not call the served version live");
      if (live?.tree === served.tree && live.isMissing === true) fail("calls the served version missing");
      if (!publications.areAllKnown() || !hasAllFiles) continue;
      const within = new Set(
        keepAt(server) > keptVersions ? versions.slice(-keepAt(server)).map(({ tree }) => tree) : [],
      );
      const older = versions.filter(
        ({ tree, isRival, isHeld }) =>
          isHeld && (isRival === true || within.has(tree) || publications.mayBeFrozen(tree)),
      );
      const kept = new Set([...versions.slice(-keptVersions), ...older].map(({ tree }) => tree));
      const odd = versions.find(({ tree, isHeld }) => isHeld !== kept.has(tree));
      if (odd !== undefined) fail(`${odd.isHeld ? "still holds" : "has lost"} version ${odd.version}`);
      const contents = [...kept].map((tree) => publications.contentOf(tree));
      const named = filesIn(contents);
      // A freeze may name a version of a standalone server, also one that has joined.
      const former = publications.all.filter(
        ({ answer }) => answer?.row === null && publications.mayBeFrozen(answer.tree),
      );
      // The further versions lie among the files themselves, and may have only some of their own.
      const sparing = [...former.map(({ tree }) => tree), ...within];
      const spared = new Set([...within, ...filesIn(sparing.map((tree) => publications.contentOf(tree)))]);
      const stored = [...server.disk.files.held.keys()].filter((digest) => named.has(digest) || !spared.has(digest));
      if (!contents.includes(null) && (stored.length !== named.size || !stored.every((digest) => named.has(digest))))
        fail("names other files than the bolt has stored");
    }
  }

  #whyWrong(sent: SentRequest, answer: AdminAnswer): string | null {
    const isListing = answer.type === "published" || answer.type === "policy-changes" || answer.type === "refused";
    if (isListing && JSON.stringify(answer).includes(sampleSecret)) return "shows a secret";
    switch (answer.type) {
      case "published":
        return this.#whyWrongPublished(sent, answer);
      case "policy-history":
        return this.#whyWrongHistory(sent, answer);
      case "policy-changes":
        return this.#whyWrongDiff(sent, answer);
      case "policy-export":
        return this.#whyWrongExport(sent, answer);
      case "policy-status":
        return this.#whyWrongStatus(sent, answer);
      case "refused":
        return this.#whyWrongRefusal(sent, answer.refusal.code);
      default:
        return null;
    }
  }

  #whyWrongPublished(sent: SentRequest, answer: Published): string | null {
    const { request, to } = sent;
    const publications = this.#publications;
    const before = publications.servedBefore.get(sent) ?? null;
    if (request.type !== "config-publish" && request.type !== "config-rollback") return null;
    const content =
      request.type === "config-publish" ? decodePolicy(bytesOf(request)) : publications.contentOf(answer.tree);
    if (content instanceof Malformed || (content !== null && !isValid(content))) return "accepts an invalid policy";
    if (answer.dryRun !== request.dryRun) return "is wrong about being a dry run";
    if (answer.isNew && before !== null && answer.version <= before.version && !this.#mayBeOutside(to, before))
      return "gives a new version an old number";
    if (request.after !== undefined && request.after !== (before?.tree ?? "")) return "follows an outdated preview";
    const isLive = answer.tree === before?.tree;
    const fences = this.#scene.history.requests.filter(
      (one) =>
        /^(?:takeover|promote)$/u.test(one.request.type) && !isDryRun(one.request) && outcomeOf(one) !== "refused",
    );
    // After a takeover that the live version knows nothing of, the dead bolt may have a later one.
    if (isLive && !answer.isNew && content !== null && content.plan === undefined && this.#isFirstAfter(sent, fences))
      return "leaves the last word to a bolt that was declared dead";
    const old = publications.contentOf(before?.tree ?? null);
    // What a publish is compared with is certain only if no other version can have come while it was under way.
    if (content === null || (before !== null && old === null) || !this.#isAlone(sent)) return null;
    // The live bytes make a new version where that settles a conflict, or brings them to machines or bolts.
    const isUnshared = before?.row === null && (to.config.mode === "spanner" || to.config.peers !== undefined);
    // They also do to skip their plan, or to get other canaries.
    const mayRepeat =
      isUnshared ||
      (fences.length > 0 && !this.#isSettledHere(sent, fences)) ||
      content.plan !== undefined ||
      !publications.areAllKnown() ||
      !publications.areInOneLine();
    if (answer.isNew === isLive && !(isLive && mayRepeat) && !publications.hasAuthors())
      return "is wrong about what is live";
    if (request.dryRun && answer.preview?.after !== (before?.tree ?? "")) return "names another version as live";
    if (!hasChanges(answer, old, content)) return "lists other changes than it makes";
    return old === null ? null : this.#whyWrongLeaving(sent, answer, old, content);
  }

  /** Whether a served version may be no part of the server's history: a cut has undone it, or a join brought it along. */
  #mayBeOutside(server: SimProcess, served: ServedPolicy): boolean {
    const publications = this.#publications;
    const hasJoined = this.#scene.history.requests.some(({ to, request }) => to === server && request.type === "join");
    const isBrought = hasJoined && publications.behind(served).some(({ genesis }) => genesis !== server.genesis());
    return isBrought || publications.mayBeUndone(served);
  }

  /** Whether all other publications have had time to reach every bolt, and none was made since. */
  #isAlone(sent: SentRequest): boolean {
    const others = this.#publications.all.filter((one) => one.sent !== sent);
    const isLast = others.every((one) => one.sent.sentUs < sent.sentUs);
    const isCalm = this.#scene.world.calm.holdsSince(sent.sentUs, "fleet");
    return this.#scene.judges("P2 a publish says exactly what it changes", this.#settled.has(sent) && isLast && isCalm);
  }

  /** Whether the fleet is small, and all of it is served in the spanner of this server. */
  #areAllServed(server: SimProcess): boolean {
    const { envoys } = this.#scene.world;
    const genesis = server.genesis();
    return envoys.length <= 500 && envoys.every((one) => serverOf(this.#scene, one)?.genesis() === genesis);
  }

  /** Packages, links and jobs are judged exactly. A file, folder or account may be kept by what needs it. */
  #whyWrongLeaving(sent: SentRequest, { leaving, rollback }: Published, old: Policy, content: Policy): string | null {
    const { envoys } = this.#scene.world;
    const isSteady = this.#settled.get(sent)?.wereAllServed === true && this.#areAllServed(sent.to);
    if (!isSteady) return null;
    const all = [...new Set(envoys.map(({ hostname }) => hostname))];
    const dropped = droppedBetween(old, content, all);
    // During a rollout, machines that have kept the base may be left out, and those with the candidate may not.
    const sinceUs = sent.sentUs - runUs - this.#scene.scenario.bolts.checkin;
    const candidate = this.#publications.servedBefore.get(sent)?.version;
    const isGiven = ({ machine, hostname, work }: SimEnvoy): boolean =>
      work?.policy?.version === candidate &&
      machine.fingerprint === fingerprintFor(old, hostname) &&
      (this.#changedUs.get(machine) ?? 0) < sinceUs;
    // A machine that has enrolled since the request may be left out too.
    const given = envoys
      .slice(0, this.#settled.get(sent)?.machines)
      .filter((one) => old.plan === undefined || isGiven(one))
      .map(({ hostname }) => hostname);
    const least = given.length === envoys.length ? dropped : droppedBetween(old, content, [...new Set(given)]);
    // On the way back to the base, guards revert all of these but packages. An ephemeral machine may have no guard.
    const back = rollback === undefined ? "no" : this.#goesBack(sent, content);
    const unguarded = (hostnames: readonly string[]): ReadonlyMap<string, number> =>
      droppedBetween(
        old,
        content,
        [...new Set(hostnames)].filter((one) => tokenPatternOf(one) !== null),
      );
    const mostReversible = back === "surely" ? unguarded(all) : dropped;
    const leastReversible = back === "no" ? least : unguarded(given);
    const { stays, jobs } = leaving ?? {};
    const listed = [...(stays?.resources ?? []), ...(jobs?.resources ?? [])];
    const isWhole = listed.length === (stays?.count ?? 0) + (jobs?.count ?? 0);
    if (stays?.resources.some(({ resource }) => resource.startsWith("cron ")) === true) return "says that a job stays";
    for (const id of new Set([...dropped.keys(), ...listed.map(({ resource }) => plainId(resource))])) {
      const machines = listed.reduce((sum, one) => sum + (plainId(one.resource) === id ? one.machines : 0), 0);
      const isPackage = id.startsWith("package ");
      const truly = (isPackage ? dropped : mostReversible).get(id) ?? 0;
      const isWrong = /^(?:package|symlink|cron|service) /u.test(id)
        ? machines > truly || (machines < ((isPackage ? least : leastReversible).get(id) ?? 0) && isWhole)
        : id.startsWith("file ") && machines > truly;
      if (isWrong) return `says that ${id} leaves ${machines} machines, where it leaves ${truly}`;
    }
    return null;
  }

  /** Whether this content leads back to the base of a rollout. One that is running may finish before the answer is made. */
  #goesBack(sent: SentRequest, content: Policy): "no" | "perhaps" | "surely" {
    const { state, base = null, lacksBase } = this.#settled.get(sent)?.rollout ?? {};
    if (base === null || (state !== "running" && state !== "halted")) return "no";
    const bases = this.#publications.contentsNumbered(base);
    const isEqual = (one: Policy): boolean => changesBetween(one, content).every((what) => what.includes(" plan "));
    const equal = bases.filter((one) => one !== undefined && isEqual(one));
    if (state === "halted" && lacksBase !== true && equal.length === bases.length) return "surely";
    return equal.length > 0 || bases.includes(undefined) ? "perhaps" : "no";
  }

  #whyWrongHistory({ to }: SentRequest, { versions, older }: AnswerOf<"policy-history">): string | null {
    if (versions.filter(({ isLive }) => isLive).length > 1) return "calls two versions live";
    const wrong = versions.find((one) => !this.#isTrue(one));
    if (wrong !== undefined) return `has a version ${wrong.version} that nobody has published so`;
    const isListed = ({ answer }: Publication): boolean => versions.some(({ row }) => row === answer?.row);
    const lacked = older > 0 ? undefined : this.#ownOf(to).find((one) => one.answer?.row !== null && !isListed(one));
    return lacked === undefined ? null : `lacks version ${lacked.answer?.version}, which this bolt has confirmed`;
  }

  #isTrue(report: VersionReport): boolean {
    const behind = this.#publications.behind(report);
    const named = behind.find(({ answer }) => report.row !== null && answer?.row === report.row);
    if (named === undefined) return behind.length > 0;
    const { sent, answer } = named;
    const comment = "comment" in sent.request ? sent.request.comment : "";
    const isAsAnswered = report.version === answer?.version && report.tree === answer.tree;
    const isAsOrdered = report.author === sent.to.id && (comment === "" || report.comment === comment);
    return isAsAnswered && isAsOrdered && report.rollback?.to === answer.rollback?.to;
  }

  #whyWrongDiff({ request, to }: SentRequest, answer: AnswerOf<"policy-changes">): string | null {
    const publications = this.#publications;
    const { version, before } = answer;
    if (request.type !== "config-diff") return null;
    if (!isNamed(request.version, version) || !this.#isTrue(version)) return "is about another version";
    const content = publications.contentOf(version.tree);
    if (content === null || !publications.areAllKnown()) return null;
    const olds =
      before === null ? [null] : [...publications.treesNumbered(before)].map((one) => publications.contentOf(one));
    if (before !== null && olds.includes(null)) return null;
    if (!olds.some((old) => hasChanges(answer, old, content))) return "lists other changes than the version has made";
    const isInHistory = (one: Publication): boolean => one.answer?.row !== null && !publications.mayBeCut(one);
    const isOneLine = publications.areInOneLine() && publications.all.every(isInHistory);
    const isPlain = isOneLine && to.config.policyAccept === null && !publications.hasAuthors();
    return isPlain && (before ?? 0) !== version.version - 1
      ? "compares with another version than the one before"
      : null;
  }

  #whyWrongExport(sent: SentRequest, { version, bytes }: AnswerOf<"policy-export">): string | null {
    const { request } = sent;
    const publications = this.#publications;
    const tree = bytes === null ? undefined : policyDigest(bytes);
    if (request.type !== "config-export") return null;
    if (request.version === null) {
      const served = publications.servedBefore.get(sent);
      return tree === served?.tree && version === (served?.version ?? 0) ? null : "is not the served version";
    }
    if (/^\d{1,5}$/u.test(request.version) && version !== Number(request.version)) return "is another version";
    return publications.areAllKnown() && !publications.treesNumbered(version).has(tree ?? "")
      ? "has other bytes"
      : null;
  }

  #whyWrongStatus(sent: SentRequest, { bolts, complete, live }: AnswerOf<"policy-status">): string | null {
    if (complete !== bolts.every(({ missing }) => missing === null)) return "is wrong about being complete";
    if (!this.#isAlone(sent)) return null;
    for (const { bolt, name, serves, missing } of bolts) {
      const truly = this.#scene.world.byId(bolt)?.status()?.policy;
      if (missing === null && truly !== undefined && serves?.tree !== truly?.tree) return `is wrong about ${name}`;
    }
    const own = sent.to.status()?.policy;
    return own?.row && live?.tree !== own.tree && !this.#publications.hasAuthors()
      ? "names another version as live"
      : null;
  }

  /** A bolt knows the versions that it has confirmed, and takes a valid policy. */
  #whyWrongRefusal(sent: SentRequest, code: string): string | null {
    const { request, to } = sent;
    const publications = this.#publications;
    if (request.type === "config-publish") {
      const content = decodePolicy(request.policy);
      const isPlain = !(content instanceof Malformed) && isValid(content) && request.sent === undefined;
      const hasNoCause =
        code === "POLICY_INVALID" || (code === "PLAN_CHANGED" && this.#isAsPreviewed(sent, request.after));
      return isPlain && hasNoCause ? `refuses a sound policy with ${code}` : null;
    }
    if (!("version" in request) || !["VERSION_UNKNOWN", "VERSION_GONE"].includes(code)) return null;
    const own = this.#ownOf(to).find(({ answer }) => `${answer?.version}` === request.version && answer?.row !== null);
    const hasFiles =
      publications.contentOf(own?.tree ?? null)?.crates.some(({ name }) => name === "assets" || name === "team") ===
      true;
    const mayBeGone = request.type === "config-diff" || publications.all.length >= keptVersions || hasFiles;
    const isOnlyOne = publications.areAllKnown() && publications.treesNumbered(Number(request.version)).size === 1;
    const isDue = code === "VERSION_UNKNOWN" || (!mayBeGone && isOnlyOne);
    return own !== undefined && isDue ? `is ${code} for a version that this bolt has confirmed` : null;
  }

  /** Whether this bolt has declared another dead, and every order that may have done so came after the live version. */
  #isFirstAfter(sent: SentRequest, fences: readonly SentRequest[]): boolean {
    const { all, servedBefore } = this.#publications;
    const row = servedBefore.get(sent)?.row ?? null;
    const liveUs = all.find(({ answer }) => answer?.row === row)?.sent.answeredUs ?? null;
    if (row === null || liveUs === null || sent.to.status()?.policy?.row !== row) return false;
    const isLater = (bolt: string): boolean =>
      fences.every(
        ({ answer, sentUs }) => sentUs > liveUs || (answer !== null && "target" in answer && answer.target !== bolt),
      );
    const shown =
      sent.to.status()?.bolts.filter(({ marks }) => marks.includes("fenced") && !marks.includes("orphaned")) ?? [];
    const dead = fences.flatMap(({ to, answer, answeredUs }) =>
      to === sent.to && answer !== null && "target" in answer && (answeredUs ?? Infinity) < sent.sentUs
        ? answer.target
        : [],
    );
    return shown.some(({ id }) => id !== sent.to.id && dead.includes(id) && isLater(id));
  }

  /** Whether the live version was published by a bolt that showed the one takeover so far. */
  #isSettledHere(sent: SentRequest, fences: readonly SentRequest[]): boolean {
    const row = this.#publications.servedBefore.get(sent)?.row;
    const live = this.#publications.all.find(({ answer }) => answer?.row === row);
    return fences.length === 1 && live !== undefined && live.fenced.length > 0;
  }

  #isAsPreviewed(sent: SentRequest, after: string | undefined): boolean {
    return (
      this.#isAlone(sent) && (after === undefined || after === (this.#publications.servedBefore.get(sent)?.tree ?? ""))
    );
  }

  /** What a member has confirmed in its present spanner, and cannot have lost. */
  #ownOf(server: SimProcess): readonly Publication[] {
    const { history } = this.#scene;
    if (server.status()?.phase !== "member") return [];
    const joinedUs =
      history.requests.findLast(({ to, request }) => to === server && request.type === "join")?.sentUs ?? 0;
    return this.#publications.all.filter(
      (one) =>
        one.sent.to === server &&
        one.answer !== null &&
        one.genesis === server.genesis() &&
        one.sent.sentUs > joinedUs &&
        !history.hasRewoundSince(one.sent.sentUs, [server]) &&
        !this.#publications.mayBeVoid(one),
    );
  }
}

function filesIn(policies: readonly (Policy | null)[]): ReadonlySet<string> {
  return new Set(policies.flatMap((one) => (one === null ? [] : filesOf(one))).map(({ digest }) => digest));
}

function isValid({ lines, crates, sources }: Policy): boolean {
  const names = crates.map(({ name }) => name);
  const areKnown = lines.every(
    (line) => !line.match.includes(" ") && line.crates.every((name) => names.includes(name)),
  );
  return areKnown && new Set(names).size === names.length && !sources.some(({ path }) => path.includes(".."));
}

function isNamed(text: string, { version, row }: VersionReport): boolean {
  return text.replace(/^v/iu, "") === `${version}` || row?.startsWith(text.toLowerCase()) === true;
}

function hasChanges({ changes, more }: PolicyDifference, before: Policy | null, after: Policy): boolean {
  const listed = changes.map(({ what, of, name }) => `${what} ${of} ${name}`).sort();
  return more > 0 || listed.join() === changesBetween(before, after).join();
}
