/** Gets a short-lived token of one server for a person or a CI job, and a new one when a job's has ended (AC-25). */
import { randomBytes } from "node:crypto";
import { Refused } from "../../../adapters/os/refused.ts";
import { errorOf } from "../../../core/kernel/errors/catalog.ts";
import { unquoted } from "../../../core/kernel/pasted-text.ts";
import { sanitizeForTerminal } from "../../../core/kernel/text.ts";
import { hashOf } from "../../admin-api/access/caller.ts";
import { AdminClient, CertificateRefused, ClientRefused, type TlsTarget } from "../../admin-api/client.ts";
import { refusedJson } from "../../admin-api/refusal-json.ts";
import type { AnswerJson } from "../../admin-api/verbs.ts";
import type { SignInAnswers } from "../../admin-api/words.ts";
import type { Ask, CliHost } from "../host.ts";
import { jobToken, type JobSource } from "./job-token.ts";
import { loginPath, storeLogin, type Login } from "./logins.ts";
import { boundedInput } from "../../../adapters/os/user-text.ts";

interface Context {
  readonly host: CliHost;
  readonly timeoutMs: number;
}

type Failure = Refused | ClientRefused;
type SignedIn = SignInAnswers["exchange"];

/** The pauses between a job's tries to sign in. */
const retriesMs = [1_000, 2_000, 4_000, 8_000, 15_000, 30_000];

/** Null in a dry run. The code is of use only with a secret that stays in this process. */
export async function signInPerson(target: TlsTarget, context: Context, dryRun: boolean): Promise<SignedIn | null> {
  const { host } = context;
  const { url } = await call("offer", null, target, context);
  if (dryRun) return null;
  const verifier = randomBytes(32).toString("hex");
  const link = sanitizeForTerminal(`${url}?terminal=${hashOf(verifier)}`, 1_000);
  host.err(`Open this link in a browser, and sign in:\n\n  ${link}\n\nThen paste the code that the page shows:\n`);
  const code = unquoted(await boundedInput(firstLine(host.input), 256)).trim();
  if (code !== "") return call("exchange", { code, verifier }, target, context);
  throw new Refused({
    code: "BAD_USAGE",
    message: "No code was given.",
    next: "run it in a terminal; in CI, use --job",
  });
}

async function* firstLine(input: CliHost["input"]): AsyncGenerator<Uint8Array> {
  for await (const chunk of input) {
    const end = chunk.indexOf(0x0a);
    yield end < 0 ? chunk : chunk.subarray(0, end);
    if (end >= 0) return;
  }
}

export async function signInJob(
  target: TlsTarget,
  job: JobSource,
  context: Context,
  dryRun: boolean,
): Promise<SignedIn> {
  return call("exchange", { jobToken: await jobToken(job, target.server, context.host), dryRun }, target, context);
}

export async function signOut(target: TlsTarget, context: Context): Promise<void> {
  await call("end", { token: target.token }, target, context);
}

async function call<Route extends keyof SignInAnswers>(
  route: Route,
  body: object | null,
  target: TlsTarget,
  { timeoutMs }: Context,
): Promise<SignInAnswers[Route]> {
  const answer = await new AdminClient({ ...target, token: "none", timeoutMs }).signIn(route, body);
  if (!("refusal" in answer)) return answer;
  throw new Refused(answer.refusal);
}

/**
 * Asks with the token of a sign-in. When that has ended, a job signs in again and repeats its request, of which the
 * server has carried out nothing. A person is told how to sign in again.
 */
export function askSignedIn(login: Login, connect: (target: TlsTarget) => Ask, context: Context): Ask {
  let ask = connect(login);
  let renewing: Promise<Login> | null = null;
  return async (...asked) => {
    const answer = await ask(...asked);
    if (!isUnauthorized(answer)) return answer;
    if (login.job === undefined) {
      const message = "Your sign-in has ended: it expired or was withdrawn, or the server has restarted.";
      return refusedJson({ code: "UNAUTHORISED", message, next: `vigocli login ${login.server} --sso` });
    }
    renewing ??= renewed(login, login.job, context).finally(() => (renewing = null));
    ask = connect(await renewing);
    const second = await ask(...asked);
    if (isUnauthorized(second)) throw jobSignedOut("The server does not know the token that it has just given.");
    return second;
  };
}

function isUnauthorized(answer: AnswerJson): boolean {
  return answer.answer === "refused" && answer.refusal.code === "UNAUTHORISED";
}

/** If the server is away, that error is passed on, and a command that waits comes back here later. */
async function renewed(login: Login, job: JobSource, context: Context): Promise<Login> {
  const { host } = context;
  const isRefusedForNow = (failure: Failure): boolean => failure instanceof Refused && isPassing(failure);
  try {
    const { token } = await withRetries(() => signInJob(login, job, context, false), isRefusedForNow, host);
    const fresh = { ...login, token: token ?? "" };
    keep(fresh, host);
    return fresh;
  } catch (caught) {
    throw caught instanceof Refused ? jobSignedOut(caught.refusal.message) : caught;
  }
}

/** Whether a provider or server is away, starting or busy. A wrong key or token does not get better by waiting. */
export function isPassing(failure: Failure): boolean {
  const { code } = failure.refusal;
  // A server that is stopping may answer in the words of its HTTP library.
  const isAway = ["UNREACHABLE", "TIMEOUT", "ANSWER_INVALID"].includes(code);
  return !(failure instanceof CertificateRefused) && (isAway || errorOf(code).retry === "later");
}

/** Repeats a job's attempt for about a minute, and then rejects with its last error. */
export async function withRetries<Result>(
  attempt: () => Promise<Result>,
  isWorthIt: (failure: Failure) => boolean,
  host: CliHost,
): Promise<Result> {
  for (const pauseMs of retriesMs) {
    try {
      return await attempt();
    } catch (caught) {
      const isRepeated = (caught instanceof Refused || caught instanceof ClientRefused) && isWorthIt(caught);
      if (!isRepeated || !(await host.pause(pauseMs))) throw caught;
    }
  }
  return attempt();
}

/** Saves the token for the job's later commands. If that fails, they sign in for themselves. */
function keep(login: Login, host: CliHost): void {
  try {
    storeLogin(loginPath(host, login.server), login);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
  }
}

function jobSignedOut(cause: string): Refused {
  const message = `The job's sign-in has ended, and it cannot sign in again. ${cause}`;
  return new Refused({ code: "JOB_SIGNED_OUT", message, next: "run the job again; a rollout goes on without it" });
}
