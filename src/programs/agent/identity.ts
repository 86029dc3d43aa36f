/**
 * Changes the identity of an enrolled machine: `vigo rename` gives it another hostname under its key, and `vigo
 * enroll --new-key` gives a copy of a machine a key of its own. A refusal leaves the machine as it was.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { hasTrait } from "../../core/kernel/errors/catalog.ts";
import { createEd25519 } from "../../adapters/crypto/ed25519.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { SavedEnrollment } from "../../core/agent/machine.ts";
import type { BoltEndpoint } from "../../core/fleet-model/statement.ts";
import { parseHostname } from "../../core/pattern/hostname.ts";
import { givesName, newKeyAdvice, askForPlace, enroll, settingsOf, type AskOptions } from "./enroll.ts";
import { hostnameOf, endpointsAt } from "./options.ts";
import { placeIn } from "./run.ts";
import { StateDir } from "./state-dir.ts";
import { pinAtEnrollment } from "./authors/pin.ts";
import { nameToAsk } from "../../core/agent/contact.ts";
import { isEphemeral } from "../../core/pattern/ephemeral.ts";

/** Returns the former hostname and the new enrollment. Throws `Refused` as `enroll` does, and NOT_ENROLLED. */
export async function rename(options: AskOptions): Promise<{ readonly from: string; readonly place: SavedEnrollment }> {
  const { state, server } = options;
  const own = state.loadPlace()?.receipt.message;
  if (own !== undefined && isEphemeral(own))
    throw notRenamed("An ephemeral machine keeps the name that its token gave it.");
  const hostname = parseHostname(hostnameOf(options.hostname));
  if (!hostname.ok) throw new Refused(hostname.refusal);
  const settings = settingsOf({ ...options, hostname: undefined });
  if (givesName(settings)) throw notRenamed("A token with {id} names only new machines.");
  const release = state.lock();
  try {
    const held = placeIn(state);
    const { hostname: from, placement: renames } = held.receipt.message;
    // A name is recorded before it is requested, because the bolt may carry out a rename whose answer gets lost.
    const earlier = state.loadAskedNames(from);
    if (from === hostname.value && earlier.length === 0) return { from, place: held };
    if (from === hostname.value) throw unfinished(earlier);
    state.saveAskedNames(from, [...earlier.filter((name) => name !== hostname.value), hostname.value]);
    const endpoints = endpointsAt(server, ownerEndpoints(held, settings.endpoints));
    try {
      const place = await askForPlace(options, { ...settings, hostname: hostname.value, endpoints, renames });
      state.forgetAskedNames();
      return { from, place };
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
      if (hasTrait(caught.refusal.code, "hostname-denied")) state.saveAskedNames(from, earlier);
      throw asRename(caught, held);
    }
  } finally {
    release();
  }
}

/** Only the owner can rename a machine. The token and the fallback list may have newer addresses for it. */
function ownerEndpoints({ assignment, fallback }: SavedEnrollment, ofToken: readonly BoltEndpoint[]): BoltEndpoint[] {
  const { placement, addresses, tlsPin } = assignment.message;
  const known = [...(fallback?.message.endpoints ?? []), ...ofToken].filter(({ bolt }) => bolt === placement.owner);
  return [...known, { bolt: placement.owner, addresses, tlsPin }];
}

function notRenamed(message: string): Refused {
  return new Refused({ code: "BAD_USAGE", message, next: newKeyAdvice });
}

function unfinished(names: readonly string[]): Refused {
  const message = "The machine already has this name locally, but an unanswered earlier rename may have taken effect.";
  const next = "run `vigo run --once`, then check the current name with vigo status";
  return new Refused({ code: "ENROLMENT_UNCERTAIN", message, value: names.join(", "), next });
}

/** Rewords the lack of an answer for `vigo rename`. */
function asRename(refused: Refused, { assignment }: SavedEnrollment): Refused {
  const { refusal } = refused;
  if (refusal.code !== "NO_ANSWER") return refused;
  const at = assignment.message.addresses.join(", ");
  const message = "The bolt that serves this machine did not answer in time.";
  return new Refused({ ...refusal, message, value: refusal.value === "" ? at : (refusal.value ?? at) });
}

/**
 * Enrolls a new key in a folder of its own, which replaces the old one only once it has a place. After a crash the same
 * command goes on with that key. Throws `Refused` as `enroll` does.
 */
export async function enrollWithNewKey(options: AskOptions): Promise<SavedEnrollment> {
  const release = options.state.lock();
  return enrollWithNewKeyLocked(options).finally(release);
}

/** As `enrollWithNewKey`, for a caller that has locked the state directory. */
export async function enrollWithNewKeyLocked(options: AskOptions): Promise<SavedEnrollment> {
  const { state, log } = options;
  const next = new StateDir(join(state.folder, "new-key"), (warning) => log.warn(warning));
  const settings = settingsOf({ ...options, state: next });
  pinAtEnrollment(state, options.authors);
  const discard = (): void => rmSync(next.folder, { recursive: true, force: true });
  const earlier = next.loadPlace()?.receipt.message;
  if (earlier !== undefined && earlier.hostname !== nameToAsk(settings, earlier.envoy).toLowerCase()) discard();
  const place = await enroll({ ...options, state: next, isReenrollment: true }).catch((caught: unknown) => {
    if (!(caught instanceof Refused) || !hasTrait(caught.refusal.code, "hostname-denied")) throw caught;
    // The new key is discarded, because further copies of this disk would share it.
    if (caught.refusal.code !== "HOSTNAME_ON_RECORD" || givesName(settings)) discard();
    throw givesName(settings) ? caught : asCopy(caught);
  });
  state.replaceIdentity(next.openKey(createEd25519()), place);
  discard();
  return place;
}

/** Replaces the usual advice of a refusal, which would remove the original machine from the fleet. */
function asCopy(refused: Refused): Refused {
  const { refusal } = refused;
  if (refusal.code === "IDENTITY_CONFLICT")
    return new Refused({ ...refusal, next: "give the copy a name of its own with --hostname" });
  if (refusal.code !== "HOSTNAME_ON_RECORD") return refused;
  return new Refused({ ...refusal, next: `retry with --hostname ${refusal.value ?? ""}, then use vigo rename` });
}
