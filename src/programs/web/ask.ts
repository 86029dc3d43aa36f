/** Asks this bolt over the same REST API as vigocli, by the session of this browser. */
import type { RefusalCode } from "../../core/kernel/refusal.ts";
import type { AnswerJson } from "../admin-api/answer-json.ts";
import { printable } from "./printable.ts";
import { planHeader, type PageSession } from "../admin-api/web/page-orders.ts";

export type Answer<Kind extends AnswerJson["answer"]> = Extract<AnswerJson, { readonly answer: Kind }>;
export type Query = Readonly<Record<string, string | number | null>>;

/** What no page of another site can send without the server's leave (T39). */
const headers = { "vigo-page": "1" };

/** A refusal of the server, as its answer tells it. */
export class RefusedByServer extends Error {
  override readonly name = "RefusedByServer";
  readonly code: RefusalCode;
  readonly next: string | undefined;
  readonly retryAfterS: number | undefined;

  constructor({ refusal }: Answer<"refused">) {
    super(refusal.message);
    this.code = refusal.code;
    this.next = refusal.next;
    this.retryAfterS = refusal.retryAfterS;
  }
}

/** Answers in place of a request, by its path and query. */
type Answerer = (address: string) => Promise<AnswerJson>;

let answerer: Answerer | null = null;

/** What the question asks before it waits for anything is answered by `by`. */
export function askBy<Value>(by: Answerer, question: () => Promise<Value>): Promise<Value> {
  answerer = by;
  try {
    return question();
  } finally {
    answerer = null;
  }
}

/** Rejects with `RefusedByServer`, or with a TypeError when the server cannot be reached. */
export async function ask<Kind extends AnswerJson["answer"]>(
  _kind: Kind,
  path: string,
  query: Query = {},
): Promise<Answer<Kind>> {
  const given = Object.entries(query).filter(([, value]) => value !== null && value !== "");
  const text = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  const address = `${path}${text === "" ? "" : `?${text}`}`;
  if (answerer !== null) return accepted(await answerer(address));
  return signedInAnswer(await fetch(`/api/v1${address}`, { headers }));
}

export async function askSession(): Promise<PageSession> {
  const response = await fetch("/api/v1/web/session", { headers });
  return (await signedInAnswer(response)) as unknown as PageSession;
}

/** The page sends an order again when it has no answer after this time. */
const orderTimeoutMs = 30_000;

/** An order or its dry run. Parts of the path in braces are taken from the input. Rejects as `ask` does. */
export async function post<Kind extends AnswerJson["answer"]>(
  path: string,
  input: object,
  plan: string,
): Promise<Answer<Kind>> {
  const fields = new Map<string, unknown>(Object.entries(input));
  const address = path.replace(/\{(\w+)\}/gu, (_whole, name: string) => {
    const part = encodeURIComponent(String(fields.get(name)));
    fields.delete(name);
    return part;
  });
  const response = await fetch(`/api/v1${address}`, {
    method: "POST",
    body: JSON.stringify(Object.fromEntries(fields)),
    headers: { ...headers, "content-type": "application/json", [planHeader]: plan },
    // With the policy of the page some browsers would hide the origin.
    referrerPolicy: "origin",
    signal: AbortSignal.timeout(orderTimeoutMs),
  });
  return answerIn(response);
}

/** An open dialog stays: it may show a token for the only time, or an order whose end is not known. */
function signedInAnswer<Kind extends AnswerJson["answer"]>(response: Response): Promise<Answer<Kind>> {
  const leaves = response.status === 401 && document.querySelector("dialog[open] .order") === null;
  return leaves ? signInAgain() : answerIn(response);
}

/** Signs in with a token, or with the code of a link. */
export async function signIn(proof: { readonly token: string } | { readonly code: string }): Promise<void> {
  const body = JSON.stringify(proof);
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

export async function signOut(): Promise<void> {
  await fetch("/api/v1/web/session", { method: "DELETE", headers });
  location.assign("/sign-in");
}

async function answerIn<Kind extends AnswerJson["answer"]>(response: Response): Promise<Answer<Kind>> {
  return accepted((await response.json()) as AnswerJson);
}

function accepted<Kind extends AnswerJson["answer"]>(given: AnswerJson): Answer<Kind> {
  const answer = printable(given);
  if (answer.answer === "refused") throw new RefusedByServer(answer);
  return answer as Answer<Kind>;
}

/** Never resolves: the page is about to be left. */
function signInAgain(): Promise<never> {
  const here = location.pathname + location.search;
  location.assign(here === "/" ? "/sign-in" : `/sign-in?to=${encodeURIComponent(here)}`);
  return new Promise(() => undefined);
}
