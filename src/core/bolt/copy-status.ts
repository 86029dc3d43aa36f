/**
 * How a bolt reacts to the status of database replication: it records changes in its journal, and refuses rows from
 * peers while its commits wait for the standby (SB-6).
 */
import type { Refusal } from "../kernel/refusal.ts";
import type { CopyStatus, SendingStatus } from "../protocol/copy.ts";
import type { Note } from "../rooms/context.ts";
import { whyStandbyAwaited } from "../rooms/storage.ts";
import type { JournalWriter } from "./journal-writer.ts";
import type { AnyRequest, Input } from "./machine.ts";
import type { SharedWorld } from "./world.ts";

/** Takes over a new status, and notes in the journal what has changed. */
export function followCopy(status: CopyStatus, world: SharedWorld, journal: JournalWriter): void {
  const before = world.copy;
  const wasAwaited = whyStandbyAwaited(world) !== null;
  world.copy = status;
  const awaited = whyStandbyAwaited(world);
  if (awaited !== null && !wasAwaited) {
    journal.releaseResponses();
    journal.note(stopped(awaited));
  } else if (awaited === null && wasAwaited) journal.note(changed("writes go on"));
  if (status.sending !== null) for (const note of sendingNotes(before?.sending, status.sending)) journal.note(note);
  for (const { primary, problem } of status.kept) {
    const earlier = before?.kept.find((kept) => kept.primary === primary)?.problem;
    if (problem !== null && problem.code !== earlier?.code) journal.note({ ...stopped(problem), about: primary });
  }
}

/** Whether, after this input, the bolt keeps a complete copy of a primary to which it has no open stream. */
export function showsPrimaryAway(input: Input, { copy, links }: SharedWorld): boolean {
  if (copy === null || (input.type !== "copy" && input.type !== "link")) return false;
  return copy.kept.some(({ primary, whole }) => whole !== null && !links.has(primary));
}

function sendingNotes(before: SendingStatus | null | undefined, now: SendingStatus): Note[] {
  const notes: Note[] = [];
  if (now.problem !== null && now.problem.code !== before?.problem?.code) notes.push(stopped(now.problem));
  if (now.state === "seeding" && before?.state !== now.state) notes.push(changed("the standby is being seeded"));
  if (now.state === "following" && (before?.state === "seeding" || before?.state === "stopped"))
    notes.push(changed(`the standby's copy is whole at position ${now.acknowledged ?? 0}`));
  if (now.asynchronousSinceMs !== null && now.asynchronousSinceMs !== before?.asynchronousSinceMs)
    notes.push(changed("sync is none from now on: writes do not wait for the standby"));
  return notes;
}

function changed(detail: string): Note {
  return { what: "copy-changed", detail };
}

function stopped({ code, message, next }: Refusal): Note {
  return { what: "copy-stopped", detail: `${code}: ${message} Next: ${next ?? ""}` };
}

/**
 * Refuses rows from peers while commits wait for the standby. Peers offer rows again and again, and each such call
 * would otherwise stay open until the standby is back.
 */
export function whyNoRows(request: AnyRequest, world: SharedWorld): Refusal | null {
  if (world.copy === null || !("peer" in request)) return null;
  const { type } = request.peer;
  return type === "offer" || type === "present-ancestry" ? whyStandbyAwaited(world) : null;
}
