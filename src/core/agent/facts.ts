/**
 * Has an agent tell its facts in a check-in only when its bolt may lack them (FA-103): after a change, with every receipt,
 * after a request that was not served, and when the bolt asks.
 */
import { isServed, type AgentRequest } from "../fleet-model/agent.ts";
import { packFacts } from "../fleet-model/packed-facts.ts";
import { factNames, type Facts } from "../policy/facts.ts";
import type { AgentOutcome } from "./machine.ts";

/** The facts that the owner has, or will have once it answers; null if it may lack them. */
export type ToldFacts = Facts | null;

/** The request as it is sent. After a check-in the facts count as told, until `toldAfter` says otherwise. */
export function withFacts(request: AgentRequest, facts: Facts, told: ToldFacts): AgentRequest {
  if (request.type !== "check-in") return request;
  const isKnown = told !== null && (told === facts || factNames.every((name) => told[name] === facts[name]));
  return isKnown && request.receipt === null ? request : { ...request, facts: packFacts(facts) };
}

export function toldAfter(told: ToldFacts, outcome: AgentOutcome): ToldFacts {
  if (!outcome.ok) return null;
  const { reply } = outcome;
  return (isServed(reply) ? reply.wantsFacts !== true : reply.type === "noted") ? told : null;
}
