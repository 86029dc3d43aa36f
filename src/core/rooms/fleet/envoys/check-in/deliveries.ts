/** What the envoys room asks of whoever has something for its machines. It decides only who serves them. */
import type { AgentReply } from "../../../../fleet-model/agent.ts";
import type { CheckInDetails } from "../../../../fleet-model/rollout.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { CallId } from "../../../context.ts";
import type { CheckedInEnvoy } from "../records/presence.ts";

/** The reply to a served agent, with all that it is asked and told beside its policy. */
export type PlainReply = Extract<AgentReply, { type: "same" }>;

export interface Deliveries {
  /**
   * The reply to a served agent; null while it has to wait for the disk, and the event `recorded` follows. `plain`
   * is called once for a reply that is given, and not otherwise.
   */
  replyTo(call: CallId, seen: CheckedInEnvoy, details: CheckInDetails, plain: () => PlainReply): AgentReply | null;
  /** Whether an ephemeral machine must stay on record, because its absence counts against a version. */
  needs(envoy: EnvoyId): boolean;
}
