/** A REST server with pages on a real TLS socket, whose bolt answers as the test says. */
import type { IncomingHttpHeaders } from "node:http";
import { request, type Agent } from "node:https";
import { expect, onTestFinished } from "vitest";
import { createStandInSignatures } from "../../src/adapters/crypto/stand-in.ts";
import type { TlsMaterial } from "../../src/adapters/crypto/tls.ts";
import { done } from "../../src/core/kernel/refusal.ts";
import type { Role } from "../../src/core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { EntryDraft } from "../../src/core/protocol/journal.ts";
import type { AccessTokens } from "../../src/programs/admin-api/access/access-tokens.ts";
import { openAdminServer, type AdminServerOptions } from "../../src/programs/admin-api/server.ts";
import type { WebOptions } from "../../src/programs/admin-api/web/web-routes.ts";
import { statusReport } from "./cli-world.ts";
import { makeTls } from "./peer-ends.ts";
import { accessTokens, webOptions } from "./web-options.ts";
import { policyFilesOf } from "../../src/programs/server/policy-files.ts";

export const token = "an-admin-token";
/** What a browser and the page send along. */
export const own = { "vigo-page": "1", "sec-fetch-site": "same-origin" };

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}
type Ask = (method: string, path: string, headers?: Record<string, string>, body?: object) => Promise<Reply>;

export interface WebServer {
  readonly ask: Ask;
  readonly port: number;
  readonly pin: string;
  readonly tokens: AccessTokens;
  /** What the bolt was asked. */
  readonly orders: readonly string[];
  /** What the server had written to the journal by itself. */
  readonly entries: readonly EntryDraft[];
  readonly openPages: () => Promise<number>;
  readonly openLocal: (path: string) => Promise<void>;
  readonly close: () => Promise<void>;
}

type Bolt = (request: AdminRequest) => AdminAnswer;

interface ServeOptions extends Partial<
  Pick<AdminServerOptions, "connectionsMax" | "backup" | "trustedProxies" | "onWrongToken" | "signIns">
> {
  readonly web?: Partial<WebOptions>;
  readonly onEntry?: () => void;
}

let sharedTls: Promise<TlsMaterial> | undefined;

export async function serveWeb(
  bolt: Bolt = () => ({ type: "status", status: statusReport() }),
  { connectionsMax = 100, web = {}, onEntry, ...more }: ServeOptions = {},
): Promise<WebServer> {
  const tls = await (sharedTls ??= makeTls("127.0.0.1", "east.example.com"));
  const orders: string[] = [];
  const entries: EntryDraft[] = [];
  const tokens = accessTokens(token);
  const open = await openAdminServer({
    host: "127.0.0.1",
    port: 0,
    tokens,
    version: "test",
    connectionsMax,
    tls: { cert: tls.certPem, key: tls.keyPem },
    ask: (_user, asked) => {
      if (asked.type === "journal-record") {
        onEntry?.();
        entries.push(asked.draft);
        return Promise.resolve({ type: "journal-recorded" });
      }
      orders.push(asked.type);
      return Promise.resolve(bolt(asked));
    },
    join: (frame) => Promise.resolve(frame),
    ready: () => ({ ready: true, why: "" }),
    metrics: () => Promise.resolve(""),
    bootstrap: { url: () => "https://east:8443", tlsPin: () => "", agents: () => Promise.reject(new Error("unused")) },
    web: { ...webOptions(), ...web },
    onBroken: (error) => expect.fail(String(error)),
    onWrongToken: () => undefined,
    ...more,
    signatures: createStandInSignatures(1),
    policyFiles: policyFilesOf("/nonexistent"),
    readStacks: () => Promise.resolve(done(new Uint8Array(0))),
  });
  onTestFinished(() => open.close());
  const openPages = (): Promise<number> => open.openPages({ host: "127.0.0.1", port: 0 });
  return {
    ask: askerOf(open.port),
    port: open.port,
    pin: tls.pin,
    tokens,
    orders,
    entries,
    openPages,
    openLocal: (at) => open.openLocal(at),
    close: () => open.close(),
  };
}

export function askerOf(port: number, agent: Agent | false = false): Ask {
  return (method, at, headers = {}, body) =>
    new Promise((resolve, reject) => {
      const type = body === undefined ? {} : { "content-type": "application/json" };
      const options = { method, headers: { ...type, ...headers }, rejectUnauthorized: false, agent } as const;
      const sent = request(`https://127.0.0.1:${port}${at}`, options, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (part: string) => (text += part));
        response.on("end", () => resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text }));
      });
      sent.on("error", reject);
      sent.end(body === undefined ? undefined : JSON.stringify(body));
    });
}

/** The text of a new token, which is named after its role unless told otherwise. */
export function tokenFor({ tokens }: Pick<WebServer, "tokens">, role: Role, name: string = role): string {
  return tokens.create({ name, role, by: "admin", ttlMs: null, dryRun: false }).token ?? "";
}

/** Signs in by a token; returns the cookie. */
export async function signedIn({ ask }: WebServer, by = token): Promise<string> {
  return cookieIn(await ask("POST", "/api/v1/web/session", own, { token: by }));
}

export function cookieIn({ headers }: Reply): string {
  return (headers["set-cookie"]?.[0] ?? "").split(";")[0] ?? "";
}
