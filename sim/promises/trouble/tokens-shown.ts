/**
 * Checks enrollment tokens (P10): a bolt warns before the end of one that it made for several machines and for more
 * than a week, until that is revoked or replaced, and of no other but those that it has inherited as a standby. What
 * the check says of groups that have machines is judged in groups-shown.ts.
 */
import { enrollmentTokenId } from "../../../src/core/fleet-model/statement.ts";
import { isEphemeralPattern } from "../../../src/core/pattern/ephemeral.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf, type History } from "../history.ts";
import { groupsIn } from "./groups-shown.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";

const check = "enrollment tokens";
const dayMs = 86_400_000;
const slackMs = 60_000;

interface Lasting {
  readonly sent: SentRequest;
  readonly pattern: string;
  readonly count: number;
  readonly noticeMs: number;
}

export class TokensShown {
  readonly #lasting: Lasting[] = [];
  /** The beginnings of ids that somebody has tried to revoke. */
  readonly #unconfirmed: string[] = [];
  /** The ids whose revocation their maker has confirmed. */
  readonly #revoked = new Set<string>();

  onRequest(sent: SentRequest, history: History): void {
    const { request } = sent;
    if (request.type === "token-revoke" && !request.dryRun) this.#unconfirmed.push(request.token.toLowerCase());
    const terms = history.tokenTermsOf(request);
    if (terms === undefined || isDryRun(request)) return;
    const { pattern, count, ttlMs } = terms;
    if (count > 1 && ttlMs > 7 * dayMs)
      this.#lasting.push({ sent, pattern, count, noticeMs: Math.min(14 * dayMs, ttlMs / 4) });
  }

  onAnswer({ to }: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "made-in-future") this.#unconfirmed.push(...answer.made.map(({ id }) => id));
    if (answer.type === "token-revoked" && !answer.dryRun && answer.token.issuer === to.id)
      this.#revoked.add(answer.token.id);
  }

  /** `machines` is the number of machines in the world, so a token for more cannot be spent. */
  judge(look: Look, machines: number): void {
    const { server, status, environment } = look;
    const mayHaveInherited = ({ id, config }: SentRequest["to"]): boolean =>
      config.peers !== undefined &&
      server.config.peers !== undefined &&
      status.bolts.every((one) => one.id !== id || one.marks.includes("fenced"));
    const own = this.#lasting.filter(
      ({ sent }) => (sent.to.id === server.id || mayHaveInherited(sent.to)) && outcomeOf(sent) !== "refused",
    );
    if (own.length === 0) return expectOnlyGroups(look);
    const nowMs = server.license()?.nowMs;
    if (nowMs === undefined || environment.mayHaveTwoHistories(server.id, ...own.map(({ sent }) => sent.to.id))) return;
    const known = own.flatMap(({ sent: { answer }, pattern, count, noticeMs }) => {
      if (answer?.type !== "token-created" || answer.token === null) return [];
      const id = enrollmentTokenId(answer.token);
      const { expiresMs, genesis, issuer } = answer.token.message;
      const isUnconfirmed = this.#unconfirmed.some((text) => id.startsWith(text));
      const isUsable = issuer === server.id && genesis === status.genesis && count > machines && !isUnconfirmed;
      return [{ id, pattern, noticeMs, leftMs: expiresMs - nowMs, isUsable }];
    });
    // An order without an answer may have made a token that warns, or one that replaces another.
    if (!look.judges("P10 all tokens are known", known.length >= own.length)) return;
    const laterThan = (token: (typeof known)[number]): typeof known =>
      known.filter(({ pattern, leftMs }) => pattern === token.pattern && leftMs > token.leftMs);
    const ending = known.filter(({ leftMs, noticeMs }) => leftMs > -slackMs && leftMs < noticeMs + slackMs);
    const open = ending.filter((one) => !this.#revoked.has(one.id) && !laterThan(one).some(({ isUsable }) => isUsable));
    const mayBeRenewed = ({ pattern }: (typeof known)[number]): boolean =>
      isEphemeralPattern(pattern) && this.#lasting.some((one) => one.pattern === pattern && !own.includes(one));
    const due = open.find(
      (one) =>
        one.isUsable &&
        one.leftMs > slackMs &&
        one.leftMs < one.noticeMs - slackMs &&
        laterThan(one).length === 0 &&
        !mayBeRenewed(one),
    );
    if (due !== undefined) expectCheck(look, check, `the token for ${due.pattern} ends soon`);
    else if (open.length === 0) expectOnlyGroups(look);
  }
}

function expectOnlyGroups(look: Look): void {
  if (groupsIn(look.problems.get(check)).hasOthers) expectNoCheck(look, check);
}
