/**
 * Checks that one version of a fleet has the same rows wherever it is held (I13). It compares the hash tree of a bolt's
 * own fleet (the bolt is its author) with the copies at other bolts. The step `compare-answers` compares answers.
 */
import type { FleetHistory } from "../../src/core/fleet-model/fleet-history.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { SimProcess } from "../world/process.ts";
import { fewOf } from "../world/names.ts";
import { areSevered, membersAmong } from "./facts.ts";
import type { End, Oracle, Round, Stage } from "./oracle.ts";

/** After this many tier-1 intervals without a change, every bolt that hears the author holds its fleet. */
const settledIntervals = 8;

interface FleetRoot {
  readonly root: string;
  readonly sinceUs: number;
}

type Fleet = Pick<FleetHistory, "version" | "tree">;

export class Fleets implements Oracle {
  readonly #stage: Stage;
  /** The root hash that was seen first for each author, incarnation and version. */
  readonly #roots = new Map<string, string>();
  /** The root hash of each bolt's own fleet, and since when it is unchanged. */
  readonly #current = new Map<SimProcess, FleetRoot>();
  /** The fleets that were compared last, by the index of the holder and then by author. */
  readonly #compared: Map<BoltId, Fleet>[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  check({ active }: Pick<Round, "active">): void {
    for (const server of active) this.#checkBolt(server, this.#stage.world.loop.nowUs);
  }

  /** Records the bolt's own fleet, and compares its copies of other fleets. */
  #checkBolt(process: SimProcess, nowUs: number): void {
    const bolt = process.bolt();
    if (bolt === null) return;
    const compared = (this.#compared[process.index] ??= new Map());
    const own = bolt.fleetRows;
    if (own !== null && isNew(compared.get(process.id), own)) {
      compared.set(process.id, { version: own.version, tree: own.tree });
      const root = own.tree.root();
      const before = this.#current.get(process);
      if (before?.root !== root) this.#current.set(process, { root, sinceUs: nowUs });
      this.#compare(process, process.id, own.version, root, "announces");
    }
    for (const { id } of bolt.roster.view().members) {
      // A bolt's copy of its own fleet has no version.
      const copy = id === process.id ? null : bolt.replicaOf(id);
      if (copy === null || !isNew(compared.get(id), copy)) continue;
      compared.set(id, { version: copy.version, tree: copy.tree });
      this.#compare(process, id, copy.version, copy.tree.root(), "holds");
    }
  }

  atEnd({ sides }: Pick<End, "sides">): void {
    for (const { servers } of sides) this.#checkCopies(membersAmong(servers));
  }

  /** Every member holds every fleet that has not changed for some time. */
  #checkCopies(members: readonly SimProcess[]): void {
    const { judges, world } = this.#stage;
    for (const author of members) {
      const current = this.#current.get(author);
      const settledUs = settledIntervals * author.config.tier1Us;
      if (current === undefined) continue;
      if (!judges("I13 a fleet had time to spread", world.loop.nowUs - current.sinceUs >= settledUs)) continue;
      for (const holder of members) {
        const isOurs = holder.bolt()?.roster.view().genesis === author.bolt()?.roster.view().genesis;
        if (holder === author || holder.id === author.id || !isOurs) continue;
        const copy = holder.bolt()?.replicaOf(author.id);
        if (copy?.tree.root() === current.root) continue;
        const canHear = !areSevered(holder, author);
        if (!judges("I13 two bolts have not removed each other", canHear, "sides-removed-each-other", [holder, author]))
          continue;
        const gap = gapText(copy?.tree, author.bolt()?.fleetRows?.tree);
        this.#stage.fail("I13", holder, `does not hold the fleet of ${author.name} as it is; ${gap}`);
      }
    }
  }

  /** Checks that a version of a fleet has the root with which it was first seen. `does` is the finding's verb. */
  #compare(by: SimProcess, author: BoltId, at: Fleet["version"], root: string, does: string): void {
    const name = `${author} ${at.incarnation}.${at.version}`;
    const before = this.#roots.getOrInsert(name, root);
    if (before === root) return;
    const text = `${does} a list of the machines of ${author} that differs from another with its version; ${at.incarnation}.${at.version}`;
    this.#stage.fail("I13", by, text);
  }
}

function gapText(copy: Fleet["tree"] | undefined, own: Fleet["tree"] | undefined): string {
  if (copy === undefined) return "it has no copy";
  const lacked = [...(own?.rows() ?? [])].flatMap((row) => {
    const held = copy.get(row);
    if (held === undefined) return `lacks ${row.hostname}`;
    const fields = (Object.keys(row) as (keyof typeof row)[]).filter(
      (field) => field !== "digest" && held[field] !== row[field],
    );
    return fields.length === 0 ? [] : `has another ${fields.join(" and ")} of ${row.hostname}`;
  });
  const left = [...copy.rows()].flatMap((row) => (own?.get(row) === undefined ? `still has ${row.hostname}` : []));
  return `its copy ${fewOf([...lacked, ...left]) || "has the same rows under another hash"}`;
}

/** Whether a fleet differs from the one compared last. Neither versions nor trees change in place. */
function isNew(before: Fleet | undefined, { version, tree }: Fleet): boolean {
  return before?.version !== version || before.tree !== tree;
}
