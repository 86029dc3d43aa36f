/** An entry of a journal, as the audit log and the pages of a bolt and of an envoy show it. */
import type { JSX } from "preact";
import { matchText, readableInput, withNames } from "../../adapters/wording/entry-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { State } from "./parts.tsx";
import { printable } from "./printable.ts";

export type Entry = VerbAnswer<"audit-log">["entries"][number];

export function resultOf({ result }: Entry): JSX.Element | null {
  if (result === null) return null;
  return <State shape={result === "done" ? "good" : result === "partial" ? "warn" : "fail"}>{result}</State>;
}

/** The verb, its input, and what came of it. */
export function What({ of }: { of: Entry }): JSX.Element {
  const input = readableInput(of.input).map(([name, text]) => `${printable(name)}: ${withNames(text, of.names)}`);
  const remarks = [of.superseded ? "superseded" : "", withNames(of.detail, of.names), matchText(of.matchedBy)].filter(
    (text) => text !== "",
  );
  return (
    <>
      <b>{of.verb}</b> {of.aboutName} {input.join(", ")} <span class="muted">{remarks.join("; ")}</span>
    </>
  );
}
