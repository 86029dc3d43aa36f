/** Debian's Glewlwyd, a second real OpenID provider, on loopback. `.ci/unpack-glewlwyd` provides it. */
import { execFileSync, spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join, resolve } from "node:path";
import { expect, onTestFinished } from "vitest";
import { openTls } from "../../src/adapters/crypto/tls.ts";
import { listening } from "./identity-provider.ts";
import { tempFolder } from "./temp-folder.ts";
import { askerOf, cookieIn, type Reply } from "./web-server.ts";

const unpacked = resolve(".build/glewlwyd");
/** That of the administrator in a new database, and of Ann. */
const password = "password";

export function hasGlewlwyd(): boolean {
  if (existsSync(unpacked)) return true;
  process.stderr.write("\n*** SKIPPED: no Glewlwyd (.ci/unpack-glewlwyd) here, so it was NOT tested ***\n\n");
  return false;
}

export class Glewlwyd {
  passwordsTyped = 0;
  readonly #folder = tempFolder();
  readonly #port: number;
  #admin = "";
  #ann = "";

  private constructor(port: number) {
    this.#port = port;
  }

  /** It runs until the test ends, and has the user ann, who is in the group `owners`. */
  static async start(): Promise<Glewlwyd> {
    const probe = createServer();
    const made = new Glewlwyd(await listening(probe));
    await once(probe.close(), "close");
    await made.#run();
    await made.#setUp();
    return made;
  }

  get issuer(): string {
    return `https://localhost:${this.#port}/api/oidc`;
  }

  /** Registers a client that may send its secret in only one way, and gives its settings for `sign_in.people`. */
  async addClient(id: string, secret: string, way: "basic" | "post", servers: readonly string[]): Promise<object> {
    await this.#must("POST", "/client/", this.#admin, {
      client_id: id,
      confidential: true,
      password: secret,
      redirect_uri: servers.map((url) => `${url}/sign-in/callback`),
      authorization_type: ["code"],
      token_endpoint_auth_method: [`client_secret_${way}`],
      scope: [],
    });
    writeFileSync(this.#path(id), secret, { mode: 0o600 });
    return { issuer: this.issuer, ca_file: this.#path("ca"), client_id: id, client_secret_file: this.#path(id) };
  }

  /** Does what Glewlwyd's login page does for Ann, and gives the address to which the browser is sent back. */
  async authorize(url: URL): Promise<URL> {
    const page = (await this.#follow(url)).searchParams;
    if (page.has("error")) expect.fail(`Glewlwyd answers ${page.toString()}`);
    if (this.#ann === "" || page.get("prompt") === "login") {
      this.passwordsTyped++;
      this.#ann = await this.#logIn("ann");
    }
    await this.#must("PUT", `/auth/grant/${page.get("client_id") ?? ""}`, this.#ann, { scope: "openid" });
    return this.#follow(new URL(`${page.get("callback_url") ?? ""}&g_continue`));
  }

  async #run(): Promise<void> {
    const path = this.#path.bind(this);
    const paths = { certFile: path("cert"), keyFile: path("key"), caFile: path("ca"), caKeyFile: path("ca_key") };
    await openTls(paths, { hostname: "localhost", sans: [], nowMs: Date.now() });
    const input = readFileSync(join(unpacked, "share/dbconfig-common/data/glewlwyd/install/sqlite3"));
    execFileSync("sqlite3", ["-cmd", "PRAGMA synchronous=OFF", path("db")], { input });
    const modules = join(unpacked, "lib/glewlwyd");
    writeFileSync(
      path("conf"),
      `port=${this.#port}
      bind_address="127.0.0.1"
      external_url="https://localhost:${this.#port}"
      login_url="login.html"
      api_prefix="api"
      log_mode="console"
      log_level="ERROR"
      user_module_path="${modules}/user"
      user_middleware_module_path="${tempFolder()}"
      client_module_path="${modules}/client"
      user_auth_scheme_module_path="${modules}/scheme"
      plugin_module_path="${modules}/plugin"
      use_secure_connection=true
      secure_connection_key_file="${paths.keyFile}"
      secure_connection_pem_file="${paths.certFile}"
      database={ type="sqlite3"; path="${path("db")}"; }\n`,
    );
    const libraries = readdirSync(join(unpacked, "lib")).map((name) => join(unpacked, "lib", name));
    const env = { LD_LIBRARY_PATH: libraries.join(":") };
    const child = spawn(join(unpacked, "bin/glewlwyd"), ["-c", path("conf")], {
      env,
      stdio: ["ignore", "inherit", "inherit"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    await expect.poll(async () => child.exitCode ?? (await askerOf(this.#port)("GET", "/config")).status).toBeDefined();
  }

  async #setUp(): Promise<void> {
    this.#admin = await this.#logIn("admin");
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
    const parameters = {
      iss: this.issuer,
      "jwks-private": JSON.stringify({ keys: [{ ...privateKey.export({ format: "jwk" }), kid: "1", alg: "RS256" }] }),
      "auth-type-code-enabled": true,
      "auth-type-id-token-enabled": true,
      "pkce-allowed": true,
      "jwks-show": true,
      // Without this, UserInfo refuses every access token.
      "access-token-duration": 3_600,
      "subject-type": "public",
      "email-claim": "mandatory",
      claims: [{ name: "groups", "user-property": "name", type: "string", mandatory: true }],
    };
    await this.#must("POST", "/mod/plugin/", this.#admin, { module: "oidc", name: "oidc", parameters });
    await this.#must("PUT", "/scope/openid", this.#admin, { password_required: true, scheme: {} });
    const ann = { username: "ann", password, name: "owners", email: "ann@example.com", scope: ["openid"] };
    await this.#must("POST", "/user/", this.#admin, ann);
  }

  async #logIn(username: string): Promise<string> {
    return cookieIn(await this.#must("POST", "/auth/", "", { username, password }));
  }

  async #follow({ pathname, search }: URL): Promise<URL> {
    const { headers, status } = await askerOf(this.#port)("GET", pathname + search, { cookie: this.#ann });
    return new URL(headers.location ?? expect.fail(`Glewlwyd answers with status ${status}`));
  }

  async #must(method: string, path: string, cookie: string, body: object): Promise<Reply> {
    const reply = await askerOf(this.#port)(method, `/api${path}`, { cookie }, body);
    expect(reply.status, `${path} ${reply.body}`).toBe(200);
    return reply;
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }
}
