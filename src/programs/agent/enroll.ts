/**
 * `vigo enroll`: enrolls with a token, until the agent is refused or has a place, which is its assignment to a bolt.
 * The key is on disk before the first request, so a lost answer costs nothing: the same key gets the same place again
 * (EN-3).
 */
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { EnrollmentSettings, SavedEnrollment } from "../../core/agent/machine.ts";
import { createEd25519 } from "../../adapters/crypto/ed25519.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { decodeToken } from "../../core/wire/token-text.ts";
import { startAgent, type AgentOptions } from "./running-agent.ts";
import { observeConnections } from "./contact.ts";
import { endpointsAt } from "./options.ts";
import type { StateDir } from "./state-dir.ts";
import type { Pin } from "../../core/authors/release.ts";
import { pinAtEnrollment } from "./authors/pin.ts";

export interface EnrollOptions extends Pick<AgentOptions, "openConnections"> {
  readonly state: StateDir;
  readonly log: Log;
  readonly hostname: string;
  readonly token: string;
  /** An address to use instead of those in the token. */
  readonly server: string | undefined;
  readonly timeoutMs: number;
  readonly authors?: Pin | undefined;
  /** Enrolls again although the agent has a place, for when none of its known endpoints answers. */
  readonly isReenrollment: boolean;
  /** Called once with each reason why the agent is not enrolled yet. */
  readonly onDelay: (why: string) => void;
  /** Called if the agent got its place, and no line of the policy matches its hostname. */
  readonly onNoPolicy?: (hostname: string) => void;
}

export type AskOptions = Omit<EnrollOptions, "isReenrollment">;

/**
 * Returns the agent's place. Throws `Refused`: the bolt's refusal, NO_ANSWER, ALREADY_ENROLLED, TOKEN_CORRUPT, and the
 * codes of the state directory.
 */
export async function enroll(options: EnrollOptions): Promise<SavedEnrollment> {
  const { state, hostname } = options;
  const settings = settingsOf(options);
  const release = state.lock();
  try {
    const place = state.isPlaceUnreadable() ? null : state.loadPlace();
    if (place !== null && !options.isReenrollment) throw alreadyEnrolled(place);
    pinAtEnrollment(state, options.authors);
    const asked = place?.receipt.message.hostname ?? hostname;
    return await askForPlace(options, { ...settings, hostname: asked });
  } finally {
    release();
  }
}

/** Turns the options into the core's settings. Throws `Refused`: TOKEN_CORRUPT, BAD_USAGE. */
export function settingsOf({ hostname, token: text, server }: AskOptions): EnrollmentSettings {
  const token = decodeToken(text, createEd25519());
  if (!token.ok) throw new Refused(token.refusal);
  return { hostname, token: token.value.token, endpoints: endpointsAt(server, token.value.endpoints) };
}

/** Asks until the place is in the state directory, which the caller has locked. */
export async function askForPlace(options: AskOptions, enrollment: EnrollmentSettings): Promise<SavedEnrollment> {
  const { place, hasNoPolicy } = await askBolts(options, enrollment);
  if (hasNoPolicy) options.onNoPolicy?.(place.receipt.message.hostname);
  return place;
}

interface Given {
  readonly place: SavedEnrollment;
  readonly hasNoPolicy: boolean;
}

function askBolts(options: AskOptions, enrollment: EnrollmentSettings): Promise<Given> {
  const { state, log, openConnections } = options;
  const asked = enrollment.hostname.toLowerCase();
  return new Promise<Given>((resolve, reject) => {
    let last: Refusal | null = null;
    let hasNoPolicy = false;
    const delays = new Set<string>();
    const onDelay = (why: string): void => {
      if (!delays.has(why)) options.onDelay(why);
      delays.add(why);
    };
    const settle = (finish: () => void): void => {
      clearTimeout(timer);
      void agent.stop().then(finish);
    };
    const timer = setTimeout(() => settle(() => reject(noAnswer(last, delays))), options.timeoutMs);
    const agent = startAgent({
      state,
      log,
      openConnections: (callbacks) => observeConnections(openConnections(callbacks), (_request, why) => onDelay(why)),
      enrollment,
      isOnce: true,
      apply: () => Promise.reject(new Error("an agent that is enrolling was asked to apply a policy")),
      onApplied: () => undefined,
      onFailed: (caught) => settle(() => reject(caught)),
      onStep: (reply) => {
        const saved = agent.process.saved();
        // The place is saved in a later step than that of the reply.
        if (reply?.type === "enrolled") hasNoPolicy = reply.noPolicy === true;
        if (saved !== null) return settle(() => resolve({ place: saved, hasNoPolicy }));
        const given = reply?.type === "enrolled" ? reply.assignment.message.hostname : asked;
        if (given !== asked) return settle(() => reject(otherHostname(given, state)));
        if (reply?.type === "wait") onDelay((last = reply.refusal).message);
        if (reply?.type === "refused") settle(() => reject(new Refused(reply.refusal)));
      },
    });
  });
}

function alreadyEnrolled({ receipt }: SavedEnrollment): Refused {
  const message = `This agent is enrolled already, as ${receipt.message.hostname}.`;
  const next =
    "check `vigo status`. To change the name, use `vigo rename`. On a cloned machine, add --new-key. " +
    "If the agent can no longer reach any bolt, add --again";
  return new Refused({ code: "ALREADY_ENROLLED", message, value: receipt.message.hostname, next });
}

/** The refusal for a key that an earlier attempt has enrolled under another hostname. */
function otherHostname(given: string, state: StateDir): Refused {
  const message = `The key of this machine is on record under another hostname, ${given}.`;
  const command = state.isPlaceUnreadable() || state.loadPlace() === null ? "enroll --hostname" : "rename";
  const next = `to keep that name, use \`vigo ${command} ${given}\`. To start over, run vigocli envoys remove ${given}`;
  return new Refused({ code: "HOSTNAME_ON_RECORD", message, value: given, next });
}

function noAnswer(last: Refusal | null, delays: ReadonlySet<string>): Refused {
  if (last !== null) return new Refused(last);
  const message = "No bolt answered the enrollment request in time.";
  const next = "check the server's name, port and firewall, or try another address with --server HOST:1530";
  return new Refused({ code: "NO_ANSWER", message, value: [...delays].join("; "), next });
}
