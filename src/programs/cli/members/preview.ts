/** Asks the server what a change of servers would cost, before the change, and prints that once. */
import type { ChangeWarning } from "../../../adapters/wording/preview-text.ts";
import { endsMembership, type ServerChange } from "../../../core/protocol/server-changes.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { refusalIn, type Session } from "../session.ts";

/** The field that the JSON of such a command has. */
export interface Warned {
  readonly warnings: readonly ChangeWarning[];
}

export class Preview implements Warned {
  readonly warnings: readonly ChangeWarning[];
  readonly #session: Session;
  #isShown = false;

  private constructor(session: Session, warnings: readonly ChangeWarning[]) {
    this.#session = session;
    this.warnings = warnings;
  }

  /** A server that gives no preview fails no command. */
  static async of(session: Session, input: VerbInput<"preview"> & { readonly change: ServerChange }): Promise<Preview> {
    const answer = await session.ask("preview", input).catch(refusalIn);
    if ("warnings" in answer) return new Preview(session, answer.warnings);
    const says = `the server did not say what ends with the bolt (${answer.code})`;
    const next = "look at vigocli envoys token list, vigocli spanner route pins and vigocli auth token list";
    // Before a change that cannot be undone, silence would pass for a promise that nothing is lost.
    const isOwed = endsMembership(input.change) && answer.code !== "BOLT_UNKNOWN" && answer.code !== "BOLT_AMBIGUOUS";
    return new Preview(session, isOwed ? [{ about: "unknown", says, next, names: [] }] : []);
  }

  /** Prints the warnings now if the command is about to ask a person. Otherwise a refusal is all that it prints. */
  showBeforeQuestion(): void {
    const { host, options } = this.#session;
    if (host.canConfirm && options.yes !== true && options.dryRun !== true) this.show();
  }

  /** Prints the warnings, or those of one subject, unless that has been done. */
  show(about?: ChangeWarning["about"]): void {
    if (this.#isShown) return;
    this.#isShown = true;
    showWarnings(
      this.#session,
      this.warnings.filter((one) => about === undefined || one.about === about),
    );
  }
}

export function showWarnings(session: Session, warnings: readonly ChangeWarning[]): void {
  for (const { says, next } of warnings) {
    session.note(`Warning: ${says}.`);
    session.note(`  Next: ${next}`);
  }
}
