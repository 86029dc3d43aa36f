/** Writes an explored history as the steps of a file, which `vigosim fuzz --history` replays. */
import { stepSchema, type RowStep, type Step } from "../convergence/steps.ts";
import type { NumberedRow } from "./holding.ts";
import { opening, openingSteps, type ExploredBolt } from "./orders.ts";

/** A bolt, and the rows that it holds after the opening: a bit for each order of the history. */
export interface Seat {
  readonly bolt: ExploredBolt;
  readonly set: number;
}

/** An order, with what its bolt held before it. */
export interface Move extends Seat, NumberedRow {
  readonly step: RowStep;
  readonly tie: number;
}

/** `meeting` has the bolt that asks and the one that answers, or is empty. */
export function stepsOf(moves: readonly Move[], meeting: readonly Seat[]): Step[] {
  const nameOf = ({ step }: Move, at: number): string => `${step.do}-${at + 1}`;
  const names = new Map<string, string>(moves.map((move, at) => [move.row.message.id, nameOf(move, at)]));
  const withNames = (step: RowStep): object =>
    JSON.parse(
      JSON.stringify(step).replaceAll(/[0-9a-f]{64}/gu, (id) => names.get(id) ?? opening.withNames(id)),
    ) as object;
  const held = { a: 0, b: 0, c: 0 };
  const deliveries = ({ bolt, set }: Seat): Step[] => {
    const news = set & ~held[bolt];
    held[bolt] = set;
    return moves.flatMap((move, at): Step[] =>
      (news >> at) & 1 ? [{ by: move.bolt, do: "tell", bolt, rows: [nameOf(move, at)] }] : [],
    );
  };
  const steps = [...openingSteps];
  for (const [at, move] of moves.entries()) {
    const { step, tie } = move;
    steps.push(...deliveries(move), stepSchema.parse({ ...withNames(step), tie, as: nameOf(move, at) }));
    held[move.bolt] |= 1 << at;
  }
  const [asker, responder] = meeting;
  if (asker === undefined || responder === undefined) return steps;
  return [...steps, ...meeting.flatMap(deliveries), { by: asker.bolt, do: "meet", bolt: responder.bolt }];
}
