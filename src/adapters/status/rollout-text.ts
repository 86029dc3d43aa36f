/** A rollout in the words of the terminal, the checks and the pages. */
import { wallText } from "../../core/kernel/time.ts";
import { percentText, spanText } from "../../core/policy/plan-review.ts";
import { countText, namesText } from "../wording/amount-text.ts";
import type { HaltJson, RolloutBriefJson, RolloutJson, RolloutPreviewJson, WaveJson } from "./rollout-json.ts";
import { haltCauseOf } from "../../core/protocol/halt-cause.ts";
import { missingReasons, type MissingReason } from "../../core/protocol/rollouts.ts";
import { versionText } from "../wording/publish-text.ts";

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
export function progressText({ state, wave, waveCount, pause, isWithdrawn }: RolloutBriefJson): string {
  if (pause !== undefined) return `paused in wave ${wave} of ${waveCount}`;
  if (state === "finished") return isWithdrawn ? "finished, and then rolled back" : "finished";
  return `${state === "superseded" ? "replaced by a later version" : state} in wave ${wave} of ${waveCount}`;
}

/** A wave that is only planned has given the version to no machine. */
type SizedWave = Pick<WaveJson, "machines"> & { readonly given?: number };

/** A wave's machines are counted at the publish, and more may have enrolled since. */
export function waveSize({ machines, given = 0 }: SizedWave): number {
  return Math.max(machines, given);
}

/** `has reached 40 of the 3613 machines that it changes` */
export function reachText({ waves }: RolloutJson): string {
  const reached = waves.reduce((sum, { applied }) => sum + applied, 0);
  const all = waves.reduce((sum, wave) => sum + waveSize(wave), 0);
  return `has reached ${reached} of the ${countText(all, "machine")} that it changes`;
}

/** `expected to finish in about 82 minutes, at 15:40 UTC`; null if nobody can tell. */
export function expectedEndText({ expectedEndMs }: RolloutJson, nowMs: number): string | null {
  if (expectedEndMs === undefined) return null;
  const minutes = Math.max(1, Math.round((expectedEndMs - nowMs) / 60_000));
  const left = minutes < 180 ? countText(minutes, "minute") : countText(Math.round(minutes / 60), "hour");
  return `expected to finish in about ${left}, at ${clockText(expectedEndMs, nowMs)}`;
}

/** Whether a rollout is halted, and goes on by itself if its silent machines return. */
export function isHaltedForSilence({ state, halts }: RolloutBriefJson): boolean {
  return state === "halted" && halts.every(({ why }) => why === "silent");
}

/** `version 12 "new TLS settings", by anna` */
export function subjectText({ by, bolt, ...version }: RolloutJson): string {
  return `${versionText(version)}, ${typeof by === "string" ? `by ${by}` : `at ${bolt}`}`;
}

/** For the field `unserved` of the status. */
export function unservedVersionText(version: number): string {
  return `Version ${version} was published in waves, and this server does not serve it yet. To see why, run vigocli doctor`;
}

/** `2 canaries`, `412 in *.west.example.com`, `1204 (25%)`, `3199 (the rest)` */
export function waveMachinesText({ selects, ...wave }: Pick<WaveJson, "selects"> & SizedWave): string {
  const machines = waveSize(wave);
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
  const person = halts.find(({ by }) => by !== undefined)?.by ?? "an operator";
  if (first === undefined) return halts.map(haltCauseOf).includes("restore") ? "a restored server" : person;
  return others.length > 0 || halts.some(({ machines }) => machines > 1) ? `${first} and others` : first;
}

const troubleTexts: Readonly<Record<Exclude<HaltJson["why"], "order">, string>> = {
  failed: "failed",
  silent: "fell silent",
  restarting: "had to start a service again and again",
  "taken-back": "refused the version",
};

/** `web7 and 1 more failed`. It quotes nothing that a machine said, so every role may read it. */
export function haltText({ why, bolt, by = "an operator", hostnames, machines, detail }: HaltJson): string {
  const cause = haltCauseOf({ why, detail });
  if (cause === "restore") return `the restored server ${bolt} halted it`;
  if (why === "order") return `${by} halted it on server ${bolt}`;
  const what = cause === "sign-off" ? "signed off" : troubleTexts[why];
  return `${hostnames[0] ?? "a machine"}${machines > 1 ? ` and ${machines - 1} more` : ""} ${what}`;
}

interface Hold {
  /** The bolts, machines or freezes that hold the rollout in this way. */
  readonly of: (rollout: RolloutBriefJson) => readonly string[] | undefined;
  readonly says: (names: readonly string[]) => string;
  readonly next: (first: string) => string;
  /** The way past it: a skip or a staged publish, which a bolt that is cut off would refuse. */
  readonly orElse?: (first: string) => string;
}

/** What can hold a rollout, in the order in which an operator should see to it. */
const holdKinds: readonly Hold[] = [
  {
    of: ({ disputedOn }) => disputedOn,
    says: (bolts) => `machines on ${bolts.join(", ")} keep a version that was published beside this one`,
    next: () => "merge the two, as vigocli config status describes",
  },
  {
    of: ({ frozenBy }) => frozenBy,
    says: (freezes) => `it waits for the end of the freeze ${freezes.join(", ")}`,
    next: (freeze) => `run vigocli config unfreeze ${freeze}`,
    orElse: () =>
      ". If the version also changes machines that are not frozen, publish again with --staged to continue with those alone",
  },
  {
    of: ({ frozenOn }) => frozenOn,
    says: (bolts) => `it waits for a freeze that is in force on ${bolts.join(", ")}`,
    next: (bolt) =>
      `run vigocli config freezes on bolt ${bolt}. If the freeze should be over, run vigocli config unfreeze there`,
  },
  {
    of: ({ ignoredOn }) => ignoredOn,
    says: (bolts) => `a skip or the end of a halt was ignored on ${bolts.join(", ")} because of policy.accept`,
    next: (bolt) => `run vigocli rollout status on bolt ${bolt}, and resume or skip there`,
  },
  {
    of: ({ blockedOn }) => blockedOn,
    says: (bolts) => `it waits for ${bolts.join(", ")}, which cannot write or lacks a file`,
    next: (bolt) => `run vigocli doctor on bolt ${bolt}`,
  },
  {
    of: ({ unfitCanaries }) => unfitCanaries,
    says: (all) =>
      `it waits for the canary ${namesText(all.slice(0, 3), all.length)}, which is off, held, gone or unable to tell`,
    next: () => "start or release that machine",
    orElse: () => ", or publish again with --staged, which chooses other canaries",
  },
  {
    of: ({ overdue }) => overdue,
    says: (machines) => `it waits for ${machines.join(", ")}, from which a good run of this version is overdue`,
    next: (machine) =>
      `run vigo status on ${machine} to see whether this version makes its run hang, or was reverted and awaits a retry. ` +
      "To continue without that machine, use vigocli envoys hold",
  },
  {
    of: ({ heldBy }) => heldBy,
    says: (bolts) => `it waits for ${bolts.join(", ")}, which cannot be reached or does not report this version`,
    next: (bolt) => `check what bolt ${bolt} serves (vigocli config status), and whether this version has harmed it`,
    orElse: (bolt) => `. To continue without that bolt, run vigocli rollout skip ${bolt}`,
  },
];

const cutOffText =
  "This server cannot reach the bolts of half of the machines or more, so bring those back, or declare them dead";

function holdsOf(rollout: RolloutBriefJson): { readonly says: string; readonly next: string }[] {
  return holdKinds.flatMap(({ of, says, next, orElse }) => {
    const names = of(rollout) ?? [];
    if (names[0] === undefined) return [];
    const more = rollout.isCutOff === true ? `. ${cutOffText}` : (orElse?.(names[0]) ?? "");
    return { says: says(names), next: next(names[0]) + more };
  });
}

/** Why a rollout does not go on, without the halts. */
export function holdTexts(rollout: RolloutBriefJson): string[] {
  return holdsOf(rollout).map(({ says }) => says);
}

/** A wait that ends by itself, and so is none of the holds. Null without one. */
export function fetchingText({ fetchingOn }: RolloutBriefJson): string | null {
  return fetchingOn === undefined ? null : `source files are still on their way at ${fetchingOn.join(", ")}`;
}

/** Why a running rollout gives no further machine the version; null if it does. */
export function pauseLine(rollout: RolloutBriefJson): string | null {
  const { pause } = rollout;
  if (pause === undefined) return null;
  const { why, machines, hostnames } = pause;
  const names = hostnames.length === 0 ? "" : ` (${namesText(hostnames.slice(0, 3), machines)})`;
  const who = `${countText(machines, "machine")}${names}`;
  const cause = {
    failed: `${who} recently failed or reverted`,
    silent:
      pause.isForLosses === true
        ? `${who} went away, and others of the same role must bake first`
        : `${who} fell silent`,
    hurt: `an earlier version hurt ${who}, which must pass this one first`,
  }[why];
  const outlook = " No action is needed: it continues by itself, or halts if the trouble lasts.";
  return `The rollout is paused because ${cause}.${holdsOf(rollout).length === 0 ? outlook : ""}`;
}

const missingTexts: Readonly<Record<MissingReason, string>> = {
  refuses: "Refused the version (vigocli force-push tries it again)",
  failing: "Failed on the version",
  silent: "Fell silent after getting the version",
  "too old": "Agent too old for the version",
  held: "Held at the finish (the version arrives when the hold ends)",
  frozen: "Frozen at the finish (the version arrives when the freeze ends)",
  off: "Offline at the finish (the version arrives at the next check-in)",
  pending: "Had yet to run the version",
};

/** What became of the ephemeral machines. */
function roleLines({ state, substitutes = [], went, withoutFirstBoot }: RolloutJson): string[] {
  const untried = state === "finished" ? withoutFirstBoot : undefined;
  return [
    substitutes.map(({ lost, substitute }) => `${lost} went away, and ${substitute} took its place.`),
    went === undefined ? [] : `${countText(went, "ephemeral machine")} went away after getting the version.`,
    untried === undefined
      ? []
      : `The version is untried at first boot for ${untried.join(", ")}: no new machine came, or it failed as on the base.`,
  ].flat();
}

/** What a rollout that has ended leaves open. */
export function resultLines(rollout: RolloutJson): string[] {
  return [...missingLines(rollout), ...roleLines(rollout)];
}

const pendingAdvice = "To see which machines lack the version, run vigocli envoys list --pending.";

/** The machines that a finished rollout has left out: their number, and a line for each reason. */
function missingLines({ missing, unlistedOn }: RolloutJson): string[] {
  const unknown = unlistedOn === undefined ? [] : [unlistedText(unlistedOn)];
  if (missing === undefined) return unknown;
  const { machines, first } = missing;
  const lines = missingReasons.flatMap((reason) => {
    const names = first.flatMap(({ hostname, why }) => (why === reason ? hostname : []));
    return names.length === 0 ? [] : `${missingTexts[reason]}: ${names.join(", ")}.`;
  });
  const among = machines > first.length ? ", among them" : "";
  const now = unknown.length > 0 ? unknown : [pendingAdvice];
  return [`The rollout finished without ${countText(machines, "machine")}${among}:`, ...lines, ...now];
}

function unlistedText(bolts: readonly string[]): string {
  const names = namesText(bolts.slice(0, 5), bolts.length);
  return `It is not known whether machines of ${names} were left out. ${pendingAdvice}`;
}

/** What a running rollout is busy with, and why its failed and silent machines do not halt it. */
function runningTexts(rollout: RolloutJson): string[] {
  const baking = rollout.canaries.flatMap(({ hostname, state }) => (state === "baking" ? hostname : []));
  const names = namesText(baking.slice(0, 5), baking.length);
  const suspicion = rollout.waves.some(({ failed, silent }) => failed + silent > 0) ? suspectsText : [];
  const bakes = baking.length === 1 ? `The canary ${names} is baking.` : `The canaries ${names} are baking.`;
  return [pauseLine(rollout) ?? suspicion, baking.length === 0 ? [] : bakes].flat();
}

const suspectsText =
  "The failed or silent machines do not halt the rollout so far: their trouble is brief, within the plan's limits, or excused.";

/** Says what a resume does to machines that refuse the version. */
export function retryTexts({ halts, takenBack }: RolloutJson): string[] {
  const isRefused = takenBack !== undefined || halts.some(({ why }) => why === "taken-back");
  return isRefused ? [retryText] : [];
}

/** `keeping` counts frozen and held machines too, which need not be on the base, and do not go on with their wave. */
export function pausedTexts({ waves }: RolloutJson): string[] {
  const isAny = waves.some(({ paused = 0 }) => paused > 0);
  return isAny ? ["Frozen and held machines keep the version that they have."] : [];
}

const retryText =
  "A resume makes machines that refuse the version try it again. To continue without one, first hold it with vigocli envoys hold.";

/** What has happened and what holds, a line each: the causes first. */
export function remarksOf(rollout: RolloutJson): string[] {
  const { halts, keeping, leftOut, returned, waitingFor, state } = rollout;
  if (!isUnderWay(rollout)) return resultLines(rollout);
  const holds = holdTexts(rollout);
  const fetching = fetchingText(rollout);
  const isWaiting = state === "running" && rollout.pause === undefined && holds.length === 0 && waitingFor.length > 0;
  return [
    ...halts.map((halt) => `${haltText(halt)}${halt.detail === "" ? "" : `: ${halt.detail}`}`),
    ...takenBackTexts(rollout),
    ...(state === "running" ? runningTexts(rollout) : retryTexts(rollout)),
    ...roleLines(rollout),
    ...holds.map((text) => `The rollout is held: ${text}.`),
    ...(fetching === null ? [] : [`The rollout waits, since ${fetching}. See vigocli config status.`]),
    ...(isWaiting && fetching === null
      ? [
          `This wave has yet to pass on ${waitingFor.length === 1 ? "server" : "servers"} ` +
            `${namesText(waitingFor.slice(0, 5), waitingFor.length)}.`,
        ]
      : []),
    ...(leftOut.length > 0
      ? [`These bolts are left out, so their machines get the version in the last wave: ${leftOut.join(", ")}.`]
      : []),
    ...(returned === undefined
      ? []
      : [`These bolts have come back, and their machines get the version in the last wave: ${returned.join(", ")}.`]),
    ...(keeping > 0 ? [keepingText(rollout), ...pausedTexts(rollout)] : []),
    ...(rollout.lacksBase === true ? [lackedBaseText(rollout)] : []),
  ];
}

function lackedBaseText({ base, isFetchingBase }: RolloutJson): string {
  const what = `the base, version ${base ?? 0}, or a file of it, so the rollout cannot be aborted here`;
  return isFetchingBase === true ? `This server is still fetching ${what} yet.` : `This server lacks ${what}.`;
}

/** A version between the base and this one may have reached some of the machines before it was replaced. */
function keepingText({ keeping, base, version, lacksBase }: RolloutJson): string {
  const keep = `${countText(keeping, "machine")} ${keeping === 1 ? "keeps" : "keep"}`;
  if (base === null || lacksBase === true) return `${keep} waiting.`;
  return `${keep} version ${base}${version > base + 1 ? ", or a later version whose rollout was replaced" : ""}.`;
}

function takenBackTexts({ takenBack, version }: RolloutJson): string[] {
  if (takenBack === undefined) return [];
  const names = namesText(takenBack.slice(0, 5), takenBack.length);
  const [has, runs] = takenBack.length === 1 ? ["has", "runs"] : ["have", "run"];
  return [`${names} ${has} already reverted version ${version}, and ${runs} the previous policy.`];
}

/** The command that withdraws the version of a rollout, and that this server would take; null for a first version. */
export function wayBackOf({ base, lacksBase, isFetchingBase }: RolloutBriefJson): string | null {
  if (base === null) return null;
  if (isFetchingBase === true) return "run `vigocli rollout abort` once this server has the base";
  return lacksBase === true
    ? "run `vigocli config rollback` with a version that `vigocli config history` shows as kept"
    : "run `vigocli rollout abort`";
}

/** What an operator has to do; null if nothing. */
export function nextStepOf(rollout: RolloutBriefJson): string | null {
  if (rollout.state === "running") return holdsOf(rollout)[0]?.next ?? null;
  if (rollout.state !== "halted") return null;
  const fix = rollout.isCutOff === true ? "once this server reaches the other bolts" : "with --staged";
  const steps = [wayBackOf(rollout) ?? [], `publish a fix ${fix}`].flat();
  const wait =
    isHaltedForSilence(rollout) && !rollout.halts.map(haltCauseOf).includes("sign-off")
      ? "wait, because this halt ends by itself once the silent machines are back and healthy. If they stay silent, "
      : "";
  return `${wait}${steps.join(" or ")}. To continue anyway, run vigocli rollout resume`;
}

function baselessText(base: number): string {
  return (
    `this server lacks the base, version ${base}, or a file of it, so the rollout cannot be aborted here. ` +
    "Start a bolt that has the base. If it is lost, first roll back to a version that vigocli config history shows as kept"
  );
}

function afterHaltLines({ afterHalt }: RolloutPreviewJson): (readonly [label: string, text: string])[] {
  if (afterHalt === undefined) return [];
  const { version, machines, hostnames } = afterHalt;
  const first = `${namesText(hostnames.slice(0, 5), machines)}, which must be healthy before other machines get this version`;
  return [
    ["halted", `version ${version}; any of its changes that you have not undone go out with this version`],
    ...(machines === 0 ? [] : [["first", first] as const]),
  ];
}

/** Says how the rollout will be judged. */
function judgingLines({ hasBudgets, waves }: RolloutPreviewJson): (readonly [label: string, text: string])[] {
  const plan = hasBudgets
    ? "has budgets; a short failure or silence only pauses the rollout, except early in the first wave or a small one"
    : "strict; every failed run and every silent machine counts at once";
  const failing = "a resource that failed on the base does not count against its machine; any other does";
  return [["plan", plan], ...(waves.some((wave) => wave.failing > 0) ? [["failing", failing] as const] : [])];
}

/** The waves that a publish foresees, as lines of a label and a text. */
export function previewLines(preview: RolloutPreviewJson): (readonly [label: string, text: string])[] {
  const { base, lacksBase = false, waves, canaries, unwitnessed, leftOut } = preview;
  const { resources, count } = preview.irreversible;
  const meanwhile =
    base === null ? "gets nothing" : `keeps ${lacksBase ? "the version that it has" : `version ${base}`}`;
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
    ...(lacksBase ? [["warning", baselessText(base ?? 0)] as const] : []),
    ...afterHaltLines(preview),
    ...waveLines.slice(0, 1),
    ...canaries.map(({ hostname, changes }) => ["canary", `${hostname}, for ${changes.join(", ")}`] as const),
    ...unwitnessed.map(
      (change) => ["no canary", `${change}: no machine that can be judged gets it, or no further canary fits`] as const,
    ),
    ...(count === 0
      ? []
      : [["no undo", `${resources.join(", ")}${count > resources.length ? `, of ${count}` : ""}`] as const]),
    ...waveLines.slice(1),
    ...judgingLines(preview),
    ...leftOut.map((bolt) => ["left out", `${bolt}: its machines go with the last wave`] as const),
  ];
}
