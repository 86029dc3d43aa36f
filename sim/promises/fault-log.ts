/**
 * The faults that excuse an oracle from an assertion. Such a fault excuses only the servers or machines that it has
 * struck, and only for what it can have touched in time. Each excuse counts as a skipped assertion.
 */
import { matchesText } from "../../src/core/pattern/glob.ts";
import { traitsOf, type Fault } from "../scenario/fault-forms.ts";
import { always, overlaps, type Span } from "../world/calm.ts";
import type { SimWorld } from "../world/world.ts";

/** A server or a machine. A clone has the key of its original, and so shares its excuses. */
interface Victim {
  readonly id: string;
}

interface Strike extends Span {
  readonly kind: Fault["fault"];
  readonly victims: ReadonlySet<string>;
}

/** The kinds of faults, by what they make doubtful. */
const doubts = {
  clock: /^clock-/u,
  disk: /^(?:disk|copy)-/u,
  copy: /^copy-/u,
  "set clock": /^clock-(?:jump|freeze)$/u,
  slowness: /^(?:disk-)?slow$/u,
  /** These leave traces that last until an operator deals with them. */
  damage: /^(?:disk|copy)-(?:rot|lose-tail)$/u,
  rot: /^disk-rot$/u,
  "lost writes": /^disk-lose-tail$/u,
  "old copy": /^copy-old-image$/u,
  flood: /^flood$/u,
  "agent damage": /^agent-damage$/u,
  /** A second server has the key. */
  twin: /^(?:clone|thief)$/u,
  /** The agent may use a number or a placement again. */
  "agent image": /^agent-(?:old-image|clone)$/u,
} as const;

export class FaultLog {
  readonly #world: SimWorld;
  readonly #count: (doubt: string, isJudged: boolean) => void;
  readonly #all: Strike[] = [];

  constructor(world: SimWorld, count: (doubt: string, isJudged: boolean) => void) {
    this.#world = world;
    this.#count = count;
  }

  /** Called just before a fault begins, since its machines may be renamed later. */
  onFault(fault: Fault): void {
    const { processes, envoys, loop } = this.#world;
    const { fault: kind } = fault;
    if (!Object.values(doubts).some((kinds) => kinds.test(kind))) return;
    const victims: readonly Victim[] =
      "envoys" in fault
        ? envoys.filter(({ hostname }) => matchesText(fault.envoys, hostname))
        : processes.filter(({ name }) => "bolt" in fault && name === fault.bolt);
    // A bolt's time does not follow its clock back, so the two stay apart.
    const lasts = traitsOf(kind).lasts !== undefined || (fault.fault === "clock-jump" && fault.by < 0);
    const toUs = ("until" in fault ? fault.until : undefined) ?? (lasts ? Infinity : loop.nowUs);
    this.#all.push({ kind, victims: new Set(victims.map(({ id }) => id)), fromUs: loop.nowUs, toUs });
  }

  /** Whether such a fault was in effect on one of them at some moment of the span. */
  excuses(doubt: keyof typeof doubts, whom: readonly Victim[], span = always): boolean {
    const isStruck = this.#all.some(
      (one) => doubts[doubt].test(one.kind) && overlaps(one, span) && whom.some(({ id }) => one.victims.has(id)),
    );
    this.#count(doubt, !isStruck);
    return isStruck;
  }
}
