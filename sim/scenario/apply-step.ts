/** Performs the steps of operators: sends requests to bolts, and records the answers that expectations refer to. */
import type { ErrorCode } from "../../src/core/kernel/errors/catalog.ts";
import { assertNever } from "../../src/core/kernel/assert.ts";
import { ofMs, toMs, type Micros } from "../../src/core/kernel/time.ts";
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import { noPeers } from "../../src/core/protocol/pair.ts";
import type { SimProcess } from "../world/process.ts";
import { codeOf, type HeldInvite, type ScenarioRun, type OperatorAnswer } from "./scenario-run.ts";
import { queryFleet } from "./answers.ts";
import { agentsOf, enroll, rename } from "./enroll.ts";
import { moveRequest } from "./move.ts";
import { publishRequest } from "./publish.ts";
import type { Step } from "./steps.ts";

/** Retries of `admit`, and the pause between two. */
export const admitTries = 12;
export const admitRetryUs = ofMs(5_000);
/** Answers after which a retry may help. */
export const retryable: ReadonlySet<string> = new Set<ErrorCode | "no process">([
  "TOKEN_UNVERIFIABLE",
  "TOKEN_UNCERTAIN",
  "UNREACHABLE",
  "BUSY",
  "RATE_LIMITED",
  "no process",
]);

/** Performs one step now. */
export function applyStep(run: ScenarioRun, step: Step): void {
  const onAnswer = (answer: OperatorAnswer): void => run.recordAnswer(step.id, codeOf(answer));
  switch (step.do) {
    case "start":
      return run.bolts(step.bolts).forEach((process) => process.start());
    case "found":
      return found(run, run.bolt(step.on), onAnswer);
    case "grow":
      return run.bolt(step.bolt).enterSpannerMode();
    case "admit":
      return admit(run, run.bolt(step.by), run.bolts(step.bolts));
    case "invite":
      return invite(run, step, onAnswer);
    case "join": {
      const via = step.via === undefined ? [] : run.bolts(step.via);
      return join(run, run.bolt(step.bolt), step.with, via, step.retry ?? null, onAnswer);
    }
    case "revoke":
      return revoke(run, step, onAnswer);
    case "leave":
      return leave(run, step, onAnswer);
    case "remove":
      return remove(run, step, onAnswer);
    case "mark": {
      const process = run.bolt(step.bolt);
      const last = process.bolt()?.roster.ofAuthor(process.id).at(-1);
      if (last !== undefined) run.marks.set(step.as, last.message.id);
      return;
    }
    case "claim":
    case "set-sync":
      return reload(run, step, onAnswer);
    case "reseed":
      return ask(run, step.on, { type: "peer-reseed", ...real }, onAnswer);
    case "repoint":
      return ask(run, step.on, { type: "repoint", bolt: run.bolt(step.bolt).id, address: step.to, ...real }, onAnswer);
    case "enrol":
      return enroll(run, step, onAnswer);
    case "rename":
      return rename(run, step, onAnswer);
    case "reassign":
    case "take-out":
    case "admit-envoy":
    case "pin":
    case "takeover":
    case "promote":
    case "return":
    case "rebalance":
    case "drain":
    case "drain-order":
    case "push":
      return ask(run, step.on, moveRequest(run, step), onAnswer);
    case "list-envoys":
    case "compare-answers":
      return queryFleet(run, step);
    case "edit":
      for (const envoy of agentsOf(run, step.envoys)) envoy.machine.edit(step.resource ?? null);
      return;
    case "publish":
    case "rollback":
      return ask(run, step.on, publishRequest(step), onAnswer);
    case "verify":
      return ask(run, step.on, { type: "verify" }, onAnswer);
    default:
      return assertNever(step);
  }
}

const real = { dryRun: false } as const;
type OnAnswer = (answer: OperatorAnswer) => void;

function ask(run: ScenarioRun, on: string, request: AdminRequest, onAnswer: OnAnswer): void {
  run.ask(run.bolt(on), request, onAnswer);
}

function revoke(run: ScenarioRun, step: Extract<Step, { do: "revoke" }>, onAnswer: OnAnswer): void {
  const invited = run.invites.get(step.invite);
  if (invited === undefined) return onAnswer({ type: "no process" });
  ask(run, step.on, { type: "invite-revoke", invite: invited.bundle.mint, ...real }, onAnswer);
}

function found(run: ScenarioRun, process: SimProcess, onAnswer: OnAnswer): void {
  run.ask(process, { type: "init", dryRun: false }, (answer) => {
    if (answer.type === "founded" && answer.recoveryKey !== null && answer.recoverySeed !== null) {
      run.recovery = { publicKey: answer.recoveryKey, seed: answer.recoverySeed };
    }
    onAnswer(answer);
  });
}

function invite(run: ScenarioRun, step: Extract<Step, { do: "invite" }>, onAnswer: OnAnswer): void {
  const joiner = step.for === undefined ? null : run.bolt(step.for);
  const bound = joiner === null ? null : { key: joiner.id, name: joiner.config.name, patterns: joiner.config.patterns };
  run.ask(run.bolt(step.on), { type: "invite", ttlMs: toMs(step.ttl), bound, dryRun: false }, (answer) => {
    if (answer.type === "invited" && answer.bundle !== null && answer.tokenSeed !== null) {
      run.invites.set(step.as, { bundle: answer.bundle, tokenSeed: answer.tokenSeed });
    }
    onAnswer(answer);
  });
}

function join(
  run: ScenarioRun,
  process: SimProcess,
  inviteName: string,
  via: readonly SimProcess[],
  retry: Micros | null,
  onAnswer: OnAnswer,
): void {
  const invited = run.invites.get(inviteName);
  if (invited === undefined) return onAnswer({ type: "no process" });
  requestJoin(run, process, invited, via, (answer) => {
    onAnswer(answer);
    if (retry === null || !retryable.has(codeOf(answer))) return;
    run.world.at(run.world.loop.nowUs + retry, () => join(run, process, inviteName, via, retry, onAnswer));
  });
}

function requestJoin(
  run: ScenarioRun,
  process: SimProcess,
  invited: HeldInvite,
  via: readonly SimProcess[],
  onAnswer: (answer: OperatorAnswer) => void,
): void {
  const from = via.length === 0 ? invited.bundle.addresses : via.flatMap(({ config }) => config.addresses.api);
  const request: AdminRequest = {
    type: "join",
    bundle: invited.bundle,
    tokenSeed: invited.tokenSeed,
    from,
    linkLocal: false,
    dryRun: false,
  };
  run.ask(process, request, (answer) => {
    const before = run.joinAnswers.get(process) ?? [];
    run.joinAnswers.set(process, [...before, answer]);
    onAnswer(answer);
  });
}

/** Admits the joiners one after the other; each retries while its answer is `retryable`. */
function admit(run: ScenarioRun, by: SimProcess, joiners: readonly SimProcess[]): void {
  const [first, ...rest] = joiners;
  if (first === undefined) return;
  const tryOnce = (left: number): void => {
    run.ask(by, { type: "invite", ttlMs: 86_400_000, bound: null, dryRun: false }, (answer) => {
      if (answer.type !== "invited" || answer.bundle === null || answer.tokenSeed === null) return again(left);
      requestJoin(run, first, { bundle: answer.bundle, tokenSeed: answer.tokenSeed }, [by], (joined) => {
        if (retryable.has(codeOf(joined))) again(left);
        else admit(run, by, rest);
      });
    });
  };
  const again = (left: number): void => {
    if (left > 0) run.world.at(run.world.loop.nowUs + admitRetryUs, () => tryOnce(left - 1));
  };
  tryOnce(admitTries);
}

function leave(run: ScenarioRun, step: Extract<Step, { do: "leave" }>, onAnswer: OnAnswer): void {
  const leaver = run.bolt(step.bolt);
  if (step.successor === undefined) {
    return run.ask(leaver, { type: "leave", successor: null, dryRun: false }, onAnswer);
  }
  const genesis = leaver.bolt()?.roster.view().genesis;
  if (genesis === undefined || genesis === null) return onAnswer({ type: "no process" });
  run.ask(run.bolt(step.successor), { type: "consent", genesis, leaver: leaver.id }, (answer) => {
    if (answer.type !== "consent") return onAnswer(answer);
    const successor = { key: answer.key, consent: answer.consent };
    run.ask(leaver, { type: "leave", successor, dryRun: false }, onAnswer);
  });
}

function remove(run: ScenarioRun, step: Extract<Step, { do: "remove" }>, onAnswer: OnAnswer): void {
  const marked = step.cut === undefined ? undefined : run.marks.get(step.cut);
  const request: AdminRequest = {
    type: "remove",
    bolt: run.bolt(step.bolt).id,
    cut: marked === undefined ? null : [marked],
    recovery: step.recovery ? run.recovery : null,
    dryRun: false,
  };
  run.ask(run.bolt(step.on), request, onAnswer);
}

function reload(run: ScenarioRun, step: Extract<Step, { do: "claim" | "set-sync" }>, onAnswer: OnAnswer): void {
  const process = run.bolt(step.bolt);
  const { config } = process;
  if (step.do === "claim") process.config = { ...config, patterns: step.patterns };
  else process.config = { ...config, peers: { ...(config.peers ?? noPeers), sync: step.sync } };
  const { patterns, peers, tier1Us, tier2Us, checkinUs, staleAfterUs, tlsPin, caCertificate, license } = process.config;
  const settings = {
    patterns,
    tier1Ms: toMs(tier1Us),
    tier2Ms: toMs(tier2Us),
    checkinMs: toMs(checkinUs),
    staleAfterMs: staleAfterUs === null ? null : toMs(staleAfterUs),
    tlsPin,
    caCertificate,
    license,
    ...(peers === undefined ? {} : { peers }),
  };
  run.ask(process, { type: "reconfigure", settings, dryRun: false }, onAnswer);
}
