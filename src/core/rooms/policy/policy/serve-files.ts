/** Gives out parts of files: to members any that is held, to an agent only those that its own catalog names (FI-6). */
import type { Hostname } from "../../../pattern/hostname.ts";
import type { FileOutcome, FilePartRequest } from "../../../protocol/files.ts";
import type { CallId } from "../../context.ts";
import { onFileLost } from "./kept-files.ts";
import { whyUnavailable } from "./file-progress.ts";
import * as refusals from "./refusals.ts";
import type { FileRead, FilesState, PolicyContext, PolicyRoom } from "./state.ts";
import type { LivePolicy } from "../../../policy/live.ts";
import { rivalPolicy } from "./conflict.ts";

/** The most parts that are read for agents at once: far fewer than the requests that a bolt keeps open (FI-7). */
export const readsMax = 256;

/** `hostname` is the agent's name in the fleet; null for an agent that is not in it. */
export function giveToAgent(
  room: PolicyRoom,
  call: CallId,
  hostname: Hostname | null,
  request: FilePartRequest,
  ctx: PolicyContext,
): void {
  if (hostname === null) return ctx.respond(call, { type: "refused", refusal: refusals.sourceForEnvoys });
  const { files } = room;
  const { policy, rollout } = ctx.world;
  const gives = (one?: LivePolicy | null): boolean => one?.givesFile(hostname, request.digest) === true;
  if (
    !gives(policy) &&
    !gives(rollout?.base) &&
    !gives(ctx.world.pauses().frozenFor(hostname)) &&
    !gives(rivalPolicy(room))
  ) {
    return ctx.respond(call, { type: "refused", refusal: refusals.sourceNotNamed });
  }
  if (files.reads >= readsMax) {
    return ctx.respond(call, { type: "wait", retryMs: 2_000 + ctx.random.below(3_000), refusal: refusals.sourcesBusy });
  }
  givePart(files, { call, digest: request.digest, isAgent: true }, request.from, ctx);
}

export function givePart(files: FilesState, read: FileRead, from: number, ctx: PolicyContext): void {
  if (!files.held.has(read.digest)) return refuseRead(files, read, whyUnavailable(files, read.digest, ctx.world), ctx);
  files.reads++;
  ctx.file({ type: "read", digest: read.digest, from }, { type: "file", step: "read", ...read });
}

export function onPartRead(files: FilesState, outcome: FileOutcome, read: FileRead, ctx: PolicyContext): void {
  files.reads--;
  if (outcome.type === "failed") return refuseRead(files, read, `its disk does not give it (${outcome.why})`, ctx);
  if (outcome.type === "done") {
    return ctx.respond(read.call, { type: "file-part", bytes: outcome.bytes ?? new Uint8Array(0) });
  }
  onFileLost(files, read.digest, ctx);
  refuseRead(files, read, null, ctx);
}

/** `why`: null while the file may still come. */
function refuseRead(
  { fetchedBytes }: FilesState,
  { call, isAgent }: FileRead,
  why: string | null,
  ctx: PolicyContext,
): void {
  const refusal = refusals.sourceUnavailable(why ?? "it is still fetching it");
  if (!isAgent) return ctx.respond(call, { type: "refused", refusal, row: null });
  ctx.respond(
    call,
    why === null ? { type: "wait", retryMs: 2_000, refusal, fetchedBytes } : { type: "refused", refusal },
  );
}
