/** The state of an agent towards bolts: its enrollment, and the request under way. */
import { required } from "../kernel/assert.ts";
import type { BoltEndpoint } from "../fleet-model/statement.ts";
import type { AgentBoot, EnrollmentSettings, SavedEnrollment } from "./machine.ts";
import type { EnvoyId } from "../kernel/id.ts";
import { ephemeralName, isEphemeralPattern } from "../pattern/ephemeral.ts";

export type Enrollment =
  /** `tries` counts its requests, and `unanswered` those of this contact that have had no reply. */
  | {
      readonly phase: "unenrolled";
      readonly settings: EnrollmentSettings;
      readonly tries: number;
      readonly unanswered: number;
    }
  | { readonly phase: "enrolled"; readonly saved: SavedEnrollment };

export function enrollmentAtStart({ saved, enrollment, envoy }: AgentBoot): Enrollment {
  if (saved !== null) return { phase: "enrolled", saved };
  const settings = required(enrollment, "an agent has neither an assignment nor an enrollment token");
  return {
    phase: "unenrolled",
    settings: { ...settings, hostname: nameToAsk(settings, envoy) },
    tries: 0,
    unanswered: 0,
  };
}

/** The name under which the machine with this key enrolls. */
export function nameToAsk({ token, hostname }: EnrollmentSettings, envoy: EnvoyId): string {
  const { pattern } = token.message;
  return isEphemeralPattern(pattern) ? ephemeralName(pattern, envoy) : hostname;
}

export type Contact =
  | { readonly phase: "idle" }
  /** `isFallback`: the bolt is not its owner. */
  | { readonly phase: "requesting"; readonly endpoint: BoltEndpoint; readonly isFallback: boolean }
  /** Sending a run to its owner. */
  | { readonly phase: "reporting"; readonly endpoint: BoltEndpoint }
  | { readonly phase: "saving" }
  /** A bolt has answered its signing off, and no other contact follows. */
  | { readonly phase: "ended" };

export type Requesting = Extract<Contact, { phase: "requesting" }>;

/** Shared by all agents: they are idle nearly always, and a simulation has tens of thousands. */
export const idle: Contact = { phase: "idle" };
