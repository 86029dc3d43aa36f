/**
 * Handles an output that was closed by its reader, as `head` does after its lines. Node ignores SIGPIPE and would throw
 * the failed write as an error; a command exits as if by the signal, a server goes on.
 */
import { codedLine } from "../../core/kernel/refusal.ts";

/** 128 + SIGPIPE, as shells report it. Not 0, because the command did not finish. */
const lostReaderCode = 141;

/** Exits at once when stdout or stderr is closed, or takes nothing for another reason, such as a full disk. */
export function exitOnClosedOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EPIPE") process.exit(lostReaderCode);
      reportLostOutput(error);
      process.exit(1);
    });
  }
}

/** Goes on without a closed or full stdout or stderr. A result that could not be written fails the exit code. */
export function ignoreClosedOutput(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
  process.stdout.once("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") return;
    reportLostOutput(error);
    process.once("exit", (code) => (process.exitCode = code === 0 ? 1 : code));
  });
}

function reportLostOutput({ code = "nothing more" }: NodeJS.ErrnoException): void {
  const why = code === "ENOSPC" || code === "EDQUOT" ? "its disk is full" : `the system says ${code}`;
  const next = "send it elsewhere; an order may have been carried out all the same";
  process.stderr.write(codedLine("OUTPUT_FAILED", `The output cannot be written: ${why}. Next: ${next}\n`));
}
