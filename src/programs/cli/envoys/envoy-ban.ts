/** Bans ephemeral machines, for `envoys remove` and `envoys token revoke --machines`. */
import { isEphemeralPattern } from "../../../core/pattern/ephemeral.ts";
import { showOutcome, type Mutation } from "../actions.ts";
import type { Answer, Session } from "../session.ts";

export type BanJson = Mutation<"envoy-ban", "name" | "missing">;

export function bannedText(name: string): string {
  return isEphemeralPattern(name) ? `every machine of ${name}` : name;
}

export async function banAndShow(session: Session, text: string, dryRun: boolean): Promise<void> {
  const answer = await session.ask("envoy-ban", { name: text, dryRun });
  const { name, missing } = answer;
  showOutcome(session, {
    would: `shut out ${bannedText(name)} for good`,
    done: `From now on, ${bannedText(name)} is refused.`,
    facts: [],
    json: { name, missing },
    name,
  });
  noteUnenforced(session, answer);
}

/** For bolts that are declared dead, which an order does not wait for. */
export function noteUnenforced(session: Session, { missing, unconfirmed }: Answer<"envoy-ban">): void {
  if (missing.length === 0 || unconfirmed !== undefined) return;
  session.note(
    `Warning: the ban is not yet in force on ${missing.join(", ")}, which did not answer or needs an upgrade.`,
  );
}
