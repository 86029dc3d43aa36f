/** One issuer of identity tokens: the way to it, its discovery document, and the check of a token by its keys. */
import { setTimeout as wait } from "node:timers/promises";
import { createRemoteJWKSet, customFetch, jwtVerify, type JWTVerifyGetKey } from "jose";
import type { ServerMetadata } from "openid-client";
import type { PeopleSettings } from "../../../adapters/config/sign-in.ts";
import { loadProviderCa } from "../../../adapters/config/sign-in-files.ts";
import type { Settings } from "../../../adapters/os/proxy-settings.ts";
import type { Refused } from "../../../adapters/os/refused.ts";
import { jsonFields, smallRequest } from "../../../adapters/os/small-request.ts";
import type { OrderInput } from "../../../core/protocol/journal.ts";
import type { Claims } from "./claims.ts";
import { saidFacts, wordsIn } from "./provider-words.ts";
import { RefusedWithFacts, signInRefused } from "./refusals.ts";

export type IssuerSettings = Pick<PeopleSettings, "issuer" | "ca_file">;

export interface Surroundings {
  readonly dataDir: string;
  /** https://HOST:PORT of the API, which is the usual audience of jobs. */
  readonly apiUrl: () => string;
  readonly proxies: () => Settings;
}

export interface ProviderRequest {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The parts of it that must not reach the log. */
  readonly secrets?: readonly string[];
}

/** Only signatures that nobody but the issuer can make. */
const algorithms = [
  "RS256",
  "RS384",
  "RS512",
  "PS256",
  "PS384",
  "PS512",
  "ES256",
  "ES384",
  "ES512",
  "EdDSA",
  "Ed25519",
];
export const clockToleranceS = 30;
/** Strangers can make the server ask the issuer, so its questions are shared and at least this far apart. */
const discoveryGapMs = 100;

export class Issuer {
  readonly #settings: IssuerSettings;
  readonly #around: Surroundings;
  readonly #keys: JWTVerifyGetKey;
  #discovering: Promise<ServerMetadata> | null = null;
  #discoveredMs = -Infinity;

  constructor(settings: IssuerSettings, around: Surroundings) {
    this.#settings = settings;
    this.#around = around;
    // jose keeps the keys for ten minutes. Without a cooldown it asks for an unknown one at once, as after a rotation.
    this.#keys = createRemoteJWKSet(new URL(settings.issuer), {
      cooldownDuration: 0,
      [customFetch]: () => this.#readKeys(),
    });
  }

  /** The issuer's present discovery document. Rejects with `Refused`. */
  discover(): Promise<ServerMetadata> {
    return (this.#discovering ??= this.#readDocument().finally(() => {
      this.#discovering = null;
      this.#discoveredMs = performance.now();
    }));
  }

  /** Rejects with an error of jose, or with `Refused`. jose takes any audience and age unless it is told otherwise. */
  async verify(token: string, audience: string[]): Promise<Claims & { readonly sub: string }> {
    const { issuer } = this.#settings;
    const checks = { issuer, audience, algorithms, requiredClaims: ["exp"], clockTolerance: clockToleranceS };
    const { payload } = await jwtVerify(token, this.#keys, checks);
    const { sub } = payload;
    if (typeof sub !== "string" || sub === "") throw signInRefused("the token names no subject");
    return { ...payload, sub };
  }

  async fetch(url: string, { secrets, ...request }: ProviderRequest = {}): Promise<Response> {
    if (!url.startsWith("https://") || !URL.canParse(url))
      throw this.#unusable("its discovery document lacks an https address");
    const { ca_file: caFile } = this.#settings;
    const caPem = caFile === undefined ? undefined : loadProviderCa(this.#around.dataDir, caFile);
    const answer = await smallRequest(new URL(url), { proxies: this.#around.proxies(), caPem, ...request });
    if ("failure" in answer)
      throw this.#unusable(answer.failure, url, saidFacts([wordsIn(answer.text ?? "")], secrets));
    const headers = new Headers({ "content-type": answer.headers["content-type"] ?? "" });
    if (answer.status >= 400) headers.set("www-authenticate", answer.headers["www-authenticate"] ?? "");
    return new Response(answer.text || null, { status: answer.status, headers });
  }

  async #readKeys(): Promise<Response> {
    const url = (await this.discover()).jwks_uri ?? "";
    const response = await this.fetch(url);
    if (response.ok) return response;
    const said = saidFacts([wordsIn(await response.text())]);
    throw this.#unusable(`it sends no keys, with status ${response.status}`, url, said);
  }

  async #readDocument(): Promise<ServerMetadata> {
    await wait(Math.max(0, this.#discoveredMs + discoveryGapMs - performance.now()));
    const { issuer } = this.#settings;
    const url = `${issuer.replace(/\/$/u, "")}/.well-known/openid-configuration`;
    const response = await this.fetch(url);
    const text = await response.text();
    const fields = jsonFields(text);
    const named = fields["issuer"];
    if (typeof named !== "string")
      throw this.#unusable(
        `it sends no discovery document, with status ${response.status}`,
        url,
        saidFacts([wordsIn(text)]),
      );
    if (named !== issuer) throw this.#unusable(`it calls itself ${named.slice(0, 200)}`);
    // openid-client checks each field as it uses it.
    return fields as ServerMetadata;
  }

  #unusable(cause: string, url = this.#settings.issuer, said: OrderInput = []): Refused {
    return new RefusedWithFacts(
      {
        code: "PROVIDER_UNAVAILABLE",
        message: `The server cannot use the identity provider (${cause}).`,
        value: url,
        next: "try again, or use an access token; if it lasts, check issuer and ca_file in server.yaml, and the proxy",
      },
      said,
    );
  }
}
