/** Performs the steps of operators on real servers, with the meaning that apply-step.ts gives them. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { secretFileMode } from "../../../src/adapters/os/files.ts";
import { durationText } from "../../../src/adapters/yaml/units.ts";
import { Bug } from "../../../src/core/kernel/assert.ts";
import type { RowId } from "../../../src/core/kernel/id.ts";
import { noPeers } from "../../../src/core/protocol/pair.ts";
import { admitRetryUs, admitTries, retryable } from "../../scenario/apply-step.ts";
import { agentsOf } from "../../scenario/enroll.ts";
import { stacksContaining } from "../../scenario/publish.ts";
import type { Step } from "../../scenario/steps.ts";
import { compareAnswers, enroll, rename } from "./fleet-steps.ts";
import { giveOrder, noteOrder, type Answer } from "./orders.ts";
import { jsonIn } from "./programs.ts";
import type { RealInvite, RealRun } from "./real-run.ts";
import type { RealServer } from "./server.ts";
import { commandOf, orderOf, typed, type CommandStep } from "./step-commands.ts";

type Of<Verb extends Step["do"]> = Extract<Step, { do: Verb }>;

/** Resolves with its answer; what is tried again later goes on the schedule. */
export async function performStep(run: RealRun, step: Step): Promise<unknown> {
  switch (step.do) {
    case "start":
      return Promise.all(step.bolts.map((name) => run.server(name).start()));
    case "grow": {
      const server = run.server(step.bolt);
      server.settings = { ...server.settings, isStandalone: false };
      return server.isUp && server.restart();
    }
    case "admit":
      return admit(run, run.server(step.by), step.bolts, admitTries);
    case "invite":
      return invite(run, step);
    case "join":
      return joinAndRetry(run, step);
    case "revoke": {
      const mint = run.invites.get(step.invite)?.mint;
      if (mint === undefined) return noInvite(run, step);
      const order = orderOf("invite-revoke", "revoked", step.id);
      return giveOrder(run, run.server(step.on), order, typed("spanner invite revoke", {}, mint));
    }
    case "leave":
      return leave(run, step);
    case "claim":
    case "set-sync":
      return reload(run, step);
    case "enrol":
      return enroll(run, step);
    case "rename":
      return rename(run, step);
    case "edit":
      return agentsOf(run, step.envoys).forEach((agent) => agent.edit(step.resource));
    case "compare-answers":
      return compareAnswers(run, step);
    case "mark":
    case "repoint":
      throw new Bug(`${step.do} cannot be played`);
    default:
      return runCommand(run, step);
  }
}

async function runCommand(run: RealRun, step: CommandStep): Promise<void> {
  const server = run.server(step.on);
  if (step.do === "publish") server.withRoom(() => writeStacks(server, step.says));
  const recoveryFile = join(run.folder, "recovery.key");
  const command = commandOf(step, { keyOf: (bolt) => run.server(bolt).id, recoveryFile });
  const seed = printed<{ recoverySeed?: string }>(await giveOrder(run, server, command, command.args))?.recoverySeed;
  if (seed !== undefined) writeFileSync(recoveryFile, `${seed}\n`, { mode: secretFileMode });
}

function printed<Value>({ out }: Answer): Value | null {
  return jsonIn<Value>(out ?? "");
}

function writeStacks(server: RealServer, text: string): void {
  for (const [path, content] of Object.entries(stacksContaining(text))) {
    const file = join(server.dataDir, "stacks", path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}

async function mint(
  run: RealRun,
  on: RealServer,
  options: Record<string, string>,
  step?: string,
): Promise<RealInvite | null> {
  const answer = await giveOrder(run, on, orderOf("invite", "invited", step), typed("spanner bolt invite", options));
  const invited = printed<{ code: string; bundle: { mint: RowId } }>(answer);
  return invited && { code: invited.code, mint: invited.bundle.mint };
}

async function invite(run: RealRun, step: Of<"invite">): Promise<void> {
  const joiner = step.for === undefined ? null : run.server(step.for);
  const bound = joiner && { for: joiner.id, name: joiner.name, patterns: joiner.settings.patterns.join(",") };
  const minted = await mint(run, run.server(step.on), { ttl: durationText(step.ttl), ...bound }, step.id);
  if (minted !== null) run.invites.set(step.as, minted);
}

function noInvite(run: RealRun, { id }: Step): void {
  if (id !== undefined) run.answers.set(id, "no process");
}

/** Whether asking again may help. */
async function requestJoin(
  run: RealRun,
  joiner: string,
  code: string,
  via: readonly string[],
  step?: string,
): Promise<boolean> {
  const from = via.map((name) => `--from=${run.server(name).apiUrl}`);
  const args = ["spanner", "bolt", "join", "--yes", `--code=${code}`, ...from];
  const { word } = await giveOrder(run, run.server(joiner), orderOf("join", "joined", step), args);
  run.joinAnswers.set(joiner, word);
  return retryable.has(word);
}

async function joinAndRetry(run: RealRun, step: Of<"join">): Promise<void> {
  const invited = run.invites.get(step.with);
  if (invited === undefined) return noInvite(run, step);
  const isOpen = await requestJoin(run, step.bolt, invited.code, step.via ?? [], step.id);
  if (isOpen && step.retry !== undefined) run.schedule.beginAfter(step.retry, () => joinAndRetry(run, step));
}

async function admit(run: RealRun, by: RealServer, joiners: readonly string[], triesLeft: number): Promise<void> {
  const [first, ...rest] = joiners;
  if (first === undefined) return;
  const invited = await mint(run, by, {});
  if (invited !== null && !(await requestJoin(run, first, invited.code, [by.name])))
    return admit(run, by, rest, admitTries);
  if (triesLeft > 0) run.schedule.beginAfter(admitRetryUs, () => admit(run, by, joiners, triesLeft - 1));
}

async function leave(run: RealRun, step: Of<"leave">): Promise<void> {
  const leaver = run.server(step.bolt);
  let successor = {};
  if (step.successor !== undefined) {
    const genesis = (await leaver.ask("status", {}, "status"))?.status.genesis ?? "";
    const args = ["spanner", "consent", `--genesis=${genesis}`, `--leaver=${leaver.id}`];
    const answer = await giveOrder(run, run.server(step.successor), orderOf("consent", "consent", step.id), args);
    const given = printed<{ key: string; consent: string }>(answer);
    if (given === null) return;
    successor = { successor: given.key, consent: given.consent };
  }
  await giveOrder(run, leaver, orderOf("leave", "left", step.id), typed("spanner leave", successor));
}

/** Edits server.yaml and sends HUP; the status tells what came of it. */
function reload(run: RealRun, step: Of<"claim" | "set-sync">): Promise<Answer> {
  const server = run.server(step.bolt);
  const { settings } = server;
  if (step.do === "claim") server.settings = { ...settings, patterns: step.patterns };
  else server.settings = { ...settings, peers: { ...(settings.peers ?? noPeers), sync: step.sync } };
  const order = orderOf("reconfigure", "reconfigured", step.id);
  const reloads = async (): Promise<{ count: number; refusal: { code: string } | null } | undefined> =>
    (await server.ask("status", {}, "status"))?.status.reloads;
  return noteOrder(run, server, order, async () => {
    const before = (await reloads())?.count ?? 0;
    server.reload();
    while (server.isUp) {
      const { count = before, refusal = null } = (await reloads()) ?? {};
      if (count !== before)
        return refusal === null ? { word: order.success, out: "" } : { word: refusal.code, out: null };
      await run.schedule.pause(100);
    }
    return { word: "no process", out: null };
  });
}
