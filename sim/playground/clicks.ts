/**
 * Turns a click in the playground into steps of its scenario, which is then played anew. A run follows from its text
 * alone, so what was done by hand is a file for `vigosim run`. A click that ends a fault sets the fault's `until`.
 */
import { append } from "../../src/core/kernel/collections.ts";
import { textAt, type History, type LinkFault } from "../report/history.ts";
import { faultsBetween, fieldAt, linkFaultsAt, rosterGroups, strikes } from "../report/snapshot.ts";
import { valueAt, withItem, withKey } from "./yaml-edits.ts";

export type Click =
  /** Heals the link if it has a fault, and cuts it otherwise. */
  | { readonly type: "link"; readonly bolt: string; readonly peer: string }
  | { readonly type: "isolate" | "crash" | "start" | "race"; readonly bolt: string }
  | { readonly type: "publish"; readonly bolt: string; readonly isBad: boolean; readonly isStaged: boolean }
  | { readonly type: "heal" };

/** Steps get round moments. */
const gridUs = 100_000;
/** Short enough to be watched. */
const plan = { waves: [{ canaries: 1 }, { share: "50%" }, "rest"], bake: "5s" };
/** The faults that cut the same links all the time, so that a part of them can go on. */
const steadyCuts: readonly unknown[] = ["partition", "isolate", "bridge", "ring", "one-way"];

/** A scenario, its run, and the moment of the new steps. */
interface Edit {
  readonly text: string;
  readonly history: History;
  readonly atUs: number;
}

/** `history` is the run of `text`. Returns the new text, or the same for a bolt that does not exist at that moment. */
export function applyClick(text: string, history: History, nowUs: number, click: Click): string {
  const atUs = momentAfterClick(nowUs) - gridUs;
  const present = boltsAt(history, atUs).map(([, name]) => name);
  if ("bolt" in click && !present.includes(click.bolt)) return text;
  if ("peer" in click && !present.includes(click.peer)) return text;
  return edited({ text, history, atUs }, linkFaultsAt(history, nowUs), click);
}

/** A moment at which the first effects of a click can be seen. */
export function momentAfterClick(nowUs: number): number {
  return (Math.floor(nowUs / gridUs) + 2) * gridUs;
}

function boltsAt(history: History, atUs: number): [index: number, name: string][] {
  return [...history.bolts.entries()].filter(([bolt]) => fieldAt(history, bolt, "process", atUs) !== "");
}

function edited(edit: Edit, faults: readonly LinkFault[], click: Click): string {
  const { history, atUs } = edit;
  switch (click.type) {
    case "link": {
      const a = history.bolts.indexOf(click.bolt);
      const b = history.bolts.indexOf(click.peer);
      if (faultsBetween(faults, a, b).length > 0) return healLink(edit, faults, a, b);
      return withSteps(edit, [{ fault: "partition", groups: [[click.bolt], [click.peer]] }]);
    }
    case "isolate":
      return withSteps(edit, [{ fault: "isolate", bolts: click.bolt }]);
    case "crash":
      return withSteps(edit, [{ fault: "crash", bolt: click.bolt }]);
    case "start":
      return withSteps(edit, [{ do: "start", bolts: click.bolt }]);
    case "race":
      return race(edit, click.bolt);
    case "publish": {
      const says = unusedName(edit.text, click.isBad ? "bad" : "good");
      const harm = click.isBad && { harm: { does: "fails" } };
      return withSteps(edit, [{ do: "publish", on: click.bolt, says, ...harm, ...(click.isStaged && { plan }) }]);
    }
    case "heal":
      return endFaults(
        edit,
        faults.filter(({ untilUs }) => (untilUs ?? Infinity) > atUs),
      );
  }
}

/** Ends the faults of one link. Where these cut other links too, new steps keep those cut. */
function healLink(edit: Edit, faults: readonly LinkFault[], a: number, b: number): string {
  const { text, history, atUs } = edit;
  const ending = faultsBetween(faults, a, b).filter(({ untilUs }) => (untilUs ?? Infinity) > atUs);
  const remainders = [...new Set(ending.map(({ lane }) => lane))].flatMap((lane) => {
    const field = (key: string): unknown => valueAt(text, ["steps", history.faults[lane]?.step ?? -1, key]);
    if (!steadyCuts.includes(field("fault"))) return [];
    const isOneWay = field("fault") === "one-way";
    const staysCut = (from: number, to: number): boolean =>
      (isOneWay ? from !== to : from < to) &&
      ![from, to].every((bolt) => bolt === a || bolt === b) &&
      faults.some((fault) => fault.lane === lane && strikes(fault, from, to));
    const ends = [...boltsAt(history, atUs), ...history.sites];
    // Those that stay cut off from the same peers share a step.
    const byPeers = new Map<string, string[]>();
    for (const [from, name] of ends)
      append(byPeers, ends.flatMap(([to, peer]) => (staysCut(from, to) ? peer : [])).join(), name);
    byPeers.delete("");
    return Array.from(byPeers, ([peers, from]) => {
      const to = peers.split(",");
      const cut = isOneWay ? { fault: "one-way", from, to } : { fault: "partition", groups: [from, to] };
      return { ...cut, until: field("until") };
    });
  });
  return withSteps({ ...edit, text: endFaults(edit, ending) }, remainders);
}

function endFaults(edit: Edit, faults: readonly LinkFault[]): string {
  const steps = new Set(faults.map(({ lane }) => edit.history.faults[lane]?.step ?? -1));
  // A fault that another one has caused has no step of its own to end. A swizzle spreads its cuts over its whole
  // time, so another `until` would change the past.
  if ([...steps].some((step) => step === -1 || valueAt(edit.text, ["steps", step, "fault"]) === "swizzle"))
    return withSteps(edit, [{ fault: "heal" }]);
  return [...steps].reduce((text, step) => withKey(text, ["steps", step], "until", momentText(edit.atUs)), edit.text);
}

/** Adds two servers that present one invite at the same moment, to two bolts of its spanner if there are two. */
function race(edit: Edit, minter: string): string {
  const { text, history, atUs } = edit;
  const invite = unusedName(text, "race");
  const joiners = ["x", "y"].map((stem) => unusedName(text, stem));
  const members = rosterGroups(history, atUs).flatMap(({ bolts }) => bolts);
  const running = members.filter((bolt) => fieldAt(history, bolt, "process", atUs) === "running");
  const peers = history.states[history.bolts.indexOf(minter)]?.peers;
  const others = running.flatMap((bolt) => (textAt(history, peers?.[bolt], atUs) === "" ? [] : history.bolts[bolt]));
  const at = momentText(atUs + gridUs / 2);
  return withSteps({ ...edit, text: withServers(text, joiners) }, [
    { do: "invite", on: minter, as: invite },
    ...joiners.map((bolt, index) => ({ at, do: "join", bolt, with: invite, via: others[index] ?? minter })),
  ]);
}

function withServers(text: string, names: readonly string[]): string {
  const path = ["bolts", "also"];
  const also = valueAt(text, path);
  if (Array.isArray(also)) return names.reduce((soFar, name) => withItem(soFar, path, name), text);
  return withKey(text, ["bolts"], "also", [also ?? [], names].flat());
}

function withSteps({ text, atUs }: Edit, steps: readonly object[]): string {
  // A click may well be refused, or spoil a later step.
  const lenient = withKey(text, [], "allow_refusals", true);
  return steps.reduce<string>((soFar, step) => withItem(soFar, ["steps"], { at: momentText(atUs), ...step }), lenient);
}

function momentText(us: number): string {
  return `${us / 1e6}s`;
}

function unusedName(text: string, stem: string): string {
  let number = 1;
  while (text.includes(`${stem}${number}`)) number++;
  return `${stem}${number}`;
}
