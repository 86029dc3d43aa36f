/**
 * Records for `vigo status` whether an agent is served by its bolt, and if not, since when and why. The record is saved
 * only when it changes, so an idle agent writes nothing. The reason is what the owner said, or why it gave no answer:
 * other bolts know only that the machine is not theirs, unless it was removed or must be admitted.
 */
import { codedLine } from "../../core/kernel/refusal.ts";
import { envoyTakenOut, envoyUnconfirmed, isServed, type AgentReply } from "../../core/fleet-model/agent.ts";
import { wallMs } from "../../adapters/os/clock.ts";
import type { Connections } from "./running-agent.ts";
import type { BoltRequest } from "./agent-process.ts";
import type { Contact, StateDir } from "./state-dir.ts";
import { newKeyCommand } from "../../adapters/wording/duplicate-text.ts";

/** The same connections, with callbacks for requests without an answer, and for those with one. */
export function observeConnections(
  connections: Connections,
  onNoAnswer: (request: BoltRequest, why: string) => void,
  onAnswered?: (request: BoltRequest) => void,
): Connections {
  return {
    send: async (request) => {
      const response = await connections.send(request);
      if (response.ok) onAnswered?.(request);
      else onNoAnswer(request, response.detail);
      return response;
    },
    watch: (everyMs) => connections.watch?.(everyMs),
    disconnect: () => connections.disconnect?.(),
    close: () => connections.close(),
  };
}

const waitsMax = 3;

export class ContactRecorder {
  readonly #state: StateDir;
  #contact: Contact | null;
  /** Counts `wait` replies in a row. One or two mean nothing; after more the agent counts as not served. */
  #waits = 0;
  #wasServed = false;
  /** Whether the next reply is that of another bolt than the owner. */
  #isFromOther = false;
  /** While the machine waits to be admitted, trouble with its removed owner is not the reason. */
  #isUnconfirmed = false;

  constructor(state: StateDir) {
    this.#state = state;
    this.#contact = state.loadContact();
  }

  /** Requests to other bolts say nothing about the owner. */
  onNoAnswer({ isToOwner }: BoltRequest, why: string): void {
    if (isToOwner && !this.#isUnconfirmed) this.#save(why);
  }

  /** For a machine that is enrolling or has left. */
  onUnserved(why: string): void {
    this.#save(why);
  }

  /** Comes before `onReply`. Files, dry runs and upgrades have their own methods, and their replies do not come here. */
  onAnswered({ method, isToOwner }: BoltRequest): void {
    if (isToOwner || method === "CheckIn") this.#isFromOther = !isToOwner;
  }

  onReply(reply: AgentReply): void {
    if ("refusal" in reply && reply.refusal.code === envoyUnconfirmed) {
      this.#isUnconfirmed = true;
      const next = "on a server, run `vigocli envoys admit KEY` with this machine's key";
      return this.#save(codedLine(envoyUnconfirmed, `${reply.refusal.message} Next: ${next}`));
    }
    // Any bolt may know that the machine was removed, or may adopt it.
    const isNews = reply.type === "placed" || ("refusal" in reply && reply.refusal.code === envoyTakenOut);
    if (this.#isFromOther && !isNews) return;
    if (this.#isUnconfirmed && "refusal" in reply && !isNews) return;
    this.#isUnconfirmed = false;
    this.#waits = reply.type === "wait" ? this.#waits + 1 : 0;
    if (isServed(reply)) this.#onServed();
    else if (reply.type === "placed") this.#onPlaced(reply.assignment.message.hostname);
    else if (reply.type === "refused" || (reply.type === "wait" && this.#waits >= waitsMax)) {
      this.#save(`${reply.refusal.code}: ${reply.refusal.message}`);
    }
  }

  /** The owner serves the machine under its saved hostname, so no rename is pending. */
  #onServed(): void {
    if (!this.#wasServed) this.#state.unsaved.save("that no rename is open", () => this.#state.forgetAskedNames());
    this.#wasServed = true;
    this.#save(null);
  }

  /**
   * The bolt may know this key by another name: a copy of the machine was renamed, or its disk was restored after a
   * rename.
   */
  #onPlaced(given: string): void {
    if (given === this.#state.loadPlace()?.receipt.message.hostname) return;
    const next = `run \`vigo rename ${given}\`. If that is another machine, run ${newKeyCommand}`;
    this.#save(codedLine("HOSTNAME_ON_RECORD", `Its key is on record as ${given}. Next: ${next}`));
  }

  #save(trouble: string | null): void {
    if (this.#contact !== null && this.#contact.trouble === trouble) return;
    const last = this.#contact;
    const isStillUnserved = trouble !== null && last !== null && last.trouble !== null;
    const contact = (this.#contact = { sinceMs: isStillUnserved ? last.sinceMs : wallMs(), trouble });
    this.#state.unsaved.save("whether a bolt serves it", () => this.#state.saveContact(contact));
  }
}
