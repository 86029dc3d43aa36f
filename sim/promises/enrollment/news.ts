/**
 * A bolt knows of a removal, a revocation or the use of a token when its disk has it. Three rules keep a bolt that
 * forgets from excusing itself: what is confirmed is stored, a bolt that starts catches up before it serves, and while
 * nothing disturbs them, members get what another one has.
 */
import type { RemovalEntry } from "../../../src/core/fleet-model/removal-page.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { SignedRow } from "../../../src/core/roster/row.ts";
import type { LimitationId } from "../../invariants/limitations/all.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { MemberList } from "../members/member-list.ts";
import { areInTouch, canWrite } from "../members/bolt-views.ts";
import { StoredLog } from "./stored-log.ts";
import { staleIntervals } from "../../world/calm.ts";
import { vacantAt } from "../../world/confirmations.ts";

/** Something that has an entry in the removal log. */
export interface News {
  /** Such as "the removal of web1". */
  readonly text: string;
  /** The key of its machine, or else the id of its token. */
  readonly subject: string;
  readonly isEntry: (entry: RemovalEntry) => boolean;
  readonly atUs: number;
  /** The bolts that have confirmed it. */
  readonly told: readonly SimProcess[];
  /** The bolt that has to log it, unless it dies first. */
  readonly writer?: SimProcess;
}

/** The disks are compared at every so many checks. */
const compareEvery = 5;
/** The time in which a bolt logs what it has decided itself. */
const writeUs = 4_000_000;

export class Knowledge {
  readonly #scene: Scene;
  readonly #logs = new Map<SimProcess, StoredLog>();
  readonly #starts = new Map<
    SimProcess,
    { readonly atUs: number; readonly waitUs: number; readonly rows: readonly SignedRow[] }
  >();
  /** For all news, since when each bolt has lacked it that could have it. */
  readonly #lacking = new Map<News, Map<SimProcess, number>>();
  #checks = 0;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  logOf(server: SimProcess): StoredLog {
    return this.#logs.getOrInsertComputed(server, () => new StoredLog(server.disk, this.#scene.world.loop));
  }

  onStart(server: SimProcess): void {
    const { nowUs } = this.#scene.world.loop;
    this.logOf(server);
    this.#starts.set(server, { atUs: nowUs, waitUs: waitAfterStartUs(server), rows: server.disk.saved().rows });
  }

  startedUs(server: SimProcess): number {
    return this.#starts.get(server)?.atUs ?? 0;
  }

  /** Follows something that has just happened. */
  tell(what: Omit<News, "atUs">): News {
    const scene = this.#scene;
    const news = { ...what, atUs: scene.world.loop.nowUs };
    this.#lacking.set(news, new Map());
    // A bolt that has waited for its standby answers when it has the machine's tombstone, and logs the removal then.
    const isStored = (server: SimProcess): boolean =>
      this.knows(server, news) ||
      (server === news.writer &&
        server.disk
          .saved()
          .envoys.some(({ record }) => record.envoy === news.subject && record.state.type === "removed"));
    for (const server of new Set(news.told))
      if (scene.judges("P2 a confirmed removal or revocation is stored", canWrite(server)) && !isStored(server))
        scene.fail("P2", server, `has confirmed ${news.text}, which is not on its disk`, "safety");
    return news;
  }

  /** Whether the server had the news by that moment. */
  knows(server: SimProcess, news: News, byUs: number = this.#scene.world.loop.nowUs): boolean {
    return Math.max(news.atUs, this.#storedUs(server, news)) <= byUs;
  }

  isKnownToAll(news: News, byUs: number): boolean {
    return this.#scene.world.processes.every((one) => this.knows(one, news, byUs) || isOutside(one));
  }

  /** Whether the server has had to answer machines by the news since then: it had it, or had to wait for it. */
  binds(server: SimProcess, news: News, sinceUs: number = this.#scene.world.loop.nowUs): boolean {
    if (this.knows(server, news, sinceUs)) return true;
    const { processes, loop } = this.#scene.world;
    const start = this.#starts.get(server);
    if (start === undefined || start.atUs > sinceUs || start.atUs < news.atUs) return false;
    // Its clock may be a tenth fast.
    const isWithinWait = 1.1 * (Math.min(loop.nowUs, this.#storedUs(server, news)) - start.atUs) < start.waitUs;
    const [before = [], now = []] = [start.rows, server.disk.saved().rows].map((rows) =>
      livingPeers(MemberList.of(rows), server),
    );
    const isAtAllPeers = processes.every((one) => {
      const isPeer = one !== server && !isOutside(one) && one.outline()?.phase !== "unadmitted";
      return !isPeer || this.knows(one, news, start.atUs);
    });
    const vacant = vacantAt(server);
    return isWithinWait && isAtAllPeers && before.some((peer) => now.includes(peer) && !vacant.includes(peer));
  }

  /** The limitation by which a bolt need not know any of this news. */
  ignoranceOf(all: readonly News[]): LimitationId {
    const members = this.#scene.world.processes.filter((one) => one.isUp() && !isOutside(one));
    return all.some((news) => members.some((one) => this.knows(one, news))) ? "removal-unheard" : "removal-lost";
  }

  check(): void {
    if (++this.#checks % compareEvery !== 0 || this.#lacking.size === 0) return;
    const scene = this.#scene;
    const { world } = scene;
    const { nowUs } = world.loop;
    const isClear = world.calm.isClear({ fromUs: nowUs, toUs: nowUs }, "links");
    if (!scene.judges("P2 members get each other's removals", isClear))
      return this.#lacking.forEach((one) => one.clear());
    const servers = world.processes.filter((one) => one.genesis() !== null);
    for (const [news, lacking] of this.#lacking) {
      const holders = new Set(servers.filter((one) => this.knows(one, news)));
      for (const server of servers) {
        const isWriter = server === news.writer && this.startedUs(server) < news.atUs && canWrite(server);
        const source = holders.has(server)
          ? undefined
          : isWriter
            ? server
            : [...holders].find((one) => areInTouch(world, server, one));
        if (source === undefined) {
          lacking.delete(server);
          continue;
        }
        const span = { fromUs: nowUs - (isWriter ? writeUs : spreadUs(server, source)), toUs: nowUs };
        if (!lacking.has(server)) lacking.set(server, nowUs);
        const isOverdue = (lacking.get(server) ?? nowUs) < span.fromUs;
        if (isOverdue && scene.judges("P2 overdue news had working links", world.calm.isClear(span, "links")))
          scene.fail(
            "P2",
            server,
            isWriter ? `does not store ${news.text}` : `does not get ${news.text} from ${source.name}`,
          );
      }
    }
  }

  #storedUs(server: SimProcess, { subject, isEntry }: News): number {
    return this.logOf(server).storedUs(subject, isEntry);
  }
}

/** The time in which news passes between two bolts: three heartbeats, and the time to open a stream again. */
export function spreadUs(a: SimProcess, b: SimProcess): number {
  return 3 * Math.max(a.config.tier1Us, b.config.tier1Us) + 10_000_000;
}

/** How long a bolt that has started waits for a peer: `stale_after`, and at most five minutes. */
export function waitAfterStartUs({ config }: SimProcess): number {
  return Math.min(config.staleAfterUs ?? staleIntervals * config.tier1Us, 300_000_000);
}

/** The other members that are not declared dead. */
export function livingPeers(list: MemberList | null, server: SimProcess): BoltId[] {
  return list?.members.flatMap(({ id }) => (id === server.id || list.isFenced(id) ? [] : id)) ?? [];
}

export function isOutside(server: SimProcess): boolean {
  const phase = server.outline()?.phase;
  return phase === "removed" || phase === "left";
}
