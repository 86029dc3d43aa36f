/**
 * Enrolls from the token file without anybody there, through outages and refusals, and then deletes the file.
 *
 * The file "enrolling" names the token file's digest, and the key that the disk had before it. After a crash, that tells
 * an enrollment which this token file brought about from one that came with the image.
 */
import { chmodSync, existsSync, lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { loadText, removeFile, saveFile, secretFileMode, secretFolderMode } from "../../adapters/os/files.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { SavedEnrollment } from "../../core/agent/machine.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { ContactRecorder } from "./contact.ts";
import { enrollLocked, givesName, settingsOf, type AskOptions } from "./enroll.ts";
import { tokenBytesMax } from "../../core/wire/token-text.ts";
import { whyNotAsAsked } from "./enrolled-as-asked.ts";
import { enrollWithNewKeyLocked } from "./identity.ts";
import { noteInstance } from "./instance.ts";
import type { RunOptions } from "./run.ts";
import { tokenFileName, type StateDir } from "./state-dir.ts";
import { parseTokenFile } from "./token-file.ts";
import { watchFiles } from "./watch-files.ts";
import { loadUserText } from "../../adapters/os/user-text.ts";

/** Within an attempt the core tries again by itself, until a bolt refuses. */
const attemptMs = { once: 60_000, service: 3_600_000 };
/** The pause after a refusal doubles. Each is up to half shorter, so that a group does not ask all at once. */
const refusedMs = { first: 20_000, most: 300_000 };
/** A script may write the file line by line, so it is read once it has been left alone for so long. */
const settleMs = 500;
const noKey = "none";

/** Returns when no token file is left to act on, or at `stop`. With `--once` the first refusal is thrown. */
export async function enrollFromTokenFile(options: RunOptions, stop: AbortSignal): Promise<void> {
  const { state, log } = options;
  if (!state.hasTokenFile() && !existsSync(notePath(state))) return;
  closeNewFolder(state);
  const release = state.lockToRun();
  const contact = new ContactRecorder(state);
  let change = new AbortController();
  const interrupt = (): void => change.abort();
  const endWatch = watchFiles(state.folder, [tokenFileName], interrupt);
  stop.addEventListener("abort", interrupt);
  try {
    for (let pauseMs = refusedMs.first; !stop.aborted;) {
      const { signal } = (change = new AbortController());
      try {
        await pause(settleMs, signal);
        if (!signal.aborted && (await attempt(options, signal, contact))) return;
      } catch (caught) {
        if (!(caught instanceof Refused)) throw caught;
        if (signal.aborted) continue;
        const { code, message, next = "replace or delete the token file" } = caught.refusal;
        contact.onUnserved(`${code}: ${message} Next: ${next}`);
        if (options.once) throw caught;
        log.error("the token file has not enrolled this machine; trying again later", { code, message, next });
        await pause(pauseMs * (1 - Math.random() / 2), signal);
        pauseMs = signal.aborted ? refusedMs.first : Math.min(2 * pauseMs, refusedMs.most);
      }
    }
  } finally {
    stop.removeEventListener("abort", interrupt);
    endWatch();
    release();
  }
}

/**
 * Whoever writes the token file may have made its folder, readable by all. That is put right while the folder holds no
 * key that others could have read, and nothing that they could have written.
 */
function closeNewFolder({ folder }: StateDir): void {
  try {
    const { mode, uid } = lstatSync(folder);
    const isOwn = uid === process.getuid?.() && (mode & 0o022) === 0;
    if (isOwn && readdirSync(folder).join() === tokenFileName) chmodSync(folder, secretFolderMode);
  } catch {
    // The lock names what is wrong with the folder.
  }
}

/** False if the file was replaced meanwhile. */
async function attempt(options: RunOptions, signal: AbortSignal, contact: ContactRecorder): Promise<boolean> {
  const { state, log, openConnections } = options;
  const text = loadUserText(state.tokenFile, tokenBytesMax);
  if (text !== undefined) {
    log.info("enrolling from the token file", { file: state.tokenFile });
    const { wantsNewKey, ...told } = parseTokenFile(text);
    const asked: AskOptions = {
      ...told,
      state,
      log,
      openConnections,
      signal,
      timeoutMs: options.once ? attemptMs.once : attemptMs.service,
      onDelay: (why) => contact.onUnserved(why),
      onNoPolicy: (hostname) => log.warn("no line of the policy matches this machine", { hostname }),
    };
    const place = await enrollAsAsked(asked, wantsNewKey, keyBefore(state, text));
    noteInstance(options, place);
    contact.onUnserved("it has enrolled, and has not checked in yet");
    log.info("enrolled", { hostname: place.receipt.message.hostname });
    if (loadUserText(state.tokenFile, tokenBytesMax) !== text) return false;
  }
  try {
    if (text !== undefined) removeFile(state.tokenFile);
    removeFile(notePath(state));
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    log.warn("the token file is used, but cannot be deleted", { why: caught.message });
  }
  return true;
}

async function enrollAsAsked(asked: AskOptions, wantsNewKey: boolean, before: string): Promise<SavedEnrollment> {
  const { state, log } = asked;
  const place = state.isPlaceUnreadable() ? null : state.loadPlace();
  if (place !== null && place.receipt.message.envoy !== before) return place;
  const settings = settingsOf(asked);
  // All copies of an image would get one name from its key.
  if (before !== noKey && (wantsNewKey || givesName(settings))) {
    log.warn("this disk had a key before its token file, so the machine takes a new one", { envoy: before });
    return enrollWithNewKeyLocked(asked);
  }
  const refusal = place === null ? null : whyNotAsAsked(place, settings);
  if (refusal === null) return enrollLocked({ ...asked, isReenrollment: true });
  const next = `on a copy of that machine, add the line "new_key: true" to ${state.tokenFile}. Otherwise delete that file`;
  throw new Refused({ ...refusal, next });
}

function keyBefore(state: StateDir, text: string): string {
  const digest = sha256Hex(text);
  const [noted, key] = (loadText(notePath(state), tokenBytesMax) ?? "").split(/\s/u);
  if (noted === digest && key !== undefined) return key;
  const present = state.loadEnvoy() ?? noKey;
  saveFile(notePath(state), Buffer.from(`${digest} ${present}\n`), secretFileMode);
  return present;
}

function notePath({ folder }: StateDir): string {
  return join(folder, "enrolling");
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}
