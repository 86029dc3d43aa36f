/** What `envoys token create`, `renew`, `list`, `revoke` and `uses` answer is true. */
import { statementLimits } from "../../../src/core/fleet-model/statement.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { UsedEnrollmentToken } from "../../../src/core/protocol/enrollment-tokens.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf, type TokenTerms } from "../history.ts";
import { askedBy, mayBeCut, mayHaveForgotten, type GroundTruth, type Question } from "./ground-truth.ts";
import { isSurelyInherited, mayBeInherited, mustOutliveMaker } from "./kept-tokens.ts";
import { isStillThere, type Token, type Tokens, type Use } from "./tokens.ts";
import { withoutTag } from "../../../src/core/pattern/ephemeral.ts";

type AnswerOf<Type> = Extract<AdminAnswer, { type: Type }>;

/** The audit asks for the machines of so many tokens. */
const auditedTokens = 3;

export class TokenAnswers {
  readonly #truth: GroundTruth;
  readonly #tokens: Tokens;

  constructor(truth: GroundTruth, tokens: Tokens) {
    this.#truth = truth;
    this.#tokens = tokens;
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const { request } = sent;
    const terms = this.#truth.scene.history.tokenTermsOf(request);
    if (request.type === "token-renew") this.#judgeRenewal(sent, request.token, answer);
    if (terms !== undefined) this.#judgeCreation(sent, terms, answer);
    else if (request.type === "token-revoke") this.#judgeRevocation(sent, request, answer);
    else if (answer.type === "token-list") this.#judgeList(sent, answer);
    else if (request.type === "token-envoys" && answer.type === "token-envoys" && request.after === "")
      this.#judgeEnvoys(sent, request.token, answer);
  }

  audit(audit: Audit): void {
    const { members } = audit;
    const { scene } = this.#truth;
    const to = members.at(-1);
    if (to === undefined || members.length > 20 || !scene.machines.hasAllMachines() || this.#tokens.byId.size === 0)
      return;
    const question = { to, sentUs: scene.world.loop.nowUs };
    const list = audit.ask(to, { type: "token-list" });
    if (list?.type === "token-list") this.#judgeList(question, list);
    for (const token of [...this.#tokens.byId.keys()].slice(-auditedTokens)) {
      const answer = audit.ask(to, { type: "token-envoys", token, after: "" });
      if (answer?.type === "token-envoys") this.#judgeEnvoys(question, token, answer);
    }
  }

  /**
   * A token can be renewed until it expires: at any bolt that reaches its maker, and there also after a founding or a join.
   * The last token of a group can be renewed afterwards too, where its machines are.
   */
  #judgeRenewal(sent: SentRequest, id: string, answer: AdminAnswer): void {
    const { scene, clocks } = this.#truth;
    const old = this.#tokens.byId.get(id);
    if (old === undefined || answer.type !== "refused" || answer.refusal.code !== "VOUCHER_UNKNOWN") return;
    const isAtMaker =
      old.order.to === sent.to &&
      old.signed.message.expiresMs > clocks.latestOfAllMs() &&
      !mayHaveForgotten(scene, sent.to, old.order.sentUs);
    if (isAtMaker || (!answer.refusal.message.includes("did not answer") && this.#isKept(old, sent, [])))
      scene.fail("P2", sent.to, "refuses to renew a token that has not expired");
    else if (this.#isLastOfGroupAt(old, sent))
      scene.fail("P2", sent.to, "refuses to renew the last token of a group whose machines it has");
  }

  #isLastOfGroupAt(token: Token, renewal: SentRequest): boolean {
    const { to, sentUs } = renewal;
    const { scene, applicants } = this.#truth;
    const { pattern, expiresMs } = token.signed.message;
    const hasRival = scene.history.requests.some((sent) => {
      const asked = sent === token.order || sent === renewal ? undefined : scene.history.tokenTermsOf(sent.request);
      if (asked === undefined || withoutTag(asked.pattern.toLowerCase()) !== withoutTag(pattern)) return false;
      return sent.answer?.type === "token-created"
        ? (sent.answer.token?.message.expiresMs ?? 0) >= expiresMs
        : outcomeOf(sent) !== "refused";
    });
    if (hasRival || this.#tokens.mayBeRevoked(token) || this.#tokens.mayBeVoid(token)) return false;
    // A bolt out of touch may never have heard of this one.
    const isTold = to === token.order.to || token.contacts.includes(to);
    if (!isTold || mayHaveForgotten(scene, to, token.order.sentUs)) return false;
    return token.uses.some((use) => {
      const { machine, owner, atUs } = use;
      const isKept = isStillThere(scene, use) && applicants.takeOutsOf(machine).length === 0;
      return machine.envoy.isEphemeral && owner === to && atUs < sentUs && isKept;
    });
  }

  #judgeCreation({ to, sentUs }: Question, asked: TokenTerms, answer: AdminAnswer): void {
    const { scene, clocks } = this.#truth;
    const isCountValid = asked.count >= 1 && asked.count <= statementLimits.count;
    if (answer.type === "refused" && answer.refusal.code === "COUNT_INVALID" && isCountValid)
      scene.fail("P6", to, `refuses a token for ${asked.count} machines`);
    if (answer.type !== "token-created" || answer.token === null) return;
    const { pattern, count, expiresMs } = answer.token.message;
    const madeMs = expiresMs - asked.ttlMs;
    const isInTime = clocks.earliestMs(to, sentUs) <= madeMs && madeMs <= clocks.latestOfAllMs();
    if (
      !isCountValid ||
      count !== asked.count ||
      withoutTag(pattern) !== withoutTag(asked.pattern.toLowerCase()) ||
      !isInTime
    )
      scene.fail("P6", to, "makes a token with other terms than it was asked for", "safety");
  }

  #judgeRevocation(
    sent: SentRequest,
    asked: Extract<AdminRequest, { type: "token-revoke" }>,
    answer: AdminAnswer,
  ): void {
    const { scene, clocks } = this.#truth;
    const meant = [...this.#tokens.byId.values()].filter(({ id }) => id.startsWith(asked.token));
    if (answer.type === "token-revoked") {
      const { id } = answer.token;
      const isAmbiguous = meant.some(
        (token) => token.id !== id && this.#isKept(token, sent, []) && token.order.to === sent.to,
      );
      if (!id.startsWith(asked.token) || isAmbiguous)
        scene.fail("P2", sent.to, "revokes a token that may not be meant", "safety");
    }
    if (answer.type !== "refused") return;
    if (answer.refusal.code === "STORAGE_READONLY" && sent.to.status()?.storeFailed === null)
      scene.fail("P2", sent.to, "refuses to revoke a token because another bolt cannot write");
    if (answer.refusal.code !== "VOUCHER_UNKNOWN") return;
    const isOpen = asked.terms !== null && asked.terms.expiresMs > clocks.latestOfAllMs();
    const isAllAsked = !answer.refusal.message.includes("did not answer");
    if (isOpen || (isAllAsked && meant.some((token) => this.#isKept(token, sent, []))))
      scene.fail("P2", sent.to, "refuses to revoke a token that is open");
  }

  #judgeList(question: Question, { tokens: listed, more, missing }: AnswerOf<"token-list">): void {
    const { scene } = this.#truth;
    const fail = (what: string): void => scene.fail("P6", question.to, `lists ${what}`, "records");
    const shown = new Map(listed.map((one) => [one.id, one]));
    for (const token of this.#tokens.byId.values()) {
      const one = shown.get(token.id);
      shown.delete(token.id);
      const wrong = one === undefined ? null : this.#whatIsWrong(question, token, one, missing);
      if (wrong !== null) fail(`a token ${wrong}`);
      if (one === undefined && !more && this.#isKept(token, question, missing)) fail("not all open tokens");
      else if (one === undefined && !more && mustOutliveMaker(this.#truth, token, question, missing))
        fail("nothing of a token whose maker is gone or has forgotten it");
    }
    const unanswered = scene.history.requests.filter(
      (sent) =>
        scene.history.tokenTermsOf(sent.request) !== undefined &&
        !isDryRun(sent.request) &&
        outcomeOf(sent) === "uncertain",
    );
    if (shown.size > unanswered.length) fail("a token that nobody has made");
  }

  #whatIsWrong(
    question: Question,
    token: Token,
    shown: UsedEnrollmentToken,
    missing: readonly string[],
  ): string | null {
    const { scene, clocks, knowledge } = this.#truth;
    const { to, sentUs } = question;
    const { pattern, count, expiresMs, issuer } = token.signed.message;
    if (shown.pattern !== pattern || shown.count !== count || shown.expiresMs !== expiresMs || shown.issuer !== issuer)
      return "with other terms";
    const listers = shown.keptBy === undefined ? [token.order.to] : scene.world.processes;
    if (listers.every((one) => clocks.earliestMs(one, sentUs) >= expiresMs && !mayHaveForgotten(scene, one, Infinity)))
      return "that has expired";
    if (shown.heir !== undefined && !mayBeInherited(scene, token)) return "as inherited that no standby has";
    if (shown.cancelled !== undefined) {
      const isWrong = !this.#tokens.mayBeVoid(token) || isSurelyInherited(scene, token, question);
      return isWrong ? "as cancelled that is good" : shown.isRevoked ? null : "as cancelled and open";
    }
    if (shown.isRevoked && !this.#tokens.mayBeRevoked(token)) return "as revoked that nobody has revoked";
    if (!shown.isRevoked && token.revocations.some((news) => knowledge.knows(to, news, sentUs)))
      return "as open that was revoked";
    if (shown.used === null || !scene.machines.hasAllMachines()) return null;
    if (shown.used < this.#visible(this.#tokens.lastingUses(token), question, missing).length)
      return "with too few uses";
    // After a restore or a doubtful answer, one machine may have used it at two bolts.
    const mayCountTwice =
      scene.history.hasRewoundSince(token.order.sentUs) ||
      [...token.askers.keys()].some(({ key }) => key.lastAnswer?.request.again === true);
    const mostUses = this.#tokens.mostUses(token) + token.clonedAskers.size;
    if (!scene.judges("P6 no machine has used a token at two bolts", !mayCountTwice)) return null;
    const surplus = shown.used - mostUses;
    // The count of a token with {id} is of the places that are taken at each bolt, and such a machine takes one at both.
    const isExplained = surplus > 0 && surplus <= endedInAdoption(token, askedBy(scene, question, missing));
    const isDue = scene.judges("P6 no machine has ended while it was adopted", !isExplained, "counted-twice", [to]);
    return isDue && surplus > 0 ? "with too many uses" : null;
  }

  #judgeEnvoys(question: Question, id: string, { envoys, next, missing }: AnswerOf<"token-envoys">): void {
    const { scene, applicants, knowledge } = this.#truth;
    const token = this.#tokens.byId.get(id);
    if (token === undefined || !scene.machines.hasAllMachines()) return;
    const fail = (what: string): void =>
      scene.fail("P6", question.to, `lists the envoys of a token ${what}`, "records");
    for (const { envoy, hostname } of envoys) {
      const machine = applicants.get(envoy);
      if (machine === undefined || (!token.askers.has(machine) && machine.askingSinceUs === null))
        fail(`with ${hostname}, which never used it`);
      else if (
        machine.removal !== null &&
        knowledge.isKnownToAll(machine.removal.news, question.sentUs) &&
        machine.askingSinceUs === null &&
        scene.judges("P6 no cut has voided a machine's removal", !mayBeCut(scene))
      )
        fail(`with ${hostname}, which is out`);
    }
    if (next !== null) return;
    const uses = token.uses.filter((use) => !use.machine.envoy.isEphemeral || isStillThere(scene, use));
    for (const { machine } of this.#visible(uses, question, missing)) {
      if (applicants.takeOutsOf(machine).length === 0 && !envoys.some(({ envoy }) => envoy === machine.envoy.id))
        fail(`without ${machine.envoy.hostname}`);
    }
  }

  /** The uses at bolts that have answered the question, and that have forgotten nothing since. */
  #visible(uses: readonly Use[], question: Question, missing: readonly string[]): Use[] {
    return uses.filter(
      ({ owner, atUs, sinceUs }) =>
        owner !== null && atUs < question.sentUs && this.#hasAnswered(owner, sinceUs, question, missing),
    );
  }

  /** Whether the maker has the token as open, and has answered the question. */
  #isKept(token: Token, question: Question, missing: readonly string[]): boolean {
    const { order, signed } = token;
    const isOpen = signed.message.expiresMs > this.#truth.clocks.latestOfAllMs() && !this.#tokens.mayBeVoid(token);
    const isOlder = (order.answeredUs ?? Infinity) < question.sentUs;
    return isOpen && isOlder && this.#hasAnswered(order.to, order.sentUs, question, missing);
  }

  #hasAnswered(server: SimProcess, sinceUs: number, question: Question, missing: readonly string[]): boolean {
    const { scene } = this.#truth;
    return askedBy(scene, question, missing).includes(server) && !mayHaveForgotten(scene, server, sinceUs);
  }
}

/** The number of ephemeral machines that are down, and that one of these bolts has adopted while another still holds them. */
function endedInAdoption({ askers }: Token, bolts: readonly SimProcess[]): number {
  const records = bolts.flatMap(({ disk }) => disk.saved().envoys.map(({ record }) => record));
  return [...askers.keys()].filter(({ envoy }) => {
    if (!envoy.isEphemeral || envoy.isUp()) return false;
    const states = records.filter((record) => record.envoy === envoy.id).map(({ state }) => state);
    const isAdopted = states.some((state) => state.type === "granted" && state.how === "adopted");
    return isAdopted && states.some(({ type }) => type === "held");
  }).length;
}
