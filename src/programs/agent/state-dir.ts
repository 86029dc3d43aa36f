/**
 * The state directory of an agent: its key, its enrollment ("place"), and its policy and runs ("work"). One process
 * locks it (AG-1). After a crash each file has its new or its previous content (AG-2). The key has two copies, so that
 * a damaged one never means a new identity.
 */
import { createHash, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { RefusalCode } from "../../core/kernel/refusal.ts";
import type { KeyPair, SignatureScheme } from "../../core/driver/keys.ts";
import { stampBytesMax } from "../../core/fleet-model/agent.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import type { RefusedPolicy, SavedEnrollment, SavedGuard, SavedWork } from "../../core/agent/machine.ts";
import {
  loadText,
  makeFolder,
  removeFile,
  saveFile,
  secretFileMode,
  secretFolderMode,
} from "../../adapters/os/files.ts";
import {
  loadWithBackup,
  backupPathOf,
  mendCopies,
  saveWithBackup,
  saveBothCopies,
} from "../../adapters/os/backed-up-file.ts";
import { refusalText } from "../../adapters/terminal/refusal-text.ts";
import { bootId } from "../../adapters/os/boot-id.ts";
import type { DataDirLock } from "../../adapters/os/lockfile.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { requireSecretMode } from "../../adapters/os/secrets.ts";
import {
  decodeEnrollment,
  decodeGuard,
  decodeWork,
  encodeEnrollment,
  encodeGuard,
  encodeWork,
  enrollmentBytesMax,
  workBytesMax,
} from "../../core/wire/agent-state.ts";
import { formerSecretsName } from "./former-secrets.ts";
import { HoldFiles } from "./holds.ts";
import { lockInMemory, lockOnDisk, stateLockHolder } from "./state-lock.ts";
import { UnsavedState } from "./unsaved-state.ts";
import { envoyIdOf, type EnvoyId } from "../../core/kernel/id.ts";
import { createEd25519 } from "../../adapters/crypto/ed25519.ts";

/** Others write these two without the lock, and a running agent follows them. */
export const tokenFileName = "enroll.conf";
export const leavingFileName = "leaving";

const seedBytes = 32;
const contactBytesMax = 8_192;
const askedNamesMax = 16;
const stampLine = new RegExp(`^(\\S+) ((?:[0-9a-f]{2}){1,${stampBytesMax}})\\n$`, "u");
/** The longest interval that a bolt may set. */
const intervalMaxMs = 7 * 24 * 3_600_000;

/** The codes of a disk that is full, read-only or broken, and may still be readable. */
const unwritable: ReadonlySet<RefusalCode> = new Set(["STORAGE_READONLY", "STORAGE_FAILED"]);

/** What to do when both copies of a file are damaged. */
const waysBack: Readonly<Record<string, string>> = {
  key:
    "restore the file from a backup. Without one, run `vigocli envoys replace HOSTNAME`, " +
    "then on this machine run vigo enroll --new-key",
  place: "run `vigo enroll`, which keeps the key, or restore the file from a backup",
};

/** Files that the agent can do without. */
type OptionalFile = "cadence" | "spread" | "contact" | "unfinished" | "refused" | "renaming" | "mark" | "boot";

/** The timing that the owner's last answer set, in ms; null before the first answer. */
export interface Cadence {
  /** The time between two check-ins. */
  readonly intervalMs: number | null;
  /** The time over which agents spread their requests when all of them ask anew. */
  readonly spreadMs: number | null;
}

/** Whether an agent is served by its bolt, and since when. */
export interface Contact {
  readonly sinceMs: number;
  /** Null while it is served; else one sentence. */
  readonly trouble: string | null;
}

export class StateDir {
  readonly folder: string;
  /** Saves state that the agent can go on without. */
  readonly unsaved: UnsavedState;
  readonly holds: HoldFiles;
  readonly #warn: (warning: string) => void;
  /** The guard that this process has saved last; undefined before it has saved any work. */
  #guard: SavedGuard | null | undefined;

  /** `warn` gets a sentence when a previous copy is used instead, or a file cannot be written. */
  constructor(folder: string, warn: (warning: string) => void) {
    this.folder = folder;
    this.unsaved = new UnsavedState(warn);
    this.holds = new HoldFiles(folder);
    this.#warn = warn;
  }

  /**
   * Makes and locks the directory, and returns a function that unlocks it. Throws `Refused`: STATE_DIR_BUSY and the
   * codes of storage.
   */
  lock(): () => void {
    this.#makeFolder();
    requireSecretMode(this.folder);
    return this.#lockBy(lockOnDisk);
  }

  /** Like `lock`, but an unwritable disk does not stop an enrolled agent from managing its machine (AG-19). */
  lockToRun(): () => void {
    try {
      return this.lock();
    } catch (caught) {
      if (!(caught instanceof Refused) || !unwritable.has(caught.refusal.code)) throw caught;
      this.#warn(`the state directory takes no writes, so the agent goes on with what it can read: ${caught.message}`);
      return this.#lockBy(lockInMemory);
    }
  }

  #lockBy(take: (folder: string, onLost: () => void) => DataDirLock): () => void {
    try {
      const lock = take(this.folder, () => this.#exitOnLostLock());
      return () => lock.release();
    } catch (caught) {
      if (!(caught instanceof Refused) || caught.refusal.code !== "DATA_DIR_BUSY") throw caught;
      const message = "Another vigo uses this state directory.";
      const next = "stop the other agent (systemctl stop vigo), or choose a different directory with --state";
      throw new Refused({ code: "STATE_DIR_BUSY", message, value: this.folder, next }, caught);
    }
  }

  /** Ends this process when another has taken the lock, since any further write would damage that one's state. */
  #exitOnLostLock(): never {
    const why = "was suspended, or the disk was full";
    const message = `Another process took the state directory while this one ${why}, so this one is exiting.`;
    process.stderr.write(`${refusalText({ code: "STATE_DIR_LOST", message, value: this.folder })}\n`);
    process.exit(1);
  }

  #makeFolder(): void {
    try {
      makeFolder(this.folder, secretFolderMode);
    } catch (caught) {
      if (!(caught instanceof Refused) || caught.refusal.code !== "STORAGE_DENIED") throw caught;
      const next = "run it as root. For a trial without root, add --root DIR, which treats that folder as /";
      throw new Refused({ ...caught.refusal, next }, caught);
    }
  }

  /** The agent's key, made when there is none. Throws `Refused`: SECRET_MODE, KEY_CORRUPT, storage codes. */
  openKey(signatures: SignatureScheme): KeyPair {
    const key = this.loadKey(signatures);
    if (key !== null) return key;
    if (existsSync(this.#path("place"))) {
      const message = "This agent is enrolled, but its key file is gone.";
      const next = "restore the key from a backup, or empty the state directory and use vigocli envoys replace";
      throw new Refused({ code: "KEY_MISSING", message, value: this.#path("key"), next });
    }
    const seed = new Uint8Array(randomBytes(seedBytes));
    saveBothCopies(this.#path("key"), seed, secretFileMode);
    return signatures.generate(seed);
  }

  loadKey(signatures: SignatureScheme): KeyPair | null {
    const path = this.#path("key");
    for (const file of [path, backupPathOf(path)]) if (existsSync(file)) requireSecretMode(file);
    const seed = this.#load("key", seedBytes);
    if (seed === null) return null;
    if (seed.length === seedBytes) return signatures.generate(seed);
    const message = `The key is damaged: it has ${seed.length} bytes instead of ${seedBytes}.`;
    throw new Refused({ code: "KEY_CORRUPT", message, value: path, next: "restore the file from a backup" });
  }

  /** The public key; null while there is none. */
  loadEnvoy(): EnvoyId | null {
    const key = this.loadKey(createEd25519());
    return key === null ? null : envoyIdOf(key.publicKey);
  }

  /** Gives the key and the enrollment their second copy back, so that later damage to the other one costs nothing. */
  mend(): void {
    for (const [name, bytesMax] of [
      ["key", seedBytes],
      ["place", enrollmentBytesMax],
    ] as const) {
      const mended = mendCopies(this.#path(name), bytesMax, secretFileMode);
      if (mended !== null) this.#warn(`${mended} did not match its other copy, and was written anew`);
    }
  }

  /** Whether an enrollment is there of which no copy can be read. */
  isPlaceUnreadable(): boolean {
    try {
      this.loadPlace();
      return false;
    } catch (caught) {
      if (caught instanceof Refused && caught.refusal.code === "STATE_CORRUPT") return true;
      throw caught;
    }
  }

  loadPlace(): SavedEnrollment | null {
    const bytes = this.#load("place", enrollmentBytesMax);
    return bytes === null ? null : this.#read("place", decodeEnrollment(bytes));
  }

  /** Saves two equal copies: an agent with an older enrollment, or none, would need its operator. */
  savePlace(place: SavedEnrollment): void {
    saveBothCopies(this.#path("place"), encodeEnrollment(place), secretFileMode);
  }

  /** Unreadable work is dropped: the bolt has the policy, and knows the numbers of the runs. */
  loadWork(): SavedWork | null {
    try {
      const bytes = this.#load("work", workBytesMax);
      return bytes === null ? null : this.#withGuard(this.#withStamp(this.#read("work", decodeWork(bytes))));
    } catch (caught) {
      if (!(caught instanceof Refused) || caught.refusal.code !== "STATE_CORRUPT") throw caught;
      const why = "the policy is fetched again, and runs that were not reported yet are lost";
      this.#warn(`${this.#path("work")} cannot be read; ${why}`);
      return null;
    }
  }

  /** The guard is saved first, so that no crash leaves its version without it. */
  saveWork(work: SavedWork): void {
    const { guard = null } = work;
    if (guard !== this.#guard) this.#saveGuard(guard);
    saveWithBackup(this.#path("work"), encodeWork(work), secretFileMode);
    const line = work.mark === undefined ? undefined : `${fingerprintIn(work)} ${work.mark}\n`;
    if (line === this.#loadOptional("mark", contactBytesMax)) return;
    if (line === undefined) removeFile(this.#path("mark"));
    else saveFile(this.#path("mark"), Buffer.from(line), secretFileMode);
  }

  /**
   * The stamp has a file of its own, because older agents refuse more bytes in "work". It names its catalog, since a
   * crash or such an agent may have changed one file without the other.
   */
  #withStamp(work: SavedWork): SavedWork {
    const [, fingerprint, stamp] = stampLine.exec(this.#loadOptional("mark", contactBytesMax) ?? "") ?? [];
    return stamp === undefined || fingerprint !== fingerprintIn(work) ? work : { ...work, mark: stamp };
  }

  #saveGuard(guard: SavedGuard | null): void {
    const path = this.#path("guard");
    if (guard !== null) saveBothCopies(path, encodeGuard(guard), secretFileMode);
    else for (const file of [backupPathOf(path), path]) if (existsSync(file)) removeFile(file);
    this.#guard = guard;
  }

  #withGuard(work: SavedWork): SavedWork {
    const bytes = this.#load("guard", workBytesMax);
    return bytes === null ? work : { ...work, guard: this.#read("guard", decodeGuard(bytes)) };
  }

  loadCadence(): Cadence {
    return { intervalMs: this.#loadMs("cadence"), spreadMs: this.#loadMs("spread") };
  }

  saveCadence({ intervalMs, spreadMs }: Cadence): void {
    saveFile(this.#path("cadence"), Buffer.from(`${intervalMs ?? ""}\n`), secretFileMode);
    saveFile(this.#path("spread"), Buffer.from(`${spreadMs ?? ""}\n`), secretFileMode);
  }

  #loadMs(name: "cadence" | "spread"): number | null {
    const ms = Number(this.#loadOptional(name, 64)?.trim() ?? NaN);
    return Number.isInteger(ms) && ms > 0 && ms <= intervalMaxMs ? ms : null;
  }

  /** Runs in a row during which this agent ended; 0 when none is known. */
  loadUnfinished(): number {
    const text = this.#loadOptional("unfinished", 64);
    if (text === undefined) return 0;
    const count = Number(text.trim());
    // The file exists only while a run is under way, so even an unreadable one counts.
    return Number.isSafeInteger(count) && count > 0 ? count : 1;
  }

  saveUnfinished(count: number): void {
    if (count === 0) removeFile(this.#path("unfinished"));
    else saveFile(this.#path("unfinished"), Buffer.from(`${count}\n`), secretFileMode);
  }

  /** Notes that a run has ended in this boot of the machine. The runs in "work" do not tell, since equal ones are dropped. */
  saveBootOfRun(): void {
    const boot = bootId();
    if (boot === undefined || this.#loadOptional("boot", 64) === boot) return;
    this.unsaved.save("the boot of the last run", () =>
      saveFile(this.#path("boot"), Buffer.from(boot), secretFileMode),
    );
  }

  /** False before the first run, and after runs of a release that notes no boot. */
  hasBootedSinceRun(): boolean {
    const noted = this.#loadOptional("boot", 64);
    return noted !== undefined && noted !== bootId();
  }

  /** The policy that this agent cannot read; null when there is none, or the file cannot be read. */
  loadRefusedPolicy(): RefusedPolicy | null {
    const [number = "", why, end] = (this.#loadOptional("refused", contactBytesMax) ?? "").split("\n");
    const version = Number(number);
    return why === undefined || end === undefined || !Number.isSafeInteger(version) ? null : { version, why };
  }

  saveRefusedPolicy(refused: RefusedPolicy | null): void {
    if (refused === null) return removeFile(this.#path("refused"));
    const line = sanitizeForTerminal(refused.why, 1_000);
    saveFile(this.#path("refused"), Buffer.from(`${refused.version}\n${line}\n`), secretFileMode);
  }

  /** The last contact state; null before the first request, or when the file cannot be read. */
  loadContact(): Contact | null {
    const [since = "", trouble, end] = (this.#loadOptional("contact", contactBytesMax) ?? "").split("\n");
    const sinceMs = Number(since);
    if (trouble === undefined || end === undefined || !Number.isSafeInteger(sinceMs) || sinceMs <= 0) return null;
    return { sinceMs, trouble: trouble === "" ? null : trouble };
  }

  saveContact({ sinceMs, trouble }: Contact): void {
    const line = sanitizeForTerminal(trouble ?? "", 1_000);
    saveFile(this.#path("contact"), Buffer.from(`${sinceMs}\n${line}\n`), secretFileMode);
  }

  /** The hostnames that `vigo rename` has requested without getting an answer, since the machine got this hostname. */
  loadAskedNames(hostname: string): readonly string[] {
    const [from, ...names] = (this.#loadOptional("renaming", contactBytesMax) ?? "").trimEnd().split("\n");
    return from === hostname ? names : [];
  }

  saveAskedNames(hostname: string, names: readonly string[]): void {
    if (names.length === 0) return this.forgetAskedNames();
    const lines = [hostname, ...names.slice(-askedNamesMax)];
    saveFile(this.#path("renaming"), Buffer.from(`${lines.join("\n")}\n`), secretFileMode);
  }

  forgetAskedNames(): void {
    if (existsSync(this.#path("renaming"))) removeFile(this.#path("renaming"));
  }

  /**
   * Replaces key and enrollment. A crash in between leaves no enrollment, and never one that belongs to the other key.
   */
  replaceIdentity({ seed }: KeyPair, place: SavedEnrollment): void {
    for (const name of [
      "place",
      "work",
      "cadence",
      "spread",
      "contact",
      "unfinished",
      "refused",
      "renaming",
      "mark",
      "guard",
      "boot",
    ] as const) {
      removeFile(backupPathOf(this.#path(name)));
      removeFile(this.#path(name));
    }
    removeFile(join(this.folder, formerSecretsName));
    saveBothCopies(this.#path("key"), seed, secretFileMode);
    this.savePlace(place);
    this.holds.saveTaken([], false);
  }

  /** The process that uses this directory; null when none does. */
  lockHolder(): number | null {
    return existsSync(this.folder) ? stateLockHolder(this.folder) : null;
  }

  get tokenFile(): string {
    return join(this.folder, tokenFileName);
  }

  hasTokenFile(): boolean {
    return existsSync(this.tokenFile);
  }

  /** Whether `vigo leave` was given since the agent last started. */
  isLeaving(): boolean {
    return existsSync(join(this.folder, leavingFileName));
  }

  saveLeaving(isLeaving: boolean): void {
    const path = join(this.folder, leavingFileName);
    this.unsaved.save("whether it is leaving", () =>
      isLeaving ? saveFile(path, new Uint8Array(0), secretFileMode) : removeFile(path),
    );
  }

  /** Holds the pending refreshes. */
  get refreshesFile(): string {
    return this.#path("owed");
  }

  #path(name: "key" | "place" | "work" | "guard" | "owed" | OptionalFile): string {
    return join(this.folder, name);
  }

  /** Undefined when it is missing or cannot be read. */
  #loadOptional(name: OptionalFile, limitBytes: number): string | undefined {
    try {
      return loadText(this.#path(name), limitBytes);
    } catch (caught) {
      if (caught instanceof Refused) return undefined;
      throw caught;
    }
  }

  #load(name: "key" | "place" | "work" | "guard", limitBytes: number): Uint8Array | null {
    const loaded = loadWithBackup(this.#path(name), limitBytes, waysBack[name]);
    if (loaded === undefined) return null;
    if (loaded.warning !== null) this.#warn(loaded.warning);
    return loaded.bytes;
  }

  #read<T>(name: "place" | "work" | "guard", read: T | Malformed): T {
    if (!(read instanceof Malformed)) return read;
    const message = `The file cannot be read: ${read.message}.`;
    const next = "install the version of vigo that wrote it, or restore the file from a backup";
    throw new Refused({ code: "STATE_CORRUPT", message, value: this.#path(name), next });
  }
}

function fingerprintIn({ policy }: SavedWork): string {
  return policy?.catalog?.fingerprint ?? "none";
}

/** The seed of an agent's jitter, made of its key: equal at every start, and different for each agent. */
export function jitterSeedOf({ publicKey }: KeyPair): number {
  return createHash("sha256").update("vigo.jitter.1").update(publicKey).digest().readUInt32LE(0);
}
