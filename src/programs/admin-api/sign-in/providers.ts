/**
 * Asks providers who a caller is: a person by OpenID Connect's code flow with PKCE, and a job by its identity token
 * (AC-20). This file and issuer.ts have the libraries, so other files import only their types. Methods reject with `Refused`.
 */
import { decodeJwt } from "jose";
import * as client from "openid-client";
import type { JobSettings, PeopleSettings } from "../../../adapters/config/sign-in.ts";
import { loadClientSecret } from "../../../adapters/config/sign-in-files.ts";
import { authTimeIn, type AuthTimes } from "./auth-times.ts";
import { decidesRole, withUserInfo, type Identity } from "./claims.ts";
import { Endpoints } from "./endpoints.ts";
import { clockToleranceS, Issuer, type IssuerSettings, type Surroundings } from "./issuer.ts";
import { saidFacts } from "./provider-words.ts";
import { refusedByLibrary, RefusedWithFacts, signInRefused } from "./refusals.ts";
import type { Trip } from "./trips.ts";

/** Many providers say when a person last authenticated only if they are given a limit. */
const anyAgeS = 365 * 86_400;
/**
 * The limit for signing in again is the age that counts as new anyway. Glewlwyd refuses 0, and checks the limit again
 * when the person clicks on after the password.
 */
const againAgeS = clockToleranceS;

export class Providers {
  readonly #around: Surroundings;
  readonly #issuers = new Map<IssuerSettings, Issuer>();
  readonly #endpoints = new Map<PeopleSettings, Endpoints>();
  readonly #authTimes: AuthTimes;

  constructor(around: Surroundings, authTimes: AuthTimes) {
    this.#authTimes = authTimes;
    this.#around = around;
  }

  /** Where the browser goes to sign in. */
  async authorizationUrl(people: PeopleSettings, trip: Trip): Promise<string> {
    try {
      return client.buildAuthorizationUrl(await this.#clientOf(people), {
        redirect_uri: trip.callback,
        scope: [...new Set(["openid", ...people.scopes])].join(" "),
        state: trip.state,
        nonce: trip.nonce,
        code_challenge: await client.calculatePKCECodeChallenge(trip.verifier),
        code_challenge_method: "S256",
        ...(trip.aim.is === "again" ? { prompt: "login", max_age: String(againAgeS) } : { max_age: String(anyAgeS) }),
      }).href;
    } catch (caught) {
      throw refusedByLibrary(caught);
    }
  }

  /** `query` is what the provider has sent the browser back with, `tookMs` after the trip began. */
  async person(people: PeopleSettings, trip: Trip, query: string, tookMs: number): Promise<Identity> {
    const beganS = Math.floor((Date.now() - tookMs) / 1_000);
    try {
      const config = await this.#clientOf(people);
      const tokens = await client.authorizationCodeGrant(config, new URL(trip.callback + query), {
        expectedState: trip.state,
        expectedNonce: trip.nonce,
        pkceCodeVerifier: trip.verifier,
      });
      // openid-client relies on TLS in place of the signature.
      const signed = await this.#issuerOf(people).verify(tokens.id_token ?? "", [people.client_id]);
      const provedS = authTimeIn(signed);
      if (provedS !== null) this.#authTimes.onSent(people.issuer);
      if (trip.aim.is === "again") this.#requireProofSince(beganS, people.issuer, provedS);
      // Some providers give groups only at UserInfo, and others let nobody ask there.
      const claims =
        decidesRole(signed, people) || config.serverMetadata().userinfo_endpoint === undefined
          ? signed
          : withUserInfo(signed, await client.fetchUserInfo(config, tokens.access_token, signed.sub));
      return { kind: "person", issuer: people.issuer, subject: signed.sub, audience: people.client_id, claims };
    } catch (caught) {
      if (!(caught instanceof client.AuthorizationResponseError)) throw refusedByLibrary(caught);
      const said = saidFacts([caught.error, caught.error_description ?? ""]);
      throw new RefusedWithFacts(refusedByLibrary(caught).refusal, said);
    }
  }

  async job(jobs: readonly JobSettings[], token: string): Promise<Identity> {
    let next = "give the job's identity token, from an issuer that sign_in.jobs in server.yaml names";
    try {
      // The unverified claim only chooses among the issuers of server.yaml.
      const { iss } = decodeJwt(token);
      const job = jobs.find(({ issuer }) => issuer === iss);
      if (job === undefined) throw signInRefused(`the issuer ${String(iss).slice(0, 200)} is not trusted`, next);
      const { issuer, audience } = job;
      const { origin } = new URL(this.#around.apiUrl());
      next = `give a new identity token with the audience ${audience ?? origin}, and check the server's clock`;
      const claims = await this.#issuerOf(job).verify(token, spellingsOf(audience ?? origin));
      return { kind: "job", issuer, subject: claims.sub, audience, claims };
    } catch (caught) {
      throw refusedByLibrary(caught, next);
    }
  }

  /** Where a provider never sends `auth_time`, the completed trip with `prompt=login` is all the proof there is. */
  #requireProofSince(beganS: number, issuer: string, provedS: number | null): void {
    if (provedS === null) return this.#authTimes.requireNeverSent(issuer);
    if (provedS >= beganS - clockToleranceS) return;
    const next = "sign out at the provider, and sign in again; if that fails too, check the server's clock";
    throw signInRefused("its auth_time shows that the provider has not authenticated you anew", next);
  }

  #issuerOf(settings: IssuerSettings): Issuer {
    return this.#issuers.getOrInsertComputed(settings, () => new Issuer(settings, this.#around));
  }

  /** The provider is asked each time, so that a person learns of an outage here, where a token still works. */
  async #clientOf(people: PeopleSettings): Promise<client.Configuration> {
    const issuer = this.#issuerOf(people);
    const endpoints = this.#endpoints.getOrInsertComputed(people, () => new Endpoints(issuer, people));
    // The library adds no credentials of the client, since `endpoints` does.
    const config = new client.Configuration(await issuer.discover(), people.client_id, {}, () => undefined);
    const file = people.client_secret_file;
    const secret = file === undefined ? null : loadClientSecret(this.#around.dataDir, file);
    config[client.customFetch] = (url, { headers, body }) =>
      body instanceof URLSearchParams ? endpoints.token(url, headers, body, secret) : endpoints.userInfo(url, headers);
    return config;
  }
}

/** vigocli names the port 443 of an address, and people leave it out. */
function spellingsOf(audience: string): string[] {
  const origin = /^(https:\/\/(?:[^:/]+|\[[^\]]+\]))(?::443)?$/u.exec(audience)?.[1];
  return origin === undefined ? [audience] : [origin, `${origin}:443`];
}
