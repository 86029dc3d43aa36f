/**
 * Checks journals (P9): a journal has the orders that its bolt answered, its pages add up to what is on its disk, and
 * `audit verify` calls it broken exactly when somebody has changed it. kept-journals.ts judges what outlives a disk.
 */
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { Role } from "../../../src/core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import { entriesAfter, entryOf, fieldText } from "../../../src/core/protocol/journal-chain.ts";
import type { JournalEntry } from "../../../src/core/protocol/journal.ts";
import { recordsOn } from "../../scenario/journal-tampering.ts";
import { simulatedOrder } from "../../world/order-words.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";
import type { Evidence } from "./fleet-truth.ts";
import { fitsRequest, judgeSurvivors, witnessedUs, type Due, type Page } from "./kept-journals.ts";
import { judgesInCalm, lastOf, readingsOf, walksOf, type Reading, type ReadingOf, type Walk } from "./readings.ts";
import { judgeSources } from "./sources.ts";

/** So many refusals of one kind are written at once. */
const refusalsAtOnce = 20;
const stopUs = 6_000_000;
const serversMax = 12;

/** The roles that may give a relayed order, by the manual of access. */
const movers: readonly Role[] = ["operator", "publisher", "owner"];

/** The keys of the bolts that carried out a confirmed order. */
function carriedOutBy(request: AdminRequest, answer: AdminAnswer): string[] {
  if (answer.type === "drain") return [answer.report.bolt];
  if (answer.type === "rebalance") return answer.bolts.flatMap(({ bolt, report }) => (report === null ? [] : bolt));
  if (request.type === "reassign" && answer.type === "reassigned") return [request.from];
  if (request.type === "return" && answer.type === "returned") return [request.bolt];
  const isPushed = answer.type === "pushed" && answer.missing.length === 0;
  return isPushed && request.type === "push" && request.bolt !== null ? [request.bolt] : [];
}

function resultOf(answer: AdminAnswer): string {
  if (answer.type === "refused") return answer.refusal.code;
  const lacksBolts =
    "unconfirmed" in answer ||
    ("missing" in answer && answer.missing.length > 0) ||
    ("complete" in answer && !answer.complete);
  return lacksBolts ? "partial" : "done";
}

function entriesOn(server: SimProcess): JournalEntry[] {
  return recordsOn(server).flatMap((record) => entryOf(record) ?? []);
}

/** A long value is cut, so its beginning stands for it. */
function hasArguments(entry: JournalEntry, input: JournalEntry["input"]): boolean {
  return input.every(([name, value]) =>
    entry.input.some(([field, text]) => field === name && text.slice(0, 64) === value.slice(0, 64)),
  );
}

/** The first such order from this time on: later ones may not be answered yet. */
function orderOn({ disk }: SimProcess, verb: string, sinceMs: number): Due["entry"] {
  const containing = [fieldText("verb", verb), fieldText("result", "done")];
  const page = disk.load({ ...entriesAfter(0), sinceMs, containing, limit: 1 });
  const [record] = page.type === "journal" ? page.records : [];
  const entry = record === undefined ? null : entryOf(record);
  return entry && record ? { ...entry, hash: record.hash } : null;
}

/** Whether the records on a disk are one chain from the first entry on. */
function isWhole(server: SimProcess): boolean {
  return recordsOn(server).every(({ seq, text, hash }, at, all) => {
    const follows = at === 0 || text.includes(`"previous":"${all[at - 1]?.hash}"`);
    return seq === at + 1 && sha256Hex(text) === hash && follows;
  });
}

/** Whether a later page of a list that goes back in time has read a copy that ends before this entry, and says so. */
function isBeyondCopy([{ request }, ...later]: Walk<Page>, { id }: SimProcess, seq: number): boolean {
  const copies = request.isForward ? [] : later.flatMap(({ answer }) => answer.copies);
  return copies.some(
    ({ bolt, kept, missing }) =>
      bolt === id && kept !== null && kept.to < seq && missing.some(({ from, to }) => from <= seq && seq <= (to ?? 0)),
  );
}

/** Whether the page is about a former bolt alone, and a member that may keep its journal may not have answered. */
function mayLackKeeper({ calm }: Evidence, page: Page): boolean {
  const { request, answer, areAllThere } = page;
  const isOfFormer = request.bolt !== null && answer.bolts.length === 0 && answer.copies.length > 0;
  return isOfFormer && !(areAllThere && calm.holds(page, "members"));
}

export class JournalJudge {
  readonly #scene: Scene;
  readonly #due: Due[] = [];
  /** For each question to list or verify: the length of each journal, or -1 for one whose chain was torn. */
  readonly #lengths = new Map<AdminRequest, ReadonlyMap<BoltId, number>>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onRequest(request: AdminRequest): void {
    if (request.type !== "journal-verify" && (request.type !== "journal-list" || request.cursor !== null)) return;
    const lengthOf = (server: SimProcess): number =>
      this.#tamperings(server).length > 0 && !isWhole(server) ? -1 : recordsOn(server).length;
    const servers = this.#scene.world.processes.slice(0, serversMax);
    this.#lengths.set(request, new Map(servers.map((server) => [server.id, lengthOf(server)])));
  }

  onAnswer({ to, request, sentUs }: SentRequest, answer: AdminAnswer): void {
    if (request.type === "journal-record" && request.draft.kind === "order" && answer.type === "journal-recorded")
      return this.#expect(to, { ...request.draft, via: null, row: null, sentUs });
    const order = simulatedOrder(request);
    if (order === undefined) return;
    const { actor, verb } = order;
    const row =
      "row" in answer && typeof answer.row === "string" && /pinned|published|fenced/u.test(answer.type)
        ? answer.row
        : null;
    this.#expect(
      to,
      { ...order, via: null, result: resultOf(answer), row, sentUs },
      answer.type === "left" ? answer.journalKeptBy : [],
    );
    const role = actor?.role ?? "owner";
    const mayGive = role === "owner" || (movers.includes(role) && request.type !== "return");
    if (mayGive && answer.type === "refused" && answer.refusal.code === "FORBIDDEN")
      this.#scene.fail("P9", to, `${verb} is forbidden to the role ${role}`);
    const bolts = carriedOutBy(request, answer);
    for (const server of this.#scene.world.processes.filter(({ id }) => id !== to.id && bolts.includes(id))) {
      if (!mayGive) this.#scene.fail("P9", server, `carried out ${verb} for the role ${role}`);
      this.#expect(server, { verb, actor, via: to.id, result: "done", row: null, sentUs });
    }
  }

  #expect(
    server: SimProcess,
    entry: Omit<Due, "server" | "atUs" | "epoch" | "linked" | "entry" | "handedTo">,
    keptBy: readonly string[] = [],
  ): void {
    if (!this.#scene.judges("P9 a journal is followed", server.index < serversMax)) return;
    const status = server.status();
    const { nowUs } = this.#scene.world.loop;
    // A server that stops has closed its store.
    const isStopping =
      entry.result === "BUSY" &&
      this.#scene.history.events.some(
        (one) => "fault" in one && one.fault === "stop" && one.bolt === server.name && nowUs < one.at + stopUs,
      );
    // The promise holds for a server that has started, is not stopping, and can write.
    if (isStopping || status === null) return;
    const canWrite = server.disk.fault === "none" && !server.hasFailedWrite() && status.storeFailed === null;
    if (!this.#scene.judges("P9 a bolt can write its journal", canWrite)) return;
    const linked =
      status.phase === "member" ? status.bolts.flatMap(({ id, linkUp }) => (linkUp === true ? id : [])) : [];
    const { standby = null, isSynchronous = false } = status.pair?.sending ?? {};
    const handedTo = status.bolts.flatMap(({ id, name }) =>
      keptBy.includes(name) || (id === standby && isSynchronous && entry.result === "done") ? id : [],
    );
    const written = entry.result === "done" ? orderOn(server, entry.verb, server.clock.wallMs(entry.sentUs) - 1) : null;
    this.#due.push({ ...entry, server, atUs: nowUs, epoch: server.epoch(), linked, entry: written, handedTo });
  }

  #tamperings({ name, config }: SimProcess): { readonly at: number; readonly how: string }[] {
    const { events } = this.#scene.history;
    if (config.peers !== undefined) return [];
    return events.flatMap((one) => ("do" in one && one.do === "tamper-journal" && one.bolt === name ? one : []));
  }

  #isUntouched({ scene }: Evidence, server: SimProcess): boolean {
    const isSplit = scene.history.hasRewoundSince(0, [server]) || scene.world.hasTwin(server.id);
    return scene.judges("P9 a journal is untouched", !isSplit && this.#tamperings(server).length === 0);
  }

  judge(evidence: Evidence, readings: readonly Reading[]): void {
    for (const server of this.#scene.world.processes.slice(0, serversMax)) this.#judgeOrders(evidence, server);
    const pages = readingsOf(readings, "journal-list", "journal-entries");
    for (const page of pages) judgeSources(evidence, "P9", page, mayLackKeeper(evidence, page));
    const walks = walksOf(pages, ({ request, answer }) => (request.isForward ? answer.follow : answer.next));
    for (const walk of walks) {
      this.#judgeWalk(evidence, walk);
      const isTampered = (server: SimProcess): boolean => this.#tamperings(server).length > 0;
      judgeSurvivors(evidence, walk, this.#due, isTampered);
    }
    for (const page of pages) {
      const start = pages.find(({ request, answer }) => !request.isForward && answer.follow === page.request.cursor);
      if (start !== undefined) this.#judgeFollowing(evidence, start, page);
    }
    for (const reading of readingsOf(readings, "journal-verify", "journal-verified"))
      this.#judgeVerdicts(evidence, reading);
  }

  #judgeOrders(evidence: Evidence, server: SimProcess): void {
    const { history } = this.#scene;
    const isSole = this.#tamperings(server).length === 0 && !evidence.scene.world.hasTwin(server.id);
    if (!this.#scene.judges("P9 a journal has one author", isSole)) return;
    const fail = (text: string): void => this.#scene.fail("P9", server, `its journal ${text}`);
    const entries = entriesOn(server).filter(({ kind }) => kind === "order");
    const nameOf = ({
      verb,
      actor,
      via,
      result,
    }: Pick<Due, "verb" | "actor" | "result"> & { via: string | null }): string =>
      `${verb} by ${actor?.name} as ${actor?.role}${via === null ? "" : ` via ${via.slice(0, 10)}`}: ${result}`;
    const asked = history.requests.filter(({ to }) => to === server);
    const verbOf = ({ request }: SentRequest): string | undefined =>
      (request.type === "journal-record" ? request.draft : simulatedOrder(request))?.verb;
    const written = Map.groupBy(entries, nameOf);
    const own = this.#due.filter((due) => due.server === server);
    const kept = own.filter(
      ({ sentUs, atUs }) =>
        !history.rewinds.some((one) => one.server === server && one.toUs <= atUs && sentUs <= one.atUs),
    );
    for (const [name, due] of Map.groupBy(kept, nameOf)) {
      const isPaced = due.some(
        ({ result, actor }) => (result !== "done" && result !== "partial") || actor?.role === "viewer",
      );
      const found = written.get(name) ?? [];
      if (isPaced) this.#judgePace(evidence, server, due, found.length);
      // Refusals share their pace with those of the same order that other bolts have relayed, or a restore has taken,
      // or that a crash has taken before their answer.
      const unanswered = asked.filter((sent) => sent.answer === null && verbOf(sent) === due[0]?.verb);
      const lost = own.filter((one) => nameOf(one) === name).length - due.length + unanswered.length;
      const isFlood =
        isPaced && entries.filter((entry) => nameOf({ ...entry, via: null }) === name).length + lost >= refusalsAtOnce;
      if (found.length < due.length && !isFlood) fail(`lacks ${name}`);
      else if (due.some(({ row }) => row !== null && !found.some((entry) => entry.row === row)))
        fail(`lacks the row of ${name}`);
      else if (!isPaced && due.some(({ input }) => input && !found.some((entry) => hasArguments(entry, input))))
        fail(`lacks the arguments of ${name}`);
    }
    // An order may have two entries, but only one of them says `done`. Questions and dry runs have none.
    const given = asked.map(verbOf);
    const done = entries.filter(({ via, result }) => via === null && result === "done");
    for (const [verb, { length }] of Map.groupBy(done, (entry) => entry.verb))
      if (length > given.filter((one) => one === verb).length) fail(`has ${verb} more often than it was ordered`);
  }

  /** Of a flood, so many entries are written at once and then one in five minutes; another entry counts the rest. */
  #judgePace({ scene }: Evidence, server: SimProcess, due: readonly Due[], written: number): void {
    const { history, world } = this.#scene;
    const [first] = due;
    const last = due.at(-1);
    if (first === undefined || last === undefined || due.length <= refusalsAtOnce) return;
    const since = { fromUs: first.atUs - world.calm.settlingUs("servers"), toUs: Infinity };
    if (!scene.judges("P9 the disk worked during many refusals", !scene.struck.excuses("disk", [server], since)))
      return;
    const isAnswered = !history.requests.some(({ to, answer }) => to === server && answer === null);
    if (first.via !== null || !scene.judges("P9 a bolt has answered all orders", isAnswered)) return;
    if (!scene.judges("P9 no restore follows refusals", !history.hasRewoundSince(first.atUs, [server]))) return;
    const fail = (text: string): void => this.#scene.fail("P9", server, `its journal ${text}`);
    const lives = new Set(due.map(({ epoch }) => epoch)).size;
    if (written > lives * (refusalsAtOnce + 1) + (last.atUs - first.atUs) / 270_000_000)
      fail("takes a flood of entries");
    const isCounted = entriesOn(server).some(({ verb }) => verb === "entries-skipped");
    const hadTime = first.epoch === server.epoch() && !server.isPaused() && world.loop.nowUs - last.atUs > 70_000_000;
    if (written < due.length && !isCounted && hadTime) fail("skips entries in silence");
  }

  #judgeWalk(evidence: Evidence, walk: Walk<Page>): void {
    const { request, server: asked } = walk[0];
    const { judges, struck } = this.#scene;
    const fail = (text: string): void => this.#scene.fail("P9", asked, `a list of entries ${text}`);
    if (walk.some(({ answer }) => answer.entries.length > request.limit)) fail("has a page beyond its limit");
    const all = walk.flatMap(({ answer }) => answer.entries);
    for (const server of this.#scene.world.processes.slice(0, serversMax)) {
      if (!this.#isUntouched(evidence, server)) continue;
      const listed = all.filter(({ bolt }) => bolt === server.id);
      if (
        listed.some((entry) => sha256Hex(entry.text) !== entry.hash || !entry.text.includes(`"verb":"${entry.verb}"`))
      )
        fail("has an entry that is not its text");
      const isLeftOut = (seq: number): boolean =>
        !listed.some((one) => one.seq === seq) && isBeyondCopy(walk, server, seq);
      const fitting = entriesOn(server)
        .filter((entry) => fitsRequest(request, entry) && !isLeftOut(entry.seq))
        .map(({ seq }) => seq);
      if (!request.isForward) fitting.reverse();
      const start = request.isForward ? 0 : fitting.indexOf(listed[0]?.seq ?? 0);
      if (listed.some(({ seq }, at) => seq !== fitting[start + at]))
        fail(`skips, repeats or adds an entry of ${server.name}`);
      // With a standby, an entry on the disk counts only once it is in the copy too.
      const length = server.config.peers?.sync === undefined ? (this.#lengths.get(request)?.get(server.id) ?? 0) : 0;
      const isRead = walk.every(({ answer }) =>
        answer.bolts.some(({ bolt, source }) => bolt === server.id && source === "live"),
      );
      const lacked = fitting.filter((seq) => seq <= length && !listed.some((entry) => entry.seq === seq));
      if (!isRead || lacked.length === 0 || lastOf(walk).answer.next !== null) continue;
      const hadDiskFault = struck.excuses("disk", [server], { fromUs: 0, toUs: lastOf(walk).toUs });
      if (!judges("P9 no disk fault explains a missing entry", !hadDiskFault)) continue;
      const isNamed = entriesOn(server).some(
        ({ seq, verb }) => lacked.includes(seq) && verb === (request.verb ?? verb),
      );
      fail(`ends without an entry of ${server.name}${isNamed ? "" : " that has a related verb"}`);
    }
    const sign = request.isForward ? 1 : -1;
    const isMerged = walk[0].answer.entries.every(
      ({ wallMs }, at, page) => sign * (wallMs - (page[at - 1]?.wallMs ?? wallMs)) >= 0,
    );
    if (isMerged) return;
    const authors = walk[0].answer.entries.map(({ bolt }) => ({ id: bolt }));
    const isUnexplained =
      !struck.excuses("clock", authors, { fromUs: 0, toUs: walk[0].toUs }) &&
      this.#scene.world.processes.every((one) => this.#isUntouched(evidence, one));
    if (judges("P9 no clock or restore explains entries out of order", isUnexplained))
      fail("is not in the order of time");
  }

  /** Who watches gets what was written after the newest entries that he was shown, and none of these again. */
  #judgeFollowing(evidence: Evidence, start: Page, { request, answer, server: asked }: Page): void {
    for (const server of this.#scene.world.processes.slice(0, serversMax)) {
      const first = answer.entries.find(({ bolt }) => bolt === server.id)?.seq;
      const wasRead = start.answer.bolts.some(({ bolt, source }) => bolt === server.id && source === "live");
      if (first === undefined || !wasRead || !this.#isUntouched(evidence, server)) continue;
      const { judges, struck } = evidence.scene;
      if (!judges("P9 a followed journal has a steady clock", !struck.excuses("clock", [server]))) continue;
      const shownMs = server.clock.wallMs(start.toUs) + 1_000;
      const isRepeated = start.answer.entries.some(({ bolt, seq }) => bolt === server.id && seq >= first);
      const isSkipped = entriesOn(server).some(
        (one) => one.seq < first && one.wallMs > shownMs && fitsRequest(request, one),
      );
      if (isRepeated || isSkipped) this.#scene.fail("P9", asked, `a watch skips or repeats an entry of ${server.name}`);
    }
  }

  /** Whether all breaks that a restore has made lie before this time, by the clock of every witness. */
  #arePast({ scene: { struck, world } }: Evidence, sinceMs: number | null, { fromUs }: Reading): boolean {
    const isPast = ({ clock }: SimProcess): boolean => clock.wallMs(fromUs - 30_000_000) < (sinceMs ?? 0);
    const { processes } = world;
    return !struck.excuses("clock", processes) && !struck.excuses("twin", processes) && processes.every(isPast);
  }

  #judgeVerdicts(evidence: Evidence, reading: ReadingOf<"journal-verify", "journal-verified">): void {
    const { request, answer, members, silent } = reading;
    const fail = (text: string): void => this.#scene.fail("P9", reading.server, `audit verify ${text}`);
    const { journals, intact, complete, copies } = answer;
    const isCopy = (id: BoltId): boolean => copies.some(({ bolt, kept }) => bolt === id && kept !== null);
    if (intact !== journals.every(({ state }) => state !== "broken")) fail("sums up otherwise than its journals say");
    if (request.bolt === null && members.some((id) => !journals.some(({ bolt }) => bolt === id)))
      fail("leaves out a bolt in silence");
    const lacksOne =
      journals.some(({ state }) => state === "missing") ||
      members.some((id) => silent.includes(id) && !isCopy(id) && !evidence.scene.world.hasTwin(id));
    if (complete && lacksOne) fail("lacks a bolt, and says complete");
    const isCalm = judgesInCalm(evidence.scene, "P9 journals are verified completely", reading);
    if (!complete && isCalm) fail("is partial while all is well");
    for (const { bolt, name, state, entries, head, witnesses } of journals) {
      const server = this.#scene.world.byId(bolt);
      const length = this.#lengths.get(request)?.get(bolt);
      if (server === undefined || length === undefined) continue;
      if (!this.#scene.judges("P9 a journal has one author", !evidence.scene.world.hasTwin(bolt))) continue;
      if (state === "broken" && this.#isUntouched(evidence, server))
        fail(`calls the journal of ${name} broken, which nobody touched`);
      const isOnlyRestored = state === "broken" && this.#tamperings(server).length === 0;
      if (isOnlyRestored && isCalm && this.#arePast(evidence, request.sinceMs, reading))
        fail(`does not pass over the restore of ${name}, which is before its time`);
      if (state !== "intact") continue;
      if (isCopy(bolt)) {
        const isOwn = recordsOn(server).some(({ hash }) => hash === head?.hash);
        if (!isOwn && this.#isUntouched(evidence, server) && server.config.peers === undefined)
          fail(`vouches for a copy that is not of the journal of ${name}`);
        continue;
      }
      if (silent.includes(bolt)) fail(`vouches for ${name}, which is silent`);
      if (request.sinceMs !== null) continue;
      if (entries !== head?.seq) fail(`has not read all of the journal of ${name}`);
      if (length < 0 && !isWhole(server)) fail(`calls the torn journal of ${name} intact`);
      if (complete && members.includes(bolt) && this.#lostWhatWasWitnessed(evidence, server, reading)) {
        const isAlone = members.every((id) => id === bolt || (isCopy(id) && this.#wasDeclaredDead(id)));
        const areAllDead = isAlone && witnesses.length === 0;
        if (this.#scene.judges("P9 a witness is alive", !areAllDead, "witnesses-dead", [server]))
          fail(`calls the journal of ${name} intact, which has lost entries`);
      }
      const vouching = witnesses.filter(({ seq }) => seq === head?.seq).length;
      const isOld = (entriesOn(server).at(-1)?.wallMs ?? 0) < server.clock.wallMs(reading.fromUs - witnessedUs);
      if (
        isCalm &&
        isOld &&
        reading.fromUs >= evidence.restUs &&
        members.includes(bolt) &&
        vouching < Math.min(3, members.length - 1)
      )
        fail(`finds too few witnesses of the newest entry of ${name}`);
    }
  }

  #wasDeclaredDead(bolt: BoltId): boolean {
    return this.#scene.history.requests.some(
      ({ answer }) =>
        (answer?.type === "fenced" || answer?.type === "promoted") && !answer.dryRun && answer.target === bolt,
    );
  }

  /** Whether an entry that witnesses knew was lost or forged before the question, and all of them can still say so. */
  #lostWhatWasWitnessed({ calm }: Evidence, server: SimProcess, { fromUs, toUs, members }: Reading): boolean {
    const { rewinds, requests } = this.#scene.history;
    const mayLackWitness =
      calm.had(/thief/u) ||
      rewinds.some((rewind) => rewind.server !== server) ||
      requests.some(({ request }) => request.type === "remove" || request.type === "leave");
    if (mayLackWitness || server.config.peers !== undefined) return false;
    const forgings = this.#tamperings(server).flatMap(({ at, how }) => (how === "forge" ? { toUs: 0, atUs: at } : []));
    const [loss, ...others] = [...rewinds, ...forgings].filter(({ atUs }) => atUs <= toUs);
    if (loss === undefined || others.length > 0 || loss.atUs >= fromUs) return false;
    return this.#due.some(({ server: writer, sentUs, atUs, linked, result }) => {
      const knownUs = atUs + witnessedUs + 3 * calm.latencyUs;
      const isLost = writer === server && loss.toUs < sentUs && knownUs < loss.atUs;
      // A bolt that was restored may not know yet of the members that came later, and then does not ask them.
      const isAsked = linked.length > 0 && linked.every((id) => members.includes(id));
      return (
        isLost && isAsked && result === "done" && calm.isClear({ fromUs: atUs - 10_000_000, toUs: knownUs }, "servers")
      );
    });
  }
}
