/** The route that sends a server's backup. It is no verb: its answer is a stream, and no page may ask for it (BK-4). */
import { pipeline } from "node:stream/promises";
import type { FastifyInstance, FastifyReply } from "fastify";
import { Refused } from "../../../adapters/os/refused.ts";
import { piecesOf, TransferTimer } from "../../../adapters/os/transfer-timer.ts";
import { transferLimits } from "../../../core/kernel/transfer.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { roleRefusal } from "../../../core/protocol/access.ts";
import { refusedJson } from "../refusal-json.ts";
import { recordOrder } from "../journaling.ts";
import type { AskBolt } from "../server-parts.ts";
import type { Caller } from "../access/caller.ts";
import { unauthorized, type Guard } from "../access/guard.ts";
import { vouchFor } from "./https-app.ts";
import { refuse } from "./http-errors.ts";
import { lastingAccessRefusal } from "../sign-in/refusals.ts";

/** Gives the archive; throws `Refused`. */
export type BackupSource = () => AsyncGenerator<Uint8Array>;

interface BackupOptions {
  readonly guard: Guard;
  readonly ask: AskBolt;
  readonly onBroken: (error: unknown) => void;
}

/** A backup under way. `wroteMs`: since when it waits for its client; null while the server works. */
interface Sending {
  wroteMs: number | null;
}

/**
 * Backups run one at a time. A client that has stopped looks like one behind a slow tunnel, and is waited for as long,
 * so one more backup may run beside it.
 */
function isBusy(running: ReadonlySet<Sending>): boolean {
  const quietSinceMs = performance.now() - transferLimits.stallMs;
  return running.size > 1 || [...running].some(({ wroteMs }) => wroteMs === null || wroteMs > quietSinceMs);
}

const busy: Refusal = { code: "BUSY", message: "Another backup of this server is under way.", retryAfterS: 30 };
const schema = {
  operationId: "backup-create",
  summary: "The state and private keys of this server as application/octet-stream, for vigocli to encrypt.",
  description: "Needs the role owner.",
};

export function addBackup(app: FastifyInstance, source: BackupSource, { guard, ask, onBroken }: BackupOptions): void {
  const running = new Set<Sending>();
  app.post("/api/v1/backup", { schema, bodyLimit: 1_024 }, async (request, reply) => {
    const caller = await guard.identify(request, reply, "token");
    if (caller === null) return refuse(reply, refusedJson(unauthorized));
    const order = { verb: schema.operationId, actor: caller.actor, input: [] };
    let refusal =
      roleRefusal(caller.actor.role, "owner") ?? lastingAccessRefusal(caller) ?? (isBusy(running) ? busy : null);
    if (refusal === null) {
      const sending: Sending = { wroteMs: null };
      running.add(sending);
      const release = vouchFor(request.socket);
      try {
        // The journal entry comes first: no private key leaves unrecorded, and the backup contains its own entry.
        await recordOrder(ask, order);
        await send(source(), reply, caller, sending);
        return undefined;
      } catch (caught) {
        if (!reply.sent && !(caught instanceof Refused)) onBroken(caught);
        const message = "The backup was not sent to its end.";
        refusal = caught instanceof Refused ? caught.refusal : { code: "BACKUP_FAILED", message };
      } finally {
        running.delete(sending);
        release();
      }
    }
    await recordOrder(ask, order, refusal);
    return reply.sent ? undefined : refuse(reply, refusedJson(refusal));
  });
}

/**
 * Streams the archive. Its first part is read before the headers go out, so that an early failure can still be answered
 * with a refusal. A later failure, or the revocation of the caller's token, cuts the connection. So does a client that
 * stays below the least rate.
 */
async function send(
  archive: AsyncGenerator<Uint8Array>,
  reply: FastifyReply,
  caller: Caller,
  sending: Sending,
): Promise<void> {
  const first = await archive.next();
  const { raw } = reply.hijack();
  const timer = new TransferTimer(transferLimits.stallMs, () => raw.destroy());
  async function* all(): AsyncGenerator<Uint8Array> {
    for (let next = first; next.done !== true; next = await archive.next()) {
      if (!caller.isValid()) throw new Refused(unauthorized);
      for (const piece of piecesOf(next.value)) {
        sending.wroteMs = performance.now();
        yield piece;
        sending.wroteMs = null;
        timer.onWritten(piece.length);
      }
    }
  }
  try {
    raw.writeHead(200, { "content-type": "application/octet-stream", "cache-control": "no-store" });
    await pipeline(all(), raw);
  } finally {
    timer.stop();
    await archive.return(undefined);
  }
}
