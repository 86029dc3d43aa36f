/**
 * A real OpenID provider on loopback, with a private CA. Its name is localhost, so for a browser it is another site
 * than the servers at 127.0.0.1. It also signs the tokens of jobs, and hands them out as GitHub Actions does.
 */
import { generateKeyPairSync, randomUUID, type KeyObject } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer as plainServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { decodeJwt, SignJWT } from "jose";
import Provider from "oidc-provider";
import { onTestFinished } from "vitest";
import { openTls } from "../../src/adapters/crypto/tls.ts";
import { roles } from "../../src/core/protocol/access.ts";
import { tempFolder } from "./temp-folder.ts";

export type Claims = Record<string, unknown>;

export const clientSecret = "the-secret-of-the-client";
export const pushToMain = {
  sub: "repo:acme@7/policy@42:ref:refs/heads/main",
  repository_id: "42",
  ref: "refs/heads/main",
  event_name: "push",
};
export const newKey = (): KeyObject => generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;

/** Listens on loopback until the test ends, and gives the port. */
export async function listening(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

export class IdentityProvider {
  /** By subject. The provider gives these claims only at UserInfo. */
  readonly accounts = new Map<string, Claims>();
  port = 0;
  isDown = false;
  passwordsTyped = 0;
  /** Makes the ID token that is sent in place of the real one. */
  forge: ((claims: Claims) => Promise<string>) | null = null;
  /** May answer a request in place of the provider, and then returns true. */
  intercept: ((request: IncomingMessage, response: ServerResponse) => boolean) | null = null;
  readonly #folder = tempFolder();
  readonly #servers: readonly string[];
  #key = newKey();
  #kid = "";
  #provider: Provider | null = null;

  private constructor(servers: readonly string[]) {
    this.#servers = servers;
  }

  /** `servers` are the URLs of those whose redirect addresses are registered. */
  static async start(servers: readonly string[]): Promise<IdentityProvider> {
    const made = new IdentityProvider(servers);
    const path = (name: string): string => join(made.#folder, name);
    const paths = { certFile: path("cert"), keyFile: path("key"), caFile: path("ca"), caKeyFile: path("ca_key") };
    const { certPem: cert, keyPem: key } = await openTls(paths, { hostname: "localhost", sans: [], nowMs: Date.now() });
    writeFileSync(path("secret"), `\ufeff${clientSecret}\r\n`, { mode: 0o600 });
    made.port = await listening(
      createServer({ cert, key }, (request, response) => void made.#answer(request, response)),
    );
    made.rotateKey();
    return made;
  }

  get issuer(): string {
    return `https://localhost:${this.port}`;
  }

  /** The line for server.yaml. A group has the role of its name, and a push to main publishes. */
  settings(people: object = {}, job: object = {}): string {
    const trust = { issuer: this.issuer, ca_file: join(this.#folder, "ca") };
    const client = { client_id: "vigo", client_secret_file: join(this.#folder, "secret") };
    const rules = roles.map((role) => ({ role, claims: { groups: role } }));
    const publish = { name: "policy", role: "publisher", claims: { repository_id: 42, ref: pushToMain.ref } };
    const jobs = [{ kind: "github", ...trust, rules: [publish], ...job }];
    return `sign_in: ${JSON.stringify({ people: { ...trust, ...client, rules, ...people }, jobs })}\n`;
  }

  sign(claims: Claims, key: KeyObject | Uint8Array = this.#key, alg = "ES256"): Promise<string> {
    const payload = { iss: this.issuer, exp: Math.floor(Date.now() / 1_000) + 300, ...claims };
    return new SignJWT(payload).setProtectedHeader({ alg, kid: this.#kid }).sign(key);
  }

  /** The environment of a job of GitHub Actions. */
  async actions(): Promise<Record<string, string>> {
    const server = plainServer(({ url = "", headers }, response) => {
      const query = new URL(url, this.issuer).searchParams;
      if (headers.authorization !== "Bearer runner" || !query.has("api-version")) response.writeHead(403).end();
      else
        void this.sign({ ...pushToMain, aud: query.get("audience") }).then((value) =>
          response.end(JSON.stringify({ value })),
        );
    });
    const url = `http://127.0.0.1:${await listening(server)}/idtoken?api-version=2.0`;
    return { ACTIONS_ID_TOKEN_REQUEST_URL: url, ACTIONS_ID_TOKEN_REQUEST_TOKEN: "runner" };
  }

  /** Starts the provider anew, with a new key and without the old one. */
  rotateKey(): void {
    this.#key = newKey();
    this.#kid = randomUUID();
    const redirects = this.#servers.map((url) => `${url}/sign-in/callback`);
    this.#provider = new Provider(this.issuer, {
      clients: [
        {
          client_id: "vigo",
          client_secret: clientSecret,
          redirect_uris: redirects,
          id_token_signed_response_alg: "ES256",
        },
      ],
      jwks: { keys: [{ ...this.#key.export({ format: "jwk" }), kid: this.#kid }] },
      claims: { profile: ["preferred_username", "groups"], email: ["email"] },
      cookies: { keys: ["for-cookies"] },
      pkce: { required: () => true },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
      findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ ...this.accounts.get(sub), sub }) }),
      // The provider's own pages load fonts from the internet.
      features: { devInteractions: { enabled: false } },
      renderError: (context, out) => void (context.body = out),
    });
    this.#provider.use(async (context, next) => {
      await next();
      const body = context.body as { id_token?: string } | undefined;
      if (this.forge !== null && body?.id_token !== undefined)
        body.id_token = await this.forge(decodeJwt(body.id_token));
    });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const provider = this.#provider;
    if (provider === null || this.isDown) return request.socket.destroy();
    if (this.intercept?.(request, response) === true) return;
    if (request.url?.startsWith("/interaction/") !== true) return provider.callback()(request, response);
    if (request.method === "GET")
      return response.setHeader("content-type", "text/html").end('<form method="post"><input name="user"></form>');
    this.passwordsTyped++;
    const accountId = /user\W+(\w+)/u.exec(await text(request))?.[1] ?? "";
    const grant = new provider.Grant({ accountId, clientId: "vigo" });
    grant.addOIDCScope("openid profile email");
    return provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }
}
