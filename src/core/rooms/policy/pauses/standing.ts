/**
 * Works out which freezes and ordered holds are in force, from the PAUSE rows and those of this server's time alone. Any
 * member may begin one. An end lets versions through, so it counts only from the bolt that began it, or from one that
 * `policy.accept` names.
 */
import { append } from "../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { matches, parsePattern, type Pattern } from "../../../pattern/glob.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { isFreeze, isInForce, pauseLimits, type Freeze, type Hold, type PauseRow } from "../../../roster/pause-rows.ts";
import { accepts } from "../../accepted-bolts.ts";
import type { World } from "../../context.ts";
import type { PausesState } from "./state.ts";

/** Bolts that are cut off from each other may exceed the limit together. Each check-in is compared with all of these. */
const freezesMax = 8 * pauseLimits.freezes;

export class StandingPauses {
  static readonly none: StandingPauses = new StandingPauses([], () => true, 0);

  /** The oldest first. */
  readonly freezes: readonly Freeze[];
  readonly holds = new Map<EnvoyId, Hold[]>();
  /** The ids of all that were begun, and that an order has ended. */
  readonly begun = new Map<string, BoltId | null>();
  readonly ended = new Set<string>();
  readonly #patterns: ReadonlyMap<Freeze, Pattern>;
  /** All this is true between these readings of the clock, which may also be set back. */
  #fromMs = -Infinity;
  #untilMs = Infinity;

  constructor(
    rows: readonly { readonly body: PauseRow; readonly author: BoltId | null }[],
    isAccepted: (author: BoltId) => boolean,
    wallMs: number,
  ) {
    const all: (Freeze | Hold)[] = [];
    for (const { body, author } of rows) {
      if (body.begins === null || this.begun.has(body.begins.id)) continue;
      this.begun.set(body.begins.id, author);
      all.push(body.begins);
    }
    for (const { body, author } of rows)
      for (const id of body.ends)
        if (author === null || this.begun.get(id) === author || isAccepted(author)) this.ended.add(id);
    const freezes: Freeze[] = [];
    for (const pause of all.filter(({ id }) => !this.ended.has(id))) {
      const endMs = pause.untilMs ?? Infinity;
      if (!isInForce(pause, wallMs)) {
        this.#fromMs = Math.max(this.#fromMs, endMs);
        continue;
      }
      this.#untilMs = Math.min(this.#untilMs, endMs);
      if (isFreeze(pause)) freezes.push(pause);
      else append(this.holds, pause.envoy, pause);
    }
    this.freezes = freezes.slice(0, freezesMax);
    this.#patterns = new Map(
      this.freezes.flatMap((freeze) => {
        const parsed = parsePattern(freeze.pattern);
        return parsed.ok ? [[freeze, parsed.value] as const] : [];
      }),
    );
  }

  freezesOf(hostname: Hostname): readonly Freeze[] {
    const found: Freeze[] = [];
    for (const [freeze, pattern] of this.#patterns) if (matches(pattern, hostname)) found.push(freeze);
    return found;
  }

  isTrueAt(wallMs: number): boolean {
    return this.#fromMs <= wallMs && wallMs < this.#untilMs;
  }
}

/** Nothing of this is state: it spares a check-in the walk through all rows. */
const known = new WeakMap<PausesState, { readonly from: readonly unknown[]; readonly standing: StandingPauses }>();

export function standingOf(state: PausesState, world: World): StandingPauses {
  const rows = world.roster.index.pauses();
  if (rows.length === 0 && state.local.length === 0) return StandingPauses.none;
  const view = world.roster.view();
  const from = [rows, view, state.local];
  const last = known.get(state);
  if (last?.from.every((one, at) => one === from[at]) === true && last.standing.isTrueAt(world.wallMs))
    return last.standing;
  const counted = rows.flatMap(({ message: { id, origin: author, body } }) =>
    body.kind === "pause" && view.byId.has(author) && view.counts(id) ? [{ body, author }] : [],
  );
  const all = [...state.local.map((body) => ({ body, author: null })), ...counted];
  const standing = new StandingPauses(all, (author) => accepts(world, author), world.wallMs);
  known.set(state, { from, standing });
  return standing;
}
