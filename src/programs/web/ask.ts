/** Asks this bolt over the same REST API as vigocli, by the session of this browser. */
import type { RefusalCode } from "../../core/kernel/refusal.ts";
import { roleRefusal, type Role } from "../../core/protocol/access.ts";
import { routes } from "../admin-api/gen/routes.ts";
import { fillPath, queryOf } from "../admin-api/verb-address.ts";
import type { AnswerJson, VerbAnswer, VerbInput, VerbName } from "../admin-api/verbs.ts";
import type { RefusedJson } from "../admin-api/verbs/refusal.ts";
import { planHeader, type PageOrder, type PageSession } from "../admin-api/web/page-orders.ts";
import { apiDescription } from "../admin-api/words.ts";
import { setClock } from "./clock.ts";
import { printable } from "./printable.ts";

/** The fields of a verb's input, with any values: many come from the page's URL, and the server checks them. */
export type Query<Name extends VerbName> = { readonly [Field in keyof VerbInput<Name>]: string | number | null };

/** A page of another site cannot send this header without the server's permission (T39). */
const headers = { "vigo-page": "1" };

/** A refusal in an answer of the server. */
export class RefusedByServer extends Error {
  override readonly name = "RefusedByServer";
  readonly code: RefusalCode;
  /** Without a full stop. */
  readonly next: string | undefined;
  readonly retryAfterS: number | undefined;

  constructor({ refusal }: Pick<RefusedJson, "refusal">) {
    super(refusal.message);
    this.code = refusal.code;
    this.next = refusal.next === apiDescription ? undefined : refusal.next?.replace(/\.$/u, "");
    this.retryAfterS = refusal.retryAfterS;
  }

  /** The question itself is wrong, so asking again is of no use. */
  get isFinal(): boolean {
    return this.code === "REQUEST_INVALID" || this.code === "PATTERN_INVALID" || this.code === "CURSOR_INVALID";
  }

  /** No bolt has such a machine. A silent bolt leaves that open, but its machines would be in this bolt's copy. */
  get isNoEnvoy(): boolean {
    return this.code === "ENVOY_UNKNOWN" || this.code === "ANSWERS_MISSING";
  }
}

/** Answers a question by its path and query, without an HTTP request. */
type Answerer = (address: string) => Promise<AnswerJson>;

let answerer: Answerer | null = null;

/**
 * Runs `question` so that its calls of `ask` are answered by `by` and not over HTTP. This is how live.ts serves the
 * same question from the WebSocket. It holds only for calls that `question` makes before its first `await`.
 */
export function askBy<Value>(by: Answerer, question: () => Promise<Value>): Promise<Value> {
  answerer = by;
  try {
    return question();
  } finally {
    answerer = null;
  }
}

/** The role of the session, as `askSession` last found it. */
let role: Role | undefined;

/**
 * Rejects with `RefusedByServer`, or with a TypeError when the server cannot be reached. A request above the user's
 * role is refused here, because the server would write it into the audit log.
 */
export async function ask<Name extends VerbName>(name: Name, query: Query<Name>): Promise<VerbAnswer<Name>> {
  const { path, rest } = fillPath(name, query);
  const address = path + queryOf(Object.fromEntries(Object.entries(rest).filter(([, value]) => value !== "")));
  if (answerer !== null) return accepted(await answerer(address));
  const needed = routes[name].role;
  const refusal = needed === "viewer" ? null : roleRefusal(role ?? (await askSession()).role, needed);
  if (refusal !== null) throw new RefusedByServer({ refusal });
  return signedInAnswer(await fetch(`/api/v1${address}`, { headers }));
}

export async function askSession(): Promise<PageSession> {
  const session = await signedInAnswer<PageSession>(await fetch("/api/v1/web/session", { headers }));
  role = session.role;
  return session;
}

/** The page sends an order again when it has no answer after this time. */
const orderTimeoutMs = 30_000;

/** Sends an order or its dry run; `plan` is the id that ties the order to its preview. Rejects as `ask` does. */
export async function post<Name extends PageOrder>(name: Name, input: object, plan: string): Promise<VerbAnswer<Name>> {
  const { path, rest } = fillPath(name, input);
  const response = await fetch(`/api/v1${path}`, {
    method: "POST",
    body: JSON.stringify(rest),
    headers: { ...headers, "content-type": "application/json", [planHeader]: plan },
    // Under the page's own referrer policy some browsers would hide the origin.
    referrerPolicy: "origin",
    signal: AbortSignal.timeout(orderTimeoutMs),
  });
  return answerIn(response);
}

/**
 * Reads an answer, or goes to the sign-in page if the session has ended. The page stays while the dialog of an order is
 * open, because it may show a new token that is never shown again, or an order whose outcome is not known.
 */
function signedInAnswer<Answer>(response: Response): Promise<Answer> {
  const leaves = response.status === 401 && document.querySelector("dialog[open] .order") === null;
  return leaves ? signInAgain() : answerIn(response);
}

/** Signs in with a token, or with a link of `vigocli web`. */
export async function signIn(proof: string): Promise<void> {
  const [, code] = proof.split("/sign-in#");
  const body = JSON.stringify(code === undefined ? { token: proof } : { code });
  await answerIn(
    await fetch("/api/v1/web/session", {
      method: "POST",
      body,
      headers: { ...headers, "content-type": "application/json" },
    }),
  );
}

/** A page that is open keeps its session, also while nobody looks at it and it asks for nothing else. */
export function keepSession(): void {
  setInterval(() => void fetch("/api/v1/web/session", { headers }).catch(() => undefined), 300_000);
}

/** Rejects as `ask` does; the session then goes on. */
export async function signOut(): Promise<void> {
  await answerIn(await fetch("/api/v1/web/session", { method: "DELETE", headers }));
  location.assign("/sign-in");
}

async function answerIn<Answer>(response: Response): Promise<Answer> {
  setClock(response.headers.get("date"));
  return accepted((await response.json()) as AnswerJson);
}

/** Escapes unsafe characters in all texts of an answer, and throws if it is a refusal. */
function accepted<Answer>(given: AnswerJson): Answer {
  const answer = printable(given);
  if (answer.answer === "refused") throw new RefusedByServer(answer);
  return answer as Answer;
}

/** Never resolves: the page is about to be left. */
function signInAgain(): Promise<never> {
  const here = location.pathname + location.search;
  location.assign(here === "/" ? "/sign-in" : `/sign-in?to=${encodeURIComponent(here)}`);
  return new Promise(() => undefined);
}
