/**
 * Asks a provider's token and UserInfo endpoints, and turns their errors into refusals. No discovery document says how
 * one client has to send its secret, so the ways are tried in turn, and the one that worked goes first next time.
 */
import type { PeopleSettings } from "../../../adapters/config/sign-in.ts";
import { jsonFields } from "../../../adapters/os/small-request.ts";
import type { Issuer, ProviderRequest } from "./issuer.ts";
import { saidFacts, wordsIn } from "./provider-words.ts";
import { errorCodeIn, RefusedWithFacts, signInRefused } from "./refusals.ts";

type HeaderFields = Readonly<Record<string, string>>;

interface Failure {
  readonly status: number;
  readonly code: string | null;
  readonly words: readonly string[];
}

/** One way to present the client: the credentials of a Basic header, or fields of the form. */
interface Way {
  readonly basic?: string;
  readonly fields?: Readonly<Record<string, string>>;
}

export class Endpoints {
  readonly #issuer: Issuer;
  readonly #people: PeopleSettings;
  #firstWay = 0;

  constructor(issuer: Issuer, people: PeopleSettings) {
    this.#issuer = issuer;
    this.#people = people;
  }

  /** A public client has no secret. Rejects with `Refused`. */
  async token(url: string, headers: HeaderFields, form: URLSearchParams, secret: string | null): Promise<Response> {
    const ways = [...waysOf(this.#people, secret).entries()];
    const sent = [secret, form.get("code"), form.get("code_verifier"), ...ways.map(([, { basic }]) => basic)];
    const secrets = sent.flatMap((one) => one ?? []);
    const failures: Failure[] = [];
    for (const [at, way] of [...ways.slice(this.#firstWay), ...ways.slice(0, this.#firstWay)]) {
      const response = await this.#issuer.fetch(url, { ...requestOf(way, headers, form), secrets });
      const failure = response.ok ? null : await failureOf(response);
      // A complaint about the code shows that the client was accepted. An earlier try may have used the code up.
      const isAccepted = failure === null || failure.code === "invalid_grant";
      if (isAccepted) this.#firstWay = at;
      if (failure === null) return response;
      failures.push(failure);
      if (isAccepted) break;
    }
    throw refused(url, failures, secrets);
  }

  /** Rejects with `Refused`. */
  async userInfo(url: string, headers: HeaderFields): Promise<Response> {
    const secrets = headers["authorization"]?.split(" ").slice(1) ?? [];
    const response = await this.#issuer.fetch(url, { headers, secrets });
    if (response.ok) return response;
    const next =
      "have the provider put the claims that the rules name into the ID token, so that UserInfo is not asked";
    throw refused(url, [await failureOf(response)], secrets, next);
  }
}

/** RFC 6749, 2.3.1 has the Basic header percent-encoded, but some providers do not decode it. */
function waysOf({ client_id: id, client_auth: chosen }: PeopleSettings, secret: string | null): Way[] {
  if (secret === null) return [{ fields: { client_id: id } }];
  const spellings = new Set([`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`, `${id}:${secret}`]);
  const ways = {
    basic: [...spellings].map((text) => ({ basic: Buffer.from(text).toString("base64") })),
    post: [{ fields: { client_id: id, client_secret: secret } }],
  };
  return chosen === undefined ? [...ways.basic, ...ways.post] : ways[chosen];
}

function requestOf({ basic, fields }: Way, headers: HeaderFields, form: URLSearchParams): ProviderRequest {
  return {
    headers: basic === undefined ? headers : { ...headers, authorization: `Basic ${basic}` },
    body: new URLSearchParams({ ...Object.fromEntries(form), ...fields }).toString(),
  };
}

async function failureOf(response: Response): Promise<Failure> {
  const body = await response.text();
  const words = [wordsIn(body), response.headers.get("www-authenticate") ?? ""];
  return { status: response.status, code: errorCodeIn(jsonFields(body)["error"]), words };
}

function refused(
  url: string,
  failures: readonly Failure[],
  secrets: readonly string[],
  next?: string,
): RefusedWithFacts {
  const answers = new Set(failures.map(({ code, status }) => code ?? `with status ${status}`));
  const { refusal } = signInRefused(`the provider answers ${[...answers].join(", and then ")}`, next);
  const words = failures.flatMap((one) => one.words);
  return new RefusedWithFacts({ ...refusal, value: url }, saidFacts(words, secrets));
}
