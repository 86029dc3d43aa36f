/** Works out, from the orders of a run, whether each group of ephemeral machines has a token that will last. */
import { enrollmentTokenId, type SignedEnrollmentToken } from "../../../src/core/fleet-model/statement.ts";
import { append } from "../../../src/core/kernel/collections.ts";
import { isEphemeralPattern, tokenPatternOf, withoutTag } from "../../../src/core/pattern/ephemeral.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import type { SimProcess } from "../../world/process.ts";
import { mayHaveForgotten } from "../enrollment/ground-truth.ts";
import { mayBeInherited } from "../enrollment/kept-tokens.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";

/** `unsure`: an order got no answer, or the bolt need not have heard of it. */
export type Prospect = "no machines" | "a token that will last" | "no token that will last" | "unsure";

interface Viewpoint {
  readonly scene: Scene;
  readonly server: SimProcess;
  readonly status: StatusReport;
}

/** A token that the bolt may take for valid, and has to if it `isSure`. */
interface Candidate {
  readonly leftMs: number;
  readonly noticeMs: number;
  readonly isSure: boolean;
}

/** The manual's bounds of the warning period. */
const notice = { minMs: 2 * 3_600_000, maxMs: 14 * 86_400_000 } as const;
const slackMs = 5_000;

/** What each group has, as this server must see it once all is calm. */
export function groupProspects(from: Viewpoint): Map<string, Prospect> {
  const made = new Map<string, SentRequest[]>();
  for (const sent of ordersOf(from.scene)) {
    const { pattern = "" } = from.scene.history.tokenTermsOf(sent.request) ?? {};
    if (isEphemeralPattern(pattern)) append(made, withoutTag(pattern.toLowerCase()), sent);
  }
  const onRecord = from.server.disk.saved().envoys.flatMap(({ record: { hostname, state } }) => {
    return state.type === "held" || state.type === "granted" ? (tokenPatternOf(hostname) ?? []) : [];
  });
  const patterns = [...new Set(onRecord)];
  const prospects = [...made].map(([group, orders]): [string, Prospect] => {
    const own = patterns.filter((pattern) => withoutTag(pattern) === group);
    if (own.length === 0) return [group, "no machines"];
    const mayBeBanned = own.every((pattern) => ordersOf(from.scene).some((sent) => bans(sent, pattern)));
    return [group, mayBeBanned ? "unsure" : prospectOf(from, orders)];
  });
  return new Map(prospects);
}

function ordersOf({ history }: Scene): SentRequest[] {
  return history.requests.filter((sent) => !isDryRun(sent.request) && outcomeOf(sent) !== "refused");
}

function bans({ request }: SentRequest, pattern: string): boolean {
  return request.type === "envoy-ban" && request.name.toLowerCase() === pattern;
}

/** The valid token that ends last decides. */
function prospectOf(from: Viewpoint, orders: readonly SentRequest[]): Prospect {
  const all: Candidate[] = [];
  for (const order of orders) {
    const { request, answer } = order;
    const terms = from.scene.history.tokenTermsOf(request);
    if (terms === undefined || answer?.type !== "token-created" || answer.token === null) return "unsure";
    const validity = validityOf(from, order, answer.token);
    const leftMs = answer.token.message.expiresMs - from.server.wallMs();
    const noticeMs = Math.min(notice.maxMs, Math.max(notice.minMs, terms.ttlMs / 4));
    if (validity !== "ended") all.push({ leftMs, noticeMs, isSure: validity === "valid" });
  }
  const last = all.filter((one) => !all.some(({ isSure, leftMs }) => isSure && leftMs > one.leftMs));
  // A bolt that knows a token only from its use takes it for younger than it is.
  if (last.every(({ leftMs, noticeMs, isSure }) => leftMs < (isSure ? noticeMs : notice.minMs) - slackMs))
    return "no token that will last";
  const isLasting =
    last.some(({ isSure }) => isSure) && last.every(({ leftMs, noticeMs }) => leftMs > noticeMs + slackMs);
  return isLasting ? "a token that will last" : "unsure";
}

function validityOf(from: Viewpoint, order: SentRequest, token: SignedEnrollmentToken): "valid" | "ended" | "unsure" {
  const { scene, status } = from;
  const { genesis, issuer, pattern, expiresMs } = token.message;
  const id = enrollmentTokenId(token);
  const withdrawals = ordersOf(scene).filter((sent) => {
    const { request, answer } = sent;
    if (answer?.type === "made-in-future") return answer.made.some((one) => one.id === id);
    return bans(sent, pattern) || (request.type === "token-revoke" && id.startsWith(request.token.toLowerCase()));
  });
  // The status of a standalone server names no spanner.
  if (!from.server.disk.saved().rows.some(({ message }) => message.id === genesis)) return "ended";
  if (withdrawals.some((sent) => outcomeOf(sent) === "confirmed" && hasHeardOf(from, sent))) return "ended";
  if (!status.bolts.some((bolt) => bolt.id === issuer && !bolt.marks.includes("orphaned")))
    return mayBeInherited(scene, { order }) ? "unsure" : "ended";
  // A bolt drops the tokens that have expired by its clock, even if that is set back later.
  const mayBeDropped =
    order.to.wallMs() >= expiresMs ||
    scene.history.events.some((one) => "fault" in one && one.fault === "clock-jump" && one.by <= -1_000 * notice.minMs);
  return withdrawals.length === 0 && !mayBeDropped && hasHeardOf(from, order) ? "valid" : "unsure";
}

/** Whether the bolt that took the order still knows it, and is this one or linked to it. */
function hasHeardOf({ scene, server, status }: Viewpoint, { to, sentUs }: SentRequest): boolean {
  const isLinked = to.isServing() && status.bolts.some(({ id, linkUp }) => id === to.id && linkUp === true);
  return (to === server || (isLinked && !scene.world.hasTwin(server.id))) && !mayHaveForgotten(scene, to, sentUs);
}
