/**
 * Simulates the HTTPS call by which a new server asks a bolt to admit it. The caller connects, compares the pin of the
 * certificate, and only then sends its request. A failure says with `perhapsDone` whether the request had been sent,
 * because the bolt may then have acted on it.
 */
import type { SimProcess } from "./process.ts";
import { randomStreams } from "./sim-random.ts";
import { connectTimeoutUs, type NetworkContext } from "./connection.ts";
import { events, nobody } from "./kinds.ts";
import type { JoinCall } from "./context.ts";
import { ClientConnection, type LineCall } from "./line-calls.ts";
import { boltsMax } from "./link-conditions.ts";

/** Performs one call; `done` is called once. */
export function answerJoin(
  network: NetworkContext,
  from: SimProcess,
  target: SimProcess | undefined,
  call: JoinCall,
): void {
  const { loop } = network;
  let isOver = false;
  /** Null on an infinitely wide link. */
  let onLine: LineCall | null = null;
  const finish = (outcome: Parameters<JoinCall["done"]>[0]): void => {
    if (isOver) return;
    isOver = true;
    onLine?.end();
    call.done(outcome);
  };
  const after = (delayUs: number, action: () => void): void =>
    loop.schedule(loop.nowUs + Math.round(delayUs), events.stream, from.index, target?.index ?? nobody, action);
  const unreachable = (): void => finish({ ok: false, why: "unreachable", perhapsDone: false });
  if (target === undefined) return after(1_000, unreachable);
  const delayUs = (a: SimProcess, b: SimProcess): number => oneWayUs(network, a.index, b.index);
  const isCut = (): boolean => network.conditions.blocksConnection(from.index, target.index);
  if (isCut() || target.isPaused()) return after(Math.min(connectTimeoutUs, call.timeout), unreachable);
  if (!target.isUp()) return after(delayUs(from, target) * 2, unreachable);
  const epoch = target.epoch();
  let isSent = false;
  // The machine of a crashed process resets its connections.
  target.onExit(() => {
    if (epoch !== target.epoch())
      after(delayUs(target, from), () => finish({ ok: false, why: "unreachable", perhapsDone: isSent }));
  });
  const late = (): void => finish({ ok: false, why: "late", perhapsDone: isSent });
  if (network.lines.isNarrow(from.index, target.index)) {
    const connection = new ClientConnection(network, events.stream, from.index, target.index);
    onLine = connection.call(call.timeout, late);
  } else after(call.timeout, late);
  const carry = (
    way: "ask" | "answer",
    frame: Pick<JoinCall["frame"], "bytes">,
    wayUs: number,
    arrive: () => void,
  ): void => (onLine === null ? after(wayUs, arrive) : onLine[way](frame.bytes().length, wayUs, arrive));
  // The TCP and TLS handshakes take two round trips.
  after((delayUs(from, target) + delayUs(target, from)) * 2, () => {
    if (isOver || isCut() || !target.isUp()) return;
    if (call.pin !== null && call.pin !== target.config.tlsPin) {
      return finish({ ok: false, why: "wrong-identity", perhapsDone: false });
    }
    isSent = true;
    carry("ask", call.frame, delayUs(from, target), () => {
      if (isCut()) return;
      const arrival = network.inBytes ? { bytes: call.frame.bytes() } : call.frame;
      target.run((driver) => {
        driver.onRequest({ type: "anonymous", source: `10.0.0.${from.index}` }, arrival, call.timeout, (reply) => {
          const returned = network.inBytes ? { bytes: reply.bytes() } : reply;
          carry("answer", reply, delayUs(target, from), () => {
            if (!isCut()) finish({ ok: true, reply: returned });
          });
        });
      });
    });
  });
}

function oneWayUs({ conditions, random }: NetworkContext, from: number, to: number): number {
  conditions.strike(from, to, "delay");
  const link = conditions.link(from, to);
  return link.minUs + random.below(randomStreams.delay, from * boltsMax + to, link.spanUs + 1);
}
