/**
 * States of resources that harm a machine. A harm goes by what is on the machine, not by the version that brought it:
 * it begins some time after such a state is put there, and ends when the resource gets another.
 *
 *   absent --harmful state is put--> placed --its delay is over--> suffered --another state is put--> ended
 */
import type { Facts } from "../../src/core/policy/facts.ts";
import { resourceId, type Resource } from "../../src/core/policy/resource.ts";
import type { Loop } from "../loop/loop.ts";

/** The harms under which an agent goes on running. */
export const survivedHarms = ["fails", "cuts-off", "restarts"] as const;
export const harmKinds = [...survivedHarms, "powers-off"] as const;
export type HarmKind = (typeof harmKinds)[number];

export interface Harm {
  readonly kind: HarmKind;
  readonly afterUs: number;
  /** Whether it spares every machine that has run a catalog without it. */
  readonly isOfFirstBoot: boolean;
  /** Whether a machine that it powers off signs off first. */
  readonly signsOff: boolean;
  /** The id of the resource whose result shows it, if that is not the usual one. */
  readonly showsIn: string | undefined;
  /** Whether this state of a resource harms the machine of this name. */
  strikes(resource: Resource, hostname: string, facts?: Facts): boolean;
  /** Set if it fails only some runs. Draws whether it fails this one. */
  readonly drawRun?: (hostname: string) => boolean;
  /** Called when a machine gets such a state. */
  readonly onPlaced?: (hostname: string) => void;
}

/** A resource that fails in single runs, whatever its state is. */
export interface Flake {
  readonly resource: string;
  /** Draws whether it fails the run that this machine begins. */
  draw(hostname: string): boolean;
  onFailure(): void;
}

/** A harmful state that one machine has or had. */
export interface Suffered {
  readonly harm: Harm;
  readonly kind: HarmKind;
  /** The ids of the harmful resource, and of the one whose result shows the harm. */
  readonly resource: string;
  readonly shownIn: string;
  readonly placedUs: number;
  /**
   * The end of its delay, which may lie ahead, or after `endedUs`. A harm that fails only some runs is suffered from a
   * failed run to the next good one, and has Infinity in between.
   */
  sinceUs: number;
  /** Null while the state is on the machine. */
  endedUs: number | null;
}

type Catalog = readonly { readonly resource: Resource }[];

/** The harms of a world. */
export class Harms {
  readonly all: Harm[] = [];
  readonly flakes = new Set<Flake>();
  readonly loop: Loop;
  /** Called with true when the first machine gets a state that cuts it off, and with false when the last loses it. */
  onCuts: ((isAnyCut: boolean) => void) | null = null;
  /** How many machines have had a harmful state. */
  reached = 0;
  #cuts = 0;

  constructor(loop: Loop) {
    this.loop = loop;
  }

  count({ kind }: Suffered, change: 1 | -1): void {
    if (kind !== "cuts-off") return;
    const wasAnyCut = this.#cuts > 0;
    this.#cuts += change;
    if (wasAnyCut !== this.#cuts > 0) this.onCuts?.(!wasAnyCut);
  }
}

/** The harmful states of one machine. */
export class HarmLog {
  readonly entries: Suffered[] = [];
  /** Those that are on the machine. */
  #placed: readonly Suffered[] = [];
  /** The harms of a first boot that every catalog of the machine has had so far. */
  #ofFirstBoot: readonly Harm[];
  readonly #harms: Harms;

  /** `isNew` says that the machine has yet to begin its first run. */
  constructor(harms: Harms, isNew: boolean) {
    this.#harms = harms;
    this.#ofFirstBoot = isNew ? harms.all.filter(({ isOfFirstBoot }) => isOfFirstBoot) : [];
  }

  hasPlaced(): boolean {
    return this.#placed.length > 0;
  }

  /** What the machine suffers at this moment. */
  current(): readonly Suffered[] {
    return this.#placed.filter(({ sinceUs }) => sinceUs <= this.#harms.loop.nowUs);
  }

  /** A run begins. A catalog without a harm of the first boot sets up what that version lacks, for good. */
  onRun(catalog: Catalog, hostname: string, facts: Facts): void {
    if (this.#ofFirstBoot.length === 0) return;
    this.#ofFirstBoot = this.#ofFirstBoot.filter((harm) =>
      catalog.some(({ resource }) => harm.strikes(resource, hostname, facts)),
    );
    this.#end(this.#placed.filter(({ harm }) => !this.#isProneTo(harm)));
  }

  #isProneTo(harm: Harm): boolean {
    return !harm.isOfFirstBoot || this.#ofFirstBoot.includes(harm);
  }

  /** A run has come to this resource. */
  onApplying(id: string, hostname: string): void {
    const { nowUs } = this.#harms.loop;
    for (const one of this.#placed) {
      const { drawRun, afterUs } = one.harm;
      if (drawRun === undefined || one.shownIn !== id || nowUs < one.placedUs + afterUs) continue;
      one.sinceUs = drawRun(hostname) ? Math.min(one.sinceUs, nowUs) : Infinity;
    }
  }

  /** A resource has got another state; null is one that no policy has. `catalog` is what the machine applies. */
  onPut(id: string, state: Resource | null, hostname: string, facts: Facts, catalog: Catalog): void {
    const { all, loop } = this.#harms;
    const striking =
      state === null ? [] : all.filter((harm) => this.#isProneTo(harm) && harm.strikes(state, hostname, facts));
    const before = this.#placed.filter(({ resource }) => resource === id);
    const ended = before.filter(({ harm }) => !striking.includes(harm));
    const begun = striking
      .filter((harm) => !before.some((one) => one.harm === harm))
      .map((harm): Suffered => {
        const { kind, afterUs, showsIn } = harm;
        const shownIn = showsIn ?? (kind === "restarts" && state !== null ? serviceOf(state, catalog) : id);
        return {
          harm,
          kind,
          resource: id,
          shownIn,
          placedUs: loop.nowUs,
          sinceUs: harm.drawRun === undefined ? loop.nowUs + afterUs : Infinity,
          endedUs: null,
        };
      });
    for (const one of begun) {
      this.#harms.count(one, 1);
      one.harm.onPlaced?.(hostname);
    }
    if (this.entries.length === 0 && begun.length > 0) this.#harms.reached++;
    this.entries.push(...begun);
    this.#placed = [...this.#placed, ...begun];
    this.#end(ended);
  }

  #end(ended: readonly Suffered[]): void {
    for (const one of ended) {
      one.endedUs = this.#harms.loop.nowUs;
      this.#harms.count(one, -1);
    }
    this.#placed = this.#placed.filter(({ endedUs }) => endedUs === null);
  }
}

/** The service that a resource is, notifies or is needed by; else the first of the catalog, or the resource itself. */
function serviceOf(resource: Resource, catalog: Catalog): string {
  const id = resourceId(resource);
  const services =
    resource.kind === "service" ? [] : catalog.map((one) => one.resource).filter(({ kind }) => kind === "service");
  const own = services.find((one) => resource.notify.includes(resourceId(one)) || one.dependsOn.includes(id));
  return resourceId(own ?? services[0] ?? resource);
}
