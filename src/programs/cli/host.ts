/**
 * `CliHost` is everything that vigocli needs from outside: streams, environment, clock and connections to bolts.
 * `processHost` implements it for a real process.
 */
import { homedir, hostname } from "node:os";
import { setTimeout } from "node:timers/promises";
import { localOffsetMs } from "../../adapters/os/local-zone.ts";
import { dial, openTcp, type AddressFilter } from "../../adapters/os/dialer.ts";
import { workingFolder } from "../../adapters/os/working-folder.ts";
import type { AnswerJson, VerbInput, VerbName } from "../admin-api/verbs.ts";
import { AdminClient, type SessionOptions, type Progress, type Target } from "../admin-api/client.ts";

const connectMs = 2_000;
const interrupted = new AbortController();

/** The host for a normal run, made of this process. */
export const processHost: CliHost = {
  out: (text) => void process.stdout.write(text),
  err: (text) => void process.stderr.write(text),
  outIsTerminal: process.stdout.isTTY === true,
  outSize: () => ({ columns: process.stdout.columns, rows: process.stdout.rows }),
  // Node makes a stream at its first use, which takes time.
  get canConfirm() {
    return process.stdin.isTTY === true && process.stderr.isTTY === true;
  },
  environment: process.env,
  workingFolder: workingFolder(),
  homeFolder: homedir(),
  hostname: hostname(),
  nowMs: () => Date.now(),
  localOffsetMs,
  connect: (target, timeoutMs, options) => {
    const client = new AdminClient({ ...target, timeoutMs, ...options });
    return (...asked) => client.ask(...asked);
  },
  dial: (addresses, filter) =>
    dial(addresses, {
      filter,
      connectMs,
      open: openTcp,
      greet: (socket, { address }) => {
        socket.destroy();
        return { open: address };
      },
    }).catch(({ message }: Error) => ({ failure: message })),
  confirm: async (message) => {
    // Imported on demand: most commands never ask.
    const { confirm, isCancel } = await import("@clack/prompts");
    const answer = await confirm({ message, initialValue: false, output: process.stderr });
    return !isCancel(answer) && answer;
  },
  input: { [Symbol.asyncIterator]: () => process.stdin[Symbol.asyncIterator]() },
  pause,
};

/** The first pause installs a handler for Ctrl-C, so that an interrupted --watch ends cleanly. */
function pause(ms: number): Promise<boolean> {
  const { signal } = interrupted;
  if (process.listenerCount("SIGINT") === 0) process.once("SIGINT", () => interrupted.abort());
  return setTimeout(ms, true, { signal }).catch(() => false);
}

/** The interface. main.ts passes `processHost`, and tests pass their own. */

/** Sends one request to a bolt. Rejects with `ClientRefused` when there is no answer. */
export type Ask = <Name extends VerbName>(
  verb: Name,
  input: VerbInput<Name>,
  progress?: Progress,
) => Promise<AnswerJson>;

export interface CliHost {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Whether stdout is a terminal. */
  readonly outIsTerminal: boolean;
  /** The current size of that terminal. */
  readonly outSize: () => { readonly columns: number | undefined; readonly rows: number | undefined };
  /** Whether a user can confirm: stdin and stderr are terminals. */
  readonly canConfirm: boolean;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly workingFolder: string;
  readonly homeFolder: string;
  /** As the operating system gives it. */
  readonly hostname: string;
  readonly nowMs: () => number;
  /** By how much local clocks are ahead of UTC at that moment. */
  readonly localOffsetMs: (ms: number) => number;
  readonly connect: (target: Target, timeoutMs: number, options?: SessionOptions) => Ask;
  /** Which of a server's addresses, each HOST:PORT, takes a connection, or why none does. */
  readonly dial: (
    addresses: readonly string[],
    filter: AddressFilter,
  ) => Promise<{ readonly open: string } | { readonly failure: string }>;
  readonly confirm: (question: string) => Promise<boolean>;
  /** Stdin; read with `boundedInput` alone. */
  readonly input: AsyncIterable<Uint8Array>;
  /** Waits. Resolves to true afterwards, or to false as soon as the user interrupts. */
  readonly pause: (ms: number) => Promise<boolean>;
}
