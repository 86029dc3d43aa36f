/**
 * The downloads from URLs that are under way. A web server need not let one be resumed, so it goes on when its run gives
 * way to a newer catalog, and the next run waits for the same one (FI-14).
 */
import type { AwaitedFile } from "../../../../core/fleet-model/run.ts";
import type { Resource } from "../../../../core/policy/resource.ts";
import type { RunSecrets } from "../../run-secrets.ts";
import { earlyEndOf } from "../commands/program-result.ts";

/** A download whose outcome is `Made`. */
export interface Fetch<Made> {
  /** Names what is made, and from where. */
  readonly key: string;
  readonly sha256: string;
  /** `stop` aborts when the agent ends, or nobody needs the download any more. */
  begin(stop: AbortSignal, onProgress: (file: AwaitedFile) => void): Promise<Made>;
  /** Frees an outcome that no run has taken. */
  free?(made: Made): void;
}

/** What a wait needs of the `ResourceContext` of its run. */
interface WaitingRun {
  readonly downloads: {
    readonly cancel: AbortSignal | null;
    readonly onFetching?: ((file: AwaitedFile | null) => void) | undefined;
  };
  readonly withdrawn?: AbortSignal | undefined;
  readonly secrets: Pick<RunSecrets, "hide">;
}

interface Job {
  readonly sha256: string;
  readonly made: Promise<unknown>;
  drop(): void;
}

export class Fetches {
  readonly #jobs = new Map<string, Job>();
  readonly #progress = new Map<string, AwaitedFile>();
  /** That of the run which waits, if one does. */
  #onProgress: ((key: string) => void) | null = null;

  /** Rejects as the download does, and with `StillRunning` if the run ends early. */
  async wait<Made>(fetch: Fetch<Made>, { downloads, withdrawn, secrets }: WaitingRun): Promise<Made> {
    const { key } = fetch;
    const job = this.#jobs.get(key) ?? this.#begin(fetch, downloads.cancel);
    let onEnd = (): void => undefined;
    const ended = new Promise<never>((_, reject) => (onEnd = () => withdrawn && reject(earlyEndOf(withdrawn))));
    withdrawn?.addEventListener("abort", onEnd);
    if (withdrawn?.aborted === true) onEnd();
    this.#onProgress = (moved) => {
      const file = moved === key ? this.#progress.get(key) : undefined;
      if (file !== undefined) downloads.onFetching?.({ ...file, name: secrets.hide(file.name) });
    };
    try {
      this.#onProgress(key);
      const made = await Promise.race([ended, job.made]);
      this.#forget(key, job);
      return made as Made;
    } finally {
      withdrawn?.removeEventListener("abort", onEnd);
      this.#onProgress = null;
      downloads.onFetching?.(null);
    }
  }

  /** Ends the downloads that none of these resources names. */
  keepOnly(catalog: readonly Resource[]): void {
    for (const [key, job] of this.#jobs) {
      if (catalog.some((one) => checksumOf(one) === job.sha256)) continue;
      this.#forget(key, job);
      job.drop();
    }
  }

  #begin<Made>(fetch: Fetch<Made>, cancel: AbortSignal | null): Job {
    const { key, sha256 } = fetch;
    const stop = new AbortController();
    const made = fetch.begin(AbortSignal.any([stop.signal, ...(cancel === null ? [] : [cancel])]), (file) => {
      if (!stop.signal.aborted) this.#progress.set(key, file);
      this.#onProgress?.(key);
    });
    const drop = (): void => {
      stop.abort();
      made.then((outcome) => fetch.free?.(outcome)).catch(() => undefined);
    };
    const job = { sha256, made, drop };
    this.#jobs.set(key, job);
    // After a failure, the next run begins anew.
    made.catch(() => this.#forget(key, job));
    return job;
  }

  #forget(key: string, job: Job): void {
    if (this.#jobs.get(key) !== job) return;
    this.#jobs.delete(key);
    this.#progress.delete(key);
  }
}

function checksumOf(resource: Resource): string | undefined {
  if (resource.kind === "apt_repository") return resource.keySha256;
  return "sha256" in resource ? resource.sha256 : undefined;
}
