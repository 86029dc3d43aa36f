/**
 * Judges whether the enrollment on a disk is the one that is asked for, or came with an image of another machine.
 * `vigo enroll --check` does that for the bootstrap line. It takes no lock and changes nothing.
 */
import { createEd25519 } from "../../adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../adapters/crypto/envoy-certificate.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { nameToAsk } from "../../core/agent/contact.ts";
import type { EnrollmentSettings, SavedEnrollment } from "../../core/agent/machine.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { isEphemeral } from "../../core/pattern/ephemeral.ts";
import { decodeToken } from "../../core/wire/token-text.ts";
import { loadAuthors } from "./authors/saved.ts";
import { fetchPublished } from "./dry-run/ask-bolt.ts";
import { givesName, settingsOf, type AskOptions } from "./enroll.ts";
import { isCopy, type Folders } from "./instance.ts";
import { hostnameOf } from "./options.ts";
import { placeIn } from "./run.ts";
import { fromMail } from "../../adapters/input/mail.ts";

const onCopy = "on a copy of that machine, enroll with --new-key";

/** Throws `Refused` unless the machine is enrolled as asked, and its bolt confirms that. */
export async function checkEnrollment(options: AskOptions & Folders): Promise<SavedEnrollment> {
  const place = placeIn(options.state);
  const refusal =
    whyNotNamed(place, options) ??
    whyCopied(place, options) ??
    whyNotPinned(options) ??
    (await whyNotKnown(place, options));
  if (refusal !== null) throw new Refused(refusal);
  return place;
}

/** Why enrolling with these settings would not lead to this place. */
export function whyNotAsAsked(place: SavedEnrollment, settings: EnrollmentSettings): Refusal | null {
  const { envoy, hostname, genesis, placement } = place.receipt.message;
  const { pattern, genesis: spanner } = settings.token.message;
  if (nameToAsk(settings, envoy).toLowerCase() !== hostname)
    return givesName(settings) ? enrolledOtherwise(place, `not as ${pattern}`) : otherName(place, settings.hostname);
  // A server's tokens from before it entered a spanner name another one.
  const bolts = [placement.owner, ...(place.fallback?.message.endpoints ?? []).map(({ bolt }) => bolt)];
  const isSame = spanner === genesis || settings.endpoints.some(({ bolt }) => bolts.includes(bolt));
  return isSame ? null : enrolledOtherwise(place, "but in another spanner than that of the token");
}

/** Whoever runs the bootstrap line only to upgrade may give any word for the token, or have deleted its file. */
function whyNotNamed(place: SavedEnrollment, options: AskOptions): Refusal | null {
  if (decodeToken(fromMail(options.token), createEd25519()).ok) return whyNotAsAsked(place, settingsOf(options));
  if (options.token === "" && options.hostname === undefined && isEphemeral(place.receipt.message)) return null;
  const asked = hostnameOf(options.hostname).toLowerCase();
  return asked === place.receipt.message.hostname ? null : otherName(place, asked);
}

function otherName(place: SavedEnrollment, asked: string): Refusal {
  const next = `${onCopy}. On that machine itself, add --hostname ${place.receipt.message.hostname}`;
  return { ...enrolledOtherwise(place, `not as ${asked}`), next };
}

function enrolledOtherwise({ receipt: { message } }: SavedEnrollment, how: string): Refusal {
  const { hostname: value } = message;
  return { code: "ALREADY_ENROLLED", message: `This disk is enrolled as ${value}, ${how}.`, value, next: onCopy };
}

function whyCopied(place: SavedEnrollment, folders: Folders): Refusal | null {
  return isCopy(folders, place) ? enrolledOtherwise(place, "which is another instance") : null;
}

/** A machine that holds another list may have followed the authors since the pin was written down. */
function whyNotPinned({ state, authors }: AskOptions): Refusal | null {
  if (authors === undefined || loadAuthors(state.folder) !== null) return null;
  const message = "This machine is enrolled without a list of authors.";
  return { code: "AUTHORS_DIFFER", message, next: "stop the agent, and run vigo authors reset --authors PIN" };
}

/** The question of a dry run is no check-in, so it disturbs no running agent. */
async function whyNotKnown(place: SavedEnrollment, { state, openConnections }: AskOptions): Promise<Refusal | null> {
  const ignore = (): void => undefined;
  const tls = envoyTlsOf(state.openKey(createEd25519()));
  const connections = openConnections({ tls, onPush: ignore, onLost: ignore });
  const given = await fetchPublished((request) => connections.send(request), place, null);
  connections.close();
  if (given.ok) return null;
  const { refusal } = given;
  if (refusal.code === "ENVOY_REMOVED") return { ...refusal, next: "enroll with --new-key" };
  if (refusal.code === "ENVOY_UNKNOWN") return { ...refusal, next: "restart the agent, or enroll with --new-key" };
  return refusal;
}
