/**
 * Checks `policy.keep` (P2): a bolt can roll back to each version within it that it has served with all its files. That
 * goes for the versions of a standalone server too, after it has founded a spanner.
 */
import { filesOf } from "../../../src/core/policy/file-source.ts";
import type { VersionReport } from "../../../src/core/protocol/policy.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { keptVersions, type Publication, type Publications } from "./publications.ts";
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
    for (const server of processes) {
      const live = server.outline()?.policy;
      if (keepAt(server) === keptVersions && live?.row !== null) continue;
      const content = live && this.#publications.contentOf(live.tree);
      if (!content || !filesOf(content).every(({ digest }) => server.disk.files.held.has(digest))) continue;
      this.#served.getOrInsertComputed(server, () => new Map()).set(live.row ?? live.version, loop.nowUs);
    }
  }

  audit(audit: Audit): void {
    const { history } = this.#scene;
    const publications = this.#publications;
    const hasFiles = spareUs(audit) >= 0 && !hasSteps(history, "lose-files");
    if (this.#served.size === 0 || !this.#scene.judges("P2 kept versions have their files", hasFiles)) return;
    // A cut shortens the history, so that versions which were rightly dropped are among the newest again.
    const isUncut = !publications.all.some((one) => publications.mayBeCut(one));
    if (!this.#scene.judges("P2 no cut shortens a history", isUncut)) return;
    for (const server of audit.running) {
      const served = this.#served.get(server);
      const listed = served && audit.ask(server, { type: "config-history" });
      if (listed?.type !== "policy-history") continue;
      if (listed.older === 0) this.#auditPast(server, listed.versions, audit);
      for (const { row, version, isHeld } of listed.versions.slice(-keepAt(server), -keptVersions)) {
        const servedUs = served?.get(row ?? version);
        const isDue = servedUs !== undefined && !history.hasRewoundSince(servedUs, [server]);
        if (!this.#scene.judges("P2 a version within policy.keep can be rolled back to", isDue)) continue;
        if (!isHeld || this.#isGone(server, row ?? String(version), audit))
          this.#scene.fail("P2", server, `cannot roll back to version ${version}, which is within policy.keep`);
      }
    }
  }

  /** What a founder served as a standalone server is listed, and those among the last twenty can be used. */
  #auditPast(server: SimProcess, versions: readonly VersionReport[], audit: Audit): void {
    const scene = this.#scene;
    const foundedUs = this.#foundedUs(server);
    for (const [number, servedUs] of this.#served.get(server) ?? []) {
      if (typeof number !== "number" || foundedUs === null) continue;
      const isDue = !scene.history.hasRewoundSince(Math.min(servedUs, foundedUs), [server]);
      if (!scene.judges("P2 a founder keeps the versions from before the founding", isDue)) continue;
      const at = versions.findIndex(({ version }) => version === number);
      const fail = (what: string): void =>
        scene.fail("P2", server, `${what} version ${number} from before the founding`);
      const fromEnd = versions.length - at;
      const version = String(number);
      if (at < 0) fail("does not list");
      else if (fromEnd > keptVersions || versions[at]?.row !== null) continue;
      else if (versions[at].isHeld !== true || this.#isGone(server, version, audit)) fail("cannot roll back to");
      else if (
        at > 0 &&
        fromEnd < keptVersions &&
        audit.ask(server, { type: "config-diff", version })?.type === "refused"
      )
        fail("cannot compare");
    }
  }

  /** When a member began to found its spanner. Null if it may have given up another one, in which it had published. */
  #foundedUs(server: SimProcess): number | null {
    const orders = this.#scene.history.requests.filter(
      (one) => one.to === server && !isDryRun(one.request) && outcomeOf(one) !== "refused",
    );
    const times = orders.filter(({ request }) => request.type === "init").map(({ sentUs }) => sentUs);
    const [firstUs] = times;
    if (firstUs === undefined || server.status()?.phase !== "member") return null;
    const isBetween = ({ sent }: Publication): boolean => sent.sentUs >= firstUs && sent.sentUs <= Math.max(...times);
    return orders.some(({ request }) => request.type === "join") || this.#publications.all.some(isBetween)
      ? null
      : firstUs;
  }

  /** Authors roll back by signing an exported version anew. */
  #isGone(server: SimProcess, version: string, audit: Audit): boolean {
    const answer = this.#publications.hasAuthors()
      ? audit.ask(server, { type: "config-export", version })
      : audit.ask(server, { type: "config-rollback", version, comment: "", dryRun: true });
    return answer?.type === "refused" && answer.refusal.code === "VERSION_GONE";
  }
}
