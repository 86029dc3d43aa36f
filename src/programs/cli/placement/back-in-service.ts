/**
 * Ends the states that keep a bolt from taking machines: `fenced`, if it was declared dead, and `draining`. Each needs an
 * order of its own, which only that bolt can carry out. It may have started a moment ago, and then has neither its links
 * nor the news of its death. So the orders are repeated for some seconds.
 */
import type { MovesJson } from "../../admin-api/verbs/placement.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { awaitBriefly, askWithRetries } from "../brief-waits.ts";

type Views = Answer<"views">["views"];
export type OutMark = "fenced" | "draining";

/** Whether any of these views shows the mark on the bolt. A bolt that did not answer shows none. */
export function isMarkedIn(views: Views, bolt: string, mark: OutMark): boolean {
  return views.flatMap(({ sight }) => sight?.bolts ?? []).some(({ id, marks }) => id === bolt && marks.includes(mark));
}

function isOutIn(views: Views, bolt: string): boolean {
  return isMarkedIn(views, bolt, "fenced") || isMarkedIn(views, bolt, "draining");
}

/** How a bolt stands, by its own word and that of the others. */
export interface Standing {
  readonly bolt: string;
  readonly report: MovesJson;
  readonly views: Views;
  /** False if it has peers that would know of its death, and none of them has answered. */
  readonly isCertain: boolean;
}

/** Waits briefly until the bolt answers, and agrees with the others on whether it was declared dead. */
export async function askStanding(session: Session, text: string): Promise<Standing> {
  const { report } = await askWithRetries(session, () => session.ask("drain-status", { bolt: text }));
  const { bolt } = report;
  let standing: Standing = { bolt, report, views: [], isCertain: false };
  await awaitBriefly(session, async () => {
    const { views } = await session.ask("views", {});
    const peers = views.filter((one) => one.bolt !== bolt && !isOutIn(views, one.bolt));
    standing = { bolt, report, views, isCertain: peers.length === 0 || peers.some(({ sight }) => sight !== null) };
    const own = views.filter((one) => one.bolt === bolt);
    return standing.isCertain && isMarkedIn(own, bolt, "fenced") === isMarkedIn(views, bolt, "fenced");
  });
  return standing;
}

export function endFence(session: Session, bolt: string, dryRun: boolean): Promise<Answer<"return">> {
  return askWithRetries(session, () => session.ask("return", { bolt, dryRun }));
}

export async function endDrain(
  session: Session,
  verb: "activate" | "drain-cancel",
  bolt: string,
  dryRun: boolean,
): Promise<MovesJson> {
  return (await askWithRetries(session, () => session.ask(verb, { bolt, dryRun }))).report;
}

/** Ends whichever of the two states the bolt has, and returns how it stands once the others know. */
export async function putInService(session: Session, before: Standing, dryRun: boolean): Promise<Standing> {
  const { bolt } = before;
  const isFenced = isMarkedIn(before.views, bolt, "fenced");
  if (isFenced) await endFence(session, bolt, dryRun);
  const isDraining = before.report.state !== "active";
  const report = isDraining ? await endDrain(session, "activate", bolt, dryRun) : before.report;
  if (dryRun) return { ...before, report };
  let views = await awaitUnmarked(session, bolt, isFenced ? ["fenced", "draining"] : ["draining"]);
  // A bolt catches up before its drain ends, and may only then have heard of its death.
  if (!isFenced && isMarkedIn(views, bolt, "fenced")) {
    await endFence(session, bolt, dryRun);
    views = await awaitUnmarked(session, bolt, ["fenced"]);
  }
  return { ...before, report, views };
}

/**
 * An order is answered before the other bolts know of it. Until they do, a rebalance would move nothing back. So this
 * waits briefly until no bolt that answers shows one of the marks, and returns the last views.
 */
export async function awaitUnmarked(session: Session, bolt: string, marks: readonly OutMark[]): Promise<Views> {
  let views: Views = [];
  await awaitBriefly(session, async () => {
    // The order has succeeded, whatever becomes of this question.
    const answer = await session.ask("views", {}).catch(refusalIn);
    views = "code" in answer ? [] : answer.views;
    return !marks.some((mark) => isMarkedIn(views, bolt, mark));
  });
  return views;
}

/** The names of the bolts in whose view this one takes no machines. */
export function unawareOfReturn(views: Views, bolt: string): string[] {
  return views.filter((one) => isOutIn([one], bolt)).map(({ name }) => name);
}
