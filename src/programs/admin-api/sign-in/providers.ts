/**
 * Asks providers who a caller is: a person by OpenID Connect's code flow with PKCE, and a job by its identity token
 * (AC-20). This file and issuer.ts have the libraries, so other files import only their types. Methods reject with `Refused`.
 */
import { resolve } from "node:path";
import { decodeJwt } from "jose";
import * as client from "openid-client";
import type { JobSettings, PeopleSettings } from "../../../adapters/config/sign-in.ts";
import { requireSecretMode } from "../../../adapters/os/secrets.ts";
import { textsOf, type Identity } from "./claims.ts";
import { Issuer, settingFile, type IssuerSettings, type Surroundings } from "./issuer.ts";
import { refusedByLibrary, signInRefused } from "./refusals.ts";
import type { Trip } from "./trips.ts";

/** Many providers say when a person last authenticated only if they are given a limit. */
const anyAgeS = 365 * 86_400;

export class Providers {
  readonly #around: Surroundings;
  readonly #issuers = new Map<IssuerSettings, Issuer>();

  constructor(around: Surroundings) {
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
        ...(trip.aim.is === "again" ? { prompt: "login", max_age: "0" } : { max_age: String(anyAgeS) }),
      }).href;
    } catch (caught) {
      throw refusedByLibrary(caught);
    }
  }

  /** `query` is what the provider has sent the browser back with, `tookMs` after the trip began. */
  async person(people: PeopleSettings, trip: Trip, query: string, tookMs: number): Promise<Identity> {
    try {
      const config = await this.#clientOf(people);
      const tokens = await client.authorizationCodeGrant(config, new URL(trip.callback + query), {
        expectedState: trip.state,
        expectedNonce: trip.nonce,
        pkceCodeVerifier: trip.verifier,
        ...(trip.aim.is === "again" && { maxAge: Math.ceil(tookMs / 1_000) }),
      });
      // openid-client relies on TLS in place of the signature.
      const signed = await this.#issuerOf(people).verify(tokens.id_token ?? "", [people.client_id]);
      // Some providers give groups and names only at UserInfo.
      const wanted = [people.name_claim, ...people.rules.flatMap(({ claims }) => Object.keys(claims))];
      const isWhole = wanted.every((name) => textsOf(signed, name).length > 0);
      const more =
        isWhole || config.serverMetadata().userinfo_endpoint === undefined
          ? {}
          : await client.fetchUserInfo(config, tokens.access_token, signed.sub);
      const claims = { ...more, ...signed };
      return { kind: "person", issuer: people.issuer, subject: signed.sub, audience: people.client_id, claims };
    } catch (caught) {
      throw refusedByLibrary(caught);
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

  #issuerOf(settings: IssuerSettings): Issuer {
    const issuer = this.#issuers.get(settings) ?? new Issuer(settings, this.#around);
    this.#issuers.set(settings, issuer);
    return issuer;
  }

  /** The provider is asked each time, so that a person learns of an outage here, where a token still works. */
  async #clientOf(people: PeopleSettings): Promise<client.Configuration> {
    const issuer = this.#issuerOf(people);
    const config = new client.Configuration(await issuer.discover(), people.client_id, {}, this.#proofOf(people));
    config[client.customFetch] = (url, { headers, body }) =>
      issuer.fetch(url, headers, body instanceof URLSearchParams ? body.toString() : undefined);
    return config;
  }

  #proofOf({ client_secret_file: file, client_auth: way }: PeopleSettings): client.ClientAuth {
    if (file === undefined) return client.None();
    const path = resolve(this.#around.dataDir, file);
    requireSecretMode(path);
    return (way === "basic" ? client.ClientSecretBasic : client.ClientSecretPost)(settingFile(path));
  }
}

/** vigocli names the port 443 of an address, and people leave it out. */
function spellingsOf(audience: string): string[] {
  const origin = /^(https:\/\/(?:[^:/]+|\[[^\]]+\]))(?::443)?$/u.exec(audience)?.[1];
  return origin === undefined ? [audience] : [origin, `${origin}:443`];
}
