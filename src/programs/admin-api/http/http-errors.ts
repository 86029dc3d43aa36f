/** Answers to unreadable requests, and to requests that failed with an unexpected error. */
import type { FastifyReply } from "fastify";
import { STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { refusedJson } from "../refusal-json.ts";
import { sendRefusal } from "./refusal-page.ts";
import type { RefusedJson } from "../verbs/refusal.ts";
import { errorOf } from "../../../core/kernel/errors/catalog.ts";
import { apiDescription } from "../words.ts";

/** The answer after an unexpected error. Only the log has the cause. */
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

/** Far above what any request needs: a policy is one text. */
export const bodyLimits = { depth: 32, values: 10_000 } as const;
export const tooDeep = "BODY_TOO_DEEP";
export const tooManyValues = "BODY_TOO_MANY_VALUES";

/** The sentence for each way in which a request is unreadable, by the code of its error. */
const sentences: Readonly<Record<string, string>> = {
  [tooDeep]: `The lists and maps of the body are nested more than ${bodyLimits.depth} deep.`,
  [tooManyValues]: `The body has more than ${bodyLimits.values} values.`,
  FST_ERR_CTP_BODY_TOO_LARGE: "The body is larger than this endpoint accepts.",
  FST_ERR_CTP_INVALID_MEDIA_TYPE: "The content type must be application/json.",
  FST_ERR_CTP_EMPTY_JSON_BODY: "The body is empty; send {} if the request needs no input.",
  FST_ERR_CTP_INVALID_JSON_BODY: "The body is not JSON, or has a key such as __proto__ that no request has.",
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: "The body is not as long as its header says.",
  FST_ERR_BAD_URL: "The URL contains an invalid percent escape.",
  FST_ERR_MAX_PARAM_LENGTH: "A part of the address is too long.",
};

/** Answers with fastify's own refusals; unexpected errors go to `onBroken` and not to the client. */
export function sendError(error: unknown, reply: FastifyReply, onBroken: (error: unknown) => void): FastifyReply {
  const { statusCode: status = 500, code = "" } = error as { readonly statusCode?: number; readonly code?: string };
  if (status < 500) return sendRefusal(reply, status, unreadable(code));
  onBroken(error);
  return reply.status(status).send(refusedJson(broken));
}

/** The value of WWW-Authenticate, which RFC 9110 requires with every 401. */
export const challenge = 'Bearer realm="vigo"';

/** The limit of request line and headers together. It leaves room for the longest vector and cursor in one URL. */
export const headerKiBMax = 128;

/** The status and sentence for each error code of the HTTP parser. */
const parserErrors: Readonly<Record<string, { status: number; message: string }>> = {
  HPE_HEADER_OVERFLOW: { status: 431, message: `The headers are larger than ${headerKiBMax} KiB.` },
  ERR_HTTP_REQUEST_TIMEOUT: { status: 408, message: "The request took too long to come." },
};

/** Answers invalid HTTP and closes the connection (T45); a failed TLS handshake gets no answer. */
export function sendUnreadable({ code = "" }: { readonly code?: string }, socket: Socket): void {
  if (!/^HPE_|^ERR_HTTP_/u.test(code) || !socket.writable) {
    socket.destroy();
    return;
  }
  const { status, message } = parserErrors[code] ?? { status: 400, message: "This is no HTTP request." };
  refuseSocket(socket, status, { code: "REQUEST_INVALID", message, next: apiDescription });
}

/** Writes a refusal to a socket that fastify does not handle, and closes it. */
export function refuseSocket(socket: Socket, status: number, refusal: Refusal): void {
  const body = JSON.stringify(refusedJson(refusal));
  const head = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}\r\ncontent-type: application/json; charset=utf-8\r\nconnection: close\r\n`;
  const how = status === 401 ? `www-authenticate: ${challenge}\r\n` : "";
  socket.end(`${head}${how}content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  socket.destroySoon();
}

/** Sends a refusal with the status of its code. */
export function refuse(reply: FastifyReply, answer: RefusedJson): FastifyReply {
  const { code, retryAfterS } = answer.refusal;
  if (retryAfterS !== undefined) void reply.header("retry-after", String(retryAfterS));
  return reply.status(errorOf(code).http).send(answer);
}
