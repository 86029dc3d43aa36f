/**
 * Downloads the source files of one run, or the agent's program, for vigo and the simulator alike (FI-10, FI-12). It asks
 * the agent's own bolt first, then those of its fallback list, and keeps what it has when it turns to another. A bolt that
 * is silent, or has made the run wait without progress, is passed over from then on, so many files cost no more waiting
 * than one.
 *
 *   asking --all parts, right digest--> whole
 *     | a part fails while others are under way: it is asked for again, and the window shrinks
 *     v the last one fails
 *   told to wait, or a break after an answer --pause--> asking
 *   refused, silent, out of patience --> asking the next bolt --its own has the file, or makes progress--> asking that
 *
 * An own bolt that refuses a file usually has a newer catalog. So the agent checks in, and the file fails only after that.
 */
import { sha256Hex } from "../kernel/digest.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { newWindow, notePart, transferLimits, windowSize, type PartWindow } from "../kernel/transfer.ts";
import type { AgentReply } from "../fleet-model/agent.ts";
import type { AwaitedFile } from "../fleet-model/run.ts";
import { fileLimits } from "../policy/file-source.ts";
import type { FileSource } from "../policy/resource.ts";

export const downloadLimits = {
  /** The parts under way. A bolt's port allows so many streams on a connection. */
  parts: 16,
  /** How long a bolt may keep the agent waiting without any progress. */
  waitMs: 120_000,
  /** After so many bolts without an answer, the agent assumes that its own network is down. */
  silentBolts: 3,
  /** While another bolt gives the parts, the agent's own is asked this often. */
  lookBackMs: 5_000,
  /** The small files that are asked for ahead. They share a connection with check-ins, and the size of one part. */
  filesAhead: 12,
} as const;

/** The pause after a break, and after a full bolt has refused a window that was larger than one part. */
const pauseMs = 1_000;
const pauseMsMin = 100;

export interface PartRequest {
  readonly digest: string;
  readonly from: number;
  /** More parts are to follow, so they take a connection on which no check-in waits behind them. */
  readonly isBulk: boolean;
}

export type PartOutcome =
  | AgentReply
  /** The bolt's port has no room. */
  | { readonly type: "busy"; readonly retryMs: number; readonly refusal: Refusal }
  /** `isLate`: the call has waited for bytes as long as a transfer may. */
  | { readonly type: "silent"; readonly why: string; readonly isLate: boolean };

export interface DownloadPorts {
  /** One function for each bolt, the agent's own first. It calls `done` once, and never before it has returned. */
  readonly bolts: readonly ((request: PartRequest, done: (outcome: PartOutcome) => void) => void)[];
  nowMs(): number;
  after(delayMs: number, action: () => void): void;
  /** The agent whose run waits for the files. Any of these calls may lead to `cancel`. */
  readonly agent?: {
    onAwaiting(file: AwaitedFile | null): void;
    checkIn(): void;
    isInContact(): boolean;
  };
  /** The own bolt has just answered another request, so a first failure is only a break. */
  readonly isOwnUp?: boolean;
  /** Only the simulator has shorter parts. */
  readonly partBytes?: number;
}

/** A refusal gives the answer of the agent's own bolt, and adds those of the others. */
export type DownloadOutcome =
  | { readonly type: "whole"; readonly bytes: Uint8Array }
  | { readonly type: "refused"; readonly refusal: Refusal }
  | { readonly type: "cancelled" };

/** What has come of a file. */
export interface PartialFile {
  readonly digest: string;
  readonly bytes: Uint8Array;
  /** The offsets of the parts that are in `bytes`. */
  readonly held: Set<number>;
}

/** What a run has learned of one bolt. */
interface Source {
  readonly ask: DownloadPorts["bolts"][number];
  readonly window: PartWindow;
  /** The parts that it has given. */
  parts: number;
  /** The most parts that it is asked for at once. That halves when one fails, and grows by one with each window. */
  partsMax: number;
  /** Whether the last that was heard of it is an answer, so that a silence is a new break. */
  isUp: boolean;
  /** Whether it has answered a call for a part, or left one waiting. A bolt that is down does neither. */
  wasReached: boolean;
  /** Until when its latest break is waited out; null if none was. */
  retryUntilMs: number | null;
  /** Since when it makes the agent wait without progress, and the progress that it has last shown. */
  waitingSinceMs: number | null;
  fetchedBytes: number | undefined;
  /** Why it is passed over. */
  givenUp: Refusal | null;
}

interface AskedPart {
  readonly from: number;
  readonly askedMs: number;
  /** The parts that its bolt had given by then, and whether the window had room for this one alone. */
  readonly partsBefore: number;
  readonly isAlone: boolean;
}

/** The download of one file. */
interface Job {
  readonly file: FileSource;
  readonly done: (outcome: DownloadOutcome) => void;
  /** The offsets of the parts that are neither here nor asked for, the next one last. */
  left: number[];
  open: number;
  partial: PartialFile | null;
  /** Whose parts are in it; null stands for an earlier run. */
  readonly givers: Set<Source | null>;
  /** The bolts that have failed it. The first of the others is asked. */
  readonly refusals: Map<Source, Refusal>;
  isPaused: boolean;
  hasBeenDamaged: boolean;
}

export class Downloads {
  readonly #ports: DownloadPorts;
  readonly #sources: readonly Source[];
  readonly #partBytes: number;
  #job: Job | null = null;
  #unfinished: PartialFile | null = null;
  #earlier: PartialFile | null;
  /** The small files that were asked for ahead, by digest; null until the outcome has come. */
  #ahead = new Map<string, PartOutcome | null>();
  /** When the own bolt is next asked while another has the turn; infinite while it is being asked. */
  #lookBackAtMs = 0;
  #isCancelled = false;
  #hasCheckedIn = false;

  /** `earlier` is what `unfinished` has given after the run before. */
  constructor(ports: DownloadPorts, earlier: PartialFile | null = null) {
    this.#ports = ports;
    this.#earlier = earlier;
    this.#partBytes = ports.partBytes ?? fileLimits.partBytes;
    this.#sources = ports.bolts.map((ask, at) => ({
      ask,
      window: newWindow(),
      parts: 0,
      partsMax: downloadLimits.parts,
      isUp: at === 0 && ports.isOwnUp === true,
      wasReached: false,
      retryUntilMs: null,
      waitingSinceMs: null,
      fetchedBytes: undefined,
      givenUp: null,
    }));
  }

  /**
   * The parts of the first file that has broken off in this run. Only one is kept, which bounds the memory. A run that has
   * ended early may not have come to the file of the run before, which then stays if more of it is here.
   */
  unfinished(): PartialFile | null {
    const earlier = this.#isCancelled ? this.#earlier : null;
    return (earlier?.held.size ?? 0) > (this.#unfinished?.held.size ?? 0) ? earlier : this.#unfinished;
  }

  /** Downloads one file; the next may be asked for once `done` is called. `following` are those likely to be next. */
  fetch(file: FileSource, following: Iterable<FileSource>, done: (outcome: DownloadOutcome) => void): void {
    const partial = [this.#unfinished, this.#earlier].find((one) => one?.digest === file.digest) ?? null;
    if (partial === this.#unfinished) this.#unfinished = null;
    if (partial === this.#earlier) this.#earlier = null;
    const job: Job = {
      file,
      done,
      left: this.#offsetsOf(file).filter((from) => partial?.held.has(from) !== true),
      open: 0,
      partial,
      givers: new Set(partial === null ? [] : [null]),
      refusals: new Map(),
      isPaused: false,
      hasBeenDamaged: false,
    };
    this.#job = job;
    this.#showProgress(job);
    if (this.#isCancelled) this.cancel();
    if (job !== this.#job) return;
    if (this.#ahead.has(file.digest)) return this.#takeAhead(job);
    this.#advance(job);
    if (job === this.#job && file.size <= this.#partBytes) this.#askAhead(job, following);
  }

  #showProgress({ file: { path, size }, partial }: Job): void {
    const heldBytes = Math.min(size, (partial?.held.size ?? 0) * this.#partBytes);
    this.#ports.agent?.onAwaiting({ name: path, heldBytes, sizeBytes: size });
  }

  /** Saves many small files their round trips. Whatever goes wrong with one of them, it is asked for again in its turn. */
  #askAhead(job: Job, following: Iterable<FileSource>): void {
    const source = this.#sourceOf(job);
    if (source?.isUp !== true || source.fetchedBytes !== undefined || source.partsMax < 2) return;
    const ahead = (this.#ahead = new Map<string, PartOutcome | null>());
    let leftBytes = this.#partBytes;
    for (const { digest, size } of following) {
      if (size === 0 || digest === job.file.digest || ahead.has(digest)) continue;
      if ((leftBytes -= size) < 0 || ahead.size === downloadLimits.filesAhead) return;
      ahead.set(digest, null);
      source.ask({ digest, from: 0, isBulk: false }, (outcome) => {
        ahead.set(digest, outcome);
        if (ahead === this.#ahead && this.#job?.file.digest === digest) this.#takeAhead(this.#job);
      });
    }
  }

  #takeAhead(job: Job): void {
    const { digest } = job.file;
    const outcome = this.#ahead.get(digest) ?? null;
    if (outcome === null) return;
    this.#ahead.delete(digest);
    const source = this.#sourceOf(job);
    if (source !== undefined && outcome.type === "refused" && isOfOtherPolicy(outcome.refusal))
      this.#onRefusal(job, source, outcome.refusal);
    if (outcome.type !== "file-part" || sha256Hex(outcome.bytes) !== digest) this.#advance(job);
    else this.#end(job, { type: "whole", bytes: outcome.bytes });
  }

  /** Ends the download at once, and all later ones. */
  cancel(): void {
    this.#isCancelled = true;
    if (this.#job !== null) this.#end(this.#job, { type: "cancelled" });
  }

  #offsetsOf({ size }: FileSource): number[] {
    return Array.from({ length: Math.ceil(size / this.#partBytes) }, (_, at) => at * this.#partBytes).reverse();
  }

  /** The bolt whose turn it is; undefined when none is left. */
  #sourceOf({ refusals }: Job): Source | undefined {
    let silent = 0;
    for (const source of this.#sources) {
      if (source.givenUp === null && !refusals.has(source)) return source;
      if (source.givenUp !== null && ++silent === downloadLimits.silentBolts) break;
    }
    return undefined;
  }

  #advance(job: Job): void {
    if (job !== this.#job || job.isPaused) return;
    if (job.left.length === 0 && job.open === 0) return this.#verify(job);
    this.#showProgress(job);
    if (job !== this.#job) return;
    const source = this.#sourceOf(job);
    if (source === undefined) return job.open > 0 ? undefined : this.#giveUp(job);
    const size = windowSize(source.window, this.#ports.nowMs(), Math.floor(source.partsMax));
    // While the bolt is fetching, one call asks whether it is done, which is worth no second connection.
    const isPolling = source.fetchedBytes !== undefined;
    while (job.open < (isPolling ? 1 : size)) {
      const from = job.left.pop();
      if (from === undefined) break;
      const asked = { from, askedMs: this.#ports.nowMs(), partsBefore: source.parts, isAlone: size === 1 };
      const request = { digest: job.file.digest, from, isBulk: !isPolling && job.file.size > this.#partBytes };
      job.open++;
      source.ask(request, (outcome) => this.#onOutcome(job, source, asked, outcome));
    }
    this.#lookBack(job, source);
  }

  #onOutcome(job: Job, source: Source, asked: AskedPart, outcome: PartOutcome): void {
    if (job !== this.#job) return;
    const { file } = job;
    job.open--;
    if (outcome.type !== "silent") source.isUp = true;
    if (outcome.type !== "silent" || outcome.isLate) source.wasReached = true;
    if (this.#isPart(outcome, file, asked.from)) {
      job.partial ??= { digest: file.digest, bytes: new Uint8Array(file.size), held: new Set() };
      job.partial.bytes.set(outcome.bytes, asked.from);
      job.partial.held.add(asked.from);
      job.givers.add(source);
      source.parts++;
      notePart(source.window, asked.askedMs, this.#ports.nowMs());
      source.partsMax = Math.min(downloadLimits.parts, source.partsMax + 1 / source.partsMax);
      source.waitingSinceMs = null;
      source.fetchedBytes = undefined;
      return this.#advance(job);
    }
    job.left.push(asked.from);
    if (source !== this.#sourceOf(job)) return this.#advance(job);
    if (outcome.type !== "refused") source.partsMax = Math.max(1, source.partsMax / 2);
    if (job.open > 0) return;
    if (outcome.type === "wait" || outcome.type === "busy") {
      if (source.parts === asked.partsBefore) this.#onWait(job, source, outcome, asked.isAlone);
    } else if (outcome.type === "silent") this.#onSilence(job, source, outcome);
    else this.#onRefusal(job, source, outcome.type === "refused" ? outcome.refusal : damaged);
    this.#advance(job);
  }

  #onRefusal(job: Job, source: Source, refusal: Refusal): void {
    job.refusals.set(source, refusal);
    if (this.#hasCheckedIn || source !== this.#sources[0] || !isOfOtherPolicy(refusal)) return;
    this.#hasCheckedIn = true;
    this.#ports.agent?.checkIn();
  }

  #isPart(outcome: PartOutcome, { size }: FileSource, from: number): outcome is Outcome<"file-part"> {
    return outcome.type === "file-part" && outcome.bytes.length === Math.min(this.#partBytes, size - from);
  }

  #onWait(job: Job, source: Source, wait: Outcome<"wait" | "busy">, wasAlone: boolean): void {
    const { retryMs, refusal } = wait;
    const nowMs = this.#ports.nowMs();
    const isFull = wait.type === "busy" || refusal.code === "BUSY";
    const waitMs = Math.max(pauseMsMin, isFull && !wasAlone ? Math.min(retryMs, pauseMs) : retryMs);
    if (wait.type === "wait" && this.#showsProgress(source, wait.fetchedBytes)) source.waitingSinceMs = null;
    source.waitingSinceMs ??= nowMs;
    source.partsMax = isFull ? 1 : downloadLimits.parts;
    if (nowMs + waitMs > source.waitingSinceMs + downloadLimits.waitMs) source.givenUp = refusal;
    else this.#pause(job, waitMs);
  }

  #showsProgress(source: Source, fetchedBytes: number | undefined): boolean {
    const before = source.fetchedBytes;
    source.fetchedBytes = fetchedBytes ?? before;
    return source.fetchedBytes !== before;
  }

  /** A new break is always worth one more try, and further ones until the patience with it is over. */
  #onSilence(job: Job, source: Source, { why, isLate }: Outcome<"silent">): void {
    const nowMs = this.#ports.nowMs();
    const isNewBreak = source.isUp;
    if (this.#mayBeStarved(job, source)) {
      if (isNewBreak || source.retryUntilMs === null) source.retryUntilMs = nowMs + downloadLimits.waitMs;
    } else if (isNewBreak) {
      // A call that is late has already waited as long as a transfer may.
      source.retryUntilMs = nowMs + (isLate ? 0 : transferLimits.stallMs);
    }
    if (isNewBreak || nowMs < (source.retryUntilMs ?? nowMs)) this.#pause(job, pauseMs);
    else source.givenUp = sourceUnreachable(why);
    source.isUp = false;
    source.partsMax = downloadLimits.parts;
  }

  /** The last bolt that is left gets more patience, because a crowded line can starve several connections in a row. */
  #mayBeStarved({ refusals }: Job, source: Source): boolean {
    return (
      source.wasReached && this.#sources.every((one) => one === source || one.givenUp !== null || refusals.has(one))
    );
  }

  #pause(job: Job, delayMs: number): void {
    job.isPaused = true;
    this.#ports.after(delayMs, () => {
      job.isPaused = false;
      this.#advance(job);
    });
  }

  /** Other bolts may be far away. So the agent returns to its own as soon as that has the file or is getting it. */
  #lookBack(job: Job, current: Source): void {
    const [own] = this.#sources;
    const nowMs = this.#ports.nowMs();
    if (own === undefined || job.hasBeenDamaged || this.#lookBackAtMs === Infinity) return;
    if (own === current || this.#lookBackAtMs === 0) this.#lookBackAtMs = nowMs + downloadLimits.lookBackMs;
    if (nowMs < this.#lookBackAtMs) return;
    this.#lookBackAtMs = Infinity;
    const [from = 0] = this.#offsetsOf(job.file);
    own.ask({ digest: job.file.digest, from, isBulk: false }, (outcome) => {
      this.#lookBackAtMs = this.#ports.nowMs() + downloadLimits.lookBackMs;
      const isGettingIt = outcome.type === "wait" && this.#showsProgress(own, outcome.fetchedBytes);
      if (job.hasBeenDamaged || !(isGettingIt || this.#isPart(outcome, job.file, from))) return;
      Object.assign(own, { givenUp: null, waitingSinceMs: null, isUp: true, partsMax: downloadLimits.parts });
      job.refusals.delete(own);
    });
  }

  /** If several bolts have given parts of wrong bytes, any of them may be at fault, so none is blamed yet. */
  #verify(job: Job): void {
    const bytes = job.partial?.bytes ?? new Uint8Array(0);
    job.partial = null;
    if (sha256Hex(bytes) === job.file.digest) return this.#end(job, { type: "whole", bytes });
    const [giver, ...others] = job.givers;
    if (giver === undefined) return this.#end(job, { type: "refused", refusal: { ...damaged, value: job.file.path } });
    if (giver !== null && others.length === 0) job.refusals.set(giver, damaged);
    job.givers.clear();
    job.left = this.#offsetsOf(job.file);
    job.hasBeenDamaged = true;
    this.#advance(job);
  }

  /** If the own bolt and another serve a policy without this file, that one is no help with the further files either. */
  #giveUp(job: Job): void {
    const [own, ...others] = this.#sources;
    if (own !== undefined && isOfOtherPolicy(job.refusals.get(own))) {
      if (this.#ports.agent?.isInContact() === true) return this.#pause(job, pauseMsMin);
      for (const other of others)
        if (isOfOtherPolicy(job.refusals.get(other))) other.givenUp = job.refusals.get(other) ?? null;
    }
    this.#end(job, this.#refusalOf(job));
  }

  #refusalOf({ file, refusals }: Job): DownloadOutcome {
    const all = this.#sources.flatMap((source) => refusals.get(source) ?? source.givenUp ?? []);
    const [own = sourceUnreachable("it knows none"), ...others] = all;
    const besides = [...new Set(others.map(({ code }) => code))].join(", ");
    const message = besides === "" ? own.message : `${own.message} Other bolts: ${besides}.`;
    return { type: "refused", refusal: { ...own, message, value: file.path } };
  }

  #end(job: Job, outcome: DownloadOutcome): void {
    this.#job = null;
    this.#unfinished ??= job.partial;
    this.#ports.agent?.onAwaiting(null);
    job.done(outcome);
  }
}

type Outcome<Type extends PartOutcome["type"]> = Extract<PartOutcome, { type: Type }>;

function isOfOtherPolicy(refusal: Refusal | undefined): boolean {
  return refusal?.code === "SOURCE_REFUSED";
}

export function sourceUnreachable(why: string): Refusal {
  const message = `This machine has no copy of the file, and cannot download it from its bolt: ${why}.`;
  return { code: "SOURCE_UNREACHABLE", message, next: "vigo status" };
}

export const damaged: Refusal = {
  code: "SOURCE_DAMAGED",
  message: "What the bolt sent is not the file that the policy names, so it was not used.",
  next: "on that bolt, run vigocli doctor",
};
