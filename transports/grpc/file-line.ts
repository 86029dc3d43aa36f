/**
 * An agent's connection to one bolt for parts of files alone. All calls share it, also while it is being made. It ends
 * when it has been idle for a moment, and after a call without an answer, so that the next one gets a new connection.
 */
import { AgentConnection, type AgentCallOutcome } from "./agent-connection.ts";

const idleMs = 2_000;

export class FileLine {
  readonly #connected: ReturnType<typeof AgentConnection.connect>;
  readonly #onEnd: () => void;
  #calls = 0;
  #idle: NodeJS.Timeout | undefined;
  #isEnded = false;

  /** `connect` is given what to call when its connection is lost. `onEnd` is called once. */
  constructor(connect: (onDown: () => void) => ReturnType<typeof AgentConnection.connect>, onEnd: () => void) {
    this.#onEnd = onEnd;
    this.#connected = connect(() => this.close());
  }

  /** `isUnconnected`: no connection came about, so nothing was sent. */
  async ask(bytes: Uint8Array, timeoutMs: number): Promise<AgentCallOutcome & { readonly isUnconnected?: true }> {
    clearTimeout(this.#idle);
    this.#calls++;
    const line = await this.#connected;
    const outcome =
      line instanceof AgentConnection
        ? await line.unary("GetFilePart", bytes, timeoutMs)
        : ({ ...line, isUnconnected: true } as const);
    if (!outcome.ok && outcome.why !== "busy") this.close();
    if (--this.#calls === 0 && !this.#isEnded) this.#idle = setTimeout(() => this.close(), idleMs).unref();
    return outcome;
  }

  close(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    clearTimeout(this.#idle);
    this.#onEnd();
    void this.#connected.then((line) => line instanceof AgentConnection && line.close());
  }
}
