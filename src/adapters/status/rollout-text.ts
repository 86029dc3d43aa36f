/** A rollout in the words of the terminal, the checks and the pages. */
import { wallText } from "../../core/kernel/time.ts";
import { percentText, spanText } from "../../core/policy/plan-review.ts";
import { countText, namesText } from "../wording/amount-text.ts";
import type { HaltJson, RolloutBriefJson, RolloutJson, RolloutPreviewJson, WaveJson } from "./rollout-json.ts";

export function isUnderWay({ state }: RolloutBriefJson): boolean {
  return state === "running" || state === "halted";
}

/** `14:07 UTC`, with the date if that is not today. */
export function clockText(ms: number, nowMs: number): string {
  const text = wallText(ms);
  const day = text.slice(0, 10);
  return `${day === wallText(nowMs).slice(0, 10) ? "" : `${day} `}${text.slice(11, 16)} UTC`;
}

/** `halted in wave 2 of 4` */
export function progressText({ state, wave, waveCount }: RolloutBriefJson): string {
  if (state === "finished") return "finished";
  return `${state === "superseded" ? "replaced by a later version" : state} in wave ${wave} of ${waveCount}`;
}

/** `version 12 "new TLS settings", by anna` */
export function subjectText({ version, comment, by, bolt }: RolloutJson): string {
  return `version ${version}${comment === "" ? "" : ` "${comment}"`}, ${typeof by === "string" ? `by ${by}` : `at ${bolt}`}`;
}

/** `2 canaries`, `412 in *.west.example.com`, `1204 (25%)`, `3199 (the rest)` */
export function waveMachinesText({ selects, machines }: Pick<WaveJson, "selects" | "machines">): string {
  if (selects.type === "canaries") return `${machines} ${machines === 1 ? "canary" : "canaries"}`;
  if (selects.type === "match")
    return `${machines} in ${namesText(selects.patterns.slice(0, 2), selects.patterns.length)}`;
  return `${machines} (${selects.type === "share" ? percentText(selects.basisPoints) : "the rest"})`;
}

/** `3 off, 1 failing before`: the machines of a wave that nobody waits for. */
export function leftOutText(wave: Pick<WaveJson, "off" | "failingBefore" | "paused">): string {
  const { off, failingBefore, paused = 0 } = wave;
  const counts = [
    [off, "off"],
    [failingBefore, "failing before"],
    [paused, "frozen or held"],
  ] as const;
  return counts.flatMap(([count, what]) => (count > 0 ? `${count} ${what}` : [])).join(", ");
}

/** `passed 13:51 UTC`, `halted by web7.example.com` */
export function waveStateText(wave: WaveJson, number: number, { halts }: RolloutJson, nowMs: number): string {
  const { state, passedMs, healthy, given } = wave;
  const own = halts.filter((halt) => halt.wave === number);
  if (state === "halted" && own.length > 0) return `halted by ${causersText(own)}`;
  if (state === "running" && given > healthy) return `running, bake ${spanText(wave.bakeMs)}`;
  if (state !== "passed") return state;
  return `passed${passedMs === null ? "" : ` ${clockText(passedMs, nowMs)}`}${healthy === 0 ? ", no machine checked" : ""}`;
}

/** Several halts may name one machine, and each names only its first ones. */
function causersText(halts: readonly HaltJson[]): string {
  const [first, ...others] = new Set(halts.flatMap(({ hostnames }) => hostnames));
  if (first === undefined) return "an operator";
  return others.length > 0 || halts.some(({ machines }) => machines > 1) ? `${first} and others` : first;
}

const troubleTexts: Readonly<Record<Exclude<HaltJson["why"], "order">, string>> = {
  failed: "failed",
  silent: "fell silent",
  restarting: "had to start a service again and again",
  "taken-back": "refused the version",
};

/** `web7 and 1 more failed`. It quotes nothing that a machine said, so every role may read it. */
export function haltText({ why, bolt, hostnames, machines }: HaltJson): string {
  if (why === "order") return `an operator halted it on server ${bolt}`;
  return `${hostnames[0] ?? "a machine"}${machines > 1 ? ` and ${machines - 1} more` : ""} ${troubleTexts[why]}`;
}

/** Why a rollout does not go on, without the halts. */
export function holdTexts(rollout: RolloutBriefJson): string[] {
  const { heldBy, unfitCanaries, frozenBy, frozenOn, ignoredOn, blockedOn, overdue } = rollout;
  const unfit = namesText(unfitCanaries.slice(0, 3), unfitCanaries.length);
  return [
    ...(heldBy.length > 0
      ? [`it waits for ${heldBy.join(", ")}, which cannot be reached, is too old or does not report this version`]
      : []),
    ...(unfitCanaries.length > 0
      ? [`it waits for the canary ${unfit}, which is off, held, gone or unable to tell`]
      : []),
    ...(frozenBy === undefined ? [] : [`it waits for the end of the freeze ${frozenBy.join(", ")}`]),
    ...(frozenOn === undefined ? [] : [`it waits for a freeze that is in force on ${frozenOn.join(", ")}`]),
    ...(ignoredOn === undefined
      ? []
      : [`a skip or the end of a halt was ignored on ${ignoredOn.join(", ")} because of policy.accept`]),
    ...(blockedOn === undefined ? [] : [`it waits for ${blockedOn.join(", ")}, which cannot write or lacks a file`]),
    ...(overdue === undefined ? [] : [`it waits for ${overdue.join(", ")}, whose run does not end or is not reported`]),
  ];
}

/** What has happened and what holds, a line each: the causes first. */
export function remarksOf(rollout: RolloutJson): string[] {
  const { halts, keeping, leftOut, waitingFor, state } = rollout;
  if (state === "finished" && rollout.waves.some(({ paused = 0 }) => paused > 0))
    return ["Machines that are frozen or held get no new version until their freeze or hold ends."];
  if (!isUnderWay(rollout)) return [];
  const holds = holdTexts(rollout);
  const isWaiting = state === "running" && holds.length === 0 && waitingFor.length > 0;
  return [
    ...halts.map((halt) => `${haltText(halt)}${halt.detail === "" ? "" : `: ${halt.detail}`}`),
    ...takenBackTexts(rollout),
    ...holds.map((text) => `The rollout is held: ${text}.`),
    ...(isWaiting
      ? [
          `This wave has yet to pass on ${waitingFor.length === 1 ? "server" : "servers"} ` +
            `${namesText(waitingFor.slice(0, 5), waitingFor.length)}.`,
        ]
      : []),
    ...(leftOut.length > 0
      ? [`These bolts are left out, so their machines get the version in the last wave: ${leftOut.join(", ")}.`]
      : []),
    ...(keeping > 0 ? [keepingText(rollout)] : []),
  ];
}

/** A version between the base and this one may have reached some of the machines before it was replaced. */
function keepingText({ keeping, base, version }: RolloutJson): string {
  const keep = `${countText(keeping, "machine")} ${keeping === 1 ? "keeps" : "keep"}`;
  if (base === null) return `${keep} waiting.`;
  return `${keep} version ${base}${version > base + 1 ? ", or a later version whose rollout was replaced" : ""}.`;
}

function takenBackTexts({ takenBack, version }: RolloutJson): string[] {
  if (takenBack === undefined) return [];
  const names = namesText(takenBack.slice(0, 5), takenBack.length);
  const [has, runs] = takenBack.length === 1 ? ["has", "runs"] : ["have", "run"];
  return [`${names} ${has} already reverted version ${version}, and ${runs} the previous policy.`];
}

/** What an operator has to do; null if nothing. */
export function nextStepOf(rollout: RolloutBriefJson): string | null {
  const { state, base, heldBy, unfitCanaries } = rollout;
  const [bolt] = heldBy;
  if (state === "halted")
    return (
      `${base === null ? "" : "run `vigocli rollout abort` or "}publish a fix. ` +
      "To continue anyway, run vigocli rollout resume"
    );
  if (state !== "running") return null;
  if (rollout.frozenBy !== undefined)
    return "run vigocli config unfreeze. To continue without the frozen machines instead, publish again";
  const [frozen] = rollout.frozenOn ?? [];
  if (frozen !== undefined)
    return `run vigocli config freezes on bolt ${frozen}. If the freeze should be over, run vigocli config unfreeze there`;
  const [ignoring] = rollout.ignoredOn ?? [];
  if (ignoring !== undefined) return `run vigocli rollout status on bolt ${ignoring}, and resume or skip there`;
  const [blocked] = rollout.blockedOn ?? [];
  if (blocked !== undefined) return `run vigocli doctor on bolt ${blocked}`;
  if (unfitCanaries.length > 0) return "start or release that machine, or publish again, which chooses other canaries";
  const [late] = rollout.overdue ?? [];
  if (late !== undefined)
    return (
      `run vigo status on ${late} to see whether this version makes its run hang. ` +
      "To continue without that machine, use vigocli envoys hold"
    );
  if (bolt === undefined) return null;
  return (
    `check what bolt ${bolt} serves (vigocli config status), and whether this version has harmed it. ` +
    `To continue without that bolt, run vigocli rollout skip ${bolt}`
  );
}

/** The waves that a publish foresees, as lines of a label and a text. */
export function previewLines(preview: RolloutPreviewJson): (readonly [label: string, text: string])[] {
  const { base, waves, canaries, unwitnessed, leftOut } = preview;
  const { resources, count } = preview.irreversible;
  const meanwhile = base === null ? "gets nothing" : `keeps version ${base}`;
  const waveText = (wave: RolloutPreviewJson["waves"][number]): string => {
    const isNamed = wave.selects.type !== "canaries" && wave.machines > 0;
    const parts = [
      waveMachinesText(wave) + (isNamed ? `: ${namesText(wave.hostnames.slice(0, 5), wave.machines)}` : ""),
      leftOutText({ ...wave, failingBefore: wave.failing }),
      wave.machines === 0 ? "no machine to check" : `bake ${spanText(wave.bakeMs)}`,
      wave.tolerated === 0 ? "" : `${wave.tolerated} may fail`,
    ];
    return parts.filter((part) => part !== "").join("; ");
  };
  const waveLines = waves.map((wave, at) => [`wave ${at + 1}`, waveText(wave)] as const);
  return [
    ["rollout", `${countText(waves.length, "wave")}; until its wave, a machine ${meanwhile}`],
    ...waveLines.slice(0, 1),
    ...canaries.map(({ hostname, changes }) => ["canary", `${hostname}, for ${changes.join(", ")}`] as const),
    ...unwitnessed.map(
      (change) => ["no canary", `${change}: no healthy machine gets it, or no further canary fits`] as const,
    ),
    ...(count === 0
      ? []
      : [["no undo", `${resources.join(", ")}${count > resources.length ? `, of ${count}` : ""}`] as const]),
    ...waveLines.slice(1),
    ...leftOut.map((bolt) => ["left out", `${bolt}: its machines go with the last wave`] as const),
  ];
}
