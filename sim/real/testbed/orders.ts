/** Gives an operator's order through vigocli on the machine of a server, and notes the answer in a scenario's words. */
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import { wordOf } from "../../world/order-words.ts";
import { jsonIn } from "./programs.ts";
import type { RealRun } from "./real-run.ts";
import type { RealServer } from "./server.ts";
import { answerText } from "../../world/confirmations.ts";
import { exitCodes } from "../../../src/core/kernel/errors/exit-codes.ts";
import type { UnconfirmedField } from "../../../src/programs/cli/unconfirmed.ts";

export interface RealOrder {
  /** The words by which scenarios call the order and its success. */
  readonly name: string;
  readonly success: string;
  /** The id of the step that gets the answer. */
  readonly step?: string | undefined;
}

export interface Answer {
  /** The word for success, the code of a refusal, or `no process`. */
  readonly word: string;
  /** What vigocli printed; null after a refusal. */
  readonly out: string | null;
  /** The bolts that have not confirmed the order. */
  readonly unconfirmed?: readonly string[];
}

export function orderOf(request: AdminRequest["type"], success: AdminAnswer["type"], step?: string): RealOrder {
  return { name: wordOf(request), success: wordOf(success), step };
}

/** The code with which vigocli ends when the order was carried out but some bolts did not answer. */
const partial = "ANSWERS_MISSING";

export function giveOrder(
  run: RealRun,
  server: RealServer,
  order: RealOrder,
  args: readonly string[],
): Promise<Answer> {
  return noteOrder(run, server, order, async () => {
    const { status, out, err } = await server.vigocli(args);
    if (status === 0) return { word: order.success, out };
    const code = jsonIn<{ error: { code: string } }>(err)?.error.code ?? `vigocli ended with ${status}`;
    const unconfirmed = jsonIn<UnconfirmedField>(out)?.unconfirmed?.map(({ name }) => name);
    if (status === exitCodes.partial && unconfirmed !== undefined) return { word: order.success, out, unconfirmed };
    if (code === "VERSION_HAS_RIVAL") return { word: order.success, out, unconfirmed: ["the bolt of its rival"] };
    if (code !== partial) return { word: code, out: null };
    return { word: order.name === "envoys" ? "partial" : order.success, out };
  });
}

/**
 * Gives an order through `carryOut`, once its server has started and is not paused, and records the answer. The order
 * counts as pending meanwhile.
 */
export async function noteOrder(
  run: RealRun,
  server: RealServer,
  { name, step }: RealOrder,
  carryOut: () => Promise<Answer>,
): Promise<Answer> {
  const pending = { name, server };
  run.pending.add(pending);
  await server.started();
  const { process } = server;
  while (server.isPaused) await run.schedule.pause(100);
  const answer: Answer = server.isUp ? await carryOut() : { word: "no process", out: null };
  run.pending.delete(pending);
  // As in the simulator, an order whose server dies has no answer.
  if (answer.out === null && server.process !== process) return { word: "", out: null };
  const { word, out, unconfirmed = [] } = answer;
  run.log(out === null ? "refusal" : "answer", server.name, answerText(name, word, unconfirmed));
  if (step !== undefined) {
    run.answers.set(step, word);
    run.unconfirmed[unconfirmed.length > 0 ? "add" : "delete"](step);
  }
  const atUs = run.schedule.nowUs;
  if (out === null) run.refusedOrders.push({ atUs, bolt: server.name, order: name, code: word, step: step ?? null });
  return answer;
}
