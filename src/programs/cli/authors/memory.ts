/**
 * Remembers the newest list of authors and release that vigocli has seen at each server. With that, a stolen bolt
 * cannot pass off an older policy, or one of other authors, as the live one (AU-19).
 *
 * ~/.config/vigo/authors has a .json file for each server with its `SignedPosition`: which list and release are live.
 * Beside them, a .lists file for each list of authors keeps its signed text, for `authors restore`.
 */
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import {
  loadText,
  makeFolder,
  saveFile,
  secretFileMode,
  secretFolderMode,
  loadFile,
} from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { pinText, type Pin } from "../../../core/authors/release.ts";
import { relationOf, pinned, type SignedPosition } from "../../../core/authors/position.ts";
import { sha256Hex } from "../../../core/kernel/digest.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { localConfig } from "../server/local-server.ts";
import { configPath } from "../access/logins.ts";
import { refusalIn, type Session } from "../session.ts";
import { targetOf } from "../target.ts";
import { signingLimits, type SignedText } from "../../../core/policy/signing.ts";
import { decodeSigning, encodeSigning } from "../../../core/policy/codec.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { parseLists, type AuthorList } from "../../../core/authors/list.ts";

const saved = z.object({
  list: z.string(),
  number: z.number(),
  id: z.string(),
  isOn: z.boolean(),
  lists: z.array(z.string()),
});

/** The URL of the server; null for the local one. */
export function remoteServer({ options, host }: Session): string | null {
  const target = options.server === undefined ? null : targetOf(options, host);
  return target !== null && "server" in target ? target.server : null;
}

/** The file for the session's server. Its name is a hash of the URL, or of the data directory of a local server. */
function pathOf(session: Session): string {
  const { options, host } = session;
  const server = remoteServer(session) ?? localConfig(options, host).dataDir;
  return join(configPath(host, "authors"), `${sha256Hex(Buffer.from(server), 16)}.json`);
}

function load(path: string): SignedPosition | null {
  const text = existsSync(path) ? loadText(path, 65_536) : undefined;
  try {
    return text === undefined ? null : saved.parse(JSON.parse(text));
  } catch (caught) {
    const message = "vigocli's saved copy of a server's list of authors is damaged.";
    const next = `rm ${quoted(path)}, then vigocli authors trust PIN with the pin that a machine's vigo status shows`;
    throw new Refused({ code: "STATE_CORRUPT", message, value: path, next }, caught);
  }
}

/** What vigocli saw last at the server of this session; null when it has seen nothing there. */
export function remembered(session: Session): SignedPosition | null {
  return load(pathOf(session));
}

/** Throws `Refused` with the codes of storage. */
function store(path: string, position: SignedPosition): void {
  makeFolder(dirname(path), secretFolderMode);
  saveFile(path, Buffer.from(`${JSON.stringify(saved.parse(position))}\n`), secretFileMode);
}

function pathsOfAllServers(path: string): string[] {
  const folder = dirname(path);
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => name.endsWith(".json"))
    .map((name) => join(folder, name));
}

/** Like `remembered`, but a newer release of the same authors counts even if it was seen at another server. */
export function newestKnown(session: Session): SignedPosition | null {
  const all = pathsOfAllServers(pathOf(session)).flatMap((path) => load(path) ?? []);
  const own = remembered(session);
  return own === null ? null : all.reduce((best, one) => (relationOf(one, best) === "newer" ? one : best), own);
}

/** Stores a pin that the user gave: for this server, and for every other server where its list was seen. */
export function trustPin(session: Session, pin: Pin): void {
  store(pathOf(session), pinned(pin));
  for (const path of pathsOfAllServers(pathOf(session)))
    if (load(path)?.lists.includes(pin.list) === true) store(path, pinned(pin));
}

function listsPath({ host }: Session, hash: string): string {
  return join(configPath(host, "authors"), `${hash}.lists`);
}

/** The list with this hash, preceded by its predecessors; empty when vigocli has never seen it. */
export function rememberedLists(session: Session, hash: string): readonly AuthorList[] {
  const read = decodeSigning(loadFile(listsPath(session, hash), signingLimits.bytes) ?? new Uint8Array(0));
  const lists = read instanceof Malformed ? [] : parseLists(read.lists);
  return lists.at(-1)?.hash === hash ? lists : [];
}

/** Stores what is live at this server. If that fails, as for a user without a home folder, it only prints a note. */
export function remember(session: Session, position: SignedPosition, lists: readonly SignedText[] = []): void {
  try {
    store(pathOf(session), position);
    const path = listsPath(session, position.list);
    if (lists.length > 0 && !existsSync(path))
      saveFile(path, encodeSigning({ lists, release: null, salt: new Uint8Array(0) }), secretFileMode);
  } catch (caught) {
    session.note(`The list of authors could not be saved on this machine: ${refusalIn(caught).message}`);
  }
}

/**
 * Remembers what a bolt shows as live. Throws `Refused` if that is older than what was seen at any server, or if its
 * list of authors does not descend from the one seen at this server. A conflict with the list of another bolt is
 * refused too, unless `allowsConflict`.
 */
export function acceptLive(
  session: Session,
  shown: SignedPosition | null,
  lists: readonly SignedText[],
  allowsConflict: boolean,
): void {
  const path = pathOf(session);
  const own = load(path);
  const all = pathsOfAllServers(path)
    .flatMap((one) => load(one) ?? [])
    .filter(({ isOn }) => isOn);
  // How the shown position compares with that of every server (`relations`), and with this server's (`toOwn`).
  // "foreign" means that the lists of authors are unrelated, and "beside" that both were changed independently from a
  // common list. If no authors are remembered for this server, whatever it shows counts as newer.
  const relations = new Set(shown === null ? [] : all.map((one) => relationOf(shown, one)));
  const toOwn = own?.isOn !== true ? "newer" : shown === null ? "foreign" : relationOf(shown, own);
  if (relations.has("older")) {
    const message = "This bolt shows an older release than vigocli has seen here before.";
    const next = "try again, or use another bolt. If the newer release is lost, run vigocli authors restore";
    throw new Refused({ code: "POLICY_BEHIND", message, next });
  }
  if (toOwn === "foreign" || toOwn === "beside") {
    const message = "This bolt's list of authors was changed or lost, without the signatures of the former authors.";
    const others =
      `If the authors were replaced, run \`vigocli authors trust PIN\`. ` +
      `If this is another fleet, run rm ${quoted(path)}`;
    const next = `if the bolt has lost its data or serves no policy, run \`vigocli authors restore\`. ${others}`;
    throw new Refused({ code: "AUTHORS_DIFFER", message, next });
  }
  if (relations.has("beside") && !allowsConflict) {
    const message = "This bolt's list of authors conflicts with that of another bolt.";
    throw new Refused({ code: "AUTHORS_DIFFER", message, next: "once the bolts connect, run vigocli authors merge" });
  }
  if (shown === null || toOwn === "same") return;
  if (shown.isOn && !relations.has("same") && !relations.has("newer"))
    session.note(`These authors are new to this machine; compare the pin with an author's: ${pinText(shown)}`);
  remember(session, shown, lists);
}
