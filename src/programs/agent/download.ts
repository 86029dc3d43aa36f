/**
 * Fetches the source files of one run, part by part: from the agent's bolt, else from those of its fallback list
 * (FI-10). A bolt that is silent, or has made the run wait too long, is not asked again in that run, so many files cost
 * no more waiting than one.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Refused } from "../../adapters/os/refused.ts";
import type { SavedEnrollment } from "../../core/agent/machine.ts";
import { OwnerEndpoints } from "../../core/agent/owner-endpoints.ts";
import type { BoltEndpoint } from "../../core/fleet-model/statement.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { Hostname } from "../../core/pattern/hostname.ts";
import { partLength } from "../../core/policy/file-source.ts";
import type { FileSource } from "../../core/policy/resource.ts";
import { decodeAgentReply, sealAgentRequest } from "../../core/wire/agent-frames.ts";
import type { Verifier } from "../../core/wire/signatures.ts";
import type { AgentHost } from "./agent-process.ts";
import { isContentOf } from "./resources/files/source-cache.ts";

const timeoutMs = 10_000;
/** How long a bolt may keep the agent waiting for one part. */
const retryForMs = 120_000;
/** After so many bolts without an answer, the agent assumes that its own network is down. */
const silentMax = 3;

export interface DownloadOptions {
  readonly hostname: Hostname;
  /** The agent's own bolt first. */
  readonly endpoints: readonly BoltEndpoint[];
  readonly send: AgentHost["send"];
  readonly verifier: Verifier;
  /** Aborts when the agent is asked to end. */
  readonly shutdown: AbortSignal;
}

type PartOutcome =
  | { readonly type: "part"; readonly bytes: Uint8Array }
  | { readonly type: "wait"; readonly refusal: Refusal; readonly retryMs: number }
  | { readonly type: "refused" | "silent"; readonly refusal: Refusal };

/** The bolts that an agent with this enrollment may ask. */
export function endpointsFor(place: SavedEnrollment): readonly BoltEndpoint[] {
  const own = new OwnerEndpoints().owner(place);
  const others = place.isRemoved ? [] : (place.fallback?.message.endpoints ?? []);
  return [own, ...others.filter(({ bolt }) => bolt !== own.bolt)];
}

export class Downloads {
  readonly #options: DownloadOptions;
  readonly #givenUp = new Map<BoltEndpoint, Refusal>();

  constructor(options: DownloadOptions) {
    this.#options = options;
  }

  /** Rejects with `Refused`, which gives the answer of the agent's own bolt and adds those of the others. */
  async fetch(source: FileSource): Promise<Uint8Array> {
    const content = new Uint8Array(source.size);
    const refusals: Refusal[] = [];
    let silent = 0;
    for (const endpoint of this.#options.endpoints) {
      const refusal = this.#givenUp.get(endpoint) ?? (await this.#fill(content, source, endpoint));
      if (refusal === null) return content;
      refusals.push(refusal);
      if (this.#givenUp.has(endpoint) && ++silent === silentMax) break;
    }
    const [own = unreachable("it knows none"), ...others] = refusals;
    const besides = [...new Set(others.map(({ code }) => code))].join(", ");
    const message = besides === "" ? own.message : `${own.message} Other bolts: ${besides}.`;
    throw new Refused({ ...own, message, value: source.path });
  }

  /** Downloads the file into `content`. Returns null on success, else the refusal. */
  async #fill(content: Uint8Array, source: FileSource, endpoint: BoltEndpoint): Promise<Refusal | null> {
    for (let from = 0; from < source.size;) {
      let outcome = await this.#awaitPart(source, from, endpoint);
      // If the connection breaks midway, the part is asked for again, so that earlier parts are not lost.
      if (outcome.type === "silent" && from > 0) outcome = await this.#awaitPart(source, from, endpoint);
      if (outcome.type === "silent" || outcome.type === "wait") this.#givenUp.set(endpoint, outcome.refusal);
      if (outcome.type !== "part") return outcome.refusal;
      if (outcome.bytes.length !== partLength(source, from)) return damaged;
      content.set(outcome.bytes, from);
      from += outcome.bytes.length;
    }
    return isContentOf(source, content) ? null : damaged;
  }

  async #awaitPart(source: FileSource, from: number, endpoint: BoltEndpoint): Promise<PartOutcome> {
    const { shutdown: signal } = this.#options;
    for (let leftMs = retryForMs; !signal.aborted;) {
      const outcome = await this.#ask(source, from, endpoint);
      if (outcome.type !== "wait") return outcome;
      const waitMs = Math.max(outcome.retryMs, 100);
      if ((leftMs -= waitMs) < 0) return outcome;
      await sleep(waitMs, undefined, { signal }).catch(() => undefined);
    }
    const message = "The agent was stopped before the download finished; its next run fetches it.";
    throw new Refused({ code: "SOURCE_UNREACHABLE", message, value: source.path });
  }

  async #ask({ digest }: FileSource, from: number, endpoint: BoltEndpoint): Promise<PartOutcome> {
    const { hostname, send, verifier } = this.#options;
    const bytes = sealAgentRequest({ type: "file-part", hostname, digest, from });
    const response = await send({ endpoint, method: "GetFilePart", bytes, timeoutMs, isToOwner: false });
    if (!response.ok) {
      const refusal = unreachable(response.detail);
      return response.why === "busy"
        ? { type: "wait", refusal, retryMs: response.retryMs }
        : { type: "silent", refusal };
    }
    const reply = decodeAgentReply(response.reply, verifier);
    if (reply instanceof Malformed) return { type: "refused", refusal: damaged };
    if (reply.type === "file-part") return { type: "part", bytes: reply.bytes };
    return reply.type === "wait" || reply.type === "refused" ? reply : { type: "refused", refusal: damaged };
  }
}

function unreachable(why: string): Refusal {
  const message = `This machine has no copy of the file, and cannot download it from its bolt: ${why}.`;
  return { code: "SOURCE_UNREACHABLE", message, next: "vigo status" };
}

const damaged: Refusal = {
  code: "SOURCE_DAMAGED",
  message: "What the bolt sent is not the file that the policy names, so it was not used.",
  next: "on that bolt, run vigocli doctor",
};
