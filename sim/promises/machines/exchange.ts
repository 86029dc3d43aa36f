/** A request of an agent with the answer of a bolt, from which most of a machine's history is made. */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { SimProcess } from "../../world/process.ts";

/** The answer may still get lost. */
export interface Exchange {
  readonly by: SimProcess;
  readonly request: AgentRequest;
  readonly reply: AgentReply;
  readonly atUs: number;
}
