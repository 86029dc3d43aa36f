/**
 * `--wait` after a publish: asks once a second until the machines have the version, and goes on asking while the server
 * is away. It returns when they have it, and throws `Refused` at a halt, after --timeout, and at Ctrl-C. Progress goes
 * to stderr, a line for each change.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import type { RolloutJson } from "../../../adapters/status/rollout-json.ts";
import { holdTexts, nextStepOf, progressText, remarksOf } from "../../../adapters/status/rollout-text.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { sanitizeForTerminal } from "../../../core/kernel/text.ts";
import { spanText } from "../../../core/policy/plan-review.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { missingIn, unanswered, watch } from "../actions.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { pauseWords } from "../../../adapters/wording/pause-text.ts";

export const waitHelp = "wait until the machines have it; exit 7 if its rollout halts";

const namedMax = 3;
/** The failing machines whose last runs are read. */
const examinedMax = 100;

type Named = Pick<RolloutJson, "version" | "row">;

/** The result once the wait is over, or else a line about its progress. */
type Look<Result> = { readonly result: Result } | { readonly progress: string };

/** `published` is null for a proposal. */
export async function waitForVersion(session: Session, published: Answer<"config-publish"> | null): Promise<void> {
  if (published === null) {
    const message = "The proposal is stored, but no machine gets it until another author has signed it.";
    throw new Refused({ code: "AUTHOR_NEEDED", message, next: "vigocli config history" });
  }
  // A version that was live already may be in the midst of its rollout.
  const isStaged = published.rollout !== undefined || (!published.isNew && (await hasRollout(session, published)));
  if (!isStaged) return waitForMachines(session, published);
  const { waves } = await waitForRollout(session, published);
  const off = waves.reduce((sum, wave) => sum + wave.off, 0);
  session.note(`The rollout of version ${published.version} has finished.`);
  if (off > 0) session.note(`Offline machines get this version on reconnecting: ${countText(off, "machine")}.`);
}

async function hasRollout(session: Session, named: Named): Promise<boolean> {
  const answer = await session.ask("rollout-status", {}).catch(refusalIn);
  return "rollout" in answer && answer.rollout !== null && isOf(answer.rollout, named);
}

function isOf(rollout: RolloutJson, { version, row }: Named): boolean {
  return rollout.version === version && rollout.row === row;
}

/** Waits until the server serves the newest version with waves, so that an older rollout is not taken for it. */
export function waitForNewest(session: Session): Promise<Answer<"rollout-status">> {
  return waitUntil<Answer<"rollout-status">>(session, "vigocli doctor", async () => {
    const answer = await session.ask("rollout-status", {});
    return answer.unserved === undefined
      ? { result: answer }
      : { progress: `Version ${answer.unserved} is not served yet.` };
  });
}

/** Returns the status of the finished rollout. */
export async function waitForRollout(session: Session, named: Named): Promise<RolloutJson> {
  const { version } = named;
  const last = await waitUntil<RolloutJson>(session, "vigocli rollout status --wait", async () => {
    const { rollout } = await session.ask("rollout-status", {});
    if (rollout === null || rollout.version < version) return { progress: `Version ${version} is not served yet.` };
    return isOf(rollout, named) && rollout.state === "running"
      ? { progress: runningText(rollout) }
      : { result: rollout };
  });
  if (isOf(last, named) && last.state === "finished") return last;
  // It has finished between two questions, and the next rollout has begun.
  if (last.version > version && last.base === version) return { ...last, waves: [] };
  if (isOf(last, named) && last.state === "halted") {
    const message = `The rollout of version ${version} is ${progressText(last)}.`;
    throw new Refused({ code: "ROLLOUT_HALTED", message, details: remarksOf(last), next: nextStepOf(last) ?? "" });
  }
  const how = isOf(last, named) && last.state === "aborted" ? "aborted" : "replaced by another version";
  const message = `The rollout of version ${version} was ${how} before it had finished.`;
  throw new Refused({ code: "ROLLOUT_ENDED", message, next: "vigocli config history" });
}

function runningText(rollout: RolloutJson): string {
  const { wave, waveCount, waves } = rollout;
  const { applied = 0, healthy = 0, machines = 0, bakeMs = 0 } = waves[wave - 1] ?? {};
  const holds = holdTexts(rollout);
  const held = holds.length === 0 ? "" : `; ${holds.join("; ")}. Next: ${nextStepOf(rollout) ?? ""}`;
  const bake = applied > healthy && bakeMs > 0 ? ` so far (the bake takes ${spanText(bakeMs)})` : "";
  return `Wave ${wave} of ${waveCount}: ${applied} of ${machines} applied, ${healthy} healthy${bake}${held}.`;
}

/** For a version without waves: waits until all bolts that answer serve it, and their online machines have run it. */
async function waitForMachines(session: Session, { version, tree }: Answer<"config-publish">): Promise<void> {
  const some = (filter: VerbInput<"envoys">): Promise<Answer<"envoys">> =>
    session.ask("envoys", { source: "fanout", limit: namedMax, ...filter });
  const verdicts = new Map<string, boolean>();
  const last = await waitUntil<Answer<"envoys"> | "replaced">(session, "vigocli config status", async () => {
    const { bolts, live } = await session.ask("config-status", {});
    if (live !== null && live.version >= version && live.tree !== tree) return { result: "replaced" };
    const behind = bolts.filter(({ missing, serves }) => missing === null && (serves?.version ?? 0) < version);
    if (behind.length > 0) return { progress: `Waiting for ${behind.map(({ name }) => name).join(", ")}.` };
    // While the bolt works out the catalogs of a large policy, it calls no machine pending.
    const unknown = await some({ policyState: "unknown" });
    if (unknown.envoys.length > 0) return { progress: "Waiting for the server to determine each machine's version." };
    const pending = await some({ policyState: "pending", reachability: "online" });
    if (pending.envoys.length > 0) return { progress: `Waiting for ${hostnamesIn(pending)}.` };
    const failing = await some({
      status: ["failed", "degraded"],
      reachability: "online",
      policyState: "applied",
      limit: examinedMax,
    });
    const envoys = await refusingEarlier(session, failing, version, verdicts);
    if (envoys.length === 0) return { result: pending };
    return { progress: `Waiting for ${hostnamesIn({ ...failing, envoys, next: null })}.` };
  });
  if (last === "replaced") {
    const message = `Version ${version} was replaced by another version before all machines were seen to have it.`;
    throw new Refused({ code: "ROLLOUT_ENDED", message, next: "vigocli config history" });
  }
  if (!last.complete) throw unanswered(missingIn(last));
  session.note(`The online machines have version ${version}.`);
  const off = await some({ policyState: "pending" });
  if (off.envoys.length > 0) session.note(`Offline machines get this version on reconnecting: ${hostnamesIn(off)}.`);
  const failing = await some({ status: ["failed", "degraded"] });
  if (failing.envoys.length > 0) session.note(`Failing: ${hostnamesIn(failing)}. See vigocli runs failures.`);
}

/**
 * The first machines whose last run refuses a version before this one. A machine that has taken a version back runs the base
 * already, so an abort does not make it pending. Only its next run tells how it is. `verdicts` remembers the runs
 * that were read, since a run never changes, and those that no bolt keeps.
 */
async function refusingEarlier(
  session: Session,
  { envoys }: Answer<"envoys">,
  version: number,
  verdicts: Map<string, boolean>,
): Promise<Answer<"envoys">["envoys"]> {
  const refusing = [];
  for (const one of envoys.filter(({ policyState }) => policyState === "applied")) {
    const key = `${one.envoy} ${one.lastRun}`;
    if (!verdicts.has(key) && one.lastRun > 0) {
      const shown = await session.ask("run-show", { envoy: one.envoy, number: one.lastRun }).catch(refusalIn);
      if ("run" in shown) verdicts.set(key, (shown.run.refusedPolicy ?? version) < version);
      else if (shown.code === "RUN_UNKNOWN") verdicts.set(key, false);
    }
    if (verdicts.get(key) === true) refusing.push(one);
    if (refusing.length === namedMax) break;
  }
  return refusing;
}

function hostnamesIn({ envoys, next }: Answer<"envoys">): string {
  return (
    envoys
      .map(({ hostname, pauses }) => hostname + (pauses === undefined ? "" : ` (${pauseWords(pauses).join(", ")})`))
      .join(", ") + (next === null ? "" : " and others")
  );
}

/** `next`: the command that shows how it goes on. */
async function waitUntil<Result>(session: Session, next: string, look: () => Promise<Look<Result>>): Promise<Result> {
  let last: Look<Result> = { progress: "" };
  const read = async (): Promise<void> => {
    const now = await look();
    const isNews = "progress" in now && "progress" in last && now.progress !== last.progress;
    // `watch` holds notes back, so this is written past it.
    if (isNews && session.isTable && !session.options.quiet) session.host.err(`${sanitizeForTerminal(now.progress)}\n`);
    last = now;
  };
  const lastLook = (): Look<Result> => last;
  const ended = await watch(session, read, { isShown: false, isOver: () => "result" in last });
  const end = lastLook();
  if ("result" in end) return end.result;
  const why = ended === "interrupted" ? "The wait was interrupted" : "The wait exceeded --timeout";
  throw new Refused({ code: "TIMEOUT", message: `${why}; the version stays published. ${end.progress}`.trim(), next });
}
