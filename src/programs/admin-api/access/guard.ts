/** Finds out who sends a request, before its body is read: by token, session or the local socket (AM-1, AC-1). */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { AccessTokens } from "./access-tokens.ts";
import type { Caller } from "./caller.ts";
import { localAddress, userHeader, userName } from "../http/local-socket.ts";
import { callerOfPage, type WebHosts } from "../web/web-routes.ts";
import type { WebSessions } from "../web/web-sessions.ts";
import { tokenEndHeader } from "../words.ts";
import { soonEndingMs } from "./token-ends.ts";
import { WrongTokens } from "./wrong-tokens.ts";
import type { SignIns } from "../sign-in/sign-ins.ts";

/** The credentials that a route accepts. */
export type Credentials = "token" | "session" | "both";

export interface GuardOptions {
  readonly tokens: AccessTokens;
  readonly signIns?: SignIns;
  readonly sessions: WebSessions;
  readonly hosts: WebHosts;
  readonly onWrongToken: (source: string) => void;
}

/** The refusal is the same whatever was wrong (AM-12). */
export const unauthorized: Refusal = {
  code: "UNAUTHORISED",
  message: "This needs a token that this server made, and that is neither expired nor revoked.",
  next:
    "run vigocli on the server's host, " +
    "or create a token there with `vigocli auth token create` and pass it to vigocli login",
};

export class Guard {
  readonly #options: GuardOptions;
  readonly #wrongTokens = new WrongTokens();

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /**
   * The caller, or null if the request has no valid credential of a kind that the route accepts (`opens`). If the
   * request has a token, only that token is looked at, even at the local socket or when there is a session cookie too.
   */
  async identify(request: FastifyRequest, reply: FastifyReply, opens: Credentials): Promise<Caller | null> {
    const { tokens, signIns, sessions, hosts } = this.#options;
    const { authorization, [userHeader]: user } = request.headers;
    // A request without any token does not count as a wrong guess.
    if (authorization === undefined) {
      if (request.ip === localAddress) return tokens.local(userName(user));
      return opens === "token" ? null : callerOfPage(request, sessions, hosts);
    }
    if (opens === "session") return null;
    const text = /^Bearer +(\S+)$/iu.exec(authorization)?.[1];
    const caller = text === undefined ? null : (signIns?.use(text, request.ip) ?? tokens.use(text, request.ip));
    if (caller === null) await this.holdBack(request, reply);
    const leftMs = caller === null ? null : soonEndingMs(tokens, caller);
    if (leftMs !== null) void reply.header(tokenEndHeader, String(Math.floor(leftMs / 1_000)));
    return caller;
  }

  /** Counts a wrong token and waits before it may be answered, to slow guessing down (AM-12). */
  async holdBack({ ip }: FastifyRequest, reply: FastifyReply): Promise<void> {
    this.#options.onWrongToken(ip);
    if (!(await this.#wrongTokens.holdBack(ip))) void reply.header("connection", "close");
  }
}
