/** One issuer of identity tokens: the way to it, its discovery document, and the check of a token by its keys. */
import { resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { createRemoteJWKSet, customFetch, jwtVerify, type JWTVerifyGetKey } from "jose";
import type { ServerMetadata } from "openid-client";
import type { PeopleSettings } from "../../../adapters/config/sign-in.ts";
import { loadText } from "../../../adapters/os/files.ts";
import type { Settings } from "../../../adapters/os/proxy-settings.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { jsonFields, smallRequest } from "../../../adapters/os/small-request.ts";
import type { Claims } from "./claims.ts";
import { signInRefused } from "./refusals.ts";

export type IssuerSettings = Pick<PeopleSettings, "issuer" | "ca_file">;

export interface Surroundings {
  readonly dataDir: string;
  /** https://HOST:PORT of the API, which is the usual audience of jobs. */
  readonly apiUrl: () => string;
  readonly proxies: () => Settings;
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
const clockToleranceS = 30;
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
      [customFetch]: async () => this.fetch((await this.discover()).jwks_uri ?? ""),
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

  async fetch(url: string, headers: Record<string, string> = {}, body?: string): Promise<Response> {
    if (!url.startsWith("https://")) throw this.#unusable("its discovery document lacks an https address");
    const { ca_file: caFile } = this.#settings;
    const caPem = caFile === undefined ? undefined : settingFile(resolve(this.#around.dataDir, caFile));
    const answer = await smallRequest(new URL(url), { proxies: this.#around.proxies(), caPem, headers, body });
    if ("failure" in answer) throw this.#unusable(answer.failure);
    return new Response(answer.text || null, { status: answer.status, headers: { "content-type": answer.type } });
  }

  async #readDocument(): Promise<ServerMetadata> {
    await wait(Math.max(0, this.#discoveredMs + discoveryGapMs - performance.now()));
    const { issuer } = this.#settings;
    const response = await this.fetch(`${issuer.replace(/\/$/u, "")}/.well-known/openid-configuration`);
    const fields = jsonFields(await response.text());
    const named = fields["issuer"];
    if (typeof named !== "string")
      throw this.#unusable(`it sends no discovery document, with status ${response.status}`);
    if (named !== issuer) throw this.#unusable(`it calls itself ${named.slice(0, 200)}`);
    // openid-client checks each field as it uses it.
    return fields as ServerMetadata;
  }

  #unusable(cause: string): Refused {
    return new Refused({
      code: "PROVIDER_UNAVAILABLE",
      message: `The server cannot use the identity provider (${cause}).`,
      value: this.#settings.issuer,
      next: "try again, or use an access token; if it lasts, check issuer and ca_file in server.yaml, and the proxy",
    });
  }
}

/** The text of a file that `sign_in` names. It is read at each use, so a new secret or CA needs no reload. */
export function settingFile(path: string): string {
  const text = loadText(path, 4 * 1_024 * 1_024)?.trim() ?? "";
  if (text !== "") return text;
  const message = "A file that sign_in in server.yaml names is missing or empty.";
  throw new Refused({ code: "FILE_MISSING", message, value: path, next: "create it on the server" });
}
