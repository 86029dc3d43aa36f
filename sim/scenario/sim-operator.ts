/** The operator of a simulated scenario: sends requests to bolts, and records the answers for expectations. */
import type { SignedEnrollmentToken } from "../../src/core/fleet-model/statement.ts";
import { toMs } from "../../src/core/kernel/time.ts";
import type { Secret } from "../../src/core/kernel/verified.ts";
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Bundle } from "../../src/core/protocol/membership.ts";
import { noPeers } from "../../src/core/protocol/pair.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { compareAnswers } from "./answers.ts";
import { agentsOf } from "./hostnames.ts";
import { codeOf, type OperatorAnswer, type ScenarioRun } from "./scenario-run.ts";
import type { HeldInvite, HeldToken, SettingChange, Simulator } from "./steps/operator.ts";

const dayMs = 86_400_000;
/** How long `vigo rename` tries. */
const renameUs = 60_000_000;

export function simOperator(run: ScenarioRun): Simulator {
  const { world, stepStates } = run;
  return {
    world,
    simulator: () => simOperator(run),
    server: (name) => run.bolt(name),
    ask: (on, id, request, onAnswer) =>
      ask(run, on, id, request, (answer) => {
        if (answer.type !== "no process") onAnswer?.(answer);
      }),
    state<State>(make: () => State): State {
      if (!stepStates.has(make)) stepStates.set(make, make());
      // The map holds under each function what that function returned.
      return stepStates.get(make) as State;
    },
    invites: run.invites,
    marks: run.marks,
    recovery: { key: run.recovery, file: "" },
    keyOf: (server) => run.bolt(server).id,
    machines: (pattern) => agentsOf(run, pattern),
    after: (delayUs, action) => world.at(world.loop.nowUs + delayUs, run.dryRuns.keeping(action)),
    recordAnswer: (id, word) => run.recordAnswer(id, word),
    give(on, id, { request }) {
      ask(run, on, id, request, (answer) => {
        if (answer.type !== "founded" || answer.recoveryKey === null || answer.recoverySeed === null) return;
        run.recovery = { publicKey: answer.recoveryKey, seed: answer.recoverySeed };
      });
    },
    invite(on, ttl, joiner, { id, onResult }) {
      const server = joiner === undefined ? null : run.bolt(joiner);
      const bound = server && { key: server.id, name: server.config.name, patterns: server.config.patterns };
      ask(run, on, id, { type: "invite", ttlMs: toMs(ttl), bound, dryRun: false }, (answer) => {
        if (answer.type !== "invited" || answer.bundle === null || answer.tokenSeed === null) return onResult(null);
        onResult(heldInvite(run, answer.bundle, answer.tokenSeed));
      });
    },
    createToken(on, pattern, count, { id, onResult }) {
      ask(run, on, id, { type: "token-create", pattern, count, ttlMs: dayMs, dryRun: false }, (answer) => {
        if (answer.type === "token-created" && answer.token !== null)
          onResult(heldToken(run, run.bolt(on), answer.token));
      });
    },
    consent(successor, leaver, { id, onResult }) {
      const leaving = run.bolt(leaver);
      const genesis = leaving.bolt()?.roster.view().genesis ?? null;
      if (genesis === null) return run.recordAnswer(id, "no process");
      run.ask(run.bolt(successor), { type: "consent", genesis, leaver: leaving.id }, (answer) => {
        if (answer.type === "consent") onResult({ key: answer.key, consent: answer.consent });
        else run.recordAnswer(id, codeOf(answer));
      });
    },
    reload(server, id, change) {
      const process = run.bolt(server);
      const { config } = process;
      const request = reconfigure(process, change);
      if (run.dryRuns.isOnly()) process.config = config;
      ask(run, server, id, request);
    },
    compareAnswers: (on, id, source) => compareAnswers(run, run.bolt(on), source, (word) => run.recordAnswer(id, word)),
    start: (server) => run.bolt(server).start(),
    grow: (server) => run.bolt(server).enterSpannerMode(),
    mark(bolt, name) {
      const process = run.bolt(bolt);
      const last = process.bolt()?.roster.ofAuthor(process.id).at(-1);
      if (last !== undefined) run.marks.set(name, last.message.id);
    },
    edit: (envoy, resource) => envoy.machine.edit(resource ?? null),
  };
}

function ask(
  run: ScenarioRun,
  on: string,
  id: string | undefined,
  request: AdminRequest,
  onAnswer?: (answer: OperatorAnswer) => void,
): void {
  run.ask(run.bolt(on), request, (answer) => {
    run.recordAnswer(id, answer.type === "envoys" && !answer.complete ? "partial" : codeOf(answer));
    onAnswer?.(answer);
  });
}

function heldInvite(run: ScenarioRun, bundle: Bundle, tokenSeed: Secret): HeldInvite {
  return {
    mint: bundle.mint,
    join(server, via, { id, onResult }) {
      const from = via.length === 0 ? bundle.addresses : run.bolts(via).flatMap(({ config }) => config.addresses.api);
      ask(run, server, id, { type: "join", bundle, tokenSeed, from, linkLocal: false, dryRun: false }, (answer) => {
        run.joinAnswers.set(server, codeOf(answer));
        onResult(codeOf(answer));
      });
    },
  };
}

function heldToken(run: ScenarioRun, minter: SimProcess, token: SignedEnrollmentToken): HeldToken<SimEnvoy> {
  const endpoint = { bolt: minter.id, addresses: minter.config.addresses.grpc, tlsPin: minter.config.tlsPin };
  return {
    enroll(hostname, beside) {
      run.envoys.set(hostname, run.world.addEnvoy({ hostname, token, endpoints: [endpoint] }, run.bolt(beside)));
    },
    rename: (envoy, hostname) => rename(run, envoy, hostname, token),
  };
}

/** Plays `vigo rename`. Steps and expectations know the machine by its new name as soon as the agent has saved it. */
function rename(run: ScenarioRun, envoy: SimEnvoy, hostname: string, token: SignedEnrollmentToken): void {
  if (envoy.saved === null || !envoy.isUp()) return;
  const { placement, addresses, tlsPin } = envoy.saved.assignment.message;
  envoy.askedNames = [...envoy.askedNames, hostname];
  envoy.onRenamed = (name) => {
    run.envoys.delete(envoy.hostname);
    run.envoys.set(name, envoy);
    envoy.hostname = name;
  };
  envoy.crash();
  envoy.start({ hostname, token, endpoints: [{ bolt: placement.owner, addresses, tlsPin }], renames: placement });
  // If the agent has not got the name by then, the command gives up, and the agent starts under its old name.
  run.world.at(run.world.loop.nowUs + renameUs, () => {
    if (!envoy.isUp() || envoy.hostname === hostname) return;
    envoy.crash();
    envoy.start();
  });
}

/** Changes the settings of the process, and gives the request with which a reload passes them to its bolt. */
function reconfigure(process: SimProcess, change: SettingChange): AdminRequest {
  const { config } = process;
  if ("patterns" in change) process.config = { ...config, ...change };
  else process.config = { ...config, peers: { ...(config.peers ?? noPeers), ...change } };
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
  return { type: "reconfigure", settings, dryRun: false };
}
