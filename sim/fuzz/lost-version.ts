/**
 * Generates the story of a version whose row reaches the other bolts, and whose content does not: its publisher is lost
 * before anybody has fetched it. That version stands alone, or is the candidate or the base of a rollout. Mostly the run
 * ends without its content, which every bolt has to report (I17).
 */
import { someBolt } from "./config-events.ts";
import {
  at,
  momentText,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
  type TimedEvent,
} from "./event-group.ts";
import { unpaired } from "./lasting-faults.ts";

type Publish = Extract<EventInput, { do: "publish" | "publish-crates" }>;

/** The bolts and the moments of one loss. */
interface Loss extends GeneratorContext {
  readonly publisher: string;
  readonly publishedMs: number;
  readonly lostMs: number;
}

/** How long a slow disk or link holds a fetch back. The publisher is lost sooner. */
const lateMs = 3_000;

/** `nextVersion` gives a version that differs from all earlier ones; the story says where it is published, and how. */
export function lostVersion(nextVersion: (context: GeneratorContext) => Publish): EventGenerator {
  return (context) => {
    const { actors, random, world, nowMs } = context;
    // The anchor keeps its disk, so that somebody has the member list.
    const server = random.pick(unpaired(context).filter((one) => one !== actors.anchor));
    const others = actors.others(server).map(({ name }) => name);
    const publishedMs = nowMs + random.between(10_000, 20_000);
    const lostMs = publishedMs + random.between(1_000, lateMs - 500);
    const loss = { ...context, publisher: server.name, publishedMs, lostMs };
    const role = random.pick(["alone", "alone", "candidate", "base", "during a rollout"] as const);
    const publish = (atMs: number, on: string, isStaged: boolean): TimedEvent => {
      const bake = momentText(random.pick([3, 30]) * world.checkinMs);
      const staging = isStaged ? { plan: { waves: [{ canaries: 1 }, "rest" as const], bake } } : {};
      return at(atMs, { ...nextVersion({ ...context, nowMs: atMs }), on, ...staging });
    };
    const earlier = [
      at(nowMs - 3_000, { do: "repair", activate: true }),
      publish(nowMs, random.pick(others), false),
      ...(role === "during a rollout" ? [publish(nowMs + 5_000, someBolt(context), true)] : []),
    ];
    const isStaged = role === "candidate" || (role === "during a rollout" && random.percent(50));
    const lost = publish(publishedMs, server.name, isStaged);
    // Any other publish first asks the other bolts, and would still wait for their answers when its bolt is lost.
    const isWrittenAtOnce = "do" in lost.event && lost.event.do === "publish" && !isStaged;
    const events = [
      ...earlier,
      ...(isWrittenAtOnce && random.percent(60) ? [requestsBlocked(loss)] : disksSlowed(loss)),
      lost,
      ...publisherLost(loss),
      ...(role === "base" ? [publish(lostMs + random.between(1_000, 30_000), random.pick(others), true)] : []),
    ];
    const on = random.pick(others);
    const noticedMs = lostMs + random.between(35_000, 60_000);
    if (random.percent(70)) return [...events, at(noticedMs, { do: "rollout-status", on })];
    const orders = role === "alone" ? [] : (["rollout-abort", "rollout-halt"] as const);
    const answers = [
      publish(noticedMs, on, random.percent(30)),
      ...orders.map((order) => at(noticedMs, { do: order, on })),
    ];
    return [...events, random.pick(answers)];
  };
}

/** The publisher is still heard, but requests to it are lost or late. */
function requestsBlocked(loss: Loss): TimedEvent {
  const { random, publisher: to, publishedMs, lostMs } = loss;
  const until = momentText(lostMs + 100);
  const late = momentText(lateMs);
  const fault = random.pick<EventInput>([
    { fault: "one-way", from: bystanders(loss), to, until },
    { fault: "stream-cut", to, until },
    { fault: "delay", to, by: `${late}..${late}`, until },
  ]);
  return at(publishedMs - 1, fault);
}

/** A bolt stores a row before it fetches the content. */
function disksSlowed(loss: Loss): TimedEvent[] {
  const slow = { fault: "disk-slow", by: momentText(lateMs), until: momentText(loss.lostMs + 100) } as const;
  return bystanders(loss).map((bolt) => at(loss.publishedMs - 1, { ...slow, bolt }));
}

/** All other servers, since one may have joined that the actors do not count as a member. */
function bystanders({ actors, publisher }: Loss): string[] {
  return actors.servers.flatMap(({ name }) => (name === publisher ? [] : name));
}

/** The publisher loses its disk, is restored from a backup, dies for good, or comes back with the content after all. */
function publisherLost({ random, publisher: bolt, publishedMs, lostMs }: Loss): TimedEvent[] {
  const image = `before-${publishedMs}`;
  const until = momentText(lostMs + random.between(1_000, 30_000));
  return random.pick([
    [at(lostMs, { fault: "lose-disk", bolt, until })],
    [
      at(publishedMs - 2_000, { fault: "keep-image", bolt, as: image }),
      at(lostMs, { fault: "old-image", bolt, image, notice: random.percent(75) }),
    ],
    [at(lostMs, { fault: "power-cut", bolt })],
    [at(lostMs, { fault: "power-cut", bolt, until })],
  ]);
}
