/**
 * The requests that dry runs send to bolts (DY-5). Each is a single call on a connection of its own, so the
 * stream of the running agent is not disturbed.
 */
import { setTimeout } from "node:timers/promises";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import type { SavedEnrollment } from "../../../core/agent/machine.ts";
import { endpointsOfOwner } from "../../../core/agent/owner-endpoints.ts";
import type { AgentReply } from "../../../core/fleet-model/agent.ts";
import type { DryRunCatalog, DryRunQuestion } from "../../../core/fleet-model/dry-run.ts";
import type { BoltEndpoint, Endpoint } from "../../../core/fleet-model/statement.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { done, refused, type Outcome, type Refusal } from "../../../core/kernel/refusal.ts";
import { decodeAgentReply, sealAgentRequest } from "../../../core/wire/agent-frames.ts";
import type { BoltRequest, BoltResponse } from "../agent-process.ts";

export type Send = (request: BoltRequest) => Promise<BoltResponse>;

const timeoutMs = 10_000;
/** The time for asking all bolts together. */
const searchMs = 15_000;

const noAnswer = "NO_ANSWER";

/** The reply; without one, `wait` with the reason. */
export async function askBolt(send: Send, endpoint: BoltEndpoint, question: DryRunQuestion): Promise<AgentReply> {
  const bytes = sealAgentRequest({ type: "dry-run", question });
  const response = await send({ endpoint, method: "DryRun", bytes, timeoutMs, isToOwner: false });
  if (response.ok) {
    const reply = decodeAgentReply(response.reply, createEd25519());
    return reply instanceof Malformed ? { type: "wait", retryMs: 0, refusal: silence(reply.message) } : reply;
  }
  return { type: "wait", retryMs: 0, refusal: silence(response.detail) };
}

/** The catalog of this machine in a published policy. Version null: the live one. */
export function fetchPublished(
  send: Send,
  place: SavedEnrollment,
  version: string | null,
): Promise<Outcome<DryRunCatalog>> {
  const late = refused(silence(`no answer within ${searchMs / 1_000} seconds`));
  return Promise.race([search(send, place, version), setTimeout(searchMs, late, { ref: false })]);
}

/**
 * Asks the owner, then the bolts of the fallback list. One of those may answer with `ownerAt`, the address where the
 * machine's owner is now, which is then tried next. Only a refusal by the owner ends the search.
 */
async function search(send: Send, place: SavedEnrollment, version: string | null): Promise<Outcome<DryRunCatalog>> {
  const { hostname, placement } = place.receipt.message;
  const left = [...endpointsOfOwner(place, null), ...(place.fallback?.message.endpoints ?? [])];
  const tried = new Set<string>();
  let { owner } = placement;
  let why: Refusal | null = null;
  for (let endpoint = left.shift(); endpoint !== undefined; endpoint = left.shift()) {
    const name = `${endpoint.bolt} ${endpoint.tlsPin} ${endpoint.addresses.join()}`;
    if (tried.has(name)) continue;
    tried.add(name);
    const reply = await askWhileBusy(send, endpoint, { type: "published", hostname, version });
    if (reply.type === "dry-run") return done(reply);
    if (reply.type === "refused" && endpoint.bolt === owner) return refused(reply.refusal);
    if (reply.type !== "wait") continue;
    if (reply.ownerAt === undefined) why ??= reply.refusal;
    else left.unshift(ownerAt(reply.ownerAt, place));
    if (reply.ownerAt !== undefined) owner = left[0]?.bolt ?? owner;
  }
  return refused(why ?? silence("no bolt serves it now"));
}

/** Finds the bolt behind an address: one of the fallback list, if the machine was handed to it, else the old owner. */
function ownerAt(at: Endpoint, { receipt, fallback }: SavedEnrollment): BoltEndpoint {
  const known = fallback?.message.endpoints.find(({ addresses }) => addresses.join() === at.addresses.join());
  return { ...at, bolt: known?.bolt ?? receipt.message.placement.owner };
}

async function askWhileBusy(send: Send, endpoint: BoltEndpoint, question: DryRunQuestion): Promise<AgentReply> {
  for (let tries = 5; ; tries--) {
    const reply = await askBolt(send, endpoint, question);
    if (reply.type !== "wait" || reply.refusal.code !== "BUSY" || tries === 0) return reply;
    await setTimeout(500 + Math.random() * 1_000);
  }
}

function silence(detail: string): Refusal {
  return { code: noAnswer, message: "The bolt of this machine does not answer.", value: detail, next: "vigo status" };
}
