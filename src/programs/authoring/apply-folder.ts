/**
 * `vigo apply`: compiles a folder, and gives the catalog to the agent's engine. What one run leaves for the next is kept
 * in a folder of its own, beside the agent's state.
 */
import { existsSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readWithDigest } from "../../adapters/compiler/pull.ts";
import { unsafeStacks } from "../../adapters/compiler/writers.ts";
import { makeFolder } from "../../adapters/os/files.ts";
import { Refused, unlessRefused } from "../../adapters/os/refused.ts";
import { countText } from "../../adapters/wording/amount-text.ts";
import { countsText, outcomeText } from "../../adapters/wording/dry-run-text.ts";
import type { DryRunReport, DryRunResult } from "../../core/fleet-model/dry-run.ts";
import { exitCodes, type ExitCode } from "../../core/kernel/errors/exit-codes.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import type { Facts } from "../../core/policy/facts.ts";
import { lineCatalog, catalogResources, type Catalog } from "../../core/policy/live.ts";
import { sourceChanged } from "../../core/rooms/policy/policy/refusals.ts";
import type { ApplyFlags } from "../agent/apply-options.ts";
import type { DeferredStep, LocalRun } from "../agent/apply.ts";
import { runCatalog, type RunTarget } from "../agent/catalog-run.ts";
import { gatherFacts } from "../agent/machine-facts.ts";
import { badUsage, foldersOf, hostnameOf } from "../agent/options.ts";
import { FileTree } from "../agent/resources/files/file-tree.ts";
import { StateDir } from "../agent/state-dir.ts";
import { applyInRoot, leftOut, whyNotTried, withoutCheck } from "./bare-root.ts";
import { chosenFacts } from "./chosen-facts.ts";
import { readFolderPolicy, requireHostname, requireLine, type FolderPolicy } from "./folder-policy.ts";
import { StandInFiles } from "./stand-in-files.ts";
import { takeTurn, type Turn } from "./turn.ts";
import { questionAbout, ranText, reachingMachine } from "./machine-commands.ts";
import { leftOutOn, valuesOn } from "./render.ts";
import { fillCatalog } from "../agent/apply-values.ts";
import type { LeftOut } from "../../core/policy/conditions/left-out.ts";
import { assertionsOn, withCrateNamed } from "../../core/fleet-model/failed-assertion.ts";
import type { EnvoyValues } from "../../core/policy/fill.ts";
import type { PolicyLine } from "../../core/policy/policy.ts";
import { hidePrivateKeys } from "../../core/policy/private-keys.ts";
import { resourceId } from "../../core/policy/resource.ts";
import type { Hostname } from "../../core/pattern/hostname.ts";

export interface ApplyHost {
  readonly write: (text: string) => void;
  readonly warn: (sentence: string) => void;
  readonly cancel: AbortSignal;
  /** Asks a question whose default is no. Only a terminal has it. */
  readonly confirm?: (question: string) => Promise<boolean>;
}

interface Job extends ApplyHost {
  readonly flags: ApplyFlags;
  readonly policy: FolderPolicy;
  readonly catalog: Catalog;
  readonly facts: Facts;
  readonly machine: RunTarget & { readonly hostname: Hostname };
  readonly agentState: string;
  readonly line: PolicyLine;
  /** The ids of the resources whose commands may run; undefined if there is no need to ask. */
  readonly agreed?: ReadonlySet<string> | undefined;
  /** Gets the ids of the resources whose commands have run. */
  readonly ran: Set<string>;
}

const otherName = "choose a name with --hostname";

export async function applyFolder(folder: string, flags: ApplyFlags, host: ApplyHost): Promise<ExitCode> {
  if (flags.root === "") throw badUsage("--root needs the name of a folder.", "");
  if (flags.twice === true && flags.dryRun === true)
    throw badUsage("A dry run changes nothing, so a second one would show the same.", "--twice");
  const { root, folder: agentState } = foldersOf(flags);
  const facts = chosenFacts(flags.fact ?? [], gatherFacts(root));
  const policy = readFolderPolicy(folder, ".", flags);
  const unsafe = root === null ? unsafeStacks(policy.folder, statSync(policy.folder)) : null;
  if (unsafe !== null) throw new Refused(unsafe);
  const agent = new StateDir(agentState, host.warn);
  const own = new StateDir(`${agentState}-apply`, host.warn);
  const enrolledAs = agent.loadPlace()?.receipt.message.hostname;
  const hostname = requireHostname(hostnameOf(flags.hostname ?? enrolledAs), otherName);
  const line = requireLine(policy, hostname, otherName);
  for (const warning of policy.warnings) host.warn(warning);
  const machine = { root, hostname, stateFolder: own.folder, refreshesFile: own.refreshesFile };
  const catalog = lineCatalog(policy.live.policy, line);
  const job = { ...host, flags, policy, line, catalog, facts, machine, agentState, ran: new Set<string>() };
  const values = valuesOn({ hostname, facts });
  const subject = sanitizeForTerminal(
    `${line.crates.join(", ") || "no crate"} as ${hostname}, ${root === null ? "on this machine" : `in ${root}`}`,
  );
  if (flags.dryRun === true) {
    host.write(`Dry run of ${subject}.\n`);
    return dryRun(job, leftOutOn(policy, line, values));
  }
  const agreed = await askAboutCommands(job, values);
  if (root !== null && !existsSync(root)) makeFolder(root, 0o755);
  // This refuses a bad root before any state is made in it.
  FileTree.open(root, null);
  const turn = takeTurn(agent, own);
  try {
    if (enrolledAs !== undefined)
      host.warn("This machine is enrolled, so its agent's next run applies the published policy again.");
    host.write(`Applying ${subject}.\n`);
    return await realRuns({ ...job, agreed }, turn);
  } finally {
    turn.release();
    if (agreed === undefined) warnOfCommands(job);
  }
}

async function askAboutCommands(job: Job, values: EnvoyValues): Promise<Job["agreed"]> {
  const { flags, confirm } = job;
  if (job.machine.root === null || !flags.commands || flags.yes === true) return undefined;
  if (confirm === undefined) return new Set();
  const sent = catalogResources(job.policy.live.policy, job.line);
  // The run reports a catalog that cannot be filled in.
  const reaching = reachingMachine(unlessRefused(() => fillCatalog(sent, values)) ?? []);
  const isAgreed = reaching.length > 0 && (await confirm(questionAbout(reaching)));
  if (job.cancel.aborted)
    throw new Refused({ code: "CONFIRMATION_NEEDED", message: "You did not answer; nothing was changed." });
  return new Set(isAgreed ? reaching.map(resourceId) : []);
}

function warnOfCommands({ machine, ran, warn }: Job): void {
  if (machine.root !== null && ran.size > 0) warn(ranText(ran));
}

/** A root that does not exist yet is not made: an empty folder stands for it. */
async function dryRun(job: Job, absent: readonly LeftOut[]): Promise<ExitCode> {
  for (const { id, why } of absent) job.write(outcomeText({ id: hidePrivateKeys(id), result: "skipped", detail: why }));
  const { root } = job.machine;
  const empty = root === null || existsSync(root) ? null : mkdtempSync(join(tmpdir(), "vigo-root-"));
  try {
    const report = await runOnce({ ...job, machine: { ...job.machine, root: empty ?? root } }, null, new Set());
    const counts = { ...report.counts, skipped: report.counts.skipped + absent.length };
    job.write(countsText("Dry run", { ...report, counts }));
    warnOfCommands(job);
    return exitOf(report);
  } finally {
    if (empty !== null) rmSync(empty, { recursive: true, force: true });
  }
}

async function realRuns(job: Job, turn: Turn): Promise<ExitCode> {
  const said = new Set<string>();
  const run = async (title: string): Promise<DryRunReport> => {
    const report = await runOnce(job, turn, said);
    const { changed, ok, failed, skipped } = report.counts;
    const isStopped = report.error !== null && changed + ok === 0;
    job.write(
      `${isStopped ? "Stopped" : title}: ${changed} changed, ${ok} ok, ${failed} failed, ${skipped} skipped.\n`,
    );
    if (report.error !== null) job.write(`${sanitizeForTerminal(report.error)}\n`);
    return report;
  };
  if (job.flags.twice !== true) return exitOf(await run("Applied"));
  if (exitOf(await run("First run")) !== exitCodes.done) return exitCodes.failed;
  const second = await run("Second run");
  const changed = second.outcomes.filter(({ result }) => result === "changed").map(({ id }) => id);
  if (changed.length === 0) return exitOf(second);
  const message = `The second run still changed ${countText(changed.length, "resource")}: ${changed.join(", ")}.`;
  const next = "give a command `creates`, `unless` or `refresh_only`, and look for resources that undo each other";
  throw new Refused({ code: "NOT_IDEMPOTENT", message, next });
}

function exitOf({ counts, error }: DryRunReport): ExitCode {
  return error === null && counts.failed === 0 ? exitCodes.done : exitCodes.failed;
}

/** `turn` is null in a dry run. `said` has the lines about skipped resources, which a second run does not repeat. */
async function runOnce(job: Job, turn: Turn | null, said: Set<string>): Promise<DryRunReport> {
  const { machine, catalog, facts, cancel } = job;
  const isDry = turn === null;
  const outcomes: DryRunReport["outcomes"][number][] = [];
  const onResult = (id: string, result: DryRunResult, detail: string): void => {
    if (result === "ok" && detail === "") return;
    const outcome = { id, result: result === "ok" ? "skipped" : result, detail } as const;
    outcomes.push(outcome);
    const lines = `${result.padEnd(7)}  ${id}: ${detail}`.split("\n").map((line) => sanitizeForTerminal(line));
    const text = isDry ? outcomeText(outcome) : `${lines.join("\n         ")}\n`;
    if (!said.has(text)) job.write(text);
    if (outcome.result === "skipped") said.add(text);
  };
  const deferred: DeferredStep[] = [];
  const standIns = new StandInFiles(job.policy, machine.stateFolder);
  const applied = await runCatalog(machine, {
    catalog,
    facts,
    version: 0,
    // As after a push, a resource that lost a conflict in the last run is tried again.
    trigger: "push",
    dryRun: isDry,
    shutdown: null,
    cancel,
    defer: (step) => void deferred.push(step),
    download: ({ path }) => Promise.reject(new Refused(sourceChanged(path))),
    local: localRun(job, turn, standIns),
    onResult,
  });
  if (!isDry) standIns.save(FileTree.open(machine.root, null));
  // Resources that undo each other are known only at the end of a run.
  for (const { id, result, detail } of applied.outcomes)
    if (result === "failed" && !outcomes.some((one) => one.id === id && one.result === result))
      onResult(id, result, detail);
  for (const step of deferred) await step();
  const unknown = outcomes.filter(({ result }) => result === "unknown").length;
  const counts = { ...applied.counts, changed: applied.counts.changed - unknown, unknown };
  const error = applied.error && withCrateNamed(applied.error, assertionsOn(job.policy.live, machine.hostname));
  return { counts, outcomes, error: cancel.aborted ? "The run was interrupted." : error };
}

function localRun(job: Job, turn: Turn | null, standIns: StandInFiles): LocalRun {
  const { flags, policy, machine, agentState, agreed } = job;
  let id = "";
  return {
    agentState,
    onShell: () => void job.ran.add(id),
    sources: { load: ({ path, digest }) => readWithDigest(policy.folder, path, digest), keep: () => undefined },
    around: async (declared, step) => {
      turn?.require();
      const objection = standIns.objection(declared, step.ctx);
      if (objection !== null && flags.forceStandIns !== true) return objection;
      id = resourceId(declared);
      const mayRun = flags.commands && agreed?.has(id) !== false;
      if (!mayRun && (declared.kind === "command" || declared.kind === "health")) {
        const why =
          whyNotTried(declared, step.ctx.catalog) ?? "it runs on this machine only if you agree, or with --yes";
        return leftOut(flags.commands ? `under --root, ${why}` : "--no-commands leaves it out");
      }
      const resource = !mayRun && ("check" in declared || "wholeCheck" in declared) ? withoutCheck(declared) : declared;
      const verdict = await (machine.root === null ? step.attempt(resource) : applyInRoot(resource, step));
      if (turn !== null && verdict.result === "changed") standIns.onChanged(resource, step.ctx.tree);
      return verdict;
    },
  };
}
