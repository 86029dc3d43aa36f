/** Answers to unreadable requests, and to requests that failed with an unexpected error. */
import type { FastifyReply } from "fastify";
import type { Socket } from "node:net";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { refusedJson } from "../refusal-json.ts";

/** The next step in refusals of requests. */
export const apiDescription = "every request is described at /api/v1/openapi.json";

/** The answer to what broke; the log says why. */
export const broken: Refusal = { code: "INTERNAL", message: "The server failed to answer.", next: "see its log" };

export const nothingHere: Refusal = {
  code: "NOT_FOUND",
  message: "There is nothing at this address.",
  next: apiDescription,
};

/** A request that cannot be read at all. */
export function unreadable(code: string): Refusal {
  const message = sentences[code] ?? "The request cannot be read.";
  return { code: "REQUEST_INVALID", message, next: apiDescription };
}

/** The sentence for each way in which fastify finds a request unreadable, by its code. */
const sentences: Readonly<Record<string, string>> = {
  FST_ERR_CTP_BODY_TOO_LARGE: "The body is larger than what is taken here.",
  FST_ERR_CTP_INVALID_MEDIA_TYPE: "The body is of a type that is not taken here; it is to be application/json.",
  FST_ERR_CTP_EMPTY_JSON_BODY: "The body is empty; what needs no input is asked with {}.",
  FST_ERR_CTP_INVALID_JSON_BODY: "The body is not JSON, or has a key such as __proto__ that no request has.",
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: "The body is not as long as its header says.",
  FST_ERR_BAD_URL: "The address holds an escape that means nothing.",
  FST_ERR_MAX_PARAM_LENGTH: "A part of the address is too long.",
};

/** Answers with fastify's own refusals; unexpected errors go to `onBroken` and not to the client. */
export function sendError(error: unknown, reply: FastifyReply, onBroken: (error: unknown) => void): FastifyReply {
  const { statusCode: status = 500, code = "" } = error as { readonly statusCode?: number; readonly code?: string };
  if (status < 500) return reply.status(status).send(refusedJson(unreadable(code)));
  onBroken(error);
  return reply.status(status).send(refusedJson(broken));
}

/** RFC 9110 wants one with every 401. */
export const challenge = 'Bearer realm="vigo"';

/** Of request line and headers: the longest vector and the longest cursor fit one address. */
export const headerKiBMax = 128;

/** Status line and sentence for each error code of the HTTP parser. */
const statusLines: Readonly<Record<string, readonly [string, string]>> = {
  HPE_HEADER_OVERFLOW: ["431 Request Header Fields Too Large", `The headers are larger than ${headerKiBMax} KiB.`],
  ERR_HTTP_REQUEST_TIMEOUT: ["408 Request Timeout", "The request took too long to come."],
};

/** Answers invalid HTTP and closes the connection (T45); without finished TLS there is no answer. */
export function sendUnreadable({ code = "" }: { readonly code?: string }, socket: Socket): void {
  if (!/^HPE_|^ERR_HTTP_/u.test(code) || !socket.writable) {
    socket.destroy();
    return;
  }
  const [status, message] = statusLines[code] ?? ["400 Bad Request", "This is no HTTP request."];
  refuseSocket(socket, status, { code: "REQUEST_INVALID", message, next: apiDescription });
}

/** Answers on a connection that no route answers on, and closes it. `status`: as in a status line. */
export function refuseSocket(socket: Socket, status: string, refusal: Refusal): void {
  const body = JSON.stringify(refusedJson(refusal));
  const head = `HTTP/1.1 ${status}\r\ncontent-type: application/json; charset=utf-8\r\nconnection: close\r\n`;
  const how = status.startsWith("401") ? `www-authenticate: ${challenge}\r\n` : "";
  socket.end(`${head}${how}content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  socket.destroySoon();
}

/** The HTTP status of a refusal, by its code. */
const statuses: Readonly<Record<string, number>> = {
  BUSY: 503,
  STANDBY_AWAITED: 503,
  RATE_LIMITED: 429,
  STORAGE_READONLY: 507,
  STORAGE_UNCERTAIN: 507,
  NOT_SUPPORTED: 501,
  UNAUTHORISED: 401,
  FORBIDDEN: 403,
  SIGN_IN_AGAIN: 403,
  LICENSE_REFUSED: 403,
  POLICY_NOT_ACCEPTED: 403,
  REMOVE_NEEDS_ELDER: 403,
  BUNDLE_CORRUPT: 400,
  HOSTNAME_INVALID: 400,
  CLAIM_INVALID: 400,
  ADDRESS_REFUSED: 400,
  KEY_REJECTED: 400,
  TOKEN_UNVERIFIABLE: 503,
  TOKEN_UNCERTAIN: 503,
};

/** 4xx or 5xx; 409 unless listed. */
export function httpStatusOf(code: string): number {
  if (code.endsWith("_UNKNOWN")) return 404;
  if (code.endsWith("_INVALID")) return 400;
  return statuses[code] ?? 409;
}
