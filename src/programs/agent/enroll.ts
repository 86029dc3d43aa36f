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
import { hostnameOf, endpointsAt } from "./options.ts";
import type { StateDir } from "./state-dir.ts";
import type { Pin } from "../../core/authors/release.ts";
import { pinAtEnrollment } from "./authors/pin.ts";
import { nameToAsk } from "../../core/agent/contact.ts";
import { isEphemeral, isEphemeralPattern } from "../../core/pattern/ephemeral.ts";
import { fromMail } from "../../adapters/input/mail.ts";

export const newKeyAdvice = "to become another machine, run vigo enroll --new-key";

export interface EnrollOptions extends Pick<AgentOptions, "openConnections"> {
  readonly state: StateDir;
  readonly log: Log;
  /** Without one, the name that the token gives, or else the machine's own. */
  readonly hostname: string | undefined;
  readonly token: string;
  /** An address to use instead of those in the token. */
  readonly server: string | undefined;
  readonly timeoutMs: number;
  /** Ends the attempt as if its time were over. */
  readonly signal?: AbortSignal;
  readonly authors?: Pin | undefined;
  /** Enrolls again although the agent has a place, for when none of its known endpoints answers. */
  readonly isReenrollment: boolean;
  /** Called with each reason why the agent is not enrolled yet. */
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
  // Bad input is refused before the directory is made.
  settingsOf(options);
  const release = options.state.lock();
  return enrollLocked(options).finally(release);
}

/** As `enroll`, for a caller that has locked the state directory. */
export async function enrollLocked(options: EnrollOptions): Promise<SavedEnrollment> {
  const { state } = options;
  const place = state.isPlaceUnreadable() ? null : state.loadPlace();
  if (place !== null && !options.isReenrollment) throw alreadyEnrolled(place);
  const settings = settingsOf(options);
  const held = place?.receipt.message;
  if (held !== undefined && givesName(settings) && nameToAsk(settings, held.envoy) !== held.hostname)
    throw otherHostname(held.hostname, state, settings);
  pinAtEnrollment(state, options.authors);
  return askForPlace(options, { ...settings, hostname: held?.hostname ?? settings.hostname });
}

/** Turns the options into the core's settings. Throws `Refused`: TOKEN_CORRUPT, BAD_USAGE. */
export function settingsOf({ state, hostname, token: text, server }: AskOptions): EnrollmentSettings {
  const read = decodeToken(fromMail(text), createEd25519());
  if (!read.ok) throw new Refused(read.refusal);
  const { token } = read.value;
  const settings = { hostname: "", token, endpoints: endpointsAt(server, read.value.endpoints) };
  if (!givesName(settings)) return { ...settings, hostname: hostnameOf(hostname) };
  if (hostname === undefined) return settings;
  const envoy = state.loadEnvoy();
  if (envoy !== null && hostname.toLowerCase() === nameToAsk(settings, envoy)) return settings;
  const message = `This token gives each machine its name, as ${token.message.pattern}.`;
  throw new Refused({ code: "BAD_USAGE", message, value: hostname, next: "leave the hostname out" });
}

export function givesName({ token }: EnrollmentSettings): boolean {
  return isEphemeralPattern(token.message.pattern);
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
  return new Promise<Given>((resolve, reject) => {
    let last: Refusal | null = null;
    let hasNoPolicy = false;
    const delays = new Set<string>();
    const onDelay = (why: string): void => {
      options.onDelay(why);
      delays.add(why);
    };
    const settle = (finish: () => void): void => {
      clearTimeout(timer);
      options.signal?.removeEventListener("abort", giveUp);
      void agent.stop().then(finish);
    };
    const giveUp = (): void => settle(() => reject(noAnswer(last, delays)));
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
        const asked = nameToAsk(enrollment, agent.envoy).toLowerCase();
        const given = reply?.type === "enrolled" ? reply.assignment.message.hostname : asked;
        if (given !== asked) return settle(() => reject(otherHostname(given, state, enrollment)));
        if (reply?.type === "wait") onDelay((last = reply.refusal).message);
        if (reply?.type === "refused") settle(() => reject(new Refused(reply.refusal)));
      },
    });
    const timer = setTimeout(giveUp, options.timeoutMs);
    options.signal?.addEventListener("abort", giveUp);
  });
}

function alreadyEnrolled({ receipt }: SavedEnrollment): Refused {
  const message = `This agent is enrolled already, as ${receipt.message.hostname}.`;
  const next = isEphemeral(receipt.message)
    ? newKeyAdvice
    : "check `vigo status`. To change the name, use `vigo rename`. On a cloned machine, add --new-key. " +
      "If the agent can no longer reach any bolt, add --again";
  return new Refused({ code: "ALREADY_ENROLLED", message, value: receipt.message.hostname, next });
}

/** The refusal for a key that an earlier attempt has enrolled under another hostname. */
function otherHostname(given: string, state: StateDir, settings: EnrollmentSettings): Refused {
  const message = `The key of this machine is on record under another hostname, ${given}.`;
  if (givesName(settings))
    return new Refused({ code: "HOSTNAME_ON_RECORD", message, value: given, next: newKeyAdvice });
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
