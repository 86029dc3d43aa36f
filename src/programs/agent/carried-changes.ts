/** A run that gives way without a failure is not reported, so its changes go with the report of the next (FI-14). */
import type { ApplyReport } from "./apply-report.ts";
import { RunNotes } from "./run-notes.ts";

interface Change {
  readonly id: string;
  readonly detail: string;
}

/** Adds the changes of unreported runs to this report. If it `isUnreported` too, all of them are kept for the next. */
export function carryChanges(report: ApplyReport, stateFolder: string, isUnreported: boolean): void {
  const notes = new RunNotes<Change>(
    stateFolder,
    "unreported",
    ({ id, detail }) => typeof id === "string" && typeof detail === "string",
  );
  for (const { id, detail } of notes.entries) report.addEarlierChange(id, detail);
  notes.save(isUnreported ? report.changes() : []);
}
