/** The operator of a scenario on real processes: runs vigocli, and records the answers for expectations. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { secretFileMode } from "../../../src/adapters/os/files.ts";
import { durationText } from "../../../src/adapters/yaml/units.ts";
import { Bug } from "../../../src/core/kernel/assert.ts";
import { fromHex } from "../../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import { planPath } from "../../../src/core/policy/plan.ts";
import { linesPath, policyFolders } from "../../../src/core/policy/validity.ts";
import type { ReadSource } from "../../../src/core/protocol/envoys.ts";
import { noPeers } from "../../../src/core/protocol/pair.ts";
import { comparedText } from "../../play/answers.ts";
import { agentsOf } from "../../scenario/hostnames.ts";
import {
  typed,
  type HeldInvite,
  type HeldToken,
  type Operator,
  type SettingChange,
} from "../../scenario/steps/operator.ts";
import { wordOf } from "../../world/order-words.ts";
import type { RealAgent } from "./agent.ts";
import { giveOrder, noteOrder, orderOf, type Answer, type RealOrder } from "./orders.ts";
import { jsonIn } from "./programs.ts";
import type { RealRun } from "./real-run.ts";
import type { RealServer } from "./server.ts";

/**
 * Commands take time, so they run in the background of the schedule, which can wait for them. `success`
 * is the answer that `give` records when vigocli succeeds.
 */
export function realOperator(run: RealRun, success: string): Operator<RealAgent> {
  const { schedule } = run;
  const recoveryFile = join(run.folder, "recovery.key");
  const recordAnswer = (id: string | undefined, word: string): void => {
    if (id !== undefined) run.answers.set(id, word);
  };
  /** Gives an order through vigocli. `onJson` gets what the command printed; null after a refusal. */
  const runCommand = <Json>(
    on: string,
    order: RealOrder,
    args: readonly string[],
    onJson: (json: Json | null) => void,
  ): void =>
    schedule.begin(giveOrder(run, run.server(on), order, args).then(({ out }) => onJson(jsonIn<Json>(out ?? ""))));
  return {
    folders: run.scenario.folders,
    invites: run.invites,
    bookmarks: new Map(),
    recovery: { key: null, file: recoveryFile },
    keyOf: (server) => run.server(server).id,
    machines: (pattern) => agentsOf(run, pattern),
    after: (delayUs, action) => schedule.at(schedule.nowUs + delayUs, action),
    recordAnswer,
    give(on, id, { request, command, stacks }) {
      if (stacks !== undefined) run.server(on).withRoom(() => writeStacks(run.server(on), stacks));
      runCommand<{ recoverySeed?: string }>(on, { name: wordOf(request.type), success, step: id }, command, (json) => {
        if (json?.recoverySeed !== undefined)
          writeFileSync(recoveryFile, `${json.recoverySeed}\n`, { mode: secretFileMode });
      });
    },
    invite(on, ttl, joiner, { id, onResult }) {
      const server = joiner === undefined ? null : run.server(joiner);
      const bound = server && { for: server.id, name: server.name, patterns: server.settings.patterns.join(",") };
      const command = typed("spanner bolt invite", { ttl: durationText(ttl), ...bound });
      runCommand<{ code: string; bundle: { mint: RowId } }>(on, orderOf("invite", "invited", id), command, (json) =>
        onResult(json && heldInvite(run, json.bundle.mint, json.code)),
      );
    },
    createToken(on, pattern, count, { id, onResult }) {
      const command = typed("envoys token create", { count }, pattern);
      runCommand<{ token: string }>(on, orderOf("token-create", "token-created", id), command, (json) => {
        if (json !== null) onResult(heldToken(run, run.server(on), json.token));
      });
    },
    consent(successor, leaver, { id, onResult }) {
      const leaving = run.server(leaver);
      const askSuccessor = (genesis: string): void => {
        const command = ["spanner", "consent", `--genesis=${genesis}`, `--leaver=${leaving.id}`];
        runCommand<{ key: BoltId; consent: string }>(successor, orderOf("consent", "consent", id), command, (json) => {
          if (json !== null) onResult({ key: json.key, consent: fromHex(json.consent) });
        });
      };
      schedule.begin(leaving.ask("status", {}).then((answer) => askSuccessor(answer?.status.genesis ?? "")));
    },
    reload: (server, id, change) => schedule.begin(reload(run, run.server(server), id, change)),
    compareAnswers: (on, id, source) =>
      schedule.begin(compareAnswers(run, on, source).then((word) => recordAnswer(id, word))),
    start: (server) => schedule.begin(run.server(server).start()),
    grow(name) {
      const server = run.server(name);
      server.settings = { ...server.settings, isStandalone: false };
      if (server.isUp) schedule.begin(server.restart());
    },
    bookmark() {
      throw new Bug("the step mark cannot be played");
    },
    edit: (agent, resource) => agent.edit(resource),
  };
}

function writeStacks(server: RealServer, stacks: Readonly<Record<string, string | Uint8Array>>): void {
  // What an earlier publish has left would be published with this one.
  for (const name of [linesPath, planPath, ...policyFolders])
    rmSync(join(server.dataDir, "stacks", name), { recursive: true, force: true });
  for (const [path, content] of Object.entries(stacks)) {
    const file = join(server.dataDir, "stacks", path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}

function heldInvite(run: RealRun, mint: RowId, code: string): HeldInvite {
  return {
    mint,
    join(server, via, { id, onResult }) {
      const from = via.map((name) => `--from=${run.server(name).apiUrl}`);
      const args = ["spanner", "bolt", "join", "--yes", `--code=${code}`, ...from];
      const joining = giveOrder(run, run.server(server), orderOf("join", "joined", id), args).then(({ word }) => {
        run.joinAnswers.set(server, word);
        onResult(word);
      });
      run.schedule.begin(joining);
    },
  };
}

function heldToken(run: RealRun, minter: RealServer, token: string): HeldToken<RealAgent> {
  const { host, grpc } = run.site.address(minter.index);
  return {
    enroll(hostname, beside) {
      const agent = run.addAgent(hostname, run.server(beside).index, { token, server: `${host}:${grpc}` });
      run.envoys.set(agent.hostname, agent);
      agent.start();
    },
    rename(agent, hostname) {
      const before = agent.hostname;
      const renaming = agent.rename(hostname, token).then((isRenamed) => {
        if (!isRenamed) return;
        run.envoys.delete(before);
        run.envoys.set(agent.hostname, agent);
      });
      run.schedule.begin(renaming);
    },
  };
}

/** Edits server.yaml and sends SIGHUP, then polls the status for the outcome of the reload. */
function reload(run: RealRun, server: RealServer, id: string | undefined, change: SettingChange): Promise<Answer> {
  const { settings } = server;
  if ("patterns" in change) server.settings = { ...settings, ...change };
  else server.settings = { ...settings, peers: { ...(settings.peers ?? noPeers), ...change } };
  const order = orderOf("reconfigure", "reconfigured", id);
  const reloads = async (): Promise<{ count: number; refusal: { code: string } | null } | undefined> =>
    (await server.ask("status", {}))?.status.reloads;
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

/**
 * Checks that all servers list the same envoys at one vector, from their copies and by asking each other (I13). The
 * server `on` provides the vector. Returns the step's answer, which is `alone` if fewer than two lists were complete.
 */
async function compareAnswers(run: RealRun, on: string, firstSource: ReadSource): Promise<string> {
  const first = await run.server(on).ask("envoys", { source: firstSource });
  const texts = new Map<string, string>();
  let count = 0;
  for (const server of first === null ? [] : run.servers.values()) {
    for (const source of server.isPaused ? [] : (["local", "fanout"] as const)) {
      const answer = await server.ask("envoys", { source, at: first?.vector ?? null });
      if (answer?.complete !== true) continue;
      // Only the bolt that serves an envoy fills in the field `agent`, so that field is left out of the comparison.
      texts.set(
        comparedText({ ...answer, envoys: answer.envoys.map((one) => ({ ...one, agent: null })) }),
        server.name,
      );
      count++;
    }
  }
  const [one, other] = texts.values();
  if (other !== undefined)
    run.fail("I13", other, `lists other machines than ${one} for the same versions of all fleets`);
  return first === null ? "no process" : count < 2 ? "alone" : other === undefined ? "equal" : "differ";
}
