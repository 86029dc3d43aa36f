/**
 * Checks publishes and rollbacks (P2): a bolt serves only what was published, a rollback to a version has that
 * version's content, and in the end all bolts serve one version, which nothing that any of them has served or confirmed
 * replaces.
 */
import { encodePolicy, unsigned } from "../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../src/core/policy/live.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { Published } from "../../../src/core/protocol/policy.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import { authorsOf } from "../../world/authors.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { peersOf, spareUs, watchedMax } from "./timeouts.ts";
import { bytesOf, described, isPublishing, type Publication, type Publications } from "./publications.ts";

/** A server has served or confirmed a version, which it stored between these moments. */
interface Sighting {
  readonly server: SimProcess;
  readonly served: ServedPolicy;
  readonly genesis: string | null;
  readonly atUs: number;
}

export class LastWord implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  readonly #sightings: Sighting[] = [];
  readonly #lastSeen = new Map<SimProcess, string>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  onAnswer({ to, request }: SentRequest, answer: AdminAnswer): void {
    if (answer.type !== "published" || !isPublishing(request)) return;
    if (request.type === "config-rollback") this.#judgeRollback(to, request.version, request.push ?? true, answer);
    else if (request.type === "rollout-abort") this.#judgeRollback(to, `${answer.rollback?.to}`, true, answer);
    else if (answer.tree !== policyDigest(bytesOf(request)) && !this.#publications.hasAuthors())
      this.#scene.fail("P2", to, "confirms other bytes than were published", "safety");
    if (answer.isNew && !request.dryRun && !("sent" in request && request.sent === "proposal")) this.#see(to, answer);
  }

  check(): void {
    const { world, history } = this.#scene;
    if (!history.requests.some(({ request }) => request.type === "config-publish")) return;
    for (const server of world.processes.slice(0, watchedMax)) {
      const served = server.outline()?.policy ?? null;
      const key = `${server.epoch()} ${served?.row} ${served?.version}`;
      if (served === null || this.#lastSeen.get(server) === key) continue;
      this.#lastSeen.set(server, key);
      this.#see(server, served);
      if (this.#publications.behind(served).length === 0)
        this.#scene.fail(
          "P1",
          server,
          `serves a version ${served.version} that was refused, or never published`,
          "safety",
        );
    }
  }

  audit(audit: Audit): void {
    if (!this.#scene.judges("P3 the last version had time to spread", spareUs(audit) >= 0)) return;
    const firsts = new Map<string | null, SimProcess>();
    for (const server of audit.running.slice(0, watchedMax)) {
      const status = server.status();
      if (status === null || (status.phase !== "member" && status.phase !== "standalone")) continue;
      const peers = status.phase === "member" ? peersOf(server, audit) : [];
      this.#judgeLive(server, status.policy, peers);
      if (status.policy !== null) this.#judgeConflict(server, status.policy, status.rivals !== undefined, peers);
      const isAlike = server.config.policyAccept === null && this.#areAuthorsAgreed();
      if (status.phase !== "member" || !this.#scene.judges("P3 bolts accept the same versions", isAlike)) continue;
      const first = firsts.getOrInsert(status.genesis, server);
      const other = first.status()?.policy ?? null;
      // A server that has joined keeps its own policy while the spanner has none.
      if ((other?.row ?? status.policy?.row ?? null) === null || other?.tree === status.policy?.tree) continue;
      const areSevered = !peers.includes(first) && !peersOf(first, audit).includes(server);
      if (
        this.#scene.judges("P2 two bolts have not removed each other", !areSevered, "sides-removed-each-other", [
          first,
          server,
        ]) &&
        this.#scene.judges(
          "P2 no bolt serves an undone version",
          !this.#servesUndone(first, audit) && !this.#servesUndone(server, audit),
          "undone-version-served",
          [first, server],
        ) &&
        this.#scene.judges(
          "P2 no cut has taken the last version",
          !this.#hasLostUndone(first, audit) && !this.#hasLostUndone(server, audit),
          "no-version-after-cut",
          [first, server],
        )
      )
        this.#scene.fail("P2", server, `ends with another policy than ${first.name}`);
    }
  }

  #servesUndone(server: SimProcess, audit: Audit): boolean {
    return this.#isUndone(server.status()?.policy ?? null, server, audit);
  }

  #hasLostUndone(server: SimProcess, audit: Audit): boolean {
    const last = this.#sightings.findLast((one) => one.server === server)?.served ?? null;
    return server.status()?.policy === null && this.#isUndone(last, server, audit);
  }

  /** Whether this is a signed version that a cut has taken out of the history of the server. */
  #isUndone(served: ServedPolicy | null, server: SimProcess, audit: Audit): boolean {
    const publications = this.#publications;
    if (served === null || !publications.mayBeUndone(served) || !publications.contentOf(served.tree)?.signing)
      return false;
    const answer = audit.ask(server, { type: "config-history" });
    return answer?.type === "policy-history" && !answer.versions.some(({ row }) => row !== null && row === served.row);
  }

  /** Lists of authors that stand side by side keep bolts apart until somebody merges them, and so does a reset. */
  #areAuthorsAgreed(): boolean {
    const { world, history } = this.#scene;
    const authors = authorsOf(world);
    const publications = this.#publications;
    const lists = publications.all.flatMap(
      ({ tree }) => authors.stateOf(publications.contentOf(tree)?.signing)?.list ?? [],
    );
    const isOneLine = lists.every((a) =>
      lists.every((b) => authors.descends(a, b.hash) || authors.descends(b, a.hash)),
    );
    return isOneLine && !history.requests.some(({ request }) => request.type === "authors-reset");
  }

  #see(server: SimProcess, served: ServedPolicy): void {
    this.#sightings.push({ server, served, genesis: server.genesis(), atUs: this.#scene.world.loop.nowUs });
  }

  #judgeLive(server: SimProcess, served: ServedPolicy | null, peers: readonly SimProcess[]): void {
    const publications = this.#publications;
    const live = served === null ? [] : publications.behind(served);
    if (live.some(({ sent }) => !acceptsFrom(server, sent.to)) && live.length === 1 && served?.row !== null)
      this.#scene.fail(
        "P3",
        server,
        `serves ${described(live)}, although policy.accept does not name that bolt`,
        "authority",
      );
    for (const sighting of this.#sightings) {
      const isHeld = sighting.server === server || (peers.includes(sighting.server) && sighting.served.row !== null);
      if (!isHeld || sighting.genesis !== server.genesis()) continue;
      if (!this.#scene.judges("P2 a version that was served is not lost", !this.#mayBeLost(sighting))) continue;
      const owed = publications.behind(sighting.served);
      if (owed.length === 0 || !owed.every((one) => this.#isOwed(one, server))) continue;
      const trusts = !this.#mayDistrust(server, served, sighting.served);
      if (!this.#scene.judges("P2 a bolt trusts a version's authors", trusts)) continue;
      if (served === null || publications.replace(owed, live))
        return this.#scene.fail(
          "P2",
          server,
          `ends with ${described(live)}, which ${described(owed)} had replaced`,
          "safety",
        );
    }
  }

  /**
   * Whether `other` may be signed by other authors than the server follows. Those are the ones of its last
   * `authors reset`, which a restore of its disk takes back, or else those of the version that it serves.
   */
  #mayDistrust(server: SimProcess, served: ServedPolicy | null, other: ServedPolicy): boolean {
    const { world, history } = this.#scene;
    const authors = authorsOf(world);
    const held = authors.stateOf(this.#publications.contentOf(served?.tree ?? null)?.signing);
    let trusted = held?.release ? [held.list.hash] : [];
    let lastAnswerUs = 0;
    for (const sent of history.requests) {
      const { request, to, answeredUs } = sent;
      if (to !== server || request.type !== "authors-reset" || request.dryRun || outcomeOf(sent) === "refused")
        continue;
      const isKept = outcomeOf(sent) === "confirmed" && !history.hasForgotten(server, answeredUs ?? sent.sentUs);
      // Of two resets that were under way together, either may have come last.
      trusted = [...(isKept && lastAnswerUs <= sent.sentUs ? [] : trusted), request.pin.list];
      lastAnswerUs = Math.max(lastAnswerUs, answeredUs ?? 0);
    }
    const list = authors.stateOf(this.#publications.contentOf(other.tree)?.signing)?.list;
    return trusted.some((hash) => list === undefined || !authors.descends(list, hash));
  }

  /** Two versions with one number were published without knowledge of each other, and a bolt has to warn of that. */
  #judgeConflict(server: SimProcess, served: ServedPolicy, warns: boolean, peers: readonly SimProcess[]): void {
    const publications = this.#publications;
    const lives = publications.behind(served);
    if (lives.length === 0 || publications.hasAuthors()) return;
    // Versions with the same content are no conflict.
    const isKnown = (one: Publication): boolean =>
      one.tree === served.tree || lives.every((live) => one === live || live.follows.has(one));
    if (warns && publications.all.every(isKnown))
      return this.#scene.fail(
        "P2",
        server,
        `warns of a conflict, although ${described(lives)} knew all others`,
        "records",
      );
    // Such a twin with a higher number may have known the rival, and then stands for it.
    const isLaterTwin = ({ tree, answer }: Publication): boolean =>
      (tree ?? served.tree) === served.tree && (answer?.version ?? Infinity) > served.version;
    const isSole = lives.length <= 1 && !publications.all.some((one) => !lives.includes(one) && isLaterTwin(one));
    if (!this.#scene.judges("P2 the live version is known", isSole)) return;
    const isRival = (one: Publication): boolean =>
      one.answer?.version === served.version &&
      one.answer.row !== null &&
      one.tree !== served.tree &&
      peers.includes(one.sent.to) &&
      // A founder that was alone may have joined another spanner, and left its version behind.
      (one.genesis === null || one.genesis === server.genesis()) &&
      this.#isOwed(one, server) &&
      !this.#scene.history.hasRewoundSince(one.sent.sentUs, [one.sent.to]);
    const rivals = served.row === null ? [] : publications.all.filter(isRival);
    if (!warns && rivals.length > 0)
      this.#scene.fail("P2", server, `does not warn that ${described(rivals)} was displaced`);
  }

  #isOwed(publication: Publication, server: SimProcess): boolean {
    return acceptsFrom(server, publication.sent.to) && !this.#publications.mayBeVoid(publication);
  }

  #mayBeLost({ server, atUs }: Sighting): boolean {
    return this.#scene.history.hasForgotten(server, atUs);
  }

  #judgeRollback(server: SimProcess, named: string, push: boolean, { rollback, tree }: Published): void {
    const publications = this.#publications;
    const fail = (text: string): void => this.#scene.fail("P2", server, `a rollback to ${named} ${text}`);
    if (rollback?.push !== push) return fail("is not pushed as ordered");
    if (!/^v?\d{1,5}$/u.test(named)) return;
    const version = Number(named.replace("v", ""));
    if (rollback.to !== version) return fail(`goes to version ${rollback.to}`);
    const known = [...publications.treesNumbered(version)].map((one) => this.#bodyOf(one));
    const body = this.#bodyOf(tree);
    // The number may also belong to a version whose answer was lost, or that a bolt has published again by itself.
    const isOpen = !publications.areAllKnown();
    if (body !== null && !known.includes(body) && !known.includes(null) && !isOpen)
      fail("has the content of another version");
  }

  #bodyOf(tree: string): string | null {
    const content = this.#publications.contentOf(tree);
    return content === null ? null : policyDigest(encodePolicy(unsigned(content)));
  }
}

/** Whether `policy.accept` of a server lets it serve what was published at another. */
export function acceptsFrom(server: SimProcess, publisher: SimProcess): boolean {
  const names = server.config.policyAccept;
  return names === null || server.id === publisher.id || names.includes(publisher.name) || names.includes(publisher.id);
}
