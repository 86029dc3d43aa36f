/**
 * The secrets of this machine's catalogs, the latest first. Runs hide them after they have left the policy, since a
 * program may still use and print them (SC-11). The file lies beside the catalog, with the same mode.
 */
import { unescapeBraces } from "../../core/policy/fill.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { secretsOf } from "../../core/policy/secrets.ts";
import { RunNotes } from "./run-notes.ts";

export const formerSecretsName = "former-secrets";

/** The characters of all that have left. A run that reports any text first cuts each secret into pieces. */
const formerLengthMax = 262_144;
/** A shorter value keeps nobody out, and hiding it for good would garble every report. */
const shortest = 4;

function notesIn(stateFolder: string): RunNotes<{ readonly value: string }> {
  return new RunNotes(stateFolder, formerSecretsName, ({ value }) => typeof value === "string");
}

export function formerSecretsIn(stateFolder: string): readonly string[] {
  return notesIn(stateFolder).entries.map(({ value }) => value);
}

/** Adds the secrets of a catalog as a bolt sends it, and forgets those that left longest ago if there are too many. */
export function rememberSecrets(stateFolder: string, catalog: readonly Resource[]): void {
  const notes = notesIn(stateFolder);
  const present = new Set(catalog.flatMap(secretsOf).map(unescapeBraces));
  let room = formerLengthMax;
  const former = notes.entries.filter(({ value }) => !present.has(value) && (room -= value.length) >= 0);
  notes.save([...[...present].flatMap((value) => (value.length < shortest ? [] : { value })), ...former]);
}
