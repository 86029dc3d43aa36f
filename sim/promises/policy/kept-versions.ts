/** P2 for `policy.keep`: a bolt can roll back to each version within it that it has served with all its files. */
import { filesOf } from "../../../src/core/policy/file-source.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, Judge, Scene } from "../judge.ts";
import { keptVersions, type Publications } from "./publications.ts";
import { hasSteps, spareUs } from "./timeouts.ts";

/** The number of versions that this server is told to keep. */
export function keepAt({ config }: SimProcess): number {
  return config.policyKeep ?? keptVersions;
}

export class KeptVersions implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  /** The versions that each server was seen to serve, by their row or else their number, with the time of that. */
  readonly #served = new Map<SimProcess, Map<string | number, number>>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  check(): void {
    const { processes, loop } = this.#scene.world;
    for (const server of processes.filter((one) => keepAt(one) > keptVersions)) {
      // An earlier release drops the further versions.
      if (server.build.release !== "current") {
        this.#served.delete(server);
        continue;
      }
      const live = server.status()?.policy;
      const content = live && this.#publications.contentOf(live.tree);
      if (!content || !filesOf(content).every(({ digest }) => server.disk.files.held.has(digest))) continue;
      const served = this.#served.get(server) ?? new Map<string | number, number>();
      this.#served.set(server, served.set(live.row ?? live.version, loop.nowUs));
    }
  }

  audit(audit: Audit): void {
    const { history } = this.#scene;
    const publications = this.#publications;
    if (this.#served.size === 0 || spareUs(audit) < 0 || hasSteps(history, "lose-files")) return;
    // A cut shortens the history, so that versions which were rightly dropped are among the newest again.
    if (publications.all.some((one) => publications.mayBeCut(one))) return;
    for (const server of audit.running) {
      const served = this.#served.get(server);
      const listed = served && audit.ask(server, { type: "config-history" });
      if (listed?.type !== "policy-history") continue;
      for (const { row, version, isHeld } of listed.versions.slice(-keepAt(server), -keptVersions)) {
        const servedUs = served?.get(row ?? version);
        const isDue = servedUs !== undefined && !history.hasRewoundSince(servedUs, [server]);
        if (!this.#scene.judges("P2 a version within policy.keep can be rolled back to", isDue)) continue;
        if (!isHeld || this.#isGone(server, row ?? String(version), audit))
          this.#scene.fail("P2", server, `cannot roll back to version ${version}, which is within policy.keep`);
      }
    }
  }

  /** Authors roll back by signing an exported version anew. */
  #isGone(server: SimProcess, version: string, audit: Audit): boolean {
    const answer = this.#publications.hasAuthors()
      ? audit.ask(server, { type: "config-export", version })
      : audit.ask(server, { type: "config-rollback", version, comment: "", dryRun: true });
    return answer?.type === "refused" && answer.refusal.code === "VERSION_GONE";
  }
}
