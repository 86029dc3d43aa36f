/** The operator of a simulated scenario: sends requests to bolts, and records the answers for expectations. */
import { claimTexts, isSameNames } from "../../src/core/roster/rest.ts";
import type { EnrollmentSettings } from "../../src/core/agent/machine.ts";
import type { SignedEnrollmentToken } from "../../src/core/fleet-model/statement.ts";
import { toMs } from "../../src/core/kernel/time.ts";
import type { Secret } from "../../src/core/kernel/verified.ts";
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Bundle } from "../../src/core/protocol/membership.ts";
import { noPeers } from "../../src/core/protocol/pair.ts";
import type { BoltConfig } from "../../src/core/rooms/context.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { compareAnswers } from "./answers.ts";
import { applyFault } from "./apply-fault.ts";
import { agentsOf } from "../scenario/hostnames.ts";
import { codeOf, type OperatorAnswer, type ScenarioRun } from "./scenario-run.ts";
import { stepRequestsOf, type StepRequest } from "./step-requests.ts";
import { orderIn } from "../world/orders.ts";
import { sitesOf } from "../scenario/sites.ts";
import { endpointOf, renameSettings } from "../scenario/steps/agent-settings.ts";
import type { HeldInvite, HeldToken, SettingChange, Simulator } from "../scenario/steps/operator.ts";
import { unconfirmedBy } from "../world/confirmations.ts";

const dayMs = 86_400_000;
/** How long `vigo rename` and `vigo enroll --again` try. */
const commandUs = 60_000_000;

/** `stepId`: the id of the step that is played, under which also its requests without an id are recorded. */
export function simOperator(run: ScenarioRun, stepId?: string): Simulator {
  const { world, stepStates } = run;
  const ask = askFor(run, stepId);
  return {
    world,
    folders: run.scenario.folders,
    simulator: () => simOperator(run, stepId),
    server: (name) => run.bolt(name),
    ask: (on, id, request, onAnswer) =>
      ask(on, id, request, (answer) => {
        if (answer.type !== "no process") onAnswer?.(answer);
      }),
    state<State>(make: () => State): State {
      if (!stepStates.has(make)) stepStates.set(make, make());
      // The map holds under each function what that function returned.
      return stepStates.get(make) as State;
    },
    enroll: (settings, beside) => enroll(run, settings, beside, stepId),
    enrollAgain: (envoy, settings) => enrollAgain(run, envoy, settings),
    setIntervals(server, id, intervals) {
      const process = run.bolt(server);
      const { tier1Us, tier2Us } = process.config;
      const config = { ...process.config, ...intervals };
      if (!run.dryRuns.isOnly()) process.config = config;
      ask(server, id, reconfigure(config), (answer) => {
        if (answer.type === "refused") process.config = { ...process.config, tier1Us, tier2Us };
      });
    },
    installLicense: (server, id, license) => reload(run, ask, server, id, { ...run.bolt(server).config, license }),
    repeatRenames: () => repeatRenames(run),
    cause(fault) {
      run.model.onEvent(fault);
      applyFault(run, fault);
    },
    invites: run.invites,
    bookmarks: run.bookmarks,
    recovery: { key: run.recovery, file: "" },
    keyOf: (server) => run.bolt(server).id,
    machines: (pattern) => agentsOf(run, pattern),
    after: (delayUs, action) => world.at(world.loop.nowUs + delayUs, run.dryRuns.keeping(action)),
    recordAnswer: (id, word) => answerUnasked(run, id, word),
    give(on, id, { request }) {
      ask(on, id, request, (answer) => {
        if (answer.type !== "founded" || answer.recoveryKey === null || answer.recoverySeed === null) return;
        run.recovery = { publicKey: answer.recoveryKey, seed: answer.recoverySeed };
      });
    },
    invite(on, ttl, joiner, { id, onResult }) {
      const server = joiner === undefined ? null : run.bolt(joiner);
      const bound = server && { key: server.id, name: server.config.name, patterns: server.config.patterns };
      ask(on, id, { type: "invite", ttlMs: toMs(ttl), bound, dryRun: false }, (answer) => {
        if (answer.type !== "invited" || answer.bundle === null || answer.tokenSeed === null) return onResult(null);
        onResult(heldInvite(run, ask, answer.bundle, answer.tokenSeed));
      });
    },
    createToken(on, pattern, count, { id, onResult }) {
      ask(on, id, { type: "token-create", pattern, count, ttlMs: dayMs, dryRun: false }, (answer) => {
        if (answer.type === "token-created" && answer.token !== null)
          onResult(heldToken(run, run.bolt(on), answer.token, stepId));
      });
    },
    consent(successor, leaver, { id, onResult }) {
      const leaving = run.bolt(leaver);
      const genesis = leaving.bolt()?.roster.view().genesis ?? null;
      if (genesis === null) return answerUnasked(run, id, "no process");
      run.ask(run.bolt(successor), { type: "consent", genesis, leaver: leaving.id }, (answer) => {
        if (answer.type === "consent") onResult({ key: answer.key, consent: answer.consent });
        else answerUnasked(run, id, codeOf(answer));
      });
    },
    reload: (server, id, change) => reload(run, ask, server, id, changed(run.bolt(server), change)),
    compareAnswers: (on, id, source) => compareAnswers(run, run.bolt(on), source, (word) => run.recordAnswer(id, word)),
    start: (server) => run.bolt(server).start(),
    grow: (server) => run.bolt(server).enterSpannerMode(),
    bookmark(bolt, name) {
      const process = run.bolt(bolt);
      const last = process.bolt()?.roster.ofAuthor(process.id).at(-1);
      if (last !== undefined) run.bookmarks.set(name, last.message.id);
    },
    edit: (envoy, resource) => envoy.machine.edit(resource ?? null),
  };
}

/** Sends a request to the server `on`, and records its answer under `id`. */
type Ask = (on: string, id: string | undefined, request: AdminRequest, then?: (answer: OperatorAnswer) => void) => void;

function askFor(run: ScenarioRun, ownId: string | undefined): Ask {
  return (on, id, request, then) => {
    const { loop } = run.world;
    const server = run.bolt(on);
    const epoch = server.epoch();
    const stepId = id ?? ownId;
    const sent: StepRequest = {
      stepId: stepId ?? "",
      server: on,
      atUs: loop.nowUs,
      isOrder: orderIn(request)?.dryRun === false && !run.dryRuns.isOnly(),
      isAlive: () => server.isUp() && server.epoch() === epoch,
      answer: null,
    };
    if (stepId !== undefined) stepRequestsOf(run).push(sent);
    run.ask(server, request, (answer) => {
      const word = answer.type === "envoys" && !answer.complete ? "partial" : codeOf(answer);
      const hasRival = answer.type === "published" && answer.rivals !== undefined;
      const isUnconfirmed =
        unconfirmedBy(answer).length > 0 || hasRival || (answer.type === "pushed" && answer.missing.length > 0);
      const unconfirmedRow = isUnconfirmed && "row" in answer && typeof answer.row === "string" ? answer.row : null;
      sent.answer = { word, atUs: loop.nowUs, unconfirmedRow };
      run.recordAnswer(id, word, isUnconfirmed);
      then?.(answer);
    });
  };
}

/** Records the answer of a step that has not sent its order, as when the invite that it needs was never made. */
function answerUnasked(run: ScenarioRun, stepId: string | undefined, word: string): void {
  run.recordAnswer(stepId, word);
  if (stepId === undefined) return;
  const atUs = run.world.loop.nowUs;
  const answer = { word, atUs, unconfirmedRow: null };
  stepRequestsOf(run).push({ stepId, server: "", atUs, isOrder: false, isAlive: () => false, answer });
}

function heldInvite(run: ScenarioRun, ask: Ask, bundle: Bundle, tokenSeed: Secret): HeldInvite {
  return {
    mint: bundle.mint,
    join(server, via, { id, onResult }) {
      const from = via.length === 0 ? bundle.addresses : run.bolts(via).flatMap(({ config }) => config.addresses.api);
      ask(server, id, { type: "join", bundle, tokenSeed, from, linkLocal: false, dryRun: false }, (answer) => {
        run.joinAnswers.set(server, codeOf(answer));
        onResult(codeOf(answer));
      });
    },
  };
}

function heldToken(
  run: ScenarioRun,
  minter: SimProcess,
  token: SignedEnrollmentToken,
  stepId?: string,
): HeldToken<SimEnvoy> {
  const endpoints = [endpointOf(minter)];
  return {
    enroll: (hostname, beside) => enroll(run, { hostname, token, endpoints }, beside, stepId),
    rename(envoy, hostname) {
      const settings = renameSettings(envoy, hostname, token);
      if (settings !== null) enrollAgain(run, envoy, settings);
    },
  };
}

function enroll(run: ScenarioRun, settings: EnrollmentSettings, beside: string, stepId?: string): void {
  const site = sitesOf(run.scenario).get(beside);
  if (site !== undefined) run.world.conditions.sites.set(site.index, beside);
  const envoy = run.world.addEnvoy(settings, site ?? run.bolt(beside));
  run.envoys.set(envoy.hostname, envoy);
  if (stepId === undefined) run.enrolledByFaults.add(envoy);
}

/** The settings by which each renamed machine has got its hostname. */
const renames = new WeakMap<SimEnvoy, EnrollmentSettings>();

function repeatRenames(run: ScenarioRun): void {
  for (const envoy of run.world.envoys) {
    const last = renames.get(envoy);
    if (last === undefined || last.hostname === envoy.saved?.receipt.message.hostname) continue;
    const endpoints = run.world.processes
      .filter((one) => one.status()?.phase === "member" || isStandaloneOwner(one, envoy))
      .map(endpointOf);
    if (endpoints.length > 0) enrollAgain(run, envoy, { hostname: last.hostname, token: last.token, endpoints });
  }
}

function isStandaloneOwner(server: SimProcess, envoy: SimEnvoy): boolean {
  return server.id === envoy.placement()?.owner && server.status()?.phase === "standalone";
}

/** Steps and expectations know the machine by a new name as soon as the agent has saved it. */
function enrollAgain(run: ScenarioRun, envoy: SimEnvoy, settings: EnrollmentSettings): void {
  if (!envoy.isUp()) return;
  const { hostname } = settings;
  if (hostname !== envoy.saved?.receipt.message.hostname) envoy.askedNames = [...envoy.askedNames, hostname];
  envoy.onRenamed = (name) => {
    if (run.envoys.get(envoy.hostname) === envoy) run.envoys.delete(envoy.hostname);
    run.envoys.set(name, envoy);
    envoy.hostname = name;
    renames.set(envoy, settings);
  };
  const { saved } = envoy;
  envoy.crash();
  envoy.start(settings);
  // If the command has not succeeded by then, it gives up, and the agent starts with what it had.
  run.world.at(run.world.loop.nowUs + commandUs, () => {
    if (!envoy.isUp() || envoy.saved !== saved) return;
    envoy.crash();
    envoy.start();
  });
}

function changed(server: SimProcess, change: SettingChange): BoltConfig {
  const { config } = server;
  if (!("patterns" in change)) return { ...config, peers: { ...(config.peers ?? noPeers), ...change } };
  // As bolt/claim.json does, this tells of an edit after a restore, or one that a stopped member has not seen.
  const isWatched = config.isClaimEdited === false || (server.bolt() === null && server.wasMember());
  const isEdit = isWatched && !isSameNames(claimTexts(change), claimTexts(config));
  return { ...config, ...change, ...(isEdit && { isClaimEdited: true }) };
}

/** Gives the process other settings, and passes them to its bolt. A dry run leaves the files as they are. */
function reload(run: ScenarioRun, ask: Ask, server: string, id: string | undefined, config: BoltConfig): void {
  if (!run.dryRuns.isOnly()) run.bolt(server).config = config;
  ask(server, id, reconfigure(config));
}

function reconfigure(config: BoltConfig): AdminRequest {
  const { patterns, peers, tier1Us, tier2Us, checkinUs, staleAfterUs, tlsPin, caCertificate, license } = config;
  const settings = {
    patterns,
    takesRest: config.takesRest,
    ...(config.isClaimEdited !== undefined && { isClaimEdited: config.isClaimEdited }),
    tier1Ms: toMs(tier1Us),
    tier2Ms: toMs(tier2Us),
    checkinMs: toMs(checkinUs),
    staleAfterMs: staleAfterUs === null ? null : toMs(staleAfterUs),
    tlsPin,
    caCertificate,
    license,
    ...(peers === undefined ? {} : { peers }),
  };
  return { type: "reconfigure", settings, dryRun: false };
}
