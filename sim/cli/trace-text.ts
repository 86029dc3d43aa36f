/** Writes the trace of a run as JSON lines, each with one event and the event that caused it. */
import type { Verdict } from "../play/play.ts";
import { kindNames } from "../world/kinds.ts";
import { writePieces } from "../host/out-file.ts";

/** Lines written at once. */
const pieceLines = 10_000;

/** In each line, `of` is the event that contains or caused this one. `bolt`, `peer` and `message` are null where there is none. */
export function* traceLines({ records, run }: Pick<Verdict, "records" | "run">): Generator<string> {
  const nameOf = (index: number): string | null =>
    run.world.processes[index]?.name ?? run.world.conditions.sites.get(index) ?? null;
  for (const { timeUs, sequence, parent, kind, bolt, peer, operandA, message = null } of records) {
    const line = {
      at_ms: timeUs / 1_000,
      event: sequence,
      of: parent,
      kind: kindNames.get(kind) ?? String(kind),
      bolt: nameOf(bolt),
      peer: nameOf(peer),
      operand: operandA,
      message,
    };
    yield `${JSON.stringify(line)}\n`;
  }
}

/** Writes the trace to a file. Returns why it failed, or null. */
export function writeTrace(path: string, verdict: Verdict): string | null {
  return writePieces(path, inPieces(traceLines(verdict)));
}

/** The lines in pieces: a whole trace may exceed the longest possible string. */
function* inPieces(lines: Iterable<string>): Generator<string> {
  let piece: string[] = [];
  for (const line of lines) {
    if (piece.push(line) < pieceLines) continue;
    yield piece.join("");
    piece = [];
  }
  yield piece.join("");
}
