/**
 * `/bootstrap` and the files of the agent. They are public, because a new machine has no credentials yet, and equal for
 * all machines.
 */
import type { FastifyInstance, FastifyReply } from "fastify";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { softwareVersion } from "../../../core/kernel/software-version.ts";
import {
  agentFileName,
  agentKinds,
  routeOf,
  type AgentFile,
  type AgentKind,
  type AgentManifest,
} from "./agent-files.ts";
import { retryAfterS } from "./bootstrap-install.ts";
import { bootstrapScript } from "./bootstrap-script.ts";
import { Downloads, rangeOf } from "./downloads.ts";
import { isIpv4 } from "../../../adapters/yaml/ip-address.ts";

/** What the routes need from the server: its address, its TLS pin, and the archives of the agent. */
export interface BootstrapOptions {
  /** The public https://HOST:PORT of this server. */
  readonly url: () => string;
  readonly tlsPin: () => string;
  readonly agents: () => Promise<readonly AgentFile[]>;
}

type Refuse = (reply: FastifyReply, status: number, refusal: Refusal) => FastifyReply;

/** A name or address with an optional port, as curl sends it. */
const hostForm = /^(?:\[[0-9A-Fa-f:.]{2,45}\]|[A-Za-z0-9._-]{1,253})(?::\d{1,5})?$/u;

export function addBootstrap(
  app: FastifyInstance,
  options: BootstrapOptions,
  refuse: Refuse,
  downloads: Downloads = new Downloads(),
): void {
  const open = (operationId: string, summary: string): { schema: object } => ({
    schema: { security: [], operationId, summary },
  });
  const agents = async (): Promise<readonly AgentFile[]> => {
    const files = await options.agents();
    // Many requests may have waited for the same files. They go on one at a time, so that check-ins get in between.
    await downloads.nextTurn();
    return files;
  };
  const manifest = async (): Promise<AgentManifest> => ({
    version: softwareVersion,
    files: (await agents()).map(({ kind, sha256, size }) => ({ kind, path: routeOf(kind), sha256, size })),
  });
  const script = open("bootstrap", "A script for sh that installs the agent and enrolls the machine.");
  app.get("/bootstrap", script, async (request, reply) => {
    const url = urlAskedAt(request.headers.host) ?? options.url();
    const text = bootstrapScript({ url, tlsPin: options.tlsPin(), ...(await manifest()) });
    return reply.type("text/x-shellscript; charset=utf-8").send(text);
  });
  app.get(
    "/bootstrap/manifest.json",
    open("bootstrap-manifest", "The files of the agent that this server has."),
    manifest,
  );
  for (const kind of agentKinds) {
    app.route({
      ...open(`bootstrap-${kind}`, `The agent${kind === "script" ? "" : ` for ${kind}`}, as a gzipped tar.`),
      method: ["GET", "HEAD"],
      url: routeOf(kind),
      handler: async (_request, reply) => {
        const file = (await agents()).find((one) => one.kind === kind);
        return file === undefined ? refuse(reply, 404, missing(kind)) : sendFile(reply, file, downloads, refuse);
      },
    });
  }
}

/** Sends an archive, or the byte range that was asked for, by which a machine resumes an interrupted download. */
function sendFile(reply: FastifyReply, file: AgentFile, downloads: Downloads, refuse: Refuse): FastifyReply {
  const { headers, method, ip } = reply.request;
  const etag = `"${file.sha256}"`;
  const asked = (headers["if-range"] ?? etag) === etag ? rangeOf(headers.range, file.size) : null;
  const { start, end } = asked ?? { start: 0, end: file.size };
  if (asked !== null && start >= end) {
    const refusal: Refusal = { code: "BAD_USAGE", message: "The file has no such range.", next: "ask without Range" };
    return refuse(reply.header("content-range", `bytes */${file.size}`), 416, refusal);
  }
  const body = method === "HEAD" ? undefined : downloads.open(file, { start, end }, ip);
  if (body === null) {
    const message = "Too many machines fetch the agent here at once.";
    return refuse(reply.header("retry-after", String(retryAfterS)), 503, { code: "BUSY", message, retryAfterS });
  }
  if (asked !== null) void reply.status(206).header("content-range", `bytes ${start}-${end - 1}/${file.size}`);
  void reply.headers({ etag, "accept-ranges": "bytes", "content-length": end - start });
  return reply.type("application/gzip").send(body);
}

function missing(kind: AgentKind): Refusal {
  const next = `copy ${agentFileName(softwareVersion, kind)} of the release into agents/ of the server's data_dir`;
  return { code: "FILE_MISSING", message: "This server has no agent for that processor.", value: kind, next };
}

/**
 * The URL by which the client reached this server, for the script to download from. Null if the Host header is
 * unusable, or is a loopback address: then an operator on the server is fetching the script for other machines.
 */
function urlAskedAt(host: string | undefined): string | null {
  if (host === undefined || !hostForm.test(host)) return null;
  const name = host.replace(/:\d+$/u, "").toLowerCase();
  const isLoopback = name === "localhost" || name === "[::1]" || (isIpv4(name) && name.startsWith("127."));
  return isLoopback ? null : `https://${host}`;
}
