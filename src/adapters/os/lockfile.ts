/**
 * Lets only one server use a data directory. The lock files in it are numbered (lock.1, lock.2, ...), and only the
 * highest counts. That file holds either the word "free", or the process id and start time of its holder. The start
 * time shows that a killed server's lock is stale, even if its process id has been reused. A command that works on the
 * files of a stopped server marks its lock, so that it is not taken for the server.
 *
 * To take a free or stale lock N, a process creates N+1 with link(), which only one process can do, and then removes
 * the lower files. It never removes a stale file first, because that may have become another process's lock in between.
 * A slow process may link a number that was used and removed meanwhile; it then finds a higher one, and withdraws.
 *
 * The process of a holder in another container cannot be seen. So every holder touches its file every two seconds, and
 * such a holder counts as dead after ten without that. If it was only suspended, it finds its file gone at its next
 * touch, and locks the directory again unless another process holds it.
 */
import { linkSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { wallMs } from "./clock.ts";
import { loadText, openFileMode, saveFile } from "./files.ts";
import { Refused, storageRefusal, systemCode } from "./refused.ts";
import { bootId } from "./boot-id.ts";

/** A lock that this process holds. */
export interface DataDirLock {
  /** Frees the directory. Does nothing when called again, or when the lock is no longer ours. */
  release(): void;
}

const free = "free\n";
const commandMarker = "command";
const beatMs = 2_000;
const deadAfterMs = 10_000;
const askMs = 500;

/**
 * Locks the data directory for this process. Throws `Refused` DATA_DIR_BUSY naming the holder, and storage codes.
 * `onLost`: this process was suspended for so long that another one has locked the directory since, so its own memory
 * is out of date. Without it the directory is locked again as soon as it is free.
 */
export function lockDataDir(dataDir: string, onLost: (() => void) | null = null): DataDirLock {
  return lockAs(dataDir, holderText([]), onLost);
}

function lockAs(dataDir: string, ownText: string, onLost: (() => void) | null): DataDirLock {
  let path = take(dataDir, ownText);
  const beat = setInterval(() => {
    if (tryTouch(path)) return;
    try {
      // Lock files stay after a release, so any lock file shows that another process has locked the directory since.
      if (onLost !== null && highest(dataDir) > 0) onLost();
      else path = take(dataDir, ownText);
    } catch (caught) {
      // Another process holds the lock, or the disk takes no writes, which is reported elsewhere.
      if (!(caught instanceof Refused)) throw caught;
    }
  }, beatMs).unref();
  return {
    release: () => {
      clearInterval(beat);
      releaseIfOurs(path, ownText);
    },
  };
}

/**
 * As `lockDataDir`, but waits until a holder in another container that has stopped touching its file counts as dead:
 * that holder may be this server's own previous run. Throws as `lockDataDir` does.
 */
export async function lockDataDirSoon(dataDir: string): Promise<DataDirLock> {
  const first = heldElsewhere(dataDir);
  let now = first;
  while (now !== null && now.path === first?.path && now.touchedMs === first.touchedMs) {
    await setTimeout(askMs);
    now = heldElsewhere(dataDir);
  }
  return lockDataDir(dataDir);
}

/** Locks for a command that works on the files of a stopped server. `again` is the command line, for the advice. */
export function lockStopped(dataDir: string, again: string): DataDirLock {
  try {
    return lockAs(dataDir, holderText([commandMarker]), null);
  } catch (caught) {
    if (!(caught instanceof Refused) || caught.refusal.code !== "DATA_DIR_BUSY") throw caught;
    const first = caught.refusal.next === awaitCommand ? awaitCommand : "stop vigosrv";
    throw new Refused({ ...caught.refusal, next: `${first}, then ${again}` }, caught);
  }
}

/** The lock file of a living holder in another container, and when it was touched; null without such a holder. */
function heldElsewhere(dataDir: string): { readonly path: string; readonly touchedMs: number } | null {
  const path = pathOf(dataDir, highest(dataDir));
  const text = loadText(path, 1_024);
  const isHeld = text !== undefined && text !== free && isElsewhere(text) && isHeardOf(text, path);
  return isHeld ? { path, touchedMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 } : null;
}

/** Takes the lock by linking the next number, and returns the path of the lock file. */
function take(dataDir: string, ownText: string): string {
  const candidate = join(dataDir, `.lock.${process.pid}`);
  saveFile(candidate, Buffer.from(ownText), openFileMode);
  try {
    // Each round either takes the lock, finds a living holder, or meets others that do so at this moment.
    for (let round = 0; round < 100; round++) {
      const seen = highest(dataDir);
      refuseIfHeld(dataDir, seen);
      if (!tryLink(candidate, pathOf(dataDir, seen + 1))) continue;
      if (highest(dataDir) === seen + 1) {
        removeBelow(dataDir, seen + 1);
        return pathOf(dataDir, seen + 1);
      }
      rmSync(pathOf(dataDir, seen + 1), { force: true });
    }
  } finally {
    rmSync(candidate, { force: true });
  }
  throw busy(join(dataDir, "lock"), "others that come and go");
}

/** The process that holds the data directory now; null when none does that this one could see or signal. */
export function lockHolder(dataDir: string): number | null {
  return pidOf(livingLock(dataDir) ?? "") ?? null;
}

/** As `lockHolder`, but null if the holder is a command, such as a backup or a restore. */
export function runningServer(dataDir: string): number | null {
  const text = livingLock(dataDir);
  return text === null || isOfCommand(text) ? null : (pidOf(text) ?? null);
}

/** The text of the lock, if its holder lives in this container. */
function livingLock(dataDir: string): string | null {
  const path = pathOf(dataDir, highest(dataDir));
  const seen = loadText(path, 1_024);
  return seen === undefined || seen === free || isElsewhere(seen) || !isAlive(seen, path) ? null : seen;
}

/** Returns false when the file is gone. A disk that takes no writes is reported elsewhere. */
function tryTouch(path: string): boolean {
  const now = wallMs() / 1_000;
  try {
    utimesSync(path, now, now);
    return true;
  } catch (caught) {
    if (systemCode(caught) === undefined) throw caught;
    return systemCode(caught) !== "ENOENT";
  }
}

function pathOf(dataDir: string, number: number): string {
  return join(dataDir, `lock.${number}`);
}

/** Numbers of the lock files that are there; none in a folder that is not there either. */
function numbersIn(dataDir: string): number[] {
  try {
    return readdirSync(dataDir).flatMap((name) => {
      const number = /^lock\.([1-9]\d{0,14})$/.exec(name)?.[1];
      return number === undefined ? [] : [Number(number)];
    });
  } catch (caught) {
    if (systemCode(caught) === "ENOENT") return [];
    throw storageRefusal(dataDir, caught);
  }
}

/** Number of the lock that counts; 0 when there is none. */
function highest(dataDir: string): number {
  return Math.max(0, ...numbersIn(dataDir));
}

function removeBelow(dataDir: string, number: number): void {
  for (const lower of numbersIn(dataDir)) if (lower < number) rmSync(pathOf(dataDir, lower), { force: true });
}

function refuseIfHeld(dataDir: string, number: number): void {
  if (number === 0) return;
  const path = pathOf(dataDir, number);
  const seen = loadText(path, 1_024);
  if (seen === undefined || seen === free || !isAlive(seen, path)) return;
  const holder = `process ${pidOf(seen) ?? "unknown"}${isElsewhere(seen) ? " of another container" : ""}`;
  if (isOfCommand(seen)) {
    const message = `A command of vigocli, such as a backup or a restore, uses this data directory: ${holder}.`;
    throw new Refused({ code: "DATA_DIR_BUSY", message, value: path, next: awaitCommand });
  }
  if (!isElsewhere(seen)) throw busy(path, holder);
  const next = "if that container is gone, try again in ten seconds; else give this server a data_dir of its own";
  throw busy(path, holder, next);
}

/** link() is the one file operation that creates a whole file or fails because there is one. */
function tryLink(candidate: string, path: string): boolean {
  try {
    linkSync(candidate, path);
    return true;
  } catch (caught) {
    if (systemCode(caught) === "EEXIST") return false;
    throw storageRefusal(path, caught);
  }
}

/**
 * The number stays, so that nobody takes it a second time. On a disk that takes no writes the lock stays too, and is
 * stale once this process has ended.
 */
function releaseIfOurs(path: string, ownText: string): void {
  try {
    if (loadText(path, 1_024) === ownText) saveFile(path, Buffer.from(free), openFileMode);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
  }
}

/** The lock's text: "pid started-at unique namespace", and then the markers, which earlier releases pass over. */
function holderText(marks: readonly string[]): string {
  const { pid } = process;
  return `${[pid, startedAt(pid) ?? "-", randomUUID(), namespace() ?? "-", ...marks].join(" ")}\n`;
}

function isOfCommand(text: string): boolean {
  return text.trim().split(" ")[4] === commandMarker;
}

/** This process's PID namespace, outside of which its id means nothing; undefined where /proc does not say. */
function namespace(): string | undefined {
  try {
    return readlinkSync("/proc/self/ns/pid");
  } catch {
    return undefined;
  }
}

function isElsewhere(text: string): boolean {
  const named = text.trim().split(" ")[3];
  return named !== undefined && named !== "-" && named !== namespace();
}

/** Whether a process in another container is alive: it started in this boot, and touched its file a moment ago. */
function isHeardOf(text: string, path: string): boolean {
  const [boot] = text.split(" ")[1]?.split("/") ?? [];
  const touchedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return boot === bootId() && Math.abs(wallMs() - touchedMs) < deadAfterMs;
}

function pidOf(text: string): number | undefined {
  const match = /^([1-9]\d{0,9}) /.exec(text);
  return match === null ? undefined : Number(match[1]);
}

function isAlive(text: string, path: string): boolean {
  const pid = pidOf(text);
  if (pid === undefined) return false; // not our format: a lock is linked only when complete, so it is never torn
  if (isElsewhere(text)) return isHeardOf(text, path);
  try {
    process.kill(pid, 0);
  } catch (caught) {
    if (systemCode(caught) === "ESRCH") return false;
  }
  if (isZombie(pid)) return false;
  const recorded = text.split(" ")[1];
  const current = startedAt(pid);
  return recorded === "-" || current === undefined || recorded === current;
}

/** This boot and the process's start in ticks since it; undefined where /proc does not say. */
function startedAt(pid: number): string | undefined {
  // Index 19 is `starttime` in proc(5).
  const ticks = statusOf(pid)?.[19];
  const boot = bootId();
  return ticks === undefined || boot === undefined ? undefined : `${boot}/${ticks}`;
}

/**
 * Whether the process has ended with all its threads, and is listed only because its parent has not reaped it. The
 * first process of a container may never do so.
 */
function isZombie(pid: number): boolean {
  const status = statusOf(pid);
  // Index 0 is the state, and index 17 the number of threads.
  return status?.[0] === "Z" && Number(status[17]) <= 1;
}

/** Fields of /proc/PID/stat from the state on; the program's name before it, in parentheses, may hold spaces. */
function statusOf(pid: number): readonly string[] | undefined {
  try {
    const status = readFileSync(`/proc/${pid}/stat`, "utf8");
    return status.slice(status.lastIndexOf(")") + 2).split(" ");
  } catch {
    return undefined;
  }
}

const awaitCommand = "wait until it has ended";
const stopOther = "stop the other server, or give this one a data_dir of its own";

function busy(path: string, holder: string, next: string = stopOther): Refused {
  const message = `Another vigosrv uses this data directory: ${holder}.`;
  return new Refused({ code: "DATA_DIR_BUSY", message, value: path, next });
}
